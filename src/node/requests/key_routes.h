// Whether a namespace may run a request on a key, in a database that has prefixes or whose keys are
// moving. The node that runs the request judges it, by the view that it has then.

#pragma once

#include <optional>

#include "api/answer.h"
#include "api/command.h"
#include "topology/ring.h"

namespace meridian::node {

// Refuses the write of a move whose term is over.
std::optional<api::ClientAnswer> ObjectionToMoveTerm(const topology::Ring& ring,
                                                     const api::RequestOptions& options);

// Refuses a client's request to a namespace that a move has left without keys. The client's own
// node judges this, because that namespace may be removed before the request is answered.
std::optional<api::ClientAnswer> ObjectionToLeftNamespace(const topology::Ring& ring,
                                                          NamespaceId space, ByteView key,
                                                          const api::RequestOptions& options);

// Clients use only the namespace that serves the key, and a move writes only to the others.
std::optional<api::ClientAnswer> ObjectionToRoute(const topology::Ring& ring, NamespaceId space,
                                                  ByteView key, const api::RequestOptions& options,
                                                  bool writes);

}  // namespace meridian::node
