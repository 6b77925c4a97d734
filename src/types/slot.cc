#include "types/slot.h"

#include <algorithm>

namespace meridian::types {
namespace {

// The kinds of a string come first, and then the collections in storage order.
template <class Test>
bool AnyKind(const Test& test) {
  return test(Kind::kRegister) || test(Kind::kCounter) ||
         std::ranges::any_of(crdt::kCollections, test);
}

}  // namespace

Bytes ElementOf(Kind kind, ByteView name) {
  return crdt::IsCollection(kind) ? crdt::ElementOfName(kind, name) : crdt::FirstOf(kind);
}

void OpenKey::AddUpTo(Kind kind, ByteView name, ByteView sum) {
  if (!crdt::IsCollection(kind)) return Replace(sum, State().expires_in_ms);
  Put(kind, name, sum, Find(kind, name).value_or(Item{}).ttl_ms);
}

void OpenKey::ExpireField(Kind kind, ByteView name, std::uint64_t ttl_ms) {
  if (const std::optional<Item> field = Find(kind, name))
    Put(kind, name, Bytes(field->text()), ttl_ms);
}

void OpenKey::PutScore(ByteView name, ByteView score, ScoreRule) {
  Put(kRankedKind, name, score, 0);
}

bool OpenKey::Exists() {
  return AnyKind([&](Kind kind) { return Shows(kind); });
}

bool OpenKey::Has(Shape shape) {
  return AnyKind([&](Kind kind) { return ShapeOf(kind) == shape && Shows(kind); });
}

bool OpenKey::HasOnlyOther(Shape own) {
  return AnyKind([&](Kind kind) { return ShapeOf(kind) != own && Shows(kind); }) && !Has(own);
}

// Which kind was written last matters only if there are several.
KeyState OpenKey::State() {
  std::vector<VisibleKind> visible;
  AnyKind([&](Kind kind) {
    if (Shows(kind)) visible.push_back({kind, TtlMsOf(kind)});
    return false;
  });
  if (visible.size() > 1) {
    for (VisibleKind& one : visible) one.written_ms = WrittenMsOf(one.kind);
  }
  return StateOf(visible);
}

}  // namespace meridian::types
