// What one server tells those of all nodes of the region, and what each of them answers.
//
//     Broadcast ──> here: a notice  ─────────> AnswerNotice ──┐
//               ──> Notify to the others ──> notice ... ──> Notified ──┴──> all answers, or those
//                                                                         that came within a second
//
// Who is suspected to be down is told, and not waited for.
// At most once: who is down or late misses it, and nothing is kept for anybody. Messages of one
// sender come in their order. Only nodes whose topology has a port for clients of Redis are told.
// A broadcast that names a namespace goes to other regions too (node/homes/publications.h).

#pragma once

#include <cstdint>
#include <map>
#include <set>

#include "api/answer.h"
#include "api/command.h"
#include "base/timer_queue.h"
#include "base/turn.h"
#include "local/membership/liveness.h"
#include "local/messages/notice_messages.h"
#include "local/part.h"
#include "node/homes/publications.h"
#include "topology/ring.h"

namespace meridian::node {

class Broadcasts final : public local::Part {
 public:
  static constexpr std::size_t kWaitingMax = 4096;
  static constexpr Duration kPatience = std::chrono::seconds(1);

  // The first three outlive this. `start` differs at each start of the process.
  Broadcasts(const topology::Ring& ring, Turn& turn, const local::Liveness& liveness,
             std::uint64_t start = 0)
      : ring_(ring), turn_(turn), liveness_(liveness), publications_(ring, turn, start) {}

  // As this incarnation: answers to an earlier one are not taken for its own.
  void Start(Actor actor) { last_id_ = local::FirstIdOf(actor); }

  void Begin(Moment now, RequestTag tag, const api::Broadcast& command);
  // Tells the servers of all regions that the namespace may reach, and awaits no answers.
  void Announce(Moment now, NamespaceId space, const Bytes& body);
  void OnPublication(Moment now, local::Publication publication);
  void Heard(Moment now, ProcessId gateway) { publications_.Heard(now.monotonic, gateway); }
  void OnNotify(Moment now, ProcessId from, local::Notify message);
  void OnNotified(ProcessId from, local::Notified message);
  void OnAnswer(api::AnswerNotice answer);
  void Tick(Moment now) override;
  Instant NextDeadline() const override {
    return std::min({timers_.Next(), publications_.NextDeadline(),
                     has_untold_loss_ ? next_loss_notice_ : kNever});
  }
  void Describe(Moment now, api::Report& report) const override;

 private:
  // Told by this node's clients.
  struct Told {
    RequestTag tag;
    std::set<ProcessId> awaited;
    api::ClientAnswer answer;
  };
  // Told by another node, or by this one itself: who waits for the answer, and under which number.
  struct Asker {
    ProcessId process;
    std::uint64_t id = 0;
  };

  std::vector<ProcessId> Listeners() const;
  void TellOfLoss(Moment now);
  void TellOwnServer(Moment now, Asker asker, Bytes body);
  void Take(ProcessId from, std::uint64_t id, Bytes answer);

  const topology::Ring& ring_;
  Turn& turn_;
  const local::Liveness& liveness_;
  Publications publications_;
  std::uint64_t last_id_ = 0;      // of broadcasts
  std::uint64_t last_notice_ = 0;  // never leaves this process
  std::map<std::uint64_t, Told> told_;
  std::map<std::uint64_t, Asker> askers_;  // by notice
  TimerQueue timers_;                      // of both, each by its number
  bool has_untold_loss_ = false;
  Instant next_loss_notice_{};
  std::uint64_t dropped_ = 0;
  std::uint64_t unanswered_ = 0;
  std::uint64_t gaps_ = 0;
};

}  // namespace meridian::node
