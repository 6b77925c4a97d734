#include "wan/shipping/held_questions.h"

#include "local/messages/each_quorum_messages.h"

namespace meridian::wan {
namespace {

constexpr Duration kHeldQuestionLife = std::chrono::seconds(3);
constexpr std::size_t kHeldQuestionsMax = 8192;

}  // namespace

void HeldQuestions::Ask(Moment now, ProcessId node, std::uint64_t id, HeldQuestion question,
                        bool keeps) {
  if (is_met_(question)) {
    kept_.erase({node, id});
    turn_.Send(node, local::Pack(local::HeldEverywhere{id}));
  } else if (keeps && (kept_.size() < kHeldQuestionsMax || kept_.contains({node, id}))) {
    kept_[{node, id}] = {std::move(question), now.monotonic + kHeldQuestionLife};
  }
}

void HeldQuestions::Answer(Moment now) {
  if (!std::exchange(has_changed_, false)) return;
  std::erase_if(kept_, [&](const auto& entry) {
    const auto& [node, id] = entry.first;
    if (!is_met_(entry.second.question)) return now.monotonic >= entry.second.until;
    turn_.Send(node, local::Pack(local::HeldEverywhere{id}));
    return true;
  });
}

}  // namespace meridian::wan
