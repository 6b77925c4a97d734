#include "redis/jobs/dispatch.h"

#include <algorithm>
#include <memory>
#include <span>
#include <utility>

#include "api/loading.h"
#include "api/perhaps_done.h"
#include "api/room_refusal.h"
#include "base/cluster_slot.h"
#include "redis/command_table.h"
#include "redis/jobs/cluster_commands.h"
#include "redis/jobs/global_wait.h"
#include "redis/jobs/home_steps.h"
#include "redis/jobs/in_parts.h"
#include "redis/jobs/in_slices.h"
#include "redis/jobs/scans.h"
#include "redis/jobs/spanning.h"
#include "redis/jobs/steps.h"
#include "redis/routing.h"
#include "redis/text.h"

namespace meridian::redis {
namespace {

bool IsForSequencer(const Call& call) {
  const RedisCommand& command = *call.command;
  const bool has_keys = command.use == Use::kReads || command.use == Use::kWrites;
  return has_keys && !command.Has(kUnsequenced);
}

bool MustBeAtomic(const Call& call) {
  return call.command->Has(kOneStep);
}

// GEORADIUS counts as a write, even if it stores nothing.
bool OnlyReads(const Call& call) {
  return call.command->use == Use::kReads ||
         (call.command->Has(kStoresByOption) &&
          KeyPlacesOf(*call.command, call.words).of_option == 0);
}

bool WorksWithoutMajority(const Call& call) {
  return call.command->Has(kMayFallBack) && !call.database.is_linearizable &&
         !call.database.merge.is_strict;
}

bool LacksMajority(const api::ClientAnswer& answer) {
  return answer.status == api::Status::kUnavailable || answer.status == api::Status::kTimeout;
}

std::optional<Fallback> FallbackAfter(const Call& call, const api::ClientAnswer& failure) {
  if (failure.maybe || call.database.is_linearizable || api::IsLoading(failure))
    return std::nullopt;
  if (MustBeAtomic(call) || api::IsRefusalOfValues(failure)) return std::nullopt;
  if (failure.status == api::Status::kTooLarge) return Fallback::kTooLarge;
  if (LacksMajority(failure) && WorksWithoutMajority(call)) return Fallback::kNoMajority;
  // No new sequencer is about to come, so even a ranking is worth reading whole.
  if (api::IsRefusalOfAllWrites(failure) && call.command->use == Use::kReads)
    return Fallback::kNoMajority;
  return std::nullopt;
}

void CountFallback(const Call& call, Fallback why) {
  if (call.around->on_fallback) call.around->on_fallback(why);
}

// A command that can fall back does not wait for a majority longer than any other request.
void AddStep(Call& call, std::shared_ptr<Program> program, std::size_t place,
             std::optional<std::uint16_t> slot) {
  api::Transact& step = call.AddStep();
  FillStep(step, call, std::move(program), place);
  step.slot = slot;
  if (WorksWithoutMajority(call)) step.options.timeout_ms = 0;
}

bool IsErrorReply(const Bytes& reply) {
  return reply.starts_with('-');
}

// The step's outcome is unknown. A read that ran again could see a write that was sent after it.
void FailUpToLastWrite(Call& call, std::size_t followers) {
  const api::ClientAnswer unknown = call.answers[0];
  const api::ClientAnswer unread{
      .status = unknown.status,
      .message = std::string(api::CauseIn(unknown.message)) + "; try again"};
  bool precedes_write = false;
  for (std::size_t place = followers + 1; place-- > 0;) {
    Call& member = place == 0 ? call : *call.followers[place - 1];
    const bool writes = member.command->use == Use::kWrites;
    precedes_write = precedes_write || writes;
    member.may_have_written = false;
    if (precedes_write) member.FailWith(writes ? unknown : unread);
  }
}

// A write ends with the wait for other regions that its step would have had.
void RunWithoutStep(Call& call, PartsHandler handler) {
  RunInParts(call, std::move(handler));
  if (IsWriteCommand(*call.command)) AwaitMajorityAtEnd(call);
}

std::int64_t IntegerOfReply(ByteView reply) {
  return reply.starts_with(':') ? IntegerIn(reply.substr(1, reply.size() - 3)).value_or(0) : 0;
}

// Returns false, and does nothing, if the write cannot be divided. Slices of several values could
// be seen apart, whereas a delete promises nothing about its keys together.
bool DivideWrite(Call& call, std::int64_t count = 0) {
  const RedisCommand& command = *call.command;
  if (command.Has(kDeletesItems) || KeysOf(command, call.words).size() == 1)
    return RunInSlices(call, count);
  if (!MaySpanSlots(call)) return false;
  if (!RunInSlices(call, count)) RunWithoutStep(call, command.run.handle);
  return true;
}

void SendStep(Call& call);

// A command that failed has written nothing. If all of a shared step did, one may have spoiled it
// for the others, so each gets a step of its own.
void OnStep(Call& call, std::size_t followers) {
  call.takes_failures = false;
  call.TakeWordsBack();
  api::ClientAnswer& answer = call.answers[0];
  if (answer.maybe) return FailUpToLastWrite(call, followers);
  if (!api::HasFailed(answer.status)) {
    ProgramResult result = TakeResult(answer);
    if (result.replies.size() != 1 + followers) return call.FailWith(DamagedResult());
    if (followers == 0 || !std::ranges::all_of(result.replies, IsErrorReply)) {
      call.reply.Adopt(std::move(result.replies[0]));
      for (std::size_t i = 0; i < followers; ++i) {
        call.followers[i]->reply.Adopt(std::move(result.replies[i + 1]));
      }
      return;
    }
  }
  call.goes_alone = true;
  call.may_have_written = false;
  const bool hits_all = LacksMajority(answer) && !api::IsRefusalOfValues(answer);
  if (followers != 0 && !hits_all) return SendStep(call);
  const std::optional<Fallback> fallback = FallbackAfter(call, answer);
  if (!fallback) return call.FailWith(answer);
  if (!OnlyReads(call)) {
    if (!DivideWrite(call)) return call.FailWith(answer);
  } else if (*fallback != Fallback::kTooLarge || !IsTooLongForParts(call) || !RunInSlices(call)) {
    RunWithoutStep(call, call.command->run.handle);
  }
  CountFallback(call, *fallback);
}

void SendStep(Call& call) {
  const std::size_t followers = call.goes_alone ? 0 : call.followers.size();
  call.takes_failures = true;
  AddStep(call, call.LendWords(followers), 0, call.shared_slot);
  call.then = [followers](Call& answered) { OnStep(answered, followers); };
}

// DEL, EXISTS, MGET and MSET treat each key by itself, so they can be split by slot.
class SplitCommand : public std::enable_shared_from_this<SplitCommand> {
 public:
  explicit SplitCommand(Call& call)
      : is_mget_(call.command->Has(kRepliesPerKey)),
        step_(static_cast<std::size_t>(call.command->key_step)) {
    keys_.reserve(call.words.size() / step_);
    for (std::size_t i = 1; i < call.words.size(); i += step_) {
      const bool is_known = keys_.size() < call.key_slots.size();
      keys_.push_back({is_known ? call.key_slots[keys_.size()] : SlotOf(call.words[i]), i});
    }
    call.key_slots.clear();
    std::ranges::sort(keys_, {}, [](const Key& key) { return std::pair(key.slot, key.place); });
    parts_.reserve(keys_.size());
    for (auto first = keys_.cbegin(); first != keys_.cend(); first += std::ssize(parts_.back())) {
      const auto is_other = [first](const Key& key) { return key.slot != first->slot; };
      parts_.emplace_back(first, std::find_if(first, keys_.cend(), is_other));
    }
    if (is_mget_) values_.resize(call.words.size());
  }

  void Send(Call& call) {
    const auto program = std::make_shared<Program>();
    program->units.resize(parts_.size());
    call.asked.reserve(parts_.size());
    for (std::size_t part = 0; part < parts_.size(); ++part) {
      std::vector<std::vector<Bytes>>& commands = program->units[part].commands;
      for (const Key& key : parts_[part]) {
        if (commands.empty() || is_mget_) {
          commands.emplace_back().reserve(1 + step_);
          commands.back().push_back(call.words[0]);
        }
        AppendKey(call, key.place, commands.back());
      }
      AddStepOfPart(call, program, part);
    }
    call.takes_failures = true;
    call.then = [self = shared_from_this()](Call& done) { self->OnSteps(done); };
  }

 private:
  struct Key {
    std::uint16_t slot = 0;
    std::size_t place = 0;  // This is its place among the words.
  };
  using Part = std::span<const Key>;

  bool TakesValues() const { return step_ > 1; }

  // Parts of one key each differ only in that key.
  void AddStepOfPart(Call& call, const std::shared_ptr<Program>& program, std::size_t part) const {
    const Key& key = parts_[part].front();
    if (part == 0 || parts_[part].size() != 1 || parts_[part - 1].size() != 1)
      return AddStep(call, program, part, key.slot);
    api::Transact& step = call.AddStep(*StepIn(call.asked.back()));
    step.key = call.words[key.place];
    step.slot = key.slot;
    step.CarryOtherUnit(part);
  }

  void AppendKey(const Call& call, std::size_t place, std::vector<Bytes>& words) const {
    for (std::size_t i = 0; i < step_; ++i) words.push_back(call.words[place + i]);
  }

  // Returns the part's failure, if it has one.
  std::optional<api::ClientAnswer> Take(Part places, api::ClientAnswer& answer) {
    if (api::HasFailed(answer.status)) return std::move(answer);
    std::vector<Bytes> replies = TakeResult(answer).replies;
    if (replies.size() != (is_mget_ ? places.size() : 1)) return DamagedResult();
    if (IsErrorReply(replies[0])) {
      const std::size_t begin = replies[0].find(' ') + 1;
      return api::ClientAnswer{.status = api::Status::kBadRequest,
                               .message = replies[0].substr(begin, replies[0].find('\r') - begin)};
    }
    count_ += IntegerOfReply(replies[0]);
    for (std::size_t i = 0; is_mget_ && i < places.size(); ++i) {
      values_[places[i].place] = std::move(replies[i].erase(0, ByteView("*1\r\n").size()));
    }
    return std::nullopt;
  }

  void OnSteps(Call& call) {
    call.takes_failures = false;
    std::vector<Bytes> rest = {call.words[0]};
    std::optional<Fallback> fallback;
    api::ClientAnswer refusal;
    std::optional<api::ClientAnswer> misrouted;
    for (std::size_t i = 0; i < parts_.size(); ++i) {
      const std::optional<api::ClientAnswer> failure = Take(parts_[i], call.answers[i]);
      if (!failure) continue;
      if (!failure->maybe && MisroutingIn(failure->message) != Misrouting::kNone) {
        misrouted = failure;
      } else {
        fallback = FallbackAfter(call, *failure);
        if (!fallback) return call.FailWith(*failure);
        refusal = *failure;
      }
      for (const Key& key : parts_[i]) AppendKey(call, key.place, rest);
    }
    if (misrouted) return RouteAgain(call, std::move(rest), *misrouted);
    if (!fallback) return ReplyTo(call);
    // A read begins anew. What was written is not written again.
    if (call.command->use == Use::kReads) {
      RunInParts(call, call.command->run.handle);
    } else {
      call.words = std::move(rest);
      if (!DivideWrite(call, count_)) return call.FailWith(refusal);
    }
    CountFallback(call, *fallback);
  }

  void RouteAgain(Call& call, std::vector<Bytes> rest, const api::ClientAnswer& refusal) const {
    if (call.command->use == Use::kWrites && rest.size() != call.words.size()) {
      call.words = std::move(rest);
      call.carried = call.carried.value_or(0) + count_;
    }
    call.may_have_written = false;
    call.FailWith(refusal);
  }

  void ReplyTo(Call& call) {
    if (TakesValues()) return call.reply.Ok();
    if (!is_mget_) return call.reply.Integer(count_);
    call.reply.Array(values_.size() - 1);
    call.reply.EndWith(std::move(values_));
  }

  const bool is_mget_;
  const std::size_t step_;     // words for each key
  std::vector<Key> keys_;      // These ascend by slot.
  std::vector<Part> parts_;    // Each has the keys of one slot.
  std::vector<Bytes> values_;  // of MGET, by the place of their keys
  std::int64_t count_ = 0;
};

// Its handler only replies with an error.
bool IsMalformed(const Call& call) {
  if (HasOneKey(*call.command)) return call.words.size() < 2;
  const KeyPlaces places = KeyPlacesOf(*call.command, call.words);
  const bool has_keys = places.has_destination || places.first < places.end;
  return !has_keys || (places.step == 2 && call.words.size() % 2 == 0);
}

// The other parts of a split MSET would be written, although one of them never can be.
std::string ObjectionToPairs(const Call& call) {
  const bool is_split = !call.queued && !call.shared_slot && call.command->Has(kSplitsBySlot) &&
                        (call.spans_namespaces || !call.database.is_home);
  if (!is_split || call.command->key_step != 2 || !call.around->limits) return {};
  const CommandLimits limits = call.around->limits();
  for (std::size_t i = 1; i + 1 < call.words.size(); i += 2) {
    const std::size_t key_bytes = call.words[i].size();
    const std::size_t value_bytes = call.words[i + 1].size();
    if (key_bytes > limits.key_bytes) return KeyTooLarge(key_bytes, limits.key_bytes);
    if (value_bytes > limits.value_bytes) return ValueTooLarge(value_bytes, limits.value_bytes);
  }
  return {};
}

}  // namespace

std::optional<std::uint16_t> SharedSlotOf(const Call& call) {
  if (!IsForSequencer(call) || IsMalformed(call)) return std::nullopt;
  std::optional<std::uint16_t> slot;
  bool is_shared = true;
  ForEachKey(*call.command, call.words, [&](ByteView key) {
    if (!is_shared) return;
    const std::uint16_t own = SlotOf(key);
    is_shared = slot.value_or(own) == own;
    slot = own;
  });
  return is_shared ? slot : std::nullopt;
}

void Dispatch(Call& call) {
  if (IsHeld(call))
    return call.FailWith({.status = api::Status::kBadRequest, .message = Bytes(kHeldForMove)});
  if (std::string why = ObjectionToPairs(call); !why.empty())
    return call.FailWith({.status = api::Status::kTooLarge, .message = std::move(why)});
  call.spans_namespaces ? RunAcrossNamespaces(call) : DispatchInNamespace(call);
}

void DispatchInNamespace(Call& call) {
  // A count of a namespace would include the copies that a move keeps there.
  if (call.division && call.division->routing->has_copies && call.command->run.start == CountKeys)
    return CountByListing(call);
  if (LacksShards(call)) {
    return AskMap(call, [](Call& asked, const api::ClusterMap& map) {
      asked.shards = std::make_shared<const api::ClusterMap>(map);
      DispatchInNamespace(asked);
    });
  }
  // A PUBLISH that follows nothing need not go to the home.
  if (JoinsHomeStep(call) && !call.command->Has(kPublishes)) return RunAtHome(call);
  if (call.shared_slot || (call.key_slots.empty() && SharedSlotOf(call))) return SendStep(call);
  const Runner& run = call.command->run;
  if (run.start != nullptr) return run.start(call);
  if (!IsForSequencer(call) || IsMalformed(call)) {
    return RunWithoutStep(call, run.handle);
  }
  if (call.command->Has(kSplitsBySlot)) return std::make_shared<SplitCommand>(call)->Send(call);
  if (call.database.is_linearizable) return call.Fail(kCrossSlot);
  const bool runs = !MustBeAtomic(call) && (call.command->use == Use::kReads || MaySpanSlots(call));
  runs ? RunWithoutStep(call, run.handle) : RefuseInParts(call, kCrossSlot);
}

}  // namespace meridian::redis
