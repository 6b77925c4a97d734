#include "api/missing_namespace.h"

#include <algorithm>

#include "base/namespace_refusals.h"

namespace meridian::api {
namespace {

constexpr std::size_t kNamesShown = 20;

}  // namespace

std::string MissingNamespace(const topology::Topology& topology, const std::string& name) {
  const auto& namespaces = topology.namespaces;
  std::string names;
  for (std::size_t i = 0; i < std::min(namespaces.size(), kNamesShown); ++i) {
    names += (i == 0 ? "" : ", ") + namespaces[i].name;
  }
  if (namespaces.size() > kNamesShown) {
    names += " and " + std::to_string(namespaces.size() - kNamesShown) + " more";
  }
  return std::string(kNoSuchNamespace) + name + "'; there are " + names;
}

}  // namespace meridian::api
