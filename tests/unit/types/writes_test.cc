#include "types/writes.h"

#include <gmock/gmock.h>

#include "support/typed_rows.h"

namespace meridian::types {
namespace {

TEST(WriteRulesTest, ANewTtlNeedsAKeyAndItsRule) {
  const KeyView view = ViewUntil500(Kind::kSet, 200);
  const WriteRules rules(view, Kind::kSet);
  const Extent until_500{.exists = true, .deadline_ms = 500};
  const crdt::NewEnd later{900, crdt::EndRule::kIfLater};
  EXPECT_EQ(rules.JudgeExpiry(until_500, later, false), ExpiryChange::kChanged);
  EXPECT_EQ(rules.JudgeExpiry({}, later, false), ExpiryChange::kNoKey);
  EXPECT_EQ(rules.JudgeExpiry(until_500, later, true), ExpiryChange::kNoKey);
  EXPECT_EQ(rules.JudgeExpiry(until_500, {400, crdt::EndRule::kIfLater}, false),
            ExpiryChange::kRuleNotMet);
}

TEST(WriteRulesTest, ALifeOfFormat2KeepsASlowClockOutOfWhatHasExpired) {
  KeyView slow(crdt::Policy::kSiblings, 450);
  slow.SetHeader(Kind::kSet, RowAt(600, Encode(crdt::Life{{500}, 0})));
  EXPECT_GE(WriteRules(slow, Kind::kSet).FloorOf({}).milliseconds(), 500);
}

TEST(WriteRulesTest, ATimerLengthensALifeOfFormat2) {
  KeyView view = ViewUntil500(Kind::kSet, 200);
  const Extent extent{.exists = true, .deadline_ms = 500};
  const crdt::Version header =
      WriteRules(view, Kind::kSet).HeaderAfter({extent, false, 900}, {200 << 16});
  view.SetHeader(Kind::kSet, crdt::Row{{}, {header}});
  view.SetNow(899);
  EXPECT_TRUE(view.Add(crdt::MemberElement("milk"), RowAt(100, "")));
  EXPECT_EQ(view.TtlMsOf(Kind::kSet), 1U);
}

TEST(WriteRulesTest, AWriteThatEscapesAMarkGetsItsDelete) {
  const Actor actor = Actor::Of({1}, {1}, 1);
  crdt::Header header;
  header.deleted.Add({actor, 1});
  KeyView view;
  view.SetHeader(Kind::kMap, header);
  const auto row_of = [&](std::uint64_t sequence, Bytes value) {
    return crdt::Row{{}, {{{actor, sequence}, {1 << 16}, std::move(value)}}};
  };
  const crdt::Row twelve = row_of(1, crdt::EncodeCell({3, 12}));
  EXPECT_EQ(MissingCover(view, twelve, row_of(2, crdt::EncodeCell({4, 13}))).value().reached,
            (crdt::Cell{3, 12}));
  EXPECT_FALSE(MissingCover(view, twelve, row_of(2, crdt::EncodeCell({4, 13, 3, 12}))));
  const crdt::Row complete = row_of(1, Encode(crdt::Fold{300, 300}));
  EXPECT_EQ(MissingFoldDelete(view, complete, row_of(2, Encode(crdt::Fold{300, 300, 300, 7, 100})))
                .value()
                .deleted,
            300U);
}

}  // namespace
}  // namespace meridian::types
