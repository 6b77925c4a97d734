// GEOADD, GEOSEARCH and their kin: sorted sets whose scores are positions (redis/geohash.h).

#include <array>
#include <charconv>

#include "redis/command_table.h"
#include "redis/geo_search.h"

namespace meridian::redis {
namespace {

// Requires a number of at most 20 digits before the point, and as many places.
Bytes FixedText(double number, int places) {
  std::array<char, 48> digits{};
  return {
      digits.begin(),
      std::to_chars(digits.begin(), digits.end(), number, std::chars_format::fixed, places).ptr};
}

void ReplyWithDistance(Reply& reply, double distance) {
  reply.Text(FixedText(distance, 4));
}

// Unlike a score, a coordinate has 17 places, less the zeros at their end.
void ReplyWithPoint(Reply& reply, GeoPoint point) {
  reply.Array(2);
  for (const double degrees : {point.longitude, point.latitude}) {
    Bytes text = FixedText(degrees, 17);
    text.erase(text.find_last_not_of('0') + 1);
    if (text.back() == '.') text.pop_back();
    reply.resp() == Resp::k3 ? reply.Append(',' + text + "\r\n") : reply.Text(text);
  }
}

// It is a ZADD with the same options.
void AddPositions(Words words, Slot& slot, Reply& reply) {
  bool only_new = false;
  bool only_old = false;
  std::size_t first = 2;
  for (; first < words.size(); ++first) {
    const bool is_nx = IsWord(words[first], "nx");
    const bool is_xx = IsWord(words[first], "xx");
    if (!is_nx && !is_xx && !IsWord(words[first], "ch")) break;
    only_new |= is_nx;
    only_old |= is_xx;
  }
  if ((words.size() - first) % 3 != 0 || (only_new && only_old)) return reply.Error(kSyntax);
  std::vector<Bytes> scored(words.begin(), words.first(first).end());
  for (std::size_t i = first; i < words.size(); i += 3) {
    const std::optional<GeoPoint> point = GeoPointIn(words[i], words[i + 1], reply);
    if (!point) return;
    scored.push_back(std::to_string(GeoScoreOf(*point)));
    scored.push_back(words[i + 2]);
  }
  FindCommand("zadd")->run.handle(scored, slot, reply);
}

template <bool kAsGeohash>
void ShowPositions(Words words, Slot& slot, Reply& reply) {
  std::optional<types::SortedSet> set = types::SortedSet::Open(slot, words[1]);
  if (!set) return reply.Error(kWrongType);
  reply.Array(words.size() - 2);
  for (const Bytes& member : words.subspan(2)) {
    const std::optional<double> score = set->ScoreOf(member);
    if (kAsGeohash) {
      score ? reply.Text(GeohashOf(GeoPointOf(*score))) : reply.Null();
    } else {
      score ? ReplyWithPoint(reply, GeoPointOf(*score)) : reply.NullArray();
    }
  }
}

void ShowDistance(Words words, Slot& slot, Reply& reply) {
  if (words.size() > 5) return reply.Error(kSyntax);
  const std::optional<double> unit_m = words.size() == 5 ? MetersOfUnit(words[4], reply) : 1;
  if (!unit_m) return;
  std::optional<types::SortedSet> set = types::SortedSet::Open(slot, words[1]);
  if (!set) return reply.Error(kWrongType);
  const std::optional<double> from = set->ScoreOf(words[2]);
  const std::optional<double> to = set->ScoreOf(words[3]);
  if (!from || !to) return reply.Null();
  ReplyWithDistance(reply, MetersBetween(GeoPointOf(*from), GeoPointOf(*to)) / *unit_m);
}

void ReplyWithMatches(Reply& reply, const GeoSearch& search, std::span<const GeoMatch> matches) {
  static constexpr std::size_t kMatchesBytesMax = std::size_t{128} << 20;
  const int extras = search.with_distance + search.with_score + search.with_point;
  reply.Array(matches.size());
  for (const auto& [member, distance] : matches) {
    if (extras != 0) reply.Array(static_cast<std::size_t>(extras) + 1);
    reply.Text(member.name);
    if (search.with_distance) ReplyWithDistance(reply, distance);
    if (search.with_score) reply.Integer(static_cast<std::int64_t>(member.score));
    if (search.with_point) ReplyWithPoint(reply, GeoPointOf(member.score));
    if (reply.bytes().size() > kMatchesBytesMax)
      return reply.Fail(OverLimit("ERR this reply has more than 128 MiB; ask for less at once"));
  }
}

void SearchInForm(Words words, GeoForm form, Slot& slot, Reply& reply) {
  std::optional<types::SortedSet> set = types::SortedSet::Open(slot, words[form.PlaceOfSource()]);
  if (!set) return reply.Error(kWrongType);
  const std::optional<GeoSearch> search = GeoSearchOf(words, form, *set, reply);
  if (!search) return;
  const std::vector<GeoMatch> matches = search->FindIn(*set);
  if (!search->destination) return ReplyWithMatches(reply, *search, matches);
  std::vector<ScoredName> members;
  members.reserve(matches.size());
  for (const auto& [member, distance] : matches)
    members.push_back({search->stores_distance ? distance : member.score, member.name});
  types::SortedSet::Store(slot, *search->destination, members);
  reply.Count(members.size());
}

template <GeoAreaBy kBy, bool kMayStore>
void SearchArea(Words words, Slot& slot, Reply& reply) {
  SearchInForm(words, {kBy, kMayStore}, slot, reply);
}

constexpr ByteView kOwnGeoOrder = "unsorted results come in another order";
constexpr ByteView kGeoStore = "as GEOSEARCH, and with STORE as GEOSEARCHSTORE";

constexpr RedisCommand kGeoCommands[] = {
    {"geoadd", -5, Use::kWrites, 1, 1, 1, AddPositions, "geo",
     "Adds members, or sets their positions.", "across regions a member's last position wins",
     kTakesConditions | kHasItems | kOptionsBeforeNumber},
    {"geodist", -4, Use::kReads, 1, 1, 1, ShowDistance, "geo",
     "Returns the distance between two members.", "", kMayFallBack},
    {"geohash", -2, Use::kReads, 1, 1, 1, ShowPositions<true>, "geo",
     "Returns the positions of members as geohashes.", "", kMayFallBack},
    {"geopos", -2, Use::kReads, 1, 1, 1, ShowPositions<false>, "geo",
     "Returns the longitudes and latitudes of members.", "", kMayFallBack},
    {"georadius", -6, Use::kWrites, 1, 1, 1, SearchArea<GeoAreaBy::kPoint, true>, "geo",
     "Returns or stores the members around a point.", kGeoStore, kStoresByOption},
    {"georadius_ro", -6, Use::kReads, 1, 1, 1, SearchArea<GeoAreaBy::kPoint, false>, "geo",
     "Returns the members around a point.", kOwnGeoOrder},
    {"georadiusbymember", -5, Use::kWrites, 1, 1, 1, SearchArea<GeoAreaBy::kMember, true>, "geo",
     "Returns or stores the members around a member.", kGeoStore, kStoresByOption},
    {"georadiusbymember_ro", -5, Use::kReads, 1, 1, 1, SearchArea<GeoAreaBy::kMember, false>, "geo",
     "Returns the members around a member.", kOwnGeoOrder},
    {"geosearch", -7, Use::kReads, 1, 1, 1, SearchArea<GeoAreaBy::kOptions, false>, "geo",
     "Returns the members within a circle or a box.", kOwnGeoOrder},
    {"geosearchstore", -8, Use::kWrites, 1, 2, 1, SearchArea<GeoAreaBy::kOptions, true>, "geo",
     "Stores the members within a circle or a box.", kKeysOfOneSlot, kStores},
};

}  // namespace

std::span<const RedisCommand> GeoCommands() {
  return kGeoCommands;
}

}  // namespace meridian::redis
