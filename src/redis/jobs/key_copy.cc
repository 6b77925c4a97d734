#include "redis/jobs/key_copy.h"

#include <algorithm>

namespace meridian::redis {

void KeyCopy::AddWrite(resp::CommandWords words) {
  for (const Bytes& word : std::span(words).subspan(1)) gathered_bytes_ += word.size();
  writes_.push_back(std::move(words));
}

void KeyCopy::AddDeadline(std::int64_t deadline_ms) {
  if (deadline_ms > 0) AddWrite({"pexpireat", key_, std::to_string(deadline_ms)});
}

// EXISTS finds out whether a cache has evicted the first part of the key.
KeyCopy::Round KeyCopy::Next() {
  Round round = gathered_bytes_ <= job_.page_bytes ? NextReads() : Round{};
  is_writing_ = round.commands.empty();
  if (!is_writing_ || writes_.empty()) return round;
  if (is_in_target_) writes_.insert(writes_.begin(), {"exists", key_});
  written_bytes_ += std::exchange(gathered_bytes_, 0);
  return {.commands = std::exchange(writes_, {}), .is_of_target = true};
}

std::string KeyCopy::Take(ReplyViews replies) {
  if (!is_writing_) return TakeReads(replies);
  for (const ReplyView& reply : replies) {
    if (reply.IsError()) return std::string(reply.text);
    const auto queued = std::ranges::find_if(reply.elements, &ReplyView::IsError);
    if (queued != reply.elements.end()) return std::string(queued->text);
  }
  if (std::exchange(is_in_target_, true) && replies[0].Integer() == 0)
    return "a key has left its target before it was whole";
  return {};
}

}  // namespace meridian::redis
