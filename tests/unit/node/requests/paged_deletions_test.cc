#include "node/requests/paged_requests.h"

#include "api/pages.h"
#include "support/ring_fixture.h"

namespace meridian::node {
namespace {

using namespace meridian::test;  // NOLINT: the tests' own words

// One copy is enough, so that the node answers alone.
class PagedDeletionsTest : public NodeFixture {
 protected:
  api::OnKey On(Bytes element = {}) const {
    api::OnKey on{"default", mine.key, {}, std::move(element)};
    on.options.level = api::Level::kOne;
    return on;
  }
  api::ClientAnswer Do(const api::KeyCommand& command) {
    Serve(At(1s), command);
    auto answer = Answer();
    for (int i = 0; i < 3 && !answer; ++i) {
      MakeDurable(At(1s));
      answer = Answer();
    }
    EXPECT_TRUE(answer);
    return answer.value_or(api::ClientAnswer{});
  }
  Bytes Count() {
    const api::ClientAnswer answer = Do(api::GetCounter{On(api::CounterElement())});
    return answer.values.empty() ? api::CodeOf(answer.status).data() : answer.values[0];
  }
  void AddMember(const Bytes& name) { Do(api::Put{On(api::MemberElement(name)), "", {}}); }
  api::ElementPage ListFrom(const Bytes& after, std::uint32_t limit, bool reverse = false) {
    return *Decode<api::ElementPage>(
        Do(api::List{On(), api::Kind::kSet, {}, {}, after, limit, reverse}).values.at(0));
  }
  api::Cleared ClearFrom(const Bytes& after, std::uint32_t limit) {
    return *Decode<api::Cleared>(Do(api::Clear{On(), api::Kind::kSet, after, limit}).values.at(0));
  }

  const crdt::RowKey mine = KeyThat(true);
};

TEST_F(PagedDeletionsTest, IncrementsAddUpAndThoseWithAnIdOnce) {
  const api::OnKey counter = On(api::CounterElement());
  EXPECT_EQ(Count(), "not_found");
  EXPECT_EQ(Do(api::Increment{counter, 5}).values.at(0), "5");
  EXPECT_EQ(Do(api::Increment{counter, 5}).values.at(0), "10");
  for (int i = 0; i < 2; ++i) {
    EXPECT_EQ(Do(api::Increment{counter, -3, "0.order", 1, -3}).values.at(0), "7");
  }
  EXPECT_TRUE(Do(api::Increment{counter, 1, {}, 1, 0, false}).values.empty());
  EXPECT_EQ(Count(), "8");
}

TEST_F(PagedDeletionsTest, ADeletedCounterBeginsAgainAndTriesOfBeforeStayDeleted) {
  const api::OnKey counter = On(api::CounterElement());
  const api::Increment order{counter, 3, "0.order", 1, 3};
  Do(order);
  Do(api::Increment{counter, 5});
  EXPECT_EQ(
      Decode<api::Cleared>(Do(api::Clear{counter, api::Kind::kCounter}).values.at(0))->removed, 1U);
  EXPECT_EQ(Count(), "not_found");
  Do(order);
  EXPECT_EQ(Count(), "not_found");
  Do(api::Increment{counter, 2});
  EXPECT_EQ(Count(), "2");
}

TEST_F(PagedDeletionsTest, ListsGoOnWhereTheyEndedInBothDirections) {
  for (const Bytes name : {"a", "b", "c"}) AddMember(name);
  for (const bool reverse : {false, true}) {
    Bytes names, after;
    do {
      const api::ElementPage page = ListFrom(after, 1, reverse);
      ASSERT_EQ(page.elements.size(), 1U);
      names += page.elements[0].name;
      after = page.next;
    } while (!after.empty());
    EXPECT_EQ(names, reverse ? "cba" : "abc");
  }
}

TEST_F(PagedDeletionsTest, LaterPagesOfADeletionSpareWhatWasAddedSince) {
  for (const Bytes name : {"a", "b", "c"}) AddMember(name);
  const api::Cleared first = ClearFrom({}, 1);
  ASSERT_FALSE(first.next.empty());
  AddMember("c");
  Bytes after = first.next;
  while (!after.empty()) after = ClearFrom(after, 1).next;
  const api::ElementPage left = ListFrom({}, 10);
  ASSERT_EQ(left.elements.size(), 1U);
  EXPECT_EQ(left.elements[0].name, "c");
  EXPECT_EQ(Do(api::Clear{On(), api::Kind::kSet, "invented"}).status, api::Status::kBadRequest);
}

}  // namespace
}  // namespace meridian::node
