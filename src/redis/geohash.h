// Positions on the Earth as scores of a sorted set, the same scores as in Redis.
//
// Longitude and latitude are each divided into 2^26 steps, and the bits of the two step numbers
// alternate in the score. All points of a cell of any coarser grid therefore have a common prefix,
// and a search reads one range of scores for each cell that its area touches.

#pragma once

#include <cstdint>
#include <vector>

#include "base/bytes.h"

namespace meridian::redis {

// Both are in degrees.
struct GeoPoint {
  // The grid ends where the square map of Web Mercator does, at about 85 degrees.
  bool IsOnGrid() const;

  double longitude = 0;
  double latitude = 0;
};

// Requires a point on the grid.
std::uint64_t GeoScoreOf(GeoPoint point);
// Returns the middle of the finest cell. Any score gives some point on the grid.
GeoPoint GeoPointOf(double score);
// Returns the 11 characters of the standard geohash. As in Redis, the last one is always 0.
Bytes GeohashOf(GeoPoint point);
// This is measured on a sphere.
double MetersBetween(GeoPoint from, GeoPoint to);

// The scores from `begin` on that are below `end`.
struct GeoCell {
  std::uint64_t begin = 0;
  std::uint64_t end = 0;

  friend auto operator<=>(const GeoCell&, const GeoCell&) = default;
};

// A circle or a box. The width of a box is measured at the latitude of the point in question.
struct GeoArea {
  bool Contains(GeoPoint point) const;
  // Returns a few distinct cells that cover the area. The first has the center.
  std::vector<GeoCell> Cells() const;

  GeoPoint center{};
  bool is_box = false;
  double radius_m = 0;
  double width_m = 0;
  double height_m = 0;
};

}  // namespace meridian::redis
