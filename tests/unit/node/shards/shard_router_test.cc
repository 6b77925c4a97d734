#include "node/shards/shard_router.h"

#include <gmock/gmock.h>

#include "api/admin_event.h"
#include "api/backup.h"
#include "api/home_backup.h"
#include "api/request_rules.h"
#include "sim/world/sim_topology.h"

namespace meridian::node {
namespace {

using testing::ElementsAre;

// The home is in partition 3, and so in the last of four shards.
topology::Ring RingOfFourShards() {
  topology::Topology topology = sim::MakeTopology({.partition_bits = 4, .regions = 1, .shards = 4});
  sim::AddHome(topology, {1});
  return {topology, NodeProcess({1}, {1})};
}

class ShardRouterTest : public testing::Test {
 protected:
  struct Asked {
    unsigned shard;
    std::shared_ptr<api::Exchange> exchange;
    ShardRouter::Answered answered;
  };

  // Returns the shards that are asked.
  std::vector<unsigned> Submit(const std::shared_ptr<api::Exchange>& exchange) {
    asked_.clear();
    answer_.reset();
    router_.Submit(map_, exchange, [this](Bytes body) { answer_ = std::move(body); });
    std::vector<unsigned> shards;
    shards.reserve(asked_.size());
    for (const Asked& one : asked_) shards.push_back(one.shard);
    return shards;
  }
  std::vector<unsigned> Submit(const api::Command& command) {
    return Submit(api::ExchangeOf(command));
  }
  static Bytes KeyIn(unsigned shard) {
    for (int number = 0;; ++number) {
      Bytes key = std::to_string(number);
      if (PartitionOf(meridian::TokenOf(NamespaceId{1}, key), 4).value % 4 == shard) return key;
    }
  }
  static api::KeyCommand PutIn(unsigned shard) { return api::Put{{.key = KeyIn(shard)}}; }
  static api::KeyCommand GetIn(unsigned shard) { return api::Get{{.key = KeyIn(shard)}}; }

  const ShardMap map_{RingOfFourShards()};
  std::vector<Asked> asked_;
  std::optional<Bytes> answer_;
  ShardRouter router_{[this](unsigned shard, auto exchange, ShardRouter::Answered answered) {
    asked_.push_back({shard, std::move(exchange), std::move(answered)});
  }};
};

TEST_F(ShardRouterTest, ACommandGoesToTheShardOfItsPartition) {
  for (unsigned shard = 0; shard < 4; ++shard) {
    EXPECT_THAT(Submit(PutIn(shard)), ElementsAre(shard));
    EXPECT_EQ(asked_[0].exchange->shard, shard);
    EXPECT_THAT(Submit(api::GetCopy{"default", KeyIn(shard)}), ElementsAre(shard));
    EXPECT_THAT(Submit(api::Transact{{"jobs", KeyIn(shard)}}), ElementsAre(3));
  }
  EXPECT_THAT(Submit(api::OrderHome{"queues"}), ElementsAre(3));
  EXPECT_THAT(Submit(api::SettlePops{7, true, 2}), ElementsAre(2));
  EXPECT_THAT(Submit(api::Get{{"unknown", "key"}}), ElementsAre(0));
  EXPECT_THAT(Submit(api::ListKeys{}), ElementsAre(0));
}

TEST_F(ShardRouterTest, TheRefusalOfOneShardFailsOnlyItsOwnSteps) {
  const auto whole = std::make_shared<api::Exchange>();
  std::array<api::KeyCommand, 3> commands = {PutIn(2), PutIn(1), PutIn(2)};
  std::array<api::ClientAnswer, 3> answers;
  std::array<Bytes, 3> bodies;
  for (std::size_t i = 0; i < commands.size(); ++i)
    whole->steps.push_back({&commands.at(i), &answers.at(i), &bodies.at(i)});
  ASSERT_THAT(Submit(whole), ElementsAre(2, 1));
  EXPECT_THAT(asked_[0].exchange->steps,
              ElementsAre(testing::Field(&api::Step::command, &commands.front()),
                          testing::Field(&api::Step::command, &commands.back())));
  asked_[0].answered(api::EncodeAnswer(Refused(api::Status::kOverloaded, "later")));
  EXPECT_FALSE(answer_);
  asked_[1].answered({});
  EXPECT_EQ(answer_, Bytes());
  EXPECT_EQ(StatusOf(whole->steps[0]), api::Status::kOverloaded);
  EXPECT_EQ(StatusOf(whole->steps[1]), api::Status::kOk);
  EXPECT_EQ(StatusOf(whole->steps[2]), api::Status::kOverloaded);
}

TEST_F(ShardRouterTest, ABatchIsAnsweredInItsOrder) {
  api::Batch batch;
  for (const api::KeyCommand& command : {PutIn(3), GetIn(1), PutIn(2), GetIn(0), PutIn(1)})
    batch.commands.push_back(api::EncodeKeyCommand(command));
  batch.commands.emplace_back("damaged");
  ASSERT_THAT(Submit(batch), ElementsAre(1, 2, 3));
  const Bytes refusal = api::EncodeAnswer(Refused(api::Status::kOverloaded, "later"));
  asked_[0].answered(api::EncodeAnswer({.values = {"b", "d", "e", "f"}}));
  asked_[1].answered(refusal);
  asked_[2].answered(api::EncodeAnswer({.values = {"a"}}));
  EXPECT_THAT(api::DecodeAnswer(answer_.value_or(""))->values,
              ElementsAre("a", "b", refusal, "d", "e", "f"));
}

TEST_F(ShardRouterTest, AnActionOnAllShardsIsLoggedOnceAndFailsWithAnyOfThem) {
  ASSERT_THAT(Submit(api::WithCaller({}, api::AdmitClients{})), ElementsAre(0, 1, 2, 3));
  for (const Asked& one : asked_) {
    const auto& command = std::get<api::AdminCommand>(one.exchange->command);
    EXPECT_EQ(std::holds_alternative<api::AdmitClients>(command), one.shard != 0);
    one.answered(api::EncodeAnswer(one.shard == 2 ? Refused(api::Status::kUnavailable, "no")
                                                  : api::ClientAnswer()));
  }
  EXPECT_EQ(api::StatusIn(answer_.value_or("")), api::Status::kUnavailable);
}

TEST_F(ShardRouterTest, AllPiecesOfAPageFollowTheFirst) {
  const Bytes page = Encode(api::BackupPage{.partition = {{1}, {6}}});
  EXPECT_THAT(Submit(api::WithCaller({}, api::RestoreBackup{1, 0, page, false})), ElementsAre(2));
  EXPECT_THAT(Submit(api::RestoreBackup{1, page.size(), "\x01\x01", true}), ElementsAre(2));
  EXPECT_THAT(Submit(api::RestoreBackup{1, 0, "", true}), ElementsAre(0));
  EXPECT_THAT(Submit(api::ReadRootedBackup{{{{1}, {5}}}}), ElementsAre(1));
  const auto step = [](api::HomeBackupStep::Kind kind) {
    return api::RestoreHome{{1, 0, Encode(api::HomeBackupStep{kind, {NamespaceId{4}}}), true}};
  };
  EXPECT_THAT(Submit(step(api::HomeBackupStep::Kind::kAwait)), ElementsAre(0, 1, 2, 3));
  EXPECT_THAT(Submit(step(api::HomeBackupStep::Kind::kBegin)), ElementsAre(0));
}

}  // namespace
}  // namespace meridian::node
