// XINFO: what a stream holds, and how far its groups and their consumers have read.

#include <algorithm>

#include "redis/stream_group_commands.h"
#include "redis/stream_words.h"

namespace meridian::redis {
namespace {

constexpr std::uint64_t kInspectedByDefault = 10;

template <class Number>
void ReplyWithNumberOrNull(Reply& reply, std::optional<Number> number) {
  number ? reply.Integer(static_cast<std::int64_t>(*number)) : reply.Null();
}

void ReplyWithNamedCount(Reply& reply, ByteView name, std::uint64_t count) {
  reply.Text(name);
  reply.Count(count);
}

void ReplyWithNamedText(Reply& reply, ByteView name, ByteView text) {
  reply.Text(name);
  reply.Text(text);
}

// These are three pairs of a map.
void DescribeProgress(const StreamGroup& group, Reply& reply) {
  ReplyWithNamedText(reply, "last-delivered-id", group.position().last_id.Text());
  reply.Text("entries-read");
  ReplyWithNumberOrNull(reply, group.position().entries_read);
  reply.Text("lag");
  ReplyWithNumberOrNull(reply, group.Lag());
}

// These are two pairs of a map.
void DescribePending(StreamGroup& group, const StreamConsumer* owner, std::uint64_t count,
                     Reply& reply) {
  ReplyWithNamedCount(reply, "pel-count", group.CountPending(owner));
  reply.Text("pending");
  const std::vector<PendingEntry> entries = group.Pending({.count = count, .owner = owner});
  reply.Array(entries.size());
  for (const PendingEntry& entry : entries) {
    reply.Array(owner == nullptr ? 4 : 3);
    reply.Text(entry.id.Text());
    if (owner == nullptr) reply.Text(entry.owner);
    reply.Count(entry.delivered_ms);
    reply.Count(entry.deliveries);
  }
}

void DescribeGroupInFull(StreamGroup& group, std::uint64_t count, Reply& reply) {
  reply.Map(7);
  ReplyWithNamedText(reply, "name", group.name());
  DescribeProgress(group, reply);
  DescribePending(group, nullptr, count, reply);
  reply.Text("consumers");
  const std::vector<StreamConsumer> consumers = group.Consumers();
  reply.Array(consumers.size());
  for (const StreamConsumer& consumer : consumers) {
    reply.Map(5);
    ReplyWithNamedText(reply, "name", consumer.name);
    ReplyWithNamedCount(reply, "seen-time", consumer.seen_ms);
    reply.Text("active-time");
    consumer.active_ms ? reply.Count(*consumer.active_ms) : reply.Integer(-1);
    DescribePending(group, &consumer, count, reply);
  }
}

// These are seven pairs of a map. Steps stand in for the nodes of Redis' radix tree.
void DescribeHead(Stream& stream, Reply& reply) {
  const types::StreamHead& head = stream.head();
  const std::uint64_t steps = stream.CountSteps();
  ReplyWithNamedCount(reply, "length", stream.Size());
  ReplyWithNamedCount(reply, "radix-tree-keys", steps);
  ReplyWithNamedCount(reply, "radix-tree-nodes", steps + 1);
  ReplyWithNamedText(reply, "last-generated-id", head.last_id.Text());
  ReplyWithNamedText(reply, "max-deleted-entry-id", head.max_deleted_id.Text());
  ReplyWithNamedCount(reply, "entries-added", head.added);
  ReplyWithNamedText(reply, "recorded-first-entry-id", head.first_id.Text());
}

void DescribeStreamInFull(Words words, Slot& slot, Stream& stream, Reply& reply) {
  const bool has_count = words.size() == 6 && IsWord(words[4], "count");
  if (!IsWord(words[3], "full") || (words.size() != 4 && !has_count))
    return reply.Error(BadSubcommandOptionsError("xinfo", words));
  const std::optional<std::int64_t> given = has_count ? IntegerIn(words[5]) : -1;
  if (!given) return reply.Error(kNoInteger);
  const std::uint64_t count = *given < 0    ? kInspectedByDefault
                              : *given == 0 ? UINT64_MAX
                                            : AtLeastZero(*given);
  reply.Map(9);
  DescribeHead(stream, reply);
  reply.Text("entries");
  ReplyWithEntries(slot, stream, stream.Read({}, count), reply);
  reply.Text("groups");
  std::vector<StreamGroup> groups = StreamGroup::AllOf(stream);
  reply.Array(groups.size());
  for (StreamGroup& group : groups) DescribeGroupInFull(group, count, reply);
}

void DescribeStream(Words words, Slot& slot, Reply& reply) {
  std::optional<Stream> stream = Stream::Open(slot, words[2]);
  if (!stream || !stream->Exists()) return reply.Error(stream ? kNoSuchStream : kWrongType);
  if (words.size() > 3) return DescribeStreamInFull(words, slot, *stream, reply);
  reply.Map(10);
  DescribeHead(*stream, reply);
  ReplyWithNamedCount(reply, "groups", StreamGroup::CountOf(*stream));
  for (const Direction direction : {Direction::kForward, Direction::kBackward}) {
    reply.Text(direction == Direction::kForward ? "first-entry" : "last-entry");
    const std::vector<StreamEntry> end = stream->Read({}, 1, direction);
    end.empty() ? reply.Null() : ReplyWithEntry(slot, *stream, end[0], reply);
  }
}

void DescribeGroups(Words words, Slot& slot, Reply& reply) {
  std::optional<Stream> stream = Stream::Open(slot, words[2]);
  if (!stream || !stream->Exists()) return reply.Error(stream ? kNoSuchStream : kWrongType);
  std::vector<StreamGroup> groups = StreamGroup::AllOf(*stream);
  reply.Array(groups.size());
  for (StreamGroup& group : groups) {
    reply.Map(6);
    ReplyWithNamedText(reply, "name", group.name());
    ReplyWithNamedCount(reply, "consumers", group.CountConsumers());
    ReplyWithNamedCount(reply, "pending", group.CountPending());
    DescribeProgress(group, reply);
  }
}

void DescribeConsumers(Words words, Slot& slot, Reply& reply) {
  std::optional<Stream> stream;
  auto group = GroupOfSubcommand(words, kNoSuchStream, slot, stream, reply);
  if (!group) return;
  const auto since = [&](std::uint64_t ms) { return slot.now_ms() - std::min(ms, slot.now_ms()); };
  const std::vector<StreamConsumer> consumers = group->Consumers();
  reply.Array(consumers.size());
  for (const StreamConsumer& consumer : consumers) {
    reply.Map(4);
    ReplyWithNamedText(reply, "name", consumer.name);
    ReplyWithNamedCount(reply, "pending", group->CountPending(&consumer));
    ReplyWithNamedCount(reply, "idle", since(consumer.seen_ms));
    reply.Text("inactive");
    consumer.active_ms ? reply.Count(since(*consumer.active_ms)) : reply.Integer(-1);
  }
}

constexpr StreamSubcommand kInfoSubcommands[] = {
    {"consumers", 4, DescribeConsumers, "<key> <group>", "Lists the consumers of a group."},
    {"groups", 3, DescribeGroups, "<key>", "Lists the groups, and how far each has read."},
    {"stream", -3, DescribeStream, "<key> [FULL [COUNT <count>]]",
     "Describes the stream. FULL adds entries, groups and consumers."},
};

}  // namespace

void InspectStream(Words words, Slot& slot, Reply& reply) {
  RunStreamSubcommand("xinfo", kInfoSubcommands, words, slot, reply);
}

}  // namespace meridian::redis
