#include "node/standbys/early_answers.h"

#include <utility>

namespace meridian::node {
namespace {

// By then the client's node has the home's own answer, or asks again.
constexpr Duration kEarlyAnswerWaitsFor = std::chrono::seconds(1);
constexpr std::size_t kEarlyAnswersBytesMax = std::size_t{4} << 20;

}  // namespace

void EarlyAnswers::Add(Instant now, local::HomeAnswer answer) {
  const Result<homelog::Position> awaits = Decode<homelog::Position>(answer.hold.position);
  if (!awaits || bytes_ >= kEarlyAnswersBytesMax) return;
  answer.hold = {};
  bytes_ += sizeof(Waiting) + answer.answer.size();
  waiting_.push_back({std::move(answer), *awaits, now + kEarlyAnswerWaitsFor});
}

void EarlyAnswers::Release(Instant now, const homelog::Memory& memory,
                           std::vector<local::HomeAnswer>& due) {
  for (; !waiting_.empty(); waiting_.pop_front()) {
    Waiting& first = waiting_.front();
    const bool is_committed = memory.KnowsCommitted(first.awaits);
    if (!is_committed && now < first.until && first.awaits.term >= memory.state.promised) return;
    bytes_ -= sizeof(Waiting) + first.answer.answer.size();
    if (is_committed) due.push_back(std::move(first.answer));
  }
}

}  // namespace meridian::node
