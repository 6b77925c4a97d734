#include "local/membership/view_change.h"

#include <algorithm>
#include <iterator>

#include "api/request_rules.h"
#include "base/capability.h"
#include "base/fail_stop.h"
#include "local/messages/view_messages.h"
#include "topology/key_moves.h"
#include "topology/merge_settings.h"
#include "topology/merged_databases.h"
#include "topology/next_topology.h"
#include "topology/placement_holders.h"
#include "topology/size_settings.h"
#include "topology/topology_text.h"
#include "topology/topology_writer.h"

namespace meridian::local {
namespace {

using topology::Stage;
using topology::View;

constexpr ByteView kViewKey = "view";
constexpr std::uint8_t kViewVersion = 1;
// By which voters draw apart before they take a step that is due.
constexpr Duration kStepApart = std::chrono::milliseconds(250);

// The mover proposes such an epoch, and changes nothing else in it.
bool OnlyBeginsHold(const View& before, const View& after) {
  const std::optional<topology::KeyMove>& move = after.layout.topology.key_move;
  return move && move->stage == topology::KeyMove::Stage::kHolding &&
         move->term == after.layout.epoch().value &&
         move->term == before.layout.epoch().value + 1 && after.number == before.number + 1 &&
         before.stage == Stage::kStable;
}

std::optional<View> StoredView(const Storage& disk) {
  const auto stored = OrStop(disk.Get(Column::kMeta, kViewKey));
  if (!stored) return std::nullopt;
  return OrStop(DecodeVersioned<View>(kViewVersion, *stored));
}

std::string Lines(const std::vector<std::string>& lines) {
  std::string text;
  for (const std::string& line : lines) text += (text.empty() ? "" : "; ") + line;
  return text;
}

// Returns null if the format allows the change. A new system may have begun with later fields.
const char* UnmetFormatNeed(Format format, const topology::Topology& present,
                            const topology::Topology& wanted) {
  if (!Supports(format, Capability::kMergeChoice) && wanted.HasMerging() && !present.HasMerging())
    return "`merge` needs format 6";
  if (!Supports(format, Capability::kPrefixes) && wanted.HasKeyRoutes() && !present.HasKeyRoutes())
    return "`prefixes` and moves of keys need format 6";
  if (!Supports(format, Capability::kShards) && wanted.HasShards() && !present.HasShards())
    return "`shards` needs format 6";
  return nullptr;
}

}  // namespace

topology::Ring ViewChange::RingAtStart(const topology::Topology& file, ProcessId self,
                                       const Storage& disk, ViewChangeOptions& options) {
  topology::Ring ring = topology::Ring::Unknown(file, self);
  if (const auto stored = StoredView(disk)) {
    ring.Adopt(*stored);
  } else if (file.epoch == Epoch{1}) {
    if (!options.first_view) {
      options.first_view =
          std::make_shared<View>(topology::FirstView(file, {}, options.first_format));
    }
    ring.Adopt(*options.first_view);
  }
  return ring;
}

void ViewChange::Start(Moment now, const topology::Topology& file) {
  paxos_.Load();
  start_file_.emplace(file);
  if (auto stored = StoredView(turn_)) {
    view_ = std::move(*stored);
    CompareFile(view_.layout.topology);
  } else if (ring_.IsKnown()) {
    view_ = options_.first_view ? *options_.first_view
                                : topology::FirstView(ring_.topology(), {}, ring_.format());
    Store();  // the file may say another epoch at the next start
    // Whoever lost its disk is not told of a view that has the number of its own, so it asks.
    std::vector<ProcessId> nodes = Peers();
    std::erase_if(nodes, [](ProcessId peer) { return peer.role != Role::kNode; });
    for (const ProcessId peer : rotation_.Next(std::move(nodes), PeerRotation::kFewPeers)) {
      turn_.Send(peer, Pack(ViewRequest{0}));
    }
  } else if (file.epoch == Epoch{}) {
    log_.Write(Severity::kInfo,
               "waiting until the topology file is applied to the ring; if this is a new system, "
               "start it with `epoch: 1` in the file");
  } else {
    log_.Write(Severity::kInfo, "waiting until epoch " +
                                    std::to_string(ring_.topology().epoch.value) +
                                    " is applied to the ring");
  }
  turn_.SetView(view_.number);
  own_.number = view_.number;
  adopted_at_ = now.monotonic;
  OpenSlot(now);
  next_notice_ = now.monotonic;
}

void ViewChange::Store() {
  turn_.Put(Column::kMeta, Bytes(kViewKey), EncodeVersioned(kViewVersion, view_));
}

void ViewChange::CompareFile(const topology::Topology& in_force) {
  if (!start_file_) return;
  if (const auto mismatch = start_file_->Compare(in_force, had_time_)) {
    log_.Write(Severity::kWarning, *mismatch);
  }
}

// A node on an empty disk cannot tell a new system from one that it rejoins, so it has started.
void ViewChange::ReportMissingChoice() {
  const topology::Topology& topology = view_.layout.topology;
  const auto lacks_choice = [&](const topology::Namespace& space) {
    return MergeRulesOf(topology, space, view_.format).lacks_choice;
  };
  if (std::ranges::none_of(topology.namespaces, lacks_choice)) return;
  if (const auto why = ObjectionToNewSystem(topology))
    log_.Write(Severity::kError, *why + ". Until that is applied, those commands are refused");
}

// The nodes of the layout that was in force before a change decide about all its steps.
void ViewChange::OpenSlot(Moment now) {
  gaining_.clear();
  gate_open_since_.reset();
  if (view_.number == 0) return;
  const RegionId here = ring_.self().region;
  const bool is_settled = view_.stage == Stage::kStable;
  const topology::Region* region =
      (is_settled ? view_.layout : *view_.former).topology.FindRegion(here);
  paxos_.Open(now, view_.number + 1, region->Members());
  if (view_.stage != Stage::kStaging) return;
  // Also who comes and gains nothing, by its weight: it will have a vote, and must be there.
  for (const NodeId member : view_.layout.topology.FindRegion(here)->Members()) {
    if (!region->HasMember(member)) gaining_.insert(member);
  }
  for (const crdt::PartitionKey key : ring_.Partitions()) {
    const topology::PreferenceList* list = ring_.AlsoWrittenTo(key);
    if (list == nullptr) continue;
    for (const NodeId node : list->Primaries()) {
      if (ring_.MustCatchUp(key, node)) gaining_.insert(node);
    }
  }
}

bool ViewChange::Accept(Moment now, ProcessId from, std::uint64_t view) {
  if (view == view_.number) return view != 0;
  ++stale_messages_;
  if (view < view_.number) {
    Tell(now, from);
  } else {
    AskFor(now, from);
  }
  return false;
}

// A node that is behind cannot tell what the next view is, so it keeps them throughout the copy.
bool ViewChange::KeepsRowsOf(std::uint64_t view) const {
  const std::optional<topology::KeyMove>& move = view_.layout.topology.key_move;
  const bool may_hold_next = move && move->stage == topology::KeyMove::Stage::kCopying;
  return view == before_hold_ || (may_hold_next && view == view_.number + 1);
}

void ViewChange::Tell(Moment now, ProcessId to) {
  const auto [told, is_first] = told_.emplace(to, now.monotonic);
  if (!is_first && now.monotonic - told->second < options_.tell_again) return;
  told->second = now.monotonic;
  turn_.Send(to, Pack(ViewTold{view_}));
}

void ViewChange::AskFor(Moment now, ProcessId from) {
  if (now.monotonic - asked_at_ < options_.tell_again / 10) return;
  asked_at_ = now.monotonic;
  turn_.Send(from, Pack(ViewRequest{view_.number}));
}

void ViewChange::Heard(Moment now, ProcessId from) {
  const auto found = heard_at_.find(from);
  if (found != heard_at_.end()) found->second = now.monotonic;
}

void ViewChange::OnNotice(Moment now, ProcessId from, const ViewNotice& notice) {
  if (notice.number > view_.number) return AskFor(now, from);
  if (notice.number < view_.number) return Tell(now, from);
  notices_[from] = notice;
  heard_at_[from] = now.monotonic;
  // The peer may have restarted, or lost this node's last notice.
  if (notified_in_[from] + 1 < beats_ && turn_.Unless(own_after_) == BatchId{}) SendNotices({from});
  CheckGate(now);
}

void ViewChange::OnAsk(Moment now, ProcessId from, const ViewRequest& ask) {
  if (ask.number == 0) viewless_[from] = {now.monotonic, ask.further_shards.count};
  if (ask.number < view_.number) Tell(now, from);
}

void ViewChange::OnTold(Moment now, ViewTold told) {
  if (told.view.number == view_.number) return CompareFile(told.view.layout.topology);
  if (told.view.number < view_.number) return;
  Adopt(now, std::move(told.view));
}

void ViewChange::Adopt(Moment now, View view) {
  if (!IsUsableIn(view, ring_.self().region)) {
    return log_.Write(Severity::kError, "view " + std::to_string(view.number) +
                                            " cannot be used here: it lacks this region");
  }
  before_hold_ = OnlyBeginsHold(view_, view) ? std::optional(view_.number) : std::nullopt;
  view_ = std::move(view);
  ring_.Adopt(view_);
  Store();
  turn_.SetView(view_.number);
  own_ = {view_.number, false, false};
  notices_.clear();
  up_at_adoption_ = {ring_.self()};
  for (const auto& [peer, at] : std::exchange(heard_at_, {})) {
    if (peer.role == Role::kNode && now.monotonic - at <= 3 * options_.interval)
      up_at_adoption_.push_back(peer);
  }
  told_.clear();
  adopted_at_ = now.monotonic;
  had_time_ = false;
  adopted_ = true;
  OpenSlot(now);
  log_.Write(Severity::kInfo,
             "epoch " + std::to_string(view_.layout.epoch().value) + " is " + NameOf(view_.stage) +
                 " (view " + std::to_string(view_.number) + ")" +
                 (ring_.HasOwnNode() ? "" : "; this node is no longer part of it"));
  CompareFile(view_.layout.topology);
  ReportMissingChoice();
  AnswerWishes(now);
  SendNotices();
  next_notice_ = now.monotonic + options_.interval;
}

// Of those that would know it if there was one. Shards beyond those of a node's own file start only
// once that node has a view.
bool ViewChange::NobodyHasView(Moment now, const topology::Region& region) const {
  const auto word_of = [&](NodeId member) -> std::optional<Viewless> {
    if (member.value == ring_.self().number)
      return Viewless{now.monotonic, ring_.region().shards - 1U};
    const auto said = viewless_.find(ring_.Process(member));
    if (said == viewless_.end() || now.monotonic - said->second.said_at > 3 * options_.interval)
      return std::nullopt;
    return said->second;
  };
  return std::ranges::all_of(region.Members(), [&](NodeId member) {
    if (word_of(member)) return true;
    const auto of_first = region.shards > 1 ? word_of(NodeOfMember(member)) : std::nullopt;
    return of_first && ShardOfMember(member) > of_first->further_shards;
  });
}

// One node alone may do it, and only while no other can have been told a view: so there is one
// first view. A node that has lost its disk finds another that has it.
bool ViewChange::BeginWith(Moment now, View first) {
  const RegionId here = ring_.self().region;
  if (view_.number != 0 || !IsUsableIn(first, here)) return false;
  const topology::Region& region = *first.layout.topology.FindRegion(here);
  if (!topology::Topology::Serves(region)) return false;
  if (region.nodes.front().id.value != ring_.self().number) return false;
  if (!NobodyHasView(now, region)) return false;
  Adopt(now, std::move(first));
  for (const ProcessId peer : Peers()) Tell(now, peer);
  return true;
}

void ViewChange::OnAllHeld(Moment now, const AllHeld& told) {
  if (told.view != view_.number || view_.joining.empty() || view_.stage != Stage::kStable) return;
  if (paxos_.IsVoter() && !paxos_.HasWish()) paxos_.Propose(now, Encode(ViewWhenJoined(view_)));
}

void ViewChange::OnHandedOver(Moment now, const HandedOver& told) {
  const topology::Placement* const placement = ring_.topology().FindPlacement(told.placement);
  if (told.epoch != view_.layout.epoch() || placement == nullptr) return;
  if (placement->leaving == RegionId{} || placement->leaving != told.region) return;
  Propose(now, WithReleased(ring_.topology(), told.placement));
}

void ViewChange::OnLayout(Moment now, LayoutTold told) {
  if (view_.number == 0) {
    View first = topology::FirstViewOfComer(std::move(told.layout));
    std::erase_if(first.joining, [&](PlacementId id) {
      return !first.layout.topology.FindPlacement(id)->replicas.contains(ring_.self().region);
    });
    BeginWith(now, std::move(first));
    return;
  }
  if (told.layout.epoch() <= view_.layout.epoch() || view_.removed != Epoch{}) return;
  if (!paxos_.IsVoter() || paxos_.HasWish()) return;
  if (!told.layout.IsComplete(ring_.self().region) || HandsOnStill()) return;
  auto next = ViewForLayout(view_, ring_.self().region, std::move(told.layout));
  if (next) paxos_.Propose(now, Encode(*next));  // else after the change that is under way
}

void ViewChange::OnCall(Moment now, NodeId from, PaxosCall call) {
  paxos_.OnCall(now, from, std::move(call));
  CheckChosen(now);
}

void ViewChange::OnDurable(Moment now, BatchId up_to) {
  paxos_.OnDurable(now, up_to);
  CheckChosen(now);
  if (own_after_ != BatchId{} && own_after_ <= up_to) {
    own_after_ = {};
    CheckGate(now);
  }
}

void ViewChange::CheckChosen(Moment now) {
  const auto chosen = paxos_.TakeChosen();
  if (!chosen) return;
  View view = OrStop(Decode<View>(*chosen));
  if (view.number <= view_.number) return;
  std::vector<ProcessId> all = Peers();  // who was to come, and is given up, is no peer afterwards
  Adopt(now, std::move(view));
  std::ranges::copy(Peers(), std::back_inserter(all));
  for (const ProcessId peer : all) Tell(now, peer);
}

// Everybody of the present and the former topology: who is gone has rows to hand over.
std::vector<ProcessId> ViewChange::Peers() const {
  std::set<ProcessId> peers;
  const RegionId here = ring_.self().region;
  for (const NodeId node : ring_.Nodes()) peers.insert(NodeProcess(here, node));
  const auto add = [&](const topology::Topology* topology) {
    const topology::Region* region = topology == nullptr ? nullptr : topology->FindRegion(here);
    if (region == nullptr) return;
    for (const topology::Gateway& gateway : region->gateways) {
      peers.insert({here, Role::kGateway, gateway.id});
    }
  };
  add(&ring_.topology());
  add(ring_.former_topology());
  peers.erase(ring_.self());
  return {peers.begin(), peers.end()};
}

// They claim that this node is in the view for good, so they wait until that is durable.
void ViewChange::SendNotices(const std::vector<ProcessId>& peers) {
  notices_[ring_.self()] = own_;
  own_after_ = turn_.Barrier();
  for (const ProcessId peer : peers) {
    notified_in_[peer] = beats_;
    if (view_.number == 0) {
      const FurtherShards further{ring_.region().shards - 1U};
      if (peer.role == Role::kNode) turn_.Send(peer, Pack(ViewRequest{0, further}));
    } else {
      turn_.Send(peer, Pack(own_), turn_.Barrier());
    }
  }
}

std::vector<ProcessId> ViewChange::PeersDueANotice() {
  if (view_.stage != Stage::kStable || !ring_.HasSelf()) return Peers();
  std::vector<ProcessId> due;
  std::vector<ProcessId> done;
  for (const ProcessId peer : Peers()) {
    const auto notice = notices_.find(peer);
    (notice != notices_.end() && notice->second.handed_on ? done : due).push_back(peer);
  }
  std::ranges::copy(rotation_.Next(std::move(done), 1), std::back_inserter(due));
  std::ranges::sort(due);
  return due;
}

void ViewChange::SetProgress(Moment now, bool filled, bool handed_on) {
  if (own_.filled == filled && own_.handed_on == handed_on) return;
  own_.filled = filled;
  own_.handed_on = handed_on;
  SendNotices();
  CheckGate(now);
}

// At least so many former primaries have this view that no W or R of them can go without one.
bool ViewChange::MostFormerKnow(crdt::PartitionKey key) const {
  const auto table = view_.former->tables.find(ring_.self().region);
  const topology::PreferenceList* list = table->second.ListOf(key.placement, key.partition);
  if (list == nullptr) return true;
  const std::size_t quorum = list->primaries / 2 + 1;
  std::size_t know = 0;
  for (const NodeId node : list->Primaries()) {
    know += notices_.contains(ring_.Process(node)) ? 1U : 0U;
  }
  return know >= list->primaries - quorum + 1;
}

// At least so many new primaries have learned how their slots were voted on that every majority of
// them has one.
bool ViewChange::MostNewHaveLearned(crdt::PartitionKey key) const {
  const std::vector<NodeId> primaries = ring_.ListOf(key)->Primaries();
  const auto know = static_cast<std::size_t>(std::ranges::count_if(primaries, [&](NodeId node) {
    const auto notice = notices_.find(ring_.Process(node));
    return notice != notices_.end() && notice->second.filled;
  }));
  return know >= primaries.size() - primaries.size() / 2;
}

// A node that has lost a partition is filled once it knows what became of its last batch there. It
// can find that out only while it has a vote, and would otherwise answer "perhaps done". No data
// depends on it, so the wait is short.
bool ViewChange::WaitsForFormerSequencers() const {
  return !had_time_ && std::ranges::any_of(up_at_adoption_, [&](ProcessId node) {
    const auto notice = notices_.find(node);
    return notice == notices_.end() || !notice->second.filled;
  });
}

bool ViewChange::IsGateOpen() const {
  if (view_.stage == Stage::kStaging) {
    return std::ranges::all_of(gaining_, [&](NodeId node) {
      const auto notice = notices_.find(ring_.Process(node));
      return notice != notices_.end() && notice->second.filled;
    });
  }
  return view_.stage == Stage::kTransitional && !WaitsForFormerSequencers() &&
         std::ranges::all_of(ring_.Partitions(), [&](crdt::PartitionKey key) {
           return ring_.AlsoWrittenTo(key) == nullptr ||
                  (MostFormerKnow(key) && MostNewHaveLearned(key));
         });
}

void ViewChange::CheckGate(Moment now) {
  if (view_.stage == Stage::kStable || !paxos_.IsVoter() || paxos_.HasWish()) return;
  if (own_after_ != BatchId{}) return;
  if (!IsGateOpen()) return gate_open_since_.reset();
  if (!gate_open_since_) gate_open_since_ = now.monotonic;
  std::size_t rank = 0;
  for (const NodeId node : ring_.Nodes()) rank += node.value < ring_.self().number ? 1U : 0U;
  if (now.monotonic < *gate_open_since_ + kStepApart * rank) return;
  paxos_.Propose(now, Encode(NextStep(view_)));
}

// Who has left and does not speak any more is down, and nobody waits for it.
void ViewChange::ForgetSilent(Moment now) {
  if (view_.stage != Stage::kStable) return;  // until then it matters who has heard of the view
  std::erase_if(heard_at_, [&](const auto& heard) {
    const auto& [from, at] = heard;
    const bool is_gone = from.role == Role::kNode && !ring_.HasNode({from.number}) &&
                         now.monotonic - at > options_.gone_after;
    if (is_gone) notices_.erase(from);
    return is_gone;
  });
}

// Who has left and says nothing is down for good, or handed everything on long ago.
std::vector<NodeId> ViewChange::Awaited() const {
  std::vector<NodeId> awaited;
  for (const NodeId node : ring_.Nodes()) {
    const auto notice = notices_.find(ring_.Process(node));
    const bool speaks = notice != notices_.end();
    bool is_done = speaks;
    if (gaining_.contains(node)) {
      is_done = speaks && notice->second.filled;
    } else if (view_.stage == Stage::kStable) {
      is_done = speaks ? notice->second.handed_on : !ring_.HasNode(node) && had_time_;
    }
    if (!is_done) awaited.push_back(node);
  }
  return awaited;
}

void ViewChange::Tick(Moment now) {
  paxos_.Tick(now);
  CheckChosen(now);
  if (wish_ && now.monotonic >= wish_->deadline) {
    api::ClientAnswer late =
        Refused(api::Status::kTimeout,
                "too few nodes answered; the change may yet be decided: ask for "
                "the epoch before you try again");
    late.maybe = true;
    turn_.Reply(wish_->tag, api::EncodeAnswer(late));
    wish_.reset();
  }
  if (now.monotonic < next_notice_) return;
  next_notice_ = now.monotonic + options_.interval;
  had_time_ = now.monotonic - adopted_at_ > 3 * options_.interval;
  if (had_time_ && view_.number != 0) {
    CompareFile(view_.layout.topology);
    start_file_.reset();
  }
  ForgetSilent(now);
  ++beats_;
  // While the disk is full none leaves, and they would pile up.
  if (turn_.Unless(own_after_) == BatchId{}) SendNotices(PeersDueANotice());
  CheckGate(now);
}

Instant ViewChange::NextDeadline() const {
  Instant next = std::min(next_notice_, paxos_.NextDeadline());
  if (wish_) next = std::min(next, wish_->deadline);
  return next;
}

void ViewChange::Refuse(RequestTag tag, api::Status status, std::string why) {
  turn_.Reply(tag, api::EncodeAnswer(Refused(status, std::move(why))));
}

bool ViewChange::CanChange(RequestTag tag, std::uint64_t epoch) {
  const topology::Region* first = ring_.topology().DecidingRegion();
  const auto refuse = [&](api::Status status, const std::string& why) {
    Refuse(tag, status, why);
    return false;
  };
  if (view_.number == 0)
    return refuse(api::Status::kUnavailable, "this node is not in the ring yet");
  if (ring_.removed() != Epoch{}) {
    return refuse(api::Status::kBadRequest, "this region was removed from the system");
  }
  // The file must name this region then (RefuseOtherEpoch in topology/topology_plan.cc).
  if (epoch == topology::TakeOverEpoch(view_.layout.epoch(), ring_.self().region).value) {
    return paxos_.IsVoter() || refuse(api::Status::kUnavailable, "this node has no vote");
  }
  if (first->id != ring_.self().region) {
    return refuse(api::Status::kBadRequest,
                  "changes begin in region " + first->name + "; ask a node there");
  }
  if (!paxos_.IsVoter())
    return refuse(api::Status::kUnavailable, "this node has no vote; ask another");
  const std::uint64_t next = view_.layout.epoch().value + 1;
  if (!IsNextEpoch(ring_.topology(), {epoch})) {
    return refuse(api::Status::kConflict, "the ring is at epoch " + std::to_string(next - 1) +
                                              "; version " + std::to_string(next) +
                                              " is next, not " + std::to_string(epoch) +
                                              ": look at what was applied, and plan again");
  }
  if (wish_) return refuse(api::Status::kConflict, "another change is being decided right now");
  // The ring takes such steps by itself, and they leave the epoch as it is.
  if (paxos_.HasWish())
    return refuse(api::Status::kUnavailable, "the ring is deciding a step of its own; try again");
  return true;
}

void ViewChange::Apply(Moment now, RequestTag tag, const api::ApplyTopology& command) {
  if (!CanChange(tag, command.epoch)) return;
  auto parsed = topology::ParseTopologyFile(command.file);
  if (const auto* mistakes = std::get_if<std::vector<topology::TopologyMistake>>(&parsed)) {
    return Refuse(tag, api::Status::kBadRequest, topology::FormatMistakes("topology", *mistakes));
  }
  auto& file = std::get<topology::TopologyFile>(parsed);
  if (file.topology.epoch == Epoch{}) file.topology.epoch = {command.epoch};
  if (file.topology.epoch.value != command.epoch) {
    return Refuse(tag, api::Status::kBadRequest,
                  "the file is epoch " + std::to_string(file.topology.epoch.value) + ", not " +
                      std::to_string(command.epoch));
  }
  const topology::Layout present = PresentLayout(view_);
  const auto [wanted, plan] = PlanFile(present, file);
  if (!plan.refusals.empty()) return Refuse(tag, api::Status::kBadRequest, Lines(plan.refusals));
  if (const char* const need = UnmetFormatNeed(view_.format, present.topology, wanted)) {
    return Refuse(
        tag, api::Status::kBadRequest,
        std::string(need) + ": upgrade all processes, and run `meridian upgrade finalize`");
  }
  topology::Layout next{wanted, CompleteText(wanted, command.file), {}};
  if (Supports(view_.format, Capability::kMergeChoice))
    MarkUndecided(present.topology, next.topology);
  next.tables = NextTables(present.topology, present.tables, next.topology);
  if (Supports(view_.format, Capability::kShortFallbackLists)) next.LimitFallbacks();
  if (const std::size_t size = Encode(next).size(); size > topology::kLayoutBytesMax) {
    return Refuse(tag, api::Status::kBadRequest,
                  "with its tables the topology has " + std::to_string(size) +
                      " bytes and other regions could not be told: at most " +
                      std::to_string(topology::kLayoutBytesMax) +
                      "; use fewer partitions, placements or nodes");
  }
  Begin(now, tag, std::move(next));
}

bool ViewChange::Propose(Moment now, topology::Topology next) {
  if (view_.number == 0 || view_.stage != Stage::kStable || paxos_.HasWish()) return false;
  if (ring_.topology().DecidingRegion()->id != ring_.self().region) return false;
  Bytes text = topology::WriteTopology(next);
  topology::Layout layout{next, std::move(text), view_.layout.tables};
  DropFormerHolders(next, layout);
  OnLayout(now, {std::move(layout)});
  return paxos_.HasWish();
}

void ViewChange::ProposeFormat(Moment now, Format format, bool is_new_system) {
  if (view_.number == 0 || view_.stage != Stage::kStable || view_.format >= format) return;
  if (!paxos_.IsVoter() || paxos_.HasWish()) return;
  paxos_.Propose(now, Encode(ViewWithFormat(view_, format, is_new_system)));
}

bool ViewChange::ProposeLeftOut(Moment now, NodeId node, bool is_left_out) {
  if (view_.format < kOldestRunningFormat || view_.stage != Stage::kStable) return false;
  if (!paxos_.IsVoter() || paxos_.HasWish()) return false;
  if (!is_left_out && !notices_.contains(ring_.Process(node))) return false;
  paxos_.Propose(now, Encode(ViewWithLeftOut(view_, node, is_left_out)));
  return true;
}

// Everything as before, under the next number.
void ViewChange::TakeBack(Moment now, RequestTag tag, const api::TakeBackTopology& command) {
  if (!CanChange(tag, command.epoch)) return;
  if (view_.stage != Stage::kStaging) {
    return Refuse(tag, api::Status::kConflict,
                  view_.stage == Stage::kStable
                      ? "there is nothing to roll back: no partitions are moving here; apply the "
                        "former file under the next version instead"
                      : "reads have moved already; wait until the change is complete, then apply "
                        "the former file under the next version");
  }
  topology::Layout next = PresentLayout(view_);
  ++next.topology.epoch.value;
  next.text = topology::WriteTopology(next.topology);
  Begin(now, tag, std::move(next));
}

// A node that the last change removed and that has rows yet: no peer would hear it after the next.
// Nobody waits for who is down. A member hands on what is left after the next change as well: it
// may be that it cannot before, because who is to have it is dead.
std::optional<NodeId> ViewChange::HandsOnStill() const {
  if (view_.stage != Stage::kStable || !view_.former) return std::nullopt;
  for (const NodeId node : Awaited()) {
    if (!ring_.HasNode(node)) return node;
  }
  return std::nullopt;
}

void ViewChange::Begin(Moment now, RequestTag tag, topology::Layout next) {
  if (const auto node = HandsOnStill()) {
    return Refuse(
        tag, api::Status::kConflict,
        "the last change is not complete: " + ring_.topology().NameOf(ring_.Process(*node)) +
            " is still transferring partitions; wait for `meridian topology status`. If it waits "
            "for a node that is dead, start that one, on an empty directory if need be");
  }
  const Epoch epoch = next.epoch();
  auto after = ViewForLayout(view_, ring_.self().region, std::move(next));
  if (!after) return Refuse(tag, api::Status::kUnavailable, after.error().message);
  wish_ = Wish{tag, epoch, Encode(after->layout), now.monotonic + options_.apply_timeout};
  paxos_.Propose(now, Encode(*after));
}

// The next epoch is decided: the operator's, or another's.
void ViewChange::AnswerWishes(Moment) {
  if (!wish_) return;
  const Wish wish = *std::exchange(wish_, std::nullopt);
  if (Encode(view_.layout) != wish.layout) {
    return Refuse(wish.tag, api::Status::kConflict,
                  "another change became epoch " + std::to_string(view_.layout.epoch().value) +
                      "; look at what it is, and plan again");
  }
  api::ClientAnswer done;
  done.values = {"{\"epoch\":" + std::to_string(wish.epoch.value) + "}"};
  turn_.Reply(wish.tag, api::EncodeAnswer(done), turn_.Barrier());
}

void ViewChange::Describe(Moment, api::Report& report) const {
  const std::uint64_t epoch = ring_.topology().epoch.value;
  report.Show({"epoch"}, epoch);
  report.Show({"stage"}, NameOf(ring_.stage()));
  report.Show({"member"}, ring_.IsKnown() && ring_.HasSelf());
  report.Gauge("epoch", "The topology epoch in force.", epoch);
  report.Gauge("ring_stage", "The stage of a topology change: 0 stable, 1 staging, 2 transitional.",
               static_cast<std::uint64_t>(ring_.stage()));
}

}  // namespace meridian::local
