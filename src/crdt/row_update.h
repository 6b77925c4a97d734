// A row as it travels: from coordinator to replica, in catch-up, in a hand-over, between regions.
//
// `listed` are the dots that the sender's log has for this row and that the row no longer shows:
// the receiver marks them as seen together with those of the versions (rule 3). Dots present as
// versions are not repeated here.

#pragma once

#include <vector>

#include "crdt/dot.h"
#include "crdt/row.h"
#include "crdt/row_key.h"

namespace meridian::crdt {

// `content_bytes` are those of the row's key, element and values.
inline std::size_t ApproximateRowBytes(std::size_t content_bytes, const Context& context,
                                       std::size_t dots) {
  return 48 + content_bytes + 12 * context.entries().size() + 16 * dots;
}

struct RowUpdate {
  RowKey key;
  Row row;
  std::vector<Dot> listed;

  friend bool operator==(const RowUpdate&, const RowUpdate&) = default;
  template <class Archive>
  void serialize(Archive& archive) {
    archive(key, row, listed);
  }

  // Bytes this takes in a message, roughly; for batch limits.
  std::size_t ApproximateBytes() const {
    std::size_t bytes = key.key.size() + key.element.size();
    for (const Version& version : row.versions) bytes += version.value ? version.value->size() : 0;
    return ApproximateRowBytes(bytes, row.context, row.versions.size() + listed.size());
  }
};

}  // namespace meridian::crdt
