// What clients did to counters, sets and maps, and were told.
//
//     op 4   increment of the counter of default/types by 7, as "0.c1" the 3rd     acknowledged
//     op 9   clear of the map of default/types                                     maybe
//
// The rest of what is known of an operation is as in history.h.

#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "crdt/element.h"
#include "sim/checkers/history.h"

namespace meridian::sim {

enum class TypeOpKind {
  kIncrement,
  kPut,     // a member or a field
  kDelete,  // what it names: a member, a field, a counter; without an element the set or map
};

struct TypeOp {
  std::size_t id = 0;  // its place in the history
  TypeOpKind kind = TypeOpKind::kIncrement;
  KeyName key;
  crdt::Kind of = crdt::Kind::kCounter;
  Bytes element;
  RegionId region;
  std::int64_t by = 0;
  Bytes contributor;  // of an increment; empty: none
  std::uint64_t nth = 0;
  std::int64_t total = 0;
  Duration ttl{};           // of a delete that is the end of a whole set, map or counter
  std::size_t copies = 0;   // that must have it before it is acknowledged
  bool sloppy = true;       // they may be those of stand-ins
  bool may_repeat = false;  // forwarded or tried again: may have been done more than once
  Instant invoked;
  Instant ended = kNever;
  // Of an increment: a node of its region showed the key as it was since then, and knew of no TTL.
  Instant unheard_since = kNever;
  Fate fate = Fate::kOpen;
  std::string message;

  Bytes field_value() const { return "field " + std::to_string(id); }
  bool may_be_done() const { return fate != Fate::kFailed; }
  bool Deletes(const TypeOp& other) const {
    return kind == TypeOpKind::kDelete && key == other.key && of == other.of &&
           (element.empty() || element == other.element);
  }
};

using TypeHistory = std::vector<TypeOp>;

// "increment #4 of default/types c by 7 in region 1: acknowledged"
std::string ToString(const TypeOp& op);

}  // namespace meridian::sim
