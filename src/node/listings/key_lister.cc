#include "node/listings/key_lister.h"

#include <algorithm>

#include "api/request_rules.h"
#include "base/big_endian.h"
#include "crdt/types/types.h"
#include "local/replica/partition_range.h"
#include "node/requests/outcome_answer.h"

namespace meridian::node {
namespace {

constexpr std::uint32_t kPartsAtOnce = 16;
constexpr std::uint32_t kRowsOfAPart = 1000;
constexpr std::size_t kCursorEnd = 8;  // A cursor of SCAN keeps so many bytes of a storage key.
// A page may pass over this many dead rows for each key that it was asked for, and for ten more.
constexpr std::size_t kDeadRowsOfAKey = 100;

}  // namespace

void KeyLister::Start(Moment now, std::uint64_t id, api::ListKeys command, Instant deadline) {
  Listing listing;
  const topology::Namespace& space = *ring_.topology().FindNamespace(command.space);
  const PlacementId placement = space.placement;
  listing.space = space.id;
  listing.first = {placement, {0}};
  if (!command.after.empty()) {
    listing.from = command.after;
    const Token token{ReadBigEndian<std::uint64_t>(ByteView(command.after).substr(2))};
    listing.first = ring_.PartitionOfToken(placement, token);
  }
  // One row more tells where the next page begins.
  listing.rows_at_once = std::min(command.limit + 1, kRowsOfAPart);
  listing.deadline = deadline;
  listing.stops = deadline - (deadline - now.monotonic) / 4;
  listing.command = std::move(command);
  ReadOn(now, id, listings_.emplace(id, std::move(listing)).first->second);
}

void KeyLister::ReadOn(Moment now, std::uint64_t id, Listing& listing) {
  const topology::Topology& topology = ring_.topology();
  const std::uint32_t left = topology.partitions() - listing.first.partition.value;
  listing.parts.assign(std::min(left, listing.parts_at_once), {});
  listing.awaited = listing.parts.size();
  crdt::PartitionKey key = listing.first;
  for (Part& part : listing.parts) {
    const auto range = local::PartitionRange::Of(key, topology.partition_bits);
    const topology::PreferenceList* const list = ring_.ListOf(key);
    local::RangeOrder order;
    part.ticket = tickets_.Next();
    order.ticket = {part.ticket};
    order.partition = key;
    order.from = key == listing.first ? std::max(listing.from, range.begin) : range.begin;
    order.to = local::EndOfListing(range.end, listing.space);
    order.rows_max = listing.rows_at_once;
    order.wish = {local::SummaryWish::Kind::kOfKeys};
    order.r = list == nullptr ? 1 : list->primaries / 2 + 1;
    order.timeout = std::max(listing.deadline - now.monotonic, Duration{1});
    reads_.emplace(part.ticket, id);
    coordinator_.ReadRange(now, std::move(order));
    ++key.partition.value;
  }
}

bool KeyLister::OnRange(Moment now, local::RangeOutcome& outcome) {
  const auto read = reads_.extract(outcome.end.ticket.value);
  if (read.empty()) return false;
  const auto at = listings_.find(read.mapped());
  if (at == listings_.end()) return true;
  Listing& listing = at->second;
  // This read had only what the earlier ones had left of the time.
  if (outcome.end.status == local::OutcomeStatus::kTimedOut && listing.has_passed_partition) {
    EndEarly(at);
    return true;
  }
  if (outcome.end.status != local::OutcomeStatus::kDone) {
    End(at, AnswerOf(now.wall, outcome.end, Shown::kValues, ring_.topology(), signer_));
    return true;
  }
  listing.after = std::max(listing.after, outcome.end.after);
  const auto part = std::ranges::find(listing.parts, outcome.end.ticket.value, &Part::ticket);
  part->page = std::move(outcome);
  if (--listing.awaited == 0) TakeParts(now, at);
  return true;
}

void KeyLister::TakeParts(Moment now, ListingMap::iterator at) {
  Listing& listing = at->second;
  listing.from.clear();
  const auto answer = [&] { return End(at, {.values = {Encode(listing.page)}}); };
  for (Part& part : listing.parts) {
    if (!AddRows(now, listing, *part.page)) return answer();
    if (!part.page->next.empty()) {
      listing.from = std::move(part.page->next);
      // Where one page is not all, those of others would be read in vain.
      listing.parts_at_once = 1;
      listing.rows_at_once = std::min(2 * listing.rows_at_once, kRowsOfAPart);
      break;
    }
    Close(listing);  // keys do not go on in the next partition
    ++listing.first.partition.value;
    listing.has_passed_partition = true;
  }
  if (listing.from.empty()) {
    listing.parts_at_once = std::min(2 * listing.parts_at_once, kPartsAtOnce);
  }
  if (listing.first.partition.value == ring_.topology().partitions()) return answer();
  const bool is_late = now.monotonic >= listing.stops;
  if (!is_late) return ReadOn(now, at->first, listing);
  EndEarly(at);
}

void KeyLister::EndEarly(ListingMap::iterator at) {
  Listing& listing = at->second;
  const auto range = local::PartitionRange::Of(listing.first, ring_.topology().partition_bits);
  listing.page.next = listing.open           ? listing.open_start
                      : listing.from.empty() ? range.begin
                                             : listing.from;
  End(at, {.values = {Encode(listing.page)}});
}

bool KeyLister::AddRows(Moment now, Listing& listing, local::RangeOutcome& page) {
  const std::uint64_t now_ms = EpochMilliseconds(now.wall);
  for (const local::StoredRow& row : page.rows) {
    if (!AddRow(now_ms, listing, row)) return false;
  }
  if (page.next.empty() || page.rows.empty()) return true;
  // The rest of a kind says nothing new if it is known to be there, or its key is not wanted.
  const Bytes& last = page.rows.back().key;
  const ByteView element = crdt::ElementOf(last);
  const Bytes start = last.substr(0, last.size() - element.size());
  if (!listing.open || listing.open_start != start) {
    page.next = std::max(page.next, start + '\xff');
    return true;
  }
  const crdt::Kind kind = crdt::KindOf(element);
  std::vector<crdt::Kind>& kinds = listing.open->kinds;
  bool is_there = std::ranges::find(kinds, kind) != kinds.end();
  if (!is_there && page.summary.count > 0) {
    kinds.push_back(kind);
    is_there = true;
  }
  if (is_there) page.next = std::max(page.next, start + crdt::EndOf(kind));
  return true;
}

bool KeyLister::AddRow(std::uint64_t now_ms, Listing& listing, const local::StoredRow& row) {
  const Result<crdt::RowKey> key = crdt::ParseStorageKey(row.key);
  const topology::Namespace* const space = ring_.topology().FindNamespace(listing.command.space);
  if (!key || space == nullptr || key->space != space->id) return true;
  if (!key->key.starts_with(listing.command.prefix)) return true;
  const DatabaseRouting* const routing = ring_.routing().Of(space->id);
  const bool is_copy = routing != nullptr && routing->ServerOf(key->key) != space->id;
  if (is_copy && !listing.command.shows_copies) return true;
  if (!listing.open || listing.open->key != key->key) {
    Close(listing);
    const bool ends = EndsBefore(listing, row.key);
    listing.open_start = row.key.substr(0, row.key.size() - key->element.size());
    if (ends) {
      listing.page.next = listing.open_start;
      return false;
    }
    listing.open = {key->key, {}};
    listing.view = {space->policy, now_ms};
  }
  std::vector<crdt::Kind>& kinds = listing.open->kinds;
  const crdt::Kind kind = crdt::KindOf(key->element);
  const bool shows = listing.view.Add(key->element, row.row);
  if (shows && std::ranges::find(kinds, kind) == kinds.end()) kinds.push_back(kind);
  if (!shows) ++listing.dead_rows;
  return true;
}

// A page that is not full ends only where even a shortened cursor has moved on.
bool KeyLister::EndsBefore(const Listing& listing, ByteView storage_key) {
  const std::size_t limit = listing.command.limit;
  if (listing.page.keys.size() >= limit) return true;
  return listing.dead_rows > kDeadRowsOfAKey * (limit + 10) &&
         !listing.open_start.starts_with(storage_key.substr(0, kCursorEnd));
}

void KeyLister::Close(Listing& listing) {
  if (listing.open && !listing.open->kinds.empty()) {
    std::ranges::sort(listing.open->kinds);
    listing.page.keys.push_back(std::move(*listing.open));
  }
  listing.open.reset();
}

void KeyLister::End(ListingMap::iterator at, api::ClientAnswer answer) {
  ended_.push_back({at->first, std::move(answer), at->second.after});
  listings_.erase(at);
}

}  // namespace meridian::node
