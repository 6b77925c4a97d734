// What clients did under conditions, and were told; each key is used by one region alone.
//
//     op 3   create "o3" of order-1-0      done, there was nothing
//     op 5   swap   "o5" for "o3"          not met, there was "o4"
//
// Every value is unique, so that a value tells who wrote it.

#pragma once

#include <optional>
#include <string>
#include <vector>

#include "api/command.h"
#include "base/ids.h"
#include "base/time.h"

namespace meridian::sim {

enum class OrderFate {
  kOpen,    // the client does not know whether it was done
  kDone,    // it was, over `before`
  kNotMet,  // the condition did not hold: there was `before`
  kFailed,  // certainly not done
};

struct OrderOp {
  std::size_t id = 0;  // its place in the history
  RegionId region;
  Bytes key;
  api::Condition condition = api::Condition::kAlways;
  Bytes expected;              // of kUnchanged: the value whose context was shown
  std::optional<Bytes> value;  // none: a delete
  Instant invoked;
  Instant ended = kNever;
  OrderFate fate = OrderFate::kOpen;
  std::vector<Bytes> before;  // that the answer told of
  std::string message;
  bool is_read = false;  // It is a plain read of a quorum of the primaries, outside the order.
};

using OrderHistory = std::vector<OrderOp>;

// "swap #5 of order-1-0 to o5 for o3: not met, there was o4"
std::string ToString(const OrderOp& op);

}  // namespace meridian::sim
