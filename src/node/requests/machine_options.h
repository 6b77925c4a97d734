// What a machine is made from, besides its disk: who it is, in which topology, with which figures.
//
// Defaults are what runs in production; the simulator draws its own.

#pragma once

#include "api/interpreter.h"
#include "api/key_copier.h"
#include "base/disk_room.h"
#include "base/ids.h"
#include "local/collection/dead_nodes.h"
#include "local/collection/loser_sweeper.h"
#include "local/collection/stable_cut.h"
#include "local/collection/type_sweeper.h"
#include "local/coordinator/coordinator.h"
#include "local/hints/hint_store.h"
#include "local/hints/hinted_handoff.h"
#include "local/membership/failure_detector.h"
#include "local/membership/starvation_watch.h"
#include "local/membership/view_change.h"
#include "local/ordered/ordered_batch.h"
#include "local/repair/audit.h"
#include "local/repair/catch_up.h"
#include "local/replica/note_budget.h"
#include "local/transfer/disk_check.h"
#include "local/transfer/partition_bootstrap.h"
#include "local/transfer/partition_handoff.h"
#include "local/transfer/partition_receiver.h"
#include "node/requests/eviction_options.h"
#include "node/requests/loading_options.h"
#include "topology/topology.h"

namespace meridian::node {

struct RingNodeOptions {
  topology::Topology topology;  // the file; what was applied since counts for more
  ProcessId self;
  std::uint64_t chance = 0;          // drawn anew at every start
  const DiskGauge* gauge = nullptr;  // outlives the machine; null: there is always room
  Protocol protocol_ceiling = kNewestProtocol;
  local::CoordinatorOptions coordinator;
  local::CatchUpOptions catch_up;
  local::FailureDetectorOptions failure_detector;
  local::StarvationWatch::CpuClock cpu_clock = nullptr;
  local::HintOptions hints;
  local::HintedHandoffOptions handoff;
  local::AuditOptions audit;
  local::PartitionReceiverOptions receiver;
  local::DiskCheckOptions disk_check;
  LoadingOptions loading;
  local::ViewChangeOptions view_change;
  local::PartitionBootstrapOptions filling;
  local::PartitionHandoffOptions partition_handoff;
  local::StableCutOptions stable_cut;
  local::DeadNodeOptions dead_nodes;
  local::LogTrimmerOptions trimming;
  local::LeafVerifierOptions verifying;
  local::LoserSweeperOptions losers;
  local::TypeSweeperOptions sweeps;
  EvictionOptions eviction;
  local::SummaryOptions summaries;
  local::KeyIndexOptions key_index;
  std::uint64_t memory_bytes = 0;  // The limits of commands grow with this budget.
  std::size_t row_cache_bytes = local::RowCache::kUsualBytes;
  std::size_t batch_answers_bytes_max = std::size_t{128} << 20;   // of all batches together
  std::size_t parked_messages_bytes_max = std::size_t{32} << 20;  // that wait for the disk
  local::NoteBudget notes;
  Duration line_beat = std::chrono::seconds(15);
  local::OrderingOptions batches;
  api::Interpreter interpreter;       // of transactions; empty: they are refused
  api::KeyCopierFactory make_copier;  // Without it, this node drives no move of keys.
  Duration timeout_default = std::chrono::seconds(2);
  // What a session has seen elsewhere may take some seconds to arrive.
  Duration session_timeout_default = std::chrono::seconds(5);
  Duration timeout_max = std::chrono::seconds(60);
  Duration checkpoint_interval = std::chrono::seconds(10);

  DiskRoom Room() const { return gauge == nullptr ? DiskRoom::kPlenty : gauge->Room(); }
  bool IsStalled() const { return gauge != nullptr && gauge->IsStalled(); }
  DiskSpace Space() const { return gauge == nullptr ? DiskSpace{} : gauge->Space(); }
};

}  // namespace meridian::node
