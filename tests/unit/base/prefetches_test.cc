#include "base/prefetches.h"

#include <gmock/gmock.h>

#include <set>

#include "base/fail_stop.h"
#include "base/parked_work.h"
#include "support/memory_disk.h"

namespace meridian {
namespace {

using testing::ElementsAre;

// Only what has been fetched is cached.
class ColdDisk final : public Storage {
 public:
  using Visit = std::function<bool(const Entry&)>;

  Result<std::optional<Bytes>> Get(Column column, ByteView key) const override {
    cached.emplace(key);
    return rows.Get(column, key);
  }
  Result<std::vector<std::optional<Bytes>>> MultiGet(
      Column column, const std::vector<Bytes>& keys) const override {
    return rows.MultiGet(column, keys);
  }
  Result<Done> Scan(Column column, ByteView from, ByteView to, const Visit& visit) const override {
    return rows.Scan(column, from, to, [&](const Entry& entry) {
      cached.emplace(entry.key);
      return visit(entry);
    });
  }
  Result<Done> ScanBack(Column column, ByteView from, ByteView to,
                        const Visit& visit) const override {
    return rows.ScanBack(column, from, to, visit);
  }
  bool GetCached(Column column, ByteView key, std::optional<Bytes>& value) const override {
    return cached.contains(Bytes(key)) && rows.GetCached(column, key, value);
  }
  bool ScanCached(Column column, ByteView from, ByteView to, Direction direction,
                  const Visit& visit) const override {
    bool hits = true;
    rows.ScanCached(column, from, to, direction, [&](const Entry& entry) {
      hits = cached.contains(Bytes(entry.key));
      return hits && visit(entry);
    });
    return hits;
  }

  MemoryDisk rows;
  mutable std::set<Bytes> cached;
};

class PrefetchesTest : public testing::Test {
 protected:
  PrefetchesTest() { turn_.prefetches().SetClock(&now_); }

  // Ends the turn, and makes its prefetches.
  Output Fetch() {
    Output output = turn_.Take();
    for (const Prefetch& prefetch : output.prefetches) {
      for (const ReadAhead& read : prefetch.reads) OrStop(Skim(disk_, read));
      turn_.prefetches().End(prefetch.id);
    }
    return output;
  }
  Bytes Value(ByteView key) { return OrStop(turn_.Get(Column::kData, key)).value_or("absent"); }

  ColdDisk disk_;
  Turn turn_{{}, disk_};
  Moment now_;
  ReadGate gate_;
};

TEST_F(PrefetchesTest, ReadsThatDependOnEachOtherTakeARoundEachAndOnlyTheLastOneSends) {
  disk_.rows.Apply({{1}, {{Column::kData, "pointer", "milk"}, {Column::kData, "milk", "2 l"}}});
  const auto answer = [&] { turn_.Send({}, Value(Value("pointer"))); };
  for (int round = 0; round < 2; ++round) {
    EXPECT_FALSE(gate_.Try(turn_, answer));
    EXPECT_EQ(gate_.Wake(turn_, kNever), kNever);
    EXPECT_TRUE(Fetch().messages.empty());
    EXPECT_EQ(gate_.Wake(turn_, kNever), Instant{});
    EXPECT_TRUE(gate_.TakeWake(turn_));
    EXPECT_FALSE(gate_.TakeWake(turn_));
  }
  EXPECT_TRUE(gate_.Try(turn_, answer));
  const Output output = Fetch();
  EXPECT_EQ(output.messages.at(0).message.body, "2 l");
  EXPECT_FALSE(output.was_allowed_to_block);
}

TEST_F(PrefetchesTest, ALongScanTakesFewRoundsAndSeesTheWritesOfItsTurn) {
  for (int i = 10'000; i < 20'000; ++i) {
    disk_.rows.Apply({{1}, {{Column::kData, std::to_string(i), "v"}}});
  }
  std::size_t rows = 0;
  const auto count = [&] {
    rows = 0;
    OrStop(turn_.Scan(Column::kData, "", "", [&](const Entry&) { return ++rows != 0; }));
  };
  int rounds = 0;
  for (; !gate_.Try(turn_, count, 32); ++rounds) Fetch();
  EXPECT_EQ(rounds, 5);
  turn_.Erase(Column::kData, "12345");
  EXPECT_TRUE(gate_.Try(turn_, count));
  EXPECT_EQ(rows, 9999U);
}

TEST_F(PrefetchesTest, WorkWaitsForTheDiskInTheEndIfTheCacheKeepsNothing) {
  disk_.rows.Apply({{1}, {{Column::kData, "milk", "2 l"}}});
  Bytes value;
  std::uint32_t rounds = 0;
  for (; !gate_.Try(turn_, [&] { value = Value("milk"); }); ++rounds) {
    Fetch();
    disk_.cached.clear();
  }
  EXPECT_EQ(rounds, ReadGate::kRoundsMax);
  EXPECT_EQ(value, "2 l");
  EXPECT_TRUE(Fetch().was_allowed_to_block);
}

TEST_F(PrefetchesTest, ManyLatePrefetchesAreOverloadAndAFewAreNot) {
  Prefetches& prefetches = turn_.prefetches();
  for (int i = 0; i < 31; ++i) prefetches.Order({{Column::kData, "k"}});
  now_.monotonic += std::chrono::seconds(10);
  const std::uint64_t last = prefetches.Order({{Column::kData, "k"}});
  EXPECT_FALSE(prefetches.IsOverloaded());
  now_.monotonic += std::chrono::milliseconds(250);
  EXPECT_TRUE(prefetches.IsOverloaded());
  prefetches.Cancel(last);
  EXPECT_FALSE(prefetches.IsOverloaded());
  EXPECT_EQ(Fetch().prefetches.size(), 31U);
}

TEST_F(PrefetchesTest, ParkedWorkKeepsItsOrderWithinALane) {
  ParkedWork<int> parked;
  ReadGate other;
  EXPECT_FALSE(gate_.Try(turn_, [&] { Value("milk"); }));
  EXPECT_FALSE(other.Try(turn_, [&] { Value("tea"); }));
  parked.Park(7, {1, gate_, 10});
  parked.Park(8, {2, other, 20});
  parked.Park(7, {3, {}, 30});
  const auto work = [](const std::vector<ParkedWork<int>::Item>& items) {
    std::vector<int> all(items.size());
    std::ranges::transform(items, all.begin(), &ParkedWork<int>::Item::work);
    return all;
  };
  EXPECT_THAT(work(parked.TakeReady({gate_.id(), 99})), ElementsAre(1, 3));
  EXPECT_EQ(parked.bytes(), 20U);
  EXPECT_THAT(work(parked.TakeLanesWith([](int one) { return one == 2; })), ElementsAre(2));
  EXPECT_TRUE(parked.empty());
}

}  // namespace
}  // namespace meridian
