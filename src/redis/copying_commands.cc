// COPY, RENAME and SMOVE. The source is deleted last, so a failure on the way loses nothing of it.

#include "redis/command_table.h"
#include "types/keys/any_key.h"
#include "types/keys/set_key.h"

namespace meridian::redis {
namespace {

constexpr ByteView kNoSuchKey = "ERR no such key";

// Returns false, and replies with an error, if nothing was copied.
bool CopyKey(types::AnyKey from, types::AnyKey to, Reply& reply) {
  const types::AnyKey::Copied copied = from.CopyTo(to);
  if (copied == types::AnyKey::Copied::kDone) return true;
  reply.Error(copied == types::AnyKey::Copied::kNoKey
                  ? kNoSuchKey
                  : "ERR regions have created this key with different types; see `meridian "
                    "conflicts`");
  return false;
}

template <bool kReplaces>
void Rename(Words words, Slot& slot, Reply& reply) {
  types::AnyKey from(slot, words[1]);
  types::AnyKey to(slot, words[2]);
  const bool is_taken = to.Exists();
  if (!from.Exists()) return reply.Error(kNoSuchKey);
  if (is_taken && !kReplaces) return reply.Integer(0);
  if (words[1] != words[2]) {
    if (!CopyKey(from, to, reply)) return;
    from.Delete();
  }
  kReplaces ? reply.Ok() : reply.Integer(1);
}

void Duplicate(Words words, Slot& slot, Reply& reply) {
  const bool replaces = words.size() > 3;
  for (const Bytes& word : words.subspan(3)) {
    if (IsWord(word, "replace")) continue;
    return reply.Error(IsWord(word, "db")
                           ? "ERR syntax error: COPY stays in its database, and takes only REPLACE"
                           : kSyntax);
  }
  if (words[1] == words[2]) return reply.Error("ERR source and destination objects are the same");
  types::AnyKey from(slot, words[1]);
  types::AnyKey to(slot, words[2]);
  const bool is_taken = to.Exists();
  if (!from.Exists() || (is_taken && !replaces)) return reply.Integer(0);
  if (CopyKey(from, to, reply)) reply.Integer(1);
}

void MoveMember(Words words, Slot& slot, Reply& reply) {
  std::optional<types::Set> from = types::Set::Open(slot, words[1]);
  std::optional<types::Set> to = types::Set::Open(slot, words[2]);
  if (!types::AnyKey(slot, words[1]).Exists()) return reply.Integer(0);
  if (!from || !to) return reply.Error(kWrongType);
  const bool is_member = from->Find(words[3]).has_value();
  reply.Flag(is_member);
  if (!is_member || words[1] == words[2]) return;
  from->Remove({words[3]});
  to->Add(words[3]);
}

constexpr RedisCommand kCopyingCommands[] = {
    {"copy", -3, Use::kWrites, 1, 2, 1, Duplicate, "generic",
     "Copies the value of a key to a new key.", kStepByStep},
    {"rename", 3, Use::kWrites, 1, 2, 1, Rename<true>, "generic",
     "Renames a key and overwrites the destination.", kStepByStep},
    {"renamenx", 3, Use::kWrites, 1, 2, 1, Rename<false>, "generic",
     "Renames a key only when the target doesn't exist.", "keys of one slot", kOneStep},
    {"smove", 4, Use::kWrites, 1, 2, 1, MoveMember, "set",
     "Moves a member from one set to another.", "keys of one slot", kOneStep},
};

}  // namespace

std::span<const RedisCommand> CopyingCommands() {
  return kCopyingCommands;
}

}  // namespace meridian::redis
