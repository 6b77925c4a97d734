#include "local/transfer/partition_sender.h"

#include <algorithm>

#include "base/fail_stop.h"
#include "base/hash.h"
#include "local/replica/partition_range.h"

namespace meridian::local {
namespace {

// Who lacks less than one dot in so many is served from the log: random reads, but few.
constexpr std::uint64_t kFewOf = 8;
// Rows looked at for one answer, when the asker has most of them.
constexpr std::size_t kRowsLookedAt = 4096;
// A gentle piece is a part of a whole one, so that the turn of who takes it in, which serves
// clients as well, is over within a millisecond.
constexpr std::size_t kPiecesOfWhole = 8;

bool HasAll(const crdt::SeenVector& seen, const crdt::Row& row) {
  if (seen.empty() || row.versions.empty()) return false;
  return std::ranges::all_of(
      row.versions, [&](const crdt::Version& version) { return seen.Contains(version.dot); });
}

KnownRow Known(ByteView storage_key, const crdt::Row& row) {
  KnownRow known{{HashOf(storage_key)}, {}};
  for (const crdt::Version& version : row.versions) known.shown.push_back(version.dot);
  return known;
}

// A message between regions is bounded. Gateways ship such rows in pieces.
void WithholdLargeRows(FillRows& answer) {
  constexpr std::size_t kRowBytesMost = std::size_t{5} << 20;  // more than any one value
  std::erase_if(answer.rows, [&](const crdt::RowUpdate& update) {
    if (update.ApproximateBytes() <= kRowBytesMost) return false;
    if (answer.page) answer.page->known.push_back(Known(crdt::StorageKey(update.key), update.row));
    return true;
  });
  if (!answer.page && answer.rows.empty()) answer.more = false;
}

}  // namespace

void PartitionSender::OnAsk(ProcessId from, const FillRequest& ask, bool sound) {
  if (!replica_.log().Holds(ask.key)) return;
  const bool gently = from.role == Role::kNode && ring_.GainsPartition(ask.key, {from.number});
  turn_.Send(from, Pack(AnswerTo(ask, sound, gently)));
}

void PartitionSender::OnAsk(ProcessId gateway, const FillElsewhere& ask) {
  const crdt::PartitionKey key = ask.request.key;
  if (!replica_.log().Holds(key) || replica_.Lacks(key)) return;
  FillRows answer = AnswerTo(ask.request, true, false);
  WithholdLargeRows(answer);
  turn_.Send(gateway, Pack(FilledElsewhere{ask.peer, std::move(answer)}), turn_.Barrier());
}

FillRows PartitionSender::AnswerTo(const FillRequest& ask, bool sound, bool gently) {
  FillRows answer{.id = ask.id, .key = ask.key, .sound = sound};
  const std::size_t parts = gently ? kPiecesOfWhole : 1;
  const Piece piece{bytes_per_answer_ / parts, kRowsLookedAt / parts};
  const std::uint64_t dangling = dangling_;
  if (!FillFromLog(ask, piece, answer) && !turn_.HasMissed()) FillFromData(ask, piece, answer);
  if (turn_.HasMissed()) {
    dangling_ = dangling;
  } else {
    rows_sent_ += answer.rows.size();
  }
  return answer;
}

void PartitionSender::FillFromData(const FillRequest& ask, const Piece& piece, FillRows& answer) {
  const PartitionRange range = PartitionRange::Of(ask.key, ring_.topology().partition_bits);
  const Bytes from = ask.after.empty() ? range.begin : std::max(range.begin, ask.after + '\0');
  FillPage page;
  page.seen = replica_.log().Seen(ask.key);
  page.floor = replica_.log().Floor(ask.key);
  answer.more = true;
  std::size_t bytes = 0;
  std::size_t looked_at = 0;
  OrStop(turn_.Scan(Column::kData, from, range.end, [&](const Entry& entry) {
    Result<crdt::Row> row = crdt::DecodeRow(entry.value);
    crdt::RowUpdate update{OrStop(crdt::ParseStorageKey(entry.key)), {}, {}};
    if (!row) {
      ++dangling_;  // another node has it; the audit mends this copy
      page.is_whole = false;
    } else if (HasAll(ask.seen, *row)) {
      page.known.push_back(Known(entry.key, *row));
    } else {
      update.row = std::move(*row);
      bytes += update.ApproximateBytes();
      answer.rows.push_back(std::move(update));
    }
    if (bytes < piece.bytes && ++looked_at < piece.rows_looked_at) return true;
    page.to = Bytes(entry.key);
    return false;
  }));
  const bool has_old_rows = !turn_.HasMissed() && !ask.seen.Common(page.floor).empty();
  if (has_old_rows && HasLostRows(ask.key, ask.after, page.to)) page.is_whole = false;
  answer.page = std::move(page);
}

// Of the leaves that begin in the page. A row that this disk has lost would pass for a collected
// one, and go at the asker too; but the tree still counts it.
bool PartitionSender::HasLostRows(crdt::PartitionKey key, const Bytes& after,
                                  const Bytes& to) const {
  const auto leaf_behind = [&](const Bytes& row) {
    return crdt::LeafOf(OrStop(crdt::ParseStorageKey(row)).token(),
                        ring_.topology().partition_bits) +
           1;
  };
  const std::size_t end = to.empty() ? crdt::MerkleTree::kLeaves : leaf_behind(to);
  for (std::size_t leaf = crdt::ParseStorageKey(after) ? leaf_behind(after) : 0; leaf < end;
       ++leaf) {
    const PartitionTrees& trees = replica_.trees();
    const bool is_empty = trees.LeafMatches(key, leaf, {});
    if (!is_empty && !trees.LeafMatches(key, leaf, trees.Recount(key, leaf))) return true;
  }
  return false;
}

// False when that is not the way: much is missing, or something that no log has any more. Then the
// asker may show what was collected since.
bool PartitionSender::FillFromLog(const FillRequest& ask, const Piece& piece, FillRows& answer) {
  if (!ask.after.empty()) return false;
  const crdt::SeenVector& seen = replica_.log().Seen(ask.key);
  const crdt::SeenVector missing = seen.Without(ask.seen);
  if (!ask.passed && missing.Count() >= seen.Count() / kFewOf) return false;
  if (missing.empty()) return true;
  PartitionLog::Slice slice;
  replica_.log().Read(ask.key, missing, piece.bytes, slice);
  for (crdt::PartitionSeen& trimmed : slice.trimmed) answer.trimmed = std::move(trimmed.seen);
  if (!ask.passed && !answer.trimmed.empty()) {
    answer.trimmed = {};
    return false;
  }
  dangling_ += slice.dangling;
  answer.rows = std::move(slice.rows);
  // Without rows the next answer would be the same. Then what is left may be on another node only.
  answer.more = slice.more && !answer.rows.empty();
  answer.sound = answer.sound && (answer.more || !slice.more);
  return true;
}

void PartitionSender::Describe(Moment, api::Report& report) const {
  report.Counter("fill_rows_sent_total", "Rows sent to bootstrap other nodes.", rows_sent_);
}

}  // namespace meridian::local
