// Turns a JSON document, such as a line of a database's export, into a record.
//
//     {"sku": 7, "price": 9.90}     --key-column sku --row-as-json          7 -> the whole line
//                                   --key-column sku --value-column price   7 -> 9.90
//     {"_id": {"$oid": "5f"}}       --key-column '_id.$oid' --row-as-json   5f -> the whole line
//
// A string is stored without its quotes and escapes. Anything else is stored as it was written, so
// numbers keep all their digits.

#pragma once

#include "cli/data/records.h"

namespace meridian::cli {

Result<Record> RecordOfDocument(ByteView document, const ColumnOptions& options);

}  // namespace meridian::cli
