// FLUSHDB and FLUSHALL. They list the keys, and delete each page of them as DEL does. A home hides
// all keys of a database in one step, and erases them later. There a transaction or script may
// flush.

#include <algorithm>
#include <iterator>
#include <map>
#include <utility>
#include <vector>

#include "api/pages.h"
#include "api/perhaps_done.h"
#include "base/cluster_slot.h"
#include "redis/command_table.h"
#include "redis/jobs/global_wait.h"
#include "redis/jobs/home_steps.h"
#include "redis/jobs/in_slices.h"
#include "redis/program.h"
#include "redis/routing.h"
#include "redis/text.h"
#include "types/home/home_slot.h"

namespace meridian::redis {
namespace {

// A DEL writes a few dozen rows for most keys, so these usually fit into one step.
constexpr std::uint32_t kKeysFlushedAtOnce = 250;

using Deletes = std::vector<std::vector<Bytes>>;

// The last of `left` is being flushed.
struct FlushPlace {
  std::vector<Database> left;
  Bytes after{};
  std::vector<Bytes> singles{};  // These keys were too much for one step, and get one each.
};

void FlushOn(Call& call, FlushPlace place);
void SendDeletes(Call& call, FlushPlace place, Deletes deletes);

// Keys are moving, and the flush is routed anew. To repeat what it has done does no harm.
void FlushAgain(Call& call, const api::ClientAnswer& refusal) {
  call.carried = 0;
  call.may_have_written = false;
  call.FailWith(refusal);
}

void GoOnFlushing(Call& call, FlushPlace place) {
  if (!place.singles.empty()) {
    Deletes one{{"del", std::move(place.singles.back())}};
    place.singles.pop_back();
    return SendDeletes(call, std::move(place), std::move(one));
  }
  if (!place.after.empty()) return FlushOn(call, std::move(place));
  std::vector<api::Command> waits = MajorityWaitsOf(place.left.back());
  place.left.pop_back();
  if (waits.empty()) return FlushOn(call, std::move(place));
  call.Ask(std::move(waits), [place](Call& held) { FlushOn(held, place); });
}

// Such a key has more increments than one step can delete.
void DeleteInParts(Call& call, const FlushPlace& place, const std::vector<Bytes>& words) {
  if (call.around->on_fallback) call.around->on_fallback(Fallback::kTooLarge);
  const auto delete_rest = [place, words](Call& cleared) {
    cleared.Ask({TransactOf(place.left.back().space, {.commands = {words}})},
                [place](Call& deleted) { GoOnFlushing(deleted, place); });
  };
  DeleteIncrementsOfKey(call, place.left.back(), words[1], delete_rest);
}

void OnDeleted(Call& call, FlushPlace place, const Deletes& deletes) {
  call.takes_failures = false;
  for (std::size_t i = 0; i < deletes.size(); ++i) {
    const api::ClientAnswer& answer = call.answers[i];
    const bool is_too_large = answer.status == api::Status::kTooLarge && !answer.maybe;
    if (is_too_large && (deletes.size() > 1 || deletes[i].size() > 2)) {
      place.singles.insert(place.singles.end(), deletes[i].begin() + 1, deletes[i].end());
      continue;
    }
    if (is_too_large && !place.left.back().is_linearizable) {
      return DeleteInParts(call, place, deletes[i]);
    }
    if (MisroutingIn(answer.message) != Misrouting::kNone) return FlushAgain(call, answer);
    if (api::HasFailed(answer.status)) return call.FailWith(answer);
    const std::vector<Bytes> replies = ResultIn(answer).replies;
    if (replies.size() != 1 || !replies[0].starts_with(':')) return call.FailWith(DamagedResult());
  }
  GoOnFlushing(call, std::move(place));
}

void SendDeletes(Call& call, FlushPlace place, Deletes deletes) {
  std::vector<api::Command> steps;
  steps.reserve(deletes.size());
  for (const std::vector<Bytes>& words : deletes) {
    steps.emplace_back(TransactOf(place.left.back().space, {.commands = {words}}));
  }
  call.takes_failures = true;
  call.Ask(std::move(steps), [place = std::move(place), deletes = std::move(deletes)](Call& done) {
    OnDeleted(done, place, deletes);
  });
}

void DeletePage(Call& call, FlushPlace place) {
  const std::vector<Bytes>& values = call.answers[0].values;
  Result<api::KeyPage> page = Decode<api::KeyPage>(values.empty() ? ByteView() : values[0]);
  if (!page) return call.FailWith(DamagedResult());
  std::map<std::uint16_t, std::size_t> delete_of_slot;
  Deletes deletes;
  for (api::ListedKey& key : page->keys) {
    const auto [at, is_new] = delete_of_slot.try_emplace(SlotOf(key.key), deletes.size());
    if (is_new) deletes.emplace_back(1, "del");
    deletes[at->second].push_back(std::move(key.key));
  }
  place.after = std::move(page->next);
  SendDeletes(call, std::move(place), std::move(deletes));
}

void FlushOn(Call& call, FlushPlace place) {
  if (place.left.empty()) return call.reply.Ok();
  if (place.left.back().is_home) {
    const api::Transact flush = HomeTaskOf(place.left.back(), {.task = api::HomeTask::kFlush});
    return call.Ask({flush}, [place = std::move(place)](Call& done) {
      if (ResultOfHomeTask(done.answers[0])) return GoOnFlushing(done, place);
      const api::ClientAnswer failure = FailureOfHomeTask(done.answers[0]);
      MisroutingIn(failure.message) == Misrouting::kNone ? done.FailWith(failure)
                                                         : FlushAgain(done, failure);
    });
  }
  const api::ListKeys list{place.left.back().space, {}, place.after, kKeysFlushedAtOnce};
  call.Ask({list}, [place = std::move(place)](Call& listed) { DeletePage(listed, place); });
}

bool SuitsFlush(Words words) {
  return words.size() == 1 ||
         (words.size() == 2 && (IsWord(words[1], "sync") || IsWord(words[1], "async")));
}

std::string WhyFlushIsRefused(ByteView command, ByteView space, bool is_home) {
  return Upper(command) + (is_home ? " deletes all keys" : " deletes keys in all regions") +
         "; to allow it, give namespace '" + Bytes(space) +
         "' the setting `allow_flush: true` in the topology";
}

// ASYNC is accepted, but the reply waits all the same, so that OK means that the keys are gone.
void Flush(Call& call, std::vector<Database> databases) {
  if (!SuitsFlush(call.words)) return call.Fail(kSyntax);
  std::erase_if(databases, [](const Database& database) { return database.space.empty(); });
  for (const Database& database : databases) {
    if (database.allows_flush) continue;
    const std::string name = Upper(call.command->name);
    return call.Fail("ERR " + WhyFlushIsRefused(name, database.space, database.is_home));
  }
  std::vector<api::Command> notes;
  notes.reserve(databases.size());
  for (const Database& database : databases) {
    notes.emplace_back(api::NoteFlush{database.space});
    call.client->NoteWriteTo(database);
  }
  call.Ask(std::move(notes), [databases](Call& logged) { FlushOn(logged, {databases}); });
}

void FlushAll(Call& call) {
  std::vector<Database> parts;
  for (const Database& whole : call.around->databases())
    std::ranges::move(UsablePartsOf(whole, *call.client), std::back_inserter(parts));
  Flush(call, std::move(parts));
}

void FlushDatabase(Call& call) {
  Database whole = call.database;
  whole.division = call.division;
  Flush(call, UsablePartsOf(whole, *call.client));
}

// A refusal undoes the whole transaction or script.
void FlushInside(Words words, types::HomeSlot& home,
                 const std::vector<types::HomeDatabase*>& databases, Reply& reply) {
  if (!SuitsFlush(words)) return reply.Fail(kSyntax);
  const auto refuse = [&](const std::string& why) {
    home.rows().Refuse(types::SlotRefusal::Cause::kInvalid, why);
  };
  if (databases.empty())
    return refuse(
        "FLUSHALL in a transaction or script needs all databases in one home, but some are "
        "elsewhere or have prefixes (see `meridian topology show`); use FLUSHDB");
  for (types::HomeDatabase* const database : databases) {
    if (!database->info().allows_flush)
      return refuse(WhyFlushIsRefused(words[0], database->info().name, true));
    database->Flush();
  }
  reply.Ok();
}

void FlushAllInside(Words words, Slot& slot, Reply& reply) {
  FlushInside(words, *slot.home(), slot.home()->FindAllDatabases(), reply);
}

void FlushDatabaseInside(Words words, Slot& slot, Reply& reply) {
  FlushInside(words, *slot.home(), {&slot.home()->database()}, reply);
}

constexpr ByteView kFlushDiffers = "see Flushing";

constexpr RedisCommand kFlushCommands[] = {
    {"flushall", -1, Use::kAllKeys, 0, 0, 0, Runner(FlushAll, FlushAllInside), "server",
     "Deletes the keys of all databases.", kFlushDiffers, kDeletesAllKeys},
    {"flushdb", -1, Use::kAllKeys, 0, 0, 0, Runner(FlushDatabase, FlushDatabaseInside), "server",
     "Deletes the keys of the database.", kFlushDiffers, kDeletesAllKeys},
};

}  // namespace

std::span<const RedisCommand> FlushCommands() {
  return kFlushCommands;
}

}  // namespace meridian::redis
