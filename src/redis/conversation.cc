#include "redis/conversation.h"

#include <algorithm>
#include <utility>

#include "api/admin_event.h"
#include "api/perhaps_done.h"
#include "api/program.h"
#include "base/cluster_slot.h"
#include "redis/jobs/dispatch.h"
#include "redis/server_facts.h"
#include "redis/text.h"

namespace meridian::redis {
namespace {

constexpr std::size_t kFollowersMax = 127;
constexpr std::size_t kFollowersBytesMax = std::size_t{256} << 10;
// Commands whose replies have more than this together get a step each, and so wait for the client.
constexpr std::size_t kSharedStepRoomMax = std::size_t{1} << 20;
constexpr std::size_t kStepsForOlderRelease = 1000;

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

// Within what a connection's commands keep their order: a slot, or all of a linearizable namespace.
std::vector<Bytes> LanesOf(const Call& call) {
  const Database& database = call.database;
  std::vector<Bytes> lanes;
  const auto add = [&](ByteView key) {
    if (database.is_linearizable && !lanes.empty()) return;
    lanes.push_back(database.space + '/');
    if (!database.is_linearizable) lanes.back() += std::to_string(SlotOf(key));
  };
  if (call.queued) {
    std::ranges::for_each(call.queued->Keys(), add);
  } else {
    ForEachKey(*call.command, call.words, add);
  }
  return lanes;
}

std::size_t BytesOfWords(const Call& call) {
  std::size_t bytes = 0;
  for (const Bytes& word : call.words) bytes += word.size();
  return bytes;
}

// `is_read` is false when the node's answer was dropped, and `answer` stands in for it.
void NoteOutcome(Call& call, std::size_t place, bool is_read) {
  api::ClientAnswer& answer = call.answers[place];
  if (call.pending[place].writes) {
    answer.maybe |= !is_read;
    call.answers_may_have_written |= answer.maybe || answer.status == api::Status::kOk;
  } else if (std::exchange(answer.maybe, false)) {
    // Nodes treat a transaction that only reads as a write.
    answer.message = std::string(api::CauseIn(answer.message)) + "; try again";
  }
}

api::Transact* StepIn(api::Command& command) {
  auto* const on_key = std::get_if<api::KeyCommand>(&command);
  auto* const write = on_key == nullptr ? nullptr : std::get_if<api::WriteCommand>(on_key);
  return std::get_if<api::Transact>(write);
}

// A few bytes of EVALSHA may stand for a long script.
std::size_t PayloadBytesOf(api::Command& command) {
  if (const api::Transact* const step = StepIn(command)) return step->ProgramBytes();
  if (const auto* const message = std::get_if<api::AdminCommand>(&command)) {
    const auto* const broadcast = std::get_if<api::Broadcast>(message);
    return broadcast == nullptr ? 0 : broadcast->body.size();
  }
  const auto* const on_key = std::get_if<api::KeyCommand>(&command);
  const auto* const put = on_key == nullptr ? nullptr : api::WriteIn<api::Put>(*on_key);
  return put == nullptr ? 0 : put->value.size();
}

}  // namespace

Conversation::Conversation(const Surroundings& around, Client client, RespLimits limits)
    : around_(around), client_(std::move(client)), limits_(limits), parser_(limits) {}

void Conversation::Receive(Moment now, ByteView bytes) {
  if (!bytes.empty()) parser_.Append(bytes);
  why_loading_ = around_.WhyLoading();
  databases_ = around_.databases();
  RenewGrant();
  GoOn(now);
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
}

bool Conversation::MayRead() const {
  const std::size_t held = replies_.size() + waiting_bytes_ + word_bytes_;
  return !ends_ && calls_.size() < kCallsMax && held < room_.share().ahead_bytes;
}

RespLimits Conversation::Limits() const {
  RespLimits limits = limits_;
  limits.is_for_strangers = IsStranger();
  return limits;
}

Call& Conversation::AddCall(Moment now) {
  Call& call = calls_.emplace_back();
  call.number = first_call_ + calls_.size() - 1;
  call.now = now;
  call.received = now.monotonic;
  call.client = &client_;
  call.around = &around_;
  call.reply = Reply(client_.resp);
  call.answer_bytes_max = room_.share().command_bytes_max;
  call.is_silent = client_.hearing != Hearing::kOn;
  if (client_.hearing == Hearing::kSkipsNext) client_.hearing = Hearing::kOn;
  return call;
}

bool Conversation::ReadCommand(Moment now) {
  if (!MayRead()) return false;
  parser_.Use(Limits());
  std::optional<RespParser::Command> command = parser_.Next();
  if (command) {
    Admit(AddCall(now), std::move(*command));
    return true;
  }
  if (parser_.error().empty()) return false;
  AddLastError(now, "ERR " + parser_.error());
  return true;
}

void Conversation::AddLastError(Moment now, ByteView error) {
  Call& call = AddCall(now);
  call.reply.Error(error);
  call.is_done = true;
  ends_ = true;
}

void Conversation::EndWith(Moment now, ByteView error) {
  GoOn(now);
  if (!MayRead()) return;
  AddLastError(now, error);
  GoOn(now);
}

void Conversation::Admit(Call& call, RespParser::Command command) {
  ++commands_;
  call.words = std::move(command.words);
  if (!call.words.empty()) call.command = FindCommand(call.words[0]);
  if (client_.database < databases_.size()) call.database = databases_[client_.database];
  if (const std::string objection = ObjectionTo(call, command.is_too_large); !objection.empty()) {
    call.reply.Error(objection);
    multi_.Spoil();
    call.is_done = true;
    return;
  }
  client_.last_command = call.command->name;
  if (call.command->use == Use::kWrites) client_.NoteWriteTo(call.database);
  call.is_done = multi_.Admit(call);
  call.word_bytes = BytesOfWords(call) + (call.queued ? call.queued->bytes : 0);
  word_bytes_ += call.word_bytes;
  if (call.is_done || UseOf(call) != Use::kConnection) return;
  call.command->run.start(call);
  call.is_done = true;
  ends_ |= call.command->Has(kEndsConnection);
}

std::string Conversation::ObjectionTo(const Call& call, bool is_too_large) const {
  if (is_too_large) {
    return "ERR a word has more than " + std::to_string(limits_.word_bytes_max) +
           " bytes, or all of them more than " + std::to_string(limits_.command_bytes_max) +
           "; nothing was done";
  }
  if (std::string why = ObjectionToWords(call.command, call.words); !why.empty()) return why;
  if (IsStranger() && !call.command->Has(kBeforeAuth)) return "NOAUTH Authentication required.";
  if (client_.resp == Resp::k2 && !call.command->Has(kWhileSubscribed) && IsListening()) {
    return "ERR Can't execute '" + std::string(call.command->name) +
           "': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this "
           "context";
  }
  if (!why_loading_.empty() && NeedsLoadedRegion(*call.command)) return "LOADING " + why_loading_;
  if (call.command->use != Use::kConnection && call.database.space.empty()) {
    return "ERR the topology has no namespace with policy lww for this database; name one there";
  }
  return {};
}

bool Conversation::BeginNext(Moment now) {
  if (begun_ == calls_.size()) return false;
  Call& call = calls_[begun_];
  if (!call.is_done) {
    if (call.lanes.empty()) call.lanes = LanesOf(call);
    if (!running_.Take(UseOf(call), call.lanes)) return false;
    GatherFollowers(call);
    begun_ += call.followers.size();
    Begin(now, call);
  }
  ++begun_;
  return true;
}

void Conversation::GatherFollowers(Call& call) {
  const std::optional<std::uint16_t> slot = SharedSlotOf(call);
  std::size_t bytes = 0;
  for (std::size_t i = begun_ + 1; slot && i < calls_.size(); ++i) {
    Call& next = calls_[i];
    bytes += BytesOfWords(next);
    const bool fits = call.followers.size() < kFollowersMax && bytes <= kFollowersBytesMax;
    // A step has one namespace, one protocol and the rights that its first command needs.
    const bool suits = !next.is_done && next.database.space == call.database.space &&
                       next.reply.resp() == call.reply.resp() &&
                       (!around_.check || MayWrite(call) || next.command->use == Use::kReads);
    if (!fits || !suits || SharedSlotOf(next) != slot) return;
    call.followers.push_back(&next);
  }
}

bool Conversation::MayWrite(const Call& call) const {
  const api::KeyCommand write = api::WriteCommand(api::Delete{{call.database.space, "key"}, {}});
  return client_.grant && api::ObjectionTo(*client_.grant, write).empty();
}

void Conversation::Begin(Moment now, Call& call) {
  call.now = now;
  Dispatch(call);
  Advance(call);
}

bool Conversation::ReplyInOrder(Moment now) {
  if (begun_ == 0 || !calls_.front().is_done) return false;
  Call& call = calls_.front();
  if (call.was_run && call.command->use != Use::kConnection && around_.on_reply) {
    around_.on_reply(now.wall, now.monotonic - call.received, call.has_server_error);
  }
  if (!call.is_silent && replies_.empty()) {
    replies_ = call.reply.Take();
  } else if (!call.is_silent) {
    replies_ += call.reply.bytes();
  }
  word_bytes_ -= call.word_bytes;
  replies_ += call.heard;
  waiting_bytes_ -= std::exchange(call.answer_bytes, 0) + call.heard.size();
  calls_.pop_front();
  ++first_call_;
  --begun_;
  return true;
}

void Conversation::Advance(Call& call) {
  while (call.asked.empty() && call.then) {
    call.answers.clear();
    call.answers_may_have_written = false;
    std::exchange(call.then, nullptr)(call);
  }
  if (call.asked.empty() || !MayAsk(call)) return End(call);
  waiting_bytes_ -= std::exchange(call.answer_bytes, 0);
  call.awaited = call.asked.size();
  call.answers.assign(call.awaited, {});
  call.answers_may_have_written = false;
  call.pending.assign(call.awaited, {});
  call.is_too_large = false;
  call.session = client_.session.text();
  for (std::size_t i = 0; i < call.asked.size(); ++i) {
    auto* const on_key = std::get_if<api::KeyCommand>(&call.asked[i]);
    if (on_key != nullptr) api::OnKeyOf(*on_key).options.session = call.session;
    call.pending[i].writes = on_key != nullptr && CanChangeData(*on_key);
    call.pending[i].reserved.request_bytes = PayloadBytesOf(call.asked[i]);
    call.request_bytes += call.pending[i].reserved.request_bytes;
    Queue({call.number, i});
  }
  word_bytes_ += call.request_bytes;
}

void Conversation::Queue(Place request) {
  if (requests_.empty() || requests_.back().call <= request.call)
    return requests_.push_back(request);
  requests_.insert(std::ranges::upper_bound(requests_, request.call, {}, &Place::call), request);
}

bool Conversation::MayAsk(Call& call) const {
  if (!around_.check) return true;
  for (const api::Command& command : call.asked) {
    const std::string why = client_.grant ? api::ObjectionTo(*client_.grant, command)
                                          : "the access token has expired or was revoked";
    if (why.empty()) continue;
    call.FailWith({.status = api::Status::kForbidden, .message = why});
    return false;
  }
  return true;
}

void Conversation::End(Call& call) {
  call.TakeWordsBack();
  std::vector<Call*> left;
  for (Call* const follower : std::exchange(call.followers, {})) {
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
  call.was_run = true;
  waiting_bytes_ -= call.answer_bytes;
  call.answer_bytes = call.reply.bytes().size();
  waiting_bytes_ += call.answer_bytes;
  call.then = nullptr;
  call.asked.clear();
  call.answers.clear();
  call.words.clear();
  call.queued = nullptr;
  word_bytes_ -= std::exchange(call.word_bytes, 0);
  call.is_done = true;
}

std::vector<Conversation::Request> Conversation::TakeRequests(std::size_t at_once) {
  std::vector<Request> requests;
  awaits_memory_ = false;
  while (!requests_.empty() && asked_ < at_once) {
    const auto [number, place] = requests_.front();
    Call& call = calls_[number - first_call_];
    Call::Pending& pending = call.pending[place];
    if (call.is_too_large && !pending.writes) {
      requests_.pop_front();
      Refuse(call, place, TooMuchAtOnce(call.answer_bytes_max));
      continue;
    }
    pending.reserved.room =
        std::max(pending.needed_room, room_.RoomForOneOf(requests_.size() + asked_));
    const bool is_oldest = number == first_call_;
    const ReplyRoom::Verdict verdict = room_.Reserve(
        pending.reserved, replies_.size() + (is_oldest ? 0 : waiting_bytes_), is_oldest);
    if (verdict == ReplyRoom::Verdict::kAwaitsOwn) break;
    // Commands that waited while they held memory could wait for each other.
    const bool is_refused = verdict == ReplyRoom::Verdict::kAwaitsOthers;
    awaits_memory_ = is_refused && call.answer_bytes <= ReplyRoom::kAlwaysGranted;
    if (awaits_memory_) break;
    requests_.pop_front();
    if (is_refused) {
      Refuse(call, place,
             {.status = api::Status::kOverloaded,
              .message = "the node has no memory for this reply; try again later"});
    } else {
      requests.push_back(Send(call, place));
    }
  }
  return requests;
}

Conversation::Request Conversation::Send(Call& call, std::size_t place) {
  ++asked_;
  Call::Pending& pending = call.pending[place];
  api::Command& asked = call.asked[place];
  api::Transact* const step = StepIn(asked);
  if (step != nullptr) {
    pending.has_room = steps_without_room_ == 0;
    steps_without_room_ -= pending.has_room ? 0 : 1;
    step->room = pending.has_room ? pending.reserved.room : 0;
  }
  if (api::ActionOf(asked)) {
    asked = api::WithCaller(api::CallerOf(client_.grant, client_.address), asked);
  }
  // Only a step may have to be sent again, and its copy shares the program.
  pending.exchange = api::ExchangeOf(step != nullptr ? api::Command(asked) : std::move(asked),
                                     pending.reserved.request_bytes);
  return {call.number, place, pending.exchange};
}

void Conversation::OnAnswer(Moment now, std::uint64_t number, std::size_t place, ByteView body) {
  --asked_;
  Call& call = calls_.at(number - first_call_);
  call.now = now;
  const std::shared_ptr<api::Exchange> exchange = std::move(call.pending.at(place).exchange);
  const std::size_t bytes = body.empty() ? api::SizeOf(exchange->answer) : body.size();
  room_.Release(call.pending[place].reserved, bytes);
  api::ClientAnswer& answer = call.answers.at(place);
  bool is_read = false;
  if (call.answer_bytes + bytes > call.answer_bytes_max) {
    answer = TooMuchAtOnce(call.answer_bytes_max);
    call.is_too_large = true;
  } else if (Result<api::ClientAnswer> decoded = api::TakeAnswer(*exchange, body)) {
    answer = std::move(*decoded);
    is_read = true;
    client_.session.OnAnswer(call.session, answer.session);
    if (call.pending[place].has_room && !Judge(call, place)) return Queue({number, place});
    call.answer_bytes += bytes;
    waiting_bytes_ += bytes;
  } else {
    answer = {.status = api::Status::kUnavailable,
              .message = "the node's answer is damaged: " + decoded.error().message};
  }
  NoteOutcome(call, place, is_read);
  OnAnswered(call);
}

bool Conversation::Judge(Call& call, std::size_t place) {
  api::ClientAnswer& answer = call.answers[place];
  if (api::HasEmptyResult(answer)) {
    steps_without_room_ = kStepsForOlderRelease;
    return false;
  }
  const std::optional<std::size_t> wanted = api::RoomWantedBy(answer);
  if (wanted.value_or(0) == 0) return true;
  const bool is_shared = !call.followers.empty() && !call.goes_alone;
  call.is_too_large |= call.answer_bytes + *wanted > call.answer_bytes_max;
  if (call.is_too_large || (is_shared && *wanted > kSharedStepRoomMax)) {
    answer = TooMuchAtOnce(call.answer_bytes_max);
    return true;
  }
  call.pending[place].needed_room = RoomFor(*wanted);
  return false;
}

void Conversation::Refuse(Call& call, std::size_t place, api::ClientAnswer refusal) {
  call.answers[place] = std::move(refusal);
  OnAnswered(call);
}

void Conversation::OnAnswered(Call& call) {
  const Moment now = call.now;
  if (--call.awaited == 0) {
    call.asked.clear();
    word_bytes_ -= std::exchange(call.request_bytes, 0);
    call.Resume();
    Advance(call);
  }
  GoOn(now);
}

bool Conversation::IsListening() const {
  return around_.subscriptions != nullptr && client_.subscriber != nullptr &&
         around_.subscriptions->Has(*client_.subscriber);
}

bool Conversation::ListensUnasked() {
  if (!around_.check || !IsListening()) return false;
  RenewGrant();
  return !client_.grant || IsForSomeSpaces(client_);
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
  has_missed_ = replies_.size() + waiting_bytes_ + message.bytes().size() > kUnheardMax;
  if (has_missed_) return;
  if (calls_.empty()) {
    replies_ += message.bytes();
  } else {
    calls_.back().heard += message.bytes();
    waiting_bytes_ += message.bytes().size();
  }
}

Bytes Conversation::TakeReplies() {
  return std::exchange(replies_, {});
}

}  // namespace meridian::redis
