// What the backup command of format 2 gets from a node whose rows have eras.

#include "types/format2_rows.h"

#include "api/backup.h"
#include "base/hash.h"
#include "support/redis_regions.h"

namespace meridian::sim {
namespace {

class Format2RowsTest : public testing::Test, protected RedisRegions {
 protected:
  Format2RowsTest() : RedisRegions(OptionsWithoutCollection()) {
    for (const char* const commands :
         {"SET text ada EX 5", "EXPIRE text 600", "SADD set a b c d", "DEL set",
          "SADD set e, EXPIRE set 600", "INCRBY count 7, EXPIRE count 1", "HSET map a 1 b 2 c 3",
          "HINCRBY map n 4", "EXPIRE map 1"}) {
      Say(1, commands);
    }
    s.RunFor(std::chrono::seconds(6));
    Say(1, "INCRBY count 2");
  }

  static ClusterOptions OptionsWithoutCollection() {
    ClusterOptions options = OptionsOf(1, 1, {2});
    options.cut_interval = options.line_beat = std::chrono::hours(1);
    return options;
  }
  std::vector<api::BackupPage> Save() {
    std::vector<api::BackupPage> pages;
    for (std::uint16_t i = 0; i < 1U << s.topology().partition_bits; ++i) {
      const api::ClientAnswer answer = s.Ask(NodeOf(1), api::ReadBackup{{{1}, {i}}});
      pages.push_back(OrStop(Decode<api::BackupPage>(answer.values.at(0))));
    }
    return pages;
  }
};

TEST_F(Format2RowsTest, AReaderWithoutErasSeesWhatIsVisible) {
  std::map<Bytes, types::KeyView> views;
  std::vector<std::string> visible;
  for (const api::BackupPage& page : Save()) {
    for (const crdt::RowUpdate& one : page.rows) {
      for (const crdt::Version& version : one.row.versions) {
        EXPECT_FALSE(version.is_header);
        EXPECT_EQ(version.lineage, crdt::Lineage{});
      }
      types::KeyView& view =
          views.try_emplace(one.key.key, crdt::Policy::kLww, NowMs(1)).first->second;
      if (!view.Add(one.key.element, one.row)) continue;
      const crdt::Element name = crdt::ParseElement(one.key.element).value();
      visible.push_back(one.key.key + ":" + name.name +
                        (name.IsCell() ? std::to_string(crdt::CellOf(one.row).Value()) : ""));
    }
  }
  EXPECT_THAT(visible, testing::UnorderedElementsAre("text:", "set:e", "count:2"));
  EXPECT_EQ(views.at("set").TtlMsOf(crdt::Kind::kSet) / 10'000, 59U);
  EXPECT_EQ(views.at("count").TtlMsOf(crdt::Kind::kCounter), 0U);
}

TEST_F(Format2RowsTest, UnwrappingGivesTheStoredRowAndRefusesDamage) {
  int wrapped = 0;
  for (api::BackupPage& page : Save()) {
    for (crdt::RowUpdate& one : page.rows) {
      const crdt::Row stored = RowsAt(NodeOf(1), one.key.key).at(one.key.element);
      if (one.row != stored) {
        ++wrapped;
        crdt::Row damaged = one.row;
        damaged.versions.front().value->pop_back();
        EXPECT_FALSE(types::UnwrapFromFormat2(damaged));
      }
      ASSERT_TRUE(types::UnwrapFromFormat2(one.row));
      EXPECT_EQ(one.row, stored) << one.key.key;
    }
  }
  EXPECT_GT(wrapped, 10);
}

TEST_F(Format2RowsTest, ANodeThatIsRestoredFromThemHasItsRowsAgain) {
  const std::vector<api::BackupPage> pages = Save();
  const std::map<Bytes, crdt::Row> before = RowsAt(NodeOf(1), "set");
  for (const auto act : {&Scenario::Crash, &Scenario::LoseDisk, &Scenario::Restart}) {
    (s.*act)(NodeOf(1));
  }
  s.RunFor(std::chrono::seconds(5));
  for (const api::BackupPage& page : pages) {
    const Bytes whole = Encode(page);
    const api::ClientAnswer answer =
        s.Ask(NodeOf(1), api::RestoreBackup{HashOf(whole), 0, whole, true});
    ASSERT_EQ(answer.status, api::Status::kOk) << answer.message;
  }
  EXPECT_EQ(RowsAt(NodeOf(1), "set"), before);
  EXPECT_EQ(Say(1, "GET text"), "ada");
  EXPECT_EQ(Say(1, "SMEMBERS set"), "e");
}

}  // namespace
}  // namespace meridian::sim
