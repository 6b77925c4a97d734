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

TEST(HomeProgramTest, TheirBytesAreAsTheyEverWere) {
  using namespace std::string_literals;
  EXPECT_EQ(Encode(HomeTicket{NodeProcess({1}, {2}), 3, 4, 5, 6, 7}), "\1\0\2\3\4\5\6\7"s);
  const Program program{
      HomeTask::kProbe, true, false, {{true, {{"x"}}, {"w"}, {9}}}, 7, {"s"}, 5, {"f"}};
  EXPECT_EQ(Encode(program), "\1\1\0\1\1\1\1\1x\1\1w\1\x09\7\1\1s\0\5\1\1f"s);
  const HomeResult result{{{{"r"}, {9}, true, {{"m", 0}}}}, HomeBlock{7, {"w"}, true}, {"n"}, {5}};
  EXPECT_EQ(EncodeHomeResult(result), "\1\1\1\1r\1\x09\1\1\1m\0\0\0\7\1\1w\1\1\1n\1\5"s);
  EXPECT_EQ(Encode(HomeNote{7, 5, true, {2}}), "\7\5\1\2");
}

TEST(HomeProgramTest, WhatNearestReadsHaveAddedComesLast) {
  using namespace std::string_literals;
  EXPECT_EQ(Encode(HomeTicket{NodeProcess({1}, {2}), 3, 4, 5, 6, 7, "p"}), "\1\0\2\3\4\5\6\7\1p"s);
  EXPECT_EQ(Encode(HomeNote{7, 5, true, {2}, "p"}), "\7\5\1\2\1p");
}

TEST(HomeProgramTest, AStepKnowsTheSizeOfItsProgramWithoutEncodingIt) {
  const Unit unit{true, {{"SET", "k", Bytes(300, 'v')}}, {"w"}, {900}};
  const Transact at_home = HomeStepOf(
      "jobs", {HomeTask::kUnits, true, false, {unit, unit}, 300, {"s"}, 500, {"f"}}, true);
  EXPECT_EQ(at_home.ProgramBytes(), at_home.EncodeCommands().size());
  Transact merged{{"last", "k"}};
  merged.Carry(at_home.commands, 1);
  EXPECT_EQ(merged.ProgramBytes(), merged.EncodeCommands().size());
  EXPECT_EQ(DecodeSlotProgram(merged.EncodeCommands()).value().unit.commands, unit.commands);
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
