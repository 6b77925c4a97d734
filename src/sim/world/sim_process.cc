#include "sim/world/sim_process.h"

#include <algorithm>

#include "api/exchange.h"
#include "base/check.h"
#include "base/fail_stop.h"
#include "base/hash.h"
#include "crdt/row.h"
#include "crdt/row_key.h"

namespace meridian::sim {
namespace {

// How long arrivals gather before a turn takes them all, at most.
constexpr std::uint64_t kTurnDelayMicros = 200;
constexpr Duration kWallAtStart = std::chrono::hours(24 * 365 * 54);

Duration Micros(std::uint64_t count) {
  return Duration(static_cast<Duration::rep>(count));
}

std::uint8_t ByteAt(const Bytes& bytes, std::size_t place) {
  return place < bytes.size() ? static_cast<std::uint8_t>(bytes[place]) : 0;
}

// "k2 of namespace 3: {1.2#1:4} 1.2#1:4=v17 1.1#1:2=deleted"
std::string DescribeRow(const Bytes& storage_key, const Bytes& value) {
  const crdt::RowKey key = OrStop(crdt::ParseStorageKey(storage_key));
  const crdt::Row row = OrStop(crdt::DecodeRow(value));
  std::string text =
      key.key + " of namespace " + std::to_string(key.space.value) + ": " + row.context.ToString();
  for (const crdt::Version& version : row.versions) {
    text += ' ' + ToString(version.dot) + '=' + version.value.value_or("deleted");
  }
  return text;
}

}  // namespace

SimProcess::SimProcess(ProcessId self, World world, Factory factory, Random random)
    : self_(self),
      world_(world),
      factory_(std::move(factory)),
      random_(random),
      monotonic_offset_(Micros(random_.Below(3'600'000'000))) {}

void SimProcess::SetSyncTime(Duration least, Duration most) {
  // One that does not wait for its disk meets a slow one: what it loses should be worth a look.
  sync_least_ = least;
  sync_most_ = pretends_durable_ ? 10 * most : most;
}

Moment SimProcess::Now() const {
  const Duration since = world_.queue.now().time_since_epoch();
  return {Instant(since + monotonic_offset_), WallTime(kWallAtStart + since + wall_offset_)};
}

void SimProcess::Later(Instant when, std::function<void()> what) {
  world_.queue.At(when, [this, start = start_, what = std::move(what)] {
    if (machine_ && start == start_) what();
  });
}

void SimProcess::Start() {
  MERIDIAN_CHECK(!up());
  ++start_;
  pace_changed_at_ = world_.queue.now();
  machine_ = factory_(cache_, *this, Now());
  ScheduleTurn();
}

void SimProcess::Crash(bool torn) {
  MERIDIAN_CHECK(up());
  world_.trace.Add(world_.queue.now(), ToString(self_) + " crashes");
  machine_.reset();
  inbox_.clear();
  requests_.clear();
  waiting_.clear();
  held_.clear();
  prefetched_.clear();
  hanging_.clear();
  cache_.Clear();
  if (torn) {
    disk_.Crash(random_);
  } else {
    disk_.Crash();
  }
  sync_asked_ = synced_ = durable_ = {};
  syncing_ = turn_scheduled_ = paused_ = false;
  armed_ = kNever;
}

void SimProcess::Deliver(Message message) {
  if (!up()) return;
  inbox_.push_back(std::move(message));
  ScheduleTurn();
}

void SimProcess::Serve(Request request, Answered answered) {
  if (!up()) return;
  request.tag = {++last_tag_};
  waiting_.emplace(request.tag, std::move(answered));
  requests_.push_back(std::move(request));
  ScheduleTurn();
}

void SimProcess::Resume() {
  if (!std::exchange(paused_, false) || !up()) return;
  pace_changed_at_ = world_.queue.now();
  ScheduleTurn();
  BeginSync();
}

void SimProcess::SetTurnTime(Duration most) {
  if (std::exchange(turn_most_, most) != most) pace_changed_at_ = world_.queue.now();
}

void SimProcess::SetRoom(DiskRoom room) {
  if (room == room_) return;
  room_ = room;
  world_.trace.Add(world_.queue.now(), ToString(self_) + " has room on its disk: " + NameOf(room));
  if (up()) BeginSync();
}

void SimProcess::SetStalled(bool is_stalled) {
  if (std::exchange(is_stalled_, is_stalled) == is_stalled) return;
  world_.trace.Add(world_.queue.now(),
                   ToString(self_) + (is_stalled ? " has a write stall" : " writes again"));
  if (up()) BeginSync();
}

void SimProcess::SetReadsHang(bool they_do) {
  reads_hang_ = they_do;
  for (Prefetch& prefetch : std::exchange(hanging_, {})) BeginPrefetch(std::move(prefetch));
}

void SimProcess::BeginPrefetch(Prefetch prefetch) {
  if (reads_hang_) return hanging_.push_back(std::move(prefetch));
  Later(world_.queue.now() + cache_.DrawReadTime(), [this, prefetch = std::move(prefetch)] {
    cache_.Fetch(prefetch);
    prefetched_.push_back(prefetch.id);
    ScheduleTurn();
  });
}

void SimProcess::ScheduleTurn() {
  if (turn_scheduled_) return;
  turn_scheduled_ = true;
  const std::uint64_t most = kTurnDelayMicros + static_cast<std::uint64_t>(turn_most_.count());
  Later(world_.queue.now() + Micros(random_.Below(most)), [this] { Turn(); });
}

template <class Call>
void SimProcess::Measure(Step step, const Call& call) {
  const std::uint64_t before = disk_.rows_read();
  cache_.TakeUnannounced();  // A start or a checker has read that.
  call();
  if (auto entry = cache_.TakeUnannounced(); entry && !blocked_) blocked_.emplace(step, *entry);
  const std::uint64_t rows = disk_.rows_read() - before;
  if (rows != 0) world_.observer.OnRead(self_, step, rows);
}

void SimProcess::Turn() {
  turn_scheduled_ = false;
  if (paused_) return;
  Feed(Now());
  Output output;
  Measure({Step::Kind::kOutput}, [&] { output = machine_->TakeOutput(); });
  const auto blocked = std::exchange(blocked_, {});
  if (blocked && !output.was_allowed_to_block) {
    world_.observer.OnBlocked(self_, blocked->first, blocked->second);
  }
  if (occupied_for_ == Duration{}) return EndTurn(std::move(output));
  turn_scheduled_ = true;
  Later(world_.queue.now() + std::exchange(occupied_for_, {}),
        [this, held = std::make_shared<Output>(std::move(output))] {
          turn_scheduled_ = false;
          EndTurn(std::move(*held));
          ScheduleTurn();
        });
}

void SimProcess::EndTurn(Output output) {
  Perform(std::move(output));
  BeginSync();
  ArmTimer();
}

void SimProcess::Feed(Moment now) {
  if (synced_ > durable_) {
    durable_ = synced_;
    Measure({Step::Kind::kDurable}, [&] { machine_->Durable(now, durable_); });
    Release();
  }
  for (const std::uint64_t id : std::exchange(prefetched_, {})) {
    Measure({Step::Kind::kPrefetched}, [&] { machine_->Prefetched(now, {id}); });
  }
  for (Message& message : std::exchange(inbox_, {})) {
    Measure({Step::Kind::kMessage, ByteAt(message.body, 0)},
            [&] { machine_->Receive(now, std::move(message)); });
  }
  for (Request& request : std::exchange(requests_, {})) {
    const auto number_of = [](const auto& command) { return command.kNumber; };
    Measure(
        {Step::Kind::kRequest, request.exchange ? api::Visit(number_of, request.exchange->command)
                                                : ByteAt(request.body, 1)},
        [&] { machine_->Serve(now, std::move(request)); });
  }
  if (machine_->NextDeadline() > now.monotonic) return;
  Measure({Step::Kind::kTimer}, [&] { machine_->Tick(now); });
}

void SimProcess::Perform(Output output) {
  if (!output.writes.writes.empty()) {
    world_.observer.OnApplied(self_, output.writes);
    TraceWrites(output.writes);
    MERIDIAN_CHECK(disk_.Apply(output.writes).has_value());
    cache_.OnWritten(output.writes);
    if (pretends_durable_) {
      synced_ = disk_.applied();
      ScheduleTurn();
    }
  }
  if (!output.defers_sync) sync_asked_ = disk_.applied();
  if (on_notice_) std::ranges::for_each(output.notices, on_notice_);
  for (Prefetch& prefetch : output.prefetches) BeginPrefetch(std::move(prefetch));
  const auto hold_or_send = [this](BatchId after, std::variant<Message, Answer> out) {
    MERIDIAN_CHECK(after <= disk_.applied());
    if (after <= durable_) return LetGo(std::move(out));
    held_.push_back({after, std::move(out)});
  };
  for (Outgoing& outgoing : output.messages) {
    hold_or_send(outgoing.after, std::move(outgoing.message));
  }
  for (Answer& answer : output.replies) {
    std::erase_if(held_, [&](const Held& held) {
      const auto* const replaced = std::get_if<Answer>(&held.output);
      return replaced != nullptr && replaced->tag == answer.tag;
    });
    const BatchId after = answer.after;
    hold_or_send(after, std::move(answer));
  }
}

void SimProcess::TraceWrites(const WriteBatch& batch) {
  std::uint64_t digest = batch.id.value;
  for (const meridian::Write& write : batch.writes) {
    digest = HashOf(write.key, HashOf(write.value.value_or(Bytes()), digest));
  }
  world_.trace.Add(world_.queue.now(), ToString(self_) + " writes batch " +
                                           std::to_string(batch.id.value) + ' ' + Hex(digest));
  if (!world_.trace.is_shown()) return;
  for (const meridian::Write& write : batch.writes) {
    if (write.column == Column::kData && write.value) {
      world_.trace.Note(DescribeRow(write.key, *write.value));
    }
  }
}

void SimProcess::Release() {
  std::deque<Held> still;
  for (Held& held : std::exchange(held_, {})) {
    if (held.after <= durable_) {
      LetGo(std::move(held.output));
    } else {
      still.push_back(std::move(held));
    }
  }
  held_ = std::move(still);
}

void SimProcess::LetGo(std::variant<Message, Answer> output) {
  if (auto* const message = std::get_if<Message>(&output)) {
    message->speaks = speaks_;
    return world_.network.Send(std::move(*message));
  }
  const Answer& answer = std::get<Answer>(output);
  const Bytes encoded = answer.exchange ? api::EncodeAnswer(answer.exchange->answer) : answer.body;
  world_.trace.Add(world_.queue.now(),
                   ToString(self_) + " answers " + Hex(HashOf(encoded, answer.tag.value)));
  const auto waiting = waiting_.find(answer.tag);
  // Once for each request: a second answer, or one to nobody, is a bug of the machine.
  MERIDIAN_CHECK(waiting != waiting_.end());
  const Answered answered = std::move(waiting->second);
  waiting_.erase(waiting);
  answered(answer.body);
}

void SimProcess::BeginSync() {
  if (paused_ || syncing_ || is_stalled_ || room_ == DiskRoom::kNone) return;
  if (disk_.synced() >= sync_asked_) return;
  syncing_ = true;
  ++syncs_;
  const BatchId up_to = disk_.applied();
  const auto spread = static_cast<std::uint64_t>((sync_most_ - sync_least_).count());
  Later(world_.queue.now() + sync_least_ + Micros(random_.Below(spread + 1)), [this, up_to] {
    syncing_ = false;
    disk_.Sync(up_to);
    synced_ = std::max(synced_, up_to);
    ScheduleTurn();
    BeginSync();
  });
}

void SimProcess::ArmTimer() {
  const Instant next = machine_->NextDeadline();
  if (next >= armed_) return;
  armed_ = next;
  Later(next - monotonic_offset_, [this, next] {
    if (armed_ != next) return;
    armed_ = kNever;
    ScheduleTurn();
  });
}

void SimProcess::Write(Severity severity, std::string line) {
  const char* const kind = severity == Severity::kInfo ? " says: " : " warns: ";
  world_.trace.Add(world_.queue.now(), ToString(self_) + kind + line);
}

}  // namespace meridian::sim
