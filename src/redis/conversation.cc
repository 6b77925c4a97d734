#include "redis/conversation.h"

#include <algorithm>
#include <utility>

#include "api/perhaps_done.h"
#include "redis/text.h"

namespace meridian::redis {
namespace {

constexpr std::size_t kAnswersBytesMax = std::size_t{64} << 20;  // of one command

bool IsForStrangers(const RedisCommand& command) {
  return command.name == "auth" || command.name == "hello" || command.name == "quit" ||
         command.name == "reset";
}

// A client that speaks RESP2 could not tell the reply to anything else from a message.
bool IsForListeners(const RedisCommand& command) {
  return command.name.ends_with("subscribe") || command.name == "ping" || command.name == "quit" ||
         command.name == "reset";
}

// What a client reads after WATCH must not be older than what is watched.
Use UseOf(const Call& call) {
  if (!call.queued) return call.command->use;
  return call.command->name == "watch" ? Use::kAllKeys : call.queued->use();
}

// Of two databases, the same key is two.
std::vector<Bytes> KeysInSpace(const Call& call) {
  std::vector<Bytes> keys;
  for (const ByteView key : call.queued ? call.queued->Keys() : KeysOf(*call.command, call.words)) {
    keys.push_back(call.database.space + '/' + Bytes(key));
  }
  return keys;
}

bool CanChangeData(const api::KeyCommand& command) {
  const auto* const transact = api::WriteIn<api::Transact>(command);
  return transact != nullptr ? transact->writes : api::IsWrite(command);
}

// `is_read` is false when the node's answer was dropped, and `answer` stands in for it.
void NoteOutcome(Call& call, std::size_t place, bool is_read) {
  api::ClientAnswer& answer = call.answers[place];
  if (call.writes[place]) {
    answer.maybe |= !is_read;
    call.answers_may_have_written |= answer.maybe || answer.status == api::Status::kOk;
  } else if (std::exchange(answer.maybe, false)) {
    // Nodes treat a transaction that only reads as a write.
    answer.message = std::string(api::CauseIn(answer.message)) + "; try again";
  }
}

}  // namespace

Conversation::Conversation(const Surroundings& around, Client client, RespLimits limits)
    : around_(around), client_(std::move(client)), limits_(limits), parser_(limits) {}

void Conversation::Receive(Moment now, ByteView bytes) {
  if (!bytes.empty()) parser_.Append(bytes);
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
    goes_on = ReadCommand(now);
    goes_on = BeginNext(now) || goes_on;
    goes_on = ReplyInOrder() || goes_on;
  }
}

bool Conversation::MayRead() const {
  return !ends_ && calls_.size() < kCallsMax && replies_.size() + waiting_bytes_ < kRepliesMax;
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
  call.client = &client_;
  call.around = &around_;
  call.reply = Reply(client_.resp);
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
  Call& call = AddCall(now);
  call.reply.Error("ERR " + parser_.error());
  call.is_done = true;
  ends_ = true;
  return true;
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
  call.is_done = multi_.Admit(call);
  if (call.queued) waiting_bytes_ += call.queued->bytes;
  if (call.is_done || call.command->use != Use::kConnection) return;
  call.command->run(call);
  call.is_done = true;
  ends_ |= call.command->name == "quit";
}

std::string Conversation::ObjectionTo(const Call& call, bool is_too_large) const {
  if (is_too_large) {
    return "ERR a word has more than " + std::to_string(limits_.word_bytes_max) +
           " bytes, or all of them more than " + std::to_string(limits_.command_bytes_max) +
           "; nothing was done";
  }
  if (std::string why = ObjectionToWords(call.command, call.words); !why.empty()) return why;
  if (IsStranger() && !IsForStrangers(*call.command)) return "NOAUTH Authentication required.";
  if (client_.resp == Resp::k2 && !IsForListeners(*call.command) && IsListening()) {
    return "ERR Can't execute '" + std::string(call.command->name) +
           "': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this "
           "context";
  }
  if (call.command->use != Use::kConnection && call.database.space.empty()) {
    return "ERR the topology has no namespace with policy lww for this database; name one there";
  }
  return {};
}

bool Conversation::BeginNext(Moment now) {
  if (begun_ == calls_.size()) return false;
  Call& call = calls_[begun_];
  if (!call.is_done) {
    if (!running_.Take(UseOf(call), KeysInSpace(call))) return false;
    call.now = now;
    call.command->run(call);
    Advance(call);
  }
  ++begun_;
  return true;
}

bool Conversation::ReplyInOrder() {
  if (begun_ == 0 || !calls_.front().is_done) return false;
  Call& call = calls_.front();
  if (!call.is_silent) replies_ += call.reply.bytes();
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
  call.writes.assign(call.awaited, false);
  call.session = client_.session.text();
  for (std::size_t i = 0; i < call.asked.size(); ++i) {
    auto* const on_key = std::get_if<api::KeyCommand>(&call.asked[i]);
    if (on_key != nullptr) api::OnKeyOf(*on_key).options.session = call.session;
    call.writes[i] = on_key != nullptr && CanChangeData(*on_key);
    requests_.push_back({call.number, i, api::EncodeCommand(call.asked[i])});
    // A few bytes of EVALSHA may stand for a long script.
    if (on_key != nullptr && api::WriteIn<api::Transact>(*on_key) != nullptr)
      call.answer_bytes += requests_.back().command.size();
  }
  waiting_bytes_ += call.answer_bytes;
  call.asked.clear();
}

bool Conversation::MayAsk(Call& call) const {
  if (!around_.check) return true;
  for (const api::Command& command : call.asked) {
    const std::string why =
        client_.grant ? api::ObjectionTo(*client_.grant, command) : "the access token has ended";
    if (why.empty()) continue;
    call.FailWith({.status = api::Status::kForbidden, .message = why});
    return false;
  }
  return true;
}

// What its reply takes is counted until it is written.
void Conversation::End(Call& call) {
  running_.GiveBack(UseOf(call), KeysInSpace(call));
  waiting_bytes_ -= call.answer_bytes;
  call.answer_bytes = call.reply.bytes().size();
  waiting_bytes_ += call.answer_bytes;
  call.then = nullptr;
  call.asked.clear();
  call.answers.clear();
  call.words.clear();
  if (call.queued) waiting_bytes_ -= std::exchange(call.queued, nullptr)->bytes;
  call.is_done = true;
}

std::vector<Conversation::Request> Conversation::TakeRequests(std::size_t at_once) {
  std::vector<Request> requests;
  while (!requests_.empty() && asked_ < at_once) {
    requests.push_back(std::move(requests_.front()));
    requests_.pop_front();
    ++asked_;
  }
  return requests;
}

void Conversation::OnAnswer(Moment now, std::uint64_t number, std::size_t place, ByteView bytes) {
  --asked_;
  Call& call = calls_.at(number - first_call_);
  call.now = now;
  api::ClientAnswer& answer = call.answers.at(place);
  bool is_read = false;
  if (call.answer_bytes + bytes.size() > kAnswersBytesMax) {
    answer.status = api::Status::kTooLarge;
    answer.message = "what is asked for has more than 64 MiB: ask for less at once";
  } else if (Result<api::ClientAnswer> decoded = api::DecodeAnswer(bytes)) {
    answer = std::move(*decoded);
    is_read = true;
    client_.session.OnAnswer(call.session, answer.session);
    call.answer_bytes += bytes.size();
    waiting_bytes_ += bytes.size();
  } else {
    answer.status = api::Status::kUnavailable;
    answer.message = "the node's answer is damaged: " + decoded.error().message;
  }
  NoteOutcome(call, place, is_read);
  if (--call.awaited == 0) OnAllAnswered(call);
  GoOn(now);
}

void Conversation::OnAllAnswered(Call& call) {
  call.Resume();
  Advance(call);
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
