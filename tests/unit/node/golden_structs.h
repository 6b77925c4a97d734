// Compares encodings with the named lines of a file in tests/golden.

#pragma once

#include <gtest/gtest.h>

#include <cstdint>
#include <fstream>
#include <sstream>
#include <string>
#include <utility>

#include "base/codec.h"
#include "base/hex_digits.h"

namespace meridian::node {

class GoldenStructsTest : public testing::Test {
 protected:
  explicit GoldenStructsTest(std::string file) : file_(std::move(file)) {}

  std::string GoldenHex(const std::string& wanted) const {
    std::ifstream file(MERIDIAN_GOLDEN_DIR "/" + file_);
    for (std::string line; std::getline(file, line);) {
      std::string name;
      std::string hex;
      std::istringstream(line) >> name >> hex;
      if (name == wanted) return hex;
    }
    return "";
  }

  void ExpectBytes(const std::string& name, ByteView bytes) const {
    std::string hex;
    for (const char byte : bytes) {
      hex += HexDigitsOf(static_cast<std::uint8_t>(byte)).substr(kHexDigitsOfWord - 2);
    }
    EXPECT_TRUE(hex == GoldenHex(name)) << "found " << name << ' ' << hex;
  }

  template <class Struct>
  void ExpectStruct(const std::string& name, const Struct& example) const {
    const Bytes bytes = Encode(example);
    ExpectBytes(name, bytes);
    const Result<Struct> decoded = Decode<Struct>(bytes);
    EXPECT_TRUE(decoded && Encode(*decoded) == bytes) << name;
  }

 private:
  std::string file_;
};

}  // namespace meridian::node
