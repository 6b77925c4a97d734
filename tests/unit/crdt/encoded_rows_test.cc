#include "crdt/encoded_rows.h"

#include <gtest/gtest.h>

#include "base/random.h"

namespace meridian::crdt {
namespace {

RowUpdate DrawRow(Random& random) {
  RowUpdate update;
  update.key = {{static_cast<std::uint16_t>(random.Below(300))},
                {static_cast<std::uint16_t>(random.Below(300))},
                Bytes(random.Below(200), 'k'),
                Bytes(random.OneIn(2) ? 0 : random.Below(20), 'e')};
  for (std::uint64_t actor = 1; actor <= 3; ++actor) {
    if (random.OneIn(3)) continue;
    const Dot dot{{actor}, random.Between(2, 1000)};
    update.row.context.Add(dot);
    if (random.OneIn(4)) update.listed.push_back({dot.actor, dot.sequence - 1});
    if (random.OneIn(4)) continue;
    Version& version = update.row.versions.emplace_back(Version{dot, {random.Below(1000)}, {}});
    if (!random.OneIn(4)) version.value = Bytes(random.Below(150), 'v');
    version.is_header = version.value && random.OneIn(4);
    version.expires_ms = random.Below(2);
  }
  return update;
}

std::vector<RowUpdate> DrawRows(Random& random) {
  std::vector<RowUpdate> rows(random.Below(5));
  for (RowUpdate& update : rows) update = DrawRow(random);
  return rows;
}

void ExpectDots(EncodedRow row, const RowUpdate& update) {
  ASSERT_EQ(row.versions().size(), update.row.versions.size());
  std::vector<Dot> wanted;
  for (const Version& version : update.row.versions) {
    EXPECT_EQ(row.versions()[wanted.size()].stamp, version.stamp);
    wanted.push_back(version.dot);
  }
  wanted.insert(wanted.end(), update.listed.begin(), update.listed.end());
  EXPECT_TRUE(std::ranges::equal(row.dots(), wanted, {}, &StampedDot::dot));
}

void ExpectRow(EncodedRow row, const RowUpdate& update) {
  EXPECT_EQ(row.Decode(), update);
  EXPECT_EQ(row.StorageKey(), StorageKey(update.key));
  EXPECT_EQ(row.Hash(), RowHash(update.key, update.key.token()));
  EXPECT_EQ(row.ApproximateBytes(), update.ApproximateBytes());
  EXPECT_EQ(row.has_client_value(),
            std::ranges::any_of(update.row.versions, &Version::HasClientValue));
  ExpectDots(row, update);
}

void ExpectRows(const EncodedRows& encoded, const std::vector<RowUpdate>& rows) {
  EXPECT_EQ(Encode(encoded), Encode(rows));
  ASSERT_EQ(encoded.size(), rows.size());
  for (std::size_t place = 0; place < rows.size(); ++place) ExpectRow(encoded[place], rows[place]);
}

TEST(EncodedRowsTest, EntriesAgreeWithTheRowsHoweverTheyWereMade) {
  Random random(1);
  for (int i = 0; i < 500; ++i) {
    const std::vector<RowUpdate> rows = DrawRows(random);
    const EncodedRows encoded(rows);
    ExpectRows(encoded, rows);
    ExpectRows(Decode<EncodedRows>(Encode(rows)).value(), rows);
    std::vector<RowUpdate> values = rows;
    std::erase_if(values, [](const RowUpdate& update) { return !update.key.element.empty(); });
    ExpectRows(encoded.Only([](EncodedRow row) { return !row.has_element(); }), values);
  }
}

// A row that was taken is decoded later, where a failure would stop the process.
TEST(EncodedRowsTest, DamagedBytesAreTakenOnlyIfRowsCanBeDecodedFromThem) {
  Random random(2);
  std::size_t taken = 0;
  for (int i = 0; i < 5000; ++i) {
    Bytes bytes = Encode(DrawRows(random));
    bytes[random.Below(bytes.size())] = static_cast<char>(random.Below(random.OneIn(2) ? 4 : 256));
    if (random.OneIn(10)) bytes.resize(random.Below(bytes.size()));
    const auto rows = Decode<std::vector<RowUpdate>>(bytes);
    const auto encoded = Decode<EncodedRows>(bytes);
    ASSERT_EQ(encoded.has_value(), rows.has_value()) << i;
    if (rows) ExpectRows(*encoded, *rows);
    taken += rows ? 1U : 0U;
  }
  EXPECT_GT(taken, 500U);
  EXPECT_LT(taken, 4500U);
}

TEST(EncodedRowsTest, ACopySharesItsBufferUntilARowIsAdded) {
  Random random(3);
  const RowUpdate first = DrawRow(random);
  const RowUpdate second = DrawRow(random);
  const EncodedRows original{first};
  EncodedRows copy = original;
  EXPECT_EQ(static_cast<const void*>(copy.bytes().data()), original.bytes().data());
  copy.Add(second);
  ExpectRows(original, {first});
  ExpectRows(copy, {first, second});
}

}  // namespace
}  // namespace meridian::crdt
