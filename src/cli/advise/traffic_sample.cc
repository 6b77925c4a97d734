#include "cli/advise/traffic_sample.h"

#include <algorithm>

#include "base/cluster_slot.h"
#include "crdt/kind_traits.h"

namespace meridian::cli {
namespace {

using io::redis::MultiRole;

constexpr std::int64_t kTtlOfLastingKey = -1;
constexpr std::int64_t kTtlOfAbsentKey = -2;
constexpr std::size_t kCheckedKeysOfAPrefix = 16;
constexpr std::size_t kBytesBesideAKey = 256;
constexpr std::size_t kScriptsOfAPrefixMax = 32;
constexpr std::size_t kUnknownCommandsMax = 16;

void NoteScript(std::set<std::size_t>& scripts, std::size_t number) {
  const bool has_room = scripts.size() < kScriptsOfAPrefixMax || scripts.contains(number);
  scripts.insert(has_room ? number : ScriptBook::kUnknown);
}

bool IsMergingType(ByteView type) {
  return std::ranges::any_of(crdt::kKindTraits, [&](const crdt::KindTraits& kind) {
    return kind.redis_name == type && !kind.http_name.empty();
  });
}

// A request that uses a prefix and a longer one counts only for the shorter, so that the sum over a
// prefix has it once.
void CountRequest(std::vector<PrefixNode*> nodes, RegionId region, bool writes) {
  std::ranges::sort(nodes, {}, &PrefixNode::prefix);
  const PrefixNode* counted = nullptr;
  for (PrefixNode* const node : nodes) {
    if (node == counted || (counted != nullptr && !counted->prefix.empty() &&
                            !counted->is_whole_key && node->prefix.starts_with(counted->prefix)))
      continue;
    counted = node;
    RequestCounts& counts = node->own.requests[region];
    ++(writes ? counts.writes : counts.reads);
  }
}

}  // namespace

void TrafficSample::AddStoredKey(std::uint32_t database, ByteView key, ByteView type,
                                 std::int64_t ttl_ms) {
  if (type == "none" || ttl_ms == kTtlOfAbsentKey) return;
  Evidence& evidence = tree_.Add(database, key).own;
  ++evidence.stored_keys;
  ++stored_keys_;
  if (!IsMergingType(type)) evidence.Note(Finding::kNeedsHome, "a stored " + Bytes(type));
  if (ttl_ms == kTtlOfLastingKey) evidence.Note(Finding::kLastingKeys, "");
}

void TrafficSample::AddLine(std::size_t server, RegionId region, const MonitorLine& line) {
  if (line.IsOfScript()) return AddCallOfScript(server, line);
  running_.erase(server);
  std::optional<CommandMeaning> command = MeaningOf(line.words);
  if (!command) return AddUnknownCommand(server, line);
  const Connection connection{server, line.client};
  const auto open = transactions_.find(connection);
  const bool is_queued = open != transactions_.end() && open->second.is_multi;
  const MultiRole role = command->multi_role;
  if (role == MultiRole::kOpen) {
    TransactionOf(connection, region).is_multi = true;
  } else if (role != MultiRole::kQueued && role != MultiRole::kWatch) {
    if (role != MultiRole::kUnwatch || !is_queued) EndTransaction(connection);
    return;
  }
  if (is_queued && command->needs_home_inside) open->second.needs_home = command->label;
  if (command->has_key_patterns) NoteMentions(line, 2, ScriptBook::kUnknown);
  const std::size_t script =
      command->runs_script ? BeginScript(server, line, *command) : ScriptBook::kUnknown;
  const std::vector<ByteView> keys = std::exchange(command->keys, {});
  if (keys.empty()) return;
  ++commands_;

  Request alone{region};
  const bool joins = is_queued || role == MultiRole::kWatch;
  Request& request = joins ? TransactionOf(connection, region) : alone;
  for (const ByteView key : keys)
    request.uses.push_back({line.database, Bytes(key), *command, script});
  // The keys that were left out may be any.
  if (line.lacks_words && keys.size() > 1 && (joins || !command->splits_by_key))
    request.is_too_large = true;
  if (!joins) return Judge(alone);
  for (const ByteView key : keys) {
    request.bytes += key.size() + kBytesBesideAKey;
    queued_bytes_ += key.size() + kBytesBesideAKey;
  }
  if (queued_bytes_ <= kQueuedBytesMax) return;
  request.is_too_large = true;
  Flush(request);
}

// Such a command may be FCALL, so it is taken for a script of which nothing is known.
void TrafficSample::AddUnknownCommand(std::size_t server, const MonitorLine& line) {
  if (commands_not_offered_.size() < kUnknownCommandsMax)
    commands_not_offered_.insert(line.words[0].substr(0, 32));
  NoteMentions(line, 1, ScriptBook::kUnknown);
  running_[server] = {};
}

std::size_t TrafficSample::BeginScript(std::size_t server, const MonitorLine& line,
                                       const CommandMeaning& command) {
  std::size_t number = ScriptBook::kUnknown;
  if (!line.lacks_words && !IsAbridged(line.words[1])) {
    number = command.names_digest ? scripts_.NumberOfDigest(line.words[1])
                                  : scripts_.NumberOfText(line.words[1]);
  }
  RunningScript& running = running_[server];
  running.number = number;
  for (const ByteView key : command.keys) running.keys.emplace(key);
  scripts_.OnRun(number, running.keys.size());
  NoteMentions(line, 3 + command.keys.size(), number);
  return number;
}

// The words may be values, so they add no prefix.
void TrafficSample::NoteMentions(const MonitorLine& line, std::size_t first, std::size_t script) {
  for (std::size_t i = first; i < line.words.size(); ++i) {
    if (PrefixNode* const node = tree_.Find(line.database, line.words[i]))
      NoteScript(node->mentioning_scripts, script);
  }
}

void TrafficSample::AddCallOfScript(std::size_t server, const MonitorLine& line) {
  const RunningScript& running = running_[server];
  const std::optional<CommandMeaning> command = MeaningOf(line.words);
  if (!command) return scripts_.OnCall(running.number, nullptr, true);
  bool uses_undeclared_keys = false;
  for (const ByteView key : command->keys) {
    if (running.keys.contains(key)) continue;
    uses_undeclared_keys = true;
    NoteScript(tree_.Add(line.database, key).scripts, running.number);
  }
  scripts_.OnCall(running.number, &*command, uses_undeclared_keys);
}

// MONITOR does not tell that a client is gone, so its transaction would stay for good.
TrafficSample::Request& TrafficSample::TransactionOf(const Connection& connection,
                                                     RegionId region) {
  if (transactions_.size() == kTransactionsMax && !transactions_.contains(connection)) {
    transactions_.begin()->second.is_too_large = true;
    EndTransaction(transactions_.begin()->first);
  }
  return transactions_.try_emplace(connection, Request{region}).first->second;
}

void TrafficSample::EndTransaction(const Connection& connection) {
  const auto open = transactions_.find(connection);
  if (open == transactions_.end()) return;
  Flush(open->second);
  transactions_.erase(open);
}

void TrafficSample::Flush(Request& transaction) {
  Judge(transaction);
  transaction.uses = std::vector<KeyUse>();
  queued_bytes_ -= std::exchange(transaction.bytes, 0);
}

void TrafficSample::Judge(const Request& request) {
  if (request.uses.empty()) return;
  const auto any = [&](const auto& holds) {
    return std::ranges::any_of(request.uses, [&](const KeyUse& use) { return holds(use.command); });
  };
  const KeyUse& first = request.uses.front();
  const bool has_one_key = std::ranges::all_of(request.uses, [&](const KeyUse& use) {
    return use.key == first.key && use.database == first.database;
  });
  const bool has_ttl = has_one_key && any([](const auto& one) { return one.sets_ttl; });
  const bool is_count = has_one_key && any([](const auto& one) { return one.counts; });
  const bool decides = !is_count && any([](const auto& one) { return !one.writes; }) &&
                       any([](const auto& one) { return one.writes && !one.only_sets_ttl; });
  std::vector<PrefixNode*> nodes;
  for (const KeyUse& use : request.uses) {
    PrefixNode& node = *nodes.emplace_back(&tree_.Add(use.database, use.key));
    JudgeUse(use, node, is_count);
    PlanCheck(use, node, has_ttl);
    if (decides) node.own.Note(Finding::kDecidingTransaction, "MULTI");
    if (!request.needs_home.empty())
      node.own.Note(Finding::kNeedsHome, request.needs_home + " in MULTI");
  }
  const bool is_atomic = request.is_multi || !first.command.splits_by_key;
  if (request.is_too_large || (is_atomic && !has_one_key)) JudgeTogether(request, nodes);
  CountRequest(std::move(nodes), request.region, any([](const auto& one) { return one.writes; }));
}

// `is_count` says that the whole request is about this key, and increments it.
void TrafficSample::JudgeUse(const KeyUse& use, PrefixNode& node, bool is_count) {
  const CommandMeaning& command = use.command;
  if (command.runs_script) return NoteScript(node.scripts, use.script);
  Finding finding = command.writes ? Finding::kWrite : Finding::kRead;
  if (command.needs_home) {
    finding = Finding::kNeedsHome;
  } else if (command.claims) {
    finding = is_count ? Finding::kHarmlessCondition : Finding::kLock;
  } else if (command.is_refused_by_strict) {
    finding = command.only_sets_ttl ? Finding::kHarmlessCondition : Finding::kOneWinner;
  }
  node.own.Note(finding, command.label);
  if (command.counts_down) node.own.Note(Finding::kReleasedCounter, command.label);
}

// A rate limit sets its TTL only with its first count, which the sample may have missed.
void TrafficSample::PlanCheck(const KeyUse& use, PrefixNode& node, bool has_ttl) {
  const CommandMeaning& command = use.command;
  auto check = checks_.find({use.database, use.key});
  if (check == checks_.end()) {
    const std::size_t bytes = use.key.size() + kBytesBesideAKey;
    if (!command.counts && !command.runs_script && node.checked_keys >= kCheckedKeysOfAPrefix)
      return;
    if (checked_bytes_ + bytes > kCheckedBytesMax || IsAbridged(use.key)) {
      if (command.counts && !has_ttl) node.own.Note(Finding::kUncheckedCounter, command.label);
      if (node.checked_keys == 0) node.own.Note(Finding::kLastingKeys, "");
      node.has_unchecked_keys = true;
      return;
    }
    checked_bytes_ += bytes;
    ++node.checked_keys;
    check = checks_.try_emplace({use.database, use.key}, KeyCheck{&node}).first;
  }
  if (command.counts) check->second.counted_by = command.label;
  if (command.deletes || command.counts_down) check->second.was_released = true;
  if (command.runs_script && !scripts_.Counts(check->second.script))
    check->second.script = use.script;
}

// A read may span slots, but nothing that is atomic may span namespaces.
void TrafficSample::JudgeTogether(const Request& request, const std::vector<PrefixNode*>& nodes) {
  const KeyUse& first = request.uses.front();
  const bool may_span_slots = !request.is_multi && !first.command.writes &&
                              !first.command.runs_script && !first.command.is_refused_by_strict;
  std::size_t shared_bytes = first.key.size();
  bool is_refused = request.is_too_large;
  Evidence together;
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    const KeyUse& use = request.uses[i];
    const auto same = std::ranges::mismatch(use.key, first.key).in1 - use.key.begin();
    shared_bytes = std::min(shared_bytes, static_cast<std::size_t>(same));
    is_refused = is_refused || use.database != first.database ||
                 (!may_span_slots && SlotOf(use.key) != SlotOf(first.key));
    together.NotePartner(nodes[i]->prefix);
  }
  together.shared_bytes = shared_bytes;
  if (is_refused)
    together.Note(Finding::kSeveralSlots, request.is_multi ? "MULTI" : first.command.label);
  for (PrefixNode* const node : std::set(nodes.begin(), nodes.end())) node->own.Add(together);
}

std::map<std::uint32_t, std::vector<Bytes>> TrafficSample::KeysToCheck() {
  while (!transactions_.empty()) EndTransaction(transactions_.begin()->first);
  std::map<std::uint32_t, std::vector<Bytes>> keys;
  for (const auto& [key, check] : checks_) keys[key.first].push_back(key.second);
  return keys;
}

void TrafficSample::AddTtl(std::uint32_t database, const Bytes& key, std::int64_t ttl_ms) {
  const auto entry = checks_.extract({database, key});
  if (entry.empty()) return;
  const KeyCheck& check = entry.mapped();
  Evidence& evidence = check.node->own;
  if (ttl_ms == kTtlOfLastingKey) evidence.Note(Finding::kLastingKeys, "");
  if (check.counted_by.empty() && !scripts_.Counts(check.script)) return;
  const std::string label = check.counted_by.empty() ? "a script" : check.counted_by;
  if (ttl_ms == kTtlOfLastingKey) evidence.Note(Finding::kId, label);
  if (ttl_ms > kRateLimitTtlMsMax) evidence.Note(Finding::kLongCounter, label);
  if (check.was_released) evidence.Note(Finding::kReleasedCounter, label);
}

// A key that was not checked may have no TTL.
void TrafficSample::Conclude() {
  for (const auto& [key, check] : checks_) {
    check.node->own.Note(
        check.counted_by.empty() ? Finding::kLastingKeys : Finding::kUncheckedCounter,
        check.counted_by);
  }
  checks_.clear();
  scripts_.Judge(tree_);
}

}  // namespace meridian::cli
