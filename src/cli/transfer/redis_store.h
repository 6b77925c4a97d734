// A key store that is reached over the Redis protocol. It follows a cluster's redirections, and
// reconnects: to the same server, to any node of the cluster, or to the next node of a region.

#pragma once

#include <map>
#include <memory>
#include <optional>

#include "cli/transfer/key_store.h"
#include "cli/transfer/pipelines.h"
#include "io/redis/redis_link.h"

namespace meridian::cli {

struct RedisStoreOptions {
  std::vector<io::redis::RedisUrl> addresses;  // Any of these serves the whole store.
  io::redis::RedisTls tls{};
  // These are the databases of a region. Those of a Redis are found out.
  std::optional<std::set<std::uint32_t>> region_databases{};
  std::set<std::uint32_t> home_databases{};  // These ones of a region have some keys in a home.
  KeySpaces space_of{};                      // A region must have this.
  std::shared_ptr<EntryDeadlines> region_deadlines{};  // This is for its merged keys.
  // It fails for good if a server restarts without most of its keys, or a home loses its data.
  bool is_source = false;
  bool needs_primary = false;  // It fails for good if the server is a replica, or becomes one.
  std::function<void(const Error&)> on_wait{};  // This is called when a call begins to retry.
  // This returns false if a region's nodes are known to list all keys in that epoch.
  std::function<bool(std::uint64_t epoch)> may_be_sharded{};
  // A database with several namespaces has here a key of each one that the copy needs.
  std::map<std::uint32_t, std::vector<Bytes>> keys_of_spaces{};
  // It refuses the databases of a region whose keys are moving, or begin to.
  std::set<std::uint32_t> moving_databases{};
  std::function<std::set<std::uint32_t>()> databases_moved_since{};
  std::uint32_t committed_moves = 0;  // A cursor from before another move is of no use.
};

class RedisStore final : public KeyStore {
 public:
  static Result<std::unique_ptr<RedisStore>> Open(RedisStoreOptions options);

  Result<std::vector<ParsedReply>> Ask(std::uint32_t database,
                                       const std::vector<CommandWords>& commands) override;
  Result<std::vector<ParsedReply>> AskInAnyOrder(std::uint32_t database,
                                                 const std::vector<CommandWords>& commands,
                                                 const AnyOrder& terms) override;
  Result<KeyPageOfStore> Scan(std::uint32_t database, std::size_t shard, const Bytes& cursor,
                              const Bytes& pattern) override;
  Result<StoreState> Inspect() override;

  const std::set<std::uint32_t>& databases() const override { return databases_; }
  bool has_exact_deadlines() const override { return has_exact_deadlines_; }
  EntryDeadlines* entry_deadlines(std::uint32_t database, ByteView key) override {
    return SpaceOf(database, key).is_merged ? options_.region_deadlines.get()
                                            : field_deadlines_.get();
  }
  KeySpace SpaceOf(std::uint32_t database, ByteView key) const override {
    return options_.space_of ? options_.space_of(database, key) : KeySpace();
  }
  bool IsDistant(std::uint32_t database) const override {
    return !is_cluster_ && is_meridian_ && !IsActiveActive(database);
  }

  // These are the shards, and how they are reached.
  const std::vector<io::redis::RedisUrl>& servers() const { return shards_; }
  const io::redis::RedisTls& tls() const { return options_.tls; }
  // Opens one more connection to each shard.
  Result<std::vector<std::unique_ptr<io::redis::RedisLink>>> OpenLinks();

 private:
  using Replies = std::vector<ParsedReply>;
  struct Connection {
    std::unique_ptr<io::redis::RedisLink> link;
    std::uint32_t database = 0;
    bool reads_in_order = false;
    Instant used_at{};
  };

  struct Process {
    Bytes run_id;
    std::int64_t keys = 0;
  };

  // This is a home's reply to MEMORY HISTORY.
  struct HomeHistory {
    std::int64_t birth = 0;  // It is 0 until the database is first written.
    std::int64_t last_id = 0;
  };

  explicit RedisStore(RedisStoreOptions options) : options_(std::move(options)) {}

  bool IsActiveActive(std::uint32_t database) const {
    return options_.region_databases && !options_.home_databases.contains(database);
  }
  Result<Done> Discover();
  Result<Done> FindDatabases(bool may_have_several);
  Result<std::uint32_t> CountDatabases(const io::redis::RedisUrl& server, bool may_have_several);
  Result<Done> ProbeDeadlines();
  // Chooses a server that answers, and asks it for the cluster's primaries.
  Result<Done> FindShards();
  Result<Done> TakeClusterNodes(const io::redis::RedisUrl& asked, const Bytes& nodes);
  Result<io::redis::RedisLink*> LinkTo(const io::redis::RedisUrl& server, std::uint32_t database);
  Result<io::redis::RedisLink*> Prepare(Connection& connection, const io::redis::RedisUrl& server,
                                        std::uint32_t database) const;
  Result<Replies> AskServer(const io::redis::RedisUrl& server, std::uint32_t database,
                            const std::vector<CommandWords>& commands);
  Result<Replies> AskPatiently(std::uint32_t database, const std::vector<CommandWords>& commands,
                               const std::optional<AnyOrder>& any_order);
  Result<Replies> AskDistant(std::uint32_t database, const Pipelines& pipelines);
  Result<Replies> AskOnce(std::uint32_t database, const std::vector<CommandWords>& commands);
  Result<Done> FollowAsks(std::uint32_t database, const std::vector<CommandWords>& commands,
                          Replies& replies);
  Result<Replies> UnlessTransient(Result<Replies> replies);
  // Runs `ask` on the commands, and fails if a home has answered them after losing its data.
  template <class Asker>
  Result<Replies> UnlessHomeIsLost(std::uint32_t database,
                                   const std::vector<CommandWords>& commands,
                                   bool is_one_connection, const Asker& ask);
  Result<Replies> AskForPage(const io::redis::RedisUrl& server, std::uint32_t database,
                             const std::vector<CommandWords>& commands);
  bool HasBecomeSharded(const ParsedReply& cluster_info);
  CommandWords ScanCommand(std::uint32_t database, const Bytes& cursor, const Bytes& pattern) const;
  Result<KeyPageOfStore> ScanBySlots(std::uint32_t database, const Bytes& cursor,
                                     const Bytes& pattern);
  std::vector<CommandWords> HistoryQuestionsOf(std::uint32_t database) const;
  Result<Done> CheckHome(std::uint32_t database, const CommandWords& question,
                         const ParsedReply& history);
  // Checks a database of a region when it is first used.
  Result<Done> Admit(std::uint32_t database);
  Result<Done> CheckForMoves(bool at_once);
  Result<Done> CheckServer(const io::redis::RedisUrl& server, const ParsedReply& hello,
                           const ParsedReply& info);
  Result<StoreState> InspectOnce();
  bool ShowsRestarts() const;
  // Repeats the attempt while it fails in a way that may pass.
  template <class Attempt>
  auto Patiently(const Attempt& attempt) -> decltype(attempt());

  RedisStoreOptions options_;
  bool is_cluster_ = false;
  bool must_inspect_ = false;  // A new connection may have reached another process.
  bool has_exact_deadlines_ = false;
  bool scans_in_order_ = false;
  bool is_meridian_ = options_.region_databases.has_value();
  bool is_sharded_ = false;  // It is a Meridian that is scanned by a SlotWalk, as one shard.
  Bytes cluster_info_;
  std::unique_ptr<EntryDeadlines> field_deadlines_;
  std::set<std::uint32_t> databases_;
  std::vector<io::redis::RedisUrl> shards_;
  std::vector<std::size_t> shard_of_slot_;
  std::map<std::string, Connection> connections_;  // These are keyed by address.
  std::map<std::string, Process> processes_;       // So are these, as they were inspected last.
  std::map<std::string, std::uint32_t> database_counts_;  // So are these.
  // These are keyed by database and question.
  std::map<std::pair<std::uint32_t, CommandWords>, HomeHistory> histories_;
  std::set<std::uint32_t> admitted_;
  Instant next_check_for_moves_{};
  std::set<std::uint32_t> without_home_;
  std::vector<Connection> side_connections_;  // These carry the pipelines after the first one.
  std::size_t next_address_ = 0;
  std::uint64_t disruptions_ = 0;
};

}  // namespace meridian::cli
