// One shard of a node: its store, its machine, and the threads that sync and read for them.
//
// The thread that drives the machine opens it, uses it and closes it.

#pragma once

#include <memory>

#include "api/exchange.h"
#include "disk/own_disk.h"
#include "io/loop/committer.h"
#include "io/loop/driver.h"
#include "io/loop/prefetcher.h"
#include "io/process/console_log.h"
#include "io/rocksdb/lasting_storage.h"
#include "io/rocksdb/table_verifier.h"
#include "node/ring_node.h"
#include "shards/node_arguments.h"

namespace meridian::apps {

struct ShardPlan {
  topology::Topology topology;  // It starts with this one.
  ProcessId node;
  unsigned shard = 0;
  unsigned shards = 1;  // So many share the node's memory and its limits.

  ProcessId member() const { return NodeProcess(node.region, MemberId({node.number}, shard)); }
};

DiskSetup DiskSetupOf(const Arguments& arguments, const ShardPlan& plan);
// Returns the number of shards in force, as the first store knows it, or else that of the file.
unsigned ShardsToPlanFor(const Arguments& arguments, const topology::Topology& file,
                         ProcessId node);

class NodeShard {
 public:
  // While this lives, the shard's writes are synced and its prefetches are read for that driver.
  class Attachment {
   public:
    Attachment(NodeShard& shard, io::Driver& driver);
    ~Attachment();
    Attachment(const Attachment&) = delete;
    Attachment& operator=(const Attachment&) = delete;

   private:
    NodeShard& shard_;
  };

  // `arguments` and `signer` must outlive the shard.
  static Result<std::unique_ptr<NodeShard>> Open(const Arguments& arguments, ShardPlan plan,
                                                 const Signer& signer);
  // Returns false after it has said why. Nothing else may be called afterwards.
  bool Close();

  io::Driver::Options DriverOptions();
  // Call this once the driver has its ring.
  void KeepSignsOfLife(io::Driver& driver);
  // Submits the request to the driver, and adds the store's figures to those of the machine.
  void Submit(std::shared_ptr<api::Exchange> exchange, io::Driver::Answered answered);

  const ShardPlan& plan() const { return plan_; }
  node::RingNode& machine() { return *machine_; }
  const io::RocksdbStorage& store() { return own_.storage(); }

 private:
  NodeShard(const Arguments& arguments, ShardPlan plan);
  Bytes WithStore(const Bytes& body, bool is_status) const;

  const ShardPlan plan_;
  io::ConsoleLog log_;
  OwnDisk own_;
  std::unique_ptr<io::LastingStorage> disk_;
  std::unique_ptr<io::TableVerifier> verifier_;
  std::unique_ptr<node::RingNode> machine_;
  io::Driver* driver_ = nullptr;
  std::unique_ptr<io::Prefetcher> prefetcher_;
  std::unique_ptr<io::Committer> committer_;
};

}  // namespace meridian::apps
