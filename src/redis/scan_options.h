// The words of SCAN, HSCAN, SSCAN and ZSCAN, their replies, and how a transaction scans a key.

#pragma once

#include <cstdint>
#include <vector>

#include "redis/handler.h"

namespace meridian::redis {

struct ScanOptions {
  std::uint64_t cursor = 0;
  Bytes pattern = "*";
  std::int64_t count = 10;
  Bytes type;  // empty: all
  bool has_values = true;
  ByteView error{};
};

// Without a shape, these are the words of SCAN.
ScanOptions ScanOptionsOf(Words words, std::optional<Shape> shape);

void ReplyWithPage(Reply& reply, std::uint64_t cursor, const std::vector<Bytes>& texts);
void ReplyWithEntries(Reply& reply, std::uint64_t cursor, std::span<const Item> entries,
                      const ScanOptions& options, Shape shape);

// A transaction cannot remember a place. Its pages follow the order of the names' hashes instead,
// and its cursor is the next hash.
void ScanByHashes(Words words, Shape shape, Slot& slot, Reply& reply);

}  // namespace meridian::redis
