#include "node/requests/key_routes.h"

#include <algorithm>
#include <utility>

namespace meridian::node {

std::optional<api::ClientAnswer> ObjectionToMoveTerm(const topology::Ring& ring,
                                                     const api::RequestOptions& options) {
  const std::optional<topology::KeyMove>& move = ring.topology().key_move;
  if (options.move_term == 0 || (move && move->term == options.move_term)) return std::nullopt;
  return api::Refused(api::Status::kBadRequest, "the move is in another term here");
}

std::optional<api::ClientAnswer> ObjectionToLeftNamespace(const topology::Ring& ring,
                                                          NamespaceId space, ByteView key,
                                                          const api::RequestOptions& options) {
  const DatabaseRouting* const routing = ring.routing().Of(space);
  if (routing == nullptr || options.move_term != 0 || routing->coming ||
      std::ranges::binary_search(routing->servers, space)) {
    return std::nullopt;
  }
  return api::Refused(api::Status::kBadRequest, routing->WhyNotIn(space, key));
}

std::optional<api::ClientAnswer> ObjectionToRoute(const topology::Ring& ring, NamespaceId space,
                                                  ByteView key, const api::RequestOptions& options,
                                                  bool writes) {
  const DatabaseRouting* const routing = ring.routing().Of(space);
  if (options.move_term == 0) {
    std::string why = routing == nullptr ? std::string() : routing->WhyNotIn(space, key);
    if (why.empty()) return std::nullopt;
    return api::Refused(api::Status::kBadRequest, std::move(why));
  }
  if (!writes) return std::nullopt;
  if (routing != nullptr && routing->ServerOf(key) != space)
    return ObjectionToMoveTerm(ring, options);
  return api::Refused(api::Status::kBadRequest, "a move writes no key that is served");
}

}  // namespace meridian::node
