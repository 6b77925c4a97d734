#include "local/transfer/partition_sender.h"

#include <algorithm>

#include "base/check.h"
#include "local/repair/page_choice.h"
#include "local/transfer/page_stream.h"

namespace meridian::local {
namespace {

// A cursor lasts for at least this long after its last request.
constexpr Duration kCursorLifetime = std::chrono::seconds(60);
constexpr Duration kVerifierPoll = std::chrono::milliseconds(2);
// A page may follow these in the same turn.
constexpr std::size_t kDotsTriedFromLog = 512;
// Rows looked at for one answer, when the asker has most of them.
constexpr std::size_t kRowsLookedAt = 4096;
// A gentle piece is a part of a whole one, so that the turn of who takes it in, which serves
// clients as well, is over within a millisecond.
constexpr std::size_t kPiecesOfWhole = 8;

// Release 0.5 numbers the streams of its refills apart from its others, by this bit.
constexpr std::uint64_t kRefillIdBit = std::uint64_t{1} << 31;

// A number begins with its asker's incarnation. After a lost disk that may be below the one of a
// start which the asker's ring has forgotten, so only the streams of one start have an order.
bool IsEarlierStream(std::uint64_t number, std::uint64_t other) {
  return number >> 32 == other >> 32 && number < other;
}

// A page takes at most a quarter of a second on a capped link, unless it would be tiny.
std::size_t PageBytesOn(const topology::Link& link) {
  constexpr std::size_t kPageBytesMin = 4096;
  return link.cap_bits_per_second == 0
             ? SIZE_MAX
             : std::max<std::size_t>(link.cap_bits_per_second / 8 / 4, kPageBytesMin);
}

}  // namespace

void PartitionSender::OnAsk(ProcessId from, const FillRequest& ask, bool sound) {
  Accept(from, std::nullopt, ask, sound);
}

void PartitionSender::OnAsk(ProcessId gateway, const FillElsewhere& ask) {
  Accept(ask.peer, gateway, ask.request, true);
}

void PartitionSender::Accept(ProcessId asker, std::optional<ProcessId> gateway,
                             const FillRequest& ask, bool sound) {
  if (!replica_.log().Holds(ask.key)) return;
  const bool is_single = ask.stream.empty();
  const Asker name{asker, ask.key, ((is_single ? ask.id : ask.stream.number) & kRefillIdBit) != 0};
  Cursor& cursor = cursors_[name];
  if (!is_single && IsEarlierStream(ask.stream.number, cursor.stream)) return;
  if (is_single || ask.stream.number != cursor.stream) cursor = {ask.stream.number, cursor.gate};
  if ((is_single || ask.stream.opens) && !std::exchange(cursor.was_opened, true)) {
    cursor.ask = ask;
    cursor.sound = sound;
  }
  cursor.last_id = std::max(cursor.last_id, is_single ? ask.id : ask.stream.last_id);
  cursor.gateway = gateway;
  cursor.is_idle = false;
  if (!cursor.IsDue()) {
    std::erase(due_, name);
  } else if (std::ranges::find(due_, name) == due_.end()) {
    due_.push_back(name);
  }
  // A stream's pages wait for a tick each, so that clients have their turns between them.
  if (is_single) AnswerNext();
}

bool PartitionSender::IsReady(const Cursor& cursor) const {
  return !cursor.gate.IsWaiting(turn_) && cursor.unverified.empty();
}

void PartitionSender::AnswerNext() {
  const auto next =
      std::ranges::find_if(due_, [&](const Asker& one) { return IsReady(cursors_.at(one)); });
  if (next == due_.end()) return;
  const Asker name = *next;
  due_.erase(next);
  Cursor& cursor = cursors_.at(name);
  Answer(name.process, cursor);
  if (cursor.IsDue()) {
    due_.push_back(name);
  } else if (cursor.stream == 0) {
    cursors_.erase(name);
  }
}

void PartitionSender::Answer(ProcessId asker, Cursor& cursor) {
  const FillRequest& ask = *cursor.ask;
  if (!replica_.log().Holds(ask.key) || (cursor.gateway && replica_.Lacks(ask.key)))
    return cursor.ask.reset();
  const bool gently = !cursor.gateway && ring_.GainsPartition(ask.key, {asker.number});
  const std::size_t parts = gently ? kPiecesOfWhole : 1;
  const topology::Link link = ring_.topology().LinkBetween(ring_.self().region, asker.region);
  const PageSize size{std::min(bytes_per_answer_ / parts, PageBytesOn(link)),
                      kRowsLookedAt / parts};
  FillRows answer{
      .id = ask.id, .key = ask.key, .sound = cursor.sound && !replica_.log().IsIncomplete(ask.key)};
  PageReading reading;
  const auto read = [&] {
    if (ReadLog(ask, size, answer, reading) || turn_.HasMissed()) return;
    const LeafSet skipped = cursor.skipper.Skippable(replica_, ask);
    if (!turn_.HasMissed()) reading = ReadPage(replica_, ask, skipped, size, answer);
  };
  if (!cursor.gate.Try(turn_, read)) return;
  rows_read_ += reading.rows;
  cursor.unverified = std::move(reading.unverified);
  if (!cursor.unverified.empty()) return;
  dangling_ += reading.unreadable;
  Send(asker, cursor, std::move(answer));
}

void PartitionSender::Send(ProcessId asker, Cursor& cursor, FillRows answer) {
  const FillRequest& ask = cursor.ask.value();
  // A copy that is being filled vouches for nothing (rule 9).
  MERIDIAN_CHECK(!replica_.log().IsIncomplete(ask.key) || (!answer.sound && !cursor.gateway));
  // Each page moves the cursor on, and skips only leaves whose sums the asker has sent.
  MERIDIAN_CHECK(!answer.page || answer.page->to.empty() || answer.page->to > ask.after);
  MERIDIAN_CHECK(answer.streamed.skipped.empty() || !ask.stream.leaves.empty());
  rows_sent_ += answer.rows.size();
  if (answer.page && !answer.page->to.empty()) {
    cursor.ask->after = answer.page->to;
    ++cursor.ask->id;
  } else {
    cursor.ask.reset();
    cursor.skipper = {};
  }
  if (!cursor.gateway) return turn_.Send(asker, Pack(answer));
  turn_.Send(*cursor.gateway, Pack(FilledElsewhere{asker, std::move(answer)}), turn_.Barrier());
}

// What was asked in this ring was asked in the view before.
void PartitionSender::FollowView(Moment) {
  std::erase_if(cursors_, [](const auto& one) { return !one.second.gateway; });
  std::erase_if(due_, [&](const Asker& one) { return !cursors_.contains(one); });
}

void PartitionSender::PollVerifier() {
  for (const Asker& name : due_) {
    Bytes& row = cursors_.at(name).unverified;
    if (row.empty()) continue;
    replica_.verifier().Hurry();
    if (replica_.verifier().WhyAbsent(name.key, row) != RowAbsence::kUnknown) row.clear();
  }
}

void PartitionSender::Sweep() {
  std::erase_if(due_, [&](const Asker& one) { return cursors_.at(one).is_idle; });
  std::erase_if(cursors_, [](const auto& one) { return one.second.is_idle; });
  for (auto& [name, cursor] : cursors_) cursor.is_idle = true;
}

// The sweep needs no deadline, because other parts tick often enough.
void PartitionSender::Tick(Moment now) {
  if (now.monotonic >= next_sweep_) {
    next_sweep_ = now.monotonic + kCursorLifetime;
    Sweep();
  }
  if (now.monotonic >= next_poll_) {
    next_poll_ = now.monotonic + kVerifierPoll;
    PollVerifier();
  }
  AnswerNext();
}

Instant PartitionSender::NextDeadline() const {
  Instant next = kNever;
  for (const Asker& name : due_) {
    const Cursor& cursor = cursors_.at(name);
    if (IsReady(cursor)) return Instant{};
    if (!cursor.unverified.empty()) next = next_poll_;
  }
  return next;
}

// False when that is not the way: much is missing, or something that no log has any more. Then the
// asker may show what was collected since.
bool PartitionSender::ReadLog(const FillRequest& ask, PageSize size, FillRows& answer,
                              PageReading& reading) const {
  if (!ask.after.empty()) return false;
  const crdt::SeenVector& seen = replica_.log().Seen(ask.key);
  const crdt::SeenVector missing = seen.Without(ask.seen);
  if (!ask.passed && PageChoice(replica_, size.bytes).IsDense(ask.key, missing)) return false;
  if (missing.empty()) return true;
  if (!ask.passed && replica_.log().FirstTrimmed(ask.key, missing, kDotsTriedFromLog)) return false;
  PartitionLog::Slice slice;
  replica_.log().Read(ask.key, missing, size.bytes, slice,
                      ask.passed ? PartitionLog::kDotsPerRead : kDotsTriedFromLog);
  for (crdt::PartitionSeen& trimmed : slice.trimmed) answer.trimmed = std::move(trimmed.seen);
  if (!ask.passed && !answer.trimmed.empty()) {
    answer.trimmed = {};
    return false;
  }
  reading = {slice.rows.size(), slice.dangling, {}};
  answer.rows = std::move(slice.rows);
  // Without rows the next answer would be the same. Then what is left may be on another node only.
  answer.more = slice.more && !answer.rows.empty();
  answer.sound = answer.sound && (answer.more || !slice.more);
  return true;
}

void PartitionSender::Describe(Moment, api::Report& report) const {
  report.Counter("fill_rows_sent_total", "Rows sent to bootstrap other nodes.", rows_sent_);
  report.Counter("fill_rows_read_total",
                 "Rows read to fill other nodes, whether they lacked them or not.", rows_read_);
}

}  // namespace meridian::local
