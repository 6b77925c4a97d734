#include "crdt/types/types.h"

#include <algorithm>

#include "crdt/element.h"
#include "crdt/kind_traits.h"
#include "crdt/types/header.h"

namespace meridian::crdt {

Type TypeOf(Policy policy, ByteView element) {
  if (!element.empty()) {
    if (KindOfLife(element)) return OrSet{};  // all concurrent versions count
    const Kind kind = KindOf(element);
    const std::optional<ByteView> owner = OwnerIn(element);
    if (owner && IsCell(kind, *owner)) return Counter{};
    if (owner && HasOnlyNames(kind)) return OrSet{};
    if (owner && HasScores(kind)) return LwwRegister{};
    if (owner && HasMaxima(kind)) return Register{};
  }
  switch (policy) {
    case Policy::kSiblings: return Register{};
    case Policy::kLww: return LwwRegister{};
  }
  return Register{};
}

std::optional<Change> ChangeOf(const Type& type, const Row& held, WriteRequest request,
                               const RowLimits& limits) {
  if (!request.only.empty()) {
    Change change;
    change.also = std::move(request.only);
    return change;
  }
  const Lineage lineage = request.lineage;
  std::optional<Change> change = std::visit(
      [&](const auto& one) { return one.ChangeOf(held, std::move(request), limits); }, type);
  if (change) change->lineage = lineage;
  return change;
}

bool Shows(const Type& type, const Row& row, const Version& version, std::uint64_t now_ms) {
  return std::visit([&](const auto& one) { return one.Shows(row, version, now_ms); }, type);
}

std::vector<Bytes> ValuesOf(const Type& type, const Row& row, std::uint64_t now_ms) {
  std::vector<Bytes> values;
  for (const Version& version : row.versions) {
    if (!Shows(type, row, version, now_ms)) continue;
    if (std::ranges::find(values, *version.value) == values.end()) values.push_back(*version.value);
  }
  return values;
}

std::uint64_t ExpiresInMs(const Type& type, const Row& row, std::uint64_t now_ms) {
  std::uint64_t first = 0;
  for (const Version& version : row.versions) {
    const std::uint64_t expires_ms = ExpiryOf(row, version);
    if (expires_ms == 0 || !Shows(type, row, version, now_ms)) continue;
    if (first == 0 || expires_ms < first) first = expires_ms;
  }
  return first == 0 ? 0 : first - now_ms;
}

}  // namespace meridian::crdt
