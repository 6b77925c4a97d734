#include "types/keys/set_key.h"

#include <iterator>
#include <utility>

namespace meridian::types {
namespace {

constexpr std::size_t kCombinedBytesMax = std::size_t{128} << 20;
constexpr std::size_t kBytesOfAMember = 32;  // It takes these beside its name.

std::vector<Bytes> CombineTwo(SetOperation operation, const std::vector<Bytes>& one,
                              const std::vector<Bytes>& other) {
  std::vector<Bytes> result;
  const auto out = std::back_inserter(result);
  if (operation == SetOperation::kIntersection) std::ranges::set_intersection(one, other, out);
  if (operation == SetOperation::kUnion) std::ranges::set_union(one, other, out);
  if (operation == SetOperation::kDifference) std::ranges::set_difference(one, other, out);
  return result;
}

}  // namespace

Set::Combined Set::Combine(Slot& slot, SetOperation operation, std::span<const Bytes> names) {
  CombinedSets& so_far = slot.ResumeCombining();
  for (; so_far.sets < names.size(); ++so_far.sets) {
    OpenKey& key = slot.Open(names[so_far.sets]);
    std::vector<Bytes> members;
    for (Item& member : key.ReadAll(Kind::kSet)) members.push_back(std::move(member.name));
    if (members.empty() && key.HasOnlyOther(Shape::kSet)) return Failure::kWrongType;
    if (slot.IsSpoiled()) return std::span<const Bytes>();
    if (so_far.sets != 0) members = CombineTwo(operation, so_far.members, members);
    std::size_t bytes = members.size() * kBytesOfAMember;
    for (const Bytes& member : members) bytes += member.size();
    if (bytes > kCombinedBytesMax) return Failure::kTooLarge;
    so_far.members = std::move(members);
  }
  return so_far.members;
}

}  // namespace meridian::types
