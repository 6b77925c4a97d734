// The whole system in one thread: every node and gateway of a topology over one queue of events.
//
//     SimCluster cluster(options, random, trace, observer);
//     cluster.StartAll();
//     cluster.Ask({{1}, Role::kNode, 2}, command, [](const ClientAnswer& answer) { ... });
//     cluster.RunFor(10s);
//
// Each shard is a process here, and is among the `nodes`. Those of one node start, crash and lose
// their disks together, and share their clients. They stall and lose messages independently.

#pragma once

#include <functional>
#include <map>
#include <memory>
#include <set>
#include <vector>

#include "api/answer.h"
#include "api/command.h"
#include "node/ring_node.h"
#include "node/shards/shard_router.h"
#include "sim/world/sim_process.h"
#include "sim/world/sim_signer.h"
#include "topology/ring.h"
#include "wan/gateway.h"

namespace meridian::sim {

// A bug to plant, for the test of the checkers.
enum class Plant {
  kNothing,
  kAckBeforeSync,      // machines are told that writes are durable before they are
  kReuseIncarnation,   // a node that lost its tail comes back under the incarnation it had
  kSeenFromContext,    // replicas mark as seen what a row's context covers
  kLoseRows,           // replicas acknowledge rows that they did not get
  kDropVersions,       // replicas mark writes as seen that they do not keep
  kHideRows,           // replicas that are asked for a row say that they have none
  kAlterViews,         // nodes of a region have two views of one number
  kForgetEnds,         // nodes are not told when a forwarded request is another's to do
  kKeepRows,           // rows of partitions that were handed on stay on the disk
  kKeepLogRows,        // the same of log rows
  kKeepTrees,          // of pieces of trees
  kKeepNotes,          // of what a disk notes of partitions: what it saw, what fills, what leaves
  kDeleteUnread,       // a delete without a context covers what the asked node's copy has, no more
  kDeleteAgain,        // a member's removal is done once more, and covers what nobody had observed
  kDenyPlain,          // a plain write that is perhaps done is answered as not done
  kDenyTyped,          // the same for counters, sets and maps
  kDenyConditional,    // the same for conditional writes
  kDenyTransactions,   // the same for transactions
  kForgetIds,          // increments reach nodes without their ids
  kAddVersionsUp,      // whoever reads a cell takes its versions for parts of it
  kSeeTheFuture,       // the audit between regions takes what is on its way for lost
  kAckWithoutList,     // gateways acknowledge rows of partitions that nobody there is to hold
  kCountOneLayout,     // while partitions move, nodes that gain them acknowledge what they drop
  kAddPages,           // pages that fill a partition replace nothing of what is there
  kKeepDeleted,        // a region that returns takes the floor, and keeps what it showed
  kFloorFirst,         // a fill takes the floor before any row has come
  kSkipChangedLeaves,  // a source skips leaves whose sums differ from the asker's
  kSkipTombstones,     // a source skips leaves with equal sums, whatever its log says
  kSpliceStreams,      // a stream goes on although a page is missing
  kCloseInOneRound,  // who answers about a line neither waits for the promise nor tells what it has
  kCutUnasked,       // nodes are told that all hold what only the first primary had seen
  kHideVotes,        // voters that are asked for a promise do not tell what they voted for
  kOpenEarly,        // a region that joins answers reads before it is complete
  kReadWholeLeaves,  // collection verifies a Merkle leaf in one turn, however large it is
  kEraseAtCut,       // a line proves no more than the stable cut: expired winners go too early
  kFinalizeEarly,    // release 0.2 answers a survey as if it were this one
  kFinalizeBeside05,  // so does release 0.5
  kConfirmEarly,      // a write at global_quorum is confirmed without waiting for another region
  kHideRemoteRows,    // other regions that are asked for a row say that they have none
  kForgetGoals,       // gateways testify that their regions have acknowledged nothing
  kReleaseEarly,      // a region is released from a placement before it has handed it over
  kFreshWatermarks,   // gateways testify that the others hold everything up to this moment
  kHidePromises,   // voters confirm a sequencer's ballot although they have promised a higher one
  kHideSeen,       // voters do not tell a sequencer of the writes that it lacks
  kExpireByCopy,   // EXPIRE writes a string's value again instead of a timer
  kSetScores,      // ZINCRBY writes the sum instead of an increment
  kWriteResults,   // float increments, best scores and TTLs of fields are written as plain values
  kMergeHalf,      // concurrent versions of a HyperLogLog's block merge only in part
  kStaleRankings,  // a transaction ranks without its own writes
  kHideMembers,    // journals do not tell other nodes of a change that names a member
  kForgetTreeChanges,  // a start finds no changes in the last entry of its trees' journal
  kHideMisses,         // a read that must not wait for the disk does
  kClearEarly,         // nodes are told that all their peers hold nothing outside their lists
  kTrustEmptyDisks,    // a node takes every disk for its first one, so no region is ever loading
  kCountArrivals,      // a replica counts each row that arrives as a new key
  kSumArrivals,        // a replica adds each cell that arrives to its counter's sum
  kUnlistCells,        // a replica takes a live cell of a counter for deleted
  kPushOnly,           // revocations and events are pushed once, and never pulled
  kHideReceipts,       // promises do not tell which forwarded writes have run
  kHideOpenVotes,      // voters are not told that a vote is answered before its rows are written
  kHideStalls,         // a node takes the time in which it does not run for its own work
  kDenyVotes,          // a voter that has voted for an offer says that it has declined it
  // These are bugs of homes (planted_homes.h).
  kForgetHomeReceipts,  // a request that comes again is run again
  kSkipIdleReceipts,    // a request that changes nothing leaves no receipt
  kKeepPops,            // what was popped for a client that has gone is not put back
  kReturnDelivered,     // what was popped is put back although it was delivered
  kGiveUpEarly,         // a node repeats a request only for a moment
  kOversleep,           // a blocked command that asks again looks at another key
  kKeepPages,           // sweeps do not erase the pages that they collect
  kSweepUncounted,      // sweeps do not count the keys that they erase
  kHideGaps,            // each publication seems to be the first of its origin
  kTearEntries,         // standbys are sent entries without their last row (failover_run.h)
  kSharePops,           // pops share their request, and so their receipt, with other connections
  // These are bugs of health (planted_health.h).
  kHideHealth,       // nodes do not tell their peers what ails them
  kHideProblems,     // nodes do not tell the operator
  kUnfitStandbys,    // a home takes all its standbys for low on space
  kTrustHearing,     // a node never doubts that its own links work both ways
  kTrustLinks,       // gateways say that they hear each other, whether they do or not
  kKeepFuture,       // a node's timestamps stay ahead after its clock was set right
  kExpectFastLinks,  // a request waits for other regions only as long as a good link takes
  // These are bugs of nearest reads (planted_reads.h).
  kNeedNoDots,     // a sequencer tells that any copy shows a write
  kNeedNoEntries,  // a home tells that any standby shows a write
  kFreshStandbys,  // a standby never finds itself too far behind
  // These are bugs of Pub/Sub (planted_pubsub.h).
  kForgetDependencies,  // a message does not wait for its connection's writes
  kForgetEarlier,       // after a gap, it waits only for those since the message before it
  kForgetPositions,     // a standby may answer without the writes before a message
  kKeepOldCounts,       // subscribers whose leaving was missed are still counted
  // These are bugs of loading (planted_starts.h).
  kServeOnReturn,  // a region with its disks serves before it has what it has missed
  kMintUnasked,    // a node mints before the other regions have told its incarnations
  kOpenLostHomes,  // a wiped region takes itself for a new one
  // Of moves of keys (moves/move_run.h).
  kForgetChanges,  // nodes do not tell the mover which keys have changed
  kHideRestarts,   // a node that has lost its notes says that it has missed nothing
  kSkipDrain,      // nodes tell the mover of no writes that they have seen
  // Of shards.
  kSettleAtFirstShard,  // the first shard is told of pops that another one has answered
};

// How the system of a run begins.
enum class Origin {
  kFinalized,  // It has the newest format from its first view on, and serves at once.
  kNew,        // Its disks are empty, and it finds out that no region has a format.
  kFormat2,    // Its disks have format 2, and all its processes run release 0.2.
  kFormat3,    // Its disks have format 3, and all its processes run release 0.3.
  kFormat4,    // Its disks have format 4, and all its processes run release 0.4.
  kFormat5,    // It has format 5 from its first view on, and all its processes run release 0.5.
};

// Whether this release opens the system's disks, but does not run beside its processes.
constexpr bool HasOldDisks(Origin origin) {
  return origin >= Origin::kFormat2 && origin <= Origin::kFormat4;
}

struct ClusterOptions {
  topology::Topology topology;
  Duration checkpoint_interval = std::chrono::seconds(5);
  Duration catch_up_interval = std::chrono::seconds(1);
  std::size_t beats_per_held_dots = 3;
  local::AuditOptions audit;
  std::size_t siblings_max = 100;
  unsigned hedge_percent = 5;
  Duration cut_interval = std::chrono::seconds(2);
  Duration line_beat = std::chrono::milliseconds(400);
  local::FoldOptions folds;
  local::SummaryOptions summaries;
  local::KeyIndexOptions key_index;
  local::DeadNodeOptions dead_nodes;
  local::NoteBudget notes;
  node::EvictionOptions eviction;
  std::size_t erase_at_once = 4;            // so that what leaves is not gone in one turn
  std::size_t rows_between_saves = 30'000;  // of the scrubber's and the trimmer's places
  std::size_t page_bytes = local::kUsualPageBytes;
  CacheOptions cache;
  std::uint64_t cache_seed = 0;
  std::size_t row_cache_bytes = local::RowCache::kUsualBytes;
  std::uint64_t memory_bytes = 0;  // Only the limits of commands follow this budget.
  wan::LargeMessageOptions large_messages;
  // Returns how long each run of a transaction keeps its node busy. Without it, none does.
  std::function<Duration(const api::Transact&)> run_time;
  Plant plant = Plant::kNothing;
  Origin origin = Origin::kFinalized;
};

// Returns another shard of the same node. The simulator's nodes all have small ids.
inline ProcessId ShardProcess(ProcessId member, unsigned shard) {
  return NodeProcess(member.region, MemberId(NodeOfMember({member.number}), shard));
}

class SimCluster {
 public:
  using Answered = std::function<void(const api::ClientAnswer&)>;

  // `trace` and `observer` outlive this.
  SimCluster(ClusterOptions options, Random random, Trace& trace, Observer& observer);

  // A node that the cluster was not made with: it starts with `file`, which is not applied yet.
  void Join(ProcessId process, const topology::Topology& file);
  // All processes of a region that the cluster was not made with, likewise.
  void JoinRegion(const topology::Topology& next, RegionId id);
  // A region that was removed: what is asked of all regions is not asked of it any more. Its
  // processes run on.
  void Forget(RegionId id);
  void StartAll();
  void Start(ProcessId process);
  void Crash(ProcessId process, bool torn);
  // Of a node that is down: an empty disk in its place; or what its last BackUp copied.
  void LoseDisk(ProcessId node);
  void RestoreDisk(ProcessId node);  // Requires HasBackup(node).
  void BackUp(ProcessId node);
  // The node's disk was made by copying files, which its next start notices.
  void MarkCopied(ProcessId node) {
    for (const ProcessId shard : ShardsOf(node)) ++copies_[shard];
  }
  bool HasBackup(ProcessId node) const { return backups_.contains(node); }
  // Nodes of the region that were ever given another disk.
  std::size_t DisksReplaced(RegionId region) const;
  struct DiskLoss {
    ProcessId node;
    Instant at;
  };
  // Old copies count as well; a node may be there several times.
  const std::vector<DiskLoss>& disks_lost() const { return disks_lost_; }
  bool WasReplaced(ProcessId node) const { return replaced_.contains(node); }

  // Chooses whether the process's next start is of the release that the system began with. That is
  // modelled by this one: as 0.2 to 0.4 it announces that protocol and hears nothing, so it never
  // opens its disk, and as 0.5 it is held to that one's protocol.
  void Install(ProcessId process, bool is_previous);
  bool RunsPreviousRelease(ProcessId process) const { return running_previous_.contains(process); }
  // Requires that the process is up.
  const local::FormatGossip& formats(ProcessId process) const;
  // Until then, messages between regions that contain these bytes are lost.
  void Delay(const Bytes& content, Instant until) { delayed_[content] = until; }

  void Pause(ProcessId process);  // it stands still until it is resumed or crashes
  void Resume(ProcessId process);
  bool IsUp(ProcessId process) { return at(process).up(); }
  // Nodes of the region that were away, down or standing still, and came back since then.
  std::vector<NodeId> ReturnedSince(RegionId region, Instant since) const;

  // No answer ever comes when the process is down or crashes.
  void Ask(ProcessId process, const api::Command& command, Answered answered);
  // Hands any request to a node's shards, as its servers do.
  void Route(ProcessId node, std::shared_ptr<api::Exchange> exchange,
             node::ShardRouter::Answered answered);
  // Returns the shard that Route gives the command to. Requires that the node is up.
  unsigned ShardFor(ProcessId node, const api::KeyCommand& command) const;
  // Returns the shards of the process's node that exist, in their order, or a gateway itself.
  std::vector<ProcessId> ShardsOf(ProcessId process) const;

  void RunFor(Duration duration) { queue_.RunUntil(queue_.now() + duration); }

  Instant now() const { return queue_.now(); }
  EventQueue& queue() { return queue_; }
  Trace& trace() { return trace_; }
  SimNetwork& network() { return network_; }
  const SimNetwork::Counters& network_counters() const { return network_.counters(); }
  SimProcess& at(ProcessId process) { return *processes_.at(process); }
  const SimProcess& at(ProcessId process) const { return *processes_.at(process); }
  // Requires that the node is up.
  const node::RingNode& ring_node(ProcessId process) const;
  const wan::GatewayNode& gateway(ProcessId process) const;
  const local::AdminLog& admin_log(ProcessId process) const;

  const topology::Topology& topology() const { return options_.topology; }
  // As the node of the region sees it that has the newest view; the first one when none is up.
  const topology::Ring& ring(RegionId region) const;
  const std::vector<ProcessId>& nodes() const { return nodes_; }
  // Numbers are never used again.
  std::uint32_t NextNodeNumber(RegionId region) const;
  const std::vector<ProcessId>& gateways() const { return gateways_; }
  const Signer& signer() const { return signer_; }
  std::uint64_t memory_bytes() const { return options_.memory_bytes; }
  Plant plant() const { return options_.plant; }

 private:
  void Add(ProcessId process, const topology::Topology& file);
  void StartShard(ProcessId process);
  void CrashShard(ProcessId process, bool torn);
  void ReplaceDisk(ProcessId shard, const SimStorage* copy);
  // A node starts the shards that its first one has come to know of.
  void AddNeededShards(ProcessId first);
  void Deliver(Message message);
  Protocol ProtocolOf(ProcessId process) const;
  Format FirstFormat() const;
  node::RingNodeOptions OptionsOf(ProcessId process, const topology::Topology& file);
  SimNetwork::Rewrite RewriteOf(Plant plant) const;
  api::Command Altered(ProcessId process, const api::Command& command) const;
  SimProcess::Factory FactoryOf(ProcessId process, const topology::Topology& file);

  ClusterOptions options_;
  Random random_;
  SimSigner signer_;
  EventQueue queue_;
  Trace& trace_;
  Observer& observer_;
  SimNetwork network_;
  std::shared_ptr<const topology::View> first_view_;  // This spares each node its computation.
  std::map<RegionId, topology::Ring> rings_;
  std::vector<ProcessId> nodes_;
  std::vector<ProcessId> gateways_;
  std::map<ProcessId, SimLinks> links_;
  std::map<ProcessId, std::unique_ptr<SimProcess>> processes_;
  std::map<ProcessId, node::ShardRouter> routers_;
  std::map<ProcessId, SimStorage> backups_;
  std::set<ProcessId> replaced_;
  std::map<ProcessId, std::uint64_t> copies_;
  std::set<ProcessId> installed_previous_;
  std::set<ProcessId> running_previous_;  // as of their last start
  std::map<Bytes, Instant> delayed_;
  std::map<ProcessId, Instant> returned_;  // when last
  std::vector<DiskLoss> disks_lost_;
  std::uint64_t starts_ = 0;  // of processes
};

}  // namespace meridian::sim
