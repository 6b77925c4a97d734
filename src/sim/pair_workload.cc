#include "sim/pair_workload.h"

#include <algorithm>

#include "sim/checkers/redis_model.h"
#include "sim/checkers/redis_rest_checker.h"
#include "sim/world/redis_connection.h"

namespace meridian::sim {
namespace {

constexpr int kLooksForASetup = 12;
constexpr Duration kBetweenLooksForASetup = std::chrono::milliseconds(250);

}  // namespace

void PairWorkload::Start() {
  for (const topology::Region& region : cluster_.topology().regions) regions_.push_back(region.id);
  is_on_ = regions_.size() > 1;
  Race();
}

void PairWorkload::Transact(RegionId region, const Bytes& key, ByteView commands,
                            Described described) {
  const ProcessId node = NodeProcess(region, random_.Pick(cluster_.ring(region).region().nodes).id);
  if (!HasSequencers(cluster_, node)) return;
  const std::vector<RedisWords> reads = ReadsOfKey(key);
  std::vector<RedisWords> all = {{"MULTI"}};
  for (const auto& part : {reads, CommandsOf(commands, key), reads}) {
    all.insert(all.end(), part.begin(), part.end());
  }
  all.push_back({"EXEC"});
  const auto on_reply = [last = all.size() - 1, count = reads.size(),
                         described = std::move(described)](std::size_t i, const Bytes& reply) {
    if (i != last || !reply.starts_with('*')) return;
    const std::vector<Bytes> replies = ElementsOfReply(reply);
    if (std::ranges::any_of(replies, IsRefusal)) return;
    described(DescribeKey(std::span(replies).first(count)),
              DescribeKey(std::span(replies).last(count)));
  };
  std::make_shared<RedisConnection>(cluster_, node, RedisConnectionOptions{true})
      ->Send(all, on_reply);
}

void PairWorkload::Race() {
  if (!is_on_) return;
  cluster_.queue().After(std::chrono::milliseconds(random_.Between(200, 900)), [this] { Race(); });
  random_.Shuffle(regions_);
  const std::span<const ConcurrentPair> pairs = ConcurrentPairs();
  const ConcurrentPair& pair = pairs[random_.Below(pairs.size())];
  const auto is_behind = [&](ProcessId node) {
    if (!cluster_.at(node).up()) return false;
    const topology::Ring& ring = cluster_.ring_node(node).ring();
    return pair.needs && !ring.Supports(*pair.needs);
  };
  if (std::ranges::any_of(cluster_.nodes(), is_behind)) return;
  PairRace& race =
      races_.emplace_back(PairRace{&pair, "pair-" + std::to_string(races_.size()) + '.'});
  Transact(
      regions_[0], race.key, race.pair->setup,
      [this, &race, first = regions_[0], second = regions_[1]](const auto&, const auto& after) {
        race.set_up = after;
        AwaitSetup(race, first, second, kLooksForASetup);
      });
}

void PairWorkload::AwaitSetup(PairRace& race, RegionId first, RegionId second, int tries) {
  cluster_.queue().After(kBetweenLooksForASetup, [=, this, &race] {
    if (!is_on_ || tries == 0) return;
    Transact(second, race.key, {}, [=, this, &race](const std::string& shown, const auto&) {
      if (!is_on_) return;
      if (shown != race.set_up) return AwaitSetup(race, first, second, tries - 1);
      cluster_.Delay(race.key, cluster_.now() + std::chrono::milliseconds(random_.Between(0, 400)));
      const auto note = [&race](const std::string& before, const auto&) {
        race.before.push_back(before);
      };
      Transact(first, race.key, race.pair->first, note);
      Transact(second, race.key, race.pair->second, note);
    });
  });
}

std::size_t PairWorkload::Check(Violations& violations) {
  const auto outcomes = std::make_shared<std::map<const PairRace*, std::string>>();
  for (const PairRace& race : races_) {
    if (!race.WasConcurrent()) continue;
    Transact(
        random_.Pick(regions_), race.key, {},
        [outcomes, &race](const std::string& shown, const auto&) { (*outcomes)[&race] = shown; });
  }
  cluster_.RunFor(std::chrono::seconds(2));
  for (const PairRace& race : races_) {
    if (outcomes->contains(&race)) CheckPair(race, outcomes->at(&race), violations);
  }
  return outcomes->size();
}

}  // namespace meridian::sim
