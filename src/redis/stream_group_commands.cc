#include "redis/stream_group_commands.h"

#include <string>

#include "redis/stream_words.h"

namespace meridian::redis {
namespace {

constexpr ByteView kGroupNeedsStream =
    "ERR The XGROUP subcommand requires the key to exist. Note that for CREATE you may want to use "
    "the MKSTREAM option to create an empty stream automatically.";
constexpr std::int64_t kAutoclaimedByDefault = 100;
constexpr std::int64_t kAutoclaimedMax = INT64_MAX / 16;
constexpr std::uint64_t kLooksOfAnAutoclaim = 10;  // It looks at so many for each that it may take.

// The second word is the key, and the third the group. `stream` gets what the group refers to.
std::optional<StreamGroup> GroupOfCommand(Words words, Slot& slot, std::optional<Stream>& stream,
                                          Reply& reply) {
  stream = Stream::Open(slot, words[1]);
  if (!stream) return RefuseWith(reply, kWrongType);
  if (std::optional<StreamGroup> group = StreamGroup::Open(*stream, words[2])) return group;
  return RefuseWith(reply, NoKeyOrGroupError(words[1], words[2]));
}

struct GroupOptions {
  bool makes_stream = false;
  std::optional<std::uint64_t> entries_read{};
};

std::optional<GroupOptions> GroupOptionsIn(Words words, bool creates, Reply& reply) {
  GroupOptions options;
  for (std::size_t i = 5; i < words.size(); ++i) {
    if (creates && IsWord(words[i], "mkstream")) {
      options.makes_stream = true;
      continue;
    }
    if (!IsWord(words[i], "entriesread") || i + 1 == words.size())
      return RefuseWith(reply, BadSubcommandOptionsError("xgroup", words));
    const std::optional<std::int64_t> read = IntegerIn(words[++i]);
    if (!read) return RefuseWith(reply, kNoInteger);
    if (*read < -1) return RefuseWith(reply, "ERR value for ENTRIESREAD must be positive or -1");
    options.entries_read = *read == -1 ? std::nullopt : std::optional(AtLeastZero(*read));
  }
  return options;
}

void CreateGroup(Words words, Slot& slot, Reply& reply) {
  const std::optional<GroupOptions> options = GroupOptionsIn(words, true, reply);
  if (!options) return;
  std::optional<Stream> stream = Stream::Open(slot, words[2]);
  if (!stream) return reply.Error(kWrongType);
  if (!stream->Exists() && !options->makes_stream) return reply.Error(kGroupNeedsStream);
  if (words.size() > 8) return reply.Error(BadSubcommandOptionsError("xgroup", words));
  const auto id = words[4] == "$" ? stream->head().last_id : StreamIdIn(words[4]);
  if (!id) return reply.Error(kNoStreamId);
  if (StreamGroup::Open(*stream, words[3]))
    return reply.Error("BUSYGROUP Consumer Group name already exists");
  StreamGroup::Create(*stream, words[3], {*id, options->entries_read});
  reply.Ok();
}

void MoveGroup(Words words, Slot& slot, Reply& reply) {
  const std::optional<GroupOptions> options = GroupOptionsIn(words, false, reply);
  if (!options) return;
  std::optional<Stream> stream;
  auto group = GroupOfSubcommand(words, kGroupNeedsStream, slot, stream, reply);
  if (!group) return;
  if (words.size() > 7) return reply.Error(BadSubcommandOptionsError("xgroup", words));
  const auto id = words[4] == "$" ? stream->head().last_id : StreamBoundIn(words[4]);
  if (!id) return reply.Error(kNoStreamId);
  group->MoveTo({*id, options->entries_read}, "xgroup-setid");
  reply.Ok();
}

void DestroyGroup(Words words, Slot& slot, Reply& reply) {
  std::optional<Stream> stream = Stream::Open(slot, words[2]);
  if (!stream || !stream->Exists()) return reply.Error(stream ? kGroupNeedsStream : kWrongType);
  std::optional<StreamGroup> group = StreamGroup::Open(*stream, words[3]);
  if (group) group->Destroy();
  reply.Flag(group.has_value());
}

void CreateConsumer(Words words, Slot& slot, Reply& reply) {
  std::optional<Stream> stream;
  auto group = GroupOfSubcommand(words, kGroupNeedsStream, slot, stream, reply);
  if (!group) return;
  const bool is_new = !group->FindConsumer(words[4]);
  if (is_new) group->Meet(words[4]);
  reply.Flag(is_new);
}

void DeleteConsumer(Words words, Slot& slot, Reply& reply) {
  std::optional<Stream> stream;
  auto group = GroupOfSubcommand(words, kGroupNeedsStream, slot, stream, reply);
  if (!group) return;
  const std::optional<StreamConsumer> consumer = group->FindConsumer(words[4]);
  reply.Count(consumer ? group->RemoveConsumer(*consumer) : 0);
}

constexpr StreamSubcommand kGroupSubcommands[] = {
    {"create", -5, CreateGroup, "<key> <group> <id|$> [MKSTREAM] [ENTRIESREAD <count>]",
     "Adds a group that reads what follows the id. MKSTREAM makes a missing stream."},
    {"createconsumer", 5, CreateConsumer, "<key> <group> <consumer>", "Adds a consumer."},
    {"delconsumer", 5, DeleteConsumer, "<key> <group> <consumer>",
     "Removes a consumer, and forgets its pending entries."},
    {"destroy", 4, DestroyGroup, "<key> <group>", "Removes a group with all its consumers."},
    {"setid", -5, MoveGroup, "<key> <group> <id|$> [ENTRIESREAD <count>]",
     "Has the group go on after this id."},
};

void SummarizePending(StreamGroup& group, Reply& reply) {
  const std::uint64_t count = group.CountPending();
  reply.Array(4);
  reply.Count(count);
  for (const Direction direction : {Direction::kForward, Direction::kBackward}) {
    const std::vector<PendingEntry> end = group.Pending({.count = 1, .direction = direction});
    end.empty() ? reply.Null() : reply.Text(end[0].id.Text());
  }
  if (count == 0) return reply.NullArray();
  const auto owners = group.CountPendingByOwner();
  reply.Array(owners.size());
  for (const auto& [owner, owned] : owners) {
    reply.Array(2);
    reply.Text(owner);
    reply.Text(std::to_string(owned));
  }
}

void ListPending(Words words, Slot& slot, Reply& reply) {
  const bool has_idle = IsWord(words[3], "idle");
  const std::optional<std::int64_t> min_idle_ms = has_idle ? IntegerIn(words[4]) : 0;
  if (!min_idle_ms) return reply.Error(kNoInteger);
  const Words rest = words.subspan(has_idle ? 5 : 3);
  if (rest.size() < 3) return reply.Error(kSyntax);
  const std::optional<std::int64_t> count = IntegerIn(rest[2]);
  if (!count) return reply.Error(kNoInteger);
  const std::optional<StreamRange> range = StreamRangeIn(rest[0], rest[1], reply);
  std::optional<Stream> stream;
  auto group = range ? GroupOfCommand(words, slot, stream, reply) : std::nullopt;
  if (!group) return;
  const auto owner = rest.size() > 3 ? group->FindConsumer(rest[3]) : std::nullopt;
  if (rest.size() > 3 && !owner) return reply.Array(0);
  const std::vector<PendingEntry> entries = group->Pending(
      {*range, AtLeastZero(*count), owner ? &*owner : nullptr, AtLeastZero(*min_idle_ms)});
  reply.Array(entries.size());
  for (const PendingEntry& entry : entries) {
    reply.Array(4);
    reply.Text(entry.id.Text());
    reply.Text(entry.owner);
    reply.Count(entry.IdleMs(slot.now_ms()));
    reply.Count(entry.deliveries);
  }
}

struct ClaimTerms {
  std::uint64_t min_idle_ms = 0;
  std::uint64_t delivered_ms = 0;
  std::optional<std::uint64_t> deliveries{};
  bool forces = false;
  bool is_just_id = false;
  StreamId last_id{};
};

// One XCLAIM or XAUTOCLAIM.
class StreamClaim {
 public:
  StreamClaim(Slot& slot, Stream& stream, StreamGroup& group, ByteView owner, ClaimTerms terms)
      : slot_(slot), stream_(stream), group_(group), owner_(group.Meet(owner)), terms_(terms) {}

  // A pending entry that the stream has lost is dropped instead.
  void Try(StreamId id) {
    std::optional<PendingEntry> pending = group_.FindPending(id);
    if (!pending && !terms_.forces) return;
    const std::optional<StreamEntry> entry = stream_.Find(id);
    if (!entry && pending) {
      group_.Acknowledge(*pending);
      dropped_.push_back(id);
    }
    if (!entry || (pending && pending->IdleMs(slot_.now_ms()) < terms_.min_idle_ms)) return;
    if (!pending) pending = {.id = id, .deliveries = 1};
    pending->delivered_ms = terms_.delivered_ms;
    pending->deliveries =
        terms_.deliveries.value_or(pending->deliveries + (terms_.is_just_id ? 0 : 1));
    group_.Assign(*std::move(pending), owner_);
    claimed_.push_back(*entry);
  }

  // Replies with what was claimed.
  void Finish(Reply& reply) {
    if (!claimed_.empty()) group_.NoteActivity(owner_);
    if (!terms_.is_just_id) return ReplyWithEntries(slot_, stream_, claimed_, reply);
    reply.Array(claimed_.size());
    for (const StreamEntry& entry : claimed_) reply.Text(entry.id.Text());
  }

  std::size_t size() const { return claimed_.size() + dropped_.size(); }
  const std::vector<StreamId>& dropped() const { return dropped_; }

 private:
  Slot& slot_;
  Stream& stream_;
  StreamGroup& group_;
  const StreamConsumer owner_;
  const ClaimTerms terms_;
  std::vector<StreamEntry> claimed_;
  std::vector<StreamId> dropped_;
};

// A time of delivery before 1970 or in the future counts as now.
std::optional<ClaimTerms> ClaimOptionsIn(Words words, std::uint64_t now_ms, Reply& reply) {
  ClaimTerms terms{.delivered_ms = now_ms};
  for (std::size_t i = 0; i < words.size(); ++i) {
    const Bytes option = Upper(words[i]);
    const bool has_value = i + 1 < words.size();
    if (option == "FORCE" || option == "JUSTID") {
      (option == "FORCE" ? terms.forces : terms.is_just_id) = true;
    } else if (has_value && option == "LASTID") {
      const std::optional<StreamId> id = StreamIdIn(words[++i]);
      if (!id) return RefuseWith(reply, kNoStreamId);
      terms.last_id = *id;
    } else if (has_value && (option == "IDLE" || option == "TIME" || option == "RETRYCOUNT")) {
      const std::optional<std::int64_t> number = IntegerIn(words[++i]);
      if (!number)
        return RefuseWith(reply, "ERR Invalid " + option + " option argument for XCLAIM");
      const std::uint64_t amount = AtLeastZero(*number);
      if (option == "RETRYCOUNT") {
        terms.deliveries = *number < 0 ? std::nullopt : std::optional(amount);
      } else if (*number < 0 || amount > now_ms) {
        terms.delivered_ms = now_ms;
      } else {
        terms.delivered_ms = option == "IDLE" ? now_ms - amount : amount;
      }
    } else {
      return RefuseWith(reply, "ERR Unrecognized XCLAIM option '" + words[i] + '\'');
    }
  }
  return terms;
}

}  // namespace

void ManageStreamGroups(Words words, Slot& slot, Reply& reply) {
  RunStreamSubcommand("xgroup", kGroupSubcommands, words, slot, reply);
}

void AcknowledgeStreamEntries(Words words, Slot& slot, Reply& reply) {
  std::optional<Stream> stream = Stream::Open(slot, words[1]);
  if (!stream) return reply.Error(kWrongType);
  std::optional<StreamGroup> group = StreamGroup::Open(*stream, words[2]);
  if (!group) return reply.Integer(0);
  const std::vector<StreamId> ids = LeadingStreamIdsIn(words.subspan(3));
  if (ids.size() != words.size() - 3) return reply.Error(kNoStreamId);
  std::uint64_t count = 0;
  for (const StreamId id : ids) {
    const std::optional<PendingEntry> pending = group->FindPending(id);
    if (!pending) continue;
    group->Acknowledge(*pending);
    ++count;
  }
  reply.Count(count);
}

void ShowPendingEntries(Words words, Slot& slot, Reply& reply) {
  if (words.size() >= 6 && words.size() <= 9) return ListPending(words, slot, reply);
  if (words.size() != 3) return reply.Error(kSyntax);
  std::optional<Stream> stream;
  if (auto group = GroupOfCommand(words, slot, stream, reply)) SummarizePending(*group, reply);
}

void ClaimNamedEntries(Words words, Slot& slot, Reply& reply) {
  std::optional<Stream> stream;
  std::optional<StreamGroup> group = GroupOfCommand(words, slot, stream, reply);
  if (!group) return;
  const std::optional<std::int64_t> min_idle_ms = IntegerIn(words[4]);
  if (!min_idle_ms) return reply.Error("ERR Invalid min-idle-time argument for XCLAIM");
  const std::vector<StreamId> ids = LeadingStreamIdsIn(words.subspan(5));
  auto terms = ClaimOptionsIn(words.subspan(5 + ids.size()), slot.now_ms(), reply);
  if (!terms) return;
  terms->min_idle_ms = AtLeastZero(*min_idle_ms);
  if (terms->last_id > group->position().last_id)
    group->MoveTo({terms->last_id, group->position().entries_read}, "");
  StreamClaim claim(slot, *stream, *group, words[3], *terms);
  for (const StreamId id : ids) claim.Try(id);
  claim.Finish(reply);
}

void ClaimIdleEntries(Words words, Slot& slot, Reply& reply) {
  const std::optional<std::int64_t> min_idle_ms = IntegerIn(words[4]);
  if (!min_idle_ms) return reply.Error("ERR Invalid min-idle-time argument for XAUTOCLAIM");
  const std::optional<StreamRange> range = StreamRangeIn(words[5], "+", reply);
  if (!range) return;
  ClaimTerms terms{AtLeastZero(*min_idle_ms), slot.now_ms()};
  std::int64_t count = kAutoclaimedByDefault;
  for (std::size_t i = 6; i < words.size(); ++i) {
    if (IsWord(words[i], "justid")) {
      terms.is_just_id = true;
      continue;
    }
    if (!IsWord(words[i], "count") || i + 1 == words.size()) return reply.Error(kSyntax);
    count = IntegerIn(words[++i]).value_or(0);
    if (count < 1 || count > kAutoclaimedMax) return reply.Error("ERR COUNT must be > 0");
  }
  std::optional<Stream> stream;
  std::optional<StreamGroup> group = GroupOfCommand(words, slot, stream, reply);
  if (!group) return;
  StreamClaim claim(slot, *stream, *group, words[3], terms);
  const std::uint64_t wanted = AtLeastZero(count);
  std::vector<PendingEntry> next = group->Pending({*range, 1});
  for (std::uint64_t looks = wanted * kLooksOfAnAutoclaim;
       looks != 0 && !next.empty() && claim.size() < wanted; --looks) {
    claim.Try(next[0].id);
    next = group->Pending({StreamRange::After(next[0].id), 1});
  }
  reply.Array(3);
  reply.Text((next.empty() ? StreamId{} : next[0].id).Text());
  claim.Finish(reply);
  reply.Array(claim.dropped().size());
  for (const StreamId id : claim.dropped()) reply.Text(id.Text());
}

}  // namespace meridian::redis
