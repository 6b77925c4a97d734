// Kills, deletes, expiry and topology changes while pages come. The other seeds have too few rows
// for long streams. MERIDIAN_SIM_SEEDS says how many are run, and MERIDIAN_REFILL_FIRST_SEED from
// where.

#include <cstdlib>

#include <gmock/gmock.h>

#include "sim/faults/disk_plan.h"
#include "support/used_store.h"

namespace meridian::sim {
namespace {

class RefillStorm {
 public:
  RefillStorm(std::uint64_t seed, Plant plant)
      : random_(HashOf("refill", seed)),
        store_(DrawOptions(plant), {kRows, 100, static_cast<std::uint16_t>(1 + seed % 4)}) {}

  // Returns what the checkers have found.
  std::string Run() {
    FallBehind();
    const Duration one_way = Millis(5, 150);
    const double loss = random_.OneIn(3) ? 0.03 : 0;
    s_.cluster().network().SetQuality({Millis(0, 0), Millis(1, 3), loss / 3, loss},
                                      {one_way, one_way + Millis(0, 40), loss, loss});
    s_.cluster().network().SetRate(random_.Between(20'000, 200'000));
    store_.AwaitPages(random_.Between(1, 5000), std::chrono::seconds(6));
    for (int step = 0; step < 5; ++step) {
      Change(5, random_.OneIn(3) ? 2 : 1);
      Disturb();
      s_.RunFor(Millis(0, 600));
      if (std::string fault = s_.UnlikeTwin(); !fault.empty()) return fault;
    }
    store_.SetLink(one_way, 0);
    Pause(false);
    return store_.Fault();
  }

 private:
  static constexpr std::size_t kRows = 160;

  Duration Millis(std::uint64_t least, std::uint64_t most) {
    return std::chrono::milliseconds(random_.Between(least, most));
  }

  ClusterOptions DrawOptions(Plant plant) {
    const std::uint32_t nodes = random_.Pick(std::vector<std::uint32_t>{1, 3, 3, 4});
    const std::uint32_t copies = std::min(nodes, 3U);
    ClusterOptions options =
        UsedStore::OptionsOf({nodes, 1, random_.OneIn(3) ? 2U : 1U, copies, 4,
                              static_cast<std::uint16_t>(random_.OneIn(4) ? 3 : 2), copies});
    options.plant = plant;
    options.page_bytes = random_.Between(200, 1500);
    if (random_.OneIn(3)) DrawColdCaches(random_.Fork(), options);
    return options;
  }

  // Some of the keys are new, so that a tombstone may be all that differs.
  void Change(std::uint64_t count, std::uint16_t region = 1) {
    for (; count > 0; --count) {
      const api::OnKey on{"last", store_.KeyOf(random_.Below(kRows * 3 / 2)), {}};
      const std::uint64_t expires_in_ms = random_.OneIn(3) ? random_.Between(1, 20'000) : 0;
      if (!random_.OneIn(3))
        s_.Ask(Scenario::Node(region, 1), api::Put{on, "changed", {}, expires_in_ms});
      if (random_.OneIn(2)) s_.Ask(Scenario::Node(region, 1), api::Delete{on, {}});
    }
  }

  void FallBehind() {
    const std::uint64_t way = random_.Below(4);
    if (way == 0) return store_.Wipe();
    way == 1 ? store_.Cut() : store_.CallAway();
    if (way != 3) store_.Write(random_.Below(kRows), kRows);
    Change(random_.Between(1, 40));
    Change(random_.Below(10), 2);
    if (way != 1) store_.Collect();
    Change(random_.Below(10));
    store_.Heal();
  }

  void Disturb() {
    const std::uint64_t kind = random_.Below(8);
    if (kind < 3) {
      const ProcessId victim =
          random_.Pick(kind == 0 ? s_.cluster().gateways() : s_.cluster().nodes());
      s_.Crash(victim);
      s_.RunFor(Millis(0, random_.OneIn(4) ? 15'000 : 1000));
      s_.Restart(victim);
    } else if (kind == 3) {
      // It may be refused while another change is under way.
      topology::Topology next = store_.NextTopology();
      next.regions[random_.Below(2)].nodes.back().weight = random_.OneIn(2) ? 20 : 300;
      s_.Apply(Scenario::Node(1, 1), next);
    } else if (kind == 4) {
      Pause(random_.OneIn(2));
    }
  }

  void Pause(bool is_paused) {
    for (int tries = 0; tries < 60 && store_.NextTopology().links.empty() == is_paused; ++tries) {
      topology::Topology next = store_.NextTopology();
      next.links.assign(is_paused ? 1 : 0, {{1}, {2}, 0, true});
      s_.Apply(Scenario::Node(1, 1), next);
      s_.RunFor(std::chrono::seconds(1));
    }
  }

  Random random_;
  UsedStore store_;
  Scenario& s_ = store_.s;
};

std::uint64_t NumberFromEnvironment(const char* name, std::uint64_t otherwise) {
  const char* const text = std::getenv(name);
  return text == nullptr ? otherwise : std::strtoull(text, nullptr, 10);
}

TEST(RefillSwarmTest, NothingIsLostOrComesBack) {
  const std::uint64_t first = NumberFromEnvironment("MERIDIAN_REFILL_FIRST_SEED", 1);
  const std::uint64_t end = first + NumberFromEnvironment("MERIDIAN_SIM_SEEDS", 30);
  for (std::uint64_t seed = first; seed < end; ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    EXPECT_EQ(RefillStorm(seed, Plant::kNothing).Run(), "");
  }
}

// A node writes by itself just as the system is taken for quiet.
TEST(RefillSwarmTest, ALateWriteIsAwaited) {
  for (const std::uint64_t seed : {3156U, 4288U})
    EXPECT_EQ(RefillStorm(seed, Plant::kNothing).Run(), "");
}

void ExpectFoundInARefill(Plant plant, const std::string& finding) {
  for (std::uint64_t seed = 1; seed <= 50; ++seed) {
    if (RefillStorm(seed, plant).Run().find(finding) != std::string::npos) return;
  }
  ADD_FAILURE() << "no seed finds it";
}

TEST(PlantedBugsOfPagesTest, SkippingAChangedLeafIsFound) {
  ExpectFoundInARefill(Plant::kSkipChangedLeaves, "resurrected: ");
}

// Region 1 deletes a value that only region 3 has, by a client's context. Region 2 returns first,
// and is then sent the value.
std::string DeleteAheadOfItsValue(Plant plant) {
  ClusterOptions options = UsedStore::OptionsOf({1, 1, 1, 1, 4, 3, 1});
  options.plant = plant;
  UsedStore store(options, {.count = 100, .partitions = 1});
  Scenario& s = store.s;
  s.CutRegions(1, 3);
  store.CallAway();
  store.Apply(*topology::WithAway(s.cluster().ring({1}).topology(), "r3", true));
  const Bytes key = store.KeyOf(100);
  const Bytes context = s.Put(Scenario::Node(3, 1), key, "deleted", {"last"}).context;
  EXPECT_EQ(s.Delete(Scenario::Node(1, 1), key, {"last", context}).status, api::Status::kOk);
  store.Write(0, 1);
  store.Write(0, 1);
  store.Collect();
  store.Heal();
  s.CutRegions(1, 3);
  s.CutRegions(2, 3);
  s.RunFor(std::chrono::seconds(40));
  s.Heal();
  for (int step = 0; step < 200; ++step) {
    s.RunFor(std::chrono::milliseconds(50));
    if (std::string fault = s.UnlikeTwin(); !fault.empty()) return fault;
  }
  return store.Fault();
}

TEST(PlantedBugsOfPagesTest, SkippingATombstoneIsFound) {
  EXPECT_EQ(DeleteAheadOfItsValue(Plant::kNothing), "");
  EXPECT_THAT(DeleteAheadOfItsValue(Plant::kSkipTombstones), testing::HasSubstr("resurrected: "));
}

TEST(PlantedBugsOfPagesTest, AGapBetweenPagesIsFound) {
  ExpectFoundInARefill(Plant::kSpliceStreams, "vanished: ");
}

}  // namespace
}  // namespace meridian::sim
