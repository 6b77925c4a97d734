#include "sim/world/planted_pubsub.h"

#include "local/messages/home_messages.h"

namespace meridian::sim {
namespace {

Bytes WithDependencies(const Bytes& body, void (*alter)(local::Dependencies&)) {
  std::optional<local::Publication> publication = UnpackIf<local::Publication>(body);
  if (!publication) return body;
  alter(publication->dependencies);
  return local::Pack(*publication);
}

}  // namespace

Bytes ForgetDependencies(const Bytes& body) {
  return WithDependencies(body, [](local::Dependencies& all) { all.dots.clear(); });
}

Bytes ForgetEarlierDependencies(const Bytes& body) {
  return WithDependencies(body, [](local::Dependencies& all) {
    if (all.is_cumulative) all.dots.clear();
  });
}

Bytes ForgetHomePositions(const Bytes& body) {
  return WithDependencies(body, [](local::Dependencies& all) { all.homes.clear(); });
}

Bytes KeepOldCounts(const Bytes& body) {
  std::optional<local::SubscriberCounts> counts = UnpackIf<local::SubscriberCounts>(body);
  if (!counts) return body;
  counts->is_pass_complete = false;
  return local::Pack(*counts);
}

}  // namespace meridian::sim
