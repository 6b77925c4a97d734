// Counters with many ids: that their kept sums give what their rows would, in listings and WATCH,
// and that a delete reaches every id that is left.

#include "api/pages.h"
#include "base/random.h"
#include "support/many_keys.h"

namespace meridian::sim {
namespace {

class CountersWithIds : public ManyKeys {
 public:
  using Counts = std::map<Bytes, std::int64_t>;

  static ClusterOptions OptionsWith(std::size_t small_rows) {
    ClusterOptions options = QuietOptions(3);
    options.summaries.small_rows = small_rows;
    options.catch_up_interval = std::chrono::seconds(1);
    return options;
  }
  explicit CountersWithIds(std::size_t small_rows) : ManyKeys(OptionsWith(small_rows)) {}

  // Adds 1 so many times, each with a new id.
  void Increase(const Bytes& counter, std::size_t times) {
    while (times != 0) {
      api::Batch batch;
      for (; times != 0 && batch.commands.size() < 100; --times) {
        const Bytes id =
            std::to_string(NowMs(1) / 1000) + '.' + std::to_string(++ids_ * 7919 % 100'003);
        batch.commands.push_back(api::EncodeCommand(api::Increment{On(counter), 1, id, 1, 1}));
      }
      ASSERT_EQ(s.Ask(NodeOf(1), batch).values.size(), batch.commands.size());
    }
  }

  Counts Listed(ProcessId node, std::uint32_t limit, bool reverse) {
    Counts counts;
    api::List list{On(), crdt::Kind::kMap, {}, {}, {}, limit, reverse};
    do {
      auto page = OrStop(Decode<api::ElementPage>(s.Ask(node, api::KeyCommand(list)).values.at(0)));
      for (const api::ListedElement& field : page.elements) {
        const std::int64_t base = field.values.empty() ? 0 : std::stol(field.values.front());
        EXPECT_TRUE(counts.emplace(field.name, base + field.count.value_or(0)).second);
      }
      list.after = std::move(page.next);
    } while (!list.after.empty());
    return counts;
  }

  // Deletes as an HTTP client does. Without an element, the whole key of that kind goes.
  void Clear(ProcessId node, crdt::Kind kind, const Bytes& element = {}) {
    api::Clear clear{On(element), kind};
    do {
      const api::ClientAnswer answer = s.Ask(node, api::KeyCommand(api::WriteCommand(clear)));
      clear.after = OrStop(Decode<api::Cleared>(answer.values.at(0))).next;
    } while (!clear.after.empty());
  }

  // Returns whether a transaction runs if this happens after its WATCH.
  bool SurvivesWatch(const std::function<void()>& meanwhile) {
    const auto connection =
        std::make_shared<RedisConnection>(s.cluster(), NodeOf(1), RedisConnectionOptions{true});
    const auto last = std::make_shared<Bytes>();
    const auto send = [&](const std::vector<RedisWords>& commands) {
      connection->Send(commands, [last](std::size_t, const Bytes& reply) { *last = reply; });
      s.RunFor(std::chrono::milliseconds(500));
    };
    send({{"WATCH", "k"}});
    EXPECT_EQ(*last, "+OK\r\n");
    meanwhile();
    send({{"MULTI"}, {"EXISTS", "k"}, {"EXEC"}});
    EXPECT_THAT(*last, testing::StartsWith("*"));
    return PlainReply(*last) != "nil";
  }

  void DropSums() {
    for (const ProcessId node : s.cluster().nodes()) {
      const_cast<local::CounterSums&>(s.cluster().ring_node(node).replica().sums())
          .OnRepair(crdt::StorageKey({{1}, {2}, "k", crdt::LifeElement(crdt::Kind::kCounter)}));
    }
  }
  void DropSummaries() {
    for (const ProcessId node : s.cluster().nodes()) {
      const_cast<local::Replica&>(s.cluster().ring_node(node).replica())
          .summaries()
          .OnRepair(crdt::StorageKey({{1}, {2}, "k", crdt::LifeElement(crdt::Kind::kMap)}));
    }
  }

 private:
  std::size_t ids_ = 0;
};

// One node misses some writes, and must not take its own sums for the truth until it has them.
TEST(CounterIdsTest, ListingsShowEverySumInBothDirectionsAndOnALaggingNode) {
  for (std::uint64_t seed = 1; seed <= 4; ++seed) {
    Random random(seed);
    CountersWithIds map(seed);
    CountersWithIds::Counts expected;
    const ProcessId lagging = Scenario::Node(1, 3);
    for (int step = 0; step < 30; ++step) {
      SCOPED_TRACE(testing::Message() << "seed " << seed << ", step " << step);
      const Bytes field(1 + random.Below(2), static_cast<char>('a' + random.Below(3)));
      if (random.OneIn(4)) {
        const bool sets = random.OneIn(2);
        map.Say(1, sets ? "HSET k " + field + " 1000" : "HDEL k " + field);
        sets ? void(expected[field] = 1000) : void(expected.erase(field));
      } else {
        const std::size_t times = random.Between(1, 40);
        if (random.OneIn(2)) map.s.Cut(Scenario::Node(1, 1), lagging);
        map.Increase(crdt::FieldElement(field), times);
        map.s.Heal();
        expected[field] += static_cast<std::int64_t>(times);
      }
      for (const bool reverse : {false, true}) {
        for (const ProcessId node : {lagging, Scenario::Node(1, 1)}) {
          const auto limit = static_cast<std::uint32_t>(random.Between(1, 12));
          ASSERT_EQ(map.Listed(node, limit, reverse), expected);
        }
      }
      std::string all;
      for (const auto& [name, count] : expected) {
        all += (all.empty() ? "" : " ") + name + ' ' + std::to_string(count);
      }
      ASSERT_EQ(map.Say(1, "HGETALL k"), all);
    }
  }
}

// The new ids lie between the deleted ones, and the node that deletes may have missed some.
TEST(CounterIdsTest, EveryDeleteReachesAllIdsThatCameSinceTheLastOne) {
  for (std::uint64_t seed = 1; seed <= 8; ++seed) {
    Random random(seed);
    CountersWithIds key(seed / 2);
    const bool is_map = seed % 2 == 0;
    const crdt::Kind kind = is_map ? crdt::Kind::kMap : crdt::Kind::kCounter;
    const Bytes counter = is_map ? crdt::FieldElement("f") : crdt::CounterElement();
    const std::string get = is_map ? "HGET k f" : "GET k";
    const ProcessId lagging = Scenario::Node(1, 3);
    for (int step = 0; step < 30; ++step) {
      SCOPED_TRACE(testing::Message() << "seed " << seed << ", step " << step);
      const std::size_t times = random.Between(1, step == 0 || random.OneIn(5) ? 80 : 5);
      if (random.OneIn(2)) key.s.Cut(Scenario::Node(1, 1), lagging);
      key.Increase(counter, times);
      key.s.Heal();
      const ProcessId node = random.OneIn(2) ? lagging : Scenario::Node(1, 1);
      if (random.OneIn(2)) {
        ASSERT_EQ(key.Say(1, is_map ? "HINCRBY k f 1" : "INCR k"), std::to_string(times + 1));
      }
      switch (random.Below(5)) {
        case 0: key.Clear(node, kind); break;
        case 1: key.Clear(node, kind, is_map ? counter : Bytes()); break;
        case 2: key.Say(1, is_map ? "HSET k f 7, HDEL k f" : "SET k 7, GETDEL k"); break;
        case 3: key.Say(1, is_map ? "HDEL k f" : "DEL k"); break;
        default: key.Say(1, "DEL k");
      }
      ASSERT_EQ(key.Say(1, get), "nil");
      ASSERT_EQ(key.Say(1, is_map ? "HLEN k" : "EXISTS k"), "0");
    }
  }
}

TEST(CounterIdsTest, ADeleteDoesNotReadTheIdsThatWereDeletedBefore) {
  for (const bool is_map : {false, true}) {
    CountersWithIds key(32);
    const Bytes counter = is_map ? crdt::FieldElement("f") : crdt::CounterElement();
    const crdt::Kind kind = is_map ? crdt::Kind::kMap : crdt::Kind::kCounter;
    const std::vector<std::function<void()>> deletes = {
        [&] { key.Say(1, is_map ? "HDEL k f, HLEN k" : "DEL k"); },
        [&] { key.Clear(key.NodeOf(1), kind, is_map ? counter : Bytes()); },
        [&] { key.Say(1, "DEL k"); },
        [&] { key.Clear(key.NodeOf(1), kind); },
    };
    key.Increase(counter, 6000);
    for (int round = 0; round < 3; ++round) {
      for (std::size_t way = 0; way < deletes.size(); ++way) {
        const std::uint64_t rows = key.RowsReadBy([&] {
          key.Increase(counter, 3);
          deletes[way]();
          EXPECT_EQ(key.Say(1, is_map ? "HGET k f" : "GET k"), "nil");
        });
        // The first page of a whole map has 1,000 rows, from each of two replicas.
        const std::uint64_t most = is_map && way == 3 ? 3000 : 1000;
        EXPECT_TRUE(round == 0 || rows < most) << is_map << ' ' << way << ": " << rows;
      }
    }
  }
}

// A mark that has missed an increment makes each node count the map again.
TEST(CounterIdsTest, AMapIsCountedAgainWithoutItsDeletedIds) {
  CountersWithIds map(32);
  const Bytes field = crdt::FieldElement("f");
  map.Increase(field, 6000);
  map.Say(1, "HDEL k f, HSET k a 1 z 1");
  for (int round = 0; round < 3; ++round) {
    const std::uint64_t rows = map.RowsReadBy([&] {
      map.DropSummaries();
      map.Increase(field, 3);
      EXPECT_EQ(map.Say(1, "HLEN k"), "3");
      map.Say(1, "HDEL k f");
      EXPECT_EQ(map.Say(1, "HLEN k"), "2");
      EXPECT_EQ(map.Say(1, "HGETALL k"), "a 1 z 1");
    });
    EXPECT_TRUE(round == 0 || rows < 1000) << rows;
  }
}

TEST(CounterIdsTest, AListingReadsOnePageOfAFieldsIds) {
  constexpr std::int64_t ids = 4000;
  CountersWithIds map(32);
  map.Say(1, "HSET k a 1 m 1 z 1");
  map.Increase(crdt::FieldElement("m"), ids);
  const CountersWithIds::Counts expected{{"a", 1}, {"m", ids + 1}, {"z", 1}};
  for (const bool reverse : {false, true}) {
    const auto list = [&] { EXPECT_EQ(map.Listed(map.NodeOf(1), 100, reverse), expected); };
    EXPECT_LT(map.RowsReadBy(list), 400U);
  }
}

TEST(CounterIdsTest, KeysAreListedAndCountedWithoutTheIdsOfADeletedCounter) {
  CountersWithIds counter(32);
  counter.Increase(crdt::CounterElement(), 4000);
  const auto expect = [&](const std::string& keys, const std::string& count) {
    EXPECT_EQ(counter.Say(1, "KEYS *"), keys);
    EXPECT_EQ(counter.Say(1, "DBSIZE"), count);
  };
  counter.Say(1, "DEL k");
  for (int i = 0; i < 3; ++i) expect("", "0");
  counter.s.RunFor(std::chrono::seconds(3));
  EXPECT_LT(counter.RowsReadBy([&] { expect("", "0"); }), 800U);
  counter.Say(1, "INCR k");
  counter.Say(1, "EXPIRE k 2");
  EXPECT_LT(counter.RowsReadBy([&] { expect("k", "1"); }), 1500U);
  counter.s.RunFor(std::chrono::seconds(3));
  expect("", "0");
}

TEST(CounterIdsTest, WatchSeesEveryChangeAndNothingElse) {
  CountersWithIds counter(32);
  const Bytes own = crdt::CounterElement();
  counter.Increase(own, 100);
  EXPECT_TRUE(counter.SurvivesWatch([] {}));
  EXPECT_TRUE(counter.SurvivesWatch([&] { counter.DropSums(); }));
  EXPECT_FALSE(counter.SurvivesWatch([&] { counter.Increase(own, 1); }));
  const auto survives = [&](const std::string& commands) {
    return counter.SurvivesWatch([&] { counter.Say(1, commands); });
  };
  EXPECT_TRUE(survives("GET k"));
  EXPECT_FALSE(survives("INCR k, DECR k"));
  EXPECT_FALSE(survives("EXPIRE k 1000"));
  EXPECT_FALSE(survives("DEL k"));
  EXPECT_TRUE(counter.SurvivesWatch([&] { counter.DropSums(); }));
  EXPECT_FALSE(counter.SurvivesWatch([&] {
    counter.Increase(own, 1);
    counter.Say(1, "DEL k");
  }));
  counter.Increase(own, 1);
  counter.Say(1, "EXPIRE k 5");
  EXPECT_FALSE(counter.SurvivesWatch([&] { counter.s.RunFor(std::chrono::seconds(6)); }));
}

}  // namespace
}  // namespace meridian::sim
