// Simulates the sentinels of three regions, which probe each other with delays and skewed clocks.

#include "redis/sentinel/master_directory.h"

#include <gmock/gmock.h>

#include "base/random.h"

namespace meridian::redis {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

enum class SentinelPlant : std::uint8_t { kNothing, kPeersAlwaysSettled, kIgnoresSilence };

class SimulatedSentinels {
 public:
  struct Node {
    MasterDirectory directory{};
    Handicap handicap{};
    bool runs = true;
    Duration skew{};
    Instant probes_at{};
    std::map<std::string, std::pair<Instant, std::optional<NodeStanding>>> answers{};
    Instant sent_away_since = kNever;
  };

  explicit SimulatedSentinels(std::uint64_t seed = 1, SentinelPlant plant = SentinelPlant::kNothing)
      : random(seed), plant_(plant) {
    for (const DirectoryRegion& region : regions) {
      for (const std::string& node : region.nodes) Start(node);
    }
    RunFor(seconds(40));
    switches = 0;
  }

  void Start(const std::string& name) {
    nodes[name] = {.skew = milliseconds(random.Below(2000)),
                   .probes_at = now + milliseconds(random.Below(1000))};
    nodes[name].directory.SetSystem(regions, name);
  }
  void SetDrained(std::size_t region, bool is_drained) {
    regions[region].is_drained = is_drained;
    for (auto& [name, node] : nodes) node.directory.SetSystem(regions, name);
    for (const std::string& name : regions[region].nodes)
      nodes[name].handicap.is_uninvited = is_drained;
  }
  void RunFor(Duration time) {
    for (const Instant end = now + time; now < end; now += milliseconds(250)) {
      for (auto& [name, node] : nodes) {
        if (node.runs) Turn(name, node);
      }
    }
  }
  // Returns all that the running sentinels name, one after the other.
  std::string MasterOf(const std::string& master_name) const {
    std::set<std::string> named;
    for (const auto& [name, node] : nodes) {
      if (node.runs) named.insert(node.directory.Masters().at(master_name));
    }
    std::string all;
    for (const std::string& one : named) all += one;
    return all;
  }

  Random random;
  Instant now = Instant{} + seconds(100);
  std::vector<DirectoryRegion> regions{
      {"a", {"a1", "a2"}, {0, 1, 2}}, {"b", {"b1", "b2"}, {1, 2, 0}}, {"c", {"c1"}, {2, 0, 1}}};
  std::map<std::string, Node> nodes;
  std::size_t switches = 0;

 private:
  void Turn(const std::string& name, Node& node) {
    std::erase_if(node.answers, [&](const auto& one) {
      if (now >= one.second.first) node.directory.OnReport(one.first, one.second.second);
      return now >= one.second.first;
    });
    const MasterDirectory::Changes changes = node.directory.Decide(
        {now, WallTime{} + now.time_since_epoch() + node.skew}, node.handicap);
    switches += changes.switches.size();
    if (changes.sends_away_since != kNever) node.sent_away_since = changes.sends_away_since;
    if (now < node.probes_at) return;
    node.probes_at = now + seconds(1);
    for (const auto& [other, peer] : nodes) {
      if (other == name) continue;
      NodeStanding standing = peer.directory.standing();
      standing.is_settled |= plant_ == SentinelPlant::kPeersAlwaysSettled;
      if (peer.runs) {
        node.answers.try_emplace(other, now + milliseconds(random.Below(600)), standing);
      } else if (plant_ != SentinelPlant::kIgnoresSilence) {
        node.answers.try_emplace(other, now + seconds(2), std::nullopt);
      }
    }
  }

  const SentinelPlant plant_;
};

// Strikes and mends nodes, and returns the first promise that the sentinels break.
std::string BrokenBySentinels(std::uint64_t seed, SentinelPlant plant) {
  SimulatedSentinels s(seed, plant);
  const std::vector<std::string> victims = {"a1", "a2", "b1", "b2"};
  for (int round = 0; round < 6; ++round) {
    for (const std::string& name : victims) {
      SimulatedSentinels::Node& node = s.nodes[name];
      switch (s.random.Below(8)) {
        case 0: node.runs = false; break;
        case 1: node.runs = true; break;
        case 2: node.handicap.is_unable = true; break;
        case 3: node.handicap = {.lacks_home = s.random.OneIn(2)}; break;
        case 4: s.Start(name); break;
        default: break;
      }
    }
    // This is far from the moments at which nodes settle, which are 30 s after a round.
    s.RunFor(seconds(9));
    for (const auto& [name, unused] : s.nodes["c1"].directory.Masters()) {
      const auto master = s.nodes.find(s.MasterOf(name));
      if (master == s.nodes.end()) return "they disagree on " + name;
      if (!master->second.runs || master->second.handicap != Handicap{}) return "unfit: " + name;
    }
    s.RunFor(seconds(6));
  }
  for (auto& [name, node] : s.nodes) node.runs = true, node.handicap = {};
  s.RunFor(seconds(36));
  for (const auto& [name, node] : s.nodes) {
    if (s.MasterOf(name) != name) return "never named again: " + name;
  }
  return {};
}

TEST(MasterDirectoryTest, SeedsAgreeOnAFitMasterWithinNineSeconds) {
  for (std::uint64_t seed = 1; seed <= 40; ++seed)
    EXPECT_EQ(BrokenBySentinels(seed, SentinelPlant::kNothing), "") << seed;
}

TEST(MasterDirectoryTest, TheCheckerFindsItsPlantedBugs) {
  for (const SentinelPlant plant :
       {SentinelPlant::kPeersAlwaysSettled, SentinelPlant::kIgnoresSilence}) {
    std::string found;
    for (std::uint64_t seed = 1; seed <= 10 && found.empty(); ++seed)
      found = BrokenBySentinels(seed, plant);
    EXPECT_NE(found, "");
  }
}

TEST(MasterDirectoryTest, ARegionIsNamedAgainHalfAMinuteAfterItsDrain) {
  SimulatedSentinels s;
  const Instant drained = s.now;
  s.SetDrained(0, true);
  s.RunFor(milliseconds(250));
  EXPECT_EQ(s.MasterOf("a") + s.MasterOf("a2"), "b1b2");
  s.RunFor(seconds(60));
  s.SetDrained(0, false);
  s.RunFor(seconds(29));
  EXPECT_EQ(s.MasterOf("a"), "b1");
  s.RunFor(seconds(12));
  EXPECT_EQ(s.MasterOf("a") + s.MasterOf("b"), "a1b1");
  // The clients that b1 had long before stay.
  EXPECT_EQ(s.nodes["b1"].sent_away_since, drained - seconds(4));
}

TEST(MasterDirectoryTest, NeitherABriefNorACommonFaultMovesAnybody) {
  SimulatedSentinels s;
  s.nodes["a1"].handicap.is_unable = true;
  s.RunFor(seconds(1));
  s.nodes["a1"].handicap = {};
  for (const bool lacks_home : {true, false}) {
    s.RunFor(seconds(10));
    for (auto& [name, node] : s.nodes) {
      node.handicap.lacks_home = lacks_home;
      s.RunFor(milliseconds(250));
    }
  }
  s.RunFor(seconds(40));
  EXPECT_EQ(s.switches, 0U);
}

TEST(MasterDirectoryTest, AColdStartMovesNobodyOnceAllAreUp) {
  SimulatedSentinels s;
  for (auto& [name, node] : s.nodes) node.runs = false;
  for (const char* const name : {"c1", "b2", "b1", "a2", "a1"}) {
    s.Start(name);
    s.RunFor(milliseconds(1500));
  }
  s.RunFor(seconds(6));
  s.switches = 0;
  s.RunFor(seconds(40));
  EXPECT_EQ(s.switches, 0U);
  EXPECT_EQ(s.MasterOf("a"), "a1");
}

TEST(MasterDirectoryTest, TheFirstClientIsAnsweredBeforeAnyPeerWasAsked) {
  MasterDirectory directory;
  directory.SetSystem({{"a", {"a1"}, {0, 1}}, {"b", {"b1", "b2"}, {1, 0}}}, "b2");
  directory.Decide({}, {});
  EXPECT_EQ(directory.Masters().at("a") + directory.Masters().at("b"), "a1b1");
  directory.Decide({}, {.is_isolated = true});
  EXPECT_EQ(directory.Masters().at("a"), "b1");
}

TEST(MasterDirectoryTest, ANodeIsDisplacedOnlyWhileAFitterOneHasItsName) {
  SimulatedSentinels system;
  const MasterDirectory& a1 = system.nodes.at("a1").directory;
  EXPECT_FALSE(a1.IsDisplaced());
  system.SetDrained(0, true);
  system.RunFor(seconds(1));
  EXPECT_TRUE(a1.IsDisplaced());
  system.SetDrained(0, false);
  system.RunFor(seconds(5));
  ASSERT_EQ(system.MasterOf("a1"), "b1");
  EXPECT_FALSE(a1.IsDisplaced());
  for (auto& [name, node] : system.nodes) node.handicap.lacks_home = true;
  system.RunFor(seconds(10));
  EXPECT_FALSE(a1.IsDisplaced());
  system.nodes.at("a1").handicap.is_unable = true;
  system.RunFor(seconds(5));
  EXPECT_TRUE(a1.IsDisplaced());
}

}  // namespace
}  // namespace meridian::redis
