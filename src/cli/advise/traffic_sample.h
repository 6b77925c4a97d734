// Gathers the evidence about each prefix from stored keys and from the lines of MONITOR.
//
//     sample.AddStoredKey(0, "sess:k3j9", "string", 86'000'000);
//     sample.AddLine(server, region, line);       for some time
//     sample.AddScript(text);                     for each of UnreadScripts()
//     sample.AddTtl(0, key, ttl_ms);              for each of KeysToCheck()
//     sample.Conclude();
//
// It has no socket and no clock, and keeps no value. All that it keeps is bounded. Whatever it has
// no room for counts against merging.

#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "cli/advise/monitor_line.h"
#include "cli/advise/prefix_tree.h"
#include "cli/advise/script_book.h"

namespace meridian::cli {

class TrafficSample {
 public:
  // A counter that lasts longer may number the orders of a day.
  static constexpr std::int64_t kRateLimitTtlMsMax = 3'600'000;
  static constexpr std::size_t kCheckedBytesMax = 32 << 20;
  static constexpr std::size_t kQueuedBytesMax = 16 << 20;
  static constexpr std::size_t kTransactionsMax = 10'000;

  // The type and the TTL are the replies of TYPE and PTTL.
  void AddStoredKey(std::uint32_t database, ByteView key, ByteView type, std::int64_t ttl_ms);
  // The lines of each server must come in their order.
  void AddLine(std::size_t server, RegionId region, const MonitorLine& line);

  std::vector<Bytes> UnreadScripts() const { return scripts_.Unread(); }
  void AddScript(ByteView text) { scripts_.NumberOfText(text); }
  // Returns the counters, and some other keys of each prefix. It ends all open transactions.
  std::map<std::uint32_t, std::vector<Bytes>> KeysToCheck();
  void AddTtl(std::uint32_t database, const Bytes& key, std::int64_t ttl_ms);
  void Conclude();

  const PrefixTree& tree() const { return tree_; }
  std::size_t UnknownScripts() const { return scripts_.UnknownCount(); }
  std::uint64_t commands() const { return commands_; }
  std::uint64_t stored_keys() const { return stored_keys_; }
  const std::set<std::string>& commands_not_offered() const { return commands_not_offered_; }

 private:
  // This is what one command does to one key.
  struct KeyUse {
    std::uint32_t database = 0;
    Bytes key;
    CommandMeaning command;  // It has no keys.
    std::size_t script = ScriptBook::kUnknown;
  };

  // This is a command, or a transaction from its WATCH or MULTI on.
  struct Request {
    RegionId region{};
    std::vector<KeyUse> uses{};
    std::size_t bytes = 0;
    bool is_multi = false;
    bool is_too_large = false;
    std::string needs_home{};  // This is the label of a command without keys.
  };
  using Connection = std::pair<std::size_t, Bytes>;

  struct KeyCheck {
    PrefixNode* node = nullptr;
    std::string counted_by{};
    std::size_t script = ScriptBook::kUnknown;
    bool was_released = false;
  };

  struct RunningScript {
    std::size_t number = ScriptBook::kUnknown;
    std::set<Bytes, std::less<>> keys{};
  };

  void AddCallOfScript(std::size_t server, const MonitorLine& line);
  void AddUnknownCommand(std::size_t server, const MonitorLine& line);
  std::size_t BeginScript(std::size_t server, const MonitorLine& line,
                          const CommandMeaning& command);
  void NoteMentions(const MonitorLine& line, std::size_t first, std::size_t script);
  Request& TransactionOf(const Connection& connection, RegionId region);
  void EndTransaction(const Connection& connection);
  void Flush(Request& transaction);
  void Judge(const Request& request);
  void JudgeUse(const KeyUse& use, PrefixNode& node, bool is_count);
  void PlanCheck(const KeyUse& use, PrefixNode& node, bool has_ttl);
  static void JudgeTogether(const Request& request, const std::vector<PrefixNode*>& nodes);

  PrefixTree tree_;
  ScriptBook scripts_;
  std::map<Connection, Request> transactions_;
  std::size_t queued_bytes_ = 0;
  std::map<std::size_t, RunningScript> running_;  // These are keyed by server.
  std::map<std::pair<std::uint32_t, Bytes>, KeyCheck> checks_;
  std::size_t checked_bytes_ = 0;
  std::set<std::string> commands_not_offered_;
  std::uint64_t commands_ = 0;
  std::uint64_t stored_keys_ = 0;
};

}  // namespace meridian::cli
