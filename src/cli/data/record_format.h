// Tells the format of a file of records from its content, so that pipes work like files.
//
//     Package: vim     dpkg          {"key": ...      jsonl
//     key;value        csv           user:1<TAB>Ada   lines
//     city<TAB>name    refused, because it may be a header or a record

#pragma once

#include "cli/data/records.h"

namespace meridian::cli {

// Whether the first line begins like JSON.
bool StartsJson(ByteView text);
// `text` comes from DecodeText. An error names the options that settle the question.
Result<RecordFormat> DetectFormat(ByteView text);

}  // namespace meridian::cli
