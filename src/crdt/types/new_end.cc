#include "crdt/types/new_end.h"

#include <limits>

#include "crdt/types/header.h"
#include "crdt/types/lww_register.h"

namespace meridian::crdt {
namespace {

std::uint64_t Reach(std::uint64_t expires_ms) {
  return expires_ms == 0 ? std::numeric_limits<std::uint64_t>::max() : expires_ms;
}

}  // namespace

bool NewEnd::Follows(std::uint64_t end_ms) const {
  switch (rule) {
    case EndRule::kAlways: return true;
    case EndRule::kIfNone: return end_ms == 0;
    case EndRule::kIfSome: return end_ms != 0;
    case EndRule::kIfLater: return Reach(expires_ms) > Reach(end_ms);
    case EndRule::kIfEarlier: return Reach(expires_ms) < Reach(end_ms);
    case EndRule::kIfSooner: return end_ms != 0 && expires_ms < end_ms;
  }
  return false;
}

const Version* LastWriteIn(const Row& row, std::uint64_t now_ms) {
  const Version* const winner = LwwRegister::WinnerOf(row);
  return winner == nullptr || HasExpired(row, *winner, now_ms) ? nullptr : winner;
}

}  // namespace meridian::crdt
