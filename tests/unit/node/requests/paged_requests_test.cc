#include "node/requests/paged_requests.h"

#include <gmock/gmock.h>

#include "support/lone_node.h"

namespace meridian::node {
namespace {

using testing::ElementsAre;

class PagedRequestsTest : public testing::Test {
 protected:
  static api::OnKey On(const Bytes& element = {}) { return {"fast", "key", {}, element}; }

  api::ClientAnswer Run(const api::KeyCommand& command) {
    paged_.Start(local::At(0), 1, lone_.Ask(command), Instant(std::chrono::seconds(1)));
    std::vector<EndedRequest> ended;
    for (int round = 0; round < 100 && ended.empty(); ++round) {
      for (const local::Outcome& outcome : lone_.coordinator.TakeOutcomes(local::At(0))) {
        EXPECT_TRUE(paged_.OnWritten(local::At(0), outcome));
      }
      paged_.ReadSums(local::At(0));
      for (local::RangeOutcome& range : lone_.coordinator.TakeRanges()) {
        paged_.OnRange(local::At(0), std::move(range));
      }
      ended = paged_.TakeEnded();
    }
    lone_.node.Sync();
    EXPECT_EQ(ended.size(), 1U);
    return ended.at(0).answer;
  }
  std::vector<Bytes> Names(api::List list) {
    std::vector<Bytes> names;
    const auto answer = Run(api::KeyCommand(api::ReadCommand(std::move(list))));
    const auto page = Decode<api::ElementPage>(answer.values.at(0));
    for (const auto& element : page->elements) names.push_back(element.name);
    return names;
  }

  LoneNode lone_;
  PagedRequests paged_{lone_.node.ring, lone_.coordinator, lone_.signer, lone_.tickets};
};

TEST_F(PagedRequestsTest, ARangeOfFieldsHasItsFirstAndNotItsEnd) {
  for (const char* const field : {"a", "b", "c", "d"}) {
    lone_.Put("key", api::FieldElement(field), "value");
  }
  lone_.Put("key", api::MemberElement("b"));
  const api::List range{On(), api::Kind::kMap, "b", "d"};
  EXPECT_THAT(Names(range), ElementsAre("b", "c"));
  api::List back = range;
  back.reverse = true;
  EXPECT_THAT(Names(back), ElementsAre("c", "b"));
}

TEST_F(PagedRequestsTest, ASmallPageGoesPastMuchThatWasDeleted) {
  for (char name = 'a'; name <= 'z'; ++name) {
    lone_.Put("key", api::MemberElement(Bytes(1, name)));
  }
  api::Clear clear{On(), api::Kind::kSet};
  clear.limit = 25;
  Run(api::WriteCommand(clear));
  api::List list{On()};
  list.limit = 1;
  EXPECT_THAT(Names(list), ElementsAre("z"));
}

TEST_F(PagedRequestsTest, ADeletedFieldIsToldOfWithItsContextWhenItAloneIsAskedFor) {
  lone_.Put("key", api::FieldElement("a"), "value");
  Run(api::WriteCommand(api::Clear{On(api::FieldElement("a")), api::Kind::kMap}));
  EXPECT_THAT(Names({On(), api::Kind::kMap}), ElementsAre());
  const api::List one{On(), api::Kind::kMap, "a", Bytes("a\0", 2)};
  const auto answer = Run(api::KeyCommand(api::ReadCommand(one)));
  const auto page = Decode<api::ElementPage>(answer.values.at(0));
  ASSERT_EQ(page->elements.size(), 1U);
  EXPECT_TRUE(page->elements[0].values.empty());
  EXPECT_FALSE(page->elements[0].context.empty());
  EXPECT_THAT(Names({On(), api::Kind::kMap, "b", Bytes("b\0", 2)}), ElementsAre());
}

TEST_F(PagedRequestsTest, AnIncrementIsDoneWhateverBecomesOfItsSum) {
  const api::Increment increment{On(api::CounterElement()), 5};
  EXPECT_THAT(Run(api::WriteCommand(increment)).values, ElementsAre("5"));
  api::Increment silent = increment;
  silent.returns_value = false;
  const api::ClientAnswer answer = Run(api::WriteCommand(silent));
  EXPECT_EQ(answer.status, api::Status::kOk);
  EXPECT_TRUE(answer.values.empty());
  EXPECT_THAT(Run(api::ReadCommand(api::GetCounter{On(api::CounterElement())})).values,
              ElementsAre("10"));
}

TEST_F(PagedRequestsTest, RequestsForTheSumOfOneCounterShareARead) {
  const Instant deadline(std::chrono::seconds(1));
  for (std::uint64_t id = 1; id <= 3; ++id) {
    const api::Increment increment{On(api::CounterElement()), 5};
    paged_.Start(local::At(0), id, lone_.Ask(api::WriteCommand(increment)), deadline);
  }
  const api::GetCounter other{On(api::FieldElement("other"))};
  paged_.Start(local::At(0), 4, lone_.Ask(api::ReadCommand(other)), deadline);
  for (const local::Outcome& outcome : lone_.coordinator.TakeOutcomes(local::At(0))) {
    paged_.OnWritten(local::At(0), outcome);
  }
  paged_.ReadSums(local::At(0));
  std::vector<local::RangeOutcome> ranges = lone_.coordinator.TakeRanges();
  EXPECT_EQ(ranges.size(), 2U);
  for (local::RangeOutcome& range : ranges) paged_.OnRange(local::At(0), std::move(range));
  const std::vector<EndedRequest> ended = paged_.TakeEnded();
  EXPECT_EQ(ended.size(), 4U);
  for (const EndedRequest& one : ended) {
    EXPECT_EQ(one.answer.values, one.id == 4 ? std::vector<Bytes>{} : std::vector<Bytes>{"15"});
  }
}

TEST_F(PagedRequestsTest, ASharedReadThatTimesOutFailsOnlyThoseWhoseTimeIsUp) {
  Run(api::WriteCommand(api::Increment{On(api::CounterElement()), 5}));
  const api::ReadCommand count = api::GetCounter{On(api::CounterElement())};
  paged_.Start(local::At(0), 1, lone_.Ask(count), local::At(2000).monotonic);
  paged_.Start(local::At(0), 2, lone_.Ask(count), local::At(10).monotonic);
  const auto read = [&](local::OutcomeStatus status) {
    paged_.ReadSums(local::At(10));
    local::RangeOutcome range = lone_.coordinator.TakeRanges().at(0);
    range.end.status = status;
    paged_.OnRange(local::At(10), std::move(range));
    std::vector<EndedRequest> ended = paged_.TakeEnded();
    EXPECT_EQ(ended.size(), 1U);
    return ended.at(0);
  };
  const EndedRequest failed = read(local::OutcomeStatus::kTimedOut);
  EXPECT_EQ(failed.id, 2U);
  EXPECT_EQ(failed.answer.status, api::Status::kTimeout);
  EXPECT_THAT(read(local::OutcomeStatus::kDone).answer.values, ElementsAre("5"));
}

TEST_F(PagedRequestsTest, ACounterInAFieldIsNotTheKeysOwnNorThatOfALongerName) {
  for (const Bytes& element :
       {api::CounterElement(), api::FieldElement("a"), api::FieldElement("ab")}) {
    Run(api::WriteCommand(api::Increment{On(element), 3}));
  }
  EXPECT_THAT(Run(api::ReadCommand(api::GetCounter{On(api::FieldElement("a"))})).values,
              ElementsAre("3"));
  Run(api::WriteCommand(api::Clear{On(api::FieldElement("a")), api::Kind::kMap}));
  EXPECT_EQ(Run(api::ReadCommand(api::GetCounter{On(api::FieldElement("a"))})).status,
            api::Status::kNotFound);
  EXPECT_THAT(Run(api::ReadCommand(api::GetCounter{On(api::FieldElement("ab"))})).values,
              ElementsAre("3"));
}

TEST_F(PagedRequestsTest, APlaceThatNoDeletionHasGivenOutIsRefused) {
  const api::Clear clear{On(), api::Kind::kSet, "invented"};
  EXPECT_EQ(Run(api::WriteCommand(clear)).status, api::Status::kBadRequest);
}

}  // namespace
}  // namespace meridian::node
