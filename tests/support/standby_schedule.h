// A scenario with a home that begins in region 1, and may have standbys.

#pragma once

#include <gmock/gmock.h>

#include "api/home_report.h"
#include "sim/checkers/region_checker.h"
#include "sim/homes/home_census.h"
#include "support/home_clients.h"

namespace meridian::sim {

class StandbySchedule : public HomeClients {
 public:
  explicit StandbySchedule(topology::Survives survives = topology::Survives::kRegion,
                           std::uint16_t members = 3)
      : HomeClients(OptionsOf(survives, members)) {
    if (survives != topology::Survives::kUnset) AwaitWhole();
  }
  explicit StandbySchedule(const ClusterOptions& options) : HomeClients(options) {}

  static ProcessId In(std::uint16_t region) { return Scenario::Node(region, 2); }
  std::uint16_t Home() { return RegionOfHome(s.cluster()).value; }
  ProcessId Replica(std::uint16_t region, std::size_t place = 0) {
    return ReplicasOfHome(s.cluster(), {region}).at(place);
  }
  homelog::State StateOf(std::uint16_t region, std::size_t place = 0) {
    return StateOn(CopyOfHomeOn(s.cluster(), Replica(region, place)));
  }
  void AwaitThat(const std::function<bool()>& is_met) {
    for (int i = 0; i < 300; ++i) {
      if (is_met()) return;
      s.RunFor(std::chrono::milliseconds(200));
    }
    ADD_FAILURE() << "a minute has passed";
  }
  void AwaitWhole() {
    AwaitThat([&] { return !ComplaintOfStandbys(s.cluster()); });
    EXPECT_EQ(ComplaintOfStandbys(s.cluster()), std::nullopt);
  }

  static std::vector<ProcessId> ProcessesOf(std::uint16_t region) {
    return {Scenario::Node(region, 1), Scenario::Node(region, 2), Scenario::Node(region, 3),
            Scenario::Gateway(region)};
  }
  void Kill(std::uint16_t region) {
    for (const ProcessId process : ProcessesOf(region)) s.Crash(process);
  }
  void Revive(std::uint16_t region, bool is_wiped = false) {
    for (const ProcessId process : ProcessesOf(region)) {
      if (is_wiped && process.role == Role::kNode) s.LoseDisk(process);
      s.Restart(process);
    }
  }
  void Isolate(std::uint16_t region) {
    for (std::uint16_t other = 1; other <= 3; ++other) {
      if (other != region) s.CutRegions(region, other);
    }
  }
  // The order is repeated while its refusal may pass.
  api::ClientAnswer Order(std::uint16_t region, api::HomeOrder order, const std::string& to = {}) {
    api::ClientAnswer answer;
    AwaitThat([&] {
      answer = s.Ask(Replica(region), api::OrderHome{"queues", order, to});
      return answer.status != api::Status::kUnavailable;
    });
    return answer;
  }
  void Change(const std::function<void(topology::Placement&)>& change) {
    topology::Topology next = s.cluster().ring({1}).topology();
    ++next.epoch.value;
    change(next.placements.back());
    const api::ClientAnswer answer = s.Apply(In(1), next);
    EXPECT_EQ(answer.status, api::Status::kOk) << answer.message;
  }
  // One client increments `n` without a pause, and each reply has to be the next number.
  void CountFrom(ProcessId node) {
    if (!counts) return;
    const auto connection = std::make_shared<RedisConnection>(
        s.cluster(), node, RedisConnectionOptions{.has_usual_room = true, .spaces = {"jobs"}});
    connection->Send({{"INCR", "n"}}, [this, node, sent = s.now()](std::size_t,
                                                                   const Bytes& reply) {
      EXPECT_EQ(PlainReply(reply), std::to_string(++counted));
      longest_wait = std::max(longest_wait, s.now() - sent);
      s.cluster().queue().After(std::chrono::milliseconds(5), [this, node] { CountFrom(node); });
    });
  }
  void CountSomeMore() {
    AwaitThat([&, goal = counted + 5] { return counted >= goal; });
  }
  void StopCounting() {
    CountSomeMore();
    counts = false;
    AwaitWhole();
  }

  bool counts = true;
  std::size_t counted = 0;
  Duration longest_wait{};

 private:
  static ClusterOptions OptionsOf(topology::Survives survives, std::uint16_t members) {
    ClusterOptions options;
    options.topology = MakeTopology({.partition_bits = 4});
    AddHome(options.topology, {1});
    if (survives != topology::Survives::kUnset) AddStandbys(options.topology, members, survives);
    return options;
  }
};

}  // namespace meridian::sim
