// FLUSHDB and FLUSHALL. They list the keys, and delete each page of them as DEL does.

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

#include "api/pages.h"
#include "base/cluster_slot.h"
#include "redis/command_table.h"
#include "redis/jobs/global_wait.h"
#include "redis/program.h"
#include "redis/text.h"

namespace meridian::redis {
namespace {

// A DEL writes a few dozen rows for a key at most, so these fit into one step.
constexpr std::uint32_t kKeysFlushedAtOnce = 250;

// The last of `left` is being flushed.
struct FlushPlace {
  std::vector<Database> left;
  Bytes after{};
};

void FlushOn(Call& call, FlushPlace place);

void OnPageDeleted(Call& call, FlushPlace place) {
  for (const api::ClientAnswer& answer : call.answers) {
    const std::vector<Bytes> replies = ResultIn(answer).replies;
    if (replies.size() != 1 || !replies[0].starts_with(':')) return call.FailWith(DamagedResult());
  }
  if (!place.after.empty()) return FlushOn(call, std::move(place));
  std::vector<api::Command> waits = MajorityWaitsOf(place.left.back());
  place.left.pop_back();
  if (waits.empty()) return FlushOn(call, std::move(place));
  call.Ask(std::move(waits), [place](Call& held) { FlushOn(held, place); });
}

void DeletePage(Call& call, FlushPlace place) {
  const std::vector<Bytes>& values = call.answers[0].values;
  Result<api::KeyPage> page = Decode<api::KeyPage>(values.empty() ? ByteView() : values[0]);
  if (!page) return call.FailWith(DamagedResult());
  std::map<std::uint16_t, std::vector<Bytes>> deletes;
  for (api::ListedKey& key : page->keys) {
    std::vector<Bytes>& words = deletes.try_emplace(SlotOf(key.key), 1, "del").first->second;
    words.push_back(std::move(key.key));
  }
  std::vector<api::Command> steps;
  steps.reserve(deletes.size());
  for (auto& [slot, words] : deletes) {
    steps.emplace_back(TransactOf(place.left.back().space, {.commands = {std::move(words)}}));
  }
  place.after = std::move(page->next);
  call.Ask(std::move(steps), [place](Call& done) { OnPageDeleted(done, place); });
}

void FlushOn(Call& call, FlushPlace place) {
  if (place.left.empty()) return call.reply.Ok();
  const api::ListKeys list{place.left.back().space, {}, place.after, kKeysFlushedAtOnce};
  call.Ask({list}, [place = std::move(place)](Call& listed) { DeletePage(listed, place); });
}

// ASYNC is accepted, but the reply waits all the same, so that OK means that the keys are gone.
void Flush(Call& call, std::vector<Database> databases) {
  const std::vector<Bytes>& words = call.words;
  const bool has_mode =
      words.size() == 2 && (IsWord(words[1], "sync") || IsWord(words[1], "async"));
  if (words.size() > 1 && !has_mode) return call.Fail(kSyntax);
  std::erase_if(databases, [](const Database& database) { return database.space.empty(); });
  for (const Database& database : databases) {
    if (database.allows_flush) continue;
    return call.Fail("ERR " + Upper(call.command->name) +
                     " deletes keys in all regions; to allow it, give namespace '" +
                     database.space + "' the setting `allow_flush: true` in the topology");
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
  Flush(call, call.around->databases());
}

void FlushDatabase(Call& call) {
  Flush(call, {call.database});
}

constexpr ByteView kFlushDiffers = "needs allow_flush; deletes key by key; see Flushing";

constexpr RedisCommand kFlushCommands[] = {
    {"flushall", -1, Use::kAllKeys, 0, 0, 0, FlushAll, "server",
     "Deletes the keys of all databases.", kFlushDiffers, kDeletesAllKeys | kNoMulti},
    {"flushdb", -1, Use::kAllKeys, 0, 0, 0, FlushDatabase, "server",
     "Deletes the keys of the database.", kFlushDiffers, kDeletesAllKeys | kNoMulti},
};

}  // namespace

std::span<const RedisCommand> FlushCommands() {
  return kFlushCommands;
}

}  // namespace meridian::redis
