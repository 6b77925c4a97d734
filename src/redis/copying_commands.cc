// COPY, RENAME and SMOVE. The source is deleted last, so a failure on the way loses nothing of it.

#include <algorithm>

#include "redis/command_table.h"
#include "redis/deleting.h"
#include "redis/lookups.h"
#include "redis/program.h"
#include "redis/replacing.h"
#include "redis/text.h"

namespace meridian::redis {
namespace {

void WriteElements(Call& call, const KeyState& source, WallTime looked_at, const Elements& elements,
                   const Call::Then& then) {
  const api::Kind kind = KindOf(source.shown);
  std::vector<api::Command> puts;
  for (const api::ListedElement& one : elements) {
    api::Put put =
        PutOf(call, call.words[2], api::ElementOfName(kind, one.name), TextOf(one).value_or(""));
    put.expires_in_ms = one.expires_in_ms;
    puts.emplace_back(std::move(put));
  }
  call.Ask(std::move(puts), [=](Call& written) {
    // Outside of a transaction, the TTL has run on while the elements were copied.
    const std::uint64_t deadline_ms = EpochMilliseconds(looked_at) + source.expires_in_ms;
    const std::uint64_t now_ms = EpochMilliseconds(written.now.wall);
    const std::uint64_t left_ms = deadline_ms > now_ms ? deadline_ms - now_ms : 1;
    written.Ask(
        {ExpireOf(written, written.words[2], kind, source.expires_in_ms == 0 ? 0 : left_ms)}, then);
  });
}

// From the first key to the second, in the place of what that has.
void CopyKey(Call& call, const KeyState& source, const Call::Then& then) {
  const auto is_other = [&](api::Kind kind) { return types::ShapeOf(kind) != source.shown; };
  if (std::ranges::any_of(source.kinds, is_other)) {
    return call.Fail(
        "ERR regions have created this key with different types; see `meridian conflicts`");
  }
  if (source.text)
    return ReplaceStrings(call, {{call.words[2], *source.text}}, EndOf(source), then);
  const WallTime looked_at = call.now.wall;
  CollectPages(call, call.words[1], source.shown, [=](Call& read, const Elements& elements) {
    if (elements.empty()) return read.Fail("ERR no such key");
    DeleteAll(read, {read.words[2]}, [=](Call& emptied, std::int64_t) {
      WriteElements(emptied, source, looked_at, elements, then);
    });
  });
}

void Rename(Call& call, bool replaces) {
  if (replaces ? SendInOrderIfOneSlot(call) : SendInOrder(call)) return;
  LookAt(call, {call.words[1], call.words[2]},
         [replaces](Call& looked, const std::vector<KeyState>& states) {
           if (!states[0].Exists()) return looked.Fail("ERR no such key");
           if (!replaces && states[1].Exists()) return looked.reply.Integer(0);
           replaces ? looked.reply.Ok() : looked.reply.Integer(1);
           if (looked.words[1] == looked.words[2]) return;
           CopyKey(looked, states[0], [](Call& copied) {
             DeleteAll(copied, {copied.words[1]}, [](Call&, std::int64_t) {});
           });
         });
}

void RenameOver(Call& call) {
  Rename(call, true);
}

void RenameIfFree(Call& call) {
  Rename(call, false);
}

void Duplicate(Call& call) {
  const bool replaces = call.words.size() > 3;
  for (const Bytes& word : std::span(call.words).subspan(3)) {
    if (IsWord(word, "replace")) continue;
    return call.Fail(IsWord(word, "db")
                         ? "ERR syntax error: COPY stays in its database, and takes only REPLACE"
                         : kSyntax);
  }
  if (call.words[1] == call.words[2])
    return call.Fail("ERR source and destination objects are the same");
  if (SendInOrderIfOneSlot(call)) return;
  LookAt(call, {call.words[1], call.words[2]},
         [replaces](Call& looked, const std::vector<KeyState>& states) {
           if (!states[0].Exists() || (states[1].Exists() && !replaces))
             return looked.reply.Integer(0);
           CopyKey(looked, states[0], [](Call& done) { done.reply.Integer(1); });
         });
}

void MoveIfMember(Call& call) {
  const bool is_member = IsFound(call.answers[0]);
  call.reply.Integer(is_member ? 1 : 0);
  if (!is_member || call.words[1] == call.words[2]) return;
  const Bytes member = api::MemberElement(call.words[3]);
  call.Ask(
      {ClearOf(call, call.words[1], api::Kind::kSet, member), PutOf(call, call.words[2], member)},
      [](Call& moved) { ForgetEndIfEmpty(moved, moved.words[1], Shape::kSet, [](Call&) {}); });
}

void MoveMember(Call& call) {
  if (SendInOrder(call)) return;
  LookAt(
      call, {call.words[1], call.words[2]}, [](Call& looked, const std::vector<KeyState>& states) {
        if (!states[0].Exists()) return looked.reply.Integer(0);
        if (!states[0].Has(Shape::kSet) || states[1].HasOnlyOther(Shape::kSet))
          return looked.Fail(kWrongType);
        looked.Ask({looked.About<api::Get>(looked.words[1], api::MemberElement(looked.words[3]))},
                   MoveIfMember);
      });
}

constexpr RedisCommand kCopyingCommands[] = {
    {"copy", -3, Use::kWrites, 1, 2, 1, Duplicate, "generic",
     "Copies the value of a key to a new key.", kStepByStep},
    {"rename", 3, Use::kWrites, 1, 2, 1, RenameOver, "generic",
     "Renames a key and overwrites the destination.", kStepByStep},
    {"renamenx", 3, Use::kWrites, 1, 2, 1, RenameIfFree, "generic",
     "Renames a key only when the target doesn't exist.", "keys of one slot"},
    {"smove", 4, Use::kWrites, 1, 2, 1, MoveMember, "set",
     "Moves a member from one set to another.", "keys of one slot"},
};

}  // namespace

std::span<const RedisCommand> CopyingCommands() {
  return kCopyingCommands;
}

}  // namespace meridian::redis
