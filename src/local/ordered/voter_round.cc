#include "local/ordered/voter_round.h"

#include <algorithm>

namespace meridian::local {
namespace {

constexpr Duration kHedgeAfter = std::chrono::milliseconds(20);
constexpr Duration kRepeatWithin = std::chrono::milliseconds(250);
// A large message takes longer to send and to store, and is costly to repeat.
constexpr std::size_t kBytesPerPatience = std::size_t{128} << 10;

}  // namespace

void VoterRound::Begin(Instant now, const Majorities& quorum, Bytes message, Audience audience) {
  const NodeId self{ring_.self().number};
  quorum_ = quorum;
  message_ = std::move(message);
  answered_.clear();
  const auto is_quick = [&](NodeId node) {
    return node == self || std::ranges::count(quickest_, node) != 0;
  };
  const bool asks_few = audience == Audience::kFew && quorum_.CanBeMet(is_quick);
  for (const NodeId node : quorum_.waiting()) {
    if (node != self && (!asks_few || is_quick(node))) turn_.Send(ring_.Process(node), message_);
  }
  const auto weight = static_cast<Duration::rep>(message_.size() / kBytesPerPatience);
  patience_ = kHedgeAfter * ((asks_few ? 1 : 4) + weight);
  Postpone(now);
}

void VoterRound::Repeat(Instant now) {
  for (const NodeId node : quorum_.waiting()) {
    if (node != NodeId{ring_.self().number}) turn_.Send(ring_.Process(node), message_);
  }
  patience_ = std::max(patience_, std::min(2 * patience_, kRepeatWithin));
  Postpone(now);
}

bool VoterRound::Record(NodeId from) {
  const NodeId self{ring_.self().number};
  if (std::ranges::count(quorum_.waiting(), from) == 0) return false;
  // Peers that answer while only this node's own sync is awaited need not be asked next time.
  const bool is_needed = !quorum_.CanBeMet([&](NodeId node) { return node == self; });
  if (from != self && is_needed) answered_.push_back(from);
  quorum_.Record(from);
  if (!quorum_.IsMet()) return false;
  quickest_ = answered_;
  Bytes().swap(message_);  // An assignment would keep its memory.
  return true;
}

}  // namespace meridian::local
