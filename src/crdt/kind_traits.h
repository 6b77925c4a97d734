// What is known of each kind of data, in one table. Code that is generic over types reads this, and
// only a type's own files name its Kind (scripts/tidy.py).

#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <iterator>
#include <string_view>

namespace meridian::crdt {

// What a key may be: outside a home, several of these at the same time.
enum class Kind : std::uint8_t {
  kRegister,
  kSet,
  kMap,
  kCounter,
  kSortedSet,
  kHyperLogLog,
  kList,
  kStream
};

// The type that a key has for Redis. A string is a register and a counter.
enum class Shape : std::uint8_t { kString, kHash, kSet, kSortedSet, kList, kStream };

// What each entry of a collection shows beside its name. Values and scores have counters too.
enum class Entries : std::uint8_t {
  kNone,    // The kind is no collection.
  kNames,   // It shows nothing else.
  kValues,  // They follow the namespace's policy, and can have contexts, conditions and TTLs.
  kScores,  // An index ranks them.
  kMaxima,  // Concurrent values merge into the larger byte at each place. Only their type reads
            // them.
};

// What wakes the clients that wait for a key of the kind.
enum class Waking : std::uint8_t {
  kNone,
  kElements,  // Each new element wakes one.
  kSignals,   // Its type says when. Such a key also exists without elements.
};

struct KindTraits {
  Kind kind;
  char tag;  // Its elements begin with this byte, which is stored.
  Shape shape;
  std::string_view redis_name;  // TYPE replies with this.
  std::string_view http_name;   // This is the first part of its path, and its name in listings.
  Entries entries = Entries::kNone;
  std::string_view entry_name{};
  char event_class = '$';       // This is its letter in Redis' notify-keyspace-events.
  std::string_view encoding{};  // OBJECT ENCODING replies with this, unless it is a string.
  Waking waking = Waking::kNone;
};

inline constexpr KindTraits kKindTraits[] = {
    {Kind::kRegister, '\0', Shape::kString, "string", "kv"},
    {Kind::kSet, 's', Shape::kSet, "set", "set", Entries::kNames, "member", 's', "hashtable"},
    {Kind::kMap, 'm', Shape::kHash, "hash", "map", Entries::kValues, "field", 'h', "hashtable"},
    {Kind::kCounter, 'c', Shape::kString, "string", "counter"},
    {Kind::kSortedSet, 'z', Shape::kSortedSet, "zset", "zset", Entries::kScores, "member", 'z',
     "skiplist", Waking::kElements},
    {Kind::kHyperLogLog, 'h', Shape::kString, "string", "hll", Entries::kMaxima, "block"},
    // The kinds without a path do not merge, so only homes have them. They come last.
    {Kind::kList, 'l', Shape::kList, "list", "", Entries::kNone, "element", 'l', "quicklist",
     Waking::kElements},
    {Kind::kStream, 'x', Shape::kStream, "stream", "", Entries::kNone, "entry", 't', "stream",
     Waking::kSignals},
};

// These two are about the kinds that merge, which alone have elements and appear in requests.
inline constexpr auto kKindCount = static_cast<std::size_t>(std::ranges::count_if(
    kKindTraits, [](const KindTraits& row) { return !row.http_name.empty(); }));
inline constexpr Kind kLastKind = kKindTraits[kKindCount - 1].kind;

// A number that is no kind gets the traits of a register.
constexpr const KindTraits& TraitsOf(Kind kind) {
  const auto place = static_cast<std::size_t>(kind);
  return kKindTraits[place < std::size(kKindTraits) ? place : 0];
}
// For a string, these are the traits of its register.
constexpr const KindTraits& TraitsOf(Shape shape) {
  return *std::ranges::find(kKindTraits, shape, &KindTraits::shape);
}

constexpr bool HasOnlyNames(Kind kind) {
  return TraitsOf(kind).entries == Entries::kNames;
}
constexpr bool HasValues(Kind kind) {
  return TraitsOf(kind).entries == Entries::kValues;
}
constexpr bool HasScores(Kind kind) {
  return TraitsOf(kind).entries == Entries::kScores;
}
constexpr bool HasMaxima(Kind kind) {
  return TraitsOf(kind).entries == Entries::kMaxima;
}
// Whether a write of an entry can name what it replaces.
constexpr bool HasContexts(Kind kind) {
  return HasValues(kind) || HasMaxima(kind);
}
// Whether each of its entries is a register that the cells of a counter may follow.
constexpr bool HasFields(Kind kind) {
  return HasContexts(kind) || HasScores(kind);
}
// These kinds have any number of named entries.
constexpr bool IsCollection(Kind kind) {
  return TraitsOf(kind).entries != Entries::kNone;
}

// They are listed in storage order.
inline constexpr auto kCollections = [] {
  std::array<Kind, std::ranges::count_if(kKindTraits, IsCollection, &KindTraits::kind)> kinds{};
  std::size_t count = 0;
  for (const KindTraits& row : kKindTraits) {
    if (IsCollection(row.kind)) kinds[count++] = row.kind;
  }
  std::ranges::sort(kinds, {}, [](Kind kind) { return TraitsOf(kind).tag; });
  return kinds;
}();

static_assert(std::ranges::all_of(kKindTraits, [](const KindTraits& row) {
  return &TraitsOf(row.kind) == &row;
}));

}  // namespace meridian::crdt
