#include "node/standbys/home_logs.h"

#include <algorithm>
#include <ranges>
#include <utility>

#include "api/home_program.h"
#include "api/request_rules.h"
#include "base/check.h"
#include "local/collection/cut_budget.h"
#include "local/messages/view_messages.h"
#include "local/ordered/proposals.h"
#include "node/standbys/copy_rows.h"
#include "node/standbys/member_report.h"
#include "types/home/effects.h"
#include "types/home/home_slot.h"

namespace meridian::node {
namespace {

using std::chrono::milliseconds;

constexpr std::uint8_t kLogMessageVersion = 1;
constexpr Duration kBetweenLogLooks = milliseconds(250);
constexpr Duration kStandsInFor = 3 * kBetweenLogLooks;
constexpr Duration kLogStepTimeout = std::chrono::seconds(3);
constexpr Duration kUnableFor = std::chrono::seconds(1);
// A node that is not the chosen one stays active so long after it has run a request.
constexpr Duration kActiveAfterRequest = milliseconds(300);
constexpr Duration kActiveWhileHolding = std::chrono::seconds(1);
// Then the client's node sends the request again, and it is answered from its receipt.
constexpr Duration kHeldForCommit = std::chrono::seconds(3);
constexpr Duration kWayLastsFor = milliseconds(1500);
// A flush or a compaction can take the last of a disk for a moment.
constexpr Duration kHandsOverAfter = std::chrono::seconds(3);

api::ClientAnswer NotTheSequencer() {
  return Refused(api::Status::kUnavailable, "this node is not the home's sequencer in its region");
}

std::vector<RegionId> StandbysOutOfSpace(const homelog::Memory& memory) {
  std::vector<RegionId> regions;
  for (const auto& [region, peer] : memory.peers) {
    if (peer.notes.fitness == Fitness::kOutOfSpace) regions.push_back(region);
  }
  return regions;
}

std::vector<RegionId> UnfitStandbys(Instant now, const homelog::Memory& memory) {
  std::vector<RegionId> regions;
  for (const auto& [region, peer] : memory.peers) {
    if (memory.Heard(now, region) != nullptr && memory.WouldHandOn(now, region))
      regions.push_back(region);
  }
  return regions;
}

api::ClientAnswer OrderUnconfirmed() {
  return Refused(api::Status::kUnavailable,
                 "the home's replicas in this region have not confirmed the request");
}

const topology::Placement* LoggedHomeNamed(const topology::Topology& topology,
                                           const std::string& name) {
  const auto found = std::ranges::find(topology.placements, name, &topology::Placement::name);
  return found != topology.placements.end() && found->HasLog() ? &*found : nullptr;
}

// The encoding of a log's rows allows longer keys than a disk does, and keys of other partitions.
bool HasStorableRows(const topology::Ring& ring, crdt::PartitionKey home,
                     const homelog::Append& append) {
  const auto is_storable = [&](const homelog::Change& change) {
    const crdt::RowKey key = KeyOfHomeRow(ring.topology(), home.placement, change.row);
    return key.key.size() <= crdt::RowKey::kKeyBytesMax &&
           ring.PartitionOfToken(key.placement, key.token()) == home;
  };
  return (!append.page || std::ranges::all_of(append.page->rows, is_storable)) &&
         std::ranges::all_of(append.entries, [&](const homelog::Entry& entry) {
           return std::ranges::all_of(entry.changes, is_storable);
         });
}

homelog::Order::Kind KindOfOrder(api::HomeOrder order) {
  switch (order) {
    case api::HomeOrder::kReport: break;
    case api::HomeOrder::kDiscarded: return homelog::Order::Kind::kDiscards;
    case api::HomeOrder::kStand: return homelog::Order::Kind::kStand;
    case api::HomeOrder::kMove: return homelog::Order::Kind::kMove;
    case api::HomeOrder::kForce: return homelog::Order::Kind::kForce;
    case api::HomeOrder::kOutrank: return homelog::Order::Kind::kOutrank;
  }
  return homelog::Order::Kind::kReport;
}

}  // namespace

const std::string& HomeLogs::NameOf(const Home& home) const {
  return ring_.topology().FindPlacement(home.partition.placement)->name;
}

homelog::Settings HomeLogs::SettingsOf(const topology::Placement& placement,
                                       const Home& home) const {
  const topology::Topology& topology = ring_.topology();
  const DiskSpace space = host_.gauge == nullptr ? DiskSpace{} : host_.gauge->Space();
  homelog::Settings settings{.self = ring_.self().region,
                             .first_home = placement.home,
                             .survives_region = placement.survives == topology::Survives::kRegion,
                             .log_bytes_max = local::BudgetOf(topology.limits, space)};
  for (const auto& [id, copies] : placement.replicas) {
    const topology::Region& region = *topology.FindRegion(id);
    settings.members[id] = region.name;
    if (id == placement.leaving || !topology::Topology::Serves(region)) settings.leaving.insert(id);
    if (region.state == topology::RegionState::kDrained) settings.drained.insert(id);
  }
  settings.notes = {host_.fitness(home.partition), host_.awaited.ClosedInANewLog()};
  std::erase_if(settings.notes.awaited, [&](NamespaceId id) {
    const topology::Namespace* const database = topology.FindNamespace(id);
    return database == nullptr || database->placement != placement.id;
  });
  settings.is_unfit =
      settings.notes.fitness > Fitness::kSlow && home.unfit_since <= now_ - kHandsOverAfter;
  settings.has_served_alone = served_alone_.contains(placement.id);
  const types::HomeLayout layout(home.partition.partition, topology.partition_bits);
  settings.closing = {{{}, layout.ControlRow()}, Bytes(kControlOfARestore)};
  return settings;
}

// A wiped region may start with an old topology file, but it has the newest one before it has
// loaded.
void HomeLogs::WatchHomesWithoutLogs() {
  for (const topology::Placement& placement : ring_.topology().placements) {
    if (!placement.IsHome() || placement.HasLog()) continue;
    const crdt::PartitionKey key{placement.id, ring_.topology().PartitionOfHome(placement.id)};
    if (local::MayPropose(host_.replica, key) && host_.has_loaded(key))
      served_alone_.insert(placement.id);
  }
}

void HomeLogs::WatchCondition(Instant now, Home& home) const {
  const auto follow = [now](bool holds, Instant& since) {
    since = holds ? std::min(since, now) : kNever;
  };
  const homelog::Memory& memory = home.member->memory();
  const std::optional<homelog::Refusal> refusal = memory.RefusalOf(now, memory.state);
  const bool is_lost = refusal && (memory.state.is_home || refusal->home == RegionId{});
  follow(home.is_active && is_lost, home.lost_since);
  // Only the sequencer speaks for its region.
  follow(home.is_active && memory.settings.notes.fitness > Fitness::kSlow, home.unfit_since);
}

void HomeLogs::FollowView() {
  FollowTopology();
  look_at_ = {};
}

void HomeLogs::FollowTopology() {
  const auto is_mine = [&](PlacementId id) {
    const topology::Placement* const placement = ring_.topology().FindPlacement(id);
    return placement != nullptr && placement->HasLog() && ring_.IsKnown() &&
           ring_.removed() == Epoch{} && ring_.IsMine({id, ring_.topology().PartitionOfHome(id)});
  };
  for (auto at = homes_.begin(); at != homes_.end();) {
    Home& home = at->second;
    if (!is_mine(at->first)) Deactivate(home);
    at = is_mine(at->first) || home.step != 0 ? std::next(at) : homes_.erase(at);
  }
  for (const topology::Placement& placement : ring_.topology().placements) {
    if (!is_mine(placement.id)) continue;
    const auto [at, is_new] = homes_.try_emplace(placement.id);
    Home& home = at->second;
    home.partition = {placement.id, ring_.topology().PartitionOfHome(placement.id)};
    is_new ? void(home.member = std::make_shared<homelog::Member>(SettingsOf(placement, home),
                                                                  host_.chance + ++last_number_))
           : home.member->Configure(SettingsOf(placement, home));
  }
}

bool HomeLogs::IsAble(Moment now, const Home& home) const {
  const local::Replica& replica = host_.replica;
  return local::MayPropose(replica, home.partition) && ring_.removed() == Epoch{} &&
         !replica.IsReadOnly() && host_.has_loaded(home.partition) && !Abstains(home.partition) &&
         now.monotonic >= home.unable_until;
}

void HomeLogs::Look(Moment now, Home& home) {
  const topology::PreferenceList* const list = ring_.ListOf(home.partition);
  if (list == nullptr) return Deactivate(home);
  const std::vector<NodeId> nodes = host_.sequencers(now.monotonic, *list);
  const auto self = std::ranges::find(nodes, NodeId{ring_.self().number});
  const bool is_chosen =
      self != nodes.end() && (self == nodes.begin() || now.monotonic < home.stands_in_until);
  const bool is_able = IsAble(now, home);
  const PlacementId id = home.partition.placement;
  if (is_chosen && !is_able && self + 1 != nodes.end()) {
    host_.turn.Send(ring_.Process(self[1]), Pack(local::HomeLogMessage{ring_.self(), {}, {}, id}));
  }
  const Duration lingers = home.held.empty() ? kActiveAfterRequest : kActiveWhileHolding;
  if (!is_able || (!is_chosen && now.monotonic >= home.ran_at + lingers)) return Deactivate(home);
  home.is_active = true;
  const bool leaves = ring_.topology().FindPlacement(id)->leaving == ring_.self().region;
  if (!leaves || !home.member->HasHandedOver()) return;
  for (const ProcessId gateway : host_.gateways(now.monotonic)) {
    host_.turn.Send(gateway,
                    Pack(local::HandedOver{ring_.self().region, ring_.topology().epoch, id}));
  }
}

void HomeLogs::Deactivate(Home& home) {
  home.is_active = false;
  FailOrders(home, home.member->Pause());
  home.first_tries.clear();
  for (const Held& held : std::exchange(home.held, {})) FailHeld(held.request);
}

void HomeLogs::FailOrders(Home& home, const std::vector<homelog::Order>& orders) {
  for (const homelog::Order& order : orders) {
    host_.turn.Reply(home.orders.extract(order.id).mapped(), api::EncodeAnswer(OrderUnconfirmed()));
  }
}

void HomeLogs::FailHeld(const Decided& request) {
  due_.push_back({request.id, api::HomeRedirect(ring_.self().region,
                                                "no second region has confirmed its log")});
}

void HomeLogs::Receive(Moment now, ProcessId from, const local::HomeLogMessage& message) {
  const auto at = homes_.find(message.placement);
  if (at == homes_.end()) return;
  Home& home = at->second;
  if (message.body.empty()) {
    home.stands_in_until = now.monotonic + kStandsInFor;
    return;
  }
  if (!home.is_active) return;
  Result<homelog::Message> decoded =
      DecodeVersioned<homelog::Message>(kLogMessageVersion, message.body);
  if (!decoded || decoded->from.copy.region != message.from.region) return;
  if (!HasStorableRows(ring_, home.partition, decoded->append)) return;
  home.ways[message.from.region] = {{message.from.number}, from, now.monotonic};
  home.member->Receive(now.monotonic, std::move(*decoded));
}

bool HomeLogs::IsMisdirected(const api::AdminCommand& command) const {
  const auto* const order = std::get_if<api::OrderHome>(&command);
  if (order == nullptr) return false;
  const topology::Placement* const placement = LoggedHomeNamed(ring_.topology(), order->placement);
  if (placement == nullptr) return false;
  const auto at = homes_.find(placement->id);
  return at == homes_.end() || !at->second.is_active;
}

void HomeLogs::Obey(RequestTag tag, const api::OrderHome& command) {
  const auto refuse = [&](const api::ClientAnswer& answer) {
    host_.turn.Reply(tag, api::EncodeAnswer(answer));
  };
  const topology::Topology& topology = ring_.topology();
  const topology::Placement* const placement = LoggedHomeNamed(topology, command.placement);
  if (placement == nullptr) {
    return refuse(Refused(api::Status::kBadRequest,
                          "there is no home '" + command.placement + "' with `survives`"));
  }
  const topology::Region* const region = topology.FindRegion(command.region);
  if (command.order == api::HomeOrder::kMove && region == nullptr) {
    return refuse(Refused(api::Status::kBadRequest, "there is no region '" + command.region + "'"));
  }
  if (IsMisdirected(command)) return refuse(NotTheSequencer());
  Home& home = homes_.at(placement->id);
  home.orders[++last_number_] = tag;
  home.member->Obey({last_number_, KindOfOrder(command.order),
                     region != nullptr ? region->id : RegionId{}, command.from});
}

std::optional<api::ClientAnswer> HomeLogs::ObjectionTo(crdt::PartitionKey partition) const {
  if (!Abstains(partition)) return std::nullopt;
  return Refused(api::Status::kUnavailable, "its sequencer has yet to check its new disk");
}

std::shared_ptr<const homelog::Member> HomeLogs::MemberFor(Moment now, PlacementId placement) {
  const auto at = homes_.find(placement);
  if (at == homes_.end()) return nullptr;
  Home& home = at->second;
  home.ran_at = now.monotonic;
  home.is_active = home.is_active || IsAble(now, home);
  return home.member;
}

void HomeLogs::OnDecided(Moment now, PlacementId placement, Decided request) {
  MERIDIAN_CHECK(request.effects && request.effects->logged);
  const homelog::Logged& logged = *request.effects->logged;
  const auto at = homes_.find(placement);
  const bool is_active = at != homes_.end() && at->second.is_active;
  if (is_active) at->second.member->OnLogged(now.monotonic, logged);
  if (!logged.awaits) return due_.push_back(std::move(request));
  is_active ? Hold(now.monotonic, at->second, std::move(request)) : FailHeld(request);
}

void HomeLogs::AnswerEarly(Moment now, const api::ClientAnswer& answer,
                           const types::HomeEffects& effects) {
  MERIDIAN_CHECK(effects.asker && effects.logged && effects.logged->awaits);
  const auto [asker, id] = *effects.asker;
  const auto at = homes_.find(effects.placement);
  if (at == homes_.end() || !ring_.Supports(Capability::kEarlyAnswers)) return;
  const homelog::Memory& memory = at->second.member->memory();
  const auto way = at->second.ways.find(asker.region);
  if (way == at->second.ways.end() || now.monotonic - way->second.at >= kWayLastsFor ||
      !memory.state.last.voters.HasRegion(asker.region) || answer.values.empty() ||
      answer.values.front().size() > EarlyAnswers::kAnswerBytesMax) {
    return;
  }
  const local::AnswerHold hold{way->second.node, effects.placement,
                               Encode(*effects.logged->awaits)};
  host_.turn.Send(way->second.gateway,
                  Pack(local::HomeAnswer{asker, id, api::EncodeAnswer(answer), hold}));
}

void HomeLogs::HoldEarlyAnswer(Instant now, local::HomeAnswer answer) {
  const auto at = homes_.find(answer.hold.placement);
  if (at != homes_.end() && at->second.is_active) at->second.early.Add(now, std::move(answer));
}

std::vector<local::HomeAnswer> HomeLogs::TakeEarlyAnswers(Instant now) {
  std::vector<local::HomeAnswer> due;
  for (auto& [id, home] : homes_) home.early.Release(now, home.member->memory(), due);
  return due;
}

// A repeat takes the place of its first try, whose asker may have given up. Behind large entries,
// it would otherwise go to the end of the line each time.
void HomeLogs::Hold(Instant now, Home& home, Decided request) {
  Held& held = home.held.emplace_back(Held{std::move(request), now, now + kHeldForCommit});
  const homelog::Logged& logged = *held.request.effects->logged;
  if (!logged.request.empty()) {
    Held* const first = home.first_tries.try_emplace(logged.request, &held).first->second;
    std::swap(first->request.id, held.request.id);
  }
  if (!logged.entry || home.member->memory().large_entry_at != now) return;
  // Requests that have only read may wait for the same entry.
  for (Held& one : home.held | std::views::reverse) {
    if (one.request.effects->logged->awaits != logged.awaits) break;
    one.until = now + homelog::kLeaseByEchoes;
  }
}

// The time of a request begins anew whenever the one before it is committed.
void HomeLogs::ReleaseHeld(Instant now, Home& home) {
  for (bool has_progressed = false; !home.held.empty(); home.held.pop_front()) {
    Held& first = home.held.front();
    const homelog::Logged& logged = *first.request.effects->logged;
    const homelog::Fate fate = home.member->FateOf(logged.awaits.value());
    if (has_progressed) first.until = std::max(first.until, now + kHeldForCommit);
    if (fate == homelog::Fate::kOpen && now < first.until) return;
    has_progressed = fate == homelog::Fate::kCommitted;
    const auto named = home.first_tries.find(logged.request);
    if (named != home.first_tries.end() && named->second == &first) home.first_tries.erase(named);
    // HomeWaiters relies on recent probes, and this one may have waited behind a large entry.
    const bool is_stale = first.request.effects->wait && now - first.decided_at >= kHeldForCommit;
    has_progressed && !is_stale ? due_.push_back(std::move(first.request))
                                : FailHeld(first.request);
  }
  MERIDIAN_CHECK(home.first_tries.empty());  // They point into the held requests.
}

bool HomeLogs::IsStandby(PlacementId placement) const {
  const auto at = homes_.find(placement);
  return at != homes_.end() && !(at->second.is_active && at->second.member->memory().state.is_home);
}

const homelog::Member* HomeLogs::FindMember(PlacementId placement) const {
  const auto at = homes_.find(placement);
  return at == homes_.end() ? nullptr : at->second.member.get();
}

// The order names the doubt row, so that its barrier is about that row's slot.
void HomeLogs::BeginSteps(Moment now) {
  now_ = now.monotonic;
  for (auto& [id, home] : homes_) {
    if (!home.is_active || home.member->StepDue(now_) > now_) continue;
    MERIDIAN_CHECK(home.step == 0);
    home.member->BeginStep(now_);
    home.step = host_.next_ticket();
    local::BatchOrder order{
        .ticket = {home.step},
        .place = local::OrderPlace::Of(KeyOfHomeRow(ring_.topology(), id, homelog::DoubtRow())),
        .timeout = kLogStepTimeout,
        .spans_partition = true};
    order.decide = [&ring = ring_, placement = id, member = home.member](
                       Moment at, local::LocalRows& local_rows, bool) {
      local::RangeDecision decided;
      CopyRows rows(local_rows, ring.topology(), placement);
      std::optional<homelog::StepResult> result = member->RunStep(at, rows);
      if (!result) return decided;
      rows.MoveWritesTo(decided);
      decided.decision.effects = std::make_shared<types::HomeEffects>(
          types::HomeEffects{.step = std::make_shared<homelog::StepResult>(*std::move(result))});
      return decided;
    };
    host_.ordering.Run(now, std::move(order));
  }
}

bool HomeLogs::EndStep(Moment now, const local::BatchOutcome& outcome) {
  const auto at = std::ranges::find(homes_, outcome.ticket.value,
                                    [](const auto& one) { return one.second.step; });
  if (at == homes_.end()) return false;
  Home& home = at->second;
  home.step = 0;
  if (outcome.status != local::BatchStatus::kDone || !outcome.effects) {
    FailOrders(home, home.member->FailStep(now.monotonic));
    if (outcome.status == local::BatchStatus::kNotReady)
      home.unable_until = now.monotonic + kUnableFor;
    return true;
  }
  MERIDIAN_CHECK(outcome.effects->step != nullptr);
  const homelog::StepResult& result = *outcome.effects->step;
  home.member->EndStep(now.monotonic, result);
  for (const std::string& event : result.events) {
    host_.log.Write(Severity::kInfo, "home " + NameOf(home) + ": this region " + event);
  }
  if (!result.failover.empty()) failovers_.push_back(NameOf(home) + ' ' + result.failover);
  if (result.state.condition != homelog::Condition::kBlank) served_alone_.erase(at->first);
  for (const homelog::OrderResult& done : result.orders) {
    api::ClientAnswer answer = AnswerOfOrder(now.monotonic, home.member->memory(), done);
    if (done.order.kind == homelog::Order::Kind::kReport && result.state.is_home) {
      answer.values.push_back(host_.hindrance(now.monotonic, home.partition));
      answer.values.push_back(Encode(StandbysOutOfSpace(home.member->memory())));
      answer.values.push_back(Encode(UnfitStandbys(now.monotonic, home.member->memory())));
    }
    host_.turn.Reply(home.orders.extract(done.order.id).mapped(), api::EncodeAnswer(answer));
  }
  return true;
}

void HomeLogs::Send(Moment now, const Home& home, const homelog::Addressed& addressed) {
  const std::vector<ProcessId> gateways = host_.gateways(now.monotonic);
  const auto way = home.ways.find(addressed.to);
  const bool is_known = way != home.ways.end() && now.monotonic - way->second.at < kWayLastsFor;
  const bool takes_all = addressed.is_beat || !is_known;
  const Bytes packed = Pack(local::HomeLogMessage{
      ring_.self(), addressed.to, takes_all ? NodeId{} : way->second.node, home.partition.placement,
      EncodeVersioned(kLogMessageVersion, addressed.message)});
  if (addressed.is_beat) {
    for (const ProcessId gateway : gateways) host_.turn.Send(gateway, packed);
  } else if (!gateways.empty()) {
    const auto last =
        is_known ? std::ranges::find(gateways, way->second.gateway) : gateways.begin();
    const std::size_t place = static_cast<std::size_t>(last - gateways.begin()) + addressed.detours;
    host_.turn.Send(gateways[place % gateways.size()], packed);
  }
}

// The node's driver sends them during a long turn, and this while the other replicas have theirs.
void HomeLogs::PrepareBusyNotices(Instant now, const Home& home) {
  const bool is_held_up =
      now > home.member->memory().beat_at && host_.ordering.IsSlowed(now, home.partition);
  for (const homelog::Addressed& notice : home.member->BusyNotices()) {
    const Bytes packed =
        Pack(local::HomeLogMessage{ring_.self(),
                                   notice.to,
                                   {},
                                   home.partition.placement,
                                   EncodeVersioned(kLogMessageVersion, notice.message)});
    for (const ProcessId gateway : host_.gateways(now)) {
      busy_notices_.push_back({ring_.self(), gateway, packed, ring_.view()});
      if (is_held_up) host_.turn.Send(gateway, packed);
    }
  }
}

std::vector<HomeLogs::Decided> HomeLogs::EndTurn(Moment now) {
  for (auto& [id, home] : homes_) {
    for (const homelog::Addressed& one : home.member->TakeMessages()) Send(now, home, one);
    ReleaseHeld(now.monotonic, home);
  }
  return std::exchange(due_, {});
}

void HomeLogs::Tick(Moment now) {
  suspicion_.Tick(now, host_.is_in_doubt());
  WatchHomesWithoutLogs();
  if (now.monotonic < look_at_) return;
  busy_notices_.clear();
  has_new_notices_ = true;
  FollowTopology();
  for (auto& [id, home] : homes_) {
    Look(now, home);
    WatchCondition(now.monotonic, home);
    if (home.is_active) PrepareBusyNotices(now.monotonic, home);
  }
  look_at_ = homes_.empty() ? kNever : now.monotonic + kBetweenLogLooks;
}

Instant HomeLogs::NextDeadline() const {
  Instant next = std::min(look_at_, suspicion_.NextDeadline());
  for (const auto& [id, home] : homes_) {
    if (home.is_active) next = std::min(next, home.member->StepDue(now_));
    if (!home.held.empty()) next = std::min(next, home.held.front().until);
  }
  return std::max(next, Instant{});
}

// What a node remembers is shown only while its steps are decided.
void HomeLogs::Describe(Moment now, api::Report& report) const {
  for (const auto& [id, home] : homes_) {
    const homelog::Memory& memory = home.member->memory();
    if (home.is_active && now.monotonic < memory.beat_at + kLogStepTimeout)
      DescribeHome(now.monotonic, NameOf(home), memory, report);
    const std::optional<homelog::Refusal> refusal = memory.RefusalOf(now.monotonic, memory.state);
    if (!refusal || home.lost_since > now.monotonic - api::kProblemAfter) continue;
    report.Problem("log of " + NameOf(home), "home " + NameOf(home) + " does not serve " +
                                                 ring_.region().name + ": " + refusal->why +
                                                 "; see `meridian home status`");
  }
}

}  // namespace meridian::node
