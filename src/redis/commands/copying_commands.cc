// COPY, MOVE, RENAME and SMOVE.

#include "redis/command_table.h"
#include "types/home/home_slot.h"
#include "types/keys/any_key.h"
#include "types/keys/set_key.h"

namespace meridian::redis {
namespace {

constexpr ByteView kNoSuchKey = "ERR no such key";
constexpr ByteView kSameKey = "ERR source and destination objects are the same";

// Returns false, and replies with an error, if nothing was copied.
bool IsCopied(types::AnyKey::Copied copied, Reply& reply) {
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
    if (!IsCopied(from.MoveTo(to), reply)) return;
    from.Note("rename_from");
    to.Note("rename_to");
  }
  kReplaces ? reply.Ok() : reply.Integer(1);
}

// Requires a home. Returns null after it has replied with an error.
types::HomeDatabase* DatabaseNamedBy(ByteView word, Slot& slot, Reply& reply) {
  const std::optional<std::int64_t> number = IntegerIn(word);
  types::HomeDatabase* const database =
      number && *number >= 0 ? slot.home()->FindDatabase(static_cast<std::uint64_t>(*number))
                             : nullptr;
  if (database == nullptr) {
    reply.Error(number ? "ERR DB index is out of range: it must be a database of the same home"
                       : kNoInteger);
  }
  return database;
}

void Duplicate(Words words, Slot& slot, Reply& reply) {
  bool replaces = false;
  types::HomeDatabase* database = nullptr;
  for (std::size_t i = 3; i < words.size(); ++i) {
    if (IsWord(words[i], "replace")) {
      replaces = true;
    } else if (IsWord(words[i], "db") && slot.home() == nullptr) {
      return reply.Error("ERR syntax error: COPY stays in its database, unless that has a home");
    } else if (!IsWord(words[i], "db") || i + 1 == words.size()) {
      return reply.Error(kSyntax);
    } else if (database = DatabaseNamedBy(words[++i], slot, reply); database == nullptr) {
      return;
    }
  }
  types::OpenKey& source = slot.Open(words[1]);
  types::OpenKey& destination =
      database == nullptr ? slot.Open(words[2]) : database->Open(words[2]);
  if (&source == &destination) return reply.Error(kSameKey);
  types::AnyKey from(source, slot.now_ms());
  types::AnyKey to(destination, slot.now_ms());
  const bool is_taken = to.Exists();
  if (!from.Exists() || (is_taken && !replaces)) return reply.Integer(0);
  if (!IsCopied(from.CopyTo(to), reply)) return;
  to.Note("copy_to");
  reply.Integer(1);
}

void MoveToDatabase(Words words, Slot& slot, Reply& reply) {
  types::HomeDatabase* const database = DatabaseNamedBy(words[2], slot, reply);
  if (database == nullptr) return;
  if (database == &slot.home()->database()) return reply.Error(kSameKey);
  types::AnyKey from(slot, words[1]);
  types::AnyKey to(database->Open(words[1]), slot.now_ms());
  if (!from.Exists() || to.Exists()) return reply.Integer(0);
  from.MoveTo(to);
  from.Note("move_from");
  to.Note("move_to");
  reply.Integer(1);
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
  types::NoteEvent(slot, words[1], "srem");
  types::NoteEvent(slot, words[2], "sadd");
}

constexpr RedisCommand kCopyingCommands[] = {
    {"copy", -3, Use::kWrites, 1, 2, 1, Duplicate, "generic",
     "Copies the value of a key to a new key.", kKeysOfOneSlot, kOneWinner},
    {"move", 3, Use::kWrites, 1, 1, 1, MoveToDatabase, "generic",
     "Moves a key to another database.", "within one home", kNeedsHome},
    {"rename", 3, Use::kWrites, 1, 2, 1, Rename<true>, "generic",
     "Renames a key and overwrites the destination.", kKeysOfOneSlot, kOneWinner},
    {"renamenx", 3, Use::kWrites, 1, 2, 1, Rename<false>, "generic",
     "Renames a key only when the target doesn't exist.", kKeysOfOneSlot, kOneWinner | kOneStep},
    {"smove", 4, Use::kWrites, 1, 2, 1, MoveMember, "set",
     "Moves a member from one set to another.", kKeysOfOneSlot, kOneWinner | kOneStep},
};

}  // namespace

std::span<const RedisCommand> CopyingCommands() {
  return kCopyingCommands;
}

}  // namespace meridian::redis
