// The laws of rows: joining is a lattice, equal rows are equal bytes, a row holds exactly what
// nobody has replaced, and shows what its type says.

#include "crdt/row.h"

#include <gtest/gtest.h>
#include <rapidcheck.h>
#include <rapidcheck/gtest.h>

#include <array>
#include <map>
#include <tuple>
#include <vector>

#include "crdt/types/types.h"

namespace meridian::crdt {

void showValue(const Row& row, std::ostream& out) {
  out << row.context.ToString() << " [";
  for (const Version& version : row.versions) {
    out << ' ' << ToString(version.dot) << '@' << version.stamp.packed
        << (version.value ? "" : " tombstone");
  }
  out << " ]";
}

namespace {

constexpr std::uint32_t kActors = 4;
constexpr std::uint64_t kSequences = 4;

Actor ActorOf(std::uint32_t i) {
  return Actor::Of({static_cast<std::uint16_t>(i + 1)}, {1}, 1);
}

// A dot names one mutation, so what it wrote is a function of it. Few stamps: most of them tie.
Version VersionOf(const Dot& dot) {
  const std::uint64_t number = dot.actor.region().value * 7U + dot.sequence * 3U;
  Version version{dot, {number % 3}, std::nullopt, number % 5 == 0 ? number : 0};
  if (number % 4 != 0) version.value = "value " + std::to_string(number);
  version.lineage.began_ms = number % 7 == 3 ? number : 0;
  return version;
}

Row AnyRow() {
  Row row;
  for (std::uint32_t i = 0; i < kActors; ++i) {
    const auto highest = *rc::gen::inRange<std::uint64_t>(0, kSequences + 1);
    if (highest > 0) row.context.Add({ActorOf(i), highest});
    for (std::uint64_t sequence = 1; sequence <= highest; ++sequence) {
      if (*rc::gen::arbitrary<bool>()) row.versions.push_back(VersionOf({ActorOf(i), sequence}));
    }
  }
  return row;
}

// A row of any numbers, for the codec.
Row AnyWideRow() {
  Row row;
  const auto dots = *rc::gen::arbitrary<std::map<std::uint64_t, std::uint64_t>>();
  for (const auto& [actor, sequence] : dots) {
    const Dot dot{{actor}, std::max<std::uint64_t>(sequence % UINT64_MAX, 1)};
    row.context.Add(dot);
    if (*rc::gen::arbitrary<bool>()) {
      row.versions.push_back(
          {{dot.actor, *rc::gen::inRange<std::uint64_t>(1, dot.sequence + 1)},
           {*rc::gen::arbitrary<std::uint64_t>()},
           *rc::gen::arbitrary<bool>() ? std::optional(*rc::gen::arbitrary<Bytes>()) : std::nullopt,
           *rc::gen::arbitrary<std::uint64_t>()});
    }
  }
  return row;
}

RC_GTEST_PROP(RowLaws, JoinIsCommutative, ()) {
  const Row a = AnyRow(), b = AnyRow();
  RC_ASSERT(Join(a, b) == Join(b, a));
}

RC_GTEST_PROP(RowLaws, JoinIsAssociative, ()) {
  const Row a = AnyRow(), b = AnyRow(), c = AnyRow();
  RC_ASSERT(Join(Join(a, b), c) == Join(a, Join(b, c)));
}

RC_GTEST_PROP(RowLaws, JoinIsIdempotent, ()) {
  const Row a = AnyRow(), b = AnyRow();
  RC_ASSERT(Join(a, a) == a);
  RC_ASSERT(Join(a, Row{}) == a);
  const Row joined = Join(a, b);
  RC_ASSERT(Join(joined, a) == joined);
  RC_ASSERT(Join(joined, b) == joined);
}

RC_GTEST_PROP(RowLaws, EveryVersionOfAJoinIsCoveredAndInOrder, ()) {
  const Row joined = Join(AnyRow(), AnyRow());
  for (const Version& version : joined.versions) RC_ASSERT(joined.context.Covers(version.dot));
  RC_ASSERT(std::ranges::adjacent_find(joined.versions, std::ranges::greater_equal{},
                                       &Version::dot) == joined.versions.end());
}

RC_GTEST_PROP(RowLaws, AnUpdatedRowAbsorbsEverythingOlder, ()) {
  const Row older = AnyRow();
  const Row row = Join(older, AnyRow());
  Change change{{ActorOf(0), kSequences + 1}, {row.MaxStamp().packed + 1}, "new", {}, {}};
  change.replaces_all = *rc::gen::arbitrary<bool>();
  if (*rc::gen::arbitrary<bool>()) change.read = AnyRow().context;
  if (*rc::gen::arbitrary<bool>()) {
    change.also = {{ActorOf(*rc::gen::inRange<std::uint32_t>(0, kActors)),
                    *rc::gen::inRange<std::uint64_t>(1, kSequences + 1)}};
  }
  const Row updated = Updated(row, change);
  RC_ASSERT(updated.Has(change.dot));
  RC_ASSERT(Join(updated, row) == updated);
  RC_ASSERT(Join(updated, older) == updated);
}

RC_GTEST_PROP(RowLaws, RowsSurviveTheCodec, ()) {
  const Row row = AnyWideRow();
  const Result<Row> decoded = DecodeRow(EncodeRow(row));
  RC_ASSERT(decoded.has_value());
  RC_ASSERT(*decoded == row);
}

RC_GTEST_PROP(RowLaws, RowsAreEqualExactlyWhenTheirBytesAre, ()) {
  const Row a = AnyRow(), b = AnyRow();
  RC_ASSERT((a == b) == (EncodeRow(a) == EncodeRow(b)));
}

// From the side of the bytes: whatever decodes has that one encoding.
RC_GTEST_PROP(RowLaws, WhatDecodesIsCanonical, ()) {
  Bytes bytes = EncodeRow(AnyRow());
  const auto flips = *rc::gen::inRange(0, 3);
  for (int i = 0; i < flips; ++i) {
    const auto at = *rc::gen::inRange<std::size_t>(1, bytes.size());
    bytes[at] = *rc::gen::oneOf(rc::gen::arbitrary<char>(), rc::gen::inRange<char>(0, 4));
  }
  if (*rc::gen::arbitrary<bool>()) {
    bytes.insert(*rc::gen::inRange<std::size_t>(1, bytes.size() + 1), 1, '\0');
  }
  const Result<Row> decoded = DecodeRow(bytes);
  RC_CLASSIFY(decoded.has_value());
  if (decoded) RC_ASSERT(EncodeRow(*decoded) == bytes);
}

// Three replicas of a row under random reads, writes, deletes and exchanges, with clocks that are
// wrong and step; beside them what every mutation replaced, which says what each replica must show.
class History {
 public:
  explicit History(Policy policy) : type_(TypeOf(policy)), is_lww_(policy == Policy::kLww) {}

  void Read(std::size_t at) {
    tokens_.push_back({replicas_[at].row.context, replicas_[at].row.MaxStamp()});
  }

  // As a coordinator does, rule 7 included. `token` past the last: a write without context.
  void Write(std::size_t at, std::size_t token, std::int64_t wall_ms) {
    Replica& replica = replicas_[at];
    const Token read = token < tokens_.size() ? tokens_[token] : Token{};
    const Dot dot{ActorOf(static_cast<std::uint32_t>(at)), ++replica.minted};
    WriteRequest request;
    if (token < tokens_.size()) request.read = {read.context, read.stamp, std::nullopt};
    if (replica.minted % 3 != 0) request.value = "v" + std::to_string(replica.minted);
    const bool covers_all = is_lww_ || (!request.value && !request.read);
    Change change = ChangeOf(type_, replica.row, request, {}).value();
    change.dot = dot;
    change.stamp = replica.clock.Next(WallTime(std::chrono::milliseconds(wall_ms)),
                                      std::max(replica.row.MaxStamp(), read.stamp));
    Mutation& written = written_[dot] = {change.stamp, request.value.has_value(), read.context};
    if (covers_all) written.replaced.Merge(replica.row.context);
    replica.row = Updated(replica.row, change);
  }

  void Exchange(std::size_t from, std::size_t to) {
    replicas_[to].row = Join(replicas_[to].row, replicas_[from].row);
  }

  // What is merged and was replaced by no other merged mutation.
  std::vector<Dot> Expected(std::size_t at) const {
    const Context& merged = replicas_[at].row.context;
    std::vector<Dot> expected;
    for (const auto& [dot, mutation] : written_) {
      if (merged.Covers(dot) && !IsReplaced(merged, dot)) expected.push_back(dot);
    }
    return expected;
  }

  std::vector<Dot> Held(std::size_t at) const {
    std::vector<Dot> held;
    for (const Version& version : replicas_[at].row.versions) held.push_back(version.dot);
    return held;
  }

  // Of what is held, the values; under lww only the last.
  std::vector<Dot> ExpectedInView(std::size_t at) const {
    std::vector<Dot> expected;
    for (const Dot& dot : Held(at)) {
      if (!written_.at(dot).live) continue;
      const auto order = [&](const Dot& one) { return std::pair(written_.at(one).stamp, one); };
      if (!is_lww_ || expected.empty()) {
        expected.push_back(dot);
      } else if (order(expected[0]) < order(dot)) {
        expected = {dot};
      }
    }
    return expected;
  }

  std::vector<Dot> Shown(std::size_t at) const {
    const Row& row = replicas_[at].row;
    std::vector<Dot> shown;
    for (const Version& version : row.versions) {
      if (Shows(type_, row, version)) shown.push_back(version.dot);
    }
    return shown;
  }

 private:
  struct Token {
    Context context;
    Stamp stamp;
  };
  struct Mutation {
    Stamp stamp;
    bool live = false;  // else a delete
    Context replaced;   // what its client had read, or all that its coordinator held
  };
  struct Replica {
    Row row;
    HybridClock clock{std::chrono::milliseconds(10)};
    std::uint64_t minted = 0;
  };

  bool IsReplaced(const Context& merged, const Dot& dot) const {
    return std::ranges::any_of(written_, [&](const auto& entry) {
      return merged.Covers(entry.first) && entry.second.replaced.Covers(dot);
    });
  }

  Type type_;
  bool is_lww_;
  std::array<Replica, 3> replicas_;
  std::vector<Token> tokens_;
  std::map<Dot, Mutation> written_;
};

RC_GTEST_PROP(RowHistory, ARowHoldsExactlyWhatNobodyReplaced, ()) {
  History history(*rc::gen::element(Policy::kSiblings, Policy::kLww));
  const auto replica = rc::gen::inRange<std::size_t>(0, 3);
  const auto steps =
      *rc::gen::container<std::vector<std::tuple<int, std::size_t, std::size_t, int>>>(
          rc::gen::tuple(rc::gen::inRange(0, 4), replica, rc::gen::inRange<std::size_t>(0, 12),
                         rc::gen::inRange(0, 40)));
  for (const auto& [what, at, other, wall] : steps) {
    if (what == 0) history.Read(at);
    if (what == 1) history.Exchange(other % 3, at);
    if (what >= 2) history.Write(at, other, wall);
    RC_ASSERT(history.Held(at) == history.Expected(at));
    RC_ASSERT(history.Shown(at) == history.ExpectedInView(at));
  }
}

}  // namespace
}  // namespace meridian::crdt
