#include "topology/databases.h"

#include <gtest/gtest.h>

#include <string>

#include "topology/stored_ids.h"

namespace meridian::topology {
namespace {

// Each letter is a namespace with policy lww, whose id is its place in the alphabet.
Topology WithDatabases(const std::string& letters) {
  Topology topology;
  for (const char letter : letters) {
    topology.namespaces.push_back(
        {{static_cast<std::uint16_t>(letter - 'a' + 1)}, {letter}, {1}, Policy::kLww});
  }
  return topology;
}

Topology Renumbered(const Topology& present, Topology next) {
  KeepDatabases(present, next);
  RetireMissing(present, next);
  return next;
}

// The letter of each database, '-' for none.
std::string DatabaseLetters(const Topology& topology) {
  std::string letters;
  for (const Namespace* space : DatabasesOf(topology)) {
    letters += space == nullptr || !ServesRedis(*space) ? "-" : space->name;
  }
  return letters;
}

TEST(DatabasesTest, WithoutStatedNumbersTheOrderOfIdsCounts) {
  Topology topology = WithDatabases("abcd");
  topology.namespaces[0].policy = Policy::kSiblings;
  topology.namespaces[2].grow_only = true;
  EXPECT_EQ(DatabaseLetters(topology), "bd");
  topology.namespaces[3].database = 0;
  EXPECT_EQ(DatabaseLetters(topology), "db");
}

TEST(DatabasesTest, NumbersThatTheOrderGivesAreNotStated) {
  const Topology next = Renumbered(WithDatabases("ab"), WithDatabases("abc"));
  EXPECT_EQ(DatabaseLetters(next), "abc");
  EXPECT_FALSE(next.UsesFormat3());
}

TEST(DatabasesTest, NoNumberShiftsOrIsGivenAgain) {
  Topology topology = Renumbered(WithDatabases("bcd"), WithDatabases("c"));
  EXPECT_EQ(DatabaseLetters(topology), "-c");
  topology = Renumbered(topology, WithDatabases("ac"));
  EXPECT_EQ(DatabaseLetters(topology), "-c-a");
  EXPECT_EQ(DatabaseLetters(Renumbered(topology, WithDatabases("abc"))), "bc-a") << "b is back";
}

TEST(DatabasesTest, ANamespaceKeepsItsNumberWhileItDoesNotServeRedis) {
  Topology paused = WithDatabases("ab");
  paused.namespaces[0].grow_only = true;
  paused = Renumbered(WithDatabases("ab"), paused);
  EXPECT_EQ(DatabaseLetters(paused), "-b");
  EXPECT_EQ(DatabaseLetters(Renumbered(paused, WithDatabases("ab"))), "ab");
}

TEST(DatabasesTest, AStatedNumberComesFirst) {
  Topology next = WithDatabases("abc");
  next.namespaces[2].database = 0;
  EXPECT_EQ(DatabaseLetters(Renumbered(WithDatabases("ab"), next)), "cba");
}

}  // namespace
}  // namespace meridian::topology
