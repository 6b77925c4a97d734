// The part of Conversation that sends what its calls ask of the node, with room for each answer.

#include <algorithm>
#include <utility>

#include "api/admin_event.h"
#include "api/home_program.h"
#include "api/notices.h"
#include "api/perhaps_done.h"
#include "api/program.h"
#include "api/write_stall.h"
#include "base/check.h"
#include "redis/command_table.h"
#include "redis/conversation.h"
#include "redis/jobs/dispatch.h"

namespace meridian::redis {
namespace {

// Commands whose replies have more than this together get a step each, and so wait for the client.
constexpr std::size_t kSharedStepRoomMax = std::size_t{1} << 20;
// Writes to a home with larger answers would use up the room of those that share their request.
constexpr std::size_t kShareableAnswerBytesMax = 1024;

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

// A step that only reads is refused at once. A command that runs in parts would fail as a whole
// with any one of them, so those are repeated too.
bool MayBeRepeated(Call& call, std::size_t place) {
  if (call.pending[place].writes) return true;
  api::Command& asked = call.asked[place];
  return std::holds_alternative<api::KeyCommand>(asked) &&
         (call.command->use == Use::kWrites || StepIn(asked) == nullptr);
}

// A connection has one step at a home at a time, which may also block there.
bool UsesWindow(Call& call, std::size_t place) {
  return call.pending[place].writes && !call.database.is_home &&
         StepIn(call.asked[place]) != nullptr;
}

// Other calls lie between those of its step, so some of its replies cannot be written at once.
bool LeavesRepliesWaiting(const Call& call) {
  return !call.database.is_home && !call.goes_alone && !call.followers.empty() &&
         call.followers.back()->number != call.number + call.followers.size();
}

// A few bytes of EVALSHA may stand for a long script.
std::size_t PayloadBytesOf(api::Command& command) {
  if (const api::Transact* const step = StepIn(command)) return step->ProgramBytes();
  if (const api::Broadcast* const broadcast = api::BroadcastIn(command))
    return broadcast->body.size();
  const auto* const on_key = std::get_if<api::KeyCommand>(&command);
  const auto* const put = on_key == nullptr ? nullptr : api::WriteIn<api::Put>(*on_key);
  return put == nullptr ? 0 : put->value.size();
}

}  // namespace

void Conversation::Advance(Call& call) {
  while (call.asked.empty() || !MayAsk(call)) {
    if (!call.then) call.TakeWordsBack();
    const Call::Then next = std::exchange(call.then ? call.then : call.after, nullptr);
    if (!next) return Postpone(call) ? void() : End(call);
    call.answers.clear();
    call.answers_may_have_written = false;
    next(call);
  }
  waiting_bytes_ -= std::exchange(call.answer_bytes, 0);
  call.awaited = call.asked.size();
  call.answers.clear();
  call.answers.resize(call.awaited);
  call.answers_may_have_written = false;
  call.pending.clear();
  call.pending.resize(call.awaited);
  call.is_too_large = false;
  call.session = client_.session.text();
  for (std::size_t i = 0; i < call.asked.size(); ++i) {
    auto* const on_key = std::get_if<api::KeyCommand>(&call.asked[i]);
    if (on_key != nullptr && !call.session.empty())
      api::OnKeyOf(*on_key).options.session = call.session;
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
    // The jobs that broadcast judge by redis/channel_rights.h.
    if (client_.grant && api::BroadcastIn(command) != nullptr) continue;
    const std::string why = client_.grant ? api::ObjectionTo(*client_.grant, command)
                                          : "the access token has expired or was revoked";
    if (why.empty()) continue;
    call.FailWith({.status = api::Status::kForbidden, .message = why});
    return false;
  }
  return true;
}

std::optional<Conversation::Place> Conversation::SendNext(std::size_t at_once) {
  awaits_memory_ = false;
  while (!requests_.empty() && asked_ < at_once && backoff_.paused_until() == kNever) {
    const auto [number, place] = requests_.front();
    Call& call = calls_[number - first_call_];
    Call::Pending& pending = call.pending[place];
    if (call.is_too_large && !pending.writes) {
      requests_.pop_front();
      Refuse(call, place, TooMuchAtOnce(call.answer_bytes_max));
      continue;
    }
    if (!window_.IsOpen() && UsesWindow(call, place)) break;
    if (AwaitsEarlierCalls(call, call.asked[place])) break;
    pending.reserved.room =
        std::max({pending.needed_room, StepIn(call.asked[place]) == nullptr ? 0 : call.least_room,
                  room_.RoomForOneOf(requests_.size() + asked_)});
    const bool is_oldest = number == first_call_ && !LeavesRepliesWaiting(call);
    const ReplyRoom::Verdict verdict = room_.Reserve(
        pending.reserved, replies_.size() + (is_oldest ? 0 : waiting_bytes_), is_oldest);
    // The oldest command cannot wait for later ones, so it goes on without its followers.
    if (verdict != ReplyRoom::Verdict::kGranted && number == first_call_ && !is_oldest) {
      requests_.pop_front();
      Refuse(call, place, TooMuchAtOnce(call.answer_bytes_max));
      continue;
    }
    if (verdict == ReplyRoom::Verdict::kAwaitsOwn) break;
    // Commands that waited while they held memory could wait for each other.
    const bool is_refused = verdict == ReplyRoom::Verdict::kAwaitsOthers;
    awaits_memory_ = is_refused && call.answer_bytes <= ReplyRoom::kAlwaysGranted;
    if (awaits_memory_) break;
    if (is_refused && BeginAgain(call)) continue;
    requests_.pop_front();
    if (!is_refused) {
      Send(call, place);
      return Place{number, place};
    }
    Refuse(call, place,
           {.status = api::Status::kOverloaded,
            .message = "the node has no memory for this reply; try again later"});
  }
  return std::nullopt;
}

bool Conversation::BeginAgain(Call& call) {
  const auto is_step = [](api::Command& asked) { return StepIn(asked) != nullptr; };
  if (call.is_too_large || std::ranges::any_of(call.pending, &Call::Pending::writes) ||
      !std::ranges::all_of(call.asked, is_step)) {
    return false;
  }
  std::size_t all_rooms = 0;
  std::size_t largest = room_.RoomForOneOf(1);
  for (std::size_t place = 0; place < call.pending.size(); ++place) {
    Call::Pending& pending = call.pending[place];
    if (pending.answer_bytes != 0) {
      pending.needed_room = RoomFor(std::exchange(pending.answer_bytes, 0));
      call.answers[place] = {};
      ++call.awaited;
      Queue({call.number, place});
    }
    all_rooms += pending.needed_room != 0 ? pending.needed_room : room_.RoomForOneOf(1);
    largest = std::max(largest, pending.needed_room);
  }
  waiting_bytes_ -= std::exchange(call.answer_bytes, 0);
  room_.WantAtOnce(std::min(all_rooms, call.answer_bytes_max) + largest);
  return true;
}

void Conversation::Send(Call& call, std::size_t place) {
  ++asked_;
  Call::Pending& pending = call.pending[place];
  api::Command& asked = call.asked[place];
  api::Transact* const step = StepIn(asked);
  if (step != nullptr) {
    pending.has_room = true;
    step->room = pending.reserved.room;
    if (call.database.is_home && api::IsNearestRead(*step)) RequireLogEnd(call, *step);
    if (pending.needed_room != 0 || last_write_answer_bytes_ > kShareableAnswerBytesMax)
      step->is_shareable = false;
  }
  NameEarlierWrites(call, asked);
  if (UsesWindow(call, place)) {
    pending.sent_at = last_event_at_;
    window_.OnSent(pending.reserved.request_bytes);
  }
  if (api::ActionOf(asked)) {
    asked = api::WithCaller(api::CallerOf(client_.grant, client_.address), asked);
  }
}

Conversation::Request Conversation::RequestOf(Place sent) {
  Call& call = CallOf(sent.call);
  Call::Pending& pending = call.pending[sent.place];
  api::Command& asked = call.asked[sent.place];
  // These may have to be sent again. The copy of a step shares its program.
  const bool is_kept = StepIn(asked) != nullptr || MayBeRepeated(call, sent.place);
  const std::size_t bytes = pending.reserved.request_bytes;
  pending.exchange =
      is_kept ? api::ExchangeOf(asked, bytes) : api::ExchangeOf(std::move(asked), bytes);
  return {sent.call, sent.place, pending.exchange};
}

bool Conversation::ReadAnswer(Call& call, std::size_t place, ByteView body, std::size_t bytes) {
  api::ClientAnswer& answer = call.answers.at(place);
  if (call.answer_bytes + bytes > call.answer_bytes_max) {
    answer = TooMuchAtOnce(call.answer_bytes_max);
    call.is_too_large = true;
    return false;
  }
  if (body.empty()) return true;
  Result<api::ClientAnswer> decoded = api::DecodeAnswer(body);
  if (decoded) {
    answer = std::move(*decoded);
    return true;
  }
  answer = {.status = api::Status::kUnavailable,
            .message = "the node's answer is damaged: " + decoded.error().message};
  return false;
}

void Conversation::TakeAnswer(Moment now, Call& call, std::size_t place, ByteView body) {
  --asked_;
  last_event_at_ = now.monotonic;
  call.now = now;
  const std::uint64_t number = call.number;
  const api::ClientAnswer& left = call.answers[place];
  const std::size_t bytes = body.empty() ? api::SizeOf(left) : body.size();
  room_.Release(call.pending[place].reserved, bytes);
  if (call.pending[place].writes) last_write_answer_bytes_ = bytes;
  LeaveWindow(call.pending[place], body.empty() ? left.status : api::StatusIn(body));
  const bool is_read = ReadAnswer(call, place, body, bytes);
  if (is_read) {
    client_.session.OnAnswer(call.session, call.answers[place].session);
    if (call.database.is_home) NoteLogEnd(call, place);
  }
  if (is_read && (BacksOff(call, place) || (call.pending[place].has_room && !Judge(call, place)))) {
    call.answers[place] = {};
    Queue({number, place});
  } else {
    const std::size_t kept = is_read ? bytes : 0;
    call.pending[place].answer_bytes = kept;
    call.answer_bytes += kept;
    if (number == first_call_) room_.Draw(kept);
    waiting_bytes_ += kept;
    NoteOutcome(call, place, is_read);
    NoteForMessages(call, place);
    OnAnswered(call);
  }
}

void Conversation::NoteLogEnd(const Call& call, std::size_t place) {
  const auto known = log_ends_.find(call.database.placement);
  const bool is_unknown = known != log_ends_.end() && known->second.empty();
  if (!call.pending[place].writes && !is_unknown) return;
  api::HomeNote note = api::HomeNoteIn(call.answers[place]);
  if (note.home != RegionId{}) log_ends_[call.database.placement] = std::move(note.log_end);
}

void Conversation::RequireLogEnd(const Call& call, api::Transact& step) const {
  const auto known = log_ends_.find(call.database.placement);
  if (known == log_ends_.end()) return;
  step.ticket.needs = known->second;
  if (known->second.empty()) step.options.level = api::Level::kLocalQuorum;
}

void Conversation::LeaveWindow(Call::Pending& pending, api::Status status) {
  if (pending.sent_at == kNever) return;
  const Duration took = last_event_at_ - std::exchange(pending.sent_at, kNever);
  const std::size_t bytes = pending.reserved.request_bytes;
  api::HasFailed(status) ? window_.OnCongestion(bytes) : window_.OnDone(bytes, took);
}

bool Conversation::Judge(Call& call, std::size_t place) {
  api::ClientAnswer& answer = call.answers[place];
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

bool Conversation::BacksOff(Call& call, std::size_t place) {
  if (!MayBeRepeated(call, place)) return false;
  if (api::IsPassingOverload(call.answers[place])) {
    return backoff_.PauseAfterRefusal(call.now.monotonic);
  }
  if (call.pending[place].writes || call.command->use == Use::kWrites) backoff_.OnTaken();
  return false;
}

void Conversation::Refuse(Call& call, std::size_t place, api::ClientAnswer refusal) {
  const Moment now = call.now;
  call.answers[place] = std::move(refusal);
  OnAnswered(call);
  GoOn(now);
}

void Conversation::OnAnswered(Call& call) {
  if (--call.awaited != 0) return;
  if (call.number == first_call_) room_.WantAtOnce(0);
  call.asked.clear();
  word_bytes_ -= std::exchange(call.request_bytes, 0);
  call.Resume();
  Advance(call);
}

}  // namespace meridian::redis
