// One node's part in the log of one home, while it is its region's sequencer
// (docs/adr/0069-standbys.md).
//
//     member.Receive(now, message);
//     if (member.StepDue(now) <= now) member.BeginStep(now);
//     result = member.RunStep(now, rows);            in a transaction, perhaps several times
//     member.EndStep(now, result);                   once that is decided, or else FailStep
//
//     logged = member.Log(now, copy, changes, {});   in the transaction of a client's request
//     member.OnLogged(now, logged);                  once that is decided
//     member.FateOf(logged.awaits)                   says when it may be answered
//
//     member.TakeMessages()                          at the end of each turn

#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "base/random.h"
#include "homelog/step.h"
#include "homelog/uncommitted_rows.h"

namespace meridian::homelog {

struct Logged {
  std::optional<Entry> entry{};
  std::optional<Position> awaits{};  // The reply leaves once the entry there is committed.
  Bytes request{};                   // All tries of one request have this name.
};

enum class Fate : std::uint8_t { kOpen, kCommitted, kUnknown };

struct Addressed {
  RegionId to{};
  Message message{};
  bool is_beat = false;       // It should take all ways, so that any that works is found.
  std::uint32_t detours = 0;  // So many earlier messages to that region seem to have been lost.
};

class Member {
 public:
  // `seed` differs at each start, and between nodes.
  Member(Settings settings, std::uint64_t seed);

  void Configure(Settings settings);
  void Receive(Instant now, Message message);
  // Its result comes with a step, unless that fails.
  void Obey(Order order);

  // Returns kNever while a step is under way.
  Instant StepDue(Instant now) const;
  void BeginStep(Instant now);
  // Returns nothing if the stored state cannot be read.
  std::optional<StepResult> RunStep(Moment now, Rows& rows) const;
  void EndStep(Instant now, const StepResult& result);
  // The step may have been written or not. Returns the orders that it had.
  std::vector<Order> FailStep(Instant now);
  // This node is not the sequencer for now, and gets no messages. Returns the orders that waited.
  std::vector<Order> Pause();

  // Requires a copy for which Memory::RefusalOf has no objection. It writes the changes to it.
  // With `affects_all`, they change what other rows mean.
  Logged Log(Moment now, Copy& copy, std::vector<Change> changes, Bytes commands,
             bool affects_all = false) const;
  // The same for a read, which relies on the lease. It waits only for the entries up to `seen`, and
  // uncommitted() tells which those are.
  Logged LogRead(Instant now, const State& own, std::uint64_t seen) const;
  const UncommittedRows& uncommitted() const { return uncommitted_; }
  void OnLogged(Instant now, const Logged& logged);
  Fate FateOf(const Position& awaited) const;

  std::vector<Addressed> TakeMessages();
  // Returns what keeps the standbys from an election while a long request holds up the steps.
  std::vector<Addressed> BusyNotices() const;
  // Whether this region leaves, and nothing depends on its copy any more.
  bool HasHandedOver() const;
  const Memory& memory() const { return memory_; }

 private:
  Message MessageTo(RegionId region, Message::Kind kind) const;
  void Send(RegionId region, Message::Kind kind, bool is_beat = false);
  // Returns the append of this turn that has room for more.
  Append& AppendTo(RegionId region);
  void Keep(Message message);
  void NoteEndOfHome(Instant now, const Message& append);
  Pulse PulseFor(RegionId region, Message::Kind kind) const;
  void CountVoice(const Message& message);
  void FollowRole(Instant now, const StepResult& result);
  void FollowCampaign(Instant now, const StepResult& result);
  void Ship(Instant now, const StepResult& result);
  void Offer(Instant now, RegionId region, const Entry& entry);
  void Commit();
  void CountEchoes();
  Instant StepDueAtHome(Instant now) const;

  Memory memory_;
  // A read must know of the writes before it in its batch, so each run adds to this.
  mutable UncommittedRows uncommitted_;
  Random random_;
  std::vector<Message> inbox_;
  std::size_t inbox_bytes_ = 0;
  std::vector<Order> orders_;
  std::optional<StepInput> running_;
  bool has_work_ = true;
  // An earlier state may date from before another sequencer made this region a voter.
  bool has_stepped_as_leaver_ = false;
  Instant rests_until_ = kLongAgo;
  std::vector<RegionId> newly_heard_;  // These are told at once that their copy is known.
  std::vector<Addressed> outbox_;
  std::map<RegionId, std::pair<std::size_t, std::size_t>> open_;  // This is a place and its bytes.
};

}  // namespace meridian::homelog
