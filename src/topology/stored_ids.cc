#include "topology/stored_ids.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "topology/databases.h"

namespace meridian::topology {
namespace {

constexpr std::uint32_t kFirstChosenId = 32768;
constexpr std::uint32_t kIdRanges = 16;  // Take-overs use them in turn.
constexpr std::uint32_t kIdsInRange = 2048;
constexpr std::uint32_t kIdsBetweenRegions = 64;

// Decides the stored id of each new placement, or of each new namespace.
class IdChooser {
 public:
  IdChooser(const Topology& present, const Topology& next)
      : take_overs_(TakeOversBefore(next.epoch)),
        is_take_over_(take_overs_ > TakeOversBefore(present.epoch)) {
    const Region* decides = present.DecidingRegion();
    first_ = decides == nullptr ? 0U : decides->id.value * kIdsBetweenRegions;
  }

  void MarkUsed(std::uint16_t id) { used_.insert(id); }

  std::optional<std::uint16_t> Choose(std::uint16_t file_id) {
    // The file of a take-over is the newest topology of any region, so it has stored ids.
    const bool is_ours = is_take_over_ || (take_overs_ == 0 && file_id < kFirstChosenId);
    if (is_ours && used_.insert(file_id).second) return file_id;
    const std::uint64_t range = kFirstChosenId + take_overs_ % kIdRanges * kIdsInRange;
    for (std::uint32_t i = 0; i < kIdsInRange; ++i) {
      const auto id = static_cast<std::uint16_t>(range + (first_ + i) % kIdsInRange);
      if (used_.insert(id).second) return id;
    }
    return std::nullopt;
  }

 private:
  std::uint64_t take_overs_;
  bool is_take_over_;
  std::uint32_t first_ = 0;
  std::set<std::uint16_t> used_;
};

// Which known item each id of the file means. An item that keeps its name comes first; one that is
// in force may also be renamed, and a retired one may not.
template <class Item>
std::map<std::uint16_t, const Item*> MatchFileIds(const std::vector<Item>& items,
                                                  const std::vector<Item>& in_force,
                                                  const std::vector<Item>& retired) {
  std::map<std::uint16_t, const Item*> meant;
  std::set<const Item*> matched;
  const auto match = [&](const std::vector<Item>& known, bool may_rename) {
    for (const Item& item : items) {
      const auto found = std::ranges::find_if(known, [&](const Item& other) {
        return (other.id == item.id || other.file_id == item.id) &&
               (may_rename || other.name == item.name) && !matched.contains(&other);
      });
      if (found == known.end()) continue;
      if (meant.emplace(item.id.value, &*found).second) matched.insert(&*found);
    }
  };
  match(in_force, false);
  match(retired, false);
  match(in_force, true);
  return meant;
}

// Returns the stored id by the id of the file; nothing when no id is left.
template <class Item>
std::optional<std::map<std::uint16_t, std::uint16_t>> AssignIdsOf(std::vector<Item>& items,
                                                                  const std::vector<Item>& in_force,
                                                                  const std::vector<Item>& retired,
                                                                  IdChooser chooser) {
  for (const Item& item : in_force) chooser.MarkUsed(item.id.value);
  for (const Item& item : retired) chooser.MarkUsed(item.id.value);
  const auto meant = MatchFileIds(items, in_force, retired);
  std::map<std::uint16_t, std::uint16_t> stored;
  for (Item& item : items) {
    const std::uint16_t file_id = item.id.value;
    if (const auto known = meant.find(file_id); known != meant.end()) {
      item.id = known->second->id;
      item.file_id = known->second->file_id;
    } else {
      const std::optional<std::uint16_t> chosen = chooser.Choose(file_id);
      if (!chosen) return std::nullopt;
      item.id.value = *chosen;
      if (*chosen != file_id) item.file_id.value = file_id;
    }
    stored[file_id] = item.id.value;
  }
  std::ranges::sort(items, {}, &Item::id);
  return stored;
}

}  // namespace

bool AssignStoredIds(const Topology& present, Topology& next) {
  const IdChooser chooser(present, next);
  const auto placements = AssignIdsOf(next.placements, present.placements, {}, chooser);
  if (!placements) return false;
  for (Namespace& space : next.namespaces) {
    space.placement.value = placements->at(space.placement.value);
  }
  return AssignIdsOf(next.namespaces, present.namespaces, present.retired, chooser).has_value();
}

void RetireMissing(const Topology& earlier, Topology& later) {
  std::set<NamespaceId> known;
  for (const Namespace& space : later.namespaces) known.insert(space.id);
  for (const Namespace& space : later.retired) known.insert(space.id);
  const auto numbers = DatabaseNumbersOf(earlier);
  for (const Namespace& space : earlier.namespaces) {
    if (!known.insert(space.id).second) continue;
    later.retired.push_back(space);
    const auto number = numbers.find(space.id);
    if (number != numbers.end()) later.retired.back().database = number->second;
  }
  for (const Namespace& space : earlier.retired) {
    if (known.insert(space.id).second) later.retired.push_back(space);
  }
  std::ranges::sort(later.retired, {}, &Namespace::id);
}

}  // namespace meridian::topology
