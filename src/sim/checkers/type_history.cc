#include "sim/checkers/type_history.h"

namespace meridian::sim {
namespace {

const char* NameOfKind(TypeOpKind kind) {
  switch (kind) {
    case TypeOpKind::kIncrement: return "increment";
    case TypeOpKind::kPut: return "put";
    case TypeOpKind::kDelete: return "delete";
  }
  return "?";
}

const char* NameOfElement(const TypeOp& op) {
  switch (op.of) {
    case crdt::Kind::kCounter: return "the counter";
    case crdt::Kind::kSet: return op.element.empty() ? "the set" : "member ";
    case crdt::Kind::kSortedSet: return op.element.empty() ? "the sorted set" : "member ";
    case crdt::Kind::kMap: return op.element.empty() ? "the map" : "field ";
    case crdt::Kind::kHyperLogLog:
    case crdt::Kind::kList:
    case crdt::Kind::kStream:
    case crdt::Kind::kRegister: break;
  }
  return "?";
}

}  // namespace

std::string ToString(const TypeOp& op) {
  std::string text =
      std::string(NameOfKind(op.kind)) + " #" + std::to_string(op.id) + " of " + NameOfElement(op);
  if (const auto element = crdt::ParseElement(op.element)) text += element->name;
  text +=
      " of " + op.key.first + '/' + op.key.second + " in region " + std::to_string(op.region.value);
  if (op.kind == TypeOpKind::kIncrement) text += " by " + std::to_string(op.by);
  if (!op.contributor.empty()) text += " as " + op.contributor + " the " + std::to_string(op.nth);
  text += std::string(", ") + NameOf(op.fate);
  return op.message.empty() ? text : text + " (" + op.message + ')';
}

}  // namespace meridian::sim
