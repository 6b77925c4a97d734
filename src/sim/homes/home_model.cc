#include "sim/homes/home_model.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "base/check.h"
#include "redis/text.h"
#include "sim/homes/home_wire.h"

namespace meridian::sim {
namespace {

constexpr const char* kNullText = "$-1\r\n";
constexpr const char* kNullArray = "*-1\r\n";
constexpr const char* kOkReply = "+OK\r\n";

struct ModelRun {
  HomeState& state;
  RedisWords undo{};  // This puts back what the last command has popped.
};

Bytes ReplyOfCount(std::size_t count) {
  return ':' + std::to_string(count) + "\r\n";
}

std::int64_t NumberOf(const Bytes& word) {
  return redis::IntegerIn(word).value();
}

Bytes ModelPush(const RedisWords& words, ModelRun& run) {
  std::vector<Bytes>& list = run.state.lists[words[1]];
  for (std::size_t i = 2; i < words.size(); ++i) {
    list.insert(words[0] == "LPUSH" ? list.begin() : list.end(), words[i]);
  }
  return ReplyOfCount(list.size());
}

std::vector<Bytes> PopFromList(const Bytes& key, bool is_left, std::int64_t count, ModelRun& run) {
  std::vector<Bytes>& list = run.state.lists[key];
  std::vector<Bytes> popped;
  while (!list.empty() && std::ssize(popped) < count) {
    const auto at = is_left ? list.begin() : list.end() - 1;
    popped.push_back(*at);
    list.erase(at);
  }
  if (popped.empty()) return popped;
  run.undo = {is_left ? "LPUSH" : "RPUSH", key};
  run.undo.insert(run.undo.end(), popped.rbegin(), popped.rend());
  return popped;
}

Bytes ModelPop(const RedisWords& words, ModelRun& run) {
  const bool has_count = words.size() == 3;
  const std::vector<Bytes> popped =
      PopFromList(words[1], words[0] == "LPOP", has_count ? NumberOf(words[2]) : 1, run);
  if (popped.empty()) return has_count ? kNullArray : kNullText;
  return has_count ? EncodeRedisCommand(popped) : ReplyOfText(popped[0]);
}

Bytes ModelBlockingPop(const RedisWords& words, ModelRun& run) {
  for (std::size_t i = 1; i + 1 < words.size(); ++i) {
    const std::vector<Bytes> popped = PopFromList(words[i], words[0] == "BLPOP", 1, run);
    if (!popped.empty()) return EncodeRedisCommand({words[i], popped[0]});
  }
  return kNullArray;
}

Bytes ModelMove(const RedisWords& words, ModelRun& run) {
  const std::vector<Bytes> popped = PopFromList(words[1], words[3] == "LEFT", 1, run);
  if (popped.empty()) return words[0] == "LMOVE" ? kNullText : kNullArray;
  ModelPush({words[4] == "LEFT" ? "LPUSH" : "RPUSH", words[2], popped[0]}, run);
  return ReplyOfText(popped[0]);
}

Bytes ModelLength(const RedisWords& words, ModelRun& run) {
  return ReplyOfCount(run.state.lists[words[1]].size());
}

// The first index is not negative, and the last one is -1 or not below it.
std::vector<Bytes> RangeOfList(const RedisWords& words, ModelRun& run) {
  const std::vector<Bytes>& list = run.state.lists[words[1]];
  const std::int64_t size = std::ssize(list);
  const std::int64_t end = words[3] == "-1" ? size : std::min(NumberOf(words[3]) + 1, size);
  return {list.begin() + std::min(NumberOf(words[2]), size), list.begin() + end};
}
Bytes ModelRange(const RedisWords& words, ModelRun& run) {
  return EncodeRedisCommand(RangeOfList(words, run));
}
Bytes ModelTrim(const RedisWords& words, ModelRun& run) {
  run.state.lists[words[1]] = RangeOfList(words, run);
  return kOkReply;
}

Bytes ModelDelete(const RedisWords& words, ModelRun& run) {
  return run.state.lists.erase(words[1]) != 0 ? ReplyOfCount(1) : RunInModel(words, run.state.keys);
}

Bytes ModelFlush(const RedisWords&, ModelRun& run) {
  run.state.keys.clear();
  run.state.lists.clear();
  return kOkReply;
}

Bytes ModelPopLowest(const RedisWords& words, ModelRun& run) {
  Bytes reply = RunInModel({"ZPOPMIN", words[1]}, run.state.keys);
  const std::vector<Bytes> pair = TextsOfReply(reply);
  if (!pair.empty()) run.undo = {"ZADD", words[1], pair[1], pair[0]};
  if (words[0] == "ZPOPMIN") return reply;
  return pair.empty() ? kNullArray : EncodeRedisCommand({words[1], pair[0], pair[1]});
}

Bytes ModelAppendEntry(const RedisWords& words, ModelRun& run) {
  run.state.stream.push_back(words.back());
  return "+id\r\n";
}
Bytes ModelCountEntries(const RedisWords&, ModelRun& run) {
  return ReplyOfCount(run.state.stream.size());
}
Bytes ModelListEntries(const RedisWords&, ModelRun& run) {
  return EncodeRedisCommand(run.state.stream);
}
// It asks for one new entry.
Bytes ModelReadEntry(const RedisWords&, ModelRun& run) {
  HomeState& state = run.state;
  if (state.stream_read == state.stream.size()) return EncodeRedisCommand({});
  return EncodeRedisCommand({state.stream[state.stream_read++]});
}

// WATCH is modelled with its transaction, and the consumer group begins at the first entry.
Bytes ModelConsent(const RedisWords&, ModelRun&) {
  return kOkReply;
}

struct HomeModelCommand {
  ByteView name;
  bool writes;
  Bytes (*run)(const RedisWords&, ModelRun&);
};

constexpr HomeModelCommand kHomeModelCommands[] = {
    {"LPUSH", true, ModelPush},
    {"RPUSH", true, ModelPush},
    {"LPOP", true, ModelPop},
    {"RPOP", true, ModelPop},
    {"BLPOP", true, ModelBlockingPop},
    {"BRPOP", true, ModelBlockingPop},
    {"LMOVE", true, ModelMove},
    {"BLMOVE", true, ModelMove},
    {"LLEN", false, ModelLength},
    {"LRANGE", false, ModelRange},
    {"LTRIM", true, ModelTrim},
    {"DEL", true, ModelDelete},
    {"FLUSHDB", true, ModelFlush},
    {"ZPOPMIN", true, ModelPopLowest},
    {"BZPOPMIN", true, ModelPopLowest},
    {"XADD", true, ModelAppendEntry},
    {"XLEN", false, ModelCountEntries},
    {"XRANGE", false, ModelListEntries},
    {"XREADGROUP", true, ModelReadEntry},
    {"XGROUP", true, ModelConsent},
    {"WATCH", false, ModelConsent},
    {"PUBLISH", false, ModelConsent},
};

const HomeModelCommand* HomeModelCommandOf(const RedisWords& words) {
  const auto* const at = std::ranges::find(kHomeModelCommands, words[0], &HomeModelCommand::name);
  return at == std::end(kHomeModelCommands) ? nullptr : at;
}

RedisValue ValueIn(const HomeState& state, const Bytes& key) {
  const auto at = state.keys.find(key);
  return at == state.keys.end() ? RedisValue{} : at->second;
}

Bytes RunInHomeModel(const RedisWords& words, ModelRun& run) {
  const HomeModelCommand* const command = HomeModelCommandOf(words);
  Bytes reply = command != nullptr ? command->run(words, run) : RunInModel(words, run.state.keys);
  std::erase_if(run.state.lists, [](const auto& list) { return list.second.empty(); });
  for (auto& [id, watch] : run.state.watches) {
    watch.is_named |= !IsReadOnlyInHome(words) && std::ranges::count(words, watch.key) != 0;
    watch.has_changed |= ValueIn(run.state, watch.key) != watch.value;
  }
  return reply;
}

// A write that changes nothing may abort a transaction. So may a key that has stayed absent,
// because a new sequencer does not know what has been watched.
bool SuitsWatch(const HomeState::Watch& watch, const HomeState& state, bool is_aborted) {
  const RedisValue value = ValueIn(state, watch.key);
  if (value != watch.value) return is_aborted;
  if (value == RedisValue{}) return is_aborted || !watch.has_changed;
  return is_aborted ? watch.is_named : !watch.has_changed;
}

}  // namespace

std::optional<HomeState> StateAfter(const HomeOp& op, bool is_settled, HomeState state) {
  const bool is_known = op.outcome == RedisOutcome::kDone;
  if (op.watch) {
    const auto watch = state.watches.extract(*op.watch);
    const bool is_aborted = is_known && op.replies.empty();
    if (watch.empty() || !SuitsWatch(watch.mapped(), state, is_aborted)) return std::nullopt;
    if (is_aborted) return state;
  }
  ModelRun run{state};
  std::vector<Bytes> replies;
  replies.reserve(op.commands.size());
  for (const RedisWords& words : op.commands) replies.push_back(RunInHomeModel(words, run));
  if (is_known && replies != op.replies) return std::nullopt;
  if (is_settled) return state;
  const RedisWords& first = op.commands[0];
  if (first[0] == "WATCH") state.watches[op.id] = {first[1], ValueIn(state, first[1])};
  if (op.IsPop() && !run.undo.empty()) state.owed[op.id] = std::move(run.undo);
  return state;
}

std::optional<HomeState> StateAfterPutBack(const HomeOp& pop, HomeState state) {
  const auto owed = state.owed.extract(pop.id);
  if (owed.empty()) return std::nullopt;
  ModelRun run{state};
  RunInHomeModel(owed.mapped(), run);
  return state;
}

bool IsReadOnlyInHome(const RedisWords& words) {
  const HomeModelCommand* const command = HomeModelCommandOf(words);
  return command != nullptr ? !command->writes : IsReadOnly(words);
}

std::string ToString(const HomeState& state) {
  std::string text = ToString(state.keys);
  for (const auto& [key, list] : state.lists) {
    text += ", " + key + " = list";
    for (const Bytes& element : list) text += ' ' + element;
  }
  if (!state.stream.empty()) text += ", a stream of";
  for (const Bytes& entry : state.stream) text += ' ' + entry;
  if (state.stream_read != 0) text += " with " + std::to_string(state.stream_read) + " read";
  for (const auto& [id, words] : state.owed) text += ", #" + std::to_string(id) + " is owed";
  return text;
}

}  // namespace meridian::sim
