// Makes a new disk from the rows and hints that can still be read of a damaged one.
//
//     Salvage salvage(file, identity, empty_disk, apply);
//     salvage.TakeRow(entry);  salvage.TakeHint(entry);     any state they ever had, in any order
//     salvage.Finish();
//
// The result is an empty disk that these rows have reached as late messages. Nothing that claims
// completeness is taken over: seen vectors and trees are made from the rows, and the disk has no
// mark and no votes. So the node treats it as a lost disk (transfer/disk_check.h). Its peers bring
// what is missing or newer, and their pages remove what was deleted. What only this node held stays
// and replicates.

#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>

#include "base/ports.h"
#include "base/result.h"
#include "base/turn.h"
#include "local/hints/hint_store.h"
#include "local/replica/replica.h"
#include "local/salvage/disk_identity.h"
#include "topology/ring.h"
#include "topology/topology.h"

namespace meridian::local {

// The ring by the salvaged view, or by the topology file if no view is left.
topology::Ring RingOfSalvage(const topology::Topology& file, const DiskIdentity& identity);

struct SalvageCounts {
  std::uint64_t rows = 0;  // states that brought something new
  std::uint64_t hints = 0;
  std::uint64_t undecodable = 0;
};

class Salvage {
 public:
  // After it, `disk` shows the batch.
  using Apply = std::function<Result<Done>(const WriteBatch&)>;

  // Requires an empty disk, which outlives this.
  Salvage(const topology::Topology& file, const DiskIdentity& identity, const Storage& disk,
          Apply apply);

  // Rows of partitions that the ring does not give to this node are left out.
  void TakeRow(const Entry& entry);
  void TakeHint(const Entry& entry);
  // The first failure to write, if there was one. The caller syncs the disk.
  Result<SalvageCounts> Finish();

 private:
  void Took(const Entry& entry);
  void WriteBatchOut();

  topology::Ring ring_;
  Turn turn_;
  Replica replica_{ring_, turn_};
  HintStore hints_{ring_, turn_, {}};
  Apply apply_;
  Result<Done> written_ = Done{};
  std::size_t batch_bytes_ = 0;
  std::uint64_t undecodable_ = 0;
};

}  // namespace meridian::local
