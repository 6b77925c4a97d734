#include "types/keys/stream_key.h"

#include <algorithm>
#include <string>

#include "base/big_endian.h"

namespace meridian::types {
namespace {

constexpr std::size_t kStreamIdBytes = 2 * sizeof(std::uint64_t);

struct StoredStreamEntry {
  std::uint64_t step = 0;
  std::vector<Bytes> fields{};

  template <class Archive>
  void serialize(Archive& archive) {
    archive(step, fields);
  }
};

}  // namespace

std::optional<StreamId> StreamId::Next() const {
  if (*this == kHighestStreamId) return std::nullopt;
  return sequence == UINT64_MAX ? StreamId{ms + 1, 0} : StreamId{ms, sequence + 1};
}

std::optional<StreamId> StreamId::Previous() const {
  if (*this == StreamId{}) return std::nullopt;
  return sequence == 0 ? StreamId{ms - 1, UINT64_MAX} : StreamId{ms, sequence - 1};
}

Bytes StreamId::Text() const {
  return std::to_string(ms) + '-' + std::to_string(sequence);
}

Bytes StreamId::Name() const {
  Bytes name;
  AppendBigEndian(name, ms);
  AppendBigEndian(name, sequence);
  return name;
}

StreamId StreamId::AtEndOf(ByteView name) {
  if (name.size() < kStreamIdBytes) return {};
  name.remove_prefix(name.size() - kStreamIdBytes);
  return {ReadBigEndian<std::uint64_t>(name),
          ReadBigEndian<std::uint64_t>(name.substr(sizeof(std::uint64_t)))};
}

StreamRange StreamRange::After(StreamId id) {
  const std::optional<StreamId> next = id.Next();
  return next ? StreamRange{*next} : StreamRange{kHighestStreamId, {}};
}

std::optional<Stream> Stream::Open(Slot& slot, ByteView name) {
  HomeSlot* const home = slot.home();
  if (home == nullptr) return std::nullopt;
  HomeKey& key = home->Open(name);
  if (key.HasOnlyOther(Shape::kStream)) return std::nullopt;
  return Stream(*home, key);
}

Stream::Stream(HomeSlot& slot, HomeKey& key) : slot_(&slot), key_(&key) {
  if (Exists()) head_ = Decoded<StreamHead>(key.head());
}

bool Stream::Grow(std::size_t bytes) {
  return key_->Grow(Kind::kStream, bytes);
}

std::uint64_t Stream::StepAt(std::uint64_t rank) {
  return Decoded<StoredStreamEntry>(key_->entries().At(rank).value).step;
}

std::uint64_t Stream::StartOfStepAt(std::uint64_t rank) {
  const std::uint64_t step = StepAt(rank);
  std::uint64_t low = rank - std::min(rank, kEntriesOfAStep - 1);
  if (StepAt(low) == step) return low;
  while (rank - low > 1) {
    const std::uint64_t middle = low + (rank - low) / 2;
    (StepAt(middle) == step ? rank : low) = middle;
  }
  return rank;
}

std::uint64_t Stream::CountSteps() {
  return Size() == 0 ? 0 : std::min(Size(), StepAt(Size() - 1) - StepAt(0) + 1);
}

std::vector<StreamEntry> Stream::Read(StreamRange range, std::uint64_t count, Direction direction) {
  std::vector<StreamEntry> found;
  if (count == 0 || Size() == 0 || range.first > std::min(range.last, head_.last_id)) return found;
  Tree& entries = key_->entries();
  std::uint64_t from = range.first <= head_.first_id ? 0 : entries.RankOf(range.first.Name());
  std::uint64_t to =
      range.last >= head_.last_id ? Size() : entries.RankOf(range.last.Next().value().Name());
  if (from >= to) return found;
  count = std::min(count, to - from);
  direction == Direction::kForward ? to = from + count : from = to - count;
  for (const TreeEntry* const entry : entries.Slice(from, to - from)) {
    found.push_back({StreamId::AtEndOf(entry->name), entry->value});
  }
  if (direction == Direction::kBackward) std::ranges::reverse(found);
  return found;
}

std::optional<StreamEntry> Stream::Find(StreamId id) {
  const Bytes* const stored = slot_->Afford(1) ? key_->entries().Find(id.Name()) : nullptr;
  return stored == nullptr ? std::nullopt : std::optional(StreamEntry{id, *stored});
}

std::vector<Bytes> Stream::FieldsOf(const StreamEntry& entry) {
  return Decoded<StoredStreamEntry>(entry.stored).fields;
}

void Stream::Add(StreamId id, std::span<const Bytes> fields) {
  std::size_t bytes = 0;
  for (const Bytes& field : fields) bytes += field.size();
  if (!Grow(bytes)) return;
  if (Size() == 0) head_.first_id = id;
  if (Size() == 0 || head_.room_in_step == 0) {
    ++head_.step;
    head_.room_in_step = kEntriesOfAStep;
  }
  --head_.room_in_step;
  ++head_.added;
  head_.last_id = id;
  SaveHead();
  key_->entries().Insert(
      Size(), {id.Name(), Encode(StoredStreamEntry{head_.step, {fields.begin(), fields.end()}})});
  key_->Note("xadd");
  key_->Signal();
}

void Stream::NoteRemoval(ByteView event) {
  head_.first_id = StreamId::AtEndOf(key_->entries().At(0).name);
  SaveHead();
  key_->Note(event);
}

std::uint64_t Stream::Remove(std::span<const StreamId> ids) {
  std::uint64_t removed = 0;
  bool is_last_removed = false;
  for (const StreamId id : ids) {
    if (!Find(id) || !key_->Change()) continue;
    const std::uint64_t rank = key_->entries().RankOf(id.Name());
    key_->entries().Erase(rank, 1);
    is_last_removed |= rank == Size();
    head_.max_deleted_id = std::max(head_.max_deleted_id, id);
    ++removed;
  }
  // A step that has lost all its entries is over.
  if (is_last_removed && Size() != 0 && StepAt(Size() - 1) != head_.step) head_.room_in_step = 0;
  if (removed != 0) NoteRemoval("xdel");
  return removed;
}

std::uint64_t Stream::Trim(const StreamTrim& trim) {
  std::uint64_t count = Size() - std::min(Size(), trim.max_size);
  if (trim.min_id > head_.first_id)
    count = std::max(count, key_->entries().RankOf(trim.min_id.Name()));
  count = std::min(count, trim.limit);
  if (trim.is_approximate && count != 0 && count != Size()) count = StartOfStepAt(count);
  if (count == 0 || !key_->Change()) return 0;
  key_->entries().Erase(0, count);
  NoteRemoval("xtrim");
  return count;
}

void Stream::SetHistory(StreamId last_id, std::uint64_t added, StreamId max_deleted_id) {
  if (!key_->Change()) return;
  head_.last_id = last_id;
  head_.added = added;
  head_.max_deleted_id = max_deleted_id;
  SaveHead();
  key_->Note("xsetid");
}

}  // namespace meridian::types
