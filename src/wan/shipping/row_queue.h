// Rows that wait for a link, first in, first out. They are copied into buffers of the queue's own,
// so that a row which waits long does not keep the whole message with which it came.

#pragma once

#include <cstddef>
#include <deque>
#include <functional>

#include "base/time.h"
#include "crdt/encoded_rows.h"
#include "crdt/partition_key.h"

namespace meridian::wan {

// A view of a row to ship, with the partition in which its dots count.
struct OutgoingRow {
  crdt::PartitionKey partition;
  crdt::EncodedRow row;
};

class RowQueue {
 public:
  void Push(const OutgoingRow& row, Instant now);
  // These three require a row. The view is valid until the queue changes.
  OutgoingRow Front() const { return {labels_.front().partition, chunks_.front()[popped_]}; }
  Instant FrontSince() const { return labels_.front().since; }
  void Pop();

  void ForEach(const std::function<void(const OutgoingRow&)>& visit) const;
  void EraseIf(const std::function<bool(const OutgoingRow&)>& is_erased);

  bool empty() const { return labels_.empty(); }
  // This is the sum of the rows' ApproximateBytes.
  std::size_t bytes() const { return bytes_; }

 private:
  struct Label {
    crdt::PartitionKey partition;
    Instant since;
  };

  std::deque<crdt::EncodedRows> chunks_;
  std::size_t popped_ = 0;    // So many rows of the first chunk have left.
  std::deque<Label> labels_;  // Each row that waits has one.
  std::size_t bytes_ = 0;
};

}  // namespace meridian::wan
