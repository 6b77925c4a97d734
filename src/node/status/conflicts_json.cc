#include "node/status/conflicts_json.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "base/base64url.h"
#include "base/utf8.h"
#include "crdt/types/types.h"

namespace meridian::node {
namespace {

using nlohmann::json;

// As the HTTP API writes values that are not text.
std::string Base64(ByteView bytes) {
  std::string text = ToBase64Url(bytes);
  std::ranges::replace(text, '-', '+');
  std::ranges::replace(text, '_', '/');
  text.append((4 - text.size() % 4) % 4, '=');
  return text;
}

void AddValue(const crdt::Version& version, json& shown) {
  if (!version.value) {
    shown["deleted"] = true;
  } else if (Utf8Prefix(*version.value) == version.value->size()) {
    shown["value"] = *version.value;
  } else {
    shown["value"] = Base64(*version.value);
    shown["encoding"] = "base64";
  }
}

json ConflictingVersion(const topology::Topology& topology, const crdt::Version& version) {
  const Actor actor = version.dot.actor;
  const topology::Region* const region = topology.FindRegion(actor.region());
  json shown;
  AddValue(version, shown);
  shown["region"] = region == nullptr ? std::to_string(actor.region().value) : region->name;
  shown["node"] = topology.NameOf({actor.region(), Role::kNode, actor.node().value});
  shown["written_ms"] = version.stamp.milliseconds();
  shown["dot"] = ToString(version.dot);
  return shown;
}

}  // namespace

std::string ConflictsJson(const topology::Topology& topology, const crdt::RowKey& key,
                          const crdt::Row& row) {
  const topology::Namespace* const space = topology.FindNamespace(key.space);
  const topology::Policy policy = space == nullptr ? topology::Policy::kSiblings : space->policy;
  std::vector<const crdt::Version*> versions;
  for (const crdt::Version& version : row.versions) {
    if (!version.is_header) versions.push_back(&version);
  }
  std::ranges::sort(versions, [](const crdt::Version* one, const crdt::Version* other) {
    return std::tie(one->stamp, one->dot) > std::tie(other->stamp, other->dot);
  });
  json page;
  page["policy"] = policy == topology::Policy::kLww ? "lww" : "siblings";
  page["versions"] = json::array();
  for (const crdt::Version* version : versions) {
    page["versions"].push_back(ConflictingVersion(topology, *version));
    page["versions"].back()["shown"] = crdt::Shows(crdt::TypeOf(policy), row, *version);
  }
  return page.dump();
}

}  // namespace meridian::node
