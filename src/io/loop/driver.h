// Drives one Machine with real parts: the turn of base/ports.h on an io_context.
//
//     arrivals ─▶ queues ─▶ turn: Durable, Receive..., Serve..., Tick, TakeOutput
//                            apply writes ─▶ ask for a commit ─▶ send what need not wait ─▶ flush
//     committer ─▶ Committed ─▶ next turn: release, in order, what waited
//
// Handlers only queue. The first of them posts the turn to the end of the loop's ready list, so one
// turn takes all that has arrived, and batches form by themselves under load. The timer is armed
// anew only for an earlier deadline: one that fires too early costs less than one that always
// moves.
//
// A turn makes several copies of what it takes, and learns of a write stall only at its end. So it
// takes only a few MiB of messages and as many of requests, and the rest waits for the next one.
//
// Everything is bounded, in number and in bytes: requests in flight, messages queued, outputs that
// wait for the disk. Too many requests are told kOverloaded, except for a few probes; too many
// messages are dropped, as any message may be.
// A disk that fails ends the process (Options::fatal); nothing more leaves it then.
//
// A long turn answers nobody, so peers would take the process for dead. While the machine works,
// another thread therefore borrows the ring's transport and sends them signs of life.
//
// All else runs on the loop's thread, except Committed and Prefetched. The driver is destroyed
// after the loop has stopped and before its transports; what it was given outlives it.

#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <mutex>
#include <variant>
#include <vector>

#include "api/answer.h"
#include "base/byte_budget.h"
#include "base/ports.h"
#include "io/loop/busy_watch.h"
#include "io/loop/transport.h"

namespace meridian::io {

namespace asio = boost::asio;

class Driver {
 public:
  struct Options {
    ProcessId self;
    // Both empty for a machine without a disk. `apply` makes a batch visible to reads, unsynced;
    // `commit` asks for every batch up to this one to be synced and for Committed to be called.
    std::function<Result<Done>(const WriteBatch&)> apply;
    std::function<void(BatchId)> commit;
    // Has the reads made on other threads, and Prefetched called for each prefetch.
    std::function<void(std::vector<Prefetch>)> prefetch;
    // The disk failed; to end the process with status 1. The driver has stopped.
    std::function<void(const Error&)> fatal;
    std::size_t requests_max = 8192;                         // in flight
    std::size_t requests_bytes_max = std::size_t{64} << 20;  // of them, small ones apart
    std::size_t inbox_max = std::size_t{1} << 17;            // messages that wait for a turn
    std::size_t inbox_bytes_max = std::size_t{64} << 20;     // and their bytes
    std::size_t held_max = std::size_t{1} << 17;             // outputs that wait for the disk
    std::size_t held_bytes_max = std::size_t{256} << 20;     // and their bytes
    std::size_t turn_bytes_max = std::size_t{4} << 20;       // of messages, and again of requests
  };
  struct Counters {
    std::uint64_t turns = 0;
    std::uint64_t batches = 0;
    std::uint64_t requests = 0;
    std::uint64_t requests_refused = 0;
    std::uint64_t messages = 0;
    std::uint64_t messages_dropped = 0;
    std::uint64_t timer_armings = 0;
  };
  using Answered = std::function<void(Bytes)>;

  // Requires apply and commit, or neither; and fatal.
  Driver(asio::io_context& loop, Machine& machine, Options options);
  Driver(const Driver&) = delete;
  Driver& operator=(const Driver&) = delete;

  // Where messages go: to other regions through `wan`, to all others through `ring`. Both before
  // Start; without one its messages are dropped.
  void UseRing(Transport& ring) { ring_ = &ring; }
  void UseWan(Transport& wan) { wan_ = &wan; }
  // These are sent again and again during a long turn. Call this on the loop's thread, after
  // UseRing.
  void SetSignsOfLife(std::vector<Message> signs, BusyWatch::Options options = {});
  // Called at the end of each turn, in the order added: ClientPort::Flush.
  void AfterTurn(std::function<void()> flush) { after_turn_.push_back(std::move(flush)); }
  // Who is handed the machine's notices; without anybody they are dropped.
  void OnNotice(std::function<void(Notice)> take) { take_notice_ = std::move(take); }

  // The first turn, which only asks for timers. Run does it, too, and then runs the loop until
  // Stop.
  void Start();
  void Run();
  // No turn begins any more and the loop stops. Unanswered requests stay unanswered.
  void Stop();

  // The machine says goodbye. New requests are told kUnavailable. Once none is in flight, nothing
  // waits for the disk, the machine is idle and so are `others`, or at the deadline, calls
  // done(whether all was finished), then Stop.
  void Drain(
      Instant deadline, std::function<void(bool)> done,
      std::function<bool()> others = [] { return true; });
  // The others may be idle now.
  void CheckDrainedSoon() { ScheduleTurn(); }

  void Deliver(Message message);  // an Inbox
  // These are a Serve and a ServeExchange. They may answer at once.
  void Submit(Bytes request, Answered answered) {
    Enqueue({{}, std::move(request)}, std::move(answered));
  }
  void Submit(std::shared_ptr<api::Exchange> exchange, Answered answered) {
    Enqueue({{}, {}, std::move(exchange)}, std::move(answered));
  }
  // From any thread: all batches up to here are on stable storage, or cannot be.
  void Committed(Result<Done> synced, BatchId up_to);

  void Prefetched(std::uint64_t id);  // From any thread.

  std::size_t in_flight() const { return in_flight_; }
  std::size_t held() const { return held_.size(); }
  const Counters& counters() const { return counters_; }

 private:
  // A request in flight. Its tag is sequence << 16 | slot: found at once, never reused.
  struct Slot {
    RequestTag tag;
    Answered answered;
    ByteBudget::Share share;
    bool has_held_answer = false;
  };
  struct Held {
    BatchId after;
    std::variant<Message, Answer> output;
  };

  void Enqueue(Request request, Answered answered);
  void ScheduleTurn();
  void Turn();
  void Feed(Moment now);
  // Returns what the call does. It must not use a transport.
  template <class Call>
  auto Watched(const Call& call);
  void Release();
  bool Perform(Output output);
  void Dispatch(Output output);
  void Hold(BatchId after, std::variant<Message, Answer> output);
  void SendOut(Message message);
  void DropHeldAnswer(RequestTag tag);
  void AnswerOut(Answer answer);
  void Flush();
  void ArmTimer();
  void OnTimer();
  bool Overfull() const;
  void CheckDrained();
  void FinishDrain(bool clean);
  void Fail(const Error& error);

  asio::io_context& loop_;
  Machine& machine_;
  const Options options_;
  Transport* ring_ = nullptr;
  Transport* wan_ = nullptr;
  std::vector<std::function<void()>> after_turn_;
  std::function<void(Notice)> take_notice_;

  std::vector<Message> inbox_;
  std::size_t inbox_bytes_ = 0;
  std::vector<Request> requests_;
  ByteBudget request_bytes_;
  std::vector<Slot> slots_;
  std::vector<std::uint32_t> free_slots_;
  std::uint64_t last_sequence_ = 0;
  std::size_t in_flight_ = 0;

  std::mutex prefetched_mutex_;
  std::vector<std::uint64_t> prefetched_;  // This is guarded by that mutex.

  BatchId applied_;        // the last batch
  BatchId sync_asked_;     // of the committer
  BatchId durable_;        // as the machine was told
  BatchId synced_;         // as the committer has said
  std::deque<Held> held_;  // ascending `after`; in order of output among equals
  std::size_t held_bytes_ = 0;

  bool turn_posted_ = false;
  bool was_turn_long_ = false;
  bool stopped_ = false;
  asio::steady_timer timer_;
  Instant armed_ = kNever;  // when timer_ fires at the latest

  bool draining_ = false;
  asio::steady_timer drain_timer_;
  std::function<void(bool)> drained_;
  std::function<bool()> others_are_idle_;
  Counters counters_;

  std::vector<Message> signs_of_life_;
  std::unique_ptr<BusyWatch> watch_;
};

}  // namespace meridian::io
