// Gives tools what the command table says about a command, and how Redis reads text.
//
//     FactsOf({"set", "lock", "me", "nx"})     writes "lock", and `merge: strict` refuses it

#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "redis/command_marks.h"
#include "redis/merge_refusals.h"
#include "redis/resp_parser.h"
#include "redis/script_cache.h"

namespace meridian::io::redis {

using meridian::redis::IsWord;
using meridian::redis::MultiRole;
using meridian::redis::Sha1Of;
using meridian::redis::SplitWords;

struct CommandFacts {
  std::string name;            // It is in upper case.
  ByteView event;              // Commands with one effect share this, as INCR and DECRBY do.
  std::vector<ByteView> keys;  // They point into the words.
  MultiRole multi_role = MultiRole::kQueued;
  bool writes = false;
  bool deletes = false;
  bool needs_home = false;
  bool needs_home_inside = false;  // Only a home's transactions and scripts may have it.
  bool is_refused_by_strict = false;
  bool has_condition = false;
  bool splits_by_key = false;
  bool runs_script = false;
  bool names_digest = false;
  bool has_key_patterns = false;  // Its options can name further keys.
};

// Returns nothing for a command that is not offered, or has too few or too many words.
inline std::optional<CommandFacts> FactsOf(std::span<const Bytes> words) {
  namespace table = meridian::redis;
  const table::RedisCommand* const command = words.empty() ? nullptr : table::FindCommand(words[0]);
  if (command == nullptr) return std::nullopt;
  // MONITOR shows a summary of the transaction behind EXEC.
  if (command->multi_role == MultiRole::kExecute) words = words.first(1);
  if (!table::SuitsArity(*command, words.size())) return std::nullopt;
  table::Database strict;
  strict.merge.refuses_winners = true;
  return CommandFacts{
      .name = table::Upper(command->name),
      .event = table::EventOf(*command),
      .keys = command->use == table::Use::kReads || command->use == table::Use::kWrites
                  ? table::KeysOf(*command, words)
                  : std::vector<ByteView>(),
      .multi_role = command->multi_role,
      .writes = command->use == table::Use::kWrites,
      .deletes = command->Has(table::kDeletesItems),
      .needs_home = command->Has(table::kNeedsHome),
      .needs_home_inside = command->Has(table::kSelects) || command->use == table::Use::kAllKeys,
      .is_refused_by_strict = !table::ObjectionOfMerging(*command, words, strict).empty(),
      .has_condition = table::HasCondition(*command, words),
      .splits_by_key = command->Has(table::kSplitsBySlot),
      .runs_script = command->Has(table::kScript) && command->use != table::Use::kConnection,
      .names_digest = command->Has(table::kByDigest),
      .has_key_patterns = table::MarksOf(*command).contains("sorts")};
}

}  // namespace meridian::io::redis
