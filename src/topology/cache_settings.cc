#include "topology/cache_settings.h"

#include <algorithm>
#include <cctype>
#include <charconv>
#include <string_view>

#include "topology/yaml_map.h"

namespace meridian::topology {
namespace {

constexpr const char* kEvictAbove = "evict_above";
constexpr std::string_view kSizeUnits = "KMGT";
constexpr std::uint64_t kCacheBytesLeast = std::uint64_t{64} << 10;
constexpr std::uint64_t kCacheBytesMost = std::uint64_t{1} << 50;

// Returns 0 unless the text is a whole number with a unit, such as 10G, 10GB or 10 GiB.
std::uint64_t CacheSizeIn(std::string_view text) {
  std::uint64_t count = 0;
  const char* const end = text.data() + text.size();
  const auto parsed = std::from_chars(text.data(), end, count);
  std::string unit(parsed.ptr, end);
  std::erase(unit, ' ');
  for (char& one : unit) one = static_cast<char>(std::toupper(static_cast<unsigned char>(one)));
  if (parsed.ec != std::errc() || unit.empty()) return 0;
  const std::size_t place = kSizeUnits.find(unit.front());
  unit.erase(0, 1);
  if (place == std::string_view::npos || !(unit.empty() || unit == "B" || unit == "IB")) return 0;
  const std::size_t shift = 10 * (place + 1);
  return count > kCacheBytesMost >> shift ? 0 : count << shift;
}

}  // namespace

std::string CacheSizeText(std::uint64_t bytes) {
  std::size_t place = 0;
  for (bytes >>= 10; bytes % 1024 == 0 && place + 1 < kSizeUnits.size(); ++place) bytes >>= 10;
  return std::to_string(bytes) + kSizeUnits[place];
}

void ReadEvictAbove(YamlMap& map, Placement& placement) {
  const std::string text = map.Word(kEvictAbove, "a size, such as 10G", "");
  if (text.empty()) return;
  const std::uint64_t bytes = CacheSizeIn(text);
  if (placement.IsHome()) {
    map.Complain(map.LineOf(kEvictAbove),
                 "a home never evicts, because it may hold jobs and locks; give the cache a "
                 "placement without \"home\"");
  } else if (bytes < kCacheBytesLeast) {
    map.Complain(map.LineOf(kEvictAbove),
                 "\"evict_above\" is " + Quoted(text) +
                     "; give a whole number and a unit, from 64K to 1024T, such as 1536M or 10G");
  } else {
    placement.evict_above = bytes;
  }
}

void CheckSpaceOfCache(YamlMap& map, const Placement& placement, const Namespace& space) {
  const auto refuse_if = [&](bool is_wrong, const std::string& key) {
    if (!placement.IsCache() || !is_wrong) return;
    map.Complain(map.LineOf(key), "its placement " + placement.name +
                                      " has \"evict_above\", so any key may be deleted; leave \"" +
                                      key + "\" out, or choose another placement");
  };
  refuse_if(space.linearizable, "linearizable");
  refuse_if(space.grow_only, "grow_only");
  refuse_if(space.write_level != WriteLevel::kLocalQuorum, "write_level");
}

void CompareEviction(const Placement& was, const Placement& is, TopologyPlan& plan) {
  if (was.evict_above == is.evict_above) return;
  const std::string subject = "placement " + is.name;
  if (!is.IsCache()) return plan.changes.push_back(subject + " no longer evicts");
  plan.changes.push_back(subject + " evicts above " + CacheSizeText(is.evict_above));
  if (was.IsCache() && was.evict_above < is.evict_above) return;
  plan.risks.push_back(plan.changes.back() +
                       ": the oldest keys of all its namespaces are deleted, in every region");
}

}  // namespace meridian::topology
