#include "local/replica/key_index_store.h"

#include <gtest/gtest.h>

#include "base/fail_stop.h"
#include "base/hash.h"
#include "base/random.h"
#include "support/local_node.h"

namespace meridian::local {
namespace {

class KeyIndexStoreTest : public testing::Test {
 protected:
  static constexpr crdt::PartitionKey kFirst{{1}, {0}};
  static constexpr CheckpointPrint kPrint{{0x11}, {0x22}};

  std::map<Bytes, Bytes> Stored() {
    node_.Sync();
    std::map<Bytes, Bytes> entries;
    OrStop(node_.turn.Scan(Column::kTree, "key", "kez", [&](const Entry& entry) {
      return entries.emplace(entry.key, entry.value).second;
    }));
    return entries;
  }
  std::optional<KeyIndexStore::Snapshot> Reload() {
    node_.Sync();
    return KeyIndexStore(node_.replica.ring(), node_.turn).Load(kFirst);
  }
  static std::string Described(const KeyTables& tables) {
    std::string text;
    for (const auto& [space, table] : tables) {
      text += testing::PrintToString(
          std::tuple(space.value, table.mask(), table.keys(), table.expiring(), table.stale()));
      for (const KeyBuckets::Bucket& one : table.buckets()) {
        text += testing::PrintToString(std::tuple(one.first, one.keys, one.expiring, one.due_ms,
                                                  one.has_elements, one.is_stale));
      }
    }
    return text;
  }

  LocalNode node_{1};
  KeyIndexStore store_{node_.replica.ring(), node_.turn};
};

TEST_F(KeyIndexStoreTest, HasTheseBytes) {
  KeyTables tables;
  KeyBuckets& table = tables.try_emplace(kLast, 0xf).first->second;
  table.Add({0x35}, {UINT64_MAX, 7, 0, false});
  table.Add({0x51}, {100, 2, 1, true});
  table.MarkStale(Token{0x51});
  store_.Save(kFirst, kPrint, 9, tables);
  const Bytes piece("\x01\x01\x02\x04\x02\x03\x07\0\0\0\0\x02\x02\x01\x64\x01\x01", 17);
  const Bytes head =
      Bytes("\x01\x11\0\0\0\0\0\0\0\x22\0\0\0\0\0\0\0\x09", 18) + Encode(Fixed64{HashOf(piece)});
  const std::map<Bytes, Bytes> expected{{Bytes("keyb\0\x01\0\0\0", 9), piece},
                                        {Bytes("keys\0\x01\0\0", 8), head}};
  EXPECT_EQ(Stored(), expected);
}

TEST_F(KeyIndexStoreTest, LoadsWhatWasSavedLast) {
  Random random(1);
  KeyTables tables;
  for (std::uint64_t round = 0; round < 200; ++round) {
    KeyBuckets& table = tables[random.OneIn(2) ? kPlain : kLast];
    const Token token{random.Below(std::uint64_t{1} << 62)};
    table.Add(token, {random.OneIn(2) ? UINT64_MAX : 1 + round, 1, 1, random.OneIn(2)});
    if (random.OneIn(5)) table.MarkStale(token);
    if (random.OneIn(40) && table.size() > 1) table.Halve();
    if (random.OneIn(50)) tables.erase(kPlain);
    store_.Save(kFirst, kPrint, round, tables);
    const KeyIndexStore::Snapshot loaded = Reload().value();
    ASSERT_EQ(loaded.checkpoint, kPrint);
    ASSERT_EQ(loaded.as_of_ms, round);
    ASSERT_EQ(Described(loaded.tables), Described(tables));
  }
  store_.Erase(kFirst);
  EXPECT_TRUE(Stored().empty());
}

TEST_F(KeyIndexStoreTest, WritesOnlyThePiecesThatHaveChanged) {
  KeyTables tables;
  for (std::uint64_t piece = 0; piece < 32; ++piece) tables[kPlain].Add({piece << 57}, {.keys = 1});
  store_.Save(kFirst, kPrint, 1, tables);
  EXPECT_EQ(Stored().size(), 33U);
  tables[kPlain].Add({5}, {.keys = 1});
  store_.Save(kFirst, kPrint, 2, tables);
  EXPECT_EQ(node_.turn.Take().writes.writes.size(), 2U);
}

TEST_F(KeyIndexStoreTest, RefusesASnapshotWithAMissingOrAlteredEntry) {
  KeyTables tables;
  tables[kPlain].Add({1}, {.keys = 1});
  tables[kPlain].Add({std::uint64_t{1} << 60}, {.keys = 1});
  store_.Save(kFirst, kPrint, 1, tables);
  for (const auto& [key, value] : Stored()) {
    node_.turn.Erase(Column::kTree, key);
    EXPECT_FALSE(Reload());
    node_.turn.Put(Column::kTree, key, value.substr(0, value.size() - 1) + char(value.back() ^ 1));
    EXPECT_FALSE(Reload());
    node_.turn.Put(Column::kTree, key, value);
    EXPECT_TRUE(Reload());
  }
}

}  // namespace
}  // namespace meridian::local
