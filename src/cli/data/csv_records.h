// Turns the rows of a CSV file with a header into records.
//
//     key;value        id,name      with --key-column id --row-as-json
//     a;1,50           007,Ada      007 -> {"id":"007","name":"Ada"}
//
// The delimiter is the one with which the header has the key column. Fields are never trimmed or
// converted, and no column is dropped unless --value-column asks for it. The exception is a first
// column without a name that holds only row numbers. Other labels there become the member "".

#pragma once

#include "cli/data/records.h"

namespace meridian::cli {

// Whether one of the first lines is a header with a column named "key".
bool HasCsvHeader(ByteView text);
Result<Records> ParseCsv(ByteView text, const ColumnOptions& options);

}  // namespace meridian::cli
