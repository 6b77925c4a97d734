// A GatewayNode in the hands of a test: us-east's first gateway; nodes and other regions are
// played.
//
//     Report(1, {{KeyPartition, Seen(kA, 1, 5)}});  Report(2, ...);   two of three nodes: ready
//     FromGateway(At(1s), Gateway(kEu), wan::HeldDots{...});
//     Sent<wan::Batch>(last)                                          what the last turn sent

#pragma once

#include <gtest/gtest.h>

#include <map>
#include <memory>
#include <nlohmann/json.hpp>
#include <set>

#include "api/answer.h"
#include "api/command.h"
#include "support/three_regions.h"
#include "wan/gateway.h"

namespace meridian::test {

class GatewayFixture : public ::testing::Test {
 protected:
  explicit GatewayFixture(std::uint32_t gateways = 1)
      : topology(ThreeRegions(3, gateways)), ring(topology, Gateway(kUs)) {
    Restart(At(0s));
  }

  // A new process, which knows nothing but what is in force.
  void Restart(Moment now) {
    wan::GatewayOptions options;
    options.topology = topology;
    options.self = Gateway(kUs);
    options.boot_id = ++boot_id;
    gateway = std::make_unique<wan::GatewayNode>(std::move(options), log);
    gateway->Start(now);
    reports.clear();
    FromNode(now, Node(1), local::ViewTold{topology::FirstView(topology, {})});
  }

  void FromNode(Moment now, ProcessId from, const local::RingMessage& message) {
    gateway->Receive(now, {from, Gateway(kUs), local::Pack(message)});
    last = gateway->TakeOutput();
  }
  void FromGateway(Moment now, ProcessId from, const wan::WanMessage& message) {
    gateway->Receive(now, {from, Gateway(kUs), wan::Pack(message)});
    last = gateway->TakeOutput();
  }
  void Tick(Moment now) {
    gateway->Tick(now);
    last = gateway->TakeOutput();
  }
  // A node's full report, as after a start of this process.
  void Report(Moment now, std::uint32_t node, std::vector<crdt::PartitionSeen> seen,
              std::vector<std::uint32_t> sharing = {1}) {
    const std::uint64_t number = ++reports[node];
    FromNode(now, Node(node), local::SeenReport{1, 0, number, std::move(sharing), std::move(seen)});
  }
  // Every node has seen this of partition 0.
  void AllReport(Moment now, const crdt::SeenVector& seen) {
    for (std::uint32_t node = 1; node <= 3; ++node) Report(now, node, {{kPartition, seen}});
  }
  // The region says that it holds this of us-east's rows.
  void TellHeld(Moment now, RegionId region, const crdt::SeenVector& held,
                std::vector<RegionId> origins = {kUs}) {
    wan::HeldDots held_dots{std::move(origins), {}};
    if (!held.empty()) held_dots.partitions = {{kPartition, held}};
    FromGateway(now, Gateway(region), held_dots);
  }
  crdt::RowUpdate Row(std::uint64_t sequence, Actor actor = kA) {
    return Written(KeyIn(ring, 0, static_cast<int>(sequence)), {actor, sequence});
  }

  api::ClientAnswer Ask(Moment now, const api::Command& command) {
    gateway->Serve(now, {{1}, api::EncodeCommand(command)});
    return *api::DecodeAnswer(gateway->TakeOutput().replies.at(0).body);
  }
  nlohmann::json StatusPage(Moment now) {
    return nlohmann::json::parse(Ask(now, api::GetStatus{}).values.at(0));
  }

  // Of one type, those to this region or process.
  template <class T>
  std::vector<T> SentTo(RegionId region) {
    std::vector<T> found;
    for (auto& [to, message] : Sent<T>(last)) {
      if (to.region == region) found.push_back(std::move(message));
    }
    return found;
  }

  static constexpr crdt::PartitionKey kPartition{kEverywhere, {0}};
  topology::Topology topology;
  topology::Ring ring;
  MemoryLog log;
  std::uint64_t boot_id = 100;
  std::unique_ptr<wan::GatewayNode> gateway;
  std::map<std::uint32_t, std::uint64_t> reports;
  Output last;
};

}  // namespace meridian::test
