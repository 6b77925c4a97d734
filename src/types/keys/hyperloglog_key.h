// A key's HyperLogLog: 16,384 registers in 16 blocks, each of which is a row.
//
//     "h" 03     00 00 02 00 01      registers 3,072 and up, one byte each, without the last zeros
//
// Concurrent versions of a block merge into their maxima, so all regions count the union. Hash,
// estimate and text are those of Redis, where a HyperLogLog is a string. A string with such a text
// is one here too, and becomes blocks when it first changes.
//
// Sources: Flajolet et al., "HyperLogLog", 2007; Ertl, "New cardinality estimation algorithms for
// HyperLogLog sketches", 2017, algorithm 6.

#pragma once

#include <array>

#include "types/slot.h"

namespace meridian::types {

class HyperLogLog {
 public:
  enum class Failure : std::uint8_t { kWrongType, kOtherString, kCorrupt };
  using Registers = std::array<std::uint8_t, 16384>;

  // Each of these three does nothing if it fails.

  // Creates the key if it is missing. Returns whether it has done that, or changed a register.
  static std::variant<bool, Failure> Add(Slot& slot, ByteView name,
                                         std::span<const Bytes> elements);
  // Estimates how many distinct elements the keys have together.
  static std::variant<std::int64_t, Failure> Count(Slot& slot, std::span<const Bytes> names);
  // Adds the elements of all keys to the first.
  static std::optional<Failure> Merge(Slot& slot, std::span<const Bytes> names);

  // Replaces what the key's register and counter show, if the key's string is a sketch.
  static void ShowAsString(OpenKey& key, std::optional<Item>& plain);
  static bool IsText(ByteView value);
  // Whether both are texts of the same registers, in any encoding and with any cached count.
  static bool AreEqual(ByteView one, ByteView other);
};

}  // namespace meridian::types
