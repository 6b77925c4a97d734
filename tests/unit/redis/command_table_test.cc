#include "redis/command_table.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <fstream>
#include <map>
#include <set>
#include <sstream>

#include "redis/text.h"

namespace meridian::redis {
namespace {

// Each group of commands with its heading, in the order of the page.
constexpr std::pair<std::string_view, std::string_view> kHeadings[] = {
    {"generic", "Key"},
    {"string", "String"},
    {"hash", "Hash"},
    {"set", "Set"},
    {"sorted-set", "Sorted set"},
    {"list", "List"},
    {"stream", "Stream"},
    {"bitmap", "Bitmap"},
    {"geo", "Geo"},
    {"hyperloglog", "HyperLogLog"},
    {"transactions", "Transaction"},
    {"scripting", "Script"},
    {"pubsub", "Pub/Sub"},
    {"connection", "Connection"},
    {"server", "Server"},
    {"cluster", "Cluster"},
    {"sentinel", "Sentinel"},
};

// Commands that differ from Redis in the same way share a row.
std::string TableOfGroup(std::string_view group) {
  std::map<std::string, std::string> cells_by_name;
  for (const RedisCommand& command : AllCommands()) {
    if (command.group != group) continue;
    std::string& cells = cells_by_name[Upper(command.name)];
    cells += command.Has(kNeedsHome) ? "yes | " : "no | ";
    cells += command.differs.empty() ? "none" : command.differs;
  }
  std::vector<std::pair<std::string, std::string>> rows;  // the cells, and who has them
  for (const auto& [name, cells] : cells_by_name) {
    const auto row = std::ranges::find(rows, cells, &decltype(rows)::value_type::first);
    std::string& names = row == rows.end() ? rows.emplace_back(cells, "").second : row->second;
    names += (names.empty() ? "" : " ") + name;
  }
  std::string table = "| Command | Needs a home | Differences |\n|---|---|---|\n";
  for (const auto& [cells, names] : rows) {
    table.append("| ").append(names).append(" | ").append(cells).append(" |\n");
  }
  return table;
}

// The tables of docs/redis.md.
std::string TablesForPeople() {
  std::string page;
  for (const auto& [group, heading] : kHeadings) {
    page += "### " + std::string(heading) + " commands\n\n" + TableOfGroup(group) + "\n";
  }
  page += "### Commands that are not offered\n\n| Command | Reason |\n|---|---|\n";
  for (const NotOffered& each : CommandsNotOffered()) {
    page += "| " + Upper(each.names) + " | " + std::string(each.why) + " |\n";
  }
  return page;
}

TEST(CommandTableTest, ThePageForPeopleSaysWhatTheTableDoes) {
  std::ifstream file(MERIDIAN_SOURCE_DIR "/docs/redis.md");
  std::stringstream page;
  page << file.rdbuf();
  EXPECT_NE(page.str().find(TablesForPeople()), std::string::npos)
      << "docs/redis.md should have these tables:\n"
      << TablesForPeople();
}

TEST(CommandTableTest, ThePageHasATableForEachGroup) {
  std::set<std::string_view> served;
  for (const RedisCommand& command : AllCommands()) served.insert(command.group);
  std::set<std::string_view> shown;
  for (const auto& heading : kHeadings) shown.insert(heading.first);
  EXPECT_EQ(shown, served);
}

TEST(CommandTableTest, EachCommandIsThereOnceOrNotOffered) {
  std::set<std::string_view> names;
  for (const RedisCommand& command : AllCommands()) {
    EXPECT_TRUE(names.insert(command.name).second) << command.name;
    EXPECT_EQ(FindCommand(Upper(command.name)), &command);
    EXPECT_FALSE(WhyNotOffered(command.name)) << command.name;
    // A home routes by no key, so a command for homes may name its keys in any way.
    EXPECT_EQ(command.use == Use::kReads || command.use == Use::kWrites,
              command.first_key != 0 || command.Has(kNeedsHome))
        << command.name;
  }
  EXPECT_EQ(FindCommand("swapdb"), nullptr);
  EXPECT_TRUE(WhyNotOffered("SWAPDB"));
  EXPECT_FALSE(WhyNotOffered("pus"));
}

TEST(CommandTableTest, FlagsSuitTheirCommands) {
  for (const RedisCommand& command : AllCommands()) {
    SCOPED_TRACE(command.name);
    const bool has_keys = command.first_key != 0 || command.Has(kNeedsHome);
    for (const Flag flag : {kUnsequenced, kMayFallBack, kSplitsBySlot, kStores, kOneStep}) {
      EXPECT_TRUE(has_keys || !command.Has(flag));
    }
    for (const Flag flag : {kBeforeAuth, kWhileSubscribed, kRunsInside, kEndsConnection}) {
      EXPECT_TRUE(command.use == Use::kConnection || !command.Has(flag));
    }
    // A step can run all that has keys, and any other command has a start. A home also reads
    // or flushes all keys in a step, and selects there.
    EXPECT_EQ(command.run.handle != nullptr,
              command.use == Use::kAllKeys || command.Has(kSelects) ||
                  (has_keys && !command.Has(kScript) && command.multi_role == MultiRole::kQueued));
    EXPECT_TRUE(command.Has(kNeedsHome) || !command.Has(kBlocks));
    EXPECT_TRUE(command.run.start == nullptr || !has_keys || command.Has(kUnsequenced));
    EXPECT_FALSE(command.Has(kOneStep) && command.Has(kMayFallBack));
    EXPECT_EQ(command.Has(kStores), command.name.ends_with("store"));
    EXPECT_EQ(command.Has(kScript), command.group == "scripting");
    EXPECT_TRUE(!command.Has(kSplitsBySlot) || (command.first_key == 1 && command.last_key == -1));
    EXPECT_TRUE(!command.Has(kRepliesPerKey) || command.Has(kSplitsBySlot));
    EXPECT_TRUE(!command.Has(kTakesConditions) || command.arity <= -3);
    EXPECT_TRUE(!command.Has(kMayFallBack) || command.use == Use::kReads);
  }
}

TEST(CommandTableTest, KnowsWhichWordsAreKeys) {
  const auto keys_of = [](const std::vector<Bytes>& words) {
    const auto keys = KeysOf(*FindCommand(words[0]), words);
    return std::vector<Bytes>(keys.begin(), keys.end());
  };
  EXPECT_EQ(keys_of({"mset", "a", "1", "b", "2"}), (std::vector<Bytes>{"a", "b"}));
  EXPECT_EQ(keys_of({"hset", "h", "a", "1"}), std::vector<Bytes>{"h"});
  EXPECT_EQ(keys_of({"del", "a", "b"}), (std::vector<Bytes>{"a", "b"}));
  EXPECT_EQ(keys_of({"zdiffstore", "to", "1", "a"}), (std::vector<Bytes>{"to", "a"}));
  EXPECT_EQ(keys_of({"ping"}), std::vector<Bytes>());
}

}  // namespace
}  // namespace meridian::redis
