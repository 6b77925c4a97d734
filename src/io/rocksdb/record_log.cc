#include "io/rocksdb/record_log.h"

#include <bit>
#include <optional>

#include "io/rocksdb/masked_crc.h"

namespace meridian::io {
namespace {

constexpr std::size_t kLogBlockBytes = 32768;
constexpr std::size_t kFragmentHeaderBytes = 7;
constexpr std::size_t kSectorBytes = 512;
// So many zeros at the end of a record are a tear even if they begin within a sector.
constexpr std::size_t kZerosOfATear = 16;
constexpr std::uint32_t kCrc32cPolynomial = 0x82f63b78;

enum FragmentType : std::uint8_t { kOnly = 1, kFirst, kMiddle, kLast };

struct FragmentHeader {
  std::uint32_t checksum = 0;
  std::size_t length = 0;
  std::uint8_t type = 0;

  // Requires that `bytes` begin with a whole header.
  explicit FragmentHeader(ByteView bytes) : type(static_cast<std::uint8_t>(bytes[6])) {
    const auto at = [&](std::size_t i) {
      return std::uint32_t{static_cast<std::uint8_t>(bytes[i])};
    };
    checksum = at(0) | at(1) << 8 | at(2) << 16 | at(3) << 24;
    length = at(4) | at(5) << 8;
  }
  bool HasType() const { return type >= kOnly && type <= kLast; }
};

// The checksum covers the type and the payload.
std::uint32_t CrcOfFragment(ByteView fragment) {
  return Crc32cOf(fragment.substr(kFragmentHeaderBytes - 1));
}

std::optional<FragmentHeader> IntactFragmentAt(ByteView file, std::size_t at) {
  const ByteView rest = file.substr(at, kLogBlockBytes - at % kLogBlockBytes);
  if (rest.size() < kFragmentHeaderBytes) return std::nullopt;
  const FragmentHeader header(rest);
  const std::size_t size = kFragmentHeaderBytes + header.length;
  if (!header.HasType() || size > rest.size()) return std::nullopt;
  if (Masked(CrcOfFragment(rest.substr(0, size))) != header.checksum) return std::nullopt;
  return header;
}

// A CRC is linear, so a flipped bit changes it by a value that depends only on the bit's place.
bool IsOneBitOff(ByteView fragment, std::uint32_t checksum) {
  const std::uint32_t crc = CrcOfFragment(fragment);
  if (std::has_single_bit(Masked(crc) ^ checksum)) return true;
  std::uint32_t change = 1;
  for (std::size_t bit = 0; bit < 8 * fragment.size(); ++bit) {
    change = (change >> 1) ^ ((change & 1) != 0 ? kCrc32cPolynomial : 0);
    if (Masked(crc ^ change) == checksum) return true;
  }
  return false;
}

// Of a fragment that is not intact, and that no intact one follows.
bool IsTornAt(ByteView file, std::size_t at) {
  const ByteView rest = file.substr(at);
  const std::size_t written = rest.find_last_not_of('\0') + 1;
  if (written < kFragmentHeaderBytes) return true;
  const FragmentHeader header(rest);
  // With the right checksum all of it is there, and its length is damaged.
  if (!header.HasType() || Masked(CrcOfFragment(rest)) == header.checksum) return false;
  const std::size_t size = kFragmentHeaderBytes + header.length;
  if (size > rest.size()) return true;
  const std::size_t to_sector = (kSectorBytes - (at + written) % kSectorBytes) % kSectorBytes;
  const bool ends_in_zeros = written + to_sector < size || written + kZerosOfATear <= size;
  // A record may end in zeros of its own.
  return ends_in_zeros && !IsOneBitOff(rest.substr(0, size), header.checksum);
}

}  // namespace

LogReading ReadRecordLog(ByteView file, const std::function<void(ByteView)>& visit) {
  LogReading reading;
  Bytes record;
  bool is_open = false;  // `record` has the first fragments of one
  for (std::size_t at = 0; at < file.size();) {
    const std::size_t left = kLogBlockBytes - at % kLogBlockBytes;
    if (left < kFragmentHeaderBytes) {
      at += left;  // padding
      continue;
    }
    const auto header = IntactFragmentAt(file, at);
    if (!header) {
      const std::size_t fault = at;
      while (at < file.size() && !IntactFragmentAt(file, at)) ++at;
      const bool is_torn =
          reading.state == LogState::kWhole && at == file.size() && IsTornAt(file, fault);
      reading.state = is_torn ? LogState::kTorn : LogState::kDamaged;
      is_open = false;
      continue;
    }
    const ByteView payload = file.substr(at + kFragmentHeaderBytes, header->length);
    at += kFragmentHeaderBytes + header->length;
    const bool begins = header->type == kOnly || header->type == kFirst;
    if (begins == is_open) reading.state = LogState::kDamaged;
    if (!begins && !is_open) continue;
    if (begins) record.clear();
    record += payload;
    is_open = header->type == kFirst || header->type == kMiddle;
    if (is_open) continue;
    visit(record);
    if (reading.state == LogState::kWhole) reading.intact_bytes = at;
  }
  if (is_open && reading.state == LogState::kWhole) reading.state = LogState::kTorn;
  return reading;
}

}  // namespace meridian::io
