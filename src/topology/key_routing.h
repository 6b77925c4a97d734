// The routing of each Redis database that has prefixes, or whose keys are moving.
//
//     const DatabaseRouting* const routing = ring.routing().Of(space);
//     if (routing != nullptr && routing->ServerOf(key) != space) ...

#pragma once

#include <map>
#include <memory>

#include "base/database_routing.h"
#include "topology/topology.h"

namespace meridian::topology {

class KeyRouting {
 public:
  using Databases = std::map<std::uint16_t, std::shared_ptr<const DatabaseRouting>>;

  KeyRouting() = default;
  explicit KeyRouting(const Topology& topology);

  // Returns null for a namespace that serves all of its keys.
  const DatabaseRouting* Of(NamespaceId space) const {
    const auto found = by_space_.find(space);
    return found == by_space_.end() ? nullptr : found->second;
  }
  const Databases& databases() const { return databases_; }

 private:
  Databases databases_;
  std::map<NamespaceId, const DatabaseRouting*> by_space_;
};

}  // namespace meridian::topology
