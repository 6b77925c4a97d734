#include "types/field_timers.h"

#include <gtest/gtest.h>

namespace meridian::types {
namespace {

constexpr crdt::Stamp AtMs(std::uint64_t ms) {
  return {ms << 16};
}

// The timer is given at 20, to the value of this era, and ends at 100.
crdt::Row TimedField(crdt::Stamp era, std::optional<crdt::Stamp> value) {
  const crdt::Header header{{}, {{20, era, 100, AtMs(20)}}};
  crdt::Row row{{}, {{{}, AtMs(20), Encode(header), 0, {}, true}}};
  if (value) row.versions.push_back({{}, *value, "5"});
  return row;
}

TEST(FieldTimersTest, ATimerEndsTheIncrementsBeforeItsDeadline) {
  const FieldTimers timers(TimedField({}, std::nullopt));
  EXPECT_EQ(timers.DeadlineOf(AtMs(99), {}), 100U);
  EXPECT_EQ(timers.DeadlineOf(AtMs(101), {}), crdt::kNoDeadline);
  EXPECT_EQ(timers.DeadlineOf(AtMs(101), {.began_ms = 99}), 100U);
  EXPECT_EQ(timers.DeadlineOf(AtMs(101), {.began_ms = 100}), crdt::kNoDeadline);
  EXPECT_EQ(timers.TtlMsAt(70), 30U);
  EXPECT_FALSE(timers.HasAnyPassed(99));
  EXPECT_TRUE(timers.HasAnyPassed(100));
}

TEST(FieldTimersTest, ALaterValueIsFreeOfThem) {
  EXPECT_FALSE(FieldTimers(TimedField(AtMs(10), AtMs(10))).empty());
  EXPECT_TRUE(FieldTimers(TimedField(AtMs(10), AtMs(15))).empty());
}

}  // namespace
}  // namespace meridian::types
