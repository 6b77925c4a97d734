// What a gateway does at each beat: orders to its nodes, reports to other regions, and audits.

#include <algorithm>

#include "api/readiness.h"
#include "local/messages/ring_message.h"
#include "wan/gateway.h"

namespace meridian::wan {
namespace {

// Nodes are told what other regions said last in the first beats of a silence, and now and then.
constexpr std::size_t kBeatsOfSilence = 3;
constexpr std::size_t kBeatsPerWords = 60;
constexpr std::size_t kBeatsToChooseSource = 3;

}  // namespace

// Twice a beat: who does not renew its order loses its share to the others
// (wan/feed/gateway_feed.h).
void GatewayNode::Order(Moment now) {
  next_order_ = now.monotonic + options_.beat / 2;
  if (!ring_.IsKnown()) return;
  // First, so that a node's clock has passed this one when it reports.
  const Bytes marks = local::Pack(MarksOfRegions(now));
  for (const NodeId node : ring_.Nodes()) {
    turn_.Send(ring_.Process(node), marks);
    turn_.Send(ring_.Process(node), local::Pack(view_.OrderFor(node, now.monotonic)));
  }
}

local::RegionMarks GatewayNode::MarksOfRegions(Moment now) const {
  local::RegionMarks marks{EpochMilliseconds(now.wall), {}};
  for (const auto& [id, remote] : remotes_) {
    const std::uint64_t until = remote.lag().Now(now).complete_until_ms;
    if (until != 0) marks.marks.push_back({id, until});
    const bool is_reached = remote.Alive(now) || relay_.IsReachedByOthers(now, id);
    if (is_reached && !relay_.IsUnheard(now) && ring_.Supports(Capability::kPrefixes))
      marks.reached.push_back(id);
  }
  return marks;
}

std::optional<std::size_t> GatewayNode::Share() const {
  const std::vector<std::uint32_t>& gateways = view_.gateways();
  const auto mine = std::ranges::find(gateways, options_.self.number);
  if (mine == gateways.end()) return std::nullopt;
  return static_cast<std::size_t>(mine - gateways.begin());
}

void GatewayNode::FollowShares(Moment now) {
  const std::optional<std::size_t> share = Share();
  if (!share) return;
  for (auto& [id, remote] : remotes_) remote.SetShare(now, *share, sharing());
}

void GatewayNode::Beat(Moment now) {
  view_change_.Beat();
  if (!ring_.IsKnown()) return;
  ++beats_;
  relay_.Beat(now);
  held_questions_.MarkChanged();
  pieces_.Tick(now.monotonic);
  large_.Tick(now.monotonic);
  AskWhoIsCleared();
  // Every other beat: what another region says it holds is up to two beats old, so what counts as
  // settled here must be older, or under load all that is in flight would be sent again.
  if (beats_ % 2 == 0) view_.Advance();
  std::size_t senders = 0;
  for (const auto& [id, remote] : remotes_) senders += remote.GatewaysAlive(now);
  for (auto& [id, remote] : remotes_) {
    remote.SendCredit(writer_.CreditOf(senders));
    if (Ships()) remote.Beat(now);
  }
  BeatOfFills(now);
  BeatOfRegion(now);
  BeatOfExits(now);
  TellStanding(now);
  KeepLastWords(now);
  // They all know the same of this region, so one of them asks for all.
  if (beats_ % options_.beats_per_held_dots == 0 && view_.ready() && IsFirst())
    ExchangeHeldDots(now);
  if (view_.ready()) BeatOfAudit(now);
}

// This gateway may have relayed pages that the nodes have not reported yet.
std::uint64_t GatewayNode::ReceivedBytes() const {
  return writer_.bytes_stored() + std::max(cuts_.page_bytes(), view_.page_bytes());
}

void GatewayNode::BeatOfFills(Moment now) {
  const bool fills = std::ranges::any_of(
      remotes_, [](const auto& remote) { return remote.second.IsBeingFilled(); });
  pace_.OnBeat(view_.SlowestP99(), fills);
  std::set<RegionId> silent;
  for (auto& [id, remote] : remotes_) {
    remote.SetFillRate(pace_.bytes_per_second());
    if (!remote.Delivers(now)) silent.insert(id);
  }
  view_.SetSilentRegions(std::move(silent));
  stored_.Sample(now.monotonic, ReceivedBytes());
  const RegionLifeFigures& life = life_.figures();
  if (life.phase == RegionPhase::kReady) received_when_ready_ = ReceivedBytes();
  most_missing_ = life.phase == RegionPhase::kReady ? 0 : std::max(most_missing_, life.missing);
  beats_of_join_ = life.phase == RegionPhase::kJoining ? beats_of_join_ + 1 : 0;
}

void GatewayNode::AskWhoIsCleared() {
  const local::PossibleHolders& holders = view_.possible_holders();
  if (!holders.AwaitsAny()) return;
  const std::vector<NodeId>& nodes = ring_.Nodes();
  turn_.Send(ring_.Process(nodes[beats_ % nodes.size()]), local::Pack(holders.Cleared()));
}

bool GatewayNode::IsFirst() const {
  return Share().value_or(0) == 0;
}

void GatewayNode::BeatOfAudit(Moment now) {
  std::vector<RegionAudit::Neighbour> neighbours;
  for (auto& [id, remote] : remotes_) {
    const Duration lag =
        std::max({remote.outbox().round_trip(), remote.backlog().age, remote.lag().Now(now).age});
    const std::uint64_t backlog = remote.backlog().mutations + remote.lag().Now(now).mutations;
    neighbours.push_back({id, remote.Delivers(now), lag, backlog});
  }
  const std::vector<std::uint32_t>& sharing = view_.gateways();
  const auto mine = std::ranges::find(sharing, options_.self.number);
  if (mine == sharing.end()) return audit_.OnBeat(now, 0, 1, neighbours);
  audit_.OnBeat(now, static_cast<std::uint32_t>(mine - sharing.begin()),
                static_cast<std::uint32_t>(sharing.size()), neighbours);
}

std::vector<FillSource::Candidate> GatewayNode::Sources(Moment now) const {
  std::vector<FillSource::Candidate> sources;
  for (const auto& [id, remote] : remotes_) {
    const std::optional<Duration> round_trip = life_.RoundTripToSource(id);
    if (!round_trip || !remote.Delivers(now)) continue;
    sources.push_back({id, *round_trip, id == ring_.region().filled_from});
  }
  std::ranges::stable_sort(sources, {}, &FillSource::Candidate::round_trip);
  return sources;
}

void GatewayNode::BeatOfRegion(Moment now) {
  const auto ask = [&](RegionId region, const WanMessage& message) {
    const auto remote = remotes_.find(region);
    if (remote == remotes_.end()) return false;
    remote->second.Ask(now, message);
    return remote->second.Alive(now);
  };
  if (!api::HasEnoughQuorums(ring_.Partitions().size(), PartitionsWithoutQuorum(now)))
    life_.OnDown();
  life_.Beat(now, ask, [&] {
    std::vector<RegionId> others;
    for (const FillSource::Candidate& one : Sources(now)) others.push_back(one.id);
    return proof_.Advance(now, others);
  });
  ChooseSource(now);
  if (life_.HasCaughtUp()) TellCaughtUp(now);
  if (!life_.rescues()) return;
  for (auto& [id, remote] : remotes_) remote.AskAll(RescueNotice{});
}

void GatewayNode::BeatOfExits(Moment now) {
  exits_.Beat(now, [&](RegionId region, const WanMessage& ask) { AskRegion(now, region, ask); });
  for (const ExitFigures& figures : exits_.figures()) {
    if (figures.IsDone()) TellHandedOver(now, {ring_.topology().epoch, figures.placement});
  }
}

void GatewayNode::TellHandedOver(Moment now, const RegionHandedOver& word) {
  const RegionId decides = ring_.topology().DecidingRegion()->id;
  if (decides == options_.self.region) return cuts_.OnRegionHandedOver(decides, word);
  AskRegion(now, decides, word);
}

void GatewayNode::TellCaughtUp(Moment now) {
  const RegionCaughtUp word{ring_.topology().epoch};
  const RegionId decides = ring_.topology().DecidingRegion()->id;
  if (decides == options_.self.region) return cuts_.OnRegionCaughtUp(decides, word);
  AskRegion(now, decides, word);
}

// A region that learned meanwhile what is missing here would offer all of it at once.
bool GatewayNode::IsChoosingSource() const {
  return ring_.IsJoining() && ring_.region().filled_from != RegionId{} &&
         beats_of_join_ < kBeatsToChooseSource;
}

// One gateway chooses for all. Whom it has chosen is asked for rows of all origins.
void GatewayNode::ChooseSource(Moment now) {
  if (life_.figures().phase != RegionPhase::kJoining || !IsFirst()) return source_.Reset();
  const std::vector<FillSource::Candidate> sources = Sources(now);
  if (IsChoosingSource() && std::ranges::none_of(sources, &FillSource::Candidate::is_named)) return;
  const std::optional<RegionId> before = source_.current();
  // Until all regions have told what they hold, only the bytes that arrive show progress. Pages
  // do so too, because a quorum holds them only at the end of their partition.
  const bool knows_goal = life_.figures().awaited.empty();
  source_.Choose(now, sources,
                 knows_goal ? life_.figures().missing + view_.page_bytes() : ReceivedBytes());
  const std::optional<RegionId> source = source_.current();
  if (!source) return;
  for (auto& [id, remote] : remotes_) remote.AskAll(FillNotice{*source});
  if (source == before) return;
  log_.Write(Severity::kInfo, "this region is filled by " + remotes_.at(*source).region().name);
  remotes_.at(*source).SendHeldDots(OriginsToAsk(now, *source, true), std::nullopt);
}

void GatewayNode::KeepLastWords(Moment now) {
  const auto silent = static_cast<std::size_t>(std::ranges::count_if(
      remotes_, [&](const auto& remote) { return !remote.second.Alive(now); }));
  if (silent > std::exchange(silent_regions_, silent)) words_due_ = kBeatsOfSilence;
  if (words_due_ == 0 && beats_ % kBeatsPerWords != 0) return;
  words_due_ -= words_due_ == 0 ? 0 : 1;
  local::LastWords words;
  for (const auto& [id, remote] : remotes_) {
    if (const auto word = remote.lag().LastWordOf(id, now)) words.words.push_back(*word);
  }
  if (words.words.empty()) return;
  for (const NodeId node : ring_.Nodes()) turn_.Send(ring_.Process(node), local::Pack(words));
}

// One neighbour at a time is asked for what its own origin does not bring. Only it, one other
// and a source of a fill are asked at all, so the cost does not grow with the number of regions.
void GatewayNode::ExchangeHeldDots(Moment now) {
  if (IsChoosingSource()) return;
  std::vector<RegionId> alive;
  for (auto& [id, remote] : remotes_) {
    // It sends nothing, but its figures of the lag must show what was lost here.
    if (remote.is_paused() && !remote.HoldsTheSame()) remote.SendHeldDots({id}, std::nullopt);
    if (remote.Delivers(now)) alive.push_back(id);
  }
  if (alive.empty()) return;
  const std::size_t round = beats_ / options_.beats_per_held_dots;
  const RegionId helper = alive[round % alive.size()];
  for (const RegionId id : alive) {
    if (id != helper && id != alive[(round + alive.size() / 2) % alive.size()] &&
        id != source_.current())
      continue;
    RemoteRegion& remote = remotes_.at(id);
    // What it has seen is what is held here: nothing to ask, and an idle link stays silent.
    if (remote.HoldsTheSame()) continue;
    remote.SendHeldDots(OriginsToAsk(now, id, id == helper), std::nullopt);
  }
}

// The neighbour's own origin; of the helper also this region's own, whose rows may have been lost
// here, and those of regions that have fallen silent or given a placement up.
std::vector<RegionId> GatewayNode::OriginsToAsk(Moment now, RegionId neighbour,
                                                bool is_helper) const {
  std::vector<RegionId> origins{neighbour};
  if (source_.current() == neighbour) {
    for (const topology::Region& region : ring_.topology().regions) {
      if (region.id != neighbour) origins.push_back(region.id);
    }
    return origins;
  }
  if (!is_helper) return origins;
  origins.push_back(options_.self.region);
  for (const topology::Region& region : ring_.topology().regions) {
    if (region.id == neighbour || region.id == options_.self.region) continue;
    const auto remote = remotes_.find(region.id);
    const bool has_given_up = std::ranges::any_of(
        ring_.topology().placements, [&](const auto& one) { return one.HasReleased(region.id); });
    if (remote == remotes_.end() || !remote->second.Alive(now) || has_given_up) {
      origins.push_back(region.id);
    }
  }
  return origins;
}

}  // namespace meridian::wan
