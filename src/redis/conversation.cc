#include "redis/conversation.h"

#include <algorithm>
#include <array>
#include <utility>

#include "api/loading.h"
#include "api/program.h"
#include "base/cluster_slot.h"
#include "base/count_text.h"
#include "base/hash.h"
#include "redis/activity.h"
#include "redis/client_rights.h"
#include "redis/jobs/dispatch.h"
#include "redis/jobs/home_steps.h"
#include "redis/jobs/spanning.h"
#include "redis/merge_refusals.h"
#include "redis/routing.h"
#include "redis/server_facts.h"
#include "redis/text.h"

namespace meridian::redis {
namespace {

constexpr std::size_t kFollowersMax = 127;
constexpr std::size_t kFollowersBytesMax = std::size_t{256} << 10;
// Only reading on shows that a client has gone while its login waits for a blocked command.
constexpr std::size_t kBytesBehindALoginMax = std::size_t{16} << 10;

bool NeedsLoadedRegion(const RedisCommand& command) {
  return command.Has(kHealthCheck) ||
         (command.use != Use::kConnection && command.use != Use::kNoKeys);
}

// What a client reads after WATCH must not be older than what is watched.
Use UseOf(const Call& call) {
  if (call.queued) {
    return call.command->multi_role == MultiRole::kWatch ? Use::kAllKeys : call.queued->use();
  }
  if (call.command->Has(kMayCountKeys) && InfoCountsKeys(call.words)) return Use::kAllKeys;
  return call.command->use;
}

// A lane is a slot, all of a linearizable namespace, or all databases of a home. Two namespaces
// whose names hash alike would only wait for each other.
Lane FirstLaneOf(const Database& database) {
  return database.is_home ? database.placement : HashOf(database.space) << kSlotBits;
}

Lane LaneOfSlot(const Database& database, Lane first, std::uint16_t slot) {
  return first | (database.is_home || database.is_linearizable ? 0U : slot);
}

void NoteLanes(Call& call) {
  std::vector<Lane>& lanes = call.lanes;
  const Lane first = FirstLaneOf(call.database);
  if (call.database.is_home && !call.command->Has(kPublishes) && !call.spans_namespaces)
    return lanes.push_back(first);
  if (call.shared_slot && !call.queued)
    return lanes.push_back(LaneOfSlot(call.database, first, *call.shared_slot));
  const bool is_split = !call.queued && !call.spans_namespaces && call.command->Has(kSplitsBySlot);
  const auto add = [&](ByteView key) {
    const std::uint16_t slot = SlotOf(key);
    if (is_split) call.key_slots.push_back(slot);
    if (!call.spans_namespaces) return lanes.push_back(LaneOfSlot(call.database, first, slot));
    const Database& part = call.division->parts[call.division->PlaceOf(key)];
    lanes.push_back(LaneOfSlot(part, FirstLaneOf(part), slot));
  };
  if (call.queued) {
    std::ranges::for_each(call.queued->Keys(), add);
  } else {
    ForEachKey(*call.command, call.words, add);
  }
  std::ranges::sort(lanes);
}

bool HasBegun(const Call& call) {
  return call.is_done || call.is_gathered;
}

// Whether the later call names its keys, and those are outside the lane of the call for a home.
bool RunsBeside(const Call& for_home, const Call& later) {
  const bool names_keys = later.command->use == Use::kReads || later.command->use == Use::kWrites;
  const bool is_routed_alike =
      for_home.division && later.division && for_home.division->routing == later.division->routing;
  return names_keys && is_routed_alike && !later.queued && !later.spans_namespaces &&
         !later.command->Has(kPublishes) && later.database.placement != for_home.database.placement;
}

std::size_t BytesOfWords(const std::vector<Bytes>& words) {
  std::size_t bytes = 0;
  for (const Bytes& word : words) bytes += word.size();
  return bytes;
}

// The limits may have been lowered, and a word may name what was stored before. That is a key, or
// in a home also a member or element of any size. The store judges such words if they are written.
bool HasTooLargeWord(const Call& call, const RespParser::Command& parsed) {
  const RedisCommand* const command = call.command;
  const bool has_keys = command != nullptr && !command->Has(kPublishes) &&
                        (command->use == Use::kReads || command->use == Use::kWrites);
  if (has_keys && (call.database.is_home || parsed.longest_word_bytes <= kLargestKeyBytes))
    return false;
  return call.around->limits &&
         parsed.longest_word_bytes > RespLimits::Of(call.around->limits()).word_bytes_max;
}

std::string WhyTooLarge(const RespParser::Command& parsed, const CommandLimits& limits,
                        const RespLimits& of_parser) {
  if (parsed.longest_word_bytes > limits.value_bytes)
    return ValueTooLarge(parsed.longest_word_bytes, limits.value_bytes);
  if (parsed.longest_word_bytes > of_parser.word_bytes_max) {
    return limits.Exceeded("a word has more than " + std::to_string(of_parser.word_bytes_max) +
                           " bytes");
  }
  return limits.Exceeded(parsed.words.size() >= of_parser.words_max
                             ? "a command has at most " + FormatCount(of_parser.words_max) +
                                   " words"
                             : "the words of a command have at most " +
                                   MebibytesText(of_parser.command_bytes_max) + " together");
}

}  // namespace

Conversation::Conversation(const Surroundings& around, Client client, RespLimits limits)
    : around_(around), client_(std::move(client)), limits_(limits), parser_(limits) {}

void Conversation::Receive(Moment now, ByteView bytes, bool is_continued) {
  last_event_at_ = now.monotonic;
  if (!bytes.empty()) parser_.Append(bytes);
  why_loading_ = around_.WhyLoading();
  databases_ = around_.databases();
  const bool is_sharded = around_.shards && !databases_.empty() && databases_[0].is_sharded;
  shards_ = is_sharded ? around_.shards() : nullptr;
  if (around_.limits) {
    CommandLimits limits = around_.limits();
    limits_ = RespLimits::Of(limits);
    limits.value_bytes = kLargestValueBytes;
    limits_.word_bytes_max = RespLimits::Of(limits).word_bytes_max;
  }
  RenewGrant();
  for (bool reads = is_continued; reads;) reads = ReadCommand(now);
  if (!is_continued || !MayRead()) GoOn(now);
}

// Keys may have been replaced, and the token may have ended.
void Conversation::RenewGrant() {
  if (!client_.grant || !around_.check) return;
  const Result<api::Grant> grant = around_.check(client_.token);
  client_.grant = grant ? std::optional(*grant) : std::nullopt;
}

void Conversation::GoOn(Moment now) {
  bool goes_on = true;
  while (goes_on) {
    goes_on = false;
    while (ReadCommand(now)) goes_on = true;
    while (BeginNext(now)) goes_on = true;
    while (ReplyInOrder(now)) goes_on = true;
  }
  client_.is_blocked = MayBeBlocked();
}

// The database of later commands depends on whether a transaction that selects one is run.
bool Conversation::MayRead() const {
  if (login_ && parser_.bytes() >= kBytesBehindALoginMax) return false;
  if (!calls_.empty() && calls_.back().queued && calls_.back().queued->selects) return false;
  const std::size_t held = replies_.size() + waiting_bytes_ + word_bytes_;
  return !ends_ && calls_.size() < kCallsMax && held < room_.share().ahead_bytes;
}

RespLimits Conversation::Limits() const {
  RespLimits limits = limits_;
  limits.is_for_strangers = IsStranger();
  return limits;
}

Call& Conversation::AddCall(Moment now) {
  Call& call = calls_.PushBack();
  call.number = first_call_ + calls_.size() - 1;
  call.now = now;
  call.received = now.monotonic;
  call.client = &client_;
  call.around = &around_;
  if (client_.resp != call.reply.resp()) call.reply = Reply(client_.resp);
  call.answer_bytes_max = room_.share().command_bytes_max;
  call.is_silent = client_.hearing != Hearing::kOn;
  if (client_.hearing == Hearing::kSkipsNext) client_.hearing = Hearing::kOn;
  return call;
}

bool Conversation::ReadCommand(Moment now) {
  if (login_ ? ends_ || !calls_.empty() : !MayRead()) return false;
  parser_.Use(Limits());
  std::optional<RespParser::Command> command = login_ ? std::exchange(login_, {}) : parser_.Next();
  const bool waits = command && !calls_.empty() && ChangesRights(*command);
  login_bytes_ = waits ? BytesOfWords(command->words) : 0;
  if (waits) {
    login_ = std::move(command);
    return false;
  }
  if (command) {
    Call& call = AddCall(now);
    parser_.Reuse(std::move(call.words));
    Admit(call, *command);
    return true;
  }
  if (parser_.error().empty()) return false;
  AddLastError(now, "ERR " + parser_.error());
  return true;
}

bool Conversation::ChangesRights(const RespParser::Command& parsed) const {
  if (!around_.check || parsed.words.empty()) return false;
  const RedisCommand* const command = FindCommand(parsed.words[0]);
  return command != nullptr && command->Has(kBeforeAuth) && !command->Has(kEndsConnection);
}

void Conversation::AddLastError(Moment now, ByteView error) {
  Call& call = AddCall(now);
  call.reply.Error(error);
  call.is_done = true;
  ends_ = true;
}

void Conversation::EndWith(Moment now, ByteView error) {
  GoOn(now);
  if (!MayRead() || login_) return;
  AddLastError(now, error);
  GoOn(now);
}

void Conversation::Admit(Call& call, RespParser::Command& command) {
  ++commands_;
  client_.last_command_at = call.now.monotonic;
  call.words = std::move(command.words);
  if (!call.words.empty()) call.command = FindCommand(call.words[0]);
  call.database_number = client_.database;
  call.follows_watch = multi_.is_watching();
  const std::string across = Route(call, DatabaseOf(call));
  std::string objection = ObjectionTo(call, command);
  if (objection.empty()) objection = across;
  if (objection.empty() && shards_) objection = RedirectionOf(call);
  if (!objection.empty()) {
    // A client may not look at this error, so its EXEC fails as after a WATCH without an answer.
    const bool watches = call.command != nullptr && call.command->multi_role == MultiRole::kWatch;
    if (watches && !IsStranger() && !multi_.queued_commands() &&
        SuitsArity(*call.command, call.words.size()))
      multi_.Admit(call);
    call.Fail(objection);
    multi_.Spoil();
    call.is_done = true;
    return ReportRejected(call);
  }
  if (RefuseWrite(call)) return ReportRejected(call);
  ReportReceived(call);
  client_.last_command = call.command->name;
  if (call.command->use == Use::kWrites) client_.NoteWriteTo(call.database);
  ForgetSpanningCursor(call);
  call.is_done = multi_.Admit(call);
  client_.queued_commands = multi_.queued_commands();
  if (call.division && call.queued) {
    const std::string why = Route(call, DatabaseOf(call));
    if (!why.empty()) call.Fail(why);
    call.is_done = !why.empty();
  }
  call.word_bytes = BytesOfWords(call.words) + (call.queued ? call.queued->bytes : 0);
  word_bytes_ += call.word_bytes;
  if (!call.is_done && UseOf(call) == Use::kConnection) return RunAtOnce(call);
  // A command that was queued is counted with its EXEC.
  if (call.reply.bytes().starts_with('-')) ReportEnded(call, {});
}

void Conversation::RunAtOnce(Call& call) {
  const auto time = [&] { return around_.activity ? around_.activity->Time() : Instant(); };
  const Instant began = time();
  call.command->run.start(call);
  ReportEnded(call, time() - began);
  call.is_done = true;
  ends_ |= call.command->Has(kEndsConnection) || client_.has_killed_itself;
  if (call.command->Has(kWhileSubscribed)) CountSubscriptions();
}

void Conversation::CountSubscriptions() {
  if (around_.subscriptions == nullptr || client_.subscriber == nullptr) return;
  const auto count = [&](Topic topic) {
    return around_.subscriptions->NamesOf(topic, *client_.subscriber).size();
  };
  client_.channels = count(Topic::kChannel);
  client_.patterns = count(Topic::kPattern);
  client_.shard_channels = count(Topic::kShard);
}

std::string Conversation::RedirectionOf(const Call& call) {
  if (client_.told_map) redirections_.OnTold(std::exchange(client_.told_map, {}));
  const std::optional<std::uint16_t> slot =
      client_.database == 0 ? SharedSlotOf(call) : std::nullopt;
  if (!slot) return {};
  const api::ClusterNode* const master = redirections_.Judge(call.now.monotonic, *slot, shards_);
  if (master == nullptr) return {};
  return "MOVED " + std::to_string(*slot) + ' ' + master->host + ':' + std::to_string(master->port);
}

bool Conversation::RefuseWrite(Call& call) {
  const bool writes = call.command->use == Use::kWrites || call.command->Has(kDeletesAllKeys);
  const ByteView why = writes && around_.why_read_only ? around_.why_read_only(client_) : "";
  if (why.empty()) return false;
  call.reply.Error("READONLY " + Bytes(why));
  call.is_done = ends_ = true;
  return true;
}

std::string Conversation::ObjectionTo(const Call& call, const RespParser::Command& parsed) const {
  if (parsed.is_too_large || HasTooLargeWord(call, parsed))
    return "ERR " + WhyTooLarge(parsed, around_.Limits(), limits_) + "; nothing was done";
  if (std::string why = ObjectionToWords(call.command, call.words); !why.empty()) return why;
  if (IsStranger() && !call.command->Has(kBeforeAuth)) return "NOAUTH Authentication required.";
  // Libraries tell a sentinel from a server by the beginning of this error.
  if (around_.is_sentinel && !call.command->Has(kAtSentinel)) {
    return "ERR unknown command '" + call.words[0] +
           "', because this is a sentinel port; SENTINEL GET-MASTER-ADDR-BY-NAME gives the Redis "
           "port";
  }
  if (client_.resp == Resp::k2 && !call.command->Has(kWhileSubscribed) && IsListening()) {
    return "ERR Can't execute '" + std::string(call.command->name) +
           "': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this "
           "context";
  }
  return ObjectionOfDatabase(call);
}

std::string Conversation::ObjectionOfDatabase(const Call& call) const {
  if (call.command->Has(kNeedsHome) && !call.database.is_home) {
    if (call.division) {
      return NeedsHomeError(*call.command) + "; this key is in namespace '" + call.database.space +
             "', which merges";
    }
    return NeedsHomeError(*call.command) +
           (around_.home_advice ? "; " + around_.home_advice() : "");
  }
  if (!why_loading_.empty() && NeedsLoadedRegion(*call.command) &&
      !(call.database.is_home && api::SparesHomes(why_loading_))) {
    return "LOADING " + why_loading_;
  }
  if (call.command->use != Use::kConnection && call.database.space.empty()) {
    return "ERR the topology has no namespace with policy lww for this database; name one there";
  }
  return ObjectionOfMerging(*call.command, call.words, call.database);
}

// No step is made until all that can begin are known, so that one of its slot may still join it.
bool Conversation::BeginNext(Moment now) {
  const std::size_t before = begun_;
  while (begun_ < calls_.size() && (HasBegun(calls_[begun_]) || Gather(calls_[begun_]))) ++begun_;
  for (Call* const leader : leaders_) Begin(now, *leader);
  leaders_.clear();
  return begun_ != before;
}

bool Conversation::Gather(Call& call) {
  if (running_.IsIdle()) running_moves_ = call.database.committed_moves;
  if (WaitsForOtherNamespace(call) || !TakeLanes(call)) return false;
  NoteBegun(call);
  if (call.database.is_home) GatherForHome(call);
  return true;
}

bool Conversation::TakeLanes(Call& call) {
  if (!call.database.is_home && !call.spans_namespaces && call.key_slots.empty())
    call.shared_slot = SharedSlotOf(call);
  const auto leads_slot = [&](const Call* leader) {
    return call.shared_slot && leader->shared_slot == call.shared_slot &&
           leader->database.space == call.database.space;
  };
  if (!leaders_.empty() && leads_slot(leaders_.back())) return Follow(*leaders_.back(), call);
  if (call.lanes.empty()) NoteLanes(call);
  if (!running_.Take(UseOf(call), call.lanes)) {
    const auto leader = std::ranges::find_if(leaders_, leads_slot);
    return leader != leaders_.end() && Follow(**leader, call);
  }
  leaders_.push_back(&call);
  return true;
}

// A step has one namespace, one protocol and the rights that its first command needs.
bool Conversation::MayShareStep(const Call& leader, const Call& call) const {
  return call.database.space == leader.database.space && call.reply.resp() == leader.reply.resp() &&
         (!around_.check || MayWrite(leader) || call.command->use == Use::kReads);
}

bool Conversation::Follow(Call& leader, Call& call) const {
  const std::size_t bytes = leader.follower_bytes + BytesOfWords(call.words);
  const bool fits = leader.followers.size() < kFollowersMax && bytes <= kFollowersBytesMax;
  if (!fits || !MayShareStep(leader, call)) return false;
  leader.follower_bytes = bytes;
  leader.followers.push_back(&call);
  return true;
}

// Calls that are done already, such as MULTI and what it has queued, do not part the others. Nor do
// those for other namespaces, except that no write passes a write.
void Conversation::GatherForHome(Call& call) {
  if (!JoinsHomeStep(call) || call.command->Has(kPublishes) || call.spans_namespaces) return;
  bool has_passed_write = false;
  for (std::size_t i = begun_ + 1; i < calls_.size(); ++i) {
    Call& next = calls_[i];
    if (HasBegun(next)) continue;
    if (RunsBeside(call, next)) {
      has_passed_write |= next.command->use == Use::kWrites;
      continue;
    }
    if (!MayShareStep(call, next) || !JoinsHomeStep(next)) return;
    if (has_passed_write && (next.queued || next.command->use != Use::kReads)) return;
    if (next.spans_namespaces || WaitsForOtherNamespace(next)) return;
    NoteBegun(next);
    call.followers.push_back(&next);
    next.is_gathered = true;
  }
}

Bytes Conversation::TakeReplies(std::size_t bytes_max) {
  Bytes bytes = replies_.Take(bytes_max);
  taken_bytes_ += bytes.size();
  return bytes;
}

std::vector<api::SettlePops> Conversation::TakeDelivered() {
  std::vector<api::SettlePops> pops;
  std::erase_if(owed_, [&](const auto& one) {
    if (one.first <= taken_bytes_) pops.push_back({one.second.number, true, one.second.shard});
    return one.first <= taken_bytes_;
  });
  return pops;
}

std::vector<api::SettlePops> Conversation::TakeUndelivered() {
  std::vector<api::SettlePops> pops;
  for (const auto& [end, owed] : std::exchange(owed_, {})) pops.push_back(owed);
  for (std::size_t place = 0; place < calls_.size(); ++place) {
    Call& call = calls_[place];
    if (call.owed.number != 0) pops.push_back(std::exchange(call.owed, {}));
  }
  return pops;
}

bool Conversation::MayWrite(const Call& call) const {
  const api::KeyCommand write = api::WriteCommand(api::Delete{{call.database.space, "key"}, {}});
  return client_.grant && api::ObjectionTo(*client_.grant, write).empty();
}

void Conversation::Begin(Moment now, Call& call) {
  call.now = now;
  call.timed_from = call.command->Has(kBlocks) ? kNever : now.monotonic;
  for (Call* const follower : call.followers) follower->timed_from = call.timed_from;
  if (IsRouteOutdated(now, call)) return RouteAgain(now, call);
  Dispatch(call);
  Advance(call);
}

bool Conversation::ReplyInOrder(Moment now) {
  if (begun_ == 0 || !calls_.front().is_done) return false;
  Call& call = calls_.front();
  if (call.was_run && call.command->use != Use::kConnection && around_.on_reply) {
    around_.on_reply(now.wall, now.monotonic - call.received, call.has_server_error);
  }
  ReportIfOverLimit(call, call.reply.bytes());
  if (!call.is_silent) call.reply.MoveTo(replies_);
  if (call.owed.number != 0) owed_.emplace_back(taken_bytes_ + replies_.size(), call.owed);
  word_bytes_ -= call.word_bytes;
  waiting_bytes_ -= std::exchange(call.answer_bytes, 0) + call.heard.size();
  if (!call.heard.empty()) replies_.Push(std::move(call.heard));
  calls_.PopFront();
  ++first_call_;
  --begun_;
  return true;
}

void Conversation::End(Call& call) {
  call.TakeWordsBack();
  AddEarlierResults(call);
  if (call.followers.empty() && call.set_aside.empty()) {
    Close(call);
    return running_.GiveBack(call.lanes);
  }
  if (!call.set_aside.empty()) call.followers = std::exchange(call.set_aside, {});
  std::vector<Call*> left;
  for (Call* const follower : std::exchange(call.followers, {})) {
    follower->now = call.now;
    follower->reply.bytes().empty() ? left.push_back(follower) : Close(*follower);
  }
  Close(call);
  if (left.empty()) return running_.GiveBack(call.lanes);
  // The first follower that has no reply inherits the lane, and the others.
  Call& next = *left.front();
  next.lanes = std::move(call.lanes);
  next.followers.assign(left.begin() + 1, left.end());
  next.goes_alone = true;
  Begin(call.now, next);
}

// What its reply takes is counted until it is written.
void Conversation::Close(Call& call) {
  ReportEnded(call, call.now.monotonic - std::min(call.timed_from, call.now.monotonic));
  ends_ |= client_.has_killed_itself;
  call.was_run = true;
  running_writes_ -= std::exchange(call.is_running_write, false) ? 1U : 0U;
  waiting_bytes_ -= call.answer_bytes;
  call.answer_bytes = call.reply.size();
  waiting_bytes_ += call.answer_bytes;
  call.then = nullptr;
  call.asked.clear();
  call.answers.clear();
  call.words.clear();
  call.queued = nullptr;
  word_bytes_ -= std::exchange(call.word_bytes, 0);
  call.is_done = true;
}

bool Conversation::IsListening() const {
  return around_.subscriptions != nullptr && client_.subscriber != nullptr &&
         around_.subscriptions->Has(*client_.subscriber);
}

bool Conversation::MayBeBlocked() const {
  return !calls_.empty() && !calls_.front().is_done && calls_.front().awaited != 0 &&
         calls_.front().command->Has(kBlocks);
}

// Libraries listen to a home's keyspace events without selecting its database.
bool Conversation::ListensEverywhere() const {
  static constexpr ByteView kOfEvents = "__key";
  if (!IsListening()) return false;
  if (client_.database < databases_.size() && databases_[client_.database].publishes_everywhere)
    return true;
  return std::ranges::any_of(std::array{Topic::kChannel, Topic::kPattern}, [&](Topic topic) {
    const Subscriptions::Names& names = around_.subscriptions->NamesOf(topic, *client_.subscriber);
    const auto first = names.lower_bound(kOfEvents);
    return first != names.end() && first->starts_with(kOfEvents);
  });
}

bool Conversation::ListensUnasked() {
  if (!around_.check || !IsFed()) return false;
  RenewGrant();
  if (client_.is_monitor) return !IsAdminOfAll(client_, around_);
  if (!client_.grant) return true;
  if (around_.is_sentinel) return false;
  const std::vector<Database> databases = around_.databases();
  const auto is_outdated = [&](const Audience& audience) {
    const auto selected = std::ranges::find(databases, audience.space, &Database::ChannelSpace);
    return audience.granted != SpacesOf(client_) ||
           (!audience.space.empty() && selected == databases.end());
  };
  return SeesNoData(client_) ||
         std::ranges::any_of(around_.subscriptions->AudiencesOf(*client_.subscriber), is_outdated);
}

void Conversation::Hear(const Heard& heard) {
  if (has_missed_ || client_.hearing == Hearing::kOff) return;
  Reply message(client_.resp);
  const bool by_pattern = heard.topic == Topic::kPattern;
  message.Push(by_pattern ? 4 : 3);
  message.Text(by_pattern ? "pmessage" : heard.topic == Topic::kShard ? "smessage" : "message");
  if (by_pattern) message.Text(heard.name);
  message.Text(heard.channel);
  message.Text(heard.payload);
  Feed(message.Take());
}

void Conversation::Overhear(Bytes lines) {
  if (has_missed_ || client_.hearing == Hearing::kOff) return;
  if (client_.is_monitor && IsAdminOfAll(client_, around_)) Feed(std::move(lines));
}

void Conversation::Feed(Bytes bytes) {
  const std::size_t unheard = replies_.size() + waiting_bytes_ + bytes.size();
  has_missed_ = unheard > kUnheardMax && unheard > 2 * around_.Limits().value_bytes;
  if (has_missed_) return;
  if (calls_.empty()) return replies_.Push(std::move(bytes));
  calls_.back().heard += bytes;
  waiting_bytes_ += bytes.size();
}

}  // namespace meridian::redis
