// The successions of a region's nodes, and the messages between them, without anything else.
//
//     ViewChangeRing ring(3);                         nodes 1 to 3 of SmallTopology(3)
//     ring.Apply(1, file, 2);                        an operator at node 1
//     ring.Run();                                     until nothing is under way
//     ring.Pass(1s);
//     ring.answers[1]                                 what the operator was told
//
// What a node writes is durable at the end of its turn.

#pragma once

#include <deque>
#include <map>
#include <memory>
#include <optional>

#include "local/membership/view_change.h"
#include "support/local_node.h"
#include "support/memory_disk.h"
#include "topology/topology_writer.h"

namespace meridian::test {

struct LinesLog final : Log {
  void Write(Severity, std::string line) override { lines.push_back(std::move(line)); }
  std::vector<std::string> lines;
};

struct ViewChangeRing {
  struct Member {
    MemoryDisk disk;
    std::unique_ptr<topology::Ring> ring;
    std::unique_ptr<Turn> turn;
    std::unique_ptr<local::ViewChange> view_change;
    bool up = false;
  };

  explicit ViewChangeRing(std::uint32_t nodes) : file(WithNodes(nodes, 1)) {
    for (std::uint32_t number = 1; number <= nodes; ++number) Start(number, file);
  }

  // The topology with so many nodes, as epoch `epoch`.
  static topology::Topology WithNodes(std::uint32_t nodes, std::uint64_t epoch) {
    topology::Topology topology = local::SmallTopology(nodes);
    topology.epoch = {epoch};
    topology.partition_bits = 4;  // the least that a file may say
    topology.namespaces.front().name = "default";
    for (topology::Region& region : topology.regions)
      region.gateways = {{1, region.name + "-gw", {}, {}, {}}};
    return topology;
  }

  void Start(std::uint32_t number, const topology::Topology& with) {
    Member& member = members[number];
    member.view_change.reset();
    const ProcessId self = local::NodeOf(number);
    local::ViewChangeOptions options;
    member.ring = std::make_unique<topology::Ring>(
        local::ViewChange::RingAtStart(with, self, member.disk, options));
    member.turn = std::make_unique<Turn>(self, member.disk);
    member.view_change =
        std::make_unique<local::ViewChange>(*member.ring, *member.turn, log, options);
    member.up = true;
    member.view_change->Start(now, with);
    Settle(number);
  }
  void Apply(std::uint32_t at, const topology::Topology& next, std::uint64_t epoch) {
    answers.erase(at);
    members.at(at).view_change->Apply(now, {at}, {epoch, topology::WriteTopology(next)});
    Settle(at);
  }
  void TakeBack(std::uint32_t at, std::uint64_t epoch) {
    answers.erase(at);
    members.at(at).view_change->TakeBack(now, {at}, {epoch});
    Settle(at);
  }
  void Settle(std::uint32_t number) {
    Member& member = members.at(number);
    for (;;) {
      Output output = member.turn->Take();
      member.disk.Apply(output.writes);
      for (Outgoing& outgoing : output.messages) letters.push_back(std::move(outgoing.message));
      for (const Answer& answer : output.replies) {
        answers[static_cast<std::uint32_t>(answer.tag.value)] = *api::DecodeAnswer(answer.body);
      }
      if (output.writes.id.value == 0) return;
      member.turn->MarkDurable(output.writes.id);
      member.view_change->OnDurable(now, output.writes.id);
    }
  }
  void Deliver(const Message& letter) {
    if (letter.to.role != Role::kNode || letter.to.region.value != 1) return;
    const auto found = members.find(letter.to.number);
    if (found == members.end() || !found->second.up) return;
    local::ViewChange& to = *found->second.view_change;
    auto message = *local::UnpackRingMessage(letter.body);
    if (auto* call = message.If<local::PaxosCall>()) {
      to.OnCall(now, {letter.from.number}, *call);
    } else if (auto* notice = message.If<local::ViewNotice>()) {
      to.OnNotice(now, letter.from, *notice);
    } else if (auto* ask = message.If<local::ViewRequest>()) {
      to.OnAsk(now, letter.from, *ask);
    } else if (auto* told = message.If<local::ViewTold>()) {
      to.OnTold(now, *told);
    } else if (auto* layout = message.If<local::LayoutTold>()) {
      to.OnLayout(now, *layout);
    }
    Settle(letter.to.number);
  }
  void Run() {
    while (!letters.empty()) {
      const Message letter = letters.front();
      letters.pop_front();
      Deliver(letter);
    }
  }
  void Pass(Duration time) {
    now.monotonic += time;
    for (auto& [number, member] : members) {
      if (!member.up) continue;
      // What was voted on is learned at once.
      const bool moves = ViewOf(number).stage == topology::Stage::kTransitional;
      if (moves) member.view_change->SetProgress(now, true, false);
      member.view_change->Tick(now);
      Settle(number);
    }
    Run();
  }
  void Progress(std::uint32_t number, bool filled, bool handed_on) {
    members.at(number).view_change->SetProgress(now, filled, handed_on);
    Settle(number);
    Run();
  }
  const topology::View& ViewOf(std::uint32_t number) const {
    return members.at(number).view_change->view();
  }

  LinesLog log;
  topology::Topology file;
  Moment now = local::At(0);
  std::map<std::uint32_t, Member> members;
  std::deque<Message> letters;
  std::map<std::uint32_t, api::ClientAnswer> answers;
};

}  // namespace meridian::test
