#include "redis/jobs/steps.h"

#include <algorithm>
#include <utility>

#include "base/cluster_slot.h"
#include "redis/channel_rights.h"
#include "redis/command_table.h"
#include "redis/text.h"

namespace meridian::redis {

bool MayUseAllSpaces(const Client& client) {
  return !client.grant || (!IsReadOnly(client) && !IsForSomeSpaces(client));
}

bool MayPublish(const Call& call) {
  return MayUseAllSpaces(*call.client) ||
         ObjectionToChannels(*call.client, call.database, api::Role::kWrite).empty();
}

api::Broadcast BroadcastOf(const Call& call, Bytes question) {
  const Database& database = call.database;
  return {api::WithScope(std::move(question), ScopeOf(*call.client, database)),
          database.publishes_everywhere ? database.space : std::string()};
}

bool IsOneSlot(const std::vector<ByteView>& keys) {
  return std::ranges::all_of(keys, [&](ByteView key) { return SlotOf(key) == SlotOf(keys[0]); });
}

bool MayReadNearest(const Call& call) {
  const RedisCommand& command = *call.command;
  // XREAD is the only read that can block.
  const auto says_block = [](const Bytes& word) { return IsWord(word, "block"); };
  return call.database.reads_nearest &&
         (command.use == Use::kReads || command.use == Use::kAllKeys) &&
         command.multi_role == MultiRole::kQueued && !command.Has(kScript) &&
         (!command.Has(kBlocks) || std::ranges::none_of(call.words, says_block));
}

void FillStep(api::Transact& step, const Call& call, std::shared_ptr<Program> program,
              std::size_t place) {
  Program& terms = *program;
  terms.is_resp3 = call.reply.resp() == Resp::k3;
  if (FillStep(step, call.database.space, std::move(program), place)) {
    terms.may_use_all |= MayPublish(call);
    terms.forbids_script_writes = call.database.merge.refuses_winners;
  }
  const auto follows_nearest = [](const Call* follower) { return MayReadNearest(*follower); };
  if (!step.writes && MayReadNearest(call) && std::ranges::all_of(call.followers, follows_nearest))
    step.options.level = api::Level::kOne;
}

api::Transact TransactOf(const Call& call, Unit unit) {
  api::Transact step;
  FillStep(step, call, api::ProgramOf(std::move(unit)), 0);
  return step;
}

bool MaySpanSlots(const Call& call) {
  if (!call.database.merge.spans_slots) return false;
  if (call.around->on_cross_slot_write) call.around->on_cross_slot_write(Bytes(call.command->name));
  return true;
}

void RunAsOneStep(Call& call) {
  if (!IsOneSlot(KeysOf(*call.command, call.words))) return call.Fail(kCrossSlot);
  call.Ask({TransactOf(call, {.commands = {call.words}})}, [](Call& done) {
    ProgramResult result = ResultIn(std::move(done.answers[0]));
    if (result.replies.size() != 1) return done.FailWith(DamagedResult());
    done.reply.Adopt(std::move(result.replies[0]));
    PublishAll(done, std::move(result.messages), [](Call&) {});
  });
}

void PublishAll(Call& call, std::vector<Bytes> messages, Call::Then then) {
  if (messages.empty()) return then(call);
  api::Broadcast first = BroadcastOf(call, std::move(messages.front()));
  messages.erase(messages.begin());
  const bool took_failures = std::exchange(call.takes_failures, true);
  call.Ask({std::move(first)}, [took_failures, messages = std::move(messages),
                                then = std::move(then)](Call& told) mutable {
    told.takes_failures = took_failures;
    PublishAll(told, std::move(messages), std::move(then));
  });
}

}  // namespace meridian::redis
