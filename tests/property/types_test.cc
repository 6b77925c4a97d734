// The laws of counters and sets: states of a cell are a lattice, and replicas that write, pass rows
// on and delete in any order agree with a model that remembers every single write.

#include <gtest/gtest.h>
#include <rapidcheck.h>
#include <rapidcheck/gtest.h>

#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <vector>

#include "crdt/element.h"
#include "crdt/types/types.h"

namespace meridian::crdt {
namespace {

constexpr std::size_t kReplicas = 3;

// States that one owner's cell can have been in: after `n` increments the sum is always the same.
Cell AnyState() {
  const auto sum_of = [](std::uint64_t n) { return static_cast<std::int64_t>(n * 7 % 5) - 2; };
  const auto n = *rc::gen::inRange<std::uint64_t>(0, 6);
  const auto covered = *rc::gen::inRange<std::uint64_t>(0, n + 1);
  return {n, sum_of(n), covered, sum_of(covered)};
}

Cell Merged(Cell one, const Cell& other) {
  one.Merge(other);
  return one;
}

RC_GTEST_PROP(CellLaws, MergingIsCommutativeAssociativeAndIdempotent, ()) {
  const Cell a = AnyState(), b = AnyState(), c = AnyState();
  RC_ASSERT(Merged(a, b) == Merged(b, a));
  RC_ASSERT(Merged(Merged(a, b), c) == Merged(a, Merged(b, c)));
  RC_ASSERT(Merged(a, a) == a);
  RC_ASSERT(Merged(Merged(a, b), b) == Merged(a, b));
}

Actor NodeActor(std::size_t replica) {
  return Actor::Of({static_cast<std::uint16_t>(replica + 1)}, {1}, 1);
}

// Replicas of some rows, and what a model knows of each: the writes that it has heard of, and those
// of them that a delete had seen.
struct Replica {
  std::map<Bytes, Row> rows;
  std::set<std::size_t> writes;
  std::set<std::size_t> removed;
  std::uint64_t minted = 0;

  void Write(std::size_t self, const Type& type, const Bytes& row, WriteRequest request) {
    Change change = *ChangeOf(type, rows[row], std::move(request), {});
    change.dot = {NodeActor(self), ++minted};
    rows[row] = Updated(rows[row], std::move(change));
  }
  void Hear(const Replica& other) {
    for (const auto& [name, row] : other.rows) rows[name] = Join(rows[name], row);
    writes.insert(other.writes.begin(), other.writes.end());
    removed.insert(other.removed.begin(), other.removed.end());
  }
};

std::size_t AnyReplica() {
  return *rc::gen::inRange<std::size_t>(0, kReplicas);
}

RC_GTEST_PROP(CounterLaws, EachIncrementCountsOnceUnlessADeleteHadSeenIt, ()) {
  std::array<Replica, kReplicas> replicas;
  std::vector<std::int64_t> amounts;
  const auto steps = *rc::gen::inRange<std::size_t>(1, 25);
  for (std::size_t step = 0; step < steps; ++step) {
    const std::size_t self = AnyReplica();
    Replica& replica = replicas[self];
    const auto kind = *rc::gen::inRange(0, 8);
    if (kind < 3) {  // an increment in the node's own name
      const auto by = *rc::gen::inRange<std::int64_t>(-9, 10);
      replica.writes.insert(amounts.size());
      amounts.push_back(by);
      replica.Write(self, Counter{}, OwnerOf(NodeActor(self)),
                    {{}, {}, 0, {}, CellWrite{by, {}, false}});
    } else if (kind < 5) {  // one with an id, tried at two replicas
      const auto by = *rc::gen::inRange<std::int64_t>(-9, 10);
      const Bytes owner = OwnerOf("0." + std::to_string(amounts.size()));
      for (const std::size_t at : {self, AnyReplica()}) {
        replicas[at].writes.insert(amounts.size());
        replicas[at].Write(at, Counter{}, owner,
                           {{}, {}, 0, {}, CellWrite{0, {1, by, 0, 0}, false}});
      }
      amounts.push_back(by);
    } else if (kind == 5) {
      replica.removed = replica.writes;
      for (const auto& [name, row] : std::map(replica.rows)) {
        replica.Write(self, Counter{}, name, {{}, {}, 0, {}, CellWrite{0, CellOf(row), true}});
      }
    } else {
      replica.Hear(replicas[AnyReplica()]);
    }
  }
  for (const Replica& replica : replicas) {
    std::int64_t sum = 0;
    for (const auto& [name, row] : replica.rows) sum += CellOf(row).Value();
    std::int64_t expected = 0;
    for (const std::size_t write : replica.writes) {
      if (!replica.removed.contains(write)) expected += amounts[write];
    }
    RC_ASSERT(sum == expected);
  }
}

Amount AnyAmount() {
  return {*rc::gen::inRange<std::int64_t>(-9, 10),
          *rc::gen::inRange<std::uint64_t>(0, 8) * (Amount::kOne / 8)};
}

RC_GTEST_PROP(CounterLaws, AmountsAddUpInAnyOrder, ()) {
  const Amount a = AnyAmount(), b = AnyAmount(), c = AnyAmount();
  RC_ASSERT(Plus(Plus(a, b).amount, c).amount == Plus(Plus(c, b).amount, a).amount);
  RC_ASSERT(Minus(Plus(a, b).amount, b).amount == a);
}

RC_GTEST_PROP(CounterLaws, CellsWithFractionsMergeInAnyOrder, ()) {
  const auto any_cell = [] {
    return Cell{*rc::gen::inRange<std::uint64_t>(0, 3), AnyAmount(),
                *rc::gen::inRange<std::uint64_t>(0, 3), AnyAmount()};
  };
  const auto merged = [](Cell one, const Cell& other) {
    one.Merge(*DecodeCell(EncodeCell(other)));
    return one;
  };
  const Cell a = any_cell(), b = any_cell(), c = any_cell();
  RC_ASSERT(merged(a, b) == merged(b, a));
  RC_ASSERT(merged(merged(a, b), c) == merged(a, merged(b, c)));
  RC_ASSERT(merged(a, a) == a);
}

RC_GTEST_PROP(OrSetLaws, AMemberIsThereWhileAnAddWasNotSeenByARemove, ()) {
  const Bytes member = "member";
  std::array<Replica, kReplicas> replicas;
  std::size_t adds = 0;
  const auto steps = *rc::gen::inRange<std::size_t>(1, 25);
  for (std::size_t step = 0; step < steps; ++step) {
    const std::size_t self = AnyReplica();
    Replica& replica = replicas[self];
    const auto kind = *rc::gen::inRange(0, 4);
    if (kind == 0) {
      // An add stands for those that its node had seen.
      replica.removed = replica.writes;
      replica.writes.insert(adds++);
      replica.Write(self, OrSet{}, member, {"", {}, 0, {}, {}});
    } else if (kind == 1) {
      replica.removed = replica.writes;
      replica.Write(self, OrSet{}, member, {{}, {}, 0, {}, {}});
    } else {
      replica.Hear(replicas[AnyReplica()]);
    }
  }
  for (Replica& replica : replicas) {
    const bool expected = replica.writes != replica.removed;
    RC_ASSERT(ValuesOf(OrSet{}, replica.rows[member]).empty() != expected);
  }
}

}  // namespace
}  // namespace meridian::crdt
