#include "homelog/memory.h"

#include <algorithm>

#include "base/check.h"

namespace meridian::homelog {
namespace {

constexpr std::size_t kVotersMax = 3;
// A new home, or a new sequencer of it, is given this long to be heard and to hear.
constexpr Duration kGrace = std::chrono::seconds(2);
// The others elect no successor of a deaf home until it has stopped sending.
constexpr Duration kSendsUnheardFor = 2 * kBeat;
// A standby takes over from an unfit home once it has been fit for so long.
constexpr Duration kFitToInheritAfter = std::chrono::seconds(10);

// An isolated home must not lose the need for a lease by dropping a voter.
std::size_t MostVoters(const Memory& memory, const State& own) {
  const Voters& voters = own.last.voters;
  const bool is_committed = memory.CommittedOf(own) >= voters.since;
  return std::max<std::size_t>(voters.ids.size(), is_committed ? 0 : voters.former_count);
}

// With two voters no election can do without this one, so nobody is waited for.
bool NeedsLease(const Memory& memory, const State& own) {
  return memory.settings.survives_region || MostVoters(memory, own) > 2;
}

bool HasSettledVoters(const Memory& memory, const State& own) {
  return memory.Leads(own) && own.last.heir == RegionId{} &&
         memory.CommittedOf(own) >= std::max(own.last.voters.since, own.history.FirstOfLastTerm());
}

bool HasLease(const Memory& memory, Instant now, const State& own) {
  if (!memory.Leads(own)) return false;
  if (now - memory.leased_at < kLease) return true;
  return now - memory.echoed_at < kLease && HasSettledVoters(memory, own) &&
         now - std::min(memory.leased_at, memory.large_entry_at) < kLeaseByEchoes;
}

// Returns null unless the region has spoken since it heard of the present voters. An earlier report
// may be of a copy that is gone.
const Peer* FreshPeer(const Memory& memory, Instant now, const State& own, RegionId region) {
  const Peer* const peer = memory.Heard(now, region);
  const bool is_fresh =
      peer != nullptr && peer->echoed_copy == own.id && peer->echoed_index >= own.last.voters.since;
  return is_fresh ? peer : nullptr;
}

bool MayBecomeVoter(const Memory& memory, Instant now, const State& own, RegionId region) {
  const Peer* const peer = FreshPeer(memory, now, own, region);
  return peer != nullptr && peer->progress.KeepsUp(memory.state) &&
         peer->progress.HeldBy(peer->standing.copy) != 0;
}

// A region that leaves goes on voting while the others would be no majority, or a sole one that
// waits for a successor. It also stays until its successor can take its place.
bool IsNeeded(const Memory& memory, Instant now, const State& own, CopyId leaver) {
  Voters others = own.last.voters;
  std::erase(others.ids, leaver);
  const auto is_awaited = [&](const auto& member) {
    const RegionId region = member.first;
    if (!memory.settings.Stays(region) || others.HasRegion(region)) return false;
    return others.ids.size() == 1 || !MayBecomeVoter(memory, now, own, region);
  };
  return std::ranges::any_of(memory.settings.members, is_awaited) ||
         !others.IsMajority([&](CopyId id) { return id == own.id || memory.HearsCopy(now, id); });
}

bool MustGo(const Memory& memory, Instant now, const State& own, CopyId voter) {
  const Settings& settings = memory.settings;
  if (voter == own.id) return false;
  if (!settings.members.contains(voter.region)) return true;
  const Peer* const peer = FreshPeer(memory, now, own, voter.region);
  if (peer != nullptr && peer->standing.copy != voter) return true;
  return !settings.Stays(voter.region) && !IsNeeded(memory, now, own, voter);
}

// An entry of the home's own term is committed once a majority holds it, whether the home knows of
// that or not. Returns nothing unless the log of this standby ends with such an entry.
std::optional<std::uint64_t> CommittedAtStandby(const State& own) {
  if (own.is_home || own.condition != Condition::kComplete || own.last.at.term != own.promised)
    return std::nullopt;
  const Voters& voters = own.last.voters;
  const bool completes_majority = voters.Has(own.id) && voters.IsMajority([&](CopyId id) {
    return id == own.id || id == own.promised.home;
  });
  return completes_majority ? own.last.at.index : own.committed;
}

Refusal RefusalOfStandby(const Memory& memory, Instant now, const State& own) {
  const Settings& settings = memory.settings;
  const RegionId home = own.promised.home.region;
  const Peer* const peer = memory.Heard(now, home);
  if (peer != nullptr && peer->standing.is_home && now - peer->heard_at < kGrace) {
    return {home, "its home is " + settings.NameOf(home)};
  }
  if (memory.has_rows && memory.HigherTerm(own)) {
    return {{}, settings.NameOf(settings.self) + " has rows that the log of another region lacks"};
  }
  if (own.promised == Term{} && !memory.HigherTerm(own)) {
    return {{}, "its log has not begun, because not all of its regions have reported yet"};
  }
  return {{}, settings.NameOf(settings.self) + " hears no region that is its home"};
}

}  // namespace

std::string Settings::NameOf(RegionId region) const {
  const auto member = members.find(region);
  return member != members.end() ? member->second : "region " + std::to_string(region.value);
}

const Peer* Memory::Heard(Instant now, RegionId region) const {
  const auto peer = peers.find(region);
  return peer != peers.end() && now - peer->second.heard_at < kHeardFor ? &peer->second : nullptr;
}

bool Memory::HearsCopy(Instant now, CopyId copy) const {
  const Peer* const peer = Heard(now, copy.region);
  return peer != nullptr && peer->standing.copy == copy &&
         peer->standing.condition == Condition::kComplete;
}

bool Memory::SendsTo(Instant now, RegionId region) const {
  const Peer* const peer = Heard(now, region);
  // What is left of its disks is for deletes.
  if (peer != nullptr && peer->notes.fitness == Fitness::kOutOfSpace &&
      settings.notes.fitness < Fitness::kLowOnSpace && StandbyOutOfSpace(now) == RegionId{})
    return false;
  // A standby is silent while it writes a large entry.
  if (now - large_entry_at < kLeaseByEchoes) return true;
  return (peer != nullptr && now - peer->heard_at < kSendsUnheardFor) || now - reign_began < kGrace;
}

std::optional<Term> Memory::HigherTerm(const State& own) const {
  Term highest = own.promised;
  for (const auto& [region, peer] : peers) highest = std::max(highest, peer.standing.promised);
  return highest > own.promised ? std::optional(highest) : std::nullopt;
}

// If the home wrote a committed entry after some moment, no other home had been elected by then.
bool Memory::MayShow(Instant now, const State& own) const {
  const std::optional<std::uint64_t> known = CommittedAtStandby(own);
  if (!known || own.reign != state.reign) return false;
  if (settings.survives_region && *known < own.last.at.index) return false;
  return std::ranges::any_of(ends_of_home, [&](const auto& end) {
    return now - end.first < kStaleAtMost && end.second.term == own.promised &&
           end.second.index < *known;
  });
}

bool Memory::KnowsCommitted(const Position& at) const {
  const std::optional<std::uint64_t> known = CommittedAtStandby(state);
  return known && at.term == state.promised && at.index <= *known;
}

std::uint64_t Memory::CommittedOf(const State& own) const {
  return std::max(own.committed, Leads(own) ? std::min(committed, own.last.at.index) : 0);
}

bool Memory::MayBeReplaced(Instant now, const State& own) const {
  return !NeedsLease(*this, own) && std::ranges::any_of(own.last.voters.ids, [&](CopyId voter) {
    return voter != own.id && peers.contains(voter.region) && Heard(now, voter.region) == nullptr;
  });
}

std::optional<Refusal> Memory::RefusalOf(Instant now, const State& own) const {
  if (!own.is_home) return RefusalOfStandby(*this, now, own);
  const auto self = [&] { return settings.NameOf(settings.self); };
  if (own.last.heir != RegionId{}) {
    return Refusal{own.last.heir, "it is moving to " + settings.NameOf(own.last.heir)};
  }
  if (const std::optional<Term> higher = HigherTerm(own)) {
    return Refusal{higher->home.region, self() + " is no longer its home"};
  }
  // Its first step finds out whether the copy can be trusted.
  if (own.reign != state.reign) return Refusal{settings.self, "it has a new sequencer"};
  const Voters& voters = own.last.voters;
  if (settings.survives_region && voters.ids.size() == 1 && !voters.may_serve_alone) {
    return Refusal{settings.self, "no other region than " + self() + " has a complete copy of it"};
  }
  if (AwaitsStandby(now, own)) {
    return Refusal{settings.self, self() + " was down, and first tries to hear its standby"};
  }
  if (!NeedsLease(*this, own) || HasLease(*this, now, own)) {
    // Two other voters could elect a home, so a majority must have heard this one just now.
    MERIDIAN_CHECK(voters.ids.size() <= 2 || now - std::max(leased_at, echoed_at) < kLease);
    return std::nullopt;
  }
  const bool is_new = !Leads(own) || now - std::max(led_since, reign_began) < kGrace;
  return Refusal{is_new ? settings.self : RegionId{},
                 "no majority of its regions has confirmed " + self() + " as its home"};
}

RegionId Memory::StandbyOutOfSpace(Instant now) const {
  RegionId full{};
  const bool has_majority = state.last.voters.IsMajority([&](CopyId id) {
    if (!HearsCopy(now, id)) return id == state.id;
    const bool is_full = peers.at(id.region).notes.fitness == Fitness::kOutOfSpace;
    if (is_full) full = id.region;
    return !is_full;
  });
  return has_majority || !NeedsLease(*this, state) ? RegionId{} : full;
}

std::optional<Voters> Memory::NextVoters(Instant now, const State& own) const {
  if (!HasSettledVoters(*this, own)) return std::nullopt;
  const Voters& voters = own.last.voters;
  Voters next{voters.ids, own.last.at.index + 1, static_cast<std::uint32_t>(voters.ids.size())};
  for (const CopyId voter : voters.ids) {
    if (!MustGo(*this, now, own, voter)) continue;
    std::erase(next.ids, voter);
    return next;
  }
  for (const auto& [region, peer] : peers) {
    if (voters.ids.size() >= kVotersMax || !settings.Stays(region) || voters.HasRegion(region))
      continue;
    if (!MayBecomeVoter(*this, now, own, region)) continue;
    next.ids.push_back(peer.standing.copy);
    return next;
  }
  // A home without standbys goes on serving while its first one copies it, whatever it is to
  // survive.
  next.may_serve_alone = peers.empty() && !settings.survives_region;
  return next.may_serve_alone && !voters.may_serve_alone ? std::optional(next) : std::nullopt;
}

bool Memory::WouldHandOn(Instant now, RegionId standby) const {
  const auto may_inherit = [&](RegionId region, const Notes& notes) {
    return notes.fitness <= Fitness::kSlow && settings.Stays(region) &&
           !settings.drained.contains(region);
  };
  if (peers.at(standby).notes.fitness <= Fitness::kSlow) return false;
  return may_inherit(settings.self, settings.notes) ||
         std::ranges::any_of(state.last.voters.ids, [&](CopyId voter) {
           return HearsCopy(now, voter) && may_inherit(voter.region, peers.at(voter.region).notes);
         });
}

RegionId Memory::Heir(Instant now, const State& own) const {
  if (!HasSettledVoters(*this, own)) return {};
  for (const auto& [region, peer] : peers) {
    const bool is_fitter = settings.is_unfit && now - peer.unfit_at >= kFitToInheritAfter &&
                           !settings.drained.contains(region);
    const bool is_wanted = now < moves_until ? region == moves_to && !WouldHandOn(now, region)
                                             : is_fitter || !settings.Stays(settings.self);
    const bool is_ready = now - peer.heard_at < kBeat && own.last.voters.Has(peer.standing.copy) &&
                          peer.progress.KeepsUp(state);
    if (is_wanted && is_ready && settings.Stays(region)) return region;
  }
  return {};
}

std::uint64_t Memory::TrimBound(const State& own) const {
  if (!Leads(own)) return own.floor;
  std::uint64_t bound = CommittedOf(own);
  for (const auto& [region, peer] : peers) bound = std::min(bound, peer.progress.Pin(own));
  return bound;
}

// Standbys that fall off the log are copied anew, and cannot be elected meanwhile. So what is not
// committed stays, unless the home does not need them anyway.
std::uint64_t Memory::TrimBoundInNeed(const State& own) const {
  return own.is_home && !NeedsLease(*this, own) ? own.last.at.index : CommittedOf(own);
}

bool Memory::IsOverBudget(const State& own) const {
  return settings.log_bytes_max != 0 && own.log_bytes > settings.log_bytes_max;
}

}  // namespace meridian::homelog
