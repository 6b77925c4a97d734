// Sends one partition of a backup to several of its replicas at once.
//
//     this thread    read 1 │ read 2           │ read 3           │
//     each replica          │ take and sync 1  │ take and sync 2  │ ...
//
// A page is read and encoded once, however many replicas get it.

#pragma once

#include <functional>
#include <mutex>
#include <set>
#include <vector>

#include "cli/backup/partition_files.h"

namespace meridian::cli {

// A node restores one partition at a time, so all threads of a restore share one of these.
class NodeClaims {
 public:
  // Waits until any of the wanted nodes is free. Takes all free ones out, and returns them.
  std::vector<std::size_t> Claim(std::vector<std::size_t>& wanted);
  void Release(const std::vector<std::size_t>& nodes);

 private:
  std::mutex mutex_;
  std::set<std::size_t> claimed_;
};

class PartitionSender {
 public:
  using KeepsRow = std::function<bool(const crdt::RowKey&)>;
  // Gives a node an encoded api::BackupPage, and returns the key up to which it has taken that.
  // Calls for different nodes run side by side.
  using SendPage = std::function<Result<Bytes>(std::size_t node, const Bytes& page)>;

  // Reads the first page. `rows` outlives this.
  PartitionSender(crdt::PartitionKey partition, PartitionReader& rows, KeepsRow keeps);

  // Returns how many rows were kept. It may be called once.
  Result<std::uint64_t> To(const std::vector<std::size_t>& nodes, const SendPage& send);
  bool is_backup_unreadable() const { return !next_; }

 private:
  struct Page {
    Bytes to;
    Bytes encoded;
  };

  Result<Page> ReadPage(const Bytes& after);
  static Result<Done> Deliver(const Page& page, std::size_t node, const SendPage& send);

  const crdt::PartitionKey partition_;
  PartitionReader& rows_;
  const KeepsRow keeps_;
  std::uint64_t kept_ = 0;
  Result<Page> next_;
};

}  // namespace meridian::cli
