#include "sim/checkers/order_history.h"

namespace meridian::sim {
namespace {

const char* NameOf(api::Condition condition) {
  switch (condition) {
    case api::Condition::kAlways: return "set";
    case api::Condition::kAbsent: return "create";
    case api::Condition::kPresent: return "replace";
    case api::Condition::kUnchanged: return "swap";
  }
  return "?";
}

const char* NameOf(OrderFate fate) {
  switch (fate) {
    case OrderFate::kOpen: return "not known";
    case OrderFate::kDone: return "done";
    case OrderFate::kNotMet: return "not met";
    case OrderFate::kFailed: return "failed";
  }
  return "?";
}

}  // namespace

std::string ToString(const OrderOp& op) {
  std::string text = std::string(NameOf(op.condition)) + " #" + std::to_string(op.id) + " of " +
                     op.key + " to " + op.value.value_or("nothing");
  if (!op.expected.empty()) text += " for " + op.expected;
  text += std::string(": ") + NameOf(op.fate);
  if (op.fate == OrderFate::kDone || op.fate == OrderFate::kNotMet) {
    text += ", there was";
    for (const Bytes& value : op.before) text += ' ' + value;
    if (op.before.empty()) text += " nothing";
  }
  return op.message.empty() ? text : text + " (" + op.message + ')';
}

}  // namespace meridian::sim
