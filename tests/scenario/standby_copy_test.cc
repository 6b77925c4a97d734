// How long a home's copy to a new standby takes in simulated time, and what it sends.

#include "homelog/memory.h"
#include "support/standby_schedule.h"
#include "wan/messages/messages.h"

namespace meridian::sim {
namespace {

using std::chrono::milliseconds;

// Regions are 40 ms apart, and a client of the home writes all the time. Each has one replica, so
// that no pages are lost with a node that stands in for the new sequencer.
class StandbyCopy {
 public:
  StandbyCopy(Origin origin, std::uint64_t mbit, std::size_t rows, std::size_t value_bytes)
      : h_(OptionsOf(origin)) {
    for (std::size_t row = 0; row < rows;) {
      RedisWords words = {"MSET"};
      for (int i = 0; i < 500; ++i)
        words.insert(words.end(), {std::to_string(row++), Bytes(value_bytes, 'v')});
      EXPECT_EQ(h_.Say(h_.In(1), words), "OK");
    }
    SimNetwork& network = h_.s.cluster().network();
    const Duration near = std::chrono::microseconds(200);
    network.SetQuality({near, near}, {milliseconds(40), milliseconds(40)});
    network.SetRate(mbit * 125'000);
    network.Watch([this](const Message& message) { Note(message); });
    h_.CountFrom(h_.In(1));
    h_.Change([](topology::Placement& home) {
      home.replicas[{2}] = 1;
      home.survives = topology::Survives::kNode;
    });
    h_.AwaitThat([&] { return completed_ != kNever; });
    h_.StopCounting();
  }

  std::int64_t round_trips() const { return (completed_ - began_) / milliseconds(80); }

  std::size_t rows_sent = 0;
  std::size_t pages_sent_ahead = 0;  // The standby had not taken the page before.
  Duration longest_lag{};            // This is the age of the standby's last entry.

 private:
  static ClusterOptions OptionsOf(Origin origin) {
    ClusterOptions options;
    options.origin = origin;
    options.topology = MakeTopology({.partition_bits = 4, .regions = 2});
    AddHome(options.topology, {1});
    options.topology.placements.back().replicas = {{{1}, 1}};
    return options;
  }

  void Note(const Message& message) {
    const auto carried = UnpackIf<wan::RegionHomeLog>(message.body);
    if (!carried) return;
    const auto said = OrStop(DecodeVersioned<homelog::Message>(1, carried->body));
    if (const auto& page = said.append.page) {
      began_ = std::min(began_, h_.s.now());
      rows_sent += page->rows.size();
      pages_sent_ahead += page->from > cursor_ ? 1U : 0U;
    }
    if (said.from.copy.region == RegionId{1}) return void(home_ms_ = said.from.last_ms);
    cursor_ = said.from.cursor;
    if (said.from.last_ms != 0)
      longest_lag = std::max<Duration>(longest_lag, milliseconds(home_ms_ - said.from.last_ms));
    if (said.from.condition == homelog::Condition::kComplete)
      completed_ = std::min(completed_, h_.s.now());
  }

  StandbySchedule h_;
  Instant began_ = kNever;
  Instant completed_ = kNever;
  std::optional<Bytes> cursor_;
  std::uint64_t home_ms_ = 0;
};

// One page of 2,000 rows in each round trip would take 15 of them.
TEST(StandbyCopyTest, AStreamOfPagesTakesAThirdOfTheRoundTripsAndSendsEachRowOnce) {
  const StandbyCopy copy(Origin::kFinalized, 1000, 30'000, 10);
  EXPECT_LE(copy.round_trips(), 5);
  EXPECT_LT(copy.rows_sent, 30'100U);
  EXPECT_LT(copy.longest_lag, milliseconds(500));
}

// The values alone take 100 round trips.
TEST(StandbyCopyTest, ASlowLinkIsFilledAndTheLogKeepsUp) {
  const StandbyCopy copy(Origin::kFinalized, 4, 4000, 1000);
  EXPECT_LE(copy.round_trips(), 130);
  EXPECT_LT(copy.rows_sent, 4100U);
  EXPECT_LT(copy.longest_lag, homelog::kHeardFor);
}

}  // namespace
}  // namespace meridian::sim
