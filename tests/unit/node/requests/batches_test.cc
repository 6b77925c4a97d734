#include "node/requests/batches.h"

#include <gtest/gtest.h>

#include "api/answer.h"

namespace meridian::node {
namespace {

std::vector<std::size_t> PlacesThatBegin(Batches& batches) {
  std::vector<std::size_t> places;
  while (const auto next = batches.TakeNext()) places.push_back(next->place);
  return places;
}

// Returns how many reads ran at once in each round, when each has an answer of this size.
std::vector<std::size_t> RoundsOfReads(std::size_t reads, std::size_t answer_bytes) {
  Batches batches;
  batches.Begin(7, {1}, reads);
  for (std::size_t i = 0; i < reads; ++i) batches.Queue({7, i, api::Get{{"default", "key"}}});
  std::vector<std::size_t> rounds;
  std::size_t begun = 0;
  for (auto places = PlacesThatBegin(batches); !places.empty(); places = PlacesThatBegin(batches)) {
    rounds.push_back(places.size());
    for (const std::size_t place : places) {
      EXPECT_EQ(place, begun++);
      EXPECT_EQ(batches.Add(7, place, Bytes(answer_bytes, 'x'), {}).has_value(), begun == reads);
    }
  }
  return rounds;
}

TEST(BatchesTest, SmallReadsTakeFewRoundsAndLargeOnesBeginFewAtATime) {
  EXPECT_EQ(RoundsOfReads(1000, 100), (std::vector<std::size_t>{8, 64, 512, 416}));
  EXPECT_EQ(RoundsOfReads(20, 1 << 20), (std::vector<std::size_t>{8, 4, 4, 4}));
}

TEST(BatchesTest, AllBatchesTogetherHoldNoMoreThanTheLimit) {
  Batches batches(3 << 20);
  const Bytes large(2 << 20, 'x');
  const auto first_of = [](const auto& ended) {
    return api::DecodeAnswer(ended.value().answer)->values.at(0);
  };
  batches.Begin(7, {1}, 2);
  batches.Add(7, 0, large, {});
  batches.Begin(8, {2}, 1);
  EXPECT_EQ(api::StatusIn(first_of(batches.Add(8, 0, large, {}))), api::Status::kOverloaded);
  batches.Add(7, 1, "small", {});
  batches.Begin(9, {3}, 1);
  EXPECT_EQ(first_of(batches.Add(9, 0, large, {})).size(), large.size());
}

TEST(BatchesTest, EndsWithTheLastAnswerAndInTheirOrder) {
  Batches batches;
  batches.Begin(7, {1}, 3);
  EXPECT_FALSE(batches.Add(7, 1, "one", {4}));
  EXPECT_FALSE(batches.Add(7, 0, "zero", {9}));
  const auto ended = batches.Add(7, 2, "two", {});
  ASSERT_TRUE(ended);
  EXPECT_EQ(ended->tag, RequestTag{1});
  EXPECT_EQ(ended->after, BatchId{9}) << "nothing is shown before it is durable";
  EXPECT_EQ(api::DecodeAnswer(ended->answer)->values, (std::vector<Bytes>{"zero", "one", "two"}));
}

TEST(BatchesTest, WhatWouldBeTooMuchIsToComeAlone) {
  Batches batches;
  batches.Begin(7, {1}, 3);
  batches.Add(7, 0, Bytes(10 << 20, 'x'), {});
  batches.Add(7, 1, Bytes(10 << 20, 'y'), {});
  const auto ended = batches.Add(7, 2, "small", {});
  ASSERT_TRUE(ended);
  const auto whole = api::DecodeAnswer(ended->answer);
  EXPECT_EQ(whole->values[0].size(), 10U << 20);
  EXPECT_EQ(api::StatusIn(whole->values[1]), api::Status::kTooLarge);
  EXPECT_EQ(whole->values[2], "small");
}

TEST(BatchesTest, AWriteWhoseAnswerDoesNotFitIsNotReportedAsUndone) {
  Batches batches;
  batches.Begin(7, {1}, 4);
  batches.Queue({7, 1, api::Put{{"default", "a"}, "value"}});
  batches.Queue({7, 2, api::Put{{"default", "b"}, "value"}});
  EXPECT_EQ(PlacesThatBegin(batches).size(), 2U);
  const std::vector<Bytes> large = {Bytes(10 << 20, 'x')};
  batches.Add(7, 0, api::EncodeAnswer({.values = large}), {});
  batches.Add(7, 1, api::EncodeAnswer({.values = large}), {});
  batches.Add(7, 2, api::EncodeAnswer({api::Status::kPreconditionFailed, large}), {});
  const auto ended = batches.Add(7, 3, api::EncodeAnswer({.values = large}), {});
  ASSERT_TRUE(ended);
  const auto whole = api::DecodeAnswer(ended->answer);
  for (std::size_t place = 1; place <= 3; ++place) {
    EXPECT_EQ(api::StatusIn(whole->values[place]), api::Status::kTooLarge);
    EXPECT_EQ(api::DecodeAnswer(whole->values[place])->maybe, place == 1);
  }
}

}  // namespace
}  // namespace meridian::node
