#include "types/field_timers.h"

#include <algorithm>

#include "crdt/types/lww_register.h"

namespace meridian::types {

FieldTimers::FieldTimers(const crdt::Row& visible) {
  header_.timers = crdt::TimersOf(visible).timers;
  if (const crdt::Version* const value = crdt::LwwRegister::WinnerOf(visible)) era_ = value->stamp;
  for (const crdt::Timer& timer : header_.timers) era_ = std::max(era_, timer.era);
  std::erase_if(header_.timers, [&](const crdt::Timer& timer) { return timer.era < era_; });
}

bool FieldTimers::HasAnyPassed(std::uint64_t now_ms) const {
  return std::ranges::any_of(header_.timers,
                             [&](const crdt::Timer& timer) { return timer.deadline_ms <= now_ms; });
}

std::uint64_t FieldTimers::TtlMsAt(std::uint64_t now_ms) const {
  const std::uint64_t deadline_ms = DeadlineOf({now_ms << 16}, {});
  return deadline_ms == crdt::kNoDeadline || deadline_ms < now_ms ? 0 : deadline_ms - now_ms;
}

}  // namespace meridian::types
