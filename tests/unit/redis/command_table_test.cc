#include "redis/command_table.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <fstream>
#include <set>
#include <sstream>

#include "redis/text.h"

namespace meridian::redis {
namespace {

// The tables of docs/redis.md.
std::string TablesForPeople() {
  std::vector<std::pair<std::string_view, std::string>> rows;  // a difference, and who has it
  for (const RedisCommand& command : AllCommands()) {
    const auto row = std::ranges::find(rows, command.differs, &decltype(rows)::value_type::first);
    std::string& names =
        row == rows.end() ? rows.emplace_back(command.differs, "").second : row->second;
    names += (names.empty() ? "" : " ") + Upper(command.name);
  }
  std::string page = "| command | differs from Redis |\n|---|---|\n";
  for (const auto& [differs, names] : rows) {
    page += "| " + names + " | " + std::string(differs.empty() ? "in nothing" : differs) + " |\n";
  }
  page += "\n| not offered | because |\n|---|---|\n";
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

TEST(CommandTableTest, EachCommandIsThereOnceOrNotOffered) {
  std::set<std::string_view> names;
  for (const RedisCommand& command : AllCommands()) {
    EXPECT_TRUE(names.insert(command.name).second) << command.name;
    EXPECT_EQ(FindCommand(Upper(command.name)), &command);
    EXPECT_FALSE(WhyNotOffered(command.name)) << command.name;
    EXPECT_EQ(command.use == Use::kReads || command.use == Use::kWrites, command.first_key != 0)
        << command.name;
  }
  EXPECT_EQ(FindCommand("lpush"), nullptr);
  EXPECT_TRUE(WhyNotOffered("LPUSH"));
  EXPECT_FALSE(WhyNotOffered("pus"));
}

TEST(CommandTableTest, KnowsWhichWordsAreKeys) {
  const auto keys_of = [](const std::vector<Bytes>& words) {
    const auto keys = KeysOf(*FindCommand(words[0]), words);
    return std::vector<Bytes>(keys.begin(), keys.end());
  };
  EXPECT_EQ(keys_of({"mset", "a", "1", "b", "2"}), (std::vector<Bytes>{"a", "b"}));
  EXPECT_EQ(keys_of({"hset", "h", "a", "1"}), std::vector<Bytes>{"h"});
  EXPECT_EQ(keys_of({"del", "a", "b"}), (std::vector<Bytes>{"a", "b"}));
  EXPECT_EQ(keys_of({"ping"}), std::vector<Bytes>());
}

}  // namespace
}  // namespace meridian::redis
