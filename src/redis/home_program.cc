#include "redis/home_program.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "api/home_program.h"
#include "api/request_rules.h"
#include "redis/command_table.h"
#include "redis/home_receipts.h"
#include "redis/keyspace_events.h"

namespace meridian::redis {
namespace {

constexpr Duration kTimeOfAFullRequest = std::chrono::milliseconds(20);
constexpr std::size_t kNotedScriptBytesMax = 200;
constexpr std::size_t kKeysOfASweep = 200;
constexpr std::size_t kPagesOfASweep = 128;
// A sweep goes on at once if at least this part of its keys has expired.
constexpr std::size_t kUrgentPart = 10;

std::size_t BytesOfUnitResult(const api::HomeUnitResult& result) {
  std::size_t bytes = 0;
  for (const Bytes& reply : result.replies) bytes += reply.size();
  for (const api::HomeMessage& message : result.messages) bytes += message.body.size();
  return bytes;
}

class HomeRun {
 public:
  HomeRun(const api::Transact& step, const api::Program& program, Moment now, CpuClock clock,
          types::HomeSlot& slot)
      : step_(step), program_(program), now_(now), clock_(clock), slot_(slot) {}

  // Returns the encoded result.
  Bytes Run() {
    switch (program_.task) {
      case api::HomeTask::kUnits:
      case api::HomeTask::kProbe: RunUnits(); break;
      case api::HomeTask::kRenew: Renew(); break;
      case api::HomeTask::kCount: CountKeys(); break;
      case api::HomeTask::kList: ListKeys(); break;
      case api::HomeTask::kFlush: Flush(); break;
      case api::HomeTask::kSweep: Sweep(); break;
      case api::HomeTask::kListOwed:
        result_.numbers = {ListOwedKeys(slot_, program_.cursor.value_or(0), result_.names)};
        break;
      case api::HomeTask::kReturnPops:
        slot_.effects().progress = {PutBackOverdue(slot_, now_, program_.cursor.value_or(0))};
        break;
    }
    if (wanted_room_ != 0) return api::EncodeResult({.wanted_room = wanted_room_});
    return api::EncodeHomeResult(result_);
  }

  std::vector<types::HomeSlot::Command> TakeOwed() { return std::move(owed_); }

 private:
  bool IsProbe() const { return program_.task == api::HomeTask::kProbe; }
  bool IsFirst() const { return result_.units.empty(); }

  void RunUnits() {
    result_.units.reserve(program_.units.size());
    for (const api::Unit& unit : program_.units) {
      if (slot_.rows().IsFull() || slot_.spent() >= kTimeOfAFullRequest || !RunUnit(unit)) return;
    }
  }

  // Returns whether the next unit may follow.
  bool RunUnit(const api::Unit& unit) {
    const bool is_single =
        !unit.is_transaction && !unit.commands.empty() && !unit.commands[0].empty();
    const RedisCommand* const single = is_single ? FindCommand(unit.commands[0][0]) : nullptr;
    slot_.Begin({.may_write = step_.writes || IsProbe(),
                 .may_use_all = program_.may_use_all,
                 .may_block = single != nullptr && single->Has(kBlocks),
                 .has_waited = IsFirst() && program_.waited_ms != 0,
                 .checks_routes = single == nullptr || single->use != Use::kAllKeys});
    ProgramRun run{slot_, now_, clock_, program_.MayPublish()};
    api::HomeUnitResult result = RunCommands(unit, run);
    slot_.Spend(run.script_budget.time());
    const std::size_t bytes = BytesOfUnitResult(result);
    const std::size_t most = slot_.limits().home_reply_bytes(step_.writes);
    if (run.refusal.empty() && bytes > most) {
      run.refusal =
          slot_.limits().Exceeded("ERR the replies have more than " + MebibytesText(most) +
                                  ": ask for less at once; nothing was written");
    }
    if (!run.refusal.empty()) return Refuse(unit, run.refusal);
    if (std::vector<Bytes> unaudited = TakeUnauditedFlushes(); !unaudited.empty()) {
      if (IsFirst()) result_.names = std::move(unaudited);
      return Stop();
    }
    if (std::optional<types::Blocking> blocking = slot_.TakeBlocking()) {
      const bool has_time =
          blocking->timeout_ms == 0 || !IsFirst() || program_.waited_ms < blocking->timeout_ms;
      if (has_time) return Block(*std::move(blocking), *single);
    }
    if (IsProbe() && slot_.has_changed()) {
      result_.block = {.is_ready = true};
      return Stop();
    }
    const std::size_t room =
        step_.ticket.room == 0 ? most : std::min<std::size_t>(step_.ticket.room, most);
    if (replied_ + bytes > room) {
      if (IsFirst()) wanted_room_ = bytes;
      return Stop();
    }
    std::vector<types::HomeSlot::Command> owed = slot_.TakeOwed();
    const bool has_changed = slot_.has_changed();
    if (const std::optional<types::SlotRefusal> refusal = slot_.Commit()) {
      return Refuse(unit, "ERR " + refusal->message + "; nothing was written");
    }
    if (has_changed && slot_.terms().notes_writes) NoteWrites(unit);
    if (single != nullptr && single->Has(kPops)) std::ranges::move(owed, std::back_inserter(owed_));
    replied_ += bytes;
    result_.units.push_back(std::move(result));
    return true;
  }

  std::vector<Bytes> TakeUnauditedFlushes() {
    std::vector<Bytes> flushed = slot_.TakeFlushed();
    std::erase_if(flushed, [&](const Bytes& space) {
      return std::ranges::count(program_.audited_flushes, space) != 0;
    });
    return flushed;
  }

  // A script is named by its beginning.
  void NoteWrites(const api::Unit& unit) {
    std::vector<std::vector<Bytes>>& writes = slot_.effects().writes;
    if (unit.is_transaction) writes.push_back({"MULTI"});
    for (const std::vector<Bytes>& words : unit.commands) {
      std::vector<Bytes>& noted = writes.emplace_back(words);
      const RedisCommand* const command = words.size() < 2 ? nullptr : FindCommand(words[0]);
      if (command == nullptr || !command->Has(kScript)) continue;
      const ByteView script = ScriptOf(words);
      noted[1] = script.substr(0, kNotedScriptBytesMax);
      if (script.size() > kNotedScriptBytesMax) noted[1] += "...";
    }
    if (unit.is_transaction) writes.push_back({"EXEC"});
  }

  ByteView ScriptOf(Words words) const {
    const auto place = static_cast<std::size_t>(IntegerIn(words[1]).value_or(-1));
    return place < program_.names.size() ? ByteView(program_.names[place]) : ByteView();
  }

  api::HomeUnitResult RunCommands(const api::Unit& unit, ProgramRun& run) {
    api::HomeUnitResult result;
    for (std::size_t i = 0; i < unit.watched.size(); ++i) {
      types::HomeKey& key = slot_.Open(unit.watched[i]);
      if (!unit.is_transaction) result.digests.push_back(key.Digest());
      result.is_aborted |= i < unit.digests.size() && !key.IsUnchangedSince(unit.digests[i]);
    }
    std::size_t bytes = 0;
    for (const std::vector<Bytes>& words : unit.commands) {
      if (result.is_aborted || words.empty() || bytes > slot_.limits().reply_bytes()) break;
      const auto place = static_cast<std::uint32_t>(result.replies.size());
      const RedisCommand* const command = FindCommand(words[0]);
      const bool publishes =
          command != nullptr && command->Has(kPublishes) && SuitsArity(*command, words.size());
      if (const Bytes why = publishes ? HoldMessage(run, *command, words) : ""; !why.empty()) {
        run.refusal = why + "; nothing was written";
      }
      result.replies.push_back(publishes ? ":0\r\n" : RunCommand(command, words, run));
      bytes += result.replies.back().size();
      for (std::size_t i = result.messages.size(); i < run.held_messages.size(); ++i) {
        result.messages.push_back(
            {std::move(run.held_messages[i]), publishes ? std::optional(place) : std::nullopt});
      }
    }
    return result;
  }

  Bytes RunCommand(const RedisCommand* command, Words words, ProgramRun& run) const {
    const Resp resp = program_.is_resp3 ? Resp::k3 : Resp::k2;
    if (command == nullptr || !command->Has(kScript) || words.size() < 2) {
      return RunInside(run, command, words, resp);
    }
    std::vector<Bytes> whole(words.begin(), words.end());
    whole[1] = ScriptOf(words);
    return RunInside(run, command, whole, resp);
  }

  bool Stop() {
    slot_.Rollback();
    return false;
  }

  // A later unit may have failed only for what the earlier ones have used up, so it is sent again.
  bool Refuse(const api::Unit& unit, ByteView error) {
    slot_.Rollback();
    if (!IsFirst()) return false;
    if (const ByteView why = error.substr(error.find(' ') + 1);
        MisroutingIn(why) != Misrouting::kNone) {
      result_.units.push_back(api::HomeUnitResult::Misrouted(Bytes(why)));
      return false;
    }
    Reply reply;
    reply.Error(error);
    result_.units.push_back(
        {std::vector(std::max<std::size_t>(unit.commands.size(), 1), reply.bytes())});
    return false;
  }

  // The units before it are answered at once, and it waits when it comes again as the first.
  bool Block(types::Blocking blocking, const RedisCommand& command) {
    if (!IsFirst()) return Stop();
    IsProbe() ? slot_.Rollback() : void(slot_.Commit());
    const std::uint64_t left_ms =
        blocking.timeout_ms == 0 ? UINT64_MAX : blocking.timeout_ms - program_.waited_ms;
    const bool moves = !command.Has(kPops) && blocking.group == Bytes();
    slot_.effects().wait = {std::move(blocking.keys), std::move(blocking.group), program_.waited_ms,
                            left_ms, moves ? step_.ticket.sender.region : RegionId{}};
    result_.block = {blocking.timeout_ms, std::move(blocking.words)};
    slot_.effects().wait->name = {step_.ticket.sender, step_.ticket.number};
    result_.numbers = {step_.ticket.number};
    return false;
  }

  // This result has no number, and so asks for a probe. It counts only if the waiter is unknown.
  void Renew() {
    slot_.effects().renewed = {step_.ticket.sender, program_.cursor.value_or(0)};
    result_.block.emplace();
  }

  bool CommitTask() {
    const std::optional<types::SlotRefusal> refusal = slot_.Commit();
    if (refusal && MisroutingIn(refusal->message) != Misrouting::kNone)
      result_.units.push_back(api::HomeUnitResult::Misrouted(refusal->message));
    return !refusal;
  }

  // A task that fails has no numbers.
  void CountKeys() {
    slot_.Begin({});
    const types::HomeControl control = slot_.database().Count();
    if (!slot_.Commit()) result_.numbers = {control.keys, control.timed_keys};
  }

  void ListKeys() {
    slot_.Begin({});
    const types::HomeKeyPage page = slot_.ScanKeys(program_.cursor.value_or(0), UINT32_MAX);
    for (const types::HomeKey* const key : page.keys) {
      if (program_.names.empty() || Matches(program_.names[0], key->name()))
        result_.names.push_back(key->name());
    }
    if (CommitTask()) result_.numbers = {page.cursor};
  }

  void Flush() {
    slot_.Begin({.may_write = true});
    slot_.database().Flush();
    if (!CommitTask()) return;
    result_.numbers = {0};
    if (slot_.terms().notes_writes) slot_.effects().writes.push_back({"FLUSHDB"});
  }

  void Sweep() {
    slot_.Begin({.may_write = true});
    types::HomeDatabase& database = slot_.database();
    for (const Bytes& name : program_.names) {
      slot_.rows().IsFull()
          ? slot_.unit_effects().deadlines.push_back({database.info().space, name})
          : database.Open(name).Sweep();
    }
    std::optional<types::HomeEffects::Progress> progress;
    if (program_.cursor) progress = SweepOn(database, *program_.cursor);
    NoteKeyspaceEvents(slot_, nullptr);
    // A damaged key must not hold up the round.
    if (slot_.Commit() && progress) progress->is_urgent = false;
    slot_.effects().progress = progress;
  }

  types::HomeEffects::Progress SweepOn(types::HomeDatabase& database, std::uint64_t cursor) {
    const bool has_garbage = database.CollectGarbage(kPagesOfASweep);
    const types::HomeControl before = database.Count();
    if (before.timed_keys == 0 && before.flushed_keys == 0) return {0, has_garbage};
    types::PositionRange range = slot_.terms().layout.Keys();
    range.from = std::clamp(cursor, range.from, range.to - 1);
    const types::RowListing listing = database.ListKeys(range, kKeysOfASweep);
    for (const Bytes& name : listing.rows) database.Open(name).Sweep();
    const types::HomeControl after = database.Count();
    const bool has_many_expired = (before.keys - after.keys) * kUrgentPart > listing.rows.size();
    const bool has_litter = has_garbage || !slot_.unit_effects().littered.empty();
    return {listing.until < range.to ? listing.until : 0,
            has_litter || has_many_expired || after.flushed_keys != 0};
  }

  const api::Transact& step_;
  const api::Program& program_;
  const Moment now_;
  const CpuClock clock_;
  types::HomeSlot& slot_;
  api::HomeResult result_;
  std::vector<types::HomeSlot::Command> owed_;
  std::size_t replied_ = 0;
  std::size_t wanted_room_ = 0;
};

api::ClientAnswer AnswerOfReceipt(const api::HomeTicket& ticket, HomeReceipt receipt) {
  if (receipt.number != ticket.number || receipt.start != ticket.start) {
    return api::HomeAnswerOf({}, {.overtaken_by = receipt.number});
  }
  if (receipt.result.empty()) {
    return api::Refused(
        api::Status::kGone,
        "its reply was not delivered for a minute, so what it had popped was put back");
  }
  return api::HomeAnswerOf(std::move(receipt.result),
                           {.owed = receipt.owed.empty() ? 0 : receipt.number});
}

}  // namespace

// A request that changes nothing leaves a receipt too, or a late copy of it could still run.
api::ClientAnswer RunHomeProgram(const api::Transact& step, Moment now, CpuClock clock,
                                 types::HomeSlot& slot) {
  const Result<Program> sent = step.commands ? Program{} : Decode<Program>(step.program);
  if (!sent) return api::Refused(api::Status::kBadRequest, "the request to the home is damaged");
  const Program& program = step.commands ? *step.commands : *sent;
  HomeRun run(step, program, now, clock, slot);
  if (!step.writes || program.task >= api::HomeTask::kSweep)
    return api::HomeAnswerOf(run.Run(), {});

  const api::HomeTicket& ticket = step.ticket;
  const Bytes row = slot.terms().layout.ReceiptRow(ticket.sender, ticket.lane);
  std::optional<HomeReceipt> last = ReadReceipt(slot, row);
  if (last && last->number >= ticket.number) return AnswerOfReceipt(ticket, *std::move(last));
  const bool owes = last && !last->owed.empty() && last->number != ticket.delivered;
  if (!last || (owes && !PutBack(slot, now, *last))) {
    return api::Refused(api::Status::kUnavailable, "a row of the home is missing or damaged");
  }
  HomeReceipt receipt{ticket.number, ticket.start, run.Run(), run.TakeOwed(), slot.now_ms()};
  WriteReceipt(slot, row, receipt);
  return AnswerOfReceipt(ticket, std::move(receipt));
}

}  // namespace meridian::redis
