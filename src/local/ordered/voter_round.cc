#include "local/ordered/voter_round.h"

#include <algorithm>
#include <span>

#include "base/check.h"

namespace meridian::local {
namespace {

constexpr Duration kHedgeAfter = std::chrono::milliseconds(20);
constexpr Duration kRepeatWithin = std::chrono::milliseconds(250);
// A large message takes longer to send and to store, and is costly to repeat.
constexpr std::size_t kBytesPerPatience = std::size_t{128} << 10;
// Behind many commands every answer is late, and asking again would only add to the peers' work.
constexpr Duration kPatiencePerCommand = std::chrono::microseconds(500);

}  // namespace

void VoterRound::Begin(Instant now, const Majorities& quorum, Bytes message, Audience audience,
                       std::size_t backlog) {
  const NodeId self{ring_.self().number};
  quorum_ = quorum;
  message_ = std::move(message);
  // The shortest beginning of the quick peers that makes a majority is asked.
  std::span<const NodeId> few;
  const auto is_quick = [&](NodeId node) {
    return node == self || std::ranges::find(few, node) != few.end();
  };
  while (few.size() < quick_peers_.size() && !quorum_.CanBeMet(is_quick)) {
    few = {quick_peers_.data(), few.size() + 1};
  }
  const bool asks_few = audience == Audience::kFew && quorum_.CanBeMet(is_quick);
  peers_asked_ = 0;
  declined_.clear();
  for (const NodeId node : quorum_.waiting()) {
    if (node == self || (asks_few && !is_quick(node))) continue;
    turn_.Send(ring_.Process(node), message_);
    ++peers_asked_;
  }
  const auto weight = static_cast<Duration::rep>(message_.size() / kBytesPerPatience);
  const Duration queueing =
      std::min(kPatiencePerCommand * static_cast<Duration::rep>(backlog), kRepeatWithin);
  patience_ = std::max(kHedgeAfter * ((asks_few ? 1 : 4) + weight), queueing);
  Postpone(now);
}

void VoterRound::Repeat(Instant now) {
  peers_asked_ = 0;
  for (const NodeId node : quorum_.waiting()) {
    if (node == NodeId{ring_.self().number}) continue;
    turn_.Send(ring_.Process(node), message_);
    ++peers_asked_;
    if (IsNeeded()) std::erase(quick_peers_, node);
  }
  patience_ = std::max(patience_, std::min(2 * patience_, kRepeatWithin));
  Postpone(now);
}

bool VoterRound::IsNeeded() const {
  return !quorum_.CanBeMet([&](NodeId node) { return node.value == ring_.self().number; });
}

bool VoterRound::HasQuickMajority(const Majorities& quorum) const {
  return quorum.CanBeMet([&](NodeId node) {
    return node.value == ring_.self().number || std::ranges::count(quick_peers_, node) != 0;
  });
}

bool VoterRound::RecordDecline(NodeId from) {
  MERIDIAN_CHECK(!quorum_.IsMet());
  declined_.insert(from);
  return declined_.size() == peers_asked_;
}

bool VoterRound::Record(NodeId from) {
  const NodeId self{ring_.self().number};
  if (std::ranges::count(quorum_.waiting(), from) == 0) return false;
  if (from != self && IsNeeded()) {
    std::erase(quick_peers_, from);
    quick_peers_.insert(quick_peers_.begin(), from);
  }
  quorum_.Record(from);
  if (!quorum_.IsMet()) return false;
  Bytes().swap(message_);  // An assignment would keep its memory.
  return true;
}

}  // namespace meridian::local
