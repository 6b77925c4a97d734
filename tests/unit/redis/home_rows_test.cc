#include <fstream>

#include "unit/redis/home_fixture.h"

namespace meridian::redis {
namespace {

class HomeRowsTest : public HomeFixture {
 protected:
  static std::string HexOfRow(ByteView bytes) {
    std::string hex;
    for (const char byte : bytes) {
      hex += "0123456789abcdef"[static_cast<unsigned char>(byte) >> 4];
      hex += "0123456789abcdef"[byte & 0xf];
    }
    return hex;
  }

  static std::string GoldenRows(const std::string& name) {
    std::ifstream file(MERIDIAN_SOURCE_DIR "/tests/golden/" + name);
    std::string golden;
    for (std::string line; std::getline(file, line);) {
      if (!line.starts_with('#')) golden += line + '\n';
    }
    return golden;
  }

  // Returns a line for each row that has a value, with its stored key and that value.
  std::string StoredRows() const {
    std::string lines;
    const auto add = [&](const Entry& entry) {
      const std::optional<Bytes> value = crdt::DecodeRow(entry.value)->versions.at(0).value;
      if (value)
        lines += HexOfRow(crdt::ParseStorageKey(entry.key)->key) + ' ' + HexOfRow(*value) + '\n';
      return true;
    };
    EXPECT_TRUE(disk.Scan(Column::kData, Bytes("\0\2", 2), Bytes("\0\3", 2), add));
    return lines;
  }
};

TEST_F(HomeRowsTest, AreAsTheyEverWere) {
  Say("SET string v PXAT 4000000000000\r\nHSET hash f v g w\r\nHPEXPIREAT hash 4000000000000 "
      "FIELDS 1 g");
  Say("SADD set m\r\nZADD zset -1.5 m\r\nPFADD hll a");
  Say("XADD stream 1-2 f v\r\nXGROUP CREATE stream g 0\r\nXREADGROUP GROUP g c STREAMS stream >");
  Say("EVAL \"for i = 1, 65 do redis.call('rpush', 'list', 'e') redis.call('rpush', 'gone', 'e') "
      "end\" 0");
  Say("DEL gone");
  Say("RPUSH short a b\r\nLPOP short");
  EXPECT_TRUE(StoredRows() == GoldenRows("home_rows.txt")) << StoredRows();
}

TEST_F(HomeRowsTest, OfLargeValuesAndTheEmptyKeyAreThoseOfFormat5) {
  const Bytes large(9000, 'v');
  SayWords({"SET", "string", large});
  SayWords({"RPUSH", "list", large});
  SayWords({"SET", "", "v"});
  std::string rows = StoredRows();
  const std::string hex = HexOfRow(large);
  for (std::size_t at = rows.find(hex); at != std::string::npos; at = rows.find(hex))
    rows.replace(at, hex.size(), "(large)");
  EXPECT_EQ(rows, GoldenRows("home_rows_format5.txt"));
}

}  // namespace
}  // namespace meridian::redis
