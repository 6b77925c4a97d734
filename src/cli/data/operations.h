// Reads what `meridian batch` is to do: any number of operations, each as POST /batch takes it.
//
//     {"operations": [{"op": "put", "key": "a", "value": "x"}, ...]}      one document
//
//     {"op": "put", "key": "a", "value": "x"}                             or one operation a line
//     {"op": "add", "key": "cart", "member": "milk"}
//
// All are read before anything is done: one mistake, and nothing is.

#pragma once

#include <vector>

#include "base/bytes.h"
#include "base/result.h"
#include "io/http/batch_body.h"

namespace meridian::cli {

// An error has the number of the operation or the line that is wrong.
Result<std::vector<io::Operation>> ParseOperations(ByteView file, const io::BatchOptions& options);

}  // namespace meridian::cli
