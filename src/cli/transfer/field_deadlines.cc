#include "cli/transfer/field_deadlines.h"

#include <algorithm>
#include <string>

namespace meridian::cli {

bool IsUnknownCommand(const ParsedReply& reply) {
  return reply.IsError() && !reply.text.starts_with("NOPERM") &&
         reply.text.find("command") != Bytes::npos;
}

std::int64_t FieldDeadlines::OriginMs() const {
  if (store_.has_exact_deadlines()) return 0;
  return static_cast<std::int64_t>(EpochMilliseconds(clock_().wall));
}

Result<Done> FieldDeadlines::Read(std::uint32_t database, std::vector<TimedEntries>& keys) {
  std::vector<CommandWords> commands;
  std::vector<TimedEntries*> hashes;
  for (TimedEntries& key : keys) {
    if (key.type != "hash") continue;
    hashes.push_back(&key);
    commands.push_back({store_.has_exact_deadlines() ? "HPEXPIRETIME" : "HPTTL", key.key, "FIELDS",
                        std::to_string(key.entries.size())});
    for (const TimedEntries::Entry& field : key.entries) commands.back().push_back(field.name);
  }
  const std::int64_t origin_ms = OriginMs();
  const Result<std::vector<ParsedReply>> replies = store_.AskInAnyOrder(database, commands, {});
  if (!replies) return replies.failure();
  for (std::size_t i = 0; i < hashes.size(); ++i) {
    const ParsedReply& reply = (*replies)[i];
    // A cluster that is being upgraded has shards without the command, and so without such TTLs.
    if (reply.IsError() && !IsUnknownCommand(reply)) hashes[i]->refusal = reply.text;
    for (std::size_t at = 0; at < std::min(reply.list.size(), hashes[i]->entries.size()); ++at) {
      const std::int64_t told = reply.list[at].number;
      if (told < 0) continue;
      hashes[i]->entries[at].deadline_ms = origin_ms + std::min(told, INT64_MAX - origin_ms);
    }
  }
  return Done{};
}

Result<Done> FieldDeadlines::Write(std::uint32_t database, std::vector<TimedEntries>& keys) {
  std::vector<CommandWords> commands;
  std::vector<TimedEntries*> owners;
  const std::int64_t origin_ms = OriginMs();
  for (TimedEntries& key : keys) {
    if (key.type != "hash") {
      key.refusal = "only the fields of a hash can have one";
      continue;
    }
    for (const TimedEntries::Entry& field : key.entries) {
      const std::int64_t ms = std::max<std::int64_t>(*field.deadline_ms - origin_ms, 1);
      commands.push_back({store_.has_exact_deadlines() ? "HPEXPIREAT" : "HPEXPIRE", key.key,
                          std::to_string(ms), "FIELDS", "1", field.name});
      owners.push_back(&key);
    }
  }
  const Result<std::vector<ParsedReply>> replies = store_.AskInAnyOrder(database, commands, {});
  if (!replies) return replies.failure();
  for (std::size_t i = 0; i < owners.size(); ++i) {
    if ((*replies)[i].IsError()) owners[i]->refusal = (*replies)[i].text;
  }
  return Done{};
}

}  // namespace meridian::cli
