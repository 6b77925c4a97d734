#include "redis/reply_room.h"

#include <algorithm>
#include <utility>

namespace meridian::redis {
namespace {

// Few requests share so many times the least room, which is within what is always granted.
constexpr std::size_t kRoomsOfFew = 48;
// A large answer is forgotten by this part with each further one.
constexpr std::size_t kForgottenPart = 8;

std::size_t LargeBytesOf(const Reservation& reservation) {
  return reservation.request_bytes > ReplyRoom::kSmallRequest ? reservation.request_bytes : 0;
}

}  // namespace

std::size_t ReplyRoom::RoomForOneOf(std::size_t requests) const {
  const std::size_t least = share_.least_room;
  return std::max({std::size_t{1}, least, kRoomsOfFew * least / requests, RoomFor(expected_)});
}

ReplyRoom::Verdict ReplyRoom::Reserve(const Reservation& wanted, std::size_t unsent,
                                      bool is_oldest) {
  const std::size_t held = share_.unwritten_bytes + unsent + rooms_;
  const bool goes_alone = is_oldest && rooms_ == 0;
  if (held + (goes_alone ? 0 : wanted.room) >= share_.ahead_bytes) return Verdict::kAwaitsOwn;
  if (wanted_ > share_.free_bytes) return goes_alone ? Verdict::kAwaitsOthers : Verdict::kAwaitsOwn;
  share_.free_bytes -= wanted_;
  kept_ += std::exchange(wanted_, 0);
  const bool is_paid = held + wanted.room <= kAlwaysGranted || rooms_ + wanted.room <= kept_;
  const std::size_t counted = is_paid ? 0 : wanted.room;
  const std::size_t large = LargeBytesOf(wanted);
  if (counted > share_.free_bytes || (large != 0 && share_.sendable_bytes == 0)) {
    return goes_alone ? Verdict::kAwaitsOthers : Verdict::kAwaitsOwn;
  }
  share_.free_bytes -= counted;
  share_.sendable_bytes -= std::min(share_.sendable_bytes, large);
  rooms_ += wanted.room;
  large_requests_ += large;
  return Verdict::kGranted;
}

void ReplyRoom::Release(const Reservation& reservation, std::size_t answer_bytes) {
  rooms_ -= reservation.room;
  large_requests_ -= LargeBytesOf(reservation);
  expected_ = std::max(answer_bytes, expected_ - expected_ / kForgottenPart);
}

}  // namespace meridian::redis
