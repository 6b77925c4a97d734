// Nodes of region 1 between two layouts, without machines: from three nodes to four.
//
//     MovingNodes nodes;                  1 to 3 hold rows, 4 is to be filled
//     nodes.at(2).Settle(...)             its turn ends, what it wrote is durable
//     nodes.Run();                        messages are delivered until none is under way
//     nodes.Adopt(NextStep(nodes.view));  all go on

#pragma once

#include <deque>
#include <map>
#include <memory>

#include "local/transfer/partition_bootstrap.h"
#include "local/transfer/partition_handoff.h"
#include "local/transfer/partition_sender.h"
#include "support/local_node.h"

namespace meridian::local {

struct MovingNodes {
  struct Member {
    explicit Member(std::uint32_t number)
        : node(number, {}, SmallTopology(3)),
          source(node.ring, node.turn, node.replica, 16 << 10),
          receiver(node.replica, pages, {}),
          filling(node.ring, node.turn, node.replica, receiver, learner, {}),
          partition_handoff(node.ring, node.turn, node.replica, {}) {
      filling.Start(FirstIdOf(node.replica.actor()));
    }

    LocalNode node;
    SlotVoter slot_voter{node.ring, node.turn, node.replica};
    PartitionVoter voter{node.ring, node.turn, node.replica, slot_voter};
    VoteLearner learner{node.ring, node.turn, node.replica, slot_voter, voter};
    PartitionSender source;
    PageScheduler pages{node.turn, node.replica};
    PartitionReceiver receiver;
    PartitionBootstrap filling;
    PartitionHandoff partition_handoff;
    bool up = true;
  };

  MovingNodes() {
    const topology::View first = topology::FirstView(SmallTopology(3), "");
    view = *topology::ViewForLayout(first, {1}, LayoutAfter(first, SmallTopology(4)));
    for (std::uint32_t number = 1; number <= 4; ++number) {
      members[number] = std::make_unique<Member>(number);
    }
  }

  Member& at(std::uint32_t number) { return *members.at(number); }

  // The same rows on all three that are primaries of the first view.
  void Write(int rows) {
    for (int i = 0; i < rows; ++i) {
      const auto sequence = static_cast<std::uint64_t>(i + 1);
      const crdt::RowUpdate update{
          KeyOf("key" + std::to_string(i)), Written({}, {kA, sequence}, "value"), {}};
      for (std::uint32_t number = 1; number <= 3; ++number) at(number).node.replica.Apply(update);
    }
    for (std::uint32_t number = 1; number <= 3; ++number) at(number).node.Sync();
  }
  void Adopt(const topology::View& next) {
    view = next;
    for (auto& [number, member] : members) {
      member->node.ring.Adopt(view);
      member->partition_handoff.FollowView(now);
      member->filling.Follow(now);
      Settle(number);
    }
  }
  void Settle(std::uint32_t number) {
    at(number).filling.TakeFilled(now);
    for (Outgoing& outgoing : at(number).node.Sync().messages) {
      letters.push_back(std::move(outgoing.message));
    }
  }
  void Deliver(const Message& letter) {
    Member& to = at(letter.to.number);
    if (!to.up) return;
    const NodeId from{letter.from.number};
    auto message = *UnpackRingMessage(letter.body);
    if (auto* ask = message.If<FillRequest>()) {
      to.source.OnAsk(letter.from, *ask, !to.node.replica.log().IsIncomplete(ask->key));
      to.source.Tick(now);
    }
    if (auto* rows = message.If<FillRows>()) {
      if (rows->id == 0) to.receiver.OnHandedOn(now, *rows);
      to.pages.OnRows(now, letter.from, letter.from, *rows);
    }
    if (auto* ask = message.If<RootDigestRequest>())
      to.filling.OnRootDigestRequest(from, *ask, true);
    if (auto* sum = message.If<RootDigest>()) to.filling.OnRootDigest(now, *sum);
    if (auto* ask = message.If<HandOn>()) to.partition_handoff.OnHandOn(from, *ask);
    if (auto* held = message.If<HeldHere>()) to.partition_handoff.OnHeldHere(from, *held);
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
      if (!member->up) continue;
      member->source.Tick(now);
      member->pages.Tick(now);
      member->receiver.Tick(now);
      member->filling.Tick(now);
      member->partition_handoff.Tick(now);
      Settle(number);
    }
    Run();
  }

  Moment now = At(1000);
  topology::View view;
  std::map<std::uint32_t, std::unique_ptr<Member>> members;
  std::deque<Message> letters;
};

}  // namespace meridian::local
