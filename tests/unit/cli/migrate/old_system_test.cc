#include "cli/migrate/old_system.h"

#include <gmock/gmock.h>

#include "cli/migrate/old_keys.h"
#include "unit/cli/migrate/old_disks.h"

namespace meridian::cli {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Pair;

using ValuesByKey = std::map<Bytes, std::vector<Bytes>>;

Result<ValuesByKey> JoinedValues(const OldDisks& old) {
  ValuesByKey values;
  const auto read = ForEachOldKey(old.Directories(), *SurveyOldSystem(old.Directories(), false),
                                  [&](const OldKey& key) -> Result<Done> {
                                    EXPECT_TRUE(values.emplace(key.key, key.values).second);
                                    return Done{};
                                  });
  if (!read) return read.failure();
  return values;
}

TEST(OldSystemTest, NeedsEnoughNodesOfEveryRegionToMeetEachQuorum) {
  const OldDisks old;
  EXPECT_THAT(SurveyOldSystem(old.Directories(), false)->notes, IsEmpty());
  const auto one_missing = SurveyOldSystem(old.Directories({0, 1, 3, 4, 5}), false);
  EXPECT_THAT(one_missing->gaps, IsEmpty());
  EXPECT_THAT(one_missing->notes, ElementsAre(HasSubstr("no current directory of east-3")));
  EXPECT_THAT(
      SurveyOldSystem(old.Directories({0, 1, 2, 3, 3}), false)->gaps,
      ElementsAre("too few replicas of partitions 0-1 of placement 'everywhere' in west: no "
                  "current directory of west-2, west-3"));
}

TEST(OldSystemTest, DoesNotCountUnfinishedOrOutdatedCopies) {
  OldDisks old;
  old.Put(0, Column::kMeta, Bytes("filling\0\1\0\1", 11), {});
  old.PutRecord(3, Column::kMeta, "mark", std::uint64_t{9});
  const auto system = SurveyOldSystem(old.Directories({0, 1, 3, 4}), false);
  EXPECT_THAT(system->gaps, ElementsAre(HasSubstr("partitions 1 of"), HasSubstr("west-1, west-3")));
  EXPECT_THAT(system->notes, ElementsAre(HasSubstr("remember a later state")));
}

TEST(OldSystemTest, CountsTheFormerPrimariesWhilePartitionsMove) {
  OldDisks old;
  old.view.former = old.view.layout;
  old.view.stage = format1::View::kFilling;
  old.view.layout.topology.epoch = {2};
  old.view.layout.tables[{1}][kOldPlacement].assign(2, {{{1}}, 1});
  old.PutRecord(0, Column::kMeta, "view", old.view);
  EXPECT_THAT(SurveyOldSystem(old.Directories({0, 3, 4}), false)->gaps,
              ElementsAre(HasSubstr("east-2, east-3")));
}

TEST(OldSystemTest, RecognizesUnnamedDirectoriesOnlyIfNoneCanBeMistakenForAnother) {
  const OldDisks old;
  const auto gaps = [&](const std::vector<std::size_t>& which) {
    std::vector<OldDirectory> directories = old.Directories(which);
    for (OldDirectory& directory : directories) directory.name = "data";
    return SurveyOldSystem(directories, false)->gaps.size();
  };
  EXPECT_EQ(gaps({5, 4, 3, 2, 1, 0}), 0);
  EXPECT_EQ(gaps({0, 1, 2}), 2);
  EXPECT_EQ(gaps({0, 1, 2, 0, 1, 2}), 2);
}

TEST(OldSystemTest, RefusesOtherSystemsAndFormats) {
  OldDisks old;
  const OldDisks other(2000);
  std::vector<OldDirectory> mixed = old.Directories({0, 1, 2});
  mixed.push_back(other.Directories({3}).front());
  EXPECT_THAT(SurveyOldSystem(mixed, false).error().message, HasSubstr("no history in common"));
  EXPECT_TRUE(SurveyOldSystem(mixed, true));

  old.view.layout.topology.namespaces.front().name = "renamed";
  old.PutRecord(1, Column::kMeta, "view", old.view);
  EXPECT_THAT(SurveyOldSystem(old.Directories(), false).error().message,
              HasSubstr("their topologies differ"));
  old.Put(2, Column::kMeta, "view", "\1nonsense");
  EXPECT_EQ(SurveyOldSystem(old.Directories(), false).error().code, ErrorCode::kCorrupt);
  old.Put(0, Column::kMeta, "owner", "\1");
  EXPECT_THAT(SurveyOldSystem(old.Directories(), false).error().message,
              HasSubstr("/old/east-1: it has format 2"));
}

TEST(OldKeysTest, OneNewerCopyWinsOverManyStaleOnes) {
  OldDisks old;
  const crdt::Row stale = Overwritten({}, 0, 1, "stale");
  for (std::size_t disk = 0; disk < OldDisks::kCount; ++disk) {
    for (const char* key : {"deleted", "hinted", "kept"}) old.Store(disk, kOldDefault, key, stale);
  }
  old.Store(4, kOldDefault, "deleted", Overwritten(stale, 4, 2, std::nullopt));
  old.StoreHint(2, kOldDefault, "hinted", Overwritten(stale, 2, 3, "new"));
  old.Store(1, kOldDefault, "kept", {stale.context, {}});
  EXPECT_THAT(*JoinedValues(old),
              ElementsAre(Pair("deleted", IsEmpty()), Pair("hinted", ElementsAre("new")),
                          Pair("kept", ElementsAre("stale"))));
}

TEST(OldKeysTest, AConcurrentLaterDeleteWinsOnlyUnderLww) {
  OldDisks old;
  for (const auto& [space, key] : {std::pair{kOldDefault, "siblings"}, {kOldLast, "lww"}}) {
    old.Store(0, space, key, Overwritten({}, 0, 1, "value"));
    old.Store(3, space, key, Overwritten({}, 3, 2, std::nullopt));
  }
  EXPECT_THAT(*JoinedValues(old),
              ElementsAre(Pair("lww", IsEmpty()), Pair("siblings", ElementsAre("value"))));
}

TEST(OldKeysTest, MergesCopiesThatSpanManyPages) {
  OldDisks old;
  ValuesByKey expected;
  for (std::size_t i = 0; i < 300; ++i) {
    const Bytes key = std::to_string(i);
    const crdt::Row stale = Overwritten({}, 0, 1, Bytes(3000, 's'));
    expected[key] = {key + Bytes(i * 50, 'n')};
    old.Store(0, kOldDefault, key, stale);
    old.Store(1 + i % 2, kOldDefault, key, Overwritten(stale, 1, 2, expected[key].front()));
  }
  EXPECT_TRUE(*JoinedValues(old) == expected);
}

TEST(OldKeysTest, NamesTheDirectoryOfADamagedRow) {
  OldDisks old;
  old.Store(0, kOldDefault, "cart", Overwritten({}, 0, 1, "milk"));
  old.Store(1, kOldDefault, "cart", Overwritten({}, 0, 1, "silk"));
  EXPECT_THAT(JoinedValues(old).error().message, HasSubstr("/old/east-2: key 'cart': another"));
  old.Put(1, Column::kData, format1::StorageKeyOf({kOldPlacement, kOldDefault, "cart"}), "\1\7");
  EXPECT_THAT(JoinedValues(old).error().message, HasSubstr("/old/east-2: key 'cart': a record"));
  old.Put(2, Column::kData, Bytes(20, '\0'), {});
  EXPECT_THAT(JoinedValues(old).error().message, HasSubstr("/old/east-3: a row key"));
}

}  // namespace
}  // namespace meridian::cli
