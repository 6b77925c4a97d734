// A key store in memory. Between any two commands it lets a test write, or move the clock.

#pragma once

#include <map>
#include <optional>
#include <utility>

#include "cli/transfer/key_store.h"

namespace meridian::cli {

struct FakeValue {
  friend bool operator==(const FakeValue&, const FakeValue&) = default;

  Bytes type;
  std::map<Bytes, Bytes> entries{};  // A string has one, without a name.
  std::int64_t deadline_ms = -1;
};

class FakeStore final : public KeyStore {
 public:
  using Keys = std::map<Bytes, FakeValue>;

  Result<std::vector<ParsedReply>> Ask(std::uint32_t database,
                                       const std::vector<CommandWords>& commands) override {
    std::vector<ParsedReply> replies;
    for (const CommandWords& words : commands) {
      if (!before_command()) return Fail(ErrorCode::kIo, "the connection is lost");
      replies.push_back(Run(data[database], words));
    }
    return replies;
  }

  // A cursor is a plus sign and the next name.
  Result<KeyPageOfStore> Scan(std::uint32_t database, std::size_t, const Bytes& cursor,
                              const Bytes&) override {
    if (!before_command()) return Fail(ErrorCode::kIo, "the connection is lost");
    KeyPageOfStore page{"0", {}};
    auto at = data[database].lower_bound(cursor.substr(1));
    for (; at != data[database].end() && page.keys.size() < 3; ++at) page.keys.push_back(at->first);
    if (at != data[database].end()) page.cursor = '+' + at->first;
    return page;
  }

  Result<StoreState> Inspect() override { return state; }
  const std::set<std::uint32_t>& databases() const override { return numbers; }
  bool has_exact_deadlines() const override { return true; }

  std::map<std::uint32_t, Keys> data = {{0, {}}, {1, {}}};
  std::set<std::uint32_t> numbers = {0, 1};
  StoreState state;
  std::function<bool()> before_command = [] { return true; };  // False makes the call fail.

 private:
  static ParsedReply Text(Bytes text) { return {ParsedReply::Kind::kText, std::move(text)}; }
  static ParsedReply Number(std::int64_t number) {
    return {ParsedReply::Kind::kNumber, {}, number};
  }

  static ParsedReply Run(Keys& keys, const CommandWords& words) {
    const Bytes& name = words[0];
    const auto held = keys.find(words[1]);
    const bool exists = held != keys.end();
    if (name == "TYPE") return Text(exists ? held->second.type : "none");
    if (name == "PEXPIRETIME") return Number(exists ? held->second.deadline_ms : -2);
    if (name == "DEL") return Number(static_cast<std::int64_t>(keys.erase(words[1])));
    if (name == "PERSIST" || name == "PEXPIREAT") {
      if (exists) held->second.deadline_ms = words.size() > 2 ? std::stoll(words[2]) : -1;
      return Number(exists ? 1 : 0);
    }
    if (name == "SET") {
      keys[words[1]] = {"string", {{"", words[2]}}, words.size() > 3 ? std::stoll(words[4]) : -1};
      return Text("OK");
    }
    const bool is_string = name == "GET" || name == "STRLEN";
    const Bytes type = is_string        ? "string"
                       : name[0] == 'H' ? "hash"
                       : name[0] == 'Z' ? "zset"
                                        : "set";
    if (exists && held->second.type != type) return {ParsedReply::Kind::kError, "WRONGTYPE"};
    FakeValue& value = keys.try_emplace(words[1], FakeValue{type}).first->second;
    ParsedReply reply = RunOnEntries(value, words);
    if (value.entries.empty()) keys.erase(words[1]);
    return reply;
  }

  static ParsedReply RunOnEntries(FakeValue& value, const CommandWords& words) {
    const Bytes& name = words[0];
    std::map<Bytes, Bytes>& entries = value.entries;
    if (name.ends_with("SCAN")) return ScanEntries(value, words[2]);
    if (name == "SISMEMBER") return Number(entries.contains(words[2]) ? 1 : 0);
    if (name.ends_with("GET") || name == "ZSCORE") {
      const auto entry = entries.find(name == "GET" ? "" : words[2]);
      return entry == entries.end() ? ParsedReply{} : Text(entry->second);
    }
    for (std::size_t i = 2; i < words.size(); i += name == "HSET" || name == "ZADD" ? 2U : 1U) {
      if (name == "HSET") entries[words[i]] = words[i + 1];
      if (name == "ZADD") entries[words[i + 1]] = words[i];
      if (name == "SADD") entries[words[i]];
      if (name == "HDEL" || name.ends_with("REM")) entries.erase(words[i]);
    }
    return Number(std::ssize(entries));
  }

  static ParsedReply ScanEntries(const FakeValue& value, const Bytes& cursor) {
    ParsedReply page{ParsedReply::Kind::kList};
    auto at = value.entries.lower_bound(cursor.substr(1));
    for (; at != value.entries.end() && page.list.size() < 3; ++at) {
      page.list.push_back(Text(at->first));
      if (value.type != "set") page.list.push_back(Text(at->second));
    }
    const Bytes next = at == value.entries.end() ? "0" : '+' + at->first;
    return {ParsedReply::Kind::kList, {}, 0, {Text(next), std::move(page)}};
  }
};

}  // namespace meridian::cli
