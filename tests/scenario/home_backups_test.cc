// Written schedules for the backup and the restore of a home, on whole nodes and gateways.

#include <gmock/gmock.h>

#include "api/home_backup.h"
#include "base/hash.h"
#include "support/standby_schedule.h"

namespace meridian::sim {
namespace {

class BackupSchedule : public StandbySchedule {
 public:
  static constexpr int kAccounts = 2100;  // They need a second page.
  using Snapshot = std::vector<api::HomeRow>;

  explicit BackupSchedule(topology::Survives survives)
      : StandbySchedule(survives),
        space_(s.cluster().ring({1}).topology().FindNamespace("jobs")->id) {}

  void Fill() {
    RedisWords words{"MSET"};
    for (int i = 0; i < kAccounts; ++i) words.insert(words.end(), {std::to_string(i), "10"});
    EXPECT_EQ(Say(In(1), words), "OK");
  }
  // Each transfer is listed, so a snapshot has to have as many entries as it counts.
  void TransferFrom(ProcessId node) {
    if (!counts) return;
    const auto connection = std::make_shared<RedisConnection>(
        s.cluster(), node, RedisConnectionOptions{.has_usual_room = true, .spaces = {"jobs"}});
    const auto account = [&] { return std::to_string(dice_.Below(kAccounts)); };
    const char* const script =
        "redis.call('DECR', KEYS[1]) redis.call('INCR', KEYS[2]) "
        "redis.call('RPUSH', 'journal', string.rep('x', 200)) "
        "return redis.call('INCR', 'transfers')";
    connection->Send({{"EVAL", script, "2", account(), account()}},
                     [this, node](std::size_t, const Bytes& reply) {
                       if (reply.starts_with(':'))
                         counted = std::max<std::size_t>(counted, std::stoul(PlainReply(reply)));
                       s.cluster().queue().After(std::chrono::milliseconds(2),
                                                 [this, node] { TransferFrom(node); });
                     });
  }
  // Returns the sum of the accounts, and how many transfers are not listed.
  std::string Audit(ProcessId node) {
    return Say(
        node,
        {"EVAL",
         "local sum = 0 for i = 0, ARGV[1] - 1 do sum = sum + (redis.call('GET', i) or 0) end "
         "return sum .. ' ' .. (redis.call('GET', 'transfers') or 0) - "
         "#redis.call('LRANGE', 'journal', 0, -1)",
         "0", std::to_string(kAccounts)});
  }

  Result<api::HomeBackupResult> Send(const api::HomeBackupStep& step) {
    const Bytes encoded = Encode(step);
    api::ClientAnswer answer;
    for (int tries = 0; tries < 4; ++tries) {
      answer = s.Ask(asked, api::RestoreHome{{HashOf(encoded), 0, encoded, true}});
      if (answer.status == api::Status::kOk)
        return Decode<api::HomeBackupResult>(answer.values.at(0));
    }
    return Fail(ErrorCode::kIo, answer.message);
  }
  api::AskHome Asker() {
    return [this](const api::HomeBackupStep& step) {
      sent.push_back(step);
      s.RunFor(std::chrono::milliseconds(30));
      if (before_step) before_step(step);
      return Send(step);
    };
  }
  Result<Snapshot> BackUp() {
    Snapshot all;
    const auto end = api::ReadHomeSnapshot(Asker(), space_, [&](Snapshot rows) -> Result<Done> {
      if (sent.back().reading.place || !drops_changes)
        all.insert(all.end(), rows.begin(), rows.end());
      return Done{};
    });
    if (!end) return end.failure();
    saved_at = end->at;
    return all;
  }
  api::HomeRestore Restorer() {
    const topology::Topology& topology = s.cluster().ring(asked.region).topology();
    return {Asker(), {space_}, {topology.PartitionOfHome(topology.placements.back().id), 4}};
  }
  std::string Restore(const Snapshot& rows, bool replaces) {
    api::HomeRestore restore = Restorer();
    if (const auto look = restore.Look(); !look) return look.error().message;
    Result<Done> done = restore.Begin(dice_.Below(1000) + 1, replaces);
    if (done) done = restore.Write(rows);
    if (done) done = restore.End();
    return done ? "done" : done.error().message;
  }
  void StopTransfers() {
    counts = false;
    s.RunFor(std::chrono::seconds(1));
  }

  ProcessId asked = In(1);
  std::function<void(const api::HomeBackupStep&)> before_step;
  std::vector<api::HomeBackupStep> sent;
  bool drops_changes = false;
  api::LogEnd saved_at;

 private:
  const NamespaceId space_;
  Random dice_{7};
};

constexpr const char* kSoundAccounts = "21000 0";

TEST(HomeBackupsTest, ASnapshotUnderLoadIsOneMomentAndOneWithoutTheChangedRowsIsNot) {
  for (const auto survives : {topology::Survives::kUnset, topology::Survives::kRegion}) {
    BackupSchedule h(survives);
    h.Fill();
    for (int i = 0; i < 4; ++i) h.TransferFrom(h.In(1));
    h.CountSomeMore();
    if (survives != topology::Survives::kUnset) h.asked = h.In(2);
    const std::size_t before = h.counted;
    const auto whole = h.BackUp();
    ASSERT_TRUE(whole) << whole.error().message;
    EXPECT_EQ(h.saved_at.index != 0, survives != topology::Survives::kUnset);
    h.drops_changes = true;
    h.before_step = [&](const api::HomeBackupStep&) { h.CountSomeMore(); };
    const auto torn = h.BackUp();
    h.before_step = nullptr;
    h.StopTransfers();
    EXPECT_THAT(h.Restore(*whole, false), testing::HasSubstr("jobs has keys"));
    EXPECT_EQ(h.Say(h.In(1), {"GET", "transfers"}), std::to_string(h.counted));

    EXPECT_EQ(h.Say(h.In(1), {"SET", "later", "1"}), "OK");
    ASSERT_EQ(h.Restore(*whole, true), "done");
    EXPECT_EQ(h.Audit(h.In(3)), kSoundAccounts);
    const std::size_t kept = std::stoul(h.Say(h.In(1), {"GET", "transfers"}));
    EXPECT_GT(kept, before);
    EXPECT_LT(kept, h.counted);
    EXPECT_EQ(h.Say(h.In(1), {"EXISTS", "later"}), "0");
    EXPECT_EQ(h.Say(h.In(1), {"DBSIZE"}), std::to_string(h.kAccounts + 2));
    if (survives != topology::Survives::kUnset) h.AwaitWhole();

    ASSERT_EQ(h.Restore(*torn, true), "done");
    EXPECT_NE(h.Audit(h.In(1)), kSoundAccounts);
  }
}

TEST(HomeBackupsTest, ABackupBeginsAgainAtAnotherSequencer) {
  BackupSchedule h(topology::Survives::kUnset);
  h.Fill();
  h.asked = h.Replica(1, 2);
  h.TransferFrom(h.asked);
  h.before_step = [&](const api::HomeBackupStep&) {
    if (h.sent.size() == 2) h.s.Crash(h.Replica(1, 0));
  };
  const auto broken = h.BackUp();
  ASSERT_FALSE(broken);
  EXPECT_EQ(broken.error().code, ErrorCode::kOverloaded) << broken.error().message;
  const auto whole = h.BackUp();
  h.StopTransfers();
  ASSERT_EQ(h.Restore(whole.value(), true), "done");
  EXPECT_EQ(h.Audit(h.asked), kSoundAccounts);
}

TEST(HomeBackupsTest, ClientsWaitForARestoreWhichOutlastsAFailoverAndLateSteps) {
  BackupSchedule h(topology::Survives::kRegion);
  h.Fill();
  h.asked = h.In(2);
  const auto whole = h.BackUp();
  EXPECT_EQ(h.Say(h.In(1), {"SET", "0", "wrong"}), "OK");
  bool has_failed_over = false;
  h.before_step = [&](const api::HomeBackupStep& step) {
    if (step.kind != api::HomeBackupStep::Kind::kWrite) return;
    const HomeClients::Sent read = h.Begin(h.In(3), {{"GET", "0"}});
    if (!std::exchange(has_failed_over, true)) h.Kill(1);
    EXPECT_THAT(h.Await(read), testing::HasSubstr("'jobs' is closed"));
  };
  ASSERT_EQ(h.Restore(whole.value(), true), "done");
  EXPECT_EQ(h.Say(h.In(3), {"GET", "0"}), "10");

  EXPECT_EQ(h.Say(h.In(2), {"MSET", "0", "5", "1", "15"}), "OK");
  for (const api::HomeBackupStep& late : h.sent) EXPECT_TRUE(h.Send(late));
  EXPECT_EQ(h.Say(h.In(2), {"GET", "0"}), "5");
  EXPECT_EQ(h.Audit(h.In(2)), kSoundAccounts);
}

TEST(HomeBackupsTest, ARestoreThatHasStoppedIsNotBackedUpAndYieldsToTheNext) {
  BackupSchedule h(topology::Survives::kUnset);
  h.Fill();
  const auto whole = h.BackUp();
  api::HomeRestore stopped = h.Restorer();
  ASSERT_TRUE(stopped.Look() && stopped.Begin(1, true) && stopped.Write(whole.value()));
  EXPECT_THAT(h.BackUp().error().message, testing::HasSubstr("is being restored"));
  ASSERT_EQ(h.Restore(*whole, false), "done");
  EXPECT_THAT(stopped.End().error().message, testing::HasSubstr("another restore"));
  EXPECT_EQ(h.Audit(h.In(2)), kSoundAccounts);
}

TEST(HomeBackupsTest, AHomeThatWasRestoredAloneOutranksAnOldCopyThatReturns) {
  BackupSchedule h(topology::Survives::kRegion);
  h.Fill();
  const auto whole = h.BackUp();
  // The old copy is of a generation that the backup does not know.
  h.Kill(1);
  h.Kill(2);
  h.s.RunFor(std::chrono::seconds(7));
  ASSERT_EQ(h.Order(3, api::HomeOrder::kForce).status, api::Status::kOk);
  h.Kill(3);
  h.Revive(1, true);
  h.Revive(2, true);
  h.s.RunFor(std::chrono::seconds(3));
  for (std::uint16_t region = 1; region <= 2; ++region) {
    for (std::uint32_t node = 1; node <= 3; ++node)
      h.s.Ask(Scenario::Node(region, node), api::AdmitClients{});
  }
  ASSERT_EQ(h.Order(1, api::HomeOrder::kForce).status, api::Status::kOk);
  ASSERT_EQ(h.Restore(whole.value(), false), "done");
  ASSERT_EQ(h.Order(1, api::HomeOrder::kOutrank).status, api::Status::kOk);
  EXPECT_EQ(h.Say(h.In(1), {"SET", "since", "1"}), "OK");
  h.Revive(3);
  h.AwaitWhole();
  EXPECT_EQ(h.Say(h.In(3), {"GET", "since"}), "1");
  EXPECT_EQ(h.Audit(h.In(3)), kSoundAccounts);
}

TEST(AwaitedHomeTest, ItStaysClosedUntilItIsRestoredWhicheverRegionWasTold) {
  BackupSchedule h(topology::Survives::kRegion);
  ASSERT_EQ(h.Say(h.In(1), {"SET", "lock", "first"}), "OK");
  const BackupSchedule::Snapshot saved = h.BackUp().value();
  for (std::uint16_t region = 1; region <= 3; ++region) h.Kill(region);
  h.s.RunFor(std::chrono::seconds(2));
  h.Revive(3, true);
  h.s.RunFor(std::chrono::seconds(3));
  for (std::size_t place = 0; place < 3; ++place) {
    h.asked = h.Replica(3, place);
    ASSERT_TRUE(h.Send({api::HomeBackupStep::Kind::kAwait, h.sent.back().spaces}));
  }
  h.Kill(3);
  for (std::uint16_t region = 1; region <= 3; ++region) h.Revive(region, region != 3);
  h.AwaitWhole();
  EXPECT_THAT(h.Say(h.In(2), {"SETNX", "lock", "second"}), testing::HasSubstr("'jobs' is closed"));
  EXPECT_THAT(h.s.Status(h.Replica(1)), testing::HasSubstr("keeps jobs closed"));
  EXPECT_EQ(h.Restore(saved, false), "done");
  EXPECT_EQ(h.Say(h.In(2), {"SETNX", "lock", "second"}), "0");
  EXPECT_THAT(h.s.Status(h.Replica(1)), testing::HasSubstr(R"("problems":{})"));
}

TEST(AwaitedHomeTest, ItsClientsAreRefusedAtTheFirstTryAndForCertain) {
  BackupSchedule h(topology::Survives::kUnset);
  for (std::size_t place = 0; place < 3; ++place) {
    h.asked = h.Replica(1, place);
    ASSERT_TRUE(
        h.Send({api::HomeBackupStep::Kind::kAwait, {h.s.topology().FindNamespace("jobs")->id}}));
  }
  h.s.RunFor(std::chrono::seconds(2));
  h.Keep<local::HomeRequest>();
  for (const ProcessId node : {h.Replica(1, 2), h.In(2)}) {
    EXPECT_THAT(h.Say(node, {"INCR", "n"}),
                testing::AllOf(testing::HasSubstr("ERR namespace 'jobs' is closed"),
                               testing::Not(testing::HasSubstr("perhaps"))));
  }
  EXPECT_EQ(std::ranges::count(h.kept, h.In(2), &Message::from), 1);
  EXPECT_THAT(h.Say(h.In(2), {"GET", "n"}), testing::HasSubstr("being restored from a backup"));
}

TEST(AwaitedHomeTest, StatusTellsAtOnceThatItIsClosedAndUntilItsRestoreHasEnded) {
  BackupSchedule h(topology::Survives::kUnset);
  h.s.RunFor(std::chrono::seconds(2));
  h.asked = h.Replica(1);
  ASSERT_TRUE(
      h.Send({api::HomeBackupStep::Kind::kAwait, {h.s.topology().FindNamespace("jobs")->id}}));
  h.s.RunFor(std::chrono::milliseconds(200));
  const auto is_closed = [&] {
    return h.s.Status(h.asked).find("keeps jobs closed") != Bytes::npos;
  };
  h.before_step = [&](const api::HomeBackupStep&) { EXPECT_TRUE(is_closed()); };
  EXPECT_EQ(h.Restore({}, false), "done");
  EXPECT_FALSE(is_closed());
}

TEST(AwaitedHomeTest, OneWithoutALogOpensWhenItIsGivenUp) {
  BackupSchedule h(topology::Survives::kUnset);
  h.asked = h.Replica(1);
  ASSERT_TRUE(
      h.Send({api::HomeBackupStep::Kind::kAwait, {h.s.topology().FindNamespace("jobs")->id}}));
  EXPECT_THAT(h.Say(h.In(1), {"INCR", "n"}), testing::HasSubstr("'jobs' is closed"));
  EXPECT_EQ(h.Restore({}, false), "done");
  EXPECT_EQ(h.Say(h.In(1), {"INCR", "n"}), "1");
}

}  // namespace
}  // namespace meridian::sim
