#include "local/collection/marked_counters.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "base/big_endian.h"
#include "base/fail_stop.h"
#include "types/tally.h"
#include "types/writes.h"

namespace meridian::local {
namespace {

constexpr ByteView kCoverPrefix = "cover";
constexpr ByteView kAfterCovers = "coves";
constexpr std::size_t kCoverSuffixBytes = 16;
constexpr std::uint8_t kCoverVersion = 1;
constexpr std::size_t kCoversAtOnce = 200;
constexpr Duration kCoverStep = std::chrono::milliseconds(5);
constexpr Duration kCoverRetry = std::chrono::seconds(1);
// A vote whose rows have not arrived after a day is taken as lost.
constexpr std::uint64_t kDoubtedMarkMs = 86'400'000;

Bytes CoverKey(const Bytes& storage_key, const crdt::Dot& dot) {
  Bytes key = Bytes(kCoverPrefix) + storage_key;
  AppendBigEndian(key, dot.actor.packed);
  AppendBigEndian(key, dot.sequence);
  return key;
}

crdt::RowKey RowOfCover(ByteView note_key) {
  return OrStop(crdt::ParseStorageKey(note_key.substr(
      kCoverPrefix.size(), note_key.size() - kCoverPrefix.size() - kCoverSuffixBytes)));
}

// Returns the write that `row` lacks, given that a mark has deleted the one version of `marked`.
std::optional<PutOrder> MissingDeleteIn(const crdt::RowKey& key, const crdt::Row& marked,
                                        const crdt::Row& row) {
  crdt::Header header;
  header.deleted.Add(marked.versions.front().dot);
  types::KeyView view;
  view.SetHeader(crdt::Kind::kMap, std::move(header));
  PutOrder order;
  if (ByteView(key.element).substr(types::EntryOf(key.element).size()) == crdt::kFoldOwner) {
    if (const auto fold = types::MissingFoldDelete(view, marked, row)) order.edit = *fold;
  } else if (const auto cover = types::MissingCover(view, marked, row)) {
    order.edit = CellEdit{*cover, CellEdit::Target::kExact};
  }
  if (order.As<std::monostate>() != nullptr) return std::nullopt;
  order.key = key;
  return order;
}

}  // namespace

MarkedCounters::MarkedCounters(Turn& turn, Replica& replica, Coordinator& coordinator,
                               const PartitionVoter& voter, const Moment& now)
    : turn_(turn), replica_(replica), coordinator_(coordinator), voter_(voter), now_(now) {
  replica_.WatchElements([this](const Bytes& key, const crdt::Row& before, const crdt::Row& after) {
    OnChange(key, before, after);
  });
}

crdt::SeenVector MarkedCounters::StoredMarkOf(const crdt::RowKey& key) const {
  const crdt::RowKey life = key.With(crdt::LifeElement(crdt::KindOf(key.element)));
  return crdt::HeaderOf(replica_.Peek(StorageKey(life))).deleted;
}

void MarkedCounters::OnChange(const Bytes& storage_key, const crdt::Row& before,
                              const crdt::Row& after) {
  const auto look_soon = [&] {
    news_in_ = turn_.Open();
    next_ = std::min(next_, now_.monotonic + kCoverStep);
  };
  const ByteView element = crdt::ElementOf(storage_key);
  const std::optional<crdt::Kind> of_life = crdt::KindOfLife(element);
  if (of_life && crdt::HasFields(*of_life) && next_ != kNever) return look_soon();
  if (before.versions.empty() || !crdt::HasFields(crdt::KindOf(element))) return;
  if (types::EntryOf(element) == element) return;
  const crdt::RowKey key = OrStop(crdt::ParseStorageKey(storage_key));
  const crdt::SeenVector stored = StoredMarkOf(key);
  for (const crdt::Version& version : before.versions) {
    if (!version.value || after.Has(version.dot)) continue;
    const bool is_marked = stored.Contains(version.dot);
    if (!is_marked && !voter_.HasVotedToMark(key, version.dot)) continue;
    const crdt::Row marked{before.context, {version}};
    if (!MissingDeleteIn(key, marked, after)) continue;
    const Note note{is_marked ? 0 : EpochMilliseconds(now_.wall) + kDoubtedMarkMs,
                    crdt::EncodeRow(marked)};
    turn_.Put(Column::kMeta, CoverKey(storage_key, version.dot),
              EncodeVersioned(kCoverVersion, note));
    look_soon();
  }
}

bool MarkedCounters::Settle(const Bytes& note_key, Note note) {
  const crdt::RowKey key = RowOfCover(note_key);
  const topology::Ring& ring = replica_.ring();
  if (ring.topology().FindNamespace(key.space) == nullptr) return false;
  const crdt::PartitionKey partition = ring.PartitionOfToken(key.placement, key.token());
  if (!replica_.log().Holds(partition)) return false;
  const crdt::Row marked = OrStop(crdt::DecodeRow(note.row));
  if (note.doubted_until_ms != 0) {
    if (!StoredMarkOf(key).Contains(marked.versions.front().dot)) {
      return EpochMilliseconds(now_.wall) < note.doubted_until_ms;
    }
    note.doubted_until_ms = 0;  // Garbage collection may take the mark before the note is settled.
    turn_.Put(Column::kMeta, note_key, EncodeVersioned(kCoverVersion, note));
  }
  if (!ring.IsMine(partition) || !coordinator_.MayRun(key)) return true;
  const std::optional<crdt::Row> row = replica_.TryRead(key, key.token());
  if (!row) return true;
  std::optional<PutOrder> order = MissingDeleteIn(key, marked, *row);
  if (!order) return false;
  order->w = ring.ListOf(partition)->primaries / 2 + 1;
  order->timeout = std::chrono::seconds(5);
  order->sloppy = false;
  coordinator_.Put(now_, *std::move(order));
  return true;
}

void MarkedCounters::Tick(Moment now) {
  if (now.monotonic < next_) return;
  next_ = now.monotonic + kCoverRetry;
  if (!replica_.HasStarted() || replica_.IsReadOnly() || coordinator_.IsBusy()) return;
  const Bytes from = std::max(Bytes(kCoverPrefix), from_);
  const auto skim = [&] {
    OrStop(Skim(turn_, {Column::kMeta, from, Bytes(kAfterCovers), kCoversAtOnce},
                [&](const Entry& entry) { replica_.RehearseApply(RowOfCover(entry.key)); }));
  };
  if (!gate_.Try(turn_, skim)) {
    next_ = now.monotonic + kCoverStep;
    return;
  }
  if (from_.empty()) {
    has_kept_ = false;
    began_in_ = turn_.Open();
  }
  std::vector<std::pair<Bytes, Note>> notes;
  from_.clear();
  OrStop(turn_.Scan(Column::kMeta, from, kAfterCovers, [&](const Entry& entry) {
    if (notes.size() == kCoversAtOnce) {
      from_ = entry.key;
      return false;
    }
    notes.emplace_back(entry.key, OrStop(DecodeVersioned<Note>(kCoverVersion, entry.value)));
    return true;
  }));
  for (auto& [key, note] : notes) {
    if (Settle(key, std::move(note))) {
      has_kept_ = true;
    } else {
      turn_.Erase(Column::kMeta, key);
    }
  }
  // A scan does not see the notes of the open turn.
  if (news_in_ >= began_in_ || !from_.empty()) {
    next_ = now.monotonic + kCoverStep;
  } else if (!has_kept_) {
    next_ = kNever;
  }
}

}  // namespace meridian::local
