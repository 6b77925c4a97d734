#include "redis/geohash.h"

#include <algorithm>
#include <cmath>
#include <numbers>
#include <set>

namespace meridian::redis {
namespace {

constexpr int kGridBits = 26;
constexpr double kGridSteps = 1 << kGridBits;
constexpr double kLongitudeMax = 180;
constexpr double kLatitudeMax = 85.05112878;
constexpr double kEarthRadiusM = 6372797.560856;  // Distances agree with Redis' only with this one.
constexpr double kRadiansOfADegree = std::numbers::pi / 180;
constexpr double kRightAngle = std::numbers::pi / 2;
// This is about a meter, and more than any error of rounding.
constexpr double kSlackDegrees = 1e-5;

// An axis runs from -max to max. Its upper end has a step of its own, which takes a 27th bit.
std::uint64_t GridStepOf(double degrees, double max) {
  return static_cast<std::uint64_t>((degrees + max) / (2 * max) * kGridSteps);
}

double MiddleOfGridStep(std::uint64_t step, double max) {
  const auto edge = [&](std::uint64_t at) {
    return static_cast<double>(at) / kGridSteps * (2 * max) - max;
  };
  return std::min((edge(step) + edge(step + 1)) / 2, max);
}

std::uint64_t Interleaved(std::uint64_t column, std::uint64_t row) {
  std::uint64_t bits = 0;
  for (int i = 0; i <= kGridBits; ++i)
    bits |= (column >> i & 1) << (2 * i + 1) | (row >> i & 1) << (2 * i);
  return bits;
}

// Each round closes the gaps between runs of bits that are twice as long as before.
std::uint64_t EvenBitsOf(std::uint64_t bits) {
  bits &= 0x5555555555555555;
  bits = (bits | bits >> 1) & 0x3333333333333333;
  bits = (bits | bits >> 2) & 0x0f0f0f0f0f0f0f0f;
  bits = (bits | bits >> 4) & 0x00ff00ff00ff00ff;
  bits = (bits | bits >> 8) & 0x0000ffff0000ffff;
  return (bits | bits >> 16) & 0xffffffff;
}

double MetersAlongMeridian(GeoPoint from, GeoPoint to) {
  return kEarthRadiusM *
         std::abs(to.latitude * kRadiansOfADegree - from.latitude * kRadiansOfADegree);
}

// Returns how many degrees the area extends from its center, in either direction of each axis.
GeoPoint ReachOfArea(const GeoArea& area) {
  const double north = (area.is_box ? area.height_m / 2 : area.radius_m) / kEarthRadiusM;
  const double latitude = std::abs(area.center.latitude) * kRadiansOfADegree;
  double east = std::numbers::pi;
  if (area.is_box) {
    // A box spans the most degrees on the side that is nearer to a pole.
    const double farthest = std::min(latitude + north, kLatitudeMax * kRadiansOfADegree);
    const double sine = std::sin(std::min(area.width_m / 4 / kEarthRadiusM, kRightAngle));
    east = 2 * std::asin(std::min(sine / std::cos(farthest), 1.0));
  } else if (latitude + north < kRightAngle) {
    east = std::asin(std::min(std::sin(north) / std::cos(latitude), 1.0));
  }
  return {east / kRadiansOfADegree + kSlackDegrees, north / kRadiansOfADegree + kSlackDegrees};
}

// Returns the numbers of the cells of 2^shift steps that lie between these degrees.
std::set<std::uint64_t> GridCellsBetween(double from, double to, double max, int shift) {
  std::set<std::uint64_t> cells;
  if (from > max || to < -max) return cells;
  const std::uint64_t last = GridStepOf(std::min(to, max), max) >> shift;
  for (std::uint64_t at = GridStepOf(std::max(from, -max), max) >> shift; at <= last; ++at)
    cells.insert(at);
  return cells;
}

}  // namespace

bool GeoPoint::IsOnGrid() const {
  return std::abs(longitude) <= kLongitudeMax && std::abs(latitude) <= kLatitudeMax;
}

std::uint64_t GeoScoreOf(GeoPoint point) {
  return Interleaved(GridStepOf(point.longitude, kLongitudeMax),
                     GridStepOf(point.latitude, kLatitudeMax));
}

GeoPoint GeoPointOf(double score) {
  const auto bits =
      static_cast<std::uint64_t>(std::abs(score) < 0x1p63 ? static_cast<std::int64_t>(score) : 0);
  return {MiddleOfGridStep(EvenBitsOf(bits >> 1), kLongitudeMax),
          MiddleOfGridStep(EvenBitsOf(bits), kLatitudeMax)};
}

Bytes GeohashOf(GeoPoint point) {
  static constexpr ByteView kDigits = "0123456789bcdefghjkmnpqrstuvwxyz";
  const std::uint64_t bits =
      Interleaved(GridStepOf(point.longitude, kLongitudeMax), GridStepOf(point.latitude, 90));
  Bytes text;
  for (int shift = 2 * kGridBits - 5; shift >= 0; shift -= 5) text += kDigits[bits >> shift & 31];
  return text + '0';
}

// This is the haversine formula.
double MetersBetween(GeoPoint from, GeoPoint to) {
  const auto half_sine = [](double one, double other) {
    return std::sin((other * kRadiansOfADegree - one * kRadiansOfADegree) / 2);
  };
  const double east = half_sine(from.longitude, to.longitude);
  if (east == 0) return MetersAlongMeridian(from, to);
  const double north = half_sine(from.latitude, to.latitude);
  const double cosines =
      std::cos(from.latitude * kRadiansOfADegree) * std::cos(to.latitude * kRadiansOfADegree);
  const double haversine = north * north + cosines * east * east;
  return 2 * kEarthRadiusM * std::asin(std::sqrt(std::min(haversine, 1.0)));
}

bool GeoArea::Contains(GeoPoint point) const {
  if (!is_box) return MetersBetween(center, point) <= radius_m;
  return MetersAlongMeridian(center, point) <= height_m / 2 &&
         MetersBetween(point, {center.longitude, point.latitude}) <= width_m / 2;
}

// The cells are the smallest that are as large as the reach, so three by three of them suffice,
// beside those for the upper ends of the axes.
std::vector<GeoCell> GeoArea::Cells() const {
  const GeoPoint reach = ReachOfArea(*this);
  const double steps =
      std::max(reach.longitude / kLongitudeMax, reach.latitude / kLatitudeMax) / 2 * kGridSteps;
  int shift = 0;
  while (shift < kGridBits - 1 && std::ldexp(1, shift) < steps) ++shift;
  std::set<std::uint64_t> columns;
  for (const double turn : {-360, 0, 360}) {
    const double middle = center.longitude + turn;
    columns.merge(
        GridCellsBetween(middle - reach.longitude, middle + reach.longitude, kLongitudeMax, shift));
  }
  const std::set<std::uint64_t> rows = GridCellsBetween(
      center.latitude - reach.latitude, center.latitude + reach.latitude, kLatitudeMax, shift);
  std::vector<GeoCell> cells;
  for (const std::uint64_t column : columns) {
    for (const std::uint64_t row : rows) {
      const std::uint64_t prefix = Interleaved(column, row);
      cells.push_back({prefix << 2 * shift, (prefix + 1) << 2 * shift});
    }
  }
  const std::uint64_t own = GeoScoreOf(center) >> 2 * shift << 2 * shift;
  std::ranges::sort(cells, {},
                    [&](GeoCell cell) { return std::pair(cell.begin != own, cell.begin); });
  return cells;
}

}  // namespace meridian::redis
