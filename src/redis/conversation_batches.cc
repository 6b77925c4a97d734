// The part of Conversation that hands its requests to the node, and takes the answers back.
//
// A batch only points to its steps and to the places of their answers, so nothing is copied for it.
// Large steps travel alone, and so does any other request.

#include <algorithm>
#include <utility>

#include "base/check.h"
#include "redis/conversation.h"

namespace meridian::redis {
namespace {

// This bounds the programs of a batch, and again the room for its answers.
constexpr std::size_t kBatchBytesMax = std::size_t{2} << 20;
constexpr std::size_t kUsualBatchSteps = 256;
constexpr std::size_t kBatchedStepBytesMax = kBatchBytesMax / 16;

// Returns what the request takes of a batch, or nothing if it has to travel alone.
std::optional<std::size_t> BytesInBatchOf(Call& call, std::size_t place) {
  const api::Transact* const step = StepIn(call.asked[place]);
  if (step == nullptr || step->home_use != api::HomeUse::kNone || step->room == 0)
    return std::nullopt;
  const std::size_t bytes = std::max<std::size_t>(step->room, step->ProgramBytes());
  return bytes <= kBatchedStepBytesMax ? std::optional(bytes) : std::nullopt;
}

api::Step EntryOfStep(Call& call, std::size_t place) {
  return {&std::get<api::KeyCommand>(call.asked[place]), &call.answers[place],
          &call.pending[place].body};
}

Conversation::Batch EmptyBatch(std::size_t usual_steps, const CallQueue& calls) {
  Conversation::Batch batch{std::make_shared<api::Exchange>(), {}, calls.Keeper()};
  batch.exchange->steps.reserve(usual_steps);
  batch.places.reserve(usual_steps);
  return batch;
}

}  // namespace

Call& Conversation::CallOf(std::uint64_t number) const {
  MERIDIAN_CHECK(number - first_call_ < calls_.size());
  return calls_[number - first_call_];
}

std::vector<Conversation::Request> Conversation::TakeRequests(std::size_t at_once) {
  std::vector<Request> requests;
  while (const std::optional<Place> sent = SendNext(at_once)) requests.push_back(RequestOf(*sent));
  return requests;
}

std::vector<Conversation::Outgoing> Conversation::TakeBatches(std::size_t at_once) {
  std::vector<Outgoing> all;
  std::optional<std::size_t> open;  // This is the place of the last batch.
  std::size_t bytes = 0;
  while (const std::optional<Place> sent = SendNext(at_once)) {
    Call& call = CallOf(sent->call);
    const std::optional<std::size_t> own = BytesInBatchOf(call, sent->place);
    const bool has_room = open && bytes < kBatchBytesMax;
    if (!own || (!has_room && requests_.empty())) {
      all.emplace_back(RequestOf(*sent));
      continue;
    }
    if (!has_room) {
      open = all.size();
      bytes = 0;
      all.emplace_back(EmptyBatch(std::min(1 + requests_.size(), kUsualBatchSteps), calls_));
    }
    bytes += *own;
    auto& batch = std::get<Batch>(all[open.value()]);
    batch.exchange->command_bytes += call.pending[sent->place].reserved.request_bytes;
    batch.exchange->steps.push_back(EntryOfStep(call, sent->place));
    batch.places.push_back(*sent);
  }
  const Batch* const last = open ? &std::get<Batch>(all[*open]) : nullptr;
  if (last != nullptr && last->places.size() == 1) all[open.value()] = RequestOf(last->places[0]);
  return all;
}

void Conversation::OnAnswer(Moment now, std::uint64_t number, std::size_t place, ByteView body) {
  Call& call = CallOf(number);
  const std::shared_ptr<api::Exchange> exchange = std::move(call.pending.at(place).exchange);
  if (body.empty()) call.answers[place] = std::move(exchange->answer);
  call.answering_shard = exchange->shard.value_or(0);
  TakeAnswer(now, call, place, body);
  GoOn(now);
}

void Conversation::OnAnswer(Moment now, const Batch& batch, ByteView body) {
  for (const auto [number, place] : batch.places) {
    Call& call = CallOf(number);
    const Bytes own = std::exchange(call.pending[place].body, {});
    TakeAnswer(now, call, place, body.empty() ? ByteView(own) : body);
  }
  GoOn(now);
}

}  // namespace meridian::redis
