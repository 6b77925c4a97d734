// Registers: a key's own value, and the value of a map's field. A set's member reads as a register
// whose value is empty.
//
//     const RegisterValue read = ReadRegister(view, FieldElement("name"), row);

#pragma once

#include <cstdint>
#include <vector>

#include "types/key_view.h"

namespace meridian::types {

struct RegisterValue {
  std::vector<Bytes> values;  // There are several if they are siblings, and none if it is absent.
  std::uint64_t ttl_ms = 0;   // This is the time until the first of them expires.
  crdt::Stamp latest{};       // This is the newest stamp that has not expired with its collection.
  crdt::Stamp written{};      // This is the same without tombstones and timers.
};

RegisterValue ReadRegister(const KeyView& view, ByteView element, const crdt::Row& row);

// Keeps the larger byte at each place.
void MergeMaxima(Bytes& maxima, ByteView value);
// Returns what the visible values of an entry with maxima merge into.
Bytes MaximaOf(const crdt::Row& visible, std::uint64_t now_ms);

// Returns the TTL of one of the register's values. Of equal siblings the longest-lived counts.
std::uint64_t TtlMsOfValue(const KeyView& view, ByteView element, const crdt::Row& row,
                           const Bytes& value);

}  // namespace meridian::types
