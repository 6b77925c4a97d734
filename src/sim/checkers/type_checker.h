// Judges at rest what counters, sets and maps hold, by what clients did and were told; knows no
// dots and no clocks.
//
//     miscounted   a counter holds what no choice of the uncertain increments explains
//     gone         an acknowledged member or field is not there, and no delete explains it
//     back         a member or field is there that an acknowledged delete had to remove
//     misread      a node that is asked for a counter or a list shows something else than this
//
// An increment counts
//     not at all   when it has certainly failed, or an acknowledged delete had to see it
//     once         when it was acknowledged, however often it was sent, or a later one of its
//                  contributor was, whose total includes it; and every delete that may be done was
//                  acknowledged before it began
//     perhaps      else, and if a node that had not heard of a TTL still showed the old count
//
// A member or field is there when one of its puts was acknowledged, and every delete of it that may
// be done was acknowledged before that put began. It is not there when an acknowledged delete had
// to see every put that may be done.
//
// A delete had to see what W copies in its own region, not those of stand-ins, had acknowledged
// before it began, if W + R > N. What may have been done again later is not judged by that.
// An acknowledgement of W copies holds while fewer than W nodes of its region have lost their disks
// since; an old copy counts as a loss.

#pragma once

#include <functional>
#include <map>
#include <set>
#include <vector>

#include "crdt/row.h"
#include "crdt/types/fold.h"
#include "sim/checkers/type_history.h"
#include "sim/checkers/violations.h"
#include "sim/world/sim_cluster.h"
#include "types/key_view.h"

namespace meridian::sim {

class TypeChecker {
 public:
  // What a row of a counter is worth.
  using Worth = std::function<std::int64_t(const crdt::Row&, const types::CellState&)>;

  // `history` outlives this.
  TypeChecker(const TypeHistory& history, Worth worth)
      : history_(history), worth_(std::move(worth)) {}

  // At rest, replicas being equal.
  void Check(const SimCluster& cluster, Violations& violations);
  // Asks a node of every region, as clients do, for what Check has read. Runs the cluster.
  void CheckAnswers(SimCluster& cluster, Violations& violations) const;

 private:
  using Name = std::pair<KeyName, Bytes>;  // of a member, field or counter
  struct Judged {
    std::vector<const TypeOp*> writes;  // increments or puts
    std::vector<const TypeOp*> deletes;
  };

  void ReadRows(const SimCluster& cluster);
  void Add(const topology::Namespace& space, const crdt::RowKey& key, const crdt::Row& row);
  std::map<Name, Judged> Sorted() const;
  std::size_t DisksLost(RegionId region, Instant from, Instant to) const;
  bool IsSure(const TypeOp& op) const;
  bool IsIncluded(const TypeOp& increment, const Judged& all) const;
  bool HadToSee(const TypeOp& erase, const TypeOp& write) const;
  void CheckCounter(const Name& name, const Judged& all, Violations& violations) const;
  void CheckCounts(SimCluster& cluster, const std::vector<ProcessId>& nodes,
                   Violations& violations) const;
  void CheckLists(SimCluster& cluster, const std::vector<ProcessId>& nodes,
                  Violations& violations) const;
  std::vector<Bytes> NamesOf(const KeyName& key, crdt::Kind kind) const;
  void CheckElement(const Name& name, const Judged& all, Violations& violations) const;

  const TypeHistory& history_;
  Worth worth_;
  const topology::Topology* topology_ = nullptr;
  std::vector<SimCluster::DiskLoss> disks_lost_;
  std::set<KeyName> keys_;
  std::map<Name, std::int64_t> counts_;
  std::map<Name, crdt::Fold> folds_;
  std::map<KeyName, types::KeyView> views_;
  std::map<Name, bool> is_there_;
};

}  // namespace meridian::sim
