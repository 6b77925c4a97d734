// What a client asks of one row, and how much a row may keep because of it. The row's type makes a
// change of it (crdt/types/types.h).

#pragma once

#include <cstddef>
#include <optional>
#include <vector>

#include "base/bytes.h"
#include "crdt/context_token.h"
#include "crdt/types/cell.h"

namespace meridian::crdt {

struct WriteRequest {
  std::optional<Bytes> value;        // none: delete
  std::optional<ContextToken> read;  // what the client had read; none: it does not say
  std::uint64_t expires_ms = 0;      // of the value; 0: never
  std::vector<Dot> only;             // of a delete: these versions and no others
  std::optional<CellWrite> cell;     // of a counter's cell, in place of all the others
  Lineage lineage{};
  bool is_header = false;  // In a register's row, a header replaces only other headers.
};

// Of a row in which a write leaves other versions beside its own.
struct RowLimits {
  std::size_t versions_max = 100;
  std::size_t bytes_max = 6 << 20;  // of all values together
};

}  // namespace meridian::crdt
