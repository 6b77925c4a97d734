#include "resp/stream_reading.h"

#include <algorithm>
#include <charconv>
#include <map>
#include <set>
#include <utility>

#include "base/hash.h"

namespace meridian::resp {
namespace {

constexpr std::size_t kPendingOfAPage = 1000;
constexpr ByteView kAddedBefore = "equal or smaller";

struct StreamEntryId {
  friend auto operator<=>(const StreamEntryId&, const StreamEntryId&) = default;

  static StreamEntryId In(ByteView text) {
    StreamEntryId id;
    const char* const dash = std::from_chars(text.begin(), text.end(), id.time).ptr;
    if (dash != text.end()) std::from_chars(dash + 1, text.end(), id.number);
    return id;
  }

  Bytes Text() const { return std::to_string(time) + '-' + std::to_string(number); }

  // Servers before Redis 6.2 have no exclusive ranges.
  std::optional<StreamEntryId> Next() const {
    if (number != UINT64_MAX) return StreamEntryId{time, number + 1};
    return time == UINT64_MAX ? std::nullopt : std::optional(StreamEntryId{time + 1, 0});
  }

  std::uint64_t time = 0;
  std::uint64_t number = 0;
};

struct PendingOfGroup {
  StreamEntryId id;
  const Bytes* consumer = nullptr;
  Instant delivered{};
  std::int64_t deliveries = 0;
};

struct GroupOfStream {
  Bytes last_delivered{};
  std::int64_t entries_read = -1;  // This stands for an unknown number.
  std::set<Bytes> consumers{};
  std::vector<PendingOfGroup> pending{};
  std::optional<StreamEntryId> unread = StreamEntryId{};  // Its next pending entries begin here.
};

// Returns a null if the reply of XINFO has no such field.
const ParsedReply& FieldOfXinfo(const ParsedReply& fields, ByteView name) {
  static const ParsedReply kAbsent;
  for (std::size_t i = 0; i + 1 < fields.list.size(); i += 2) {
    if (fields.list[i].text == name) return fields.list[i + 1];
  }
  return kAbsent;
}

std::optional<std::int64_t> NumberOfXinfo(const ParsedReply& fields, ByteView name) {
  const ParsedReply& field = FieldOfXinfo(fields, name);
  return field.kind == ParsedReply::Kind::kNumber ? std::optional(field.number) : std::nullopt;
}

class StreamReading final : public SequenceReading {
 public:
  using SequenceReading::SequenceReading;

  // A stage that has nothing to ask passes on to the next within the same round.
  bool Step() override {
    static constexpr bool (StreamReading::*kStages[])() = {
        &StreamReading::AskGroups, &StreamReading::AskPending, &StreamReading::AskHeader,
        &StreamReading::AskEntries, &StreamReading::Finish};
    for (; stage_ < std::size(kStages); ++stage_) {
      const auto ask = kStages[stage_];  // UBSan of g++ 12 misreads an index within the call.
      if ((this->*ask)()) return true;
    }
    return false;
  }

 private:
  bool AskGroups() {
    rounds_.Read({"XINFO", "GROUPS", terms_.key}, [this](ParsedReply& reply) {
      for (const ParsedReply& group : reply.list) {
        groups_[FieldOfXinfo(group, "name").text] = {
            FieldOfXinfo(group, "last-delivered-id").text,
            NumberOfXinfo(group, "entries-read").value_or(-1)};
      }
    });
    if (terms_.is_between_homes) ReadHeader();
    if (copies()) CreateCopy();
    ++stage_;
    return true;
  }

  // Only a group can create a stream that has never had an entry.
  void CreateCopy() {
    Write({"DEL", terms_.copy_key});
    Write({"XGROUP", "CREATE", terms_.copy_key, "first", "0", "MKSTREAM"});
    Write({"XGROUP", "DESTROY", terms_.copy_key, "first"});
    if (copy_has_counters_) return;
    rounds_.Write({"XINFO", "STREAM", terms_.copy_key}, {}, [this](ParsedReply& reply) {
      copy_has_counters_ = NumberOfXinfo(reply, "entries-added").has_value();
    });
  }

  bool AskPending() {
    bool has_asked = false;
    for (auto& named : groups_) {
      GroupOfStream& group = named.second;
      if (!group.unread) continue;
      has_asked = true;
      if (group.pending.empty()) {
        rounds_.Read({"XINFO", "CONSUMERS", terms_.key, named.first}, [&group](ParsedReply& reply) {
          for (const ParsedReply& one : reply.list)
            group.consumers.insert(FieldOfXinfo(one, "name").text);
        });
      }
      rounds_.Read({"XPENDING", terms_.key, named.first, group.unread->Text(), "+",
                    std::to_string(kPendingOfAPage)},
                   [this, &group](ParsedReply& reply) { TakePending(group, reply.list); });
    }
    if (has_asked && terms_.is_between_homes) ReadHeader();
    return has_asked;
  }

  // Each row has an ID, a consumer, the idle time and the number of deliveries.
  void TakePending(GroupOfStream& group, std::vector<ParsedReply>& rows) {
    static constexpr std::int64_t kIdleMsMax = std::int64_t{1} << 42;
    const Instant now = rounds_.Now();
    for (ParsedReply& row : rows) {
      row.list.resize(4);
      const std::chrono::milliseconds idle(std::min(row.list[2].number, kIdleMsMax));
      group.pending.push_back({StreamEntryId::In(row.list[0].text),
                               &*group.consumers.insert(std::move(row.list[1].text)).first,
                               now - idle, row.list[3].number});
      unmet_.insert(group.pending.back().id);
    }
    group.unread = rows.size() < kPendingOfAPage ? std::nullopt : group.pending.back().id.Next();
  }

  // Where a round keeps its order, the header has come with the last one.
  bool AskHeader() {
    if (terms_.is_between_homes) return false;
    ReadHeader();
    ++stage_;
    return true;
  }

  void ReadHeader() {
    rounds_.Read({"XINFO", "STREAM", terms_.key}, [this](ParsedReply& reply) {
      last_id_ = StreamEntryId::In(FieldOfXinfo(reply, "last-generated-id").text);
      max_deleted_ = StreamEntryId::In(FieldOfXinfo(reply, "max-deleted-entry-id").text);
      entries_added_ = NumberOfXinfo(reply, "entries-added");
      if (!terms_.skips_elements) return;
      fingerprint_.length = static_cast<std::uint64_t>(NumberOfXinfo(reply, "length").value_or(0));
      unread_.reset();
      unmet_.clear();
      max_deleted_ = {};  // Placeholders can raise it, and only the entries show where those are.
    });
  }

  bool AskEntries() {
    if (!unread_) return false;
    AskPage({"XRANGE", terms_.key, unread_->Text(), last_id_.Text(), "COUNT",
             std::to_string(page_count())},
            [this](ParsedReply& page) { TakeEntries(page.list); });
    return true;
  }

  void TakeEntries(std::vector<ParsedReply>& entries) {
    std::size_t largest = 0;
    for (ParsedReply& entry : entries) {
      entry.list.resize(2);
      const StreamEntryId id = StreamEntryId::In(entry.list[0].text);
      while (!unmet_.empty() && *unmet_.begin() < id) AddPlaceholder();
      unmet_.erase(id);
      CommandWords add = {"XADD", terms_.copy_key, id.Text()};
      std::uint64_t& hash = fingerprint_.elements;
      hash = HashOf(add.back() + ' ' + std::to_string(entry.list[1].list.size()), hash);
      std::size_t bytes = 0;
      for (ParsedReply& word : entry.list[1].list) {
        hash = HashOf(word.text, hash);
        bytes += word.text.size() + sizeof word;
        add.push_back(std::move(word.text));
      }
      largest = std::max(largest, bytes);
      ++fingerprint_.length;
      unread_ = id < last_id_ ? id.Next() : std::nullopt;
      if (copies()) Write(std::move(add), kAddedBefore);
    }
    if (entries.size() < page_count()) unread_.reset();
    SizeNextPage(largest);
  }

  // XDEL raises the highest deleted ID, which nothing lowers again. So placeholders before the
  // first entry are trimmed instead.
  void AddPlaceholder() {
    const StreamEntryId id = unmet_.extract(unmet_.begin()).value();
    if (fingerprint_.length != 0) {
      deleted_.push_back(id);
      max_deleted_ = std::max(max_deleted_, id);
    }
    if (copies()) Write({"XADD", terms_.copy_key, id.Text(), "", ""}, kAddedBefore);
  }

  bool Finish() {
    while (!unmet_.empty()) AddPlaceholder();
    // Later releases of Redis do not let a group have read more than was ever added.
    for (auto& [name, group] : groups_)
      group.entries_read = std::min(group.entries_read, entries_added_.value_or(-1));
    TakeFingerprint();
    if (!copies()) return false;
    for (const auto& [name, group] : groups_) CopyGroup(name, group);
    for (const StreamEntryId& id : deleted_) Write({"XDEL", terms_.copy_key, id.Text()});
    Write({"XTRIM", terms_.copy_key, "MAXLEN", std::to_string(fingerprint_.length)});
    CopyCounters();
    ++stage_;
    return true;
  }

  void TakeFingerprint() {
    std::uint64_t& hash = fingerprint_.groups;
    Bytes counters = max_deleted_.Text() + ' ' + std::to_string(entries_added_.value_or(0));
    for (const auto& [name, group] : groups_) {
      hash = HashOf(group.last_delivered + ' ' + std::to_string(group.consumers.size()) + ' ' +
                        std::to_string(group.pending.size()) + ' ' + name,
                    hash);
      for (const Bytes& consumer : group.consumers) hash = HashOf(consumer, hash);
      for (const PendingOfGroup& one : group.pending) {
        hash = HashOf(one.id.Text() + ' ' + std::to_string(one.deliveries) + ' ' + *one.consumer,
                      hash);
      }
      counters += ' ' + std::to_string(group.entries_read);
    }
    fingerprint_.last_id = HashOf(last_id_.Text());
    if (entries_added_) fingerprint_.counters = HashOf(counters);
  }

  void CopyGroup(const Bytes& name, const GroupOfStream& group) {
    Write({"XGROUP", "CREATE", terms_.copy_key, name, group.last_delivered}, "BUSYGROUP");
    const Instant now = rounds_.Now();
    std::set<Bytes> idle = group.consumers;
    for (const PendingOfGroup& one : group.pending) {
      idle.erase(*one.consumer);
      Write({"XCLAIM", terms_.copy_key, name, *one.consumer, "0", one.id.Text(), "IDLE",
             std::to_string(Milliseconds(now - one.delivered)), "RETRYCOUNT",
             std::to_string(one.deliveries), "FORCE", "JUSTID"});
    }
    for (const Bytes& consumer : idle)
      Write({"XGROUP", "CREATECONSUMER", terms_.copy_key, name, consumer});
  }

  void CopyCounters() {
    if (!entries_added_ || !copy_has_counters_) {
      if (last_id_ != StreamEntryId{}) Write({"XSETID", terms_.copy_key, last_id_.Text()});
      return;
    }
    Write({"XSETID", terms_.copy_key, last_id_.Text(), "ENTRIESADDED",
           std::to_string(*entries_added_), "MAXDELETEDID", max_deleted_.Text()});
    for (const auto& [name, group] : groups_) {
      Write({"XGROUP", "SETID", terms_.copy_key, name, group.last_delivered, "ENTRIESREAD",
             std::to_string(group.entries_read)});
    }
  }

  std::size_t stage_ = 0;
  std::map<Bytes, GroupOfStream> groups_;
  std::set<StreamEntryId> unmet_;  // These are pending, and the reading has not come to them yet.
  std::vector<StreamEntryId> deleted_;
  std::optional<StreamEntryId> unread_ = StreamEntryId{};
  StreamEntryId last_id_;
  StreamEntryId max_deleted_;
  std::optional<std::int64_t> entries_added_;
  bool copy_has_counters_ = terms_.is_between_homes;
};

}  // namespace

std::unique_ptr<SequenceReading> BeginStreamReading(ReadingRounds& rounds, ReadingTerms terms) {
  return std::make_unique<StreamReading>(rounds, std::move(terms));
}

}  // namespace meridian::resp
