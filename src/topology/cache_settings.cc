#include "topology/cache_settings.h"

#include <string_view>

#include "topology/yaml_map.h"

namespace meridian::topology {
namespace {

constexpr const char* kEvictAbove = "evict_above";
constexpr std::string_view kSizeUnits = "KMGT";
constexpr std::uint64_t kCacheBytesLeast = std::uint64_t{64} << 10;
constexpr std::uint64_t kCacheBytesMost = std::uint64_t{1} << 50;

}  // namespace

std::string CacheSizeText(std::uint64_t bytes) {
  std::size_t place = 0;
  for (bytes >>= 10; bytes % 1024 == 0 && place + 1 < kSizeUnits.size(); ++place) bytes >>= 10;
  return std::to_string(bytes) + kSizeUnits[place];
}

void ReadEvictAbove(YamlMap& map, Placement& placement) {
  const std::string text = map.Word(kEvictAbove, "a size, such as 10G", "");
  if (text.empty()) return;
  // The topology is written back in units of at least 1K, so bytes are rounded down to those.
  const std::uint64_t bytes = ParseByteSize(text).value_or(0) / 1024 * 1024;
  if (placement.IsHome()) {
    map.Complain(map.LineOf(kEvictAbove),
                 "a home never evicts, because it may hold jobs and locks; give the cache a "
                 "placement without \"home\"");
  } else if (bytes < kCacheBytesLeast || bytes > kCacheBytesMost) {
    map.Complain(
        map.LineOf(kEvictAbove),
        "\"evict_above\" is " + Quoted(text) +
            "; give a whole number and a unit, or bytes, from 64K to 1024T, such as 1536M or 10G");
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
