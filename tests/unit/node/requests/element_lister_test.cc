#include "node/requests/element_lister.h"

#include <gtest/gtest.h>

#include "crdt/types/cell.h"
#include "support/three_regions.h"

namespace meridian::node {
namespace {

constexpr Actor kWriter = Actor::Of({1}, {1}, 1);

crdt::Row RowWith(std::optional<Bytes> value) {
  return crdt::Updated({}, {{kWriter, 1}, {7}, std::move(value), {}, {}});
}
crdt::Row CellWith(std::int64_t sum) {
  return RowWith(crdt::EncodeCell({1, sum, 0, 0}));
}

class ElementListerTest : public testing::Test {
 protected:
  ElementLister ListerOf(std::size_t limit, bool backward = false) const {
    return {{{{1}, {1}, "key", {}}, limit, backward}, signer_};
  }
  static std::vector<Bytes> NamesOf(const api::ElementPage& page) {
    std::vector<Bytes> names;
    for (const api::ListedElement& element : page.elements) names.push_back(element.name);
    return names;
  }

  test::PlainSigner signer_;
  types::KeyView view_;
};

TEST_F(ElementListerTest, APageHasWhatIsThereAndSaysWhereTheNextBegins) {
  ElementLister lister = ListerOf(2);
  EXPECT_TRUE(lister.Add(view_, crdt::MemberElement("bread"), RowWith("")));
  EXPECT_TRUE(lister.Add(view_, crdt::MemberElement("eggs"), RowWith(std::nullopt)));
  EXPECT_TRUE(lister.Add(view_, crdt::MemberElement("milk"), RowWith("")));
  EXPECT_FALSE(lister.Add(view_, crdt::MemberElement("tea"), RowWith("")));
  const api::ElementPage page = lister.TakePage();
  EXPECT_EQ(NamesOf(page), (std::vector<Bytes>{"bread", "milk"}));
  EXPECT_EQ(page.next, crdt::MemberElement("tea"));
}

TEST_F(ElementListerTest, AFieldIsItsRegisterAndTheSumOfItsCells) {
  ElementLister lister = ListerOf(10);
  const Bytes field = crdt::FieldElement("visits");
  lister.Add(view_, field, RowWith("odd"));
  lister.Add(view_, field + crdt::OwnerOf("0.a"), CellWith(3));
  lister.Add(view_, field + crdt::OwnerOf("0.b"), CellWith(4));
  lister.Close();
  const api::ElementPage page = lister.TakePage();
  ASSERT_EQ(page.elements.size(), 1U);
  EXPECT_EQ(page.elements[0].values, std::vector<Bytes>{"odd"});
  EXPECT_EQ(page.elements[0].count, 7);
  EXPECT_FALSE(page.elements[0].context.empty());
  EXPECT_TRUE(page.next.empty());
}

TEST_F(ElementListerTest, OneThatEndsEarlyComesBackToTheOpenElement) {
  ElementLister lister = ListerOf(10, true);
  EXPECT_FALSE(lister.StopEarly()) << "nothing would be on it";
  lister.Add(view_, crdt::MemberElement("b"), RowWith(""));
  EXPECT_FALSE(lister.StopEarly());
  lister.Add(view_, crdt::MemberElement("a"), RowWith(""));
  EXPECT_TRUE(lister.StopEarly());
  const api::ElementPage page = lister.TakePage();
  EXPECT_EQ(NamesOf(page), std::vector<Bytes>{"b"});
  EXPECT_GT(page.next, crdt::MemberElement("a"));
  EXPECT_LE(page.next, crdt::MemberElement("b"));
}

}  // namespace
}  // namespace meridian::node
