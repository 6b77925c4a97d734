#include "base/cluster_slot.h"

#include <array>

namespace meridian {
namespace {

constexpr std::size_t kStride = 8;
using Table = std::array<std::uint16_t, 256>;

// tables[n][b] is the CRC of byte b with n zero bytes behind it, so that eight bytes are eight
// look-ups that do not wait for each other. Every request hashes its key several times: byte by
// byte, as Boost.CRC does it, a key of 40 bytes takes six times as long.
constexpr std::array<Table, kStride> MakeTables() {
  std::array<Table, kStride> tables{};
  for (unsigned byte = 0; byte < 256; ++byte) {
    unsigned crc = byte << 8;
    for (int bit = 0; bit < 8; ++bit) crc = (crc & 0x8000) != 0 ? (crc << 1) ^ 0x1021 : crc << 1;
    tables[0][byte] = static_cast<std::uint16_t>(crc);
  }
  for (std::size_t n = 1; n < kStride; ++n) {
    for (std::size_t byte = 0; byte < 256; ++byte) {
      const std::uint16_t crc = tables[n - 1][byte];
      tables[n][byte] = static_cast<std::uint16_t>((crc << 8) ^ tables[0][crc >> 8]);
    }
  }
  return tables;
}

constexpr std::array<Table, kStride> kTables = MakeTables();

// Takes so many bytes from the front, which must be at least two.
template <std::size_t kBytes>
std::uint16_t TakeInto(std::uint16_t crc, ByteView& bytes) {
  const auto at = [&](std::size_t i) { return static_cast<std::uint8_t>(bytes[i]); };
  crc = kTables[kBytes - 1][at(0) ^ (crc >> 8U)] ^ kTables[kBytes - 2][at(1) ^ (crc & 0xffU)];
#pragma GCC unroll 8
  for (std::size_t i = 2; i < kBytes; ++i) crc ^= kTables[kBytes - 1 - i][at(i)];
  bytes.remove_prefix(kBytes);
  return crc;
}

// CRC16 with the polynomial 0x1021 and an initial value of 0 (CRC-16/XMODEM).
std::uint16_t Crc16(ByteView bytes) {
  std::uint16_t crc = 0;
  while (bytes.size() >= kStride) crc = TakeInto<kStride>(crc, bytes);
  if (bytes.size() >= 4) crc = TakeInto<4>(crc, bytes);
  if (bytes.size() >= 2) crc = TakeInto<2>(crc, bytes);
  if (bytes.empty()) return crc;
  const unsigned high = static_cast<std::uint8_t>(bytes[0]) ^ (crc >> 8U);
  return static_cast<std::uint16_t>((crc << 8) ^ kTables[0][high]);
}

// What of the key decides its slot: the tag if it has one, else all of it.
ByteView Tagged(ByteView key) {
  const std::size_t open = key.find('{');
  if (open == ByteView::npos) return key;
  const std::size_t close = key.find('}', open + 1);
  if (close == ByteView::npos || close == open + 1) return key;
  return key.substr(open + 1, close - open - 1);
}

}  // namespace

std::uint16_t SlotOf(ByteView key) {
  return Crc16(Tagged(key)) % (1U << kSlotBits);
}

}  // namespace meridian
