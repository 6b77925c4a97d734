// Three nodes that write in order, without the rest of their machines: what is under way between
// them is delivered by hand or by chance.
//
//     OrderedRing ring;
//     ring.Run(1, Create("milk"));      node 1 proposes
//     ring.Settle();                    all messages arrive, all disks sync, timers fire
//     ring.OutcomesOf(1)
//
// A node that is down gets nothing, and keeps its disk.

#pragma once

#include <deque>
#include <map>
#include <memory>

#include "base/random.h"
#include "local/ordered/batch_proposer.h"
#include "support/local_node.h"

namespace meridian::local {

inline BatchOrder OrderThat(std::uint64_t ticket,
                            std::function<BatchDecision(const crdt::Row&)> decide,
                            const crdt::RowKey& key = kMilk) {
  return {{ticket},
          {key},
          [decide](const std::vector<crdt::Row>& rows) { return decide(rows.front()); },
          std::chrono::seconds(2)};
}

// Writes the value if there is none.
inline BatchOrder Create(std::uint64_t ticket, const Bytes& value,
                         const crdt::RowKey& key = kMilk) {
  return OrderThat(
      ticket,
      [value](const crdt::Row& row) {
        return row.versions.empty() ? BatchDecision{true, {{0, value}}} : BatchDecision{false, {}};
      },
      key);
}

class OrderedRing {
 public:
  struct Member {
    explicit Member(std::uint32_t number, MemoryDisk from = {}) : node(number, std::move(from)) {
      voter.Load(At(0));
    }
    LocalNode node;
    SlotVoter voter{node.ring, node.turn, node.replica};
    BatchProposer proposer{node.ring, node.turn, node.replica, voter, node.liveness, {}};
    std::vector<BatchOutcome> outcomes;
    bool is_up = true;
  };
  struct Letter {
    std::uint32_t from = 0;
    std::uint32_t to = 0;
    RingMessage message;
  };

  OrderedRing() {
    for (std::uint32_t number = 1; number <= 3; ++number) {
      members_[number] = std::make_unique<Member>(number);
    }
  }

  Member& operator[](std::uint32_t number) { return *members_.at(number); }
  Moment now() const { return At(now_ms_); }

  void Run(std::uint32_t number, BatchOrder order) {
    members_.at(number)->proposer.Run(now(), std::move(order));
    EndTurn(number);
  }
  void Kill(std::uint32_t number) { members_.at(number)->is_up = false; }
  // A bug to plant: its disk has no promise and no vote any more.
  void ForgetVotes(std::uint32_t number) {
    Member& member = *members_.at(number);
    std::vector<Bytes> keys;
    const auto scanned =
        member.node.disk.Scan(Column::kMeta, "slot", "slou", [&](const Entry& entry) {
          keys.emplace_back(entry.key);
          return true;
        });
    MERIDIAN_CHECK(scanned.has_value());
    for (Bytes& key : keys) member.node.turn.Erase(Column::kMeta, std::move(key));
    member.node.Sync();
  }
  // A new process over what the disk holds.
  void Restart(std::uint32_t number) {
    MemoryDisk disk = members_.at(number)->node.disk;
    members_[number] = std::make_unique<Member>(number, std::move(disk));
  }
  // Any of the letters, which may come twice, or never.
  bool DeliverOne(Random& random, double loss = 0) {
    if (letters_.empty()) return false;
    const std::size_t at = random.Below(letters_.size());
    const Letter letter = letters_[at];
    if (!random.OneIn(10)) letters_.erase(letters_.begin() + static_cast<std::ptrdiff_t>(at));
    if (!random.Chance(loss)) Deliver(letter);
    return true;
  }
  void Pass(std::int64_t milliseconds) {
    now_ms_ += milliseconds;
    for (auto& [number, member] : members_) {
      if (!member->is_up) continue;
      member->proposer.Tick(now());
      EndTurn(number);
    }
  }
  // Until nothing is under way any more, or ten seconds have passed.
  void Settle() {
    for (int i = 0; i < 500; ++i) {
      while (!letters_.empty()) {
        const Letter letter = letters_.front();
        letters_.pop_front();
        Deliver(letter);
      }
      Pass(20);
    }
  }
  std::deque<Letter>& letters() { return letters_; }

 private:
  void Deliver(const Letter& letter) {
    Member& to = *members_.at(letter.to);
    if (!to.is_up) return;
    const NodeId from{letter.from};
    if (const auto* const replicate = std::get_if<Replicate>(&letter.message)) {
      for (const crdt::RowUpdate& row : replicate->rows) to.node.replica.Apply(row);
      to.node.turn.Send(NodeOf(letter.from), local::Pack(ReplicateAck{{replicate->id}}));
    } else if (const auto* const ack = std::get_if<ReplicateAck>(&letter.message)) {
      for (const std::uint64_t id : ack->ids) to.proposer.OnReplicateAck(now(), from, id);
    } else if (const auto* const call = std::get_if<OrderCall>(&letter.message)) {
      if (const auto answer = to.voter.Answer(now(), *call)) {
        to.node.turn.Send(NodeOf(letter.from), local::Pack(*answer));
      } else {
        to.proposer.OnAnswer(now(), from, *call);
      }
    }
    EndTurn(letter.to);
  }
  // What was written is durable at once.
  void EndTurn(std::uint32_t number) {
    Member& member = *members_.at(number);
    for (;;) {
      const Output output = member.node.Sync();
      for (const Outgoing& outgoing : output.messages) {
        letters_.push_back(
            {number, outgoing.message.to.number, *UnpackRingMessage(outgoing.message.body)});
      }
      if (output.writes.id.value == 0) break;
      member.proposer.OnDurable(now(), member.node.written);
    }
    for (BatchOutcome& outcome : member.proposer.TakeOutcomes()) {
      member.outcomes.push_back(std::move(outcome));
    }
  }

  std::map<std::uint32_t, std::unique_ptr<Member>> members_;
  std::deque<Letter> letters_;
  std::int64_t now_ms_ = 0;
};

}  // namespace meridian::local
