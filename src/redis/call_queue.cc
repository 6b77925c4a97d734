#include "redis/call_queue.h"

#include <utility>

namespace meridian::redis {

struct SpareCalls {
  std::vector<std::unique_ptr<Call>> calls;
};

namespace {

constexpr std::size_t kSpareCallsMax = 256;
constexpr std::size_t kKeptWordsMax = 16;

std::vector<std::unique_ptr<Call>>& SpareCallsOf(const Surroundings& around) {
  if (!around.spare_calls) around.spare_calls = std::make_shared<SpareCalls>();
  return around.spare_calls->calls;
}

template <class Item>
std::vector<Item> EmptiedIfSmall(std::vector<Item>& items, std::size_t capacity_max) {
  if (items.capacity() > capacity_max) return {};
  items.clear();
  return std::move(items);
}

void Renew(Call& call) {
  auto words = EmptiedIfSmall(call.words, kKeptWordsMax);
  auto lanes = EmptiedIfSmall(call.lanes, kKeptWordsMax);
  auto key_slots = EmptiedIfSmall(call.key_slots, kKeptWordsMax);
  auto asked = EmptiedIfSmall(call.asked, 1);
  auto answers = EmptiedIfSmall(call.answers, 1);
  auto pending = EmptiedIfSmall(call.pending, 1);
  auto program = std::move(call.spare_program);
  std::destroy_at(&call);
  std::uninitialized_default_construct_n(&call, 1);
  call.words.swap(words);
  call.lanes.swap(lanes);
  call.key_slots.swap(key_slots);
  call.asked.swap(asked);
  call.answers.swap(answers);
  call.pending.swap(pending);
  call.spare_program.swap(program);
}

}  // namespace

CallQueue::CallQueue(const Surroundings& around) : spare_(SpareCallsOf(around)) {}

CallQueue::~CallQueue() {
  for (std::unique_ptr<Call>& call : calls_) {
    call->then = call->after = nullptr;
    if (call->awaited == 0) call.reset();
  }
}

Call& CallQueue::PushBack() {
  ++size_;
  if (spare_.empty()) return *calls_.emplace_back(std::make_unique<Call>());
  calls_.push_back(std::move(spare_.back()));
  spare_.pop_back();
  return *calls_.back();
}

void CallQueue::PopFront() {
  if (spare_.size() < kSpareCallsMax) {
    Renew(front());
    spare_.push_back(std::move(calls_.front()));
  }
  calls_.pop_front();
  --size_;
}

}  // namespace meridian::redis
