#include "cli/transfer/redis_store.h"

#include <algorithm>
#include <cstdlib>
#include <utility>

#include "base/cluster_slot.h"
#include "cli/transfer/cluster_nodes.h"
#include "cli/transfer/field_deadlines.h"
#include "cli/transfer/server_info.h"
#include "cli/transfer/slot_walk.h"
#include "io/loop/clocks.h"
#include "io/process/this_process.h"
#include "types/string.h"

namespace meridian::cli {
namespace {

using io::redis::RedisLink;
using io::redis::RedisUrl;

constexpr std::size_t kClusterSlots = 16384;
constexpr Duration kStorePatience = std::chrono::seconds(20);
constexpr Duration kBetweenAttempts = std::chrono::milliseconds(200);
constexpr std::int64_t kClockSkewMsMax = 1000;

// Whether the same command may succeed a moment later.
bool IsTransient(const ParsedReply& reply) {
  static constexpr ByteView kPrefixes[] = {"CLUSTERDOWN", "LOADING",         "TRYAGAIN",
                                           "MASTERDOWN",  "BUSY ",           "MOVED ",
                                           "ASK ",        "ERR perhaps done"};
  if (!reply.IsError()) return false;
  return reply.text.find("try again") != Bytes::npos ||
         std::ranges::any_of(kPrefixes, [&](ByteView one) { return reply.text.starts_with(one); });
}

// Kvrocks forgets a cursor after 16,384 others, and then starts over. Copying one page of large
// keys can take as many, so the scan would never end. Its keys come in order, so our cursor also
// holds the last of them, behind a space.
void SkipKeysAlreadyMet(const Bytes& cursor, KeyPageOfStore& page) {
  if (!std::ranges::is_sorted(page.keys)) return;
  const std::size_t space = cursor.find(' ');
  const Bytes met = space == Bytes::npos ? Bytes() : cursor.substr(space);
  if (!met.empty()) {
    page.keys.erase(page.keys.begin(), std::ranges::upper_bound(page.keys, met.substr(1)));
  }
  if (page.cursor != "0") page.cursor += page.keys.empty() ? met : ' ' + page.keys.back();
}

std::uint16_t SlotOfCommand(const CommandWords& words) {
  return SlotOf(KeyOf(words));
}

Failure RefusedByStore(const RedisUrl& server, const std::string& command,
                       const ParsedReply& reply) {
  return Fail(ErrorCode::kInvalidArgument,
              ToString(server) + " refuses " + command + ": " + reply.text);
}

Result<KeyPageOfStore> ScannedPage(const RedisUrl& server, ParsedReply& reply) {
  if (reply.list.size() != 2) return RefusedByStore(server, "SCAN", reply);
  KeyPageOfStore page{std::move(reply.list[0].text), {}};
  for (ParsedReply& key : reply.list[1].list) page.keys.push_back(std::move(key.text));
  return page;
}

}  // namespace

// A redirection alone loses nothing. The cluster's identity shows that slots have moved.
Result<RedisStore::Replies> RedisStore::UnlessTransient(Result<Replies> replies) {
  if (!replies) return replies;
  const auto transient = std::ranges::find_if(*replies, IsTransient);
  if (transient == replies->end()) return replies;
  const auto disrupts = [](const ParsedReply& reply) {
    return IsTransient(reply) && reply.text.starts_with("ERR");
  };
  if (std::ranges::any_of(*replies, disrupts)) ++disruptions_;
  return Fail(ErrorCode::kOverloaded, transient->text);
}

bool RedisStore::ShowsRestarts() const {
  return !processes_.empty() && std::ranges::none_of(processes_, [](const auto& process) {
    return process.second.run_id.empty();
  });
}

// Servers and proxies close idle connections, so the first loss is repaired at once and in silence.
// It is no disruption if the servers would show a restart, unless a write may still be under way.
template <class Attempt>
auto RedisStore::Patiently(const Attempt& attempt) -> decltype(attempt()) {
  bool may_have_idled = !connections_.empty();
  for (Instant until = kNever;;) {
    const Instant began = io::Now().monotonic;
    const Result<StoreState> inspected = must_inspect_ ? InspectOnce() : StoreState();
    auto outcome = inspected ? attempt() : inspected.failure();
    must_inspect_ = !outcome;
    if (outcome) return outcome;
    const Instant now = io::Now().monotonic;
    const bool is_lost = outcome.error().code == ErrorCode::kIo;
    connections_.clear();  // Replies may still be under way on any of them.
    side_connections_.clear();
    if (std::exchange(may_have_idled, false) && is_lost) {
      const bool has_hung = now - began > kStorePatience;
      if (has_hung && options_.on_wait) options_.on_wait(outcome.error());
      if (!ShowsRestarts() || (has_hung && !options_.is_source)) ++disruptions_;
      continue;
    }
    if (is_lost) ++disruptions_;
    if (IsPermanent(outcome.error())) return outcome;
    if (until == kNever) {
      until = began + kStorePatience;
      if (options_.on_wait) options_.on_wait(outcome.error());
    }
    if (now > until) return outcome;
    io::SleepFor(kBetweenAttempts);
    ++next_address_;
    static_cast<void>(FindShards());  // If this fails, so does the next attempt.
  }
}

Result<std::unique_ptr<RedisStore>> RedisStore::Open(RedisStoreOptions options) {
  std::unique_ptr<RedisStore> store(new RedisStore(std::move(options)));
  if (const Result<Done> found = store->Discover(); !found) return found.failure();
  return store;
}

// HELLO needs no permission. A server that lacks it has no access control either.
Result<Done> RedisStore::Discover() {
  if (const Result<Done> found = FindShards(); !found) return found.failure();
  bool may_have_several = true;
  if (!options_.region_databases) {
    const Result<Replies> told =
        AskServer(shards_.front(), 0, {{"HELLO", "2"}, {"CLUSTER", "NODES"}});
    if (!told) return told.failure();
    const ParsedReply& hello = told->front();
    const Bytes mode = HelloField(hello, "mode");
    if (mode == "sentinel")
      return Fail(ErrorCode::kInvalidArgument, "this is a Sentinel; name the primary itself");
    is_cluster_ = mode == "cluster" || !told->back().IsError();
    // Valkey 9 is the first release whose clusters can have several databases.
    may_have_several = !is_cluster_ || MajorVersionIn(hello) >= 9;
    if (is_cluster_) options_.tls.other_name = shards_.front().host;
    if (const Result<Done> found = FindShards(); !found) return found.failure();
  }
  if (const Result<Done> found = FindDatabases(may_have_several); !found) return found.failure();
  return ProbeDeadlines();
}

// The shards of a cluster need not have the same number of databases.
Result<Done> RedisStore::FindDatabases(bool may_have_several) {
  const std::optional<std::uint32_t> named = options_.addresses.front().database;
  databases_ = options_.region_databases.value_or(std::set{named.value_or(0)});
  if (options_.region_databases || named) return Done{};
  for (const RedisUrl& server : shards_) {
    const Result<std::uint32_t> count = CountDatabases(server, may_have_several);
    connections_.clear();
    if (!count) return count.failure();
    database_counts_[ToString(server)] = *count;
    for (std::uint32_t number = 0; number < *count; ++number) databases_.insert(number);
  }
  return Done{};
}

// Bisects for the first number that SELECT refuses. A server that takes even the highest ignores
// SELECT, as Kvrocks does.
Result<std::uint32_t> RedisStore::CountDatabases(const RedisUrl& server, bool may_have_several) {
  static constexpr std::uint32_t kNoDatabase = INT32_MAX;
  std::uint32_t taken = 0;
  std::uint32_t refused = kNoDatabase;
  for (std::uint32_t number = kNoDatabase; number != taken;
       number = std::min(2 * taken + 1, taken + (refused - taken) / 2)) {
    const Result<Replies> told =
        UnlessTransient(AskServer(server, 0, {{"SELECT", std::to_string(number)}}));
    if (!told) return told.failure();
    const ParsedReply& reply = told->front();
    if (!reply.IsError() && number == kNoDatabase) break;
    if (may_have_several && number != kNoDatabase && reply.text.starts_with("NOPERM")) {
      return Fail(
          ErrorCode::kInvalidArgument,
          "this user may not SELECT, so other databases would be missed; end the URL with /0");
    }
    (reply.IsError() ? refused : taken) = number;
  }
  return taken + 1;
}

// An ACL may deny the key of the probe, and still allow the command. A home may be out of reach,
// which must not hold up the copy of another database.
Result<Done> RedisStore::ProbeDeadlines() {
  has_exact_deadlines_ = true;
  const auto local = std::ranges::find_if(
      databases_, [&](std::uint32_t number) { return IsActiveActive(number); });
  const auto probed = local == databases_.end() ? databases_.begin() : local;
  for (const RedisUrl& server : shards_) {
    const auto sent_ms = static_cast<std::int64_t>(EpochMilliseconds(io::Now().wall));
    const Result<Replies> told =
        AskServer(server, databases_.empty() ? 0 : *probed,
                  {{"TIME"}, {"HPTTL", "probe", "FIELDS", "1", "probe"}, {"PEXPIRETIME", "probe"}});
    if (!told) return told.failure();
    if (!field_deadlines_ && !IsUnknownCommand((*told)[1])) {
      field_deadlines_ = std::make_unique<FieldDeadlines>(*this, io::Now);
    }
    const std::vector<ParsedReply>& time = told->front().list;
    const auto part = [&](std::size_t i) { return types::IntegerIn(time[i].text).value_or(0); };
    const Bytes& error = told->back().text;
    const bool lacks_command = error.find("command") != Bytes::npos;
    has_exact_deadlines_ = has_exact_deadlines_ && !lacks_command && time.size() == 2 &&
                           std::abs(part(0) * 1000 + part(1) / 1000 - sent_ms) < kClockSkewMsMax;
  }
  return Done{};
}

Result<Done> RedisStore::FindShards() {
  std::vector<RedisUrl> servers = options_.addresses;
  if (is_cluster_) servers.insert(servers.end(), shards_.begin(), shards_.end());
  Result<Done> found = Fail(ErrorCode::kIo, "there is no address");
  for (std::size_t tries = 0; tries < servers.size(); ++tries, ++next_address_) {
    const RedisUrl& server = servers[next_address_ % servers.size()];
    const Result<Replies> told =
        AskServer(server, 0,
                  is_cluster_ ? std::vector<CommandWords>{{"CLUSTER", "NODES"}}
                              : std::vector<CommandWords>{});
    if (!told) {
      found = told.failure();
    } else if (!is_cluster_) {
      shards_ = {server};
      return Done{};
    } else {
      if (told->front().IsError()) return RefusedByStore(server, "CLUSTER NODES", told->front());
      found = TakeClusterNodes(server, told->front().text);
      if (found) break;
    }
  }
  return found;
}

Result<Done> RedisStore::TakeClusterNodes(const RedisUrl& asked, const Bytes& nodes) {
  std::vector<RedisUrl> shards;
  std::vector<std::size_t> shard_of_slot(kClusterSlots, SIZE_MAX);
  for (const ClusterPrimary& primary : PrimariesIn(nodes)) {
    for (const auto& [first, last] : primary.slots) {
      for (std::size_t slot = first; slot <= last && slot < kClusterSlots; ++slot)
        shard_of_slot[slot] = shards.size();
    }
    RedisUrl& shard = shards.emplace_back(asked);
    if (!primary.host.empty()) shard.host = primary.host;
    shard.port = primary.port;
  }
  if (std::ranges::count(shard_of_slot, SIZE_MAX) != 0) {
    return Fail(ErrorCode::kOverloaded,
                ToString(asked) + ": some slots of the cluster have no primary");
  }
  shards_ = std::move(shards);
  shard_of_slot_ = std::move(shard_of_slot);
  return Done{};
}

Result<RedisLink*> RedisStore::LinkTo(const RedisUrl& server, std::uint32_t database) {
  return Prepare(connections_[ToString(server)], server, database);
}

// A standby's copy is sure to have only the writes of the connection that reads it. So a target is
// never asked for nearest reads.
Result<RedisLink*> RedisStore::Prepare(Connection& connection, const RedisUrl& server,
                                       std::uint32_t database) const {
  if (!connection.link) {
    Result<std::unique_ptr<RedisLink>> link = RedisLink::Open(server, options_.tls);
    if (!link) return link.failure();
    connection = {std::move(*link)};
  }
  if (connection.database != database) {
    const CommandWords select = {"SELECT", std::to_string(database)};
    const Result<Replies> selected = connection.link->Ask({select});
    if (!selected) return selected.failure();
    if (selected->front().IsError())
      return RefusedByStore(server, "SELECT " + select[1], selected->front());
    connection.database = database;
  }
  if (!options_.is_source && IsDistant(database) && !connection.reads_in_order) {
    // A release that refuses this has no nearest reads.
    const Result<Replies> told = connection.link->Ask({{"MERIDIAN.READS", "ORDERED"}});
    if (!told) return told.failure();
    connection.reads_in_order = true;
  }
  return connection.link.get();
}

Result<RedisStore::Replies> RedisStore::AskServer(const RedisUrl& server, std::uint32_t database,
                                                  const std::vector<CommandWords>& commands) {
  const Result<RedisLink*> link = LinkTo(server, database);
  Result<Replies> replies = link ? (*link)->Ask(commands) : link.failure();
  if (!replies) connections_.erase(ToString(server));
  return replies;
}

// Connections that have idled are not used again, because one that a proxy has closed meanwhile
// would pass for an outage.
Result<RedisStore::Replies> RedisStore::AskDistant(std::uint32_t database,
                                                   const Pipelines& pipelines) {
  static constexpr Duration kSideConnectionsIdleMax = std::chrono::seconds(5);
  const RedisUrl& server = shards_.front();
  side_connections_.resize(kPipelinesMax - 1);
  for (Connection& connection : side_connections_) {
    if (io::Now().monotonic > connection.used_at + kSideConnectionsIdleMax) connection = {};
  }
  std::vector<Connection*> used = {&connections_[ToString(server)]};
  for (Connection& connection : side_connections_) used.push_back(&connection);
  std::vector<Result<Replies>> outcomes =
      pipelines.Run([&](std::size_t number) { return Prepare(*used[number], server, database); });
  for (std::size_t number = 0; number < outcomes.size(); ++number) {
    Result<Replies>& outcome = outcomes[number];
    outcome = UnlessTransient(std::move(outcome));
    used[number]->used_at = io::Now().monotonic;
    if (outcome && IsUnread(outcome->back())) *used[number] = {};
  }
  return pipelines.Join(std::move(outcomes));
}

// All shards get their commands before any reply is read, so they work side by side.
Result<RedisStore::Replies> RedisStore::AskOnce(std::uint32_t database,
                                                const std::vector<CommandWords>& commands) {
  if (!is_cluster_) return UnlessTransient(AskServer(shards_.front(), database, commands));
  std::vector<std::vector<CommandWords>> parts(shards_.size());
  for (const CommandWords& words : commands)
    parts[shard_of_slot_[SlotOfCommand(words)]].push_back(words);
  std::vector<RedisLink*> links(shards_.size());
  for (std::size_t shard = 0; shard < shards_.size(); ++shard) {
    if (parts[shard].empty()) continue;
    const Result<RedisLink*> link = LinkTo(shards_[shard], database);
    const Result<Done> sent = link ? (*link)->Send(parts[shard]) : link.failure();
    if (!sent) return sent.failure();
    links[shard] = *link;
  }
  Replies replies;
  for (const CommandWords& words : commands) {
    Result<ParsedReply> reply = links[shard_of_slot_[SlotOfCommand(words)]]->Receive();
    if (!reply) return reply.failure();
    replies.push_back(std::move(*reply));
  }
  if (const Result<Done> followed = FollowAsks(database, commands, replies); !followed)
    return followed.failure();
  return UnlessTransient(std::move(replies));
}

// While a slot moves, a key that has left already is asked for at its new node: "ASK slot
// host:port".
Result<Done> RedisStore::FollowAsks(std::uint32_t database,
                                    const std::vector<CommandWords>& commands, Replies& replies) {
  for (std::size_t i = 0; i < replies.size(); ++i) {
    const Bytes& error = replies[i].text;
    if (!replies[i].IsError() || !error.starts_with("ASK ")) continue;
    const std::size_t host = error.rfind(' ') + 1;
    const std::size_t colon = error.rfind(':');
    RedisUrl server = shards_[shard_of_slot_[SlotOfCommand(commands[i])]];
    if (colon > host) server.host = error.substr(host, colon - host);
    server.port = static_cast<std::uint16_t>(types::IntegerIn(error.substr(colon + 1)).value_or(0));
    Result<Replies> asked = AskServer(server, database, {{"ASKING"}, commands[i]});
    if (!asked) return asked.failure();
    replies[i] = std::move(asked->back());
  }
  return Done{};
}

// A command without keys would go to the namespace without prefixes, so a script names a key.
std::vector<CommandWords> RedisStore::HistoryQuestionsOf(std::uint32_t database) const {
  if (!options_.is_source || !is_meridian_ || IsActiveActive(database) ||
      without_home_.contains(database))
    return {};
  const auto divided = options_.keys_of_spaces.find(database);
  if (divided == options_.keys_of_spaces.end()) return {CommandWords{"MEMORY", "HISTORY"}};
  std::vector<CommandWords> questions;
  for (const Bytes& key : divided->second) {
    if (!SpaceOf(database, key).is_merged)
      questions.push_back({"EVAL_RO", "return redis.call('MEMORY', 'HISTORY')", "1", key});
  }
  return questions;
}

// The nodes that are asked need not restart when a home loses its data, and a queue may well be
// empty, so only the home itself can tell.
Result<Done> RedisStore::CheckHome(std::uint32_t database, const CommandWords& question,
                                   const ParsedReply& history) {
  const bool has_no_home = history.IsError() && history.text.find("subcommand") != Bytes::npos;
  if (!has_no_home && history.list.size() != 2) {
    return history.text.starts_with("NOPERM")
               ? RefusedByStore(shards_.front(), "this token", history)
               : Fail(ErrorCode::kOverloaded, history.text);
  }
  const HomeHistory now =
      has_no_home ? HomeHistory() : HomeHistory{history.list[0].number, history.list[1].number};
  HomeHistory& known = histories_[{database, question}];
  if (known.birth != 0 && (now.birth != known.birth || now.last_id < known.last_id)) {
    if (const Result<Done> still = CheckForMoves(true); !still) return still.failure();
    return Fail(ErrorCode::kCorrupt, "the home of database " + std::to_string(database) +
                                         " has lost its data, so the copy is left as it is");
  }
  known = now;
  if (has_no_home) without_home_.insert(database);
  return Done{};
}

// The history is read last, so it vouches for all replies before it. Only a single connection keeps
// that order within one round trip.
template <class Asker>
Result<RedisStore::Replies> RedisStore::UnlessHomeIsLost(std::uint32_t database,
                                                         const std::vector<CommandWords>& commands,
                                                         bool is_one_connection, const Asker& ask) {
  const std::vector<CommandWords> questions = HistoryQuestionsOf(database);
  if (questions.empty()) return ask(commands);
  std::vector<CommandWords> all = commands;
  if (is_one_connection) all.insert(all.end(), questions.begin(), questions.end());
  Result<Replies> replies = ask(all);
  if (!replies) return replies;
  Result<Replies> histories = is_one_connection && !IsUnread(replies->back())
                                  ? Replies(replies->begin() + std::ssize(commands), replies->end())
                                  : ask(questions);
  if (!histories) return histories;
  for (std::size_t i = 0; i < questions.size(); ++i) {
    if (const Result<Done> checked = CheckHome(database, questions[i], (*histories)[i]); !checked)
      return checked.failure();
  }
  replies->resize(commands.size());
  return replies;
}

// SCAN passes over the namespaces that the token does not cover, so each is asked by itself.
Result<Done> RedisStore::Admit(std::uint32_t database) {
  if (admitted_.contains(database)) return Done{};
  const std::string name = "database " + std::to_string(database);
  if (options_.moving_databases.contains(database)) {
    return Fail(ErrorCode::kInvalidArgument,
                "keys of " + name + " are moving; wait for `meridian topology status --watch`");
  }
  std::vector<CommandWords> probes;
  if (const auto keys = options_.keys_of_spaces.find(database);
      keys != options_.keys_of_spaces.end()) {
    for (const Bytes& key : keys->second) probes.push_back({"TYPE", key});
  }
  const Result<Replies> told =
      probes.empty() ? Replies() : Patiently([&] { return AskOnce(database, probes); });
  if (!told) return told.failure();
  for (std::size_t i = 0; i < probes.size(); ++i) {
    if (!(*told)[i].IsError() || !(*told)[i].text.starts_with("NOPERM")) continue;
    return Fail(ErrorCode::kInvalidArgument, "the token does not cover namespace " +
                                                 std::string(SpaceOf(database, probes[i][1]).name) +
                                                 " of " + name +
                                                 "; --match chooses the keys of some prefix");
  }
  admitted_.insert(database);
  return Done{};
}

// A node that hangs makes the question slow, and that must not hold the copy up.
Result<Done> RedisStore::CheckForMoves(bool at_once) {
  static constexpr Duration kBetweenChecks = std::chrono::seconds(1);
  const Instant began = io::Now().monotonic;
  if (!options_.databases_moved_since || (!at_once && began < next_check_for_moves_)) return Done{};
  for (const std::uint32_t database : options_.databases_moved_since()) {
    if (!admitted_.contains(database)) continue;
    return Fail(ErrorCode::kCorrupt,
                "a move of keys has begun in database " + std::to_string(database) +
                    ", so the copy is incomplete; run it again once the move has ended");
  }
  const Instant now = io::Now().monotonic;
  next_check_for_moves_ = now + std::max(kBetweenChecks, 10 * (now - began));
  return Done{};
}

Result<std::vector<ParsedReply>> RedisStore::Ask(std::uint32_t database,
                                                 const std::vector<CommandWords>& commands) {
  return AskPatiently(database, commands, std::nullopt);
}

Result<std::vector<ParsedReply>> RedisStore::AskInAnyOrder(
    std::uint32_t database, const std::vector<CommandWords>& commands, const AnyOrder& terms) {
  return AskPatiently(database, commands, terms);
}

Result<RedisStore::Replies> RedisStore::AskPatiently(std::uint32_t database,
                                                     const std::vector<CommandWords>& commands,
                                                     const std::optional<AnyOrder>& any_order) {
  if (commands.empty()) return Replies();
  if (const Result<Done> admitted = Admit(database); !admitted) return admitted.failure();
  const bool is_distant = IsDistant(database);
  const std::size_t pipelines = is_distant ? PipelinesFor(commands, any_order) : 1;
  const auto ask = [&](const std::vector<CommandWords>& all) {
    return is_distant ? AskDistant(database, Pipelines(all, pipelines, any_order))
                      : AskOnce(database, all);
  };
  Result<Replies> replies = Patiently(
      [&] { return UnlessHomeIsLost(database, commands, !is_cluster_ && pipelines == 1, ask); });
  if (!replies || !options_.region_databases) return replies;
  // A token's rights are the same for all keys of a namespace.
  for (const ParsedReply& reply : *replies) {
    if (reply.IsError() && reply.text.starts_with("NOPERM"))
      return RefusedByStore(shards_.front(), "this token", reply);
  }
  return replies;
}

// A home lists at most 2,000 keys at once.
CommandWords RedisStore::ScanCommand(std::uint32_t database, const Bytes& cursor,
                                     const Bytes& pattern) const {
  return {"SCAN", cursor, "MATCH", pattern, "COUNT", IsDistant(database) ? "2000" : "500"};
}

Result<KeyPageOfStore> RedisStore::Scan(std::uint32_t database, std::size_t shard,
                                        const Bytes& cursor, const Bytes& pattern) {
  if (const Result<Done> admitted = Admit(database); !admitted) return admitted.failure();
  if (const Result<Done> still = CheckForMoves(false); !still) return still.failure();
  is_sharded_ = is_sharded_ || (is_meridian_ && SlotWalk::IsItsCursor(cursor));
  if (is_sharded_) return Patiently([&] { return ScanBySlots(database, cursor, pattern); });
  // If the shard has left the cluster, its identity has changed, and the scan is repeated.
  const auto server = [&] { return shards_[std::min(shard, shards_.size() - 1)]; };
  const auto count = database_counts_.find(ToString(server()));
  if (count != database_counts_.end() && database >= count->second) return KeyPageOfStore{"0", {}};
  std::vector<CommandWords> commands = {
      ScanCommand(database, cursor.substr(0, cursor.find(' ')), pattern)};
  if (is_meridian_) commands.push_back({"CLUSTER", "INFO"});
  Result<Replies> replies = Patiently([&] { return AskForPage(server(), database, commands); });
  if (!replies) return replies.failure();
  if (is_meridian_ && HasBecomeSharded(replies->back())) return Scan(database, 0, cursor, pattern);
  Result<KeyPageOfStore> page = ScannedPage(shards_.front(), replies->front());
  if (page && scans_in_order_) SkipKeysAlreadyMet(cursor, *page);
  return page;
}

Result<RedisStore::Replies> RedisStore::AskForPage(const RedisUrl& server, std::uint32_t database,
                                                   const std::vector<CommandWords>& commands) {
  return UnlessHomeIsLost(database, commands, !is_cluster_,
                          [&](const std::vector<CommandWords>& all) {
                            return UnlessTransient(AskServer(server, database, all));
                          });
}

// The reply has the epoch, so the topology is asked again after each change.
bool RedisStore::HasBecomeSharded(const ParsedReply& cluster_info) {
  if (cluster_info.IsError() || cluster_info.text == cluster_info_) return false;
  cluster_info_ = cluster_info.text;
  const Bytes epoch = InfoField(cluster_info, "cluster_current_epoch");
  const auto number = types::IntegerIn(epoch.substr(epoch.find(':') + 1)).value_or(0);
  is_sharded_ =
      !options_.may_be_sharded || options_.may_be_sharded(static_cast<std::uint64_t>(number));
  return is_sharded_;
}

Result<KeyPageOfStore> RedisStore::ScanBySlots(std::uint32_t database, const Bytes& cursor,
                                               const Bytes& pattern) {
  const CommandWords nodes = {"CLUSTER", "NODES"};
  RedisUrl server = shards_.front();
  const Result<Replies> map = UnlessTransient(AskServer(server, database, {nodes}));
  if (!map) return map.failure();
  if (map->front().text.ends_with("cluster support disabled")) {
    is_sharded_ = false;
    cluster_info_.clear();
    ++disruptions_;
    return KeyPageOfStore{"0", {}};
  }
  const SlotWalk walk(map->front().text, cursor);
  if (!walk.has_masters()) return RefusedByStore(server, "CLUSTER NODES", map->front());
  if (walk.starts_over()) ++disruptions_;
  server.host = walk.master().host;
  server.port = walk.master().port;
  Result<Replies> replies = AskForPage(
      server, database, {nodes, ScanCommand(database, walk.master_cursor(), pattern), nodes});
  if (!replies) return replies.failure();
  if (!walk.HasMap(replies->front().text) || !walk.HasMap(replies->back().text))
    return Fail(ErrorCode::kOverloaded, ToString(server) + " and its peers disagree about slots");
  Result<KeyPageOfStore> page = ScannedPage(server, (*replies)[1]);
  if (!page) return page;
  return walk.Continue(std::move(*page));
}

// Following a server that has lost its data would delete the only copy that is left.
Result<Done> RedisStore::CheckServer(const RedisUrl& server, const ParsedReply& hello,
                                     const ParsedReply& info) {
  const std::string name = ToString(server);
  if (InfoField(info, "\nloading") == "\nloading:1")
    return Fail(ErrorCode::kOverloaded, name + " is loading its data");
  const bool is_replica =
      HelloField(hello, "role") == "replica" || InfoField(info, "role") == "role:slave";
  if (is_replica && options_.needs_primary) {
    return Fail(is_cluster_ ? ErrorCode::kOverloaded : ErrorCode::kInvalidArgument,
                name + " is a replica, which may lag; --follow needs the primary");
  }
  scans_in_order_ = !is_cluster_ && !InfoField(info, "kvrocks_version").empty();
  is_meridian_ = is_meridian_ || InfoField(info, "server_name") == "server_name:meridian";
  const Process now{ProcessIn(info), HasRunId(info) ? KeysInInfo(info) : 0};
  Process& known = processes_.try_emplace(name, now).first->second;
  if (options_.is_source && now.run_id != known.run_id && 2 * now.keys < known.keys) {
    return Fail(ErrorCode::kCorrupt, name + " has restarted with " + std::to_string(now.keys) +
                                         " of its " + std::to_string(known.keys) +
                                         " keys, so the copy is left as it is");
  }
  known = now;
  return Done{};
}

// SWAPDB changes every key, and no client is told of it.
Result<StoreState> RedisStore::InspectOnce() {
  StoreState state{.identity = "region", .disruptions = disruptions_};
  if (options_.committed_moves != 0) state.identity += std::to_string(options_.committed_moves);
  if (const Result<Done> still = CheckForMoves(false); !still) return still.failure();
  if (options_.region_databases) return state;
  if (is_cluster_) {
    if (const Result<Done> found = FindShards(); !found) return found.failure();
  }
  state.shards = shards_.size();
  state.identity.clear();
  for (const RedisUrl& server : shards_) {
    const CommandWords last =
        is_cluster_ ? CommandWords{"CLUSTER", "NODES"} : CommandWords{"INFO", "commandstats"};
    const Result<Replies> told =
        UnlessTransient(AskServer(server, 0, {{"INFO"}, {"HELLO", "2"}, last}));
    const Result<Done> checked =
        told ? CheckServer(server, (*told)[1], told->front()) : told.failure();
    if (!checked) return checked.failure();
    const Bytes run = ProcessIn(told->front());
    state.history += run + InfoField(told->front(), "master_replid");
    state.shows_restarts = state.shows_restarts && HasRunId(told->front());
    state.identity += ToString(server) + run + InfoField(told->back(), "cmdstat_swapdb");
    for (const ClusterPrimary& primary : PrimariesIn(is_cluster_ ? told->back().text : Bytes())) {
      state.is_settled = state.is_settled && !primary.moves_slots;
      for (const auto& [first, last] : primary.slots) {
        state.identity += primary.id + std::to_string(first) + '-' + std::to_string(last);
      }
    }
  }
  if (is_meridian_ && is_cluster_) {
    is_sharded_ = true;
    state.shards = 1;
    state.identity += " by slots";
  }
  return state;
}

Result<StoreState> RedisStore::Inspect() {
  return Patiently([&] { return InspectOnce(); });
}

Result<std::vector<std::unique_ptr<RedisLink>>> RedisStore::OpenLinks() {
  std::vector<std::unique_ptr<RedisLink>> links;
  for (const RedisUrl& server : shards_) {
    Result<std::unique_ptr<RedisLink>> link = RedisLink::Open(server, options_.tls);
    if (!link) return link.failure();
    links.push_back(std::move(*link));
  }
  return links;
}

}  // namespace meridian::cli
