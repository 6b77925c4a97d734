#include "redis/redirections.h"

#include <algorithm>
#include <bit>
#include <utility>

namespace meridian::redis {
namespace {

// With two masters, the keys of a plain client look like that once in 65,536 times.
constexpr int kOwnSlotsOfAClusterClient = 16;

}  // namespace

void Redirections::OnTold(Map map) {
  followed_ = std::move(map);
  has_read_map_ = true;
}

bool Redirections::IsOwn(const api::ClusterMap& map, std::uint16_t slot) const {
  const api::ClusterNode* const master = map.MasterOf(slot);
  return master != nullptr && master->name == self_;
}

// A map with one master says nothing about the client.
void Redirections::NoteOwn(std::uint16_t slot, const Map& present) {
  if (!followed_ || !IsOwn(*followed_, slot)) followed_ = present;
  const auto is_foreign = [&](const api::SlotRange& range) {
    return present->nodes.at(range.nodes.at(0)).name != self_;
  };
  if (std::popcount(own_slots_) < kOwnSlotsOfAClusterClient &&
      std::ranges::any_of(present->ranges, is_foreign))
    own_slots_ |= std::uint64_t{1} << (slot % 64U);
}

const api::ClusterNode* Redirections::Judge(Instant now, std::uint16_t slot, const Map& present) {
  const api::ClusterNode* const master = present->MasterOf(slot);
  if (master == nullptr) return nullptr;
  if (last_present_ != present) {
    last_present_ = present;
    std::erase_if(redirected_, [&](const auto& one) {
      return present->MasterOf(one.second.slot)->name != one.first;
    });
  }
  if (master->name == self_) {
    NoteOwn(slot, present);
    return nullptr;
  }
  if (const auto told = redirected_.find(master->name); told != redirected_.end())
    return told->second.slot == slot && now < told->second.until ? master : nullptr;
  const bool is_cluster_client =
      has_read_map_ || std::popcount(own_slots_) >= kOwnSlotsOfAClusterClient;
  if (is_cluster_client && followed_ && IsOwn(*followed_, slot)) {
    redirected_[master->name] = {slot, now + kLastsFor};
    return master;
  }
  // It goes by no map, so a later run of own slots must not make an old change look new.
  own_slots_ = 0;
  has_read_map_ = false;
  followed_ = present;
  return nullptr;
}

}  // namespace meridian::redis
