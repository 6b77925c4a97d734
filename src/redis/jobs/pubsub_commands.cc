// SUBSCRIBE, PUBLISH and their kin: messages to whoever listens just then.
//
// A message goes to all nodes of the region, or from some databases to those of all regions, and is
// kept nowhere (node/broadcasts.h).

#include <algorithm>
#include <set>

#include "base/codec.h"
#include "redis/channel_rights.h"
#include "redis/client_rights.h"
#include "redis/command_description.h"
#include "redis/command_table.h"
#include "redis/jobs/steps.h"
#include "redis/subscriptions.h"
#include "redis/text.h"

namespace meridian::redis {
namespace {

constexpr std::size_t kNameBytesMax = 1024;
constexpr std::size_t kEventPrefixBytes = 32;  // A longer key's events have a channel too.
// These three are for each client. Patterns are fewer, because each message is matched with all.
constexpr std::size_t kChannelsMax = 100'000;
constexpr std::size_t kPatternsMax = 4096;
constexpr std::size_t kSubscribedBytesAlwaysGranted = std::size_t{64} << 10;
constexpr ByteView kNobodyListens = "ERR messages are not passed on here";

// What clients of each kind are told, in "subscribe" and "unsubscribe".
constexpr ByteView kKinds[] = {"", "p", "s"};

Bytes WordFor(Topic topic, ByteView word) {
  return Bytes(kKinds[static_cast<std::size_t>(topic)]) + Bytes(word);
}

// Shards are counted for themselves, as Redis does.
std::int64_t CountFor(const Call& call, Topic topic) {
  const Subscriptions& all = *call.around->subscriptions;
  const Subscriber& who = *call.client->subscriber;
  const auto count = [&](Topic each) {
    return static_cast<std::int64_t>(all.NamesOf(each, who).size());
  };
  return topic == Topic::kShard ? count(topic) : count(Topic::kChannel) + count(Topic::kPattern);
}

// These two tell the client if they return false.
bool MayUseChannels(Call& call, api::Role role) {
  const std::string why = ObjectionToChannels(*call.client, call.database, role);
  if (!why.empty()) call.reply.Error(why);
  return why.empty();
}

bool CanListen(Call& call) {
  const bool can = call.around->subscriptions != nullptr && call.client->subscriber != nullptr;
  if (!can) call.reply.Error(kNobodyListens);
  return can;
}

void ReplyWithCount(Call& call, Topic topic, ByteView word, const Bytes* name) {
  call.reply.Push(3);
  call.reply.Text(WordFor(topic, word));
  name == nullptr ? call.reply.Null() : call.reply.Text(*name);
  call.reply.Integer(CountFor(call, topic));
}

// A sentinel's only channels are for everybody.
void SubscribeTo(Call& call, Topic topic) {
  const bool is_sentinel = call.around->is_sentinel;
  if (!CanListen(call) || (!is_sentinel && !MayUseChannels(call, api::Role::kRead))) return;
  Subscriptions& all = *call.around->subscriptions;
  Subscriber& who = *call.client->subscriber;
  const std::vector<Bytes> names(call.words.begin() + 1, call.words.end());
  const std::size_t key_bytes = call.around->Limits().key_bytes;
  const std::size_t most =
      key_bytes > kNameBytesMax ? key_bytes + kEventPrefixBytes : kNameBytesMax;
  if (std::ranges::any_of(names, [&](const Bytes& name) { return name.size() > most; })) {
    return call.reply.Error(
        OverLimit("ERR the name of a channel has at most " + std::to_string(most) + " bytes",
                  "see limits.key_bytes in the topology"));
  }
  const Subscriptions::Names& own = all.NamesOf(topic, who);
  std::size_t count = own.size();
  std::size_t bytes = 0;
  for (const ByteView name : std::set<ByteView>(names.begin(), names.end())) {
    if (own.contains(name)) continue;
    ++count;
    bytes += Subscriptions::BytesOf(name);
  }
  if (count > (topic == Topic::kPattern ? kPatternsMax : kChannelsMax)) {
    return call.reply.Error(
        OverLimit("ERR a client can subscribe to at most 100,000 channels and 4,096 patterns"));
  }
  const bool is_small = bytes == 0 || all.BytesOf(who) + bytes <= kSubscribedBytesAlwaysGranted;
  if (!is_small && !all.HasRoomFor(bytes)) {
    return call.reply.Error(OverLimit("ERR this node has no memory for more subscriptions",
                                      "raise its --memory, or use more nodes"));
  }
  const Audience audience =
      is_sentinel ? Audience{} : Audience{call.database.ChannelSpace(), SpacesOf(*call.client)};
  for (const Bytes& name : names) {
    all.Add(topic, name, who, audience);
    ReplyWithCount(call, topic, "subscribe", &name);
  }
}

void UnsubscribeFrom(Call& call, Topic topic) {
  if (!CanListen(call)) return;
  Subscriptions& all = *call.around->subscriptions;
  const Subscriber& who = *call.client->subscriber;
  std::vector<Bytes> names(call.words.begin() + 1, call.words.end());
  if (names.empty()) {
    const Subscriptions::Names& own = all.NamesOf(topic, who);
    names.assign(own.begin(), own.end());
  }
  for (const Bytes& name : names) {
    all.Remove(topic, name, who);
    ReplyWithCount(call, topic, "unsubscribe", &name);
  }
  if (names.empty()) ReplyWithCount(call, topic, "unsubscribe", nullptr);
}

// `then` gets what each node of the region has found, and what this one knows of the others.
void AskNodes(Call& call, const Question& question,
              std::function<void(Call&, const std::vector<Finding>&)> then) {
  if (!MayUseChannels(call, api::Role::kRead)) return;
  call.Ask({BroadcastOf(call, Encode(question))}, [then = std::move(then)](Call& asked) {
    std::vector<Finding> findings;
    for (const Bytes& value : asked.answers[0].values) {
      if (Result<Finding> finding = Decode<Finding>(value)) findings.push_back(std::move(*finding));
    }
    then(asked, findings);
  });
}

std::uint64_t CountAt(const std::vector<std::uint64_t>& counts, std::size_t place) {
  return place < counts.size() ? counts[place] : 0;
}

void PublishTo(Call& call, Topic topic) {
  if (!MayUseChannels(call, api::Role::kWrite)) return;
  const Question question{Question::Kind::kTell, topic, {call.words[1], call.words[2]}};
  call.Ask({BroadcastOf(call, Encode(question))},
           [](Call& told) { told.reply.Count(ReceiversIn(told.answers[0].values)); });
}

void ListTopics(Call& call, Topic topic, bool counts_only) {
  const Bytes pattern = call.words.size() > 2 ? call.words[2] : Bytes("*");
  AskNodes(call, {Question::Kind::kMatching, topic, {pattern}},
           [counts_only](Call& told, const std::vector<Finding>& findings) {
             std::set<Bytes> names;
             for (const Finding& finding : findings) {
               names.insert(finding.names.begin(), finding.names.end());
             }
             if (counts_only) return told.reply.Integer(static_cast<std::int64_t>(names.size()));
             told.reply.Array(names.size());
             for (const Bytes& name : names) told.reply.Text(name);
           });
}

bool IsFirstMaster(const Surroundings& around) {
  const std::shared_ptr<const api::ClusterMap> map = around.shards ? around.shards() : nullptr;
  const api::ClusterNode* const first = map ? map->MasterOf(0) : nullptr;
  return first == nullptr || first->name == around.node;
}

// A cluster client adds up the counts of all masters. So a sharded node gives only its own, and the
// master of the first slot adds those of other regions.
void CountListeners(Call& call, Topic topic) {
  const std::vector<Bytes> names(call.words.begin() + 2, call.words.end());
  AskNodes(call, {Question::Kind::kCount, topic, names},
           [names](Call& told, const std::vector<Finding>& findings) {
             const bool is_sharded = told.database.is_sharded;
             const bool counts_remote = !is_sharded || IsFirstMaster(*told.around);
             told.reply.Array(2 * names.size());
             for (std::size_t i = 0; i < names.size(); ++i) {
               std::uint64_t sum = 0;
               for (const Finding& finding : findings) {
                 if (!is_sharded || &finding == findings.data()) sum += CountAt(finding.counts, i);
                 if (counts_remote) sum += CountAt(finding.remote_counts, i);
               }
               told.reply.Text(names[i]);
               told.reply.Integer(static_cast<std::int64_t>(sum));
             }
           });
}

void AboutPubSub(Call& call) {
  const Bytes& what = call.words[1];
  const std::size_t words = call.words.size();
  if (IsWord(what, "channels") && words <= 3) return ListTopics(call, Topic::kChannel, false);
  if (IsWord(what, "shardchannels") && words <= 3) return ListTopics(call, Topic::kShard, false);
  if (IsWord(what, "numpat") && words == 2) return ListTopics(call, Topic::kPattern, true);
  if (AsksForHelp(call.words)) return ReplyWithSubcommands(*call.command, call.reply);
  if (IsWord(what, "numsub")) return CountListeners(call, Topic::kChannel);
  if (IsWord(what, "shardnumsub")) return CountListeners(call, Topic::kShard);
  call.reply.Error("ERR unknown subcommand or wrong number of arguments for '" + what +
                   "'. Try PUBSUB HELP.");
}

constexpr ByteView kInRegion = "see Pub/Sub";
constexpr ByteView kShards = "like the unsharded command: shard channels are not bound to slots";

constexpr RedisCommand kPubSubCommands[] = {
    {"psubscribe", -2, Use::kConnection, 0, 0, 0,
     +[](Call& call) { SubscribeTo(call, Topic::kPattern); }, "pubsub",
     "Listens for messages published to channels that match one or more patterns.", kInRegion,
     kWhileSubscribed | kNoMulti | kAtSentinel},
    {"publish", 3, Use::kNoKeys, 0, 0, 0, +[](Call& call) { PublishTo(call, Topic::kChannel); },
     "pubsub", "Posts a message to a channel.", kInRegion, kPublishes},
    {"pubsub", -2, Use::kNoKeys, 0, 0, 0, AboutPubSub, "pubsub",
     "A container for Pub/Sub commands.", "see Pub/Sub and Cluster clients"},
    {"punsubscribe", -1, Use::kConnection, 0, 0, 0,
     +[](Call& call) { UnsubscribeFrom(call, Topic::kPattern); }, "pubsub",
     "Stops listening to messages published to channels that match one or more patterns.", "",
     kWhileSubscribed | kNoMulti | kAtSentinel},
    {"spublish", 3, Use::kNoKeys, 0, 0, 0, +[](Call& call) { PublishTo(call, Topic::kShard); },
     "pubsub", "Post a message to a shard channel", kShards, kPublishes | kShardChannel},
    {"ssubscribe", -2, Use::kConnection, 0, 0, 0,
     +[](Call& call) { SubscribeTo(call, Topic::kShard); }, "pubsub",
     "Listens for messages published to shard channels.", kShards, kWhileSubscribed | kNoMulti},
    {"subscribe", -2, Use::kConnection, 0, 0, 0,
     +[](Call& call) { SubscribeTo(call, Topic::kChannel); }, "pubsub",
     "Listens for messages published to channels.", kInRegion,
     kWhileSubscribed | kNoMulti | kAtSentinel},
    {"sunsubscribe", -1, Use::kConnection, 0, 0, 0,
     +[](Call& call) { UnsubscribeFrom(call, Topic::kShard); }, "pubsub",
     "Stops listening to messages posted to shard channels.", "", kWhileSubscribed | kNoMulti},
    {"unsubscribe", -1, Use::kConnection, 0, 0, 0,
     +[](Call& call) { UnsubscribeFrom(call, Topic::kChannel); }, "pubsub",
     "Stops listening to messages posted to channels.", "",
     kWhileSubscribed | kNoMulti | kAtSentinel},
};

}  // namespace

std::span<const RedisCommand> PubSubCommands() {
  return kPubSubCommands;
}

}  // namespace meridian::redis
