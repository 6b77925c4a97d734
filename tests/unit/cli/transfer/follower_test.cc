// Simulates an import that follows a busy source through faults, and checks each of its verdicts.

#include "cli/transfer/follower.h"

#include <gtest/gtest.h>

#include "base/random.h"
#include "unit/cli/transfer/fake_store.h"

namespace meridian::cli {
namespace {

enum class FollowBug : std::uint8_t {
  kNone,
  kHidesLostChanges,
  kHidesSwaps,
  kReportsLate,
  kAssumesConsent
};

class FollowWorld final : public ChangeWatch {
 public:
  FollowWorld(std::uint64_t seed, FollowBug bug)
      : random_(seed), bug_(bug), tracks_(seed % 4 != 0) {
    for (FakeStore* const store : {&source_, &target_}) {
      for (int i = 0; i < 20; ++i) Write(store->data[0]);
      store->before_command = [this] { return Tick(); };
    }
  }

  Result<bool> Start() override {
    changed_.clear();
    has_lost_ = false;
    return tracks_;
  }

  bool Collect(std::set<Bytes>& keys) override {
    Tick();
    if (bug_ != FollowBug::kReportsLate || random_.OneIn(3)) keys.merge(changed_);
    return !has_lost_ || bug_ == FollowBug::kHidesLostChanges;
  }

  // Returns what went wrong, or an empty text. Writers pause now and then, and at last for good.
  std::string Run() {
    const TransferClock clock = [this] { return Moment{now_, WallTime(now_.time_since_epoch())}; };
    Mirror mirror(source_, target_, {.databases = {{0, 0}, {1, 1}}, .mode = SyncMode::kReplace},
                  clock);
    Follower follower(mirror, *this, clock);
    for (int step = 0; step < 1000; ++step) {
      if (random_.OneIn(15) || step >= 150) is_busy_ = !is_busy_ && step < 150;
      static_cast<void>(follower.Step());
      const bool is_complete =
          follower.complete_until() > last_write_ && mirror.problem_count() == 0;
      const bool is_equal = source_.data == target_.data;
      // A scan that is under way has forgotten the problems of the last one.
      if (is_complete && (follower.IsIdle() || follower.IsCaughtUp()) && !is_equal)
        return "complete, but different";
      if (step >= 150 && is_complete && follower.IsCaughtUp()) return {};
      now_ += std::chrono::milliseconds(100);
    }
    return "never caught up";
  }

  // Without consent, the keys that the target began with must stay, and all others must be copied.
  std::string RunBesideForeignKeys() {
    FakeStore::Keys foreign;
    for (const char* const key : {"k1", "k2", "other"}) foreign[key] = {"set", {{"mine", ""}}};
    target_.data = {{0, foreign}, {1, foreign}};
    const TransferClock clock = [this] { return Moment{now_, WallTime(now_.time_since_epoch())}; };
    Mirror mirror(source_, target_,
                  {.databases = {{0, 0}, {1, 1}},
                   .mode = SyncMode::kReplace,
                   .has_consent = bug_ == FollowBug::kAssumesConsent},
                  clock);
    Follower follower(mirror, *this, clock);
    for (int step = 0; step < 1000; ++step) {
      is_busy_ = step < 100;
      static_cast<void>(follower.Step());
      auto wanted = source_.data;
      for (auto& [database, keys] : wanted) {
        for (const auto& [key, value] : foreign) {
          const auto held = target_.data[database].find(key);
          if (held == target_.data[database].end() || held->second != value)
            return "a foreign key was changed";
          keys[key] = value;
        }
      }
      if (!is_busy_ && wanted == target_.data) return {};
      now_ += std::chrono::milliseconds(100);
    }
    return "never caught up";
  }

 private:
  Bytes Write(FakeStore::Keys& keys) {
    static constexpr const char* kTypes[] = {"string", "hash", "set", "zset"};
    Bytes key = 'k' + std::to_string(random_.Below(10));
    if (random_.OneIn(6) && keys.erase(key) != 0) return key;
    FakeValue& value = keys[key];
    if (value.entries.empty() || random_.OneIn(8)) value = {kTypes[random_.Below(4)]};
    for (std::uint64_t left = random_.Between(1, 4); left > 0; --left) {
      const Bytes name = value.type == "string" ? "" : std::to_string(random_.Below(8));
      if (value.entries.size() > 1 && value.entries.erase(name) != 0) continue;
      value.entries[name] = value.type == "set" ? "" : std::to_string(random_.Below(100));
    }
    if (random_.OneIn(3))
      value.deadline_ms = random_.OneIn(2) ? -1 : std::int64_t{1} << random_.Between(40, 50);
    return key;
  }

  // Returns false if the next command is to fail.
  bool Tick() {
    now_ += std::chrono::milliseconds(1);
    if (!is_busy_ || !random_.OneIn(4)) return true;
    last_write_ = now_;
    changed_.insert(Write(source_.data[random_.OneIn(20) ? 1 : 0]));
    if (random_.OneIn(150)) has_lost_ = true;
    if (has_lost_) changed_.clear();
    if (random_.OneIn(200) && !source_.data[1].empty() && !source_.data[0].empty()) {
      std::swap(source_.data[0], source_.data[1]);
      if (bug_ != FollowBug::kHidesSwaps) source_.state.identity += '+';
    }
    return !random_.OneIn(300);
  }

  Random random_;
  FollowBug bug_;
  bool tracks_;
  FakeStore source_;
  FakeStore target_;
  Instant now_{std::chrono::hours(1)};
  Instant last_write_{};
  bool is_busy_ = true;
  std::set<Bytes> changed_;
  bool has_lost_ = false;
};

TEST(FollowerTest, IsCompleteOnlyIfTheStoresAreEqualAndAlwaysCatchesUp) {
  for (std::uint64_t seed = 1; seed <= 200; ++seed) {
    ASSERT_EQ(FollowWorld(seed, FollowBug::kNone).Run(), "") << "seed " << seed;
  }
}

TEST(FollowerTest, ChangesOnlyItsOwnKeysWithoutConsent) {
  for (std::uint64_t seed = 1; seed <= 100; ++seed) {
    ASSERT_EQ(FollowWorld(seed, FollowBug::kNone).RunBesideForeignKeys(), "") << "seed " << seed;
  }
  EXPECT_EQ(FollowWorld(1, FollowBug::kAssumesConsent).RunBesideForeignKeys(),
            "a foreign key was changed");
}

TEST(FollowerTest, TheCheckFindsPlantedBugs) {
  for (const FollowBug bug :
       {FollowBug::kHidesLostChanges, FollowBug::kHidesSwaps, FollowBug::kReportsLate}) {
    std::uint64_t seed = 1;
    while (seed <= 200 && FollowWorld(seed, bug).Run() != "complete, but different") ++seed;
    EXPECT_LE(seed, 200U) << static_cast<int>(bug);
  }
}

}  // namespace
}  // namespace meridian::cli
