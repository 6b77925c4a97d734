#include "local/admin/record_set.h"

#include "base/random.h"
#include "unit/local/admin/admin_fixture.h"

namespace meridian::local {
namespace {

TEST(RecordSetTest, FullCopiesConvergeBySmallPullsAndSurviveARestart) {
  for (std::uint64_t seed = 1; seed <= 10; ++seed) {
    Random random(seed);
    LocalNode node(1);
    std::array<RecordSet, 2> sets{RecordSet("event", 50), RecordSet("event", 50)};
    RecordSet::Records model;
    for (int i = 0; i < 300; ++i) {
      const Bytes key = std::to_string(random.Between(100, 250));
      const Bytes value = std::to_string(random.Between(0, 9));
      sets[random.Between(0, 1)].Merge(key, value);
      model[key] = std::max(model[key], value);
      if (random.OneIn(20)) sets[0].Save(node.turn);
    }
    while (model.size() > 50) model.erase(model.begin());
    for (std::size_t i = 0; i < 100 && sets[0].digest() != sets[1].digest(); ++i) {
      RecordSet& puller = sets[i % 2];
      const auto answer = sets[1 - i % 2].Differing(puller.buckets(), random.Between(0, 255), 20);
      EXPECT_LT(answer.size(), 10U);
      for (const auto& [key, value] : answer) puller.Merge(key, value);
    }
    sets[0].Save(node.turn);
    node.End();
    RecordSet restarted("event", SIZE_MAX);
    restarted.Load(node.disk);
    EXPECT_EQ(restarted.records(), model) << seed;
    EXPECT_EQ(sets[1].records(), model) << seed;
    EXPECT_TRUE(restarted.Differing(sets[1].buckets(), 0, SIZE_MAX).empty()) << seed;
  }
}

}  // namespace
}  // namespace meridian::local
