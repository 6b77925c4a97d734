#include "api/home_program.h"

#include <gtest/gtest.h>

namespace meridian::api {
namespace {

TEST(HomeProgramTest, ANodeChangesTheNoteAndLeavesTheResult) {
  ClientAnswer answer = HomeAnswerOf(EncodeHomeResult({.units = {{{":1\r\n"}}}}), {.owed = 7});
  MarkWoken(answer);
  EXPECT_EQ(HomeNoteIn(answer).owed, 7U);
  EXPECT_TRUE(HomeNoteIn(answer).is_woken);
  EXPECT_EQ(HomeResultIn(answer).value().units.at(0).replies, std::vector<Bytes>{":1\r\n"});
  EXPECT_FALSE(RoomWantedBy(answer));
}

TEST(HomeProgramTest, AnAnswerThatWantsRoomHasNoResult) {
  const ClientAnswer answer = HomeAnswerOf(EncodeResult({.wanted_room = 9000}), {});
  EXPECT_EQ(RoomWantedBy(answer), 9000U);
  EXPECT_FALSE(HomeResultIn(answer));
}

TEST(HomeProgramTest, OnlyTheTicketOfAStepLeavesTheProcess) {
  Transact step = HomeStepOf("jobs", {}, true);
  EXPECT_TRUE(IsOnce(step));
  step.ticket = {NodeProcess({1}, {2}), 3, 4};
  const KeyCommand back = std::get<KeyCommand>(*DecodeCommand(EncodeKeyCommand(step)));
  EXPECT_EQ(WriteIn<Transact>(back)->home_use, HomeUse::kNone);
  EXPECT_EQ(WriteIn<Transact>(back)->ticket.lane, 3U);
  EXPECT_FALSE(IsOnce(back));
}

}  // namespace
}  // namespace meridian::api
