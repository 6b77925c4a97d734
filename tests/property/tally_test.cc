// A tally that follows random changes is what counting again gives, and bounds hold their versions.

#include "types/tally.h"

#include <gtest/gtest.h>

#include <map>

#include "base/random.h"
#include "types/counter.h"
#include "types/counter_tally.h"

namespace meridian::types {
namespace {

constexpr Actor kTallyActor = Actor::Of({1}, {1}, 1);

crdt::Stamp DrawStamp(Random& random) {
  return {random.Between(1, 12) << 16};
}

crdt::Lineage DrawLineage(Random& random) {
  return {random.OneIn(3) ? crdt::Stamp{} : DrawStamp(random),
          random.OneIn(2) ? 0 : random.Between(2, 20)};
}

// Half of the cells that carry no deadline say when their key began.
crdt::Lineage DrawCellLineage(Random& random) {
  crdt::Lineage lineage = DrawLineage(random);
  if (lineage.deadline_ms == 0 && random.OneIn(2)) lineage.began_ms = random.Between(1, 12);
  return lineage;
}

crdt::Header DrawHeader(Random& random) {
  crdt::Header header;
  if (random.OneIn(4)) header.life = {{random.Between(1, 5)}, random.Between(6, 20)};
  if (random.OneIn(6)) header.expired = {DrawStamp(random), DrawStamp(random)};
  for (std::uint64_t timers = random.Below(4); timers > 0; --timers) {
    header.timers.push_back({random.Between(1, 12), DrawStamp(random),
                             random.OneIn(5) ? crdt::kNoDeadline : random.Between(2, 20),
                             DrawStamp(random)});
  }
  header.SortTimers();
  return header;
}

TEST(TallyTest, TheDeadlinesOfBoundsIncludeThatOfEachVersion) {
  Random random(1);
  for (int round = 0; round < 50'000; ++round) {
    const crdt::Header header = DrawHeader(random);
    VersionGroup group;
    std::vector<std::uint64_t> deadlines_ms;
    for (std::uint64_t versions = random.Between(1, 7); versions > 0; --versions) {
      const crdt::Stamp stamp = DrawStamp(random);
      const crdt::Lineage lineage = DrawLineage(random);
      group.Add(Bounds::Of(stamp, lineage));
      deadlines_ms.push_back(header.DeadlineOf(stamp, lineage));
    }
    const DeadlineRange range = group.DeadlinesUnder(header);
    ASSERT_LE(range.earliest_ms, std::ranges::min(deadlines_ms)) << round;
    ASSERT_GE(range.latest_ms, std::ranges::max(deadlines_ms)) << round;
    if (deadlines_ms.size() == 1) {
      ASSERT_EQ(range.earliest_ms, range.latest_ms) << round;
    }
  }
}

// One map or sorted set, whose fields have values, cells and folds.
class TalliedMap {
 public:
  // With `has_many_cells`, its one field has more rows than a change reads at first.
  TalliedMap(Kind kind, std::uint64_t seed, bool has_many_cells = false)
      : kind_(kind), has_many_cells_(has_many_cells), random_(seed), tally_(Count(1)) {}

  // Returns whether the tally could follow.
  bool Change() {
    bool follows = true;
    if (random_.OneIn(5)) {
      follows = ChangeHeader();
    } else if (random_.OneIn(5)) {
      tally_.AdvanceTo(random_.Between(1, 22));
    } else {
      follows = ChangeRow();
    }
    if (!follows) tally_ = Count(tally_.summary().as_of_ms);
    tally_.scores().MoveTo(scores_);
    return follows;
  }

  void ExpectExact() const {
    const Summary& kept = tally_.summary();
    const Tally again = Count(kept.as_of_ms);
    const Summary& counted = again.summary();
    const auto facts = [](const Summary& of) {
      return std::tie(of.count, of.rows, of.visible.versions, of.expired.versions, of.longest_ms,
                      of.with_longest, of.print);
    };
    ASSERT_EQ(facts(kept), facts(counted));
    if (kind_ != Kind::kSortedSet) return;
    ASSERT_EQ(scores_.value().size(), kept.count);
    ASSERT_EQ(Ranking(scores_.value()).Slice(0, SIZE_MAX),
              Ranking(again.scores().added).Slice(0, SIZE_MAX));
  }

 private:
  Tally Count(std::uint64_t now_ms) const {
    KeyView view(crdt::Policy::kLww, now_ms);
    view.SetHeader(kind_, header_);
    Tally tally(view, kind_);
    for (const auto& [element, row] : rows_) tally.Add(element, row);
    return tally;
  }

  bool ChangeHeader() {
    const crdt::SeenVector deleted = header_.deleted;
    header_ = DrawHeader(random_);
    header_.deleted = deleted;
    if (random_.OneIn(3) && minted_ != 0) {
      header_.deleted.Add(
          kTallyActor,
          crdt::IntervalSet({1, random_.OneIn(2) ? minted_ : random_.Between(1, minted_)}));
    }
    return tally_.SetHeader({{}, {{{}, {}, Encode(header_), 0, {}, true}}}, seen_);
  }

  crdt::Version DrawVersion(bool is_cell, bool is_fold) {
    crdt::Version version{{kTallyActor, ++minted_},
                          DrawStamp(random_),
                          std::to_string(minted_ % 7),
                          0,
                          DrawLineage(random_)};
    const std::int64_t amount = AmountOfScore(static_cast<double>(minted_));
    seen_.Add(version.dot);
    if (is_fold) {
      version.value =
          Encode(crdt::Fold{9, 9, 9, amount, random_.Between(1, 12), 0, DrawLineage(random_)});
    } else if (is_cell) {
      version.value = crdt::EncodeCell({random_.Between(1, 3), amount, random_.Below(2), 0});
      version.lineage = DrawCellLineage(random_);
    } else if (kind_ == Kind::kMap && random_.OneIn(5)) {
      version.expires_ms = random_.Between(2, 20);
    }
    if (random_.OneIn(5)) version.value.reset();
    return version;
  }

  bool ChangeRow() {
    Bytes owner = random_.Pick(std::vector<Bytes>{"", "", "", "F", "i5.old", "i50.new"});
    if (has_many_cells_ && owner.starts_with('i')) owner += std::to_string(random_.Below(12));
    const std::uint64_t field = has_many_cells_ ? 0 : random_.Below(3);
    const Bytes element = crdt::ElementOfName(kind_, std::to_string(field)) + owner;
    crdt::Row after;
    for (std::uint64_t versions = random_.Below(3); versions > 0; --versions) {
      after.versions.push_back(DrawVersion(!owner.empty(), owner == "F"));
    }
    // A field's timers are of the map's latest era, so they last as long as the map does.
    if (kind_ == Kind::kMap && owner.empty() && random_.OneIn(3)) {
      after.versions.push_back(
          {{}, DrawStamp(random_), Encode(DrawHeader(random_)), 0, {{UINT64_MAX}}, true});
    }
    const auto scan = [&](const ElementRange& range, const RowVisitor& visit) {
      for (auto at = rows_.lower_bound(range.from); at != rows_.end() && at->first < range.to;
           ++at) {
        if (!visit(at->first, at->second)) return;
      }
    };
    const bool follows = tally_.Replace(element, rows_[element], after, scan).has_value();
    rows_[element] = after;
    return follows;
  }

  Kind kind_;
  bool has_many_cells_;
  Random random_;
  crdt::Header header_;
  std::map<Bytes, crdt::Row> rows_;
  crdt::SeenVector seen_;
  std::uint64_t minted_ = 0;
  Tally tally_;
  std::optional<ScoreIndex> scores_;
};

TEST(TallyTest, FollowingChangesGivesWhatCountingAgainGives) {
  int followed = 0;
  for (std::uint64_t seed = 1; seed <= 4000; ++seed) {
    TalliedMap map(seed <= 2000 ? Kind::kMap : Kind::kSortedSet, seed);
    for (int step = 0; step < 30; ++step) {
      followed += map.Change() ? 1 : 0;
      ASSERT_NO_FATAL_FAILURE(map.ExpectExact()) << "seed " << seed << ", step " << step;
    }
  }
  EXPECT_GT(followed, 80'000) << "most changes need no count";
}

TEST(TallyTest, AFieldWithManyCellsIsFollowedExactlyToo) {
  for (std::uint64_t seed = 1; seed <= 100; ++seed) {
    TalliedMap map(Kind::kMap, seed, /*has_many_cells=*/true);
    for (int step = 0; step < 400; ++step) {
      map.Change();
      ASSERT_NO_FATAL_FAILURE(map.ExpectExact()) << "seed " << seed << ", step " << step;
    }
  }
}

// One counter, whose cells may have concurrent versions.
class TalliedCounter {
 public:
  explicit TalliedCounter(std::uint64_t seed) : random_(seed), tally_(Count(1)) {}

  // Returns whether the tally could follow.
  bool Change() {
    bool follows = true;
    if (random_.OneIn(6)) {
      header_ = DrawHeader(random_);
      follows = tally_.SetHeader({{}, {{{}, {}, Encode(header_), 0, {}, true}}});
    } else if (random_.OneIn(5)) {
      tally_.AdvanceTo(random_.Between(1, 22));
    } else {
      const Bytes owner = random_.OneIn(12) ? "F" : random_.OneIn(2) ? "i5." : "i50.";
      const Bytes element =
          crdt::CounterElement() + owner + (owner == "F" ? "" : std::to_string(random_.Below(3)));
      const crdt::Row after = DrawRow(owner == "F");
      follows = tally_.Replace(element, rows_[element], after);
      rows_[element] = after;
    }
    if (!follows) tally_ = Count(tally_.view().now_ms());
    return follows;
  }

  void ExpectExact() const {
    const KeyView view = ViewAt(tally_.view().now_ms());
    CounterValue value;
    for (const auto& [element, row] : rows_) value.Add(view, element, row);
    ASSERT_TRUE(tally_.HasValue());
    ASSERT_EQ(tally_.Value(), value.Value());
    ASSERT_EQ(tally_.ExtentOf().deadline_ms, Count(view.now_ms()).ExtentOf().deadline_ms);
  }

 private:
  KeyView ViewAt(std::uint64_t now_ms) const {
    KeyView view(crdt::Policy::kLww, now_ms);
    view.SetHeader(Kind::kCounter, header_);
    return view;
  }

  CounterTally Count(std::uint64_t now_ms) const {
    CounterTally tally(ViewAt(now_ms), Kind::kCounter);
    for (const auto& [element, row] : rows_) tally.Add(element, row);
    return tally;
  }

  crdt::Row DrawRow(bool is_fold) {
    crdt::Row row;
    for (std::uint64_t versions = random_.OneIn(8) ? 2 : 1; versions > 0; --versions) {
      const std::int64_t amount = static_cast<std::int64_t>(random_.Below(200)) - 100;
      crdt::Cell cell{
          random_.Between(1, 3), {amount, random_.Below(crdt::Amount::kOne)}, random_.Below(2), 1};
      if (random_.OneIn(8)) cell.ended = {1, 2, random_.Between(1, 20)};
      const crdt::Fold fold{9, 9, 9, amount, random_.Between(1, 12), 0, DrawLineage(random_)};
      row.versions.push_back({{kTallyActor, ++minted_},
                              DrawStamp(random_),
                              is_fold ? Encode(fold) : crdt::EncodeCell(cell),
                              0,
                              DrawCellLineage(random_)});
    }
    return row;
  }

  Random random_;
  crdt::Header header_;
  std::map<Bytes, crdt::Row> rows_;
  std::uint64_t minted_ = 0;
  CounterTally tally_;
};

TEST(TallyTest, ACounterThatFollowsChangesHasTheSumOfItsCells) {
  int followed = 0;
  for (std::uint64_t seed = 1; seed <= 4000; ++seed) {
    TalliedCounter counter(seed);
    for (int step = 0; step < 30; ++step) {
      followed += counter.Change() ? 1 : 0;
      ASSERT_NO_FATAL_FAILURE(counter.ExpectExact()) << "seed " << seed << ", step " << step;
    }
  }
  EXPECT_GT(followed, 80'000) << "most changes need no count";
}

}  // namespace
}  // namespace meridian::types
