#include "sim/world/sim_cluster.h"

#include <algorithm>

#include "base/fail_stop.h"
#include "local/messages/upgrade_messages.h"
#include "local/messages/view_messages.h"
#include "redis/home_receipts.h"
#include "redis/jobs/key_copier.h"
#include "sim/world/planted_bugs.h"
#include "sim/world/planted_health.h"
#include "sim/world/planted_homes.h"
#include "sim/world/planted_moves.h"
#include "sim/world/planted_programs.h"
#include "sim/world/planted_pubsub.h"
#include "sim/world/planted_reads.h"
#include "sim/world/planted_starts.h"
#include "sim/world/sim_programs.h"

namespace meridian::sim {

namespace {

// What is done to every message, whoever sends it.
Bytes (*AlterationOf(Plant plant))(const Bytes&) {
  switch (plant) {
    case Plant::kSeenFromContext: return ListWhatTheContextCovers;
    case Plant::kAckBeforeSync:
    case Plant::kReuseIncarnation: return ForgetDisks;
    case Plant::kLoseRows: return LoseRows;
    case Plant::kDropVersions: return DropVersions;
    case Plant::kHideRows: return HideRows;
    case Plant::kAlterViews: return AlterViews;
    case Plant::kForgetEnds: return ForgetEnds;
    case Plant::kSeeTheFuture: return SeeTheFuture;
    case Plant::kAckWithoutList: return AckAll;
    case Plant::kCutUnasked: return CallItTheCut;
    case Plant::kEraseAtCut:
    case Plant::kCloseInOneRound: return CloseInOneRound;
    case Plant::kAddPages: return AddPages;
    case Plant::kSkipChangedLeaves: return SkipChangedLeaves;
    case Plant::kSkipTombstones: return SkipTombstones;
    case Plant::kSpliceStreams: return SpliceStreams;
    case Plant::kFloorFirst: return TakeFloorFirst;
    case Plant::kHideVotes: return HideVotes;
    case Plant::kHidePromises: return HidePromises;
    case Plant::kHideSeen: return HideSeen;
    case Plant::kHideReceipts: return HideReceipts;
    case Plant::kHideOpenVotes: return HideOpenVotes;
    case Plant::kDenyVotes: return DenyVotes;
    case Plant::kConfirmEarly: return AskForNoDots;
    case Plant::kHideRemoteRows: return HideRemoteRows;
    case Plant::kHideMembers: return HideMembers;
    case Plant::kClearEarly: return ClearEverybody;
    case Plant::kHideGaps: return HideGaps;
    case Plant::kForgetChanges: return ForgetChanges;
    case Plant::kHideRestarts: return HideRestarts;
    case Plant::kSkipDrain: return SkipDrain;
    case Plant::kHideHealth: return HideHealth;
    case Plant::kTrustLinks: return ClaimToHear;
    case Plant::kUnfitStandbys: return CallStandbysUnfit;
    case Plant::kNeedNoDots: return NeedNoDots;
    case Plant::kNeedNoEntries: return NeedNoEntries;
    case Plant::kFreshStandbys: return PostdatePulses;
    case Plant::kForgetDependencies: return ForgetDependencies;
    case Plant::kForgetEarlier: return ForgetEarlierDependencies;
    case Plant::kForgetPositions: return ForgetHomePositions;
    case Plant::kKeepOldCounts: return KeepOldCounts;
    case Plant::kServeOnReturn: return GiveUpAtOnce;
    case Plant::kMintUnasked: return ClearWithoutAsking;
    case Plant::kOpenLostHomes: return HideEarlierWrites;
    default: return nullptr;
  }
}

api::Interpreter InterpreterOf(Plant plant) {
  switch (plant) {
    case Plant::kExpireByCopy: return RunWithCopiedValues;
    case Plant::kSetScores: return RunWithSetScores;
    case Plant::kWriteResults: return RunWithWrittenResults;
    case Plant::kStaleRankings: return RunWithStaleRankings;
    case Plant::kMergeHalf: return RunWithHalfMerges;
    case Plant::kForgetHomeReceipts: return RunWithoutReceipts;
    case Plant::kSkipIdleReceipts: return RunWithoutIdleReceipts;
    case Plant::kKeepPops: return RunAsIfDelivered;
    case Plant::kReturnDelivered: return RunAsIfUndelivered;
    case Plant::kOversleep: return RunWithBlindProbes;
    case Plant::kKeepPages: return RunWithKeptPages;
    case Plant::kSweepUncounted: return RunWithUncountedSweeps;
    default: return RunSimProgram;
  }
}

// Such a request is answered from its receipt.
bool HasRunInHome(const api::Transact& step, types::OrderedSlot& slot) {
  types::HomeSlot* const home = slot.home();
  if (home == nullptr) return false;
  const Bytes row = home->terms().layout.ReceiptRow(step.ticket.sender, step.ticket.lane);
  return redis::ReadReceipt(*home, row).value().number >= step.ticket.number;
}

void GiveFormat(SimStorage& disk, const local::DiskOwner& owner, Format format) {
  Turn turn(NodeProcess(owner.region, owner.node), disk);
  local::ClaimDisk(turn, owner);
  OrStop(disk.Apply(turn.Take().writes));
  local::SetDiskFormat(turn, owner, format);
  OrStop(disk.Apply(turn.Take().writes));
  disk.Sync(disk.applied());
  disk.Crash();  // Nothing is lost, and the ids of batches begin anew.
}

// Where nothing is erased any more.
std::optional<Column> KeptBy(Plant plant) {
  switch (plant) {
    case Plant::kKeepRows: return Column::kData;
    case Plant::kKeepLogRows: return Column::kLog;
    case Plant::kKeepTrees: return Column::kTree;
    case Plant::kKeepNotes: return Column::kMeta;
    default: return std::nullopt;
  }
}

// Whether the planted bug clears `maybe` in the answer to this command.
bool HidesUncertainty(Plant plant, const api::Command& command) {
  const auto* const on_key = std::get_if<api::KeyCommand>(&command);
  if (on_key == nullptr) return false;
  if (api::WriteIn<api::Transact>(*on_key) != nullptr) return plant == Plant::kDenyTransactions;
  if (api::WriteIn<api::WriteIf>(*on_key) != nullptr) return plant == Plant::kDenyConditional;
  const bool is_typed = !api::OnKeyOf(*on_key).element.empty() ||
                        api::WriteIn<api::Clear>(*on_key) != nullptr ||
                        api::WriteIn<api::Expire>(*on_key) != nullptr;
  return plant == (is_typed ? Plant::kDenyTyped : Plant::kDenyPlain);
}

SimCluster::Answered Falsified(SimCluster::Answered answered, void (*falsify)(api::Evidence&)) {
  return [answered = std::move(answered), falsify](const api::ClientAnswer& answer) {
    api::Evidence evidence = OrStop(api::DecodeEvidence(answer.values.at(0)));
    falsify(evidence);
    answered({.values = {api::EncodeEvidence(evidence)}});
  };
}

}  // namespace

SimCluster::SimCluster(ClusterOptions options, Random random, Trace& trace, Observer& observer)
    : options_(std::move(options)),
      random_(random),
      trace_(trace),
      observer_(observer),
      network_(queue_, random_.Fork(), trace, observer,
               [this](Message message) { Deliver(std::move(message)); }) {
  first_view_ =
      std::make_shared<topology::View>(topology::FirstView(options_.topology, {}, FirstFormat()));
  for (const topology::Region& region : options_.topology.regions) {
    const ProcessId any = NodeProcess(region.id, region.nodes.front().id);
    rings_.emplace(region.id, topology::Ring::Unknown(options_.topology, any))
        .first->second.Adopt(*first_view_);
    for (const NodeId member : region.Members()) nodes_.push_back(NodeProcess(region.id, member));
    for (const topology::Gateway& gateway : region.gateways) {
      gateways_.push_back({region.id, Role::kGateway, gateway.id});
    }
  }
  for (const ProcessId process : nodes_) Add(process, options_.topology);
  for (const ProcessId process : gateways_) Add(process, options_.topology);
  if (const auto rewrite = RewriteOf(options_.plant)) network_.SetRewrite(rewrite);
  if (options_.origin == Origin::kFinalized || options_.origin == Origin::kNew) return;
  for (const auto& [id, process] : processes_) Install(id, true);
  if (!HasOldDisks(options_.origin)) return;
  for (const ProcessId node : nodes_) {
    GiveFormat(at(node).disk(), local::DiskOwner::Of(options_.topology, node), FirstFormat());
  }
}

void SimCluster::Deliver(Message message) {
  const auto to = processes_.find(message.to);
  if (to == processes_.end()) return;
  if (ProtocolOf(message.to) < kOldestPeerProtocol) return;
  if (options_.plant == Plant::kPushOnly && UnpackIf<local::AdminPull>(message.body)) return;
  const auto is_held_up = [&](const auto& delayed) {
    return now() < delayed.second && message.body.find(delayed.first) != Bytes::npos;
  };
  if (message.from.region != message.to.region && std::ranges::any_of(delayed_, is_held_up)) return;
  if (message.to.role == Role::kNode && to->second->up()) {
    AddNeededShards(message.to);
    const local::Replica& replica = ring_node(message.to).replica();
    if (options_.plant == Plant::kCountArrivals) CountAsNewKeys(message.body, replica);
    if (options_.plant == Plant::kSumArrivals) SumAsNewCells(message.body, replica);
    if (options_.plant == Plant::kUnlistCells) UnlistFirstCells(replica);
  }
  to->second->Deliver(std::move(message));
}

void SimCluster::Install(ProcessId process, bool is_previous) {
  installed_previous_.erase(process);
  if (is_previous) installed_previous_.insert(process);
}

Protocol SimCluster::ProtocolOf(ProcessId process) const {
  const bool lies =
      options_.plant == Plant::kFinalizeEarly || options_.plant == Plant::kFinalizeBeside05;
  if (lies || !RunsPreviousRelease(process)) return kNewestProtocol;
  return ProtocolRequiredBy(options_.origin == Origin::kNew ? kPreviousFormat : FirstFormat());
}

Format SimCluster::FirstFormat() const {
  if (options_.origin == Origin::kFinalized) return kNewestFormat;
  if (options_.origin == Origin::kFormat5) return 5;
  if (options_.origin == Origin::kFormat4) return 4;
  return options_.origin == Origin::kFormat3 ? 3 : kOldestFormat;
}

const local::FormatGossip& SimCluster::formats(ProcessId process) const {
  return process.role == Role::kNode ? ring_node(process).formats() : gateway(process).formats();
}

void SimCluster::Join(ProcessId process, const topology::Topology& file) {
  for (unsigned shard = 0; shard < file.FindRegion(process.region)->shards; ++shard) {
    nodes_.push_back(ShardProcess(process, shard));
    Add(nodes_.back(), file);
  }
  Start(process);
}

void SimCluster::JoinRegion(const topology::Topology& next, RegionId id) {
  const topology::Region& region = *next.FindRegion(id);
  options_.topology.regions.push_back(region);
  for (topology::Placement& placement : options_.topology.placements) {
    const auto& replicas = next.FindPlacement(placement.id)->replicas;
    if (const auto copies = replicas.find(id); copies != replicas.end()) {
      placement.replicas.insert(*copies);
    }
  }
  rings_.try_emplace(id, next, NodeProcess(id, region.nodes.front().id));
  for (const topology::Node& node : region.nodes) Join(NodeProcess(id, node.id), next);
  for (const topology::Gateway& gateway : region.gateways) {
    const ProcessId process{id, Role::kGateway, gateway.id};
    gateways_.push_back(process);
    Add(process, next);
    Start(process);
  }
}

const local::AdminLog& SimCluster::admin_log(ProcessId process) const {
  return process.role == Role::kNode ? ring_node(process).admin_log()
                                     : gateway(process).admin_log();
}

void SimCluster::Forget(RegionId id) {
  std::erase_if(options_.topology.regions, [&](const auto& region) { return region.id == id; });
  for (topology::Placement& placement : options_.topology.placements) placement.replicas.erase(id);
  for (auto* const all : {&nodes_, &gateways_}) {
    std::erase_if(*all, [&](ProcessId process) { return process.region == id; });
  }
}

// Of bugs that depend on who is told.
SimNetwork::Rewrite SimCluster::RewriteOf(Plant plant) const {
  switch (plant) {
    case Plant::kCountOneLayout:
      return [this](const Message& message) {
        const bool is_ours =
            message.to.role == Role::kNode && message.to.region == message.from.region;
        return is_ours ? DropWhatMoves(message, ring(message.to.region)) : message.body;
      };
    case Plant::kOpenEarly:
      return [this](const Message& message) {
        return message.to.role == Role::kNode ? OpenAtOnce(message.body, ring(message.to.region))
                                              : message.body;
      };
    case Plant::kReleaseEarly:
      return [this](const Message& message) {
        return message.to.role == Role::kNode ? ReleaseAtOnce(message.body, ring(message.to.region))
                                              : message.body;
      };
    case Plant::kKeepDeleted:
      return [this](const Message& message) {
        const auto to = processes_.find(message.to);
        return to == processes_.end() ? message.body
                                      : KeepDeleted(message.body, to->second->disk());
      };
    default: break;
  }
  const auto alter = AlterationOf(plant);
  if (alter == nullptr) return nullptr;
  return [alter](const Message& message) { return alter(message.body); };
}

const topology::Ring& SimCluster::ring(RegionId region) const {
  const topology::Ring* newest = &rings_.at(region);
  for (const ProcessId process : nodes_) {
    if (process.region != region || !at(process).up()) continue;
    const topology::Ring& ring = ring_node(process).ring();
    if (ring.view() > newest->view()) newest = &ring;
  }
  return *newest;
}

std::uint32_t SimCluster::NextNodeNumber(RegionId region) const {
  std::uint32_t next = 1;
  for (const ProcessId node : nodes_) {
    if (node.region == region && ShardOfMember({node.number}) == 0)
      next = std::max(next, node.number + 1);
  }
  return next;
}

void SimCluster::Add(ProcessId process, const topology::Topology& file) {
  const World world{queue_, network_, trace_, observer_};
  auto made =
      std::make_unique<SimProcess>(process, world, FactoryOf(process, file), random_.Fork());
  if (process.role == Role::kNode && process != ShardProcess(process, 0))
    made->ShareClockOf(at(ShardProcess(process, 0)));
  made->cache().Configure(options_.cache, Random(HashOf(ToString(process), options_.cache_seed)));
  if (options_.plant == Plant::kAckBeforeSync) made->PretendDurable();
  if (const auto column = KeptBy(options_.plant)) made->disk().KeepErased(*column);
  if (options_.plant == Plant::kReuseIncarnation && process.role == Role::kNode) {
    DrawAboveTheClock(made->disk());
  }
  processes_.emplace(process, std::move(made));
}

SimProcess::Factory SimCluster::FactoryOf(ProcessId process, const topology::Topology& file) {
  if (process.role == Role::kGateway) {
    return [this, process, file](const Storage&, Log& log, Moment now) -> std::unique_ptr<Machine> {
      wan::GatewayOptions options;
      options.topology = file;
      options.self = process;
      if (!HasOldDisks(options_.origin)) options.protocol_ceiling = ProtocolOf(process);
      options.boot_id = HashOf(ToString(process), ++starts_) | 1;
      options.beats_per_held_dots = options_.beats_per_held_dots;
      options.large_messages = options_.large_messages;
      options.audit.interval = options_.audit.interval;
      options.audit.settle = options_.audit.settle;
      auto machine = std::make_unique<wan::GatewayNode>(std::move(options), log);
      machine->UseLinks(links_.try_emplace(process, network_, process).first->second);
      machine->Start(now);
      return machine;
    };
  }
  return [this, process, file](const Storage& disk, Log& log,
                               Moment now) -> std::unique_ptr<Machine> {
    if (options_.plant == Plant::kForgetTreeChanges) ForgetTreeChanges(at(process).disk());
    auto machine = std::make_unique<node::RingNode>(OptionsOf(process, file), disk, signer_, log);
    machine->Start(now);
    return machine;
  };
}

node::RingNodeOptions SimCluster::OptionsOf(ProcessId process, const topology::Topology& file) {
  node::RingNodeOptions options;
  options.topology = file;
  options.self = process;
  options.gauge = &at(process);
  // With the count as its seed, XXH3 gives neighbouring names of three bytes the same hash.
  options.chance = HashOf(ToString(process) + " start " + std::to_string(++starts_));
  options.checkpoint_interval = options_.checkpoint_interval;
  options.catch_up.interval = options_.catch_up_interval;
  options.receiver.bytes_per_answer = options_.page_bytes;
  options.audit = options_.audit;
  options.partition_handoff.erase_at_once = options_.erase_at_once;
  options.stable_cut.interval = options_.cut_interval;
  options.dead_nodes = options_.dead_nodes;
  options.notes = options_.notes;
  options.eviction = options_.eviction;
  if (options_.plant == Plant::kTrustHearing)
    options.failure_detector.cut_off_after = std::chrono::hours(1);
  if (options_.plant == Plant::kKeepFuture)
    options.coordinator.clock_drift_max = std::chrono::hours(1000);
  if (options_.plant == Plant::kExpectFastLinks)
    options.timeout_default = std::chrono::milliseconds(200);
  options.line_beat = options_.line_beat;
  options.summaries = options_.summaries;
  options.key_index = options_.key_index;
  options.memory_bytes = options_.memory_bytes;
  options.row_cache_bytes = options_.row_cache_bytes;
  options.sweeps.folds = options_.folds;
  options.sweeps.rows_at_once = options_.erase_at_once;
  options.make_copier = redis::MakeKeyCopier;
  options.interpreter = [this, process, run = InterpreterOf(options_.plant)](
                            const api::Transact& step, Moment now, types::OrderedSlot& slot) {
    if (options_.run_time && !HasRunInHome(step, slot)) at(process).Occupy(options_.run_time(step));
    return run(step, now, slot);
  };
  options.trimming.erased_at_once = options_.erase_at_once;
  options.trimming.looked_at_once = options_.erase_at_once;
  options.trimming.collected_at_once = options_.erase_at_once;
  options.trimming.looked_between_saves = options_.rows_between_saves;
  options.audit.rebuild.rows_between_saves = options_.rows_between_saves;
  options.audit.rebuild.pass_interval = {};  // Most runs are shorter than the usual one.
  options.coordinator.siblings_max = options_.siblings_max;
  options.coordinator.hedge_percent = options_.hedge_percent;
  if (options_.plant == Plant::kReuseIncarnation) options.chance = 0;
  if (options_.plant == Plant::kHideStalls) options.cpu_clock = RacingCpuClock;
  if (options_.plant == Plant::kReadWholeLeaves) options.verifying.small_leaf_rows = SIZE_MAX;
  options.view_change.first_format = FirstFormat();
  if (!HasOldDisks(options_.origin)) options.protocol_ceiling = ProtocolOf(process);
  if (Encode(file) == Encode(first_view_->layout.topology))
    options.view_change.first_view = first_view_;
  options.loading.disk_birth = 1 + copies_[process];
  options.loading.is_first_disk = options_.plant == Plant::kTrustEmptyDisks ||
                                  (options_.origin != Origin::kNew && !WasReplaced(process));
  return options;
}

void SimCluster::StartAll() {
  running_previous_ = installed_previous_;
  for (const auto& [id, process] : processes_) {
    process->Speak(ProtocolOf(id));
    process->Start();
  }
}

void SimCluster::Start(ProcessId process) {
  for (const ProcessId shard : ShardsOf(process)) StartShard(shard);
}

void SimCluster::StartShard(ProcessId process) {
  trace_.Add(queue_.now(), ToString(process) + " starts");
  returned_[process] = queue_.now();
  running_previous_.erase(process);
  if (installed_previous_.contains(process)) running_previous_.insert(process);
  at(process).Speak(ProtocolOf(process));
  at(process).Start();
}

void SimCluster::Crash(ProcessId process, bool torn) {
  for (const ProcessId shard : ShardsOf(process)) CrashShard(shard, torn);
}

void SimCluster::CrashShard(ProcessId process, bool torn) {
  SimProcess& crashing = at(process);
  if (process.role == Role::kGateway) return crashing.Crash(torn);
  const Actor actor = ring_node(process).replica().actor();
  const bool loses = crashing.disk().synced() < crashing.disk().applied();
  crashing.Crash(torn);
  if (loses && options_.plant == Plant::kReuseIncarnation) ForgetIncarnation(crashing.disk());
  observer_.OnCrashed(process, actor, crashing.disk());
}

void SimCluster::BackUp(ProcessId node) {
  for (const ProcessId shard : ShardsOf(node))
    backups_.insert_or_assign(shard, at(shard).disk().Copy());
}

void SimCluster::LoseDisk(ProcessId node) {
  for (const ProcessId shard : ShardsOf(node)) ReplaceDisk(shard, nullptr);
}

// The copy may be from before the node had some of its shards.
void SimCluster::RestoreDisk(ProcessId node) {
  for (const ProcessId shard : ShardsOf(node))
    ReplaceDisk(shard, HasBackup(shard) ? &backups_.at(shard) : nullptr);
}

void SimCluster::ReplaceDisk(ProcessId shard, const SimStorage* copy) {
  MERIDIAN_CHECK(!IsUp(shard));
  trace_.Add(queue_.now(), ToString(shard) + (copy == nullptr ? " loses its disk"
                                                              : " gets an old copy of its disk"));
  observer_.OnDiskGone(shard, at(shard).disk());
  copy == nullptr ? at(shard).disk().Lose() : at(shard).disk().Restore(*copy);
  replaced_.insert(shard);
  disks_lost_.push_back({shard, queue_.now()});
  observer_.OnDiskReplaced(shard, at(shard).disk());
}

std::size_t SimCluster::DisksReplaced(RegionId region) const {
  return static_cast<std::size_t>(std::ranges::count_if(replaced_, [&](ProcessId shard) {
    return shard.region == region && ShardOfMember({shard.number}) == 0;
  }));
}

void SimCluster::Pause(ProcessId process) {
  trace_.Add(queue_.now(), ToString(process) + " stands still");
  at(process).Pause();
}

void SimCluster::Resume(ProcessId process) {
  if (!at(process).paused()) return;
  trace_.Add(queue_.now(), ToString(process) + " goes on");
  returned_[process] = queue_.now();
  at(process).Resume();
}

std::vector<NodeId> SimCluster::ReturnedSince(RegionId region, Instant since) const {
  std::vector<NodeId> nodes;
  for (const auto& [process, when] : returned_) {
    if (process.region != region || process.role != Role::kNode || when < since) continue;
    nodes.push_back({process.number});
  }
  return nodes;
}

const node::RingNode& SimCluster::ring_node(ProcessId process) const {
  MERIDIAN_CHECK(process.role == Role::kNode);
  return static_cast<const node::RingNode&>(at(process).machine());
}

const wan::GatewayNode& SimCluster::gateway(ProcessId process) const {
  MERIDIAN_CHECK(process.role == Role::kGateway);
  return static_cast<const wan::GatewayNode&>(at(process).machine());
}

api::Command SimCluster::Altered(ProcessId process, const api::Command& command) const {
  if (options_.plant == Plant::kForgetIds) return WithoutId(command);
  if (options_.plant == Plant::kGiveUpEarly) return WithLittlePatience(command);
  if (options_.plant == Plant::kSharePops) return AsShareable(command);
  const auto* const pops = std::get_if<api::SettlePops>(std::get_if<api::AdminCommand>(&command));
  if (options_.plant == Plant::kSettleAtFirstShard && pops != nullptr)
    return api::SettlePops{pops->number, pops->is_delivered};
  if (options_.plant != Plant::kDeleteUnread) return command;
  return DeleteWhatTheCopyHas(command, options_.topology, at(process).disk(), signer_);
}

void SimCluster::Ask(ProcessId process, const api::Command& command, Answered answered) {
  if (options_.plant == Plant::kDeleteAgain && RemovesMember(command)) {
    queue_.After(std::chrono::seconds(2), [this, process, again = WithoutEnd(command)] {
      at(process).Serve({{}, api::EncodeCommand(again)}, [](const Bytes&) {});
    });
  }
  const bool testifies =
      std::get_if<api::GetEvidence>(std::get_if<api::AdminCommand>(&command)) != nullptr;
  if (testifies && options_.plant == Plant::kForgetGoals)
    answered = Falsified(answered, ForgetGoals);
  if (testifies && options_.plant == Plant::kFreshWatermarks)
    answered = Falsified(answered, FreshenWatermarks);
  if (options_.plant == Plant::kHideProblems)
    answered = [told = answered](const api::ClientAnswer& answer) {
      told(WithoutProblems(answer));
    };
  // Only the process's own servers send programs that are not encoded, or requests to homes.
  const auto exchange = api::ExchangeOf(Altered(process, command));
  const auto* const on_key = std::get_if<api::KeyCommand>(&command);
  const auto* const step = on_key == nullptr ? nullptr : api::WriteIn<api::Transact>(*on_key);
  const bool is_own = step != nullptr && (step->commands || step->home_use != api::HomeUse::kNone);
  auto told = [answered, exchange,
               hides = HidesUncertainty(options_.plant, command)](const Bytes& body) {
    api::ClientAnswer answer = OrStop(api::TakeAnswer(*exchange, body));
    if (hides) answer.maybe = false;
    answered(answer);
  };
  // Checkers ask each shard about itself.
  const bool is_of_client =
      !node::NeedsOneRouter(*exchange) ||
      std::get_if<api::Broadcast>(std::get_if<api::AdminCommand>(&command)) != nullptr;
  if (is_of_client && ShardsOf(process).size() > 1)
    return Route(process, exchange, std::move(told));
  at(process).Serve(
      is_own ? Request{{}, {}, exchange} : Request{{}, api::EncodeCommand(exchange->command)},
      std::move(told));
}

}  // namespace meridian::sim
