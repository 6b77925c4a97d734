// Simulated regions that are spoken to in Redis commands, written as text.
//
//     regions.Say(1, "SADD k a b, EXPIRE k 60")     "2 1": several commands are one transaction

#pragma once

#include <gmock/gmock.h>

#include "base/fail_stop.h"
#include "sim/checkers/collection_checker.h"
#include "sim/checkers/pair_checker.h"
#include "sim/checkers/summary_checker.h"
#include "sim/scenario.h"
#include "sim/world/redis_connection.h"
#include "types/key_view.h"

namespace meridian::sim {

// Returns a reply without its framing, with blanks between the elements of arrays.
inline std::string PlainReply(const Bytes& reply) {
  if (reply.starts_with("$-") || reply.starts_with("*-")) return "nil";
  if (reply[0] != '*') {
    const std::size_t begin = reply[0] == '$' ? reply.find('\n') + 1 : 1;
    return reply.substr(begin, reply.size() - 2 - begin);
  }
  std::string text;
  for (const Bytes& element : ElementsOfReply(reply)) {
    text += (text.empty() ? "" : " ") + PlainReply(element);
  }
  return text;
}

class RedisRegions {
 public:
  static ClusterOptions OptionsOf(std::uint16_t regions, std::uint32_t nodes,
                                  local::SummaryOptions summaries = {}) {
    ClusterOptions options;
    options.topology = MakeTopology({nodes, 1, 1, nodes, 0, regions, nodes});
    options.summaries = summaries;
    return options;
  }

  explicit RedisRegions(ClusterOptions options) : s(std::move(options)) {}

  static ProcessId NodeOf(std::uint16_t region) { return Scenario::Node(region, 1); }
  std::uint64_t NowMs(std::uint16_t region) {
    return EpochMilliseconds(s.cluster().at(NodeOf(region)).Now().wall);
  }

  // Returns the raw reply to the last command.
  Bytes Send(ProcessId node, const std::vector<RedisWords>& commands) {
    const auto reply = std::make_shared<Bytes>();
    std::make_shared<RedisConnection>(s.cluster(), node, RedisConnectionOptions{true})
        ->Send(commands, [reply, last = commands.size() - 1](std::size_t i, const Bytes& bytes) {
          if (i == last) *reply = bytes;
        });
    for (int i = 0; i < 12'000 && reply->empty(); ++i) s.RunFor(std::chrono::microseconds(500));
    return reply->empty() ? "-no reply\r\n" : *reply;
  }
  std::string Say(ProcessId node, const std::string& text) {
    std::vector<RedisWords> commands = CommandsOf(text, "k");
    if (commands.size() > 1) {
      commands.insert(commands.begin(), {"MULTI"});
      commands.push_back({"EXEC"});
    }
    return PlainReply(Send(node, commands));
  }
  std::string Say(std::uint16_t region, const std::string& text) {
    return Say(NodeOf(region), text);
  }

  // This is a plain request, as over HTTP.
  api::ClientAnswer Ask(std::uint16_t region, const api::KeyCommand& command) {
    return s.Ask(NodeOf(region), command);
  }
  static api::OnKey On(Bytes element = {}, Bytes key = "k") {
    return {"last", std::move(key), {}, std::move(element)};
  }

  void Isolate() {
    for (const ProcessId from : s.cluster().gateways()) {
      for (const ProcessId to : s.cluster().gateways()) {
        if (from != to) s.Cut(from, to);
      }
    }
  }
  void Sync() {
    s.Heal();
    EXPECT_EQ(s.RunUntilQuiet(), "");
    Violations violations;
    CheckSummaries(s.cluster(), violations);
    EXPECT_THAT(violations.list(), testing::IsEmpty());
  }

  // Returns the stored rows of the key, by element.
  std::map<Bytes, crdt::Row> RowsAt(ProcessId node, const Bytes& key = "k") {
    const Bytes start = crdt::StorageKey({{1}, {2}, key, {}});
    std::map<Bytes, crdt::Row> rows;
    OrStop(s.cluster().at(node).disk().Scan(
        Column::kData, start, start + '\xff', [&](const Entry& entry) {
          rows[Bytes(crdt::ElementOf(entry.key))] = OrStop(crdt::DecodeRow(entry.value));
          return true;
        }));
    return rows;
  }
  // Lets garbage collection run until no node has a row of the key. Returns an element that is
  // left.
  std::string AwaitNoRows(const Bytes& key = "k") {
    std::string left;
    for (int i = 0; i < 120; ++i) {
      s.RunFor(std::chrono::seconds(1));
      left.clear();
      for (const ProcessId node : s.cluster().nodes()) {
        for (const auto& [element, row] : RowsAt(node, key))
          left = ToString(node) + " has '" + element + "'";
      }
      if (left.empty()) break;
    }
    return left;
  }

  Scenario s;
};

}  // namespace meridian::sim
