// What the six commands that search a sorted set by position ask for, and what they find.
//
//     GEOSEARCH shops FROMLONLAT 13.4 52.5 BYRADIUS 2 km COUNT 5 WITHDIST
//     GEORADIUS shops 13.4 52.5 2 km COUNT 5 WITHDIST

#pragma once

#include <optional>
#include <vector>

#include "redis/geohash.h"
#include "redis/handler.h"
#include "types/keys/sorted_set_key.h"

namespace meridian::redis {

// How a command's words name the area.
enum class GeoAreaBy : std::uint8_t { kPoint, kMember, kOptions };

struct GeoForm {
  // With kOptions, a command that stores has its destination before the source.
  std::size_t PlaceOfSource() const { return by == GeoAreaBy::kOptions && may_store ? 2 : 1; }

  GeoAreaBy by = GeoAreaBy::kOptions;
  bool may_store = false;
};

struct GeoMatch {
  ScoredName member;
  double distance = 0;  // This is in the unit of the search.
};

struct GeoSearch {
  enum class Order : std::uint8_t { kAny, kNearestFirst, kFarthestFirst };

  // The names are valid until the set is used again.
  std::vector<GeoMatch> FindIn(types::SortedSet& set) const;

  GeoArea area{};
  double unit_m = 1;
  Order order = Order::kAny;
  std::size_t count = SIZE_MAX;
  bool takes_any = false;  // The search ends as soon as it has found `count` members.
  bool with_distance = false;
  bool with_score = false;
  bool with_point = false;
  std::optional<ByteView> destination{};
  bool stores_distance = false;
};

// These three return nothing, and reply with an error, if the words are wrong.
std::optional<GeoPoint> GeoPointIn(ByteView longitude, ByteView latitude, Reply& reply);
std::optional<double> MetersOfUnit(ByteView unit, Reply& reply);
std::optional<GeoSearch> GeoSearchOf(Words words, GeoForm form, types::SortedSet& set,
                                     Reply& reply);

}  // namespace meridian::redis
