#include "redis/command_description.h"

#include <algorithm>
#include <array>
#include <iterator>
#include <utility>

#include "redis/command_marks.h"
#include "redis/server_facts.h"

namespace meridian::redis {
namespace {

constexpr ByteView kFirstRelease = "0.1.0";

// Each part of a description has its words in this order.
constexpr auto kFlagMarks =
    std::to_array<ByteView>({"write", "readonly", "denyoom", "admin", "pubsub", "noscript",
                             "blocking", "loading", "stale", "skip_monitor", "skip_slowlog", "fast",
                             "no_auth", "no_mandatory_keys", "movablekeys", "allow_busy"});
constexpr auto kCategoryMarks = std::to_array<ByteView>(
    {"@keyspace",   "@read",        "@write",    "@set",         "@sortedset", "@list",
     "@hash",       "@string",      "@bitmap",   "@hyperloglog", "@geo",       "@stream",
     "@pubsub",     "@admin",       "@fast",     "@slow",        "@blocking",  "@dangerous",
     "@connection", "@transaction", "@scripting"});
constexpr auto kKeyMarks = std::to_array<ByteView>(
    {"RO", "RW", "OW", "RM", "access", "update", "insert", "delete", "not_key", "variable_flags"});

// Says where some keys of a command are, and what it does to them.
struct KeySpec {
  enum class Form : std::uint8_t { kRange, kCounted, kAfterKeyword, kUnknown };

  Marks marks;
  Form form = Form::kRange;
  int begin =
      0;         // This is the first key, their number, or where the search for the keyword starts.
  int last = 0;  // It counts from the first key, or if it is negative from the end.
  int step = 1;
  ByteView keyword{};
  int parts = 0;  // Unless this is 0, only the first of so many equal parts has keys.
};

Marks MarksOfFirstKey(const RedisCommand& command, Marks marks) {
  if (command.use != Use::kWrites || marks.contains("copies") || command.Has(kStoresByOption))
    return marks.contains("glances") ? Marks{"RO"} : Marks{"RO", "access"};
  if (command.Has(kPops) || marks.contains("moves")) return {"RW", "access", "delete"};
  if (command.Has(kStores)) marks.insert("OW");
  if (!marks.contains("OW") && !marks.contains("RM")) marks.insert("RW");
  if (!marks.contains("insert") && !marks.contains("delete")) marks.insert("update");
  return marks;
}

std::vector<KeySpec> KeySpecsOf(const RedisCommand& command) {
  using Form = KeySpec::Form;
  const Marks marks = MarksOf(command);
  const Marks source = {"RO", "access"};
  const Marks destination = {"OW", "update"};
  const int first = command.first_key;
  if (marks.contains("not_key")) return {{marks, Form::kRange, 1, command.arity < 0 ? -1 : 0}};
  // The shortest read of streams ends with the keyword, a key and an id.
  if (first == 0 && command.Has(kBlocks))
    return {{source, Form::kAfterKeyword, -command.arity - 3, -1, 1, "STREAMS", 2}};
  if (first == 0 || !SubcommandsOf(command).empty()) return {};

  const Marks own = MarksOfFirstKey(command, marks);
  if (command.last_key == 0 && command.Has(kStores))
    return {{own, Form::kRange, 1}, {source, Form::kCounted, first - 1}};
  if (command.last_key == 0) return {{own, Form::kCounted, first - 1}};
  const int last = command.last_key < 0 ? command.last_key : command.last_key - first;
  if (command.Has(kStores) || marks.contains("combines"))
    return {{own, Form::kRange, first}, {source, Form::kRange, first + 1, std::min(last, 0)}};
  if (marks.contains("moves") || marks.contains("copies")) {
    const Marks second = {marks.contains("OW") ? "OW" : "RW",
                          marks.contains("insert") ? "insert" : "update"};
    return {{own, Form::kRange, first}, {second, Form::kRange, first + 1}};
  }
  std::vector<KeySpec> specs = {{own, Form::kRange, first, last, command.key_step}};
  if (marks.contains("sorts")) {
    specs.push_back({source, Form::kUnknown});
    if (command.Has(kStoresByOption)) specs.push_back({destination, Form::kUnknown});
  } else if (command.Has(kStoresByOption)) {
    for (const char* const keyword : {"STORE", "STOREDIST"})
      specs.push_back({destination, Form::kAfterKeyword, -command.arity, 0, 1, keyword});
  }
  return specs;
}

bool HasFixedPlace(const KeySpec& spec) {
  return spec.form == KeySpec::Form::kRange;
}

// Adds the flags and categories that follow from the row. A container leaves them to its
// subcommands.
Marks AllMarksOf(const RedisCommand& command) {
  Marks marks = MarksOf(command);
  if (command.arity != -1 && !SubcommandsOf(command).empty()) return {"@slow"};
  const auto add = [&](bool applies, std::initializer_list<ByteView> more) {
    if (applies) marks.insert(more);
  };
  const bool is_of_multi = marks.contains("@transaction");
  const bool has_data =
      command.use != Use::kConnection && command.use != Use::kNoKeys && !is_of_multi;
  const bool runs_script = has_data && command.Has(kScript);
  const bool writes = command.use == Use::kWrites || command.Has(kDeletesAllKeys);
  const bool adds_nothing = command.Has(kPops) || command.Has(kDeletesAllKeys) ||
                            marks.contains("delete") || marks.contains("rearranges");
  add(writes && !runs_script, {"write", "@write"});
  add(writes && !runs_script && !adds_nothing, {"denyoom"});
  add(has_data && !writes, {"readonly"});
  add(has_data && !writes && !runs_script, {"@read"});
  add(has_data && marks.contains("generic") && !marks.contains("sorts"), {"@keyspace"});
  add(marks.contains("sorts"), {"@set", "@sortedset", "@list", "@dangerous"});
  add(runs_script, {"stale", "skip_monitor", "no_mandatory_keys"});
  add(!has_data && !marks.contains("needs_data"), {"loading", "stale"});
  add(command.Has(kScript) || command.Has(kNoMulti) || is_of_multi, {"noscript"});
  add(command.Has(kBeforeAuth), {"noscript", "fast", "no_auth", "allow_busy"});
  add(is_of_multi && command.multi_role != MultiRole::kExecute, {"fast", "allow_busy"});
  add(command.multi_role == MultiRole::kExecute, {"skip_slowlog"});
  add(command.Has(kBlocks), {"blocking", "@blocking"});
  add(!std::ranges::all_of(KeySpecsOf(command), HasFixedPlace), {"movablekeys"});
  add(marks.contains("pubsub"), {"@pubsub"});
  add(marks.contains("admin"), {"@admin", "@dangerous"});
  add(command.Has(kSplitsBySlot), {"request_policy:multi_shard"});
  marks.insert(marks.contains("fast") ? "@fast" : "@slow");
  return marks;
}

void ReplyWithMarks(const Marks& marks, std::span<const ByteView> wanted, Reply& reply) {
  const auto has = [&](ByteView mark) { return marks.contains(mark); };
  reply.Set(static_cast<std::size_t>(std::ranges::count_if(wanted, has)));
  for (const ByteView mark : wanted) {
    if (has(mark)) reply.Simple(mark);
  }
}

void ReplyWithKeySpec(const KeySpec& spec, Reply& reply) {
  using Form = KeySpec::Form;
  using Numbers = std::initializer_list<std::pair<ByteView, int>>;
  const auto method = [&](ByteView type, Numbers numbers, ByteView keyword = {}) {
    reply.Map(2);
    for (const ByteView text : {ByteView("type"), type, ByteView("spec")}) reply.Text(text);
    reply.Map(numbers.size() + (keyword.empty() ? 0 : 1));
    if (!keyword.empty()) {
      reply.Text("keyword");
      reply.Text(keyword);
    }
    for (const auto& [name, number] : numbers) {
      reply.Text(name);
      reply.Integer(number);
    }
  };
  reply.Map(3);
  reply.Text("flags");
  ReplyWithMarks(spec.marks, kKeyMarks, reply);
  reply.Text("begin_search");
  if (spec.form == Form::kUnknown) {
    method("unknown", {});
  } else if (spec.form == Form::kAfterKeyword) {
    method("keyword", {{"startfrom", spec.begin}}, spec.keyword);
  } else {
    method("index", {{"index", spec.begin}});
  }
  reply.Text("find_keys");
  if (spec.form == Form::kUnknown) {
    method("unknown", {});
  } else if (spec.form == Form::kCounted) {
    method("keynum", {{"keynumidx", 0}, {"firstkey", 1}, {"keystep", 1}});
  } else {
    method("range", {{"lastkey", spec.last}, {"keystep", spec.step}, {"limit", spec.parts}});
  }
}

// Unless a cluster is sharded, a client that asked all masters would see each key several times.
void ReplyWithTips(const RedisCommand& command, Marks marks, Call& call) {
  const bool one_suffices = command.use == Use::kAllKeys && ModeOf(*call.around) == "cluster" &&
                            !call.database.is_sharded;
  std::erase_if(marks, [&](ByteView mark) {
    const bool is_policy = mark.find("_policy:") != ByteView::npos;
    return is_policy ? one_suffices : !mark.starts_with("nondeterministic");
  });
  call.reply.Set(marks.size());
  for (const ByteView tip : marks) call.reply.Text(tip);
}

void DescribeCommand(const RedisCommand& command, Call& call) {
  Reply& reply = call.reply;
  const Marks marks = AllMarksOf(command);
  const std::vector<KeySpec> specs = KeySpecsOf(command);
  reply.Array(10);
  reply.Text(command.name);
  reply.Integer(command.arity);
  ReplyWithMarks(marks, kFlagMarks, reply);
  std::array<int, 3> places{};
  for (const KeySpec& spec : specs) {
    if (HasFixedPlace(spec))
      places = {specs[0].begin, spec.last < 0 ? spec.last : spec.begin + spec.last, spec.step};
  }
  for (const int number : places) reply.Integer(number);
  ReplyWithMarks(marks, kCategoryMarks, reply);
  ReplyWithTips(command, marks, call);
  reply.Set(specs.size());
  for (const KeySpec& spec : specs) ReplyWithKeySpec(spec, reply);
  const std::vector<RedisCommand> subcommands = SubcommandsOf(command);
  subcommands.empty() ? reply.Set(0) : reply.Array(subcommands.size());
  for (const RedisCommand& subcommand : subcommands) DescribeCommand(subcommand, call);
}

// Returns those that are named, or all.
std::vector<std::optional<RedisCommand>> ChosenCommands(Words words) {
  if (words.size() <= 2) return {AllCommands().begin(), AllCommands().end()};
  std::vector<std::optional<RedisCommand>> chosen;
  std::ranges::transform(words.subspan(2), std::back_inserter(chosen), FindCommandOrSubcommand);
  return chosen;
}

void DescribeChosen(Call& call) {
  static constexpr std::size_t kBytesMax = std::size_t{4} << 20U;
  const auto chosen = ChosenCommands(call.words);
  call.reply.Array(chosen.size());
  for (const std::optional<RedisCommand>& command : chosen) {
    command ? DescribeCommand(*command, call) : call.reply.Null();
    if (call.reply.size() > kBytesMax) return call.FailWith(TooMuchAtOnce(kBytesMax));
  }
}

void ExplainChosen(Call& call) {
  auto chosen = ChosenCommands(call.words);
  std::erase(chosen, std::nullopt);
  call.reply.Map(chosen.size());
  for (const std::optional<RedisCommand>& command : chosen) {
    call.reply.Text(command->name);
    call.reply.Map(3);
    for (const ByteView text : {ByteView("summary"), command->summary, ByteView("since"),
                                kFirstRelease, ByteView("group"), ByteView(command->group)}) {
      call.reply.Text(text);
    }
  }
}

void ShowKeysOfCommand(Call& call, bool with_flags) {
  const Words words = Words(call.words).subspan(2);
  std::optional<RedisCommand> command = FindCommandOrSubcommand(words[0]);
  if (command && words.size() > 1 && !SubcommandsOf(*command).empty())
    command = FindCommandOrSubcommand(words[0] + '|' + words[1]);
  if (!command) return call.reply.Error("ERR Invalid command specified");
  const std::vector<KeySpec> specs = KeySpecsOf(*command);
  if (specs.empty() || specs[0].marks.contains("not_key"))
    return call.reply.Error("ERR The command has no key arguments");
  if (!SuitsArity(*command, words.size()))
    return call.reply.Error("ERR Invalid number of arguments specified for command");
  const std::vector<ByteView> keys = KeysOf(*command, words);
  if (keys.empty() && !command->Has(kScript))
    return call.reply.Error("ERR Invalid arguments specified for command");
  call.reply.Array(keys.size());
  for (std::size_t i = 0; i < keys.size(); ++i) {
    if (with_flags) call.reply.Array(2);
    call.reply.Text(keys[i]);
    if (with_flags)
      ReplyWithMarks((i == 0 ? specs.front() : specs.back()).marks, kKeyMarks, call.reply);
  }
}

void ListCommandNames(Call& call) {
  const bool is_filtered = call.words.size() == 5 && IsWord(call.words[2], "filterby");
  const Bytes by = is_filtered ? Lower(call.words[3]) : "pattern";
  const Bytes wanted = is_filtered ? Lower(call.words[4]) : "*";
  if (by != "pattern" && by != "aclcat" && by != "module") return call.reply.Error(kSyntax);
  const Bytes category = '@' + wanted;
  std::vector<ByteView> names;
  const auto take = [&](const RedisCommand& command) {
    const auto name = ByteView(command.name);
    if (by == "pattern" ? Matches(wanted, name)
                        : by == "aclcat" && AllMarksOf(command).contains(category))
      names.push_back(name);
  };
  for (const RedisCommand& command : AllCommands()) {
    take(command);
    std::ranges::for_each(SubcommandsOf(command), take);
  }
  call.reply.Array(names.size());
  for (const ByteView name : names) call.reply.Text(name);
}

}  // namespace

void AboutCommands(Call& call) {
  const Bytes what = call.words.size() > 1 ? Lower(call.words[1]) : "info";
  if (what == "info") return DescribeChosen(call);
  if (what == "docs") return ExplainChosen(call);
  if (what == "count") return call.reply.Count(AllCommands().size());
  if (what == "list") return ListCommandNames(call);
  if (AsksForHelp(call.words)) return ReplyWithSubcommands(*call.command, call.reply);
  if (what != "getkeys" && what != "getkeysandflags")
    return call.reply.Error("ERR unknown subcommand '" + call.words[1] + "'. Try COMMAND HELP.");
  if (call.words.size() == 2)
    return call.reply.Error("ERR wrong number of arguments for 'command|" + what + "' command");
  ShowKeysOfCommand(call, what != "getkeys");
}

bool AsksForHelp(Words words) {
  return words.size() == 2 && IsWord(words[1], "help");
}

void ReplyWithSubcommands(const RedisCommand& command, Reply& reply) {
  const std::vector<RedisCommand> subcommands = SubcommandsOf(command);
  const Bytes container = Upper(command.name);
  reply.Array(1 + subcommands.size());
  reply.Simple(container + " <subcommand> takes these subcommands:");
  for (const RedisCommand& subcommand : subcommands)
    reply.Simple(Upper(subcommand.name).substr(container.size() + 1));
}

}  // namespace meridian::redis
