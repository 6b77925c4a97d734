#include "wan/shipping/outbox.h"

#include <algorithm>
#include <numeric>
#include <set>

#include "base/check.h"

namespace meridian::wan {
namespace {

constexpr unsigned kDoublingsMax = 5;
constexpr std::size_t kAssumedRowBytes = 200;  // before any was seen
// A link with little room gets at least this much at a time: smaller ones compress badly.
constexpr std::size_t kParcelBytesMin = 16 * 1024;
// A batch exceeds its limit by up to this much, to keep the rows of one key together.
constexpr std::size_t kRestOfKeyBytesMax = 4096;
// A gateway that is late by less than this loses nothing of the rate for pages.
constexpr Duration kPageBurst = std::chrono::milliseconds(20);

// Places in SendOrder. A live row that travels in pieces has a line of its own, so that small ones
// need not wait until all of it has left.
constexpr std::size_t kLive = 0;
constexpr std::size_t kLargeLive = 1;
constexpr std::size_t kCatchUp = 2;
constexpr std::array<std::size_t, kAllPriorities.size()> kLineOf{kLive, kCatchUp, 3, 4};

// A region holds these dots once it has applied the row.
void AddDots(crdt::EncodedRow row, crdt::SeenVector& dots) {
  for (const crdt::StampedDot& one : row.dots()) dots.Add(one.dot);
}

const crdt::SeenVector& Find(const crdt::PartitionMap<crdt::SeenVector>& vectors,
                             crdt::PartitionKey key) {
  static const crdt::SeenVector kNothing;
  const crdt::SeenVector* const found = vectors.Find(key);
  return found == nullptr ? kNothing : *found;
}

// A count that wrapped around would close its window for ever.
void Deduct(std::size_t& count, std::size_t bytes) {
  MERIDIAN_CHECK(bytes <= count);
  count -= bytes;
}

}  // namespace

void Outbox::Believe(crdt::PartitionKey partition, const crdt::SeenVector& held,
                     const crdt::SeenVector& denied) {
  crdt::SeenVector& ours = held_.FindOrAdd(partition);
  ours.Merge(held);
  if (!denied.empty()) ours = ours.Without(denied);
}

std::size_t Outbox::LineOf(const OutgoingRow& row, Priority priority) const {
  const bool is_large = row.row.ApproximateBytes() > options_.piece_bytes;
  return priority == Priority::kLive && is_large ? kLargeLive
                                                 : kLineOf[static_cast<std::size_t>(priority)];
}

// More is written than the link carries, or it was down: who comes now would wait behind all of it.
// What one batch carries is soon gone, and may stay.
void Outbox::LeaveLateOnesToTheLog(Line& line) {
  while (IsFull(line) && now_ > line.pending.FrontSince() + options_.live_wait_max) {
    NotOnWay(line.pending.Front());
    line.pending.Pop();
  }
}

bool Outbox::Offer(const OutgoingRow& row, Priority priority) {
  if (Rests(row.partition)) return false;
  crdt::SeenVector& on_way = on_way_.FindOrAdd(row.partition);
  // An audit knows better than we do what is held there.
  const auto is_lacking = [&](const crdt::StampedDot& one) {
    return !on_way.Contains(one.dot) &&
           (priority == Priority::kRepair || !Holds(row.partition, one.dot));
  };
  if (std::ranges::none_of(row.row.dots(), is_lacking)) return true;
  const std::size_t bytes = row.row.ApproximateBytes();
  ++offered_rows_;
  offered_bytes_ += bytes;
  Line& line = lines_[LineOf(row, priority)];
  if (priority == Priority::kLive) LeaveLateOnesToTheLog(line);
  if (line.pending.bytes() + bytes > options_.pending_bytes_max && !line.pending.empty()) {
    return false;
  }
  AddDots(row.row, on_way);
  line.pending.Push(row, now_);
  return true;
}

void Outbox::OfferPage(RegionFillRows page, Priority priority) {
  Line& line = lines_[kLineOf[static_cast<std::size_t>(priority)]];
  const bool waits = std::ranges::any_of(line.pages, [&](const Page& one) {
    return one.message.answer.id == page.answer.id && one.message.to == page.to &&
           one.message.answer.key == page.answer.key;
  });
  if (waits || line.page_bytes >= options_.page_bytes_max) return;
  const std::size_t bytes = page.answer.rest.size();
  line.page_bytes += bytes;
  line.pages.push_back({std::move(page), now_, bytes});
}

bool Outbox::HasPageOlderThan(Instant instant) const {
  return std::ranges::any_of(lines_, [&](const Line& line) {
    return !line.pages.empty() && line.pages.front().since < instant;
  });
}

std::size_t Outbox::usual_row_bytes() const {
  return offered_rows_ == 0 ? kAssumedRowBytes : offered_bytes_ / offered_rows_;
}

const crdt::SeenVector& Outbox::OnWay(crdt::PartitionKey partition) const {
  return Find(on_way_, partition);
}

crdt::SeenVector Outbox::Missing(crdt::PartitionKey partition, const crdt::SeenVector& seen) const {
  const crdt::SeenVector missing = NotHeld(partition, seen);
  return missing.empty() ? missing : missing.Without(Find(on_way_, partition));
}

crdt::SeenVector Outbox::NotHeld(crdt::PartitionKey partition, const crdt::SeenVector& seen) const {
  return seen.Without(Find(held_, partition));
}

bool Outbox::Holds(crdt::PartitionKey partition, const crdt::Dot& dot) const {
  return Find(held_, partition).Contains(dot);
}

bool Outbox::HoldsAll(crdt::PartitionKey partition, const crdt::SeenVector& dots) const {
  return Find(held_, partition).Covers(dots);
}

bool Outbox::HasRoom(Priority priority) const {
  const Line& line = lines_[kLineOf[static_cast<std::size_t>(priority)]];
  return line.pending.bytes() < options_.pending_bytes_max / 2;
}

std::size_t Outbox::pending_bytes() const {
  return std::accumulate(
      lines_.begin(), lines_.end(), std::size_t{0},
      [](std::size_t bytes, const Line& line) { return bytes + line.pending.bytes(); });
}

std::size_t Outbox::in_flight_bytes() const {
  return std::accumulate(
      lines_.begin(), lines_.end(), std::size_t{0},
      [](std::size_t bytes, const Line& line) { return bytes + line.in_flight_bytes; });
}

std::size_t Outbox::waiting_bytes() const {
  return pending_bytes() + in_flight_bytes();
}

std::size_t Outbox::waiting_bytes(Priority priority) const {
  const auto of = [this](std::size_t line) {
    return lines_[line].pending.bytes() + lines_[line].in_flight_bytes + lines_[line].page_bytes;
  };
  return of(kLineOf[static_cast<std::size_t>(priority)]) +
         (priority == Priority::kLive ? of(kLargeLive) : 0);
}

bool Outbox::IsFull(const Line& line) const {
  return line.pending.bytes() >= options_.batch_bytes;
}

// Whether another batch may be under way.
bool Outbox::IsOpen(const Line& line) const {
  if (line.in_flight_bytes >= options_.window_bytes) return false;
  if (&line != &lines_[kLive]) return in_flight_bytes() < credit_ - credit_ / 4;
  // One large row can exceed all of the credit, and must not take the quarter of the live rows.
  return in_flight_bytes() < credit_ || line.in_flight_bytes < credit_ / 4;
}

Instant Outbox::PageDueAt(const Line& line) const {
  return line.pages.empty() || !IsOpen(line) ? kNever : pages_after_;
}

Instant Outbox::RowsDueAt(const Line& line) const {
  if (!line.unsent.empty()) return Instant{};
  if (line.pending.empty() || !IsOpen(line)) return kNever;
  return IsFull(line) ? Instant{} : line.last_batch + options_.gather;
}

bool Outbox::IsDue(const Line& line, Instant now) const {
  const Instant due = DueAt(line);
  return due != kNever && now >= due;
}

std::optional<Outbox::Parcel> Outbox::Next(Instant now, std::size_t room) {
  now_ = now;
  std::erase_if(resting_, [&](const auto& one) { return now >= one.second; });
  if (room == 0) {
    held_up_ = true;
    return std::nullopt;
  }
  if (std::exchange(held_up_, false)) OnRoom(now);
  had_room_ = now;
  FindOverdue(now);
  SendOrder::Ready ready{};
  std::ranges::transform(lines_, ready.begin(), [&](const Line& line) { return IsDue(line, now); });
  const std::optional<std::size_t> line = order_.Choose(ready);
  if (!line) return std::nullopt;
  Parcel parcel = SendFrom(now, *line, room);
  order_.OnSent(*line, parcel.bytes, ready);
  return parcel;
}

// Of a row and a page, the one that has waited longer goes first.
Outbox::Parcel Outbox::SendFrom(Instant now, std::size_t of, std::size_t room) {
  Line& line = lines_[of];
  if (!line.unsent.empty()) return Send(now, line.unsent.front(), room);
  MERIDIAN_CHECK(IsOpen(line));  // Nothing new leaves beyond the window and the credit.
  if (now < PageDueAt(line) ||
      (now >= RowsDueAt(line) && line.pending.FrontSince() <= line.pages.front().since)) {
    return Send(now, BeginBatch(now, of, room), room);
  }
  Parcel parcel = SendPage(line, room);
  const std::chrono::duration<double> takes(static_cast<double>(parcel.bytes) /
                                            static_cast<double>(page_rate_));
  pages_after_ =
      std::max(pages_after_, now - kPageBurst) + std::chrono::duration_cast<Duration>(takes);
  return parcel;
}

Outbox::Parcel Outbox::SendPage(Line& line, std::size_t room) {
  MERIDIAN_CHECK(!line.pages.empty());
  Page& page = line.pages.front();
  const std::size_t most =
      std::clamp(room, kParcelBytesMin, std::max(kParcelBytesMin, options_.batch_bytes));
  if (page.packed.empty() && page.bytes > most) {
    page.packed = Pack(page.message);
    page.fragments_id = boot_id_ - ++split_pages_;  // LargeMessages counts upwards.
  }
  Parcel parcel{{}, page.bytes};
  if (page.packed.empty()) {
    parcel.message = std::move(page.message);
  } else {
    parcel.bytes = std::min(most, page.packed.size() - page.offset);
    parcel.message = Fragment{page.fragments_id, page.offset, page.packed.size(),
                              page.packed.substr(page.offset, most)};
    page.offset += parcel.bytes;
    if (page.offset < page.packed.size()) return parcel;
  }
  Deduct(line.page_bytes, page.bytes);
  line.pages.pop_front();
  return parcel;
}

// Takes what is pending into flight: rows that fit one message, or one that travels in pieces.
std::uint64_t Outbox::BeginBatch(Instant now, std::size_t of, std::size_t room) {
  Line& line = lines_[of];
  MERIDIAN_CHECK(!line.pending.empty() && !Rests(line.pending.Front().partition));
  const std::size_t limit = std::min(options_.batch_bytes, std::max(room, kParcelBytesMin));
  InFlight flight{of};
  // A number that was set must not show there with the increments that it has replaced.
  const auto ends_key = [&](crdt::EncodedRow next) {
    const crdt::EncodedRow last = flight.rows[flight.rows.size() - 1];
    return next.space() == last.space() && next.ReadName().key == last.ReadName().key &&
           flight.bytes + next.ApproximateBytes() <= limit + kRestOfKeyBytesMax;
  };
  do {
    const auto [partition, row] = line.pending.Front();
    const bool is_large = row.ApproximateBytes() > options_.piece_bytes;
    if (is_large && !flight.rows.empty()) break;
    flight.bytes += row.ApproximateBytes();
    flight.rows.Add(row);
    flight.partitions.push_back(partition);
    line.pending.Pop();
    if (!is_large) continue;
    flight.packed = Pack(MakeBatch(last_number_ + 1, flight));
    break;
  } while (!line.pending.empty() && (flight.bytes < limit || ends_key(line.pending.Front().row)));
  MERIDIAN_CHECK(!line.pending.empty() || line.pending.bytes() == 0);
  MERIDIAN_CHECK(flight.packed.empty() || flight.rows.size() == 1);
  line.in_flight_bytes += flight.bytes;
  line.last_batch = now;
  in_flight_.emplace(++last_number_, std::move(flight));
  line.unsent.push_back(last_number_);
  return last_number_;
}

Outbox::Parcel Outbox::Send(Instant now, std::uint64_t number, std::size_t room) {
  InFlight& flight = in_flight_.at(number);
  MERIDIAN_CHECK(IsUnsent(number, flight));
  Parcel parcel = flight.packed.empty() ? Parcel{MakeBatch(number, flight), flight.bytes}
                                        : SendPiece(number, flight, room);
  if (flight.offset < flight.packed.size()) return parcel;  // there is more of it
  std::erase(lines_[flight.line].unsent, number);
  flight.sent = now;
  if (++flight.times_sent > 1) ++resent_batches_;
  return parcel;
}

Outbox::Parcel Outbox::SendPiece(std::uint64_t number, InFlight& flight, std::size_t room) const {
  MERIDIAN_CHECK(flight.offset < flight.packed.size());
  const std::size_t most = std::min(options_.piece_bytes, std::max(room, kParcelBytesMin));
  BatchPiece piece{boot_id_, number, flight.packed.size(), flight.offset,
                   flight.packed.substr(flight.offset, most)};
  flight.offset += piece.bytes.size();
  const std::size_t bytes = piece.bytes.size();
  return {std::move(piece), bytes};
}

Batch Outbox::MakeBatch(std::uint64_t number, const InFlight& flight) const {
  return {boot_id_, number, flight.rows};
}

// Patient with a slow link: resending into a full pipe only fills it further.
Duration Outbox::ResendAfter() const {
  return std::max(options_.resend_after, 4 * round_trip_) * (1 << doublings_);
}

bool Outbox::IsUnsent(std::uint64_t number, const InFlight& flight) const {
  return std::ranges::find(lines_[flight.line].unsent, number) != lines_[flight.line].unsent.end();
}

// What was sent since there last was room has been waiting behind the link's queue until now.
void Outbox::OnRoom(Instant now) {
  for (auto& [number, flight] : in_flight_) {
    if (flight.sent >= had_room_) flight.sent = now;
  }
}

void Outbox::FindOverdue(Instant now) {
  for (auto& [number, flight] : in_flight_) {
    if (IsUnsent(number, flight) || now < flight.sent + ResendAfter()) continue;
    // Batches that were sent together count as one silence.
    if (flight.sent >= doubled_at_ && doublings_ < kDoublingsMax) {
      ++doublings_;
      doubled_at_ = now;
    }
    // Of pieces the last one: who lacks others says so.
    const std::size_t size = flight.packed.size();
    SendAgain(number, flight, size - std::min(size, options_.piece_bytes));
  }
}

// What was live is no longer fresh: after an outage there may be much of it, and it goes with the
// other rows that are late.
void Outbox::SendAgain(std::uint64_t number, InFlight& flight, std::size_t from) {
  flight.offset = from;
  if (IsUnsent(number, flight)) return;
  if (flight.line == kLive) {
    Deduct(lines_[kLive].in_flight_bytes, flight.bytes);
    lines_[kCatchUp].in_flight_bytes += flight.bytes;
    flight.line = kCatchUp;
  }
  lines_[flight.line].unsent.push_back(number);
}

void Outbox::SendAllAgain() {
  for (auto& [number, flight] : in_flight_) SendAgain(number, flight, 0);
  for (Line& line : lines_) {
    if (!line.pages.empty()) line.pages.front().offset = 0;
  }
}

void Outbox::WithdrawBacklog() {
  for (const Priority priority : {Priority::kCatchUp, Priority::kBootstrap}) {
    WithdrawLine(kLineOf[static_cast<std::size_t>(priority)]);
  }
}

void Outbox::WithdrawAll() {
  for (std::size_t line = 0; line < lines_.size(); ++line) WithdrawLine(line);
}

void Outbox::WithdrawLine(std::size_t line) {
  lines_[line].pending.ForEach([this](const OutgoingRow& row) { NotOnWay(row); });
  std::erase_if(in_flight_, [&](const auto& entry) {
    if (entry.second.line != line) return false;
    NotOnWay(entry.second);
    return true;
  });
  lines_[line] = {};
}

void Outbox::Withdraw(PlacementId placement) {
  const auto is_its = [&](crdt::PartitionKey key) { return key.placement == placement; };
  for (Line& line : lines_) {
    DropPending(line, is_its);
    std::erase_if(line.pages, [&](const Page& page) {
      if (page.message.answer.key.placement != placement) return false;
      Deduct(line.page_bytes, page.bytes);
      return true;
    });
  }
  std::erase_if(in_flight_, [&](const auto& entry) {
    const auto& [number, flight] = entry;
    if (std::ranges::none_of(flight.partitions, is_its)) return false;
    NotOnWay(flight);
    Deduct(lines_[flight.line].in_flight_bytes, flight.bytes);
    std::erase(lines_[flight.line].unsent, number);
    return true;
  });
  held_.EraseIf([&](const auto& held) { return is_its(held.first); });
}

void Outbox::DropPending(Line& line, const std::function<bool(crdt::PartitionKey)>& is_dropped) {
  line.pending.EraseIf([&](const OutgoingRow& row) {
    if (!is_dropped(row.partition)) return false;
    NotOnWay(row);
    return true;
  });
}

void Outbox::OnPiecesWanted(const PiecesWanted& wanted) {
  const auto flight = in_flight_.find(wanted.number);
  if (wanted.boot_id != boot_id_ || flight == in_flight_.end()) return;
  if (wanted.from >= flight->second.packed.size()) return;
  SendAgain(wanted.number, flight->second, wanted.from);
}

Instant Outbox::NextDeadline() const {
  Instant next = kNever;
  for (const Line& line : lines_) next = std::min(next, DueAt(line));
  for (const auto& [number, flight] : in_flight_) {
    if (!IsUnsent(number, flight)) next = std::min(next, flight.sent + ResendAfter());
  }
  // Nothing tells when the link has room again.
  return held_up_ ? std::max(next, now_ + options_.gather) : next;
}

void Outbox::OnAck(Instant now, const BatchAck& ack) {
  if (ack.boot_id != boot_id_) return;
  for (const std::uint64_t number : ack.numbers) {
    const auto at = in_flight_.find(number);
    if (at == in_flight_.end()) continue;
    const InFlight& flight = at->second;
    if (flight.times_sent == 1) {
      const Duration sample = now - flight.sent;
      round_trip_ = round_trip_ == Duration{} ? sample : (7 * round_trip_ + sample) / 8;
      doublings_ = 0;
    }
    End(now, number, {});
  }
  // How long these took says how long the region waited for its nodes, and nothing of the link.
  for (const BatchPart& part : ack.parts) {
    if (!std::ranges::is_sorted(part.left)) continue;
    doublings_ = 0;
    End(now, part.number, part.left);
  }
}

void Outbox::End(Instant now, std::uint64_t number, const std::vector<std::uint32_t>& left) {
  const auto flight = in_flight_.extract(number);
  if (!flight) return;
  Line& line = lines_[flight.mapped().line];
  Deduct(line.in_flight_bytes, flight.mapped().bytes);
  std::erase(line.unsent, number);
  MERIDIAN_CHECK(!in_flight_.empty() || (in_flight_bytes() == 0 && line.unsent.empty()));
  std::set<crdt::PartitionKey> refused;
  for (std::uint32_t place = 0; place < flight.mapped().rows.size(); ++place) {
    const OutgoingRow row = flight.mapped().At(place);
    NotOnWay(row);
    if (!std::ranges::binary_search(left, place)) {
      AddDots(row.row, held_.FindOrAdd(row.partition));
    } else if (resting_.insert_or_assign(row.partition, now + options_.rest).second) {
      refused.insert(row.partition);
    }
  }
  if (refused.empty()) return;
  // What is pending of these would only come back as well.
  for (Line& each : lines_)
    DropPending(each, [&](crdt::PartitionKey key) { return refused.contains(key); });
}

void Outbox::NotOnWay(const OutgoingRow& row) {
  crdt::SeenVector& on_way = on_way_.FindOrAdd(row.partition);
  for (const crdt::StampedDot& one : row.row.dots()) on_way.Remove(one.dot);
}

void Outbox::NotOnWay(const InFlight& flight) {
  for (std::size_t place = 0; place < flight.rows.size(); ++place) NotOnWay(flight.At(place));
}

std::optional<crdt::Stamp> Outbox::OldestStamp(RegionId origin) const {
  std::optional<crdt::Stamp> oldest;
  const auto consider = [&](const OutgoingRow& row) {
    for (const crdt::StampedDot& version : row.row.versions()) {
      if (oldest && !(version.stamp < *oldest)) continue;
      if (version.dot.actor.region() == origin && !Holds(row.partition, version.dot)) {
        oldest = version.stamp;
      }
    }
  };
  // Rows from logs come after fresh ones, so the oldest may be anywhere.
  for (const auto& [number, flight] : in_flight_) {
    for (std::size_t place = 0; place < flight.rows.size(); ++place) consider(flight.At(place));
  }
  for (const Line& line : lines_) line.pending.ForEach(consider);
  return oldest;
}

}  // namespace meridian::wan
