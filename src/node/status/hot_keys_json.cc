#include "node/status/hot_keys_json.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "base/base64url.h"
#include "base/utf8.h"

namespace meridian::node {
namespace {

nlohmann::json ListOf(const topology::Topology& topology, const std::vector<HotKey>& keys) {
  nlohmann::json list = nlohmann::json::array();
  for (const HotKey& hot : keys) {
    const auto space = std::ranges::find(topology.namespaces, hot.space, &topology::Namespace::id);
    if (space == topology.namespaces.end()) continue;
    nlohmann::json shown{{"namespace", space->name}, {"per_second", hot.per_second}};
    const bool is_text = Utf8Prefix(hot.key) == hot.key.size();
    shown["key"] = is_text ? hot.key : ToBase64Url(hot.key);
    if (!is_text) shown["encoding"] = "base64url";
    list.push_back(std::move(shown));
  }
  return list;
}

}  // namespace

std::string HotKeysJson(const std::string& name, const topology::Topology& topology,
                        const HotKeys& hot, Instant now) {
  const nlohmann::json page{{"node", name},
                            {"read", ListOf(topology, hot.Hottest(now, HotKeys::Use::kRead))},
                            {"written", ListOf(topology, hot.Hottest(now, HotKeys::Use::kWrite))}};
  return page.dump();
}

}  // namespace meridian::node
