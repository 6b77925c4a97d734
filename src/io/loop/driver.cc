#include "io/loop/driver.h"

#include <algorithm>
#include <boost/asio/post.hpp>

#include "api/exchange.h"
#include "api/probes.h"
#include "base/check.h"
#include "base/command_limits.h"
#include "io/loop/block_cache.h"
#include "io/loop/clocks.h"

namespace meridian::io {
namespace {

constexpr unsigned kSlotBits = 16;
constexpr std::size_t kSlotsMax = std::size_t{1} << kSlotBits;
// Requests up to this size are bounded by their number alone.
constexpr std::size_t kSmallRequest = 4096;
// So many requests beyond the limit are kept for probes.
constexpr std::size_t kProbesMax = 64;

Bytes Refusal(api::Status status, std::string message) {
  api::ClientAnswer refusal;
  refusal.status = status;
  refusal.message = std::move(message);
  return api::EncodeAnswer(refusal);
}

// Health checks and monitoring matter most while the process is overloaded.
bool IsProbe(const Request& request) {
  if (request.exchange) return api::IsProbe(request.exchange->command);
  if (request.body.size() > kSmallRequest) return false;
  const Result<api::Command> command = api::DecodeCommand(request.body);
  return command && api::IsProbe(*command);
}

using api::SizeOf;

std::size_t SizeOf(const Message& message) {
  return message.body.size();
}

std::size_t SizeOf(const std::variant<Message, Answer>& output) {
  return std::visit([](const auto& held) { return SizeOf(held); }, output);
}

// Hands over the first arrivals until `bytes_max` is reached, and returns how many they were.
template <class Arrival, class Take>
std::size_t TakeFirst(std::vector<Arrival>& arrivals, std::size_t bytes_max, const Take& take) {
  std::size_t count = 0;
  for (std::size_t bytes = 0; count < arrivals.size() && bytes < bytes_max; ++count) {
    bytes += SizeOf(arrivals[count]);
    take(std::move(arrivals[count]));
  }
  arrivals.erase(arrivals.begin(), arrivals.begin() + static_cast<std::ptrdiff_t>(count));
  return count;
}

}  // namespace

Driver::Driver(asio::io_context& loop, Machine& machine, Options options)
    : loop_(loop),
      machine_(machine),
      options_(std::move(options)),
      request_bytes_(options_.requests_bytes_max, kSmallRequest),
      timer_(loop),
      drain_timer_(loop) {
  MERIDIAN_CHECK(static_cast<bool>(options_.apply) == static_cast<bool>(options_.commit));
  MERIDIAN_CHECK(static_cast<bool>(options_.fatal));
  MERIDIAN_CHECK(options_.requests_max + kProbesMax <= kSlotsMax);
}

void Driver::SetSignsOfLife(std::vector<Message> signs, BusyWatch::Options options) {
  signs_of_life_ = std::move(signs);
  if (watch_ || ring_ == nullptr) return;
  const auto send = [this] {
    for (const Message& sign : signs_of_life_) ring_->Send(sign);
    ring_->Flush();
  };
  watch_ = std::make_unique<BusyWatch>(send, options);
}

void Driver::Start() {
  ScheduleTurn();
}

void Driver::Run() {
  Start();
  BlockCache cache;
  loop_.run();
}

void Driver::Stop() {
  stopped_ = true;
  timer_.cancel();
  drain_timer_.cancel();
  loop_.stop();
}

void Driver::Deliver(Message message) {
  if (inbox_.size() >= options_.inbox_max || inbox_bytes_ >= options_.inbox_bytes_max ||
      held_.size() >= options_.held_max || held_bytes_ >= options_.held_bytes_max) {
    ++counters_.messages_dropped;
    return;
  }
  inbox_bytes_ += message.body.size();
  inbox_.push_back(std::move(message));
  ScheduleTurn();
}

// Requests leave half of what may be held to the messages of those already in flight.
bool Driver::Overfull() const {
  return in_flight_ >= options_.requests_max || held_.size() >= options_.held_max / 2 ||
         held_bytes_ >= options_.held_bytes_max / 2;
}

void Driver::Enqueue(Request request, Answered answered) {
  if (draining_ || stopped_) {
    ++counters_.requests_refused;
    return answered(Refusal(api::Status::kUnavailable, "shutting down; ask another node"));
  }
  if (SizeOf(request) > options_.requests_bytes_max) {
    ++counters_.requests_refused;
    return answered(
        Refusal(api::Status::kTooLarge,
                OverLimit("the request is too large for this node", "raise its --memory")));
  }
  ByteBudget::Share share;
  if (!Overfull() || (in_flight_ < options_.requests_max + kProbesMax && IsProbe(request))) {
    share = request_bytes_.Take(SizeOf(request));
  }
  if (!share) {
    ++counters_.requests_refused;
    return answered(Refusal(api::Status::kOverloaded, "too many requests; try again later"));
  }
  if (free_slots_.empty()) {
    free_slots_.push_back(static_cast<std::uint32_t>(slots_.size()));
    slots_.emplace_back();
  }
  const std::uint32_t slot = free_slots_.back();
  free_slots_.pop_back();
  const RequestTag tag{(++last_sequence_ << kSlotBits) | slot};
  slots_[slot] = {tag, std::move(answered), std::move(share)};
  ++in_flight_;
  request.tag = tag;
  requests_.push_back(std::move(request));
  ScheduleTurn();
}

void Driver::Committed(Result<Done> synced, BatchId up_to) {
  asio::post(loop_, [this, synced = std::move(synced), up_to] {
    if (stopped_) return;
    if (!synced) return Fail(synced.error());
    synced_ = std::max(synced_, up_to);
    ScheduleTurn();
  });
}

void Driver::Prefetched(std::uint64_t id) {
  bool is_first = false;
  {
    const std::scoped_lock lock(prefetched_mutex_);
    is_first = prefetched_.empty();
    prefetched_.push_back(id);
  }
  if (is_first) asio::post(loop_, [this] { ScheduleTurn(); });
}

void Driver::ScheduleTurn() {
  if (turn_posted_ || stopped_) return;
  turn_posted_ = true;
  asio::post(loop_, [this] { Turn(); });
}

template <class Call>
auto Driver::Watched(const Call& call) {
  const BusyWatch::Work work(watch_.get());
  return call();
}

void Driver::Turn() {
  turn_posted_ = false;
  if (stopped_) return;
  // What has arrived meanwhile is read first, or the peers would seem to have been silent.
  if (std::exchange(was_turn_long_, false)) return ScheduleTurn();
  ++counters_.turns;
  Feed(Now());
  if (!Perform(Watched([this] { return machine_.TakeOutput(); }))) return;
  was_turn_long_ = watch_ && watch_->EndTurn();
  Flush();
  ArmTimer();
  if (!inbox_.empty() || !requests_.empty()) ScheduleTurn();
  CheckDrained();
}

void Driver::Feed(Moment now) {
  if (synced_ > durable_) {
    MERIDIAN_CHECK(synced_ <= applied_);
    durable_ = synced_;
    Watched([&] { machine_.Durable(now, durable_); });
    Release();
  }
  const BusyWatch::Work work(watch_.get());
  std::vector<std::uint64_t> prefetched;
  {
    const std::scoped_lock lock(prefetched_mutex_);
    prefetched.swap(prefetched_);
  }
  if (!prefetched.empty()) machine_.Prefetched(now, prefetched);
  counters_.messages += TakeFirst(inbox_, options_.turn_bytes_max, [&](Message message) {
    inbox_bytes_ -= message.body.size();
    machine_.Receive(now, std::move(message));
  });
  counters_.requests += TakeFirst(requests_, options_.turn_bytes_max, [&](Request request) {
    machine_.Serve(now, std::move(request));
  });
  if (machine_.NextDeadline() <= now.monotonic) machine_.Tick(now);
}

void Driver::Release() {
  while (!held_.empty() && held_.front().after <= durable_) {
    std::variant<Message, Answer> output = std::move(held_.front().output);
    held_.pop_front();
    held_bytes_ -= SizeOf(output);
    if (auto* const message = std::get_if<Message>(&output)) {
      SendOut(std::move(*message));
    } else {
      AnswerOut(std::move(std::get<Answer>(output)));
    }
  }
}

// False when the process is to end: nothing of this turn may leave it.
bool Driver::Perform(Output output) {
  if (!output.writes.writes.empty()) {
    MERIDIAN_CHECK(static_cast<bool>(options_.apply));
    MERIDIAN_CHECK(output.writes.id > applied_);
    if (Result<Done> applied = Watched([&] { return options_.apply(output.writes); }); !applied) {
      Fail(applied.error());
      return false;
    }
    ++counters_.batches;
    applied_ = output.writes.id;
  }
  if (!output.defers_sync && applied_ > sync_asked_) options_.commit(sync_asked_ = applied_);
  if (!output.prefetches.empty()) options_.prefetch(std::move(output.prefetches));
  Dispatch(std::move(output));
  return true;
}

void Driver::Dispatch(Output output) {
  for (Outgoing& outgoing : output.messages) {
    if (outgoing.after <= durable_) {
      SendOut(std::move(outgoing.message));
    } else {
      Hold(outgoing.after, std::move(outgoing.message));
    }
  }
  for (Answer& answer : output.replies) {
    Slot& slot = slots_.at(answer.tag.value & (kSlotsMax - 1));
    if (std::exchange(slot.has_held_answer, answer.after > durable_)) DropHeldAnswer(answer.tag);
    if (answer.after <= durable_) {
      AnswerOut(std::move(answer));
    } else {
      const BatchId after = answer.after;
      Hold(after, std::move(answer));
    }
  }
  if (!take_notice_) return;
  for (Notice& notice : output.notices) take_notice_(std::move(notice));
}

void Driver::Hold(BatchId after, std::variant<Message, Answer> output) {
  MERIDIAN_CHECK(after <= applied_);  // nobody may wait for a batch that was never made
  held_bytes_ += SizeOf(output);
  const auto later = [](BatchId batch, const Held& held) { return batch < held.after; };
  // Nearly always the end; earlier when an older batch than the last one is waited for.
  auto place = held_.end();
  if (!held_.empty() && after < held_.back().after) {
    place = std::upper_bound(held_.begin(), held_.end(), after, later);
  }
  held_.insert(place, {after, std::move(output)});
}

// A later answer to a request replaces one that still waits for the disk.
void Driver::DropHeldAnswer(RequestTag tag) {
  const auto held = std::ranges::find_if(held_, [&](const Held& one) {
    const auto* const answer = std::get_if<Answer>(&one.output);
    return answer != nullptr && answer->tag == tag;
  });
  MERIDIAN_CHECK(held != held_.end());
  held_bytes_ -= SizeOf(held->output);
  held_.erase(held);
}

void Driver::SendOut(Message message) {
  if (message.to == options_.self) return Deliver(std::move(message));
  Transport* const way = message.to.region == options_.self.region ? ring_ : wan_;
  if (way == nullptr) {
    ++counters_.messages_dropped;
    return;
  }
  way->Send(std::move(message));
}

void Driver::AnswerOut(Answer answer) {
  const auto slot = static_cast<std::uint32_t>(answer.tag.value & (kSlotsMax - 1));
  // Once for each request: a second answer, or one to nobody, is a bug of the machine.
  MERIDIAN_CHECK(slot < slots_.size() && slots_[slot].tag == answer.tag && slots_[slot].answered);
  // The slot is free before the call, which may submit the client's next request.
  const Answered answered = std::exchange(slots_[slot].answered, nullptr);
  slots_[slot].share = {};
  free_slots_.push_back(slot);
  --in_flight_;
  answered(std::move(answer.body));
}

void Driver::Flush() {
  if (ring_ != nullptr) ring_->Flush();
  if (wan_ != nullptr) wan_->Flush();
  for (const std::function<void()>& flush : after_turn_) flush();
}

void Driver::ArmTimer() {
  const Instant next = machine_.NextDeadline();
  if (stopped_ || next >= armed_) return;
  armed_ = next;
  ++counters_.timer_armings;
  timer_.expires_at(SteadyTime(next));
  timer_.async_wait([this](const boost::system::error_code& error) {
    if (!error) OnTimer();
  });
}

void Driver::OnTimer() {
  armed_ = kNever;
  if (machine_.NextDeadline() <= Now().monotonic) {
    ScheduleTurn();
  } else {
    ArmTimer();
  }
}

void Driver::Drain(Instant deadline, std::function<void(bool)> done, std::function<bool()> others) {
  MERIDIAN_CHECK(!draining_);
  draining_ = true;
  drained_ = std::move(done);
  others_are_idle_ = std::move(others);
  machine_.Leave(Now());
  if (deadline != kNever) {
    drain_timer_.expires_at(SteadyTime(deadline));
    drain_timer_.async_wait([this](const boost::system::error_code& error) {
      if (!error && !stopped_) FinishDrain(false);
    });
  }
  ScheduleTurn();
}

void Driver::CheckDrained() {
  if (!draining_ || stopped_) return;
  const bool idle = in_flight_ == 0 && inbox_.empty() && held_.empty() && durable_ == applied_;
  if (idle && machine_.IsIdle() && others_are_idle_()) FinishDrain(true);
}

void Driver::FinishDrain(bool clean) {
  if (const auto done = std::exchange(drained_, nullptr)) done(clean);
  Stop();
}

void Driver::Fail(const Error& error) {
  Stop();
  options_.fatal(error);
}

}  // namespace meridian::io
