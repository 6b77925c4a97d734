#include "redis/routing.h"

#include <algorithm>
#include <utility>

#include "api/perhaps_done.h"
#include "redis/client_rights.h"
#include "redis/command_table.h"
#include "redis/multi.h"
#include "redis/reply_view.h"

namespace meridian::redis {
namespace {

template <class Visit>
void ForEachKeyToRoute(const Call& call, const Visit& visit) {
  if (call.queued) {
    std::ranges::for_each(call.queued->KeysBeforeSelect(), visit);
  } else if (call.command != nullptr && SuitsArity(*call.command, call.words.size())) {
    ForEachKey(*call.command, call.words, visit);
  }
}

bool CoversAllKeys(const Call& call) {
  return call.command != nullptr && call.command->use == Use::kAllKeys;
}

// A malformed MSET has a key without a value, and its handler says so.
bool MaySplit(const Call& call) {
  return !call.queued && call.command->Has(kSplitsBySlot) &&
         (call.words.size() - 1) % static_cast<std::size_t>(call.command->key_step) == 0;
}

}  // namespace

// A transaction may rely on what is read after WATCH.
void UsePart(Call& call, const Database& part) {
  call.database = part;
  call.database.reads_nearest = call.client->reads_nearest.value_or(part.reads_nearest) &&
                                (part.is_home || !part.is_linearizable) && !call.follows_watch;
}

std::string Route(Call& call, const Database& whole) {
  call.division = whole.division;
  call.spans_namespaces = false;
  if (!whole.division) return UsePart(call, whole), std::string();
  const Division& division = *whole.division;
  std::optional<std::pair<ByteView, std::size_t>> first;
  std::optional<std::pair<ByteView, std::size_t>> other;
  bool may_use_all = true;
  ForEachKeyToRoute(call, [&](ByteView key) {
    const std::size_t place = division.PlaceOf(key);
    if (!first) first = {key, place};
    if (place == first->second) return;
    other = {key, place};
    may_use_all = may_use_all && MayUseSpace(*call.client, division.parts[place].space);
  });
  UsePart(call, division.parts[first ? first->second : division.PlaceOf({})]);
  call.spans_namespaces = other || CoversAllKeys(call);
  if (!first || !other) return {};
  if (MaySplit(call)) {
    if (may_use_all && MayUseSpace(*call.client, call.database.space)) return {};
    return "NOPERM the token does not cover the namespaces of all these keys";
  }
  call.spans_namespaces = false;
  if (!call.queued && call.command->Has(kSplitsBySlot)) return {};
  return "CROSSSLOT key " + QuotedKey(first->first) + " is in namespace '" + call.database.space +
         "' and key " + QuotedKey(other->first) + " in namespace '" +
         division.parts[other->second].space + "', so they cannot be used together";
}

bool IsHeld(const Call& call) {
  if (!call.division || !call.division->routing->is_held) return false;
  bool is_held = CoversAllKeys(call);
  ForEachKeyToRoute(call, [&](ByteView key) { is_held |= call.division->routing->IsMoving(key); });
  return is_held;
}

std::vector<Database> UsablePartsOf(const Database& whole, const Client& client) {
  std::vector<Database> parts = whole.division ? whole.division->parts : std::vector<Database>();
  std::erase_if(parts, [&](const Database& part) { return !MayUseSpace(client, part.space); });
  if (parts.empty()) parts.emplace_back(whole).division = nullptr;
  return parts;
}

void AddEarlierResults(Call& call) {
  const bool has_run_part = call.queued && !call.queued->replies.empty();
  if (!call.carried && !has_run_part) return;
  Bytes bytes = call.reply.Take();
  ByteView rest = bytes;
  const ReplyView last = ReplyView::Take(rest).value_or(ReplyView{});
  call.reply = Reply(call.reply.resp());
  if (last.IsError() && has_run_part) {
    std::ranges::replace(call.queued->replies, Bytes(), bytes);
    call.reply.Array(call.queued->replies.size());
    call.reply.EndWith(std::move(call.queued->replies));
  } else if (last.IsError()) {
    call.reply.Error("ERR " + api::PerhapsDone("only some of its keys were written"));
  } else if (bytes.starts_with(':')) {
    call.reply.Integer(last.Integer() + call.carried.value_or(0));
  } else {
    call.reply.Adopt(std::move(bytes));
  }
}

}  // namespace meridian::redis
