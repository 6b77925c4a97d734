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

constexpr char kGroupTag = 'g';
constexpr char kGroupContentsTag = 'm';
constexpr char kConsumerTag = 'c';
constexpr char kOwnerTag = 'o';
constexpr char kPendingTag = 'p';
// Each pending entry repeats its owner's name, so a long name counts as more work.
constexpr std::size_t kNameBytesOfOneWork = 32;

struct IndexRanks {
  std::uint64_t from = 0;
  std::uint64_t to = 0;

  // The ranks can be in any order in a spoiled run.
  std::uint64_t size() const { return to - std::min(from, to); }
};

// Requires a prefix that begins with a tag.
IndexRanks RanksWithPrefix(Tree& index, const Bytes& prefix) {
  Bytes end = prefix.substr(0, prefix.find_last_not_of('\xff') + 1);
  end.back() = static_cast<char>(static_cast<std::uint8_t>(end.back()) + 1);
  return {index.RankOf(prefix), index.RankOf(end)};
}

std::vector<const TreeEntry*> EntriesWithPrefix(Tree& index, const Bytes& prefix) {
  const IndexRanks ranks = RanksWithPrefix(index, prefix);
  return index.Slice(ranks.from, ranks.size());
}

ByteView NameAfterPrefix(const TreeEntry& entry, std::size_t prefix_bytes) {
  return ByteView(entry.name).substr(std::min(prefix_bytes, entry.name.size()));
}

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

bool Stream::Grow(std::size_t bytes, Watch watch) {
  return key_->Grow(Kind::kStream, bytes, watch);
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
  if (!Grow(bytes, Watch::kSees)) return;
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
  if (!key_->Change(Watch::kIgnores)) return;
  head_.last_id = last_id;
  head_.added = added;
  head_.max_deleted_id = max_deleted_id;
  SaveHead();
  key_->Note("xsetid");
}

StreamGroup::StreamGroup(Stream& stream, ByteView name, Record record)
    : stream_(&stream), name_(name), record_(record), prefix_(1, kGroupContentsTag) {
  AppendBigEndian(prefix_, record.number);
}

std::optional<StreamGroup> StreamGroup::Open(Stream& stream, ByteView name) {
  const Bytes* const stored = stream.key_->index().Find(kGroupTag + Bytes(name));
  if (stored == nullptr) return std::nullopt;
  return StreamGroup(stream, name, stream.Decoded<Record>(*stored));
}

std::vector<StreamGroup> StreamGroup::AllOf(Stream& stream) {
  std::vector<StreamGroup> groups;
  for (const TreeEntry* const entry : EntriesWithPrefix(stream.key_->index(), {kGroupTag})) {
    groups.push_back({stream, NameAfterPrefix(*entry, 1), stream.Decoded<Record>(entry->value)});
  }
  return groups;
}

std::uint64_t StreamGroup::CountOf(Stream& stream) {
  return RanksWithPrefix(stream.key_->index(), {kGroupTag}).size();
}

void StreamGroup::Create(Stream& stream, ByteView name, GroupPosition position) {
  if (!stream.Grow(name.size(), Watch::kIgnores)) return;
  StreamGroup(stream, name, {++stream.head_.last_group, position}).Save();
  stream.SaveHead();
  stream.key_->Note("xgroup-create");
}

bool StreamGroup::Change(std::size_t bytes) {
  return stream_->slot_->Afford(1 + bytes / kNameBytesOfOneWork) && key().Change(Watch::kIgnores);
}

void StreamGroup::Save() {
  if (Change(name_.size())) index().Put(kGroupTag + name_, Encode(record_));
}

bool StreamGroup::HasExactCount() const {
  const StreamHead& head = stream_->head();
  const StreamId last_id = position().last_id;
  const bool has_gap_ahead =
      stream_->Size() != 0 && head.max_deleted_id != StreamId{} && head.max_deleted_id >= last_id;
  return position().entries_read && !has_gap_ahead;
}

std::optional<std::uint64_t> StreamGroup::CountAddedUpTo(StreamId id) const {
  const StreamHead& head = stream_->head();
  const std::uint64_t size = stream_->Size();
  if (head.added == 0 || (size == 0 && id <= head.last_id)) return head.added;
  if (id > head.last_id || (id != StreamId{} && id < head.max_deleted_id)) return std::nullopt;
  if (id == head.last_id) return head.added;
  if (head.max_deleted_id >= head.first_id || id > head.first_id) return std::nullopt;
  return head.added - size + (id == head.first_id ? 1 : 0);
}

std::optional<std::int64_t> StreamGroup::Lag() const {
  const StreamHead& head = stream_->head();
  if (stream_->Size() == 0 || std::max(position().last_id, head.max_deleted_id) < head.first_id)
    return static_cast<std::int64_t>(stream_->Size());
  const std::optional<std::uint64_t> read =
      HasExactCount() ? position().entries_read : CountAddedUpTo(position().last_id);
  return read ? std::optional(static_cast<std::int64_t>(head.added - *read)) : std::nullopt;
}

void StreamGroup::MoveTo(GroupPosition position, ByteView event) {
  if (position.last_id < record_.position.last_id) key().Signal(UINT32_MAX);
  record_.position = position;
  Save();
  key().Note(event);
}

void StreamGroup::Destroy() {
  if (!Change()) return;
  const IndexRanks ranks = RanksWithPrefix(index(), prefix_);
  index().Erase(ranks.from, ranks.size());
  index().Remove(kGroupTag + name_);
  key().Note("xgroup-destroy");
  key().Signal(UINT32_MAX);
}

StreamConsumer StreamGroup::ConsumerIn(ByteView name, ByteView stored) {
  auto consumer = stream_->Decoded<StreamConsumer>(stored);
  consumer.name = name;
  return consumer;
}

std::uint64_t StreamGroup::CountConsumers() {
  return RanksWithPrefix(index(), prefix_ + kConsumerTag).size();
}

std::vector<StreamConsumer> StreamGroup::Consumers() {
  std::vector<StreamConsumer> consumers;
  for (const TreeEntry* const entry : EntriesWithPrefix(index(), prefix_ + kConsumerTag)) {
    consumers.push_back(ConsumerIn(NameAfterPrefix(*entry, prefix_.size() + 1), entry->value));
  }
  return consumers;
}

std::optional<StreamConsumer> StreamGroup::FindConsumer(ByteView name) {
  const Bytes* const stored = index().Find(prefix_ + kConsumerTag + Bytes(name));
  return stored == nullptr ? std::nullopt : std::optional(ConsumerIn(name, *stored));
}

StreamConsumer StreamGroup::Meet(ByteView name) {
  StreamConsumer consumer = FindConsumer(name).value_or(StreamConsumer{Bytes(name)});
  if (!Change(name.size())) return consumer;
  if (consumer.number == 0) {
    consumer.number = ++record_.last_consumer;
    Save();
    key().Note("xgroup-createconsumer");
  }
  consumer.seen_ms = now_ms();
  index().Put(prefix_ + kConsumerTag + consumer.name, Encode(consumer));
  return consumer;
}

void StreamGroup::NoteActivity(StreamConsumer consumer) {
  consumer.active_ms = now_ms();
  if (Change()) index().Put(prefix_ + kConsumerTag + consumer.name, Encode(consumer));
}

std::uint64_t StreamGroup::RemoveConsumer(const StreamConsumer& consumer) {
  const IndexRanks ranks = RanksWithPrefix(index(), OwnerPrefix(consumer.number));
  std::vector<StreamId> ids;
  for (const TreeEntry* const entry : index().Slice(ranks.from, ranks.size())) {
    ids.push_back(StreamId::AtEndOf(entry->name));
  }
  if (!Change()) return 0;
  index().Erase(ranks.from, ranks.size());
  for (const StreamId id : ids) {
    if (Change()) index().Remove(PendingPrefix(nullptr) + id.Name());
  }
  index().Remove(prefix_ + kConsumerTag + consumer.name);
  key().Note("xgroup-delconsumer");
  return ids.size();
}

Bytes StreamGroup::OwnerPrefix(std::uint64_t number) const {
  Bytes prefix = prefix_ + kOwnerTag;
  AppendBigEndian(prefix, number);
  return prefix;
}

Bytes StreamGroup::PendingPrefix(const StreamConsumer* owner) const {
  return owner == nullptr ? prefix_ + kPendingTag : OwnerPrefix(owner->number);
}

PendingEntry StreamGroup::PendingIn(StreamId id, ByteView stored) {
  auto entry = stream_->Decoded<PendingEntry>(stored);
  entry.id = id;
  return entry;
}

std::uint64_t StreamGroup::CountPending(const StreamConsumer* owner) {
  return RanksWithPrefix(index(), PendingPrefix(owner)).size();
}

std::vector<std::pair<Bytes, std::uint64_t>> StreamGroup::CountPendingByOwner() {
  std::vector<std::pair<Bytes, std::uint64_t>> counts;
  const IndexRanks all = RanksWithPrefix(index(), prefix_ + kOwnerTag);
  for (std::uint64_t rank = all.from; rank < all.to; rank += counts.back().second) {
    std::optional<PendingEntry> first = FindPending(StreamId::AtEndOf(index().At(rank).name));
    const std::uint64_t count =
        first ? RanksWithPrefix(index(), OwnerPrefix(first->owner_number)).size() : 0;
    if (count == 0) {
      key().database().ReportDamage();
      break;
    }
    counts.emplace_back(std::move(first->owner), count);
  }
  std::ranges::sort(counts);
  return counts;
}

std::vector<PendingEntry> StreamGroup::Pending(const PendingQuery& query) {
  std::vector<PendingEntry> found;
  if (query.count == 0) return found;
  const Bytes prefix = PendingPrefix(query.owner);
  const auto take = [&](std::uint64_t, const TreeEntry& stored) {
    const StreamId id = StreamId::AtEndOf(stored.name);
    std::optional<PendingEntry> entry =
        query.owner == nullptr ? PendingIn(id, stored.value) : FindPending(id);
    if (entry && entry->IdleMs(now_ms()) >= query.min_idle_ms) found.push_back(*std::move(entry));
    return found.size() < query.count;
  };
  index().Visit(index().RankOf(prefix + query.range.first.Name()),
                index().RankOf(prefix + query.range.last.Name() + '\0'), query.direction, take);
  return found;
}

std::optional<PendingEntry> StreamGroup::FindPending(StreamId id) {
  const Bytes* const stored =
      stream_->slot_->Afford(1) ? index().Find(PendingPrefix(nullptr) + id.Name()) : nullptr;
  return stored == nullptr ? std::nullopt : std::optional(PendingIn(id, *stored));
}

void StreamGroup::Assign(PendingEntry entry, const StreamConsumer& owner) {
  if (!Change(owner.name.size())) return;
  const Bytes id = entry.id.Name();
  if (entry.owner_number != owner.number) {
    if (entry.owner_number != 0) index().Remove(OwnerPrefix(entry.owner_number) + id);
    index().Put(OwnerPrefix(owner.number) + id, {});
    entry.owner = owner.name;
    entry.owner_number = owner.number;
  }
  index().Put(PendingPrefix(nullptr) + id, Encode(entry));
}

void StreamGroup::Acknowledge(const PendingEntry& entry) {
  if (!Change()) return;
  index().Remove(OwnerPrefix(entry.owner_number) + entry.id.Name());
  index().Remove(PendingPrefix(nullptr) + entry.id.Name());
}

// An entry is pending already if the group was moved back.
void StreamGroup::Deliver(std::span<const StreamEntry> entries, const StreamConsumer* owner) {
  GroupPosition& position = record_.position;
  for (const StreamEntry& entry : entries) {
    const bool is_next = HasExactCount() && position.last_id >= stream_->head().first_id;
    position = {entry.id, is_next ? *position.entries_read + 1 : CountAddedUpTo(entry.id)};
    if (owner == nullptr) continue;
    PendingEntry pending = FindPending(entry.id).value_or(PendingEntry{entry.id});
    pending.delivered_ms = now_ms();
    pending.deliveries = 1;
    Assign(std::move(pending), *owner);
  }
  if (owner != nullptr) NoteActivity(*owner);
  Save();
}

}  // namespace meridian::types
