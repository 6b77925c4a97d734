// Who keeps a copy by the feed of changes has what the store has, or is told to begin again.

#include <gmock/gmock.h>

#include "api/pages.h"
#include "base/fail_stop.h"
#include "support/changing_ring.h"

namespace meridian::sim {
namespace {

using api::Status;
using std::chrono::seconds;

class ChangeFeedTest : public ChangingRing {
 protected:
  ChangeFeedTest() : ChangingRing({3, 1, 1, 2, 4, 2}) {
    Write("before", "the feed");
    Change(WithFeed({1, 2, 3}, 2));
    EXPECT_EQ(RunUntilComplete(), "");
  }
  topology::Topology WithFeed(const std::vector<std::uint32_t>& nodes, std::uint64_t epoch) {
    topology::Topology next = With(nodes, epoch);
    next.namespaces[1].changes_s = 3600;
    return next;
  }
  // An empty value deletes.
  void Write(const Bytes& key, const Bytes& value, ProcessId at = Scenario::Node(1, 1)) {
    ASSERT_EQ(
        (value.empty() ? s.Delete(at, key, {"last"}) : s.Put(at, key, value, {"last"})).status,
        Status::kOk);
    value.empty() ? void(written.erase(key)) : void(written[key] = value);
  }
  Status Follow(std::uint32_t node = 1, std::uint32_t wait_ms = 0) {
    for (bool has_more = true; has_more;) {
      const api::ClientAnswer answer =
          s.Ask(Scenario::Node(1, node), api::ReadChanges{"last", cursor, false, wait_ms}, 9000);
      if (answer.status != Status::kOk) return answer.status;
      const auto page = OrStop(Decode<api::ChangePage>(answer.values[0]));
      for (std::size_t i = 0; i < page.rows.size(); ++i) {
        const api::ClientAnswer read = OrStop(api::DecodeAnswer(answer.values[i + 1]));
        if (read.status > Status::kNotFound) return read.status;
        read.values.empty() ? void(mirror.erase(page.rows[i].key))
                            : void(mirror[page.rows[i].key] = read.values[0]);
      }
      cursor = page.next;
      has_more = page.has_more;
    }
    return Status::kOk;
  }
  void ExpectMirrored(std::uint32_t node = 1) {
    EXPECT_EQ(Follow(node), Status::kOk);
    EXPECT_EQ(mirror, written);
  }
  void Replace(std::uint32_t node) {
    s.Crash(Scenario::Node(1, node));
    s.LoseDisk(Scenario::Node(1, node));
    s.Restart(Scenario::Node(1, node));
    s.RunFor(seconds(15));
  }

  std::map<Bytes, Bytes> written, mirror;
  Bytes cursor;
};

TEST_F(ChangeFeedTest, ItBeginsWithAllThatIsThereAndWaitsForOtherRegions) {
  for (int i = 0; i < 300; ++i) Write(Key(i), "v");
  ExpectMirrored();
  Write("far", "away", Scenario::Node(2, 1));
  EXPECT_EQ(Follow(2, 5000), Status::kOk);
  s.RunFor(seconds(1));
  ExpectMirrored(3);
}

TEST_F(ChangeFeedTest, ItMissesNothingThroughCrashesALostDiskAndAChangeOfTheRing) {
  ExpectMirrored();
  s.Crash(Scenario::Node(1, 2));
  for (int i = 0; i < 30; ++i) Write(Key(i), "first");
  s.Restart(Scenario::Node(1, 2));
  s.RunFor(seconds(2));
  ExpectMirrored(2);
  Write(Key(0), "");
  s.RunFor(seconds(20));  // the delete is collected
  Replace(3);
  ExpectMirrored(3);
  s.Join(Scenario::Node(1, 4), WithFeed({1, 3, 4}, 3));
  Change(WithFeed({1, 3, 4}, 3));
  for (int i = 0; i < 30; ++i) Write(Key(i), i % 2 == 0 ? "second" : "");
  ASSERT_EQ(RunUntilComplete(), "");
  ExpectMirrored(4);
}

TEST_F(ChangeFeedTest, ACursorThatMayHaveMissedSomethingIsRefused) {
  ExpectMirrored();
  Write("before", "");
  for (std::uint32_t node = 1; node <= 3; ++node)
    s.StepClock(Scenario::Node(1, node), std::chrono::hours(2));
  s.RunFor(seconds(3));
  EXPECT_EQ(Follow(), Status::kGone);
  cursor.clear();
  mirror.clear();
  ExpectMirrored();
  Replace(2);
  Replace(3);
  EXPECT_EQ(Follow(), Status::kGone);
}

}  // namespace
}  // namespace meridian::sim
