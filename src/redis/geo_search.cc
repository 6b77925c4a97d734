#include "redis/geo_search.h"

#include <algorithm>
#include <utility>

#include "base/double_text.h"

namespace meridian::redis {
namespace {

constexpr std::size_t kGeoPageMembers = 256;

// Each step returns false once it has replied with an error. Of several errors, it finds the same
// one as Redis.
class GeoSearchParser {
 public:
  GeoSearchParser(Words words, GeoForm form, types::SortedSet& set, Reply& reply)
      : name_(words[0]),
        rest_(words.subspan(form.PlaceOfSource() + 1)),
        form_(form),
        set_(set),
        reply_(reply) {
    if (form.PlaceOfSource() != 1) search_.destination = words[1];
  }

  std::optional<GeoSearch> Parse() {
    if (form_.by == GeoAreaBy::kPoint && !(ReadPoint() && ReadRadius())) return std::nullopt;
    if (form_.by == GeoAreaBy::kMember && !ReadMemberAndRadius()) return std::nullopt;
    while (!rest_.empty()) {
      if (!ReadOption()) return std::nullopt;
    }
    return IsConsistent() ? std::optional(search_) : std::nullopt;
  }

 private:
  ByteView Next() { return std::exchange(rest_, rest_.subspan(1)).front(); }

  // Passes this option, if it comes next and has so many words behind it.
  bool Takes(ByteView option, std::size_t arguments = 0) {
    if (rest_.size() <= arguments || !IsWord(rest_[0], option)) return false;
    Next();
    return true;
  }

  bool Refuse(ByteView error) {
    reply_.Error(error);
    return false;
  }

  bool ReadPoint() {
    const ByteView longitude = Next();
    const std::optional<GeoPoint> point = GeoPointIn(longitude, Next(), reply_);
    search_.area.center = point.value_or(GeoPoint{});
    return has_point_ = point.has_value();
  }

  // If the whole key is missing, any center will do.
  bool ReadMember() {
    const std::optional<double> score = set_.ScoreOf(Next());
    if (!score && set_.Ranks().size() != 0)
      return Refuse("ERR could not decode requested zset member");
    if (score) search_.area.center = GeoPointOf(*score);
    is_key_missing_ = !score;
    return has_member_ = true;
  }

  bool ReadMemberAndRadius() {
    if (!ReadMember()) return false;
    if (!is_key_missing_) return ReadRadius();
    rest_ = rest_.subspan(2);
    return true;
  }

  bool ReadUnit() {
    const std::optional<double> unit_m = MetersOfUnit(Next(), reply_);
    search_.unit_m = unit_m.value_or(1);
    return unit_m.has_value();
  }

  bool ReadRadius() {
    const std::optional<double> radius = DoubleIn(Next());
    if (!radius) return Refuse("ERR need numeric radius");
    if (*radius < 0) return Refuse("ERR radius cannot be negative");
    if (!ReadUnit()) return false;
    search_.area.radius_m = *radius * search_.unit_m;
    return has_radius_ = true;
  }

  bool ReadBox() {
    const std::optional<double> width = DoubleIn(Next());
    const std::optional<double> height = DoubleIn(Next());
    if (!width) return Refuse("ERR need numeric width");
    if (!height) return Refuse("ERR need numeric height");
    if (*width < 0 || *height < 0) return Refuse("ERR height or width cannot be negative");
    if (!ReadUnit()) return false;
    search_.area.width_m = *width * search_.unit_m;
    search_.area.height_m = *height * search_.unit_m;
    return search_.area.is_box = true;
  }

  bool ReadCount() {
    const std::optional<std::int64_t> count = IntegerIn(Next());
    if (!count) return Refuse(kNoInteger);
    if (*count <= 0) return Refuse("ERR COUNT must be > 0");
    search_.count = static_cast<std::size_t>(*count);
    return true;
  }

  bool ReadOrder(GeoSearch::Order order) {
    search_.order = order;
    return true;
  }

  bool ReadDestination(bool stores_distance) {
    search_.destination = Next();
    search_.stores_distance = stores_distance;
    return true;
  }

  bool ReadOption() {
    if (Takes("withdist")) return search_.with_distance = true;
    if (Takes("withhash")) return search_.with_score = true;
    if (Takes("withcoord")) return search_.with_point = true;
    if (Takes("any")) return search_.takes_any = true;
    if (Takes("asc")) return ReadOrder(GeoSearch::Order::kNearestFirst);
    if (Takes("desc")) return ReadOrder(GeoSearch::Order::kFarthestFirst);
    if (Takes("count", 1)) return ReadCount();
    if (form_.by == GeoAreaBy::kOptions) {
      if (form_.may_store && Takes("storedist")) return search_.stores_distance = true;
      if (!has_point_ && Takes("frommember", 1)) return ReadMember();
      if (!has_member_ && Takes("fromlonlat", 2)) return ReadPoint();
      if (!search_.area.is_box && Takes("byradius", 2)) return ReadRadius();
      if (!has_radius_ && Takes("bybox", 3)) return ReadBox();
    } else if (form_.may_store) {
      if (Takes("store", 1)) return ReadDestination(false);
      if (Takes("storedist", 1)) return ReadDestination(true);
    }
    return Refuse(kSyntax);
  }

  bool IsConsistent() {
    const bool by_options = form_.by == GeoAreaBy::kOptions;
    if (search_.destination &&
        (search_.with_distance || search_.with_score || search_.with_point)) {
      return Refuse(Bytes(by_options ? "ERR GEOSEARCHSTORE" : "ERR STORE option in GEORADIUS") +
                    " is not compatible with WITHDIST, WITHHASH and WITHCOORD options");
    }
    if (by_options && !has_point_ && !has_member_)
      return Refuse("ERR exactly one of FROMMEMBER or FROMLONLAT can be specified for " + name_);
    if (by_options && !has_radius_ && !search_.area.is_box)
      return Refuse("ERR exactly one of BYRADIUS and BYBOX can be specified for " + name_);
    if (search_.takes_any && search_.count == SIZE_MAX)
      return Refuse("ERR the ANY argument requires COUNT argument");
    return true;
  }

  const Bytes& name_;
  Words rest_;
  const GeoForm form_;
  types::SortedSet& set_;
  Reply& reply_;
  GeoSearch search_;
  bool has_point_ = false;
  bool has_member_ = false;
  bool has_radius_ = false;
  bool is_key_missing_ = false;
};

// Cells are read in pages, so that no more than `wanted` members have to be found.
std::vector<GeoMatch> MembersInArea(const GeoSearch& search, types::SortedSet& set,
                                    std::size_t wanted) {
  std::vector<GeoMatch> matches;
  const Ranking ranking = set.Ranks();
  for (const GeoCell& cell : search.area.Cells()) {
    const std::size_t end = ranking.RankOf({static_cast<double>(cell.end), {}});
    for (std::size_t rank = ranking.RankOf({static_cast<double>(cell.begin), {}}); rank < end;
         rank += kGeoPageMembers) {
      for (const ScoredName& member :
           set.Slice(ranking, {rank, std::min(kGeoPageMembers, end - rank)})) {
        const GeoPoint point = GeoPointOf(member.score);
        if (!search.area.Contains(point)) continue;
        matches.push_back({member, MetersBetween(search.area.center, point) / search.unit_m});
        if (matches.size() == wanted) return matches;
      }
    }
  }
  return matches;
}

}  // namespace

// A count without ANY asks for the nearest.
std::vector<GeoMatch> GeoSearch::FindIn(types::SortedSet& set) const {
  std::vector<GeoMatch> matches = MembersInArea(*this, set, takes_any ? count : SIZE_MAX);
  if (order != Order::kAny || (count != SIZE_MAX && !takes_any)) {
    const double sign = order == Order::kFarthestFirst ? -1 : 1;
    std::ranges::sort(matches, {}, [&](const GeoMatch& match) {
      return std::pair(sign * match.distance, match.member);
    });
  }
  matches.resize(std::min(matches.size(), count));
  return matches;
}

std::optional<GeoPoint> GeoPointIn(ByteView longitude, ByteView latitude, Reply& reply) {
  const std::optional<double> east = DoubleIn(longitude);
  const std::optional<double> north = DoubleIn(latitude);
  if (!east || !north) {
    reply.Error(kNoFloat);
    return std::nullopt;
  }
  const GeoPoint point{*east, *north};
  if (point.IsOnGrid()) return point;
  reply.Error("ERR invalid longitude,latitude pair " + std::to_string(*east) + ',' +
              std::to_string(*north));
  return std::nullopt;
}

std::optional<double> MetersOfUnit(ByteView unit, Reply& reply) {
  if (IsWord(unit, "m")) return 1;
  if (IsWord(unit, "km")) return 1000;
  if (IsWord(unit, "ft")) return 0.3048;
  if (IsWord(unit, "mi")) return 1609.34;
  reply.Error("ERR unsupported unit provided. please use M, KM, FT, MI");
  return std::nullopt;
}

std::optional<GeoSearch> GeoSearchOf(Words words, GeoForm form, types::SortedSet& set,
                                     Reply& reply) {
  return GeoSearchParser(words, form, set, reply).Parse();
}

}  // namespace meridian::redis
