// What the promises of a majority tell of ranges of rows.
//
//     asked [a, z)     one voter: a b c, more from d     another: a c d e, no more
//     known [a, d): a b c
//
// A row counts only where every voter has told what it has.

#pragma once

#include <map>

#include "local/messages/order_messages.h"

namespace meridian::local {

class RangeRows {
 public:
  explicit RangeRows(std::vector<OrderRange> asked = {}) : ranges_(std::move(asked)) {}

  // Requires as many as were asked for.
  void Add(std::vector<OrderRange> told);
  // All rows of this range are known as well, to whoever keeps them.
  void Cover(Bytes from, Bytes to);
  // The first storage key from this one on of which not all voters have told.
  Bytes KnownUntil(const Bytes& from) const;
  const std::map<Bytes, crdt::Row>& rows() const { return rows_; }

 private:
  std::vector<OrderRange> ranges_;
  std::map<Bytes, Bytes> known_;  // from, to; none touches another
  std::map<Bytes, crdt::Row> rows_;
};

}  // namespace meridian::local
