// Sends one HTTP request to many processes of a system at once.

#pragma once

#include <string>
#include <vector>

#include "io/http/http_client.h"
#include "topology/topology.h"

namespace meridian::cli {

struct Endpoint {
  std::string name;
  topology::Address http;
  bool is_node = true;
};

// Returns the nodes and gateways of all regions that were not removed.
std::vector<Endpoint> EndpointsOf(const topology::Topology& topology);

struct EndpointReply {
  int status = 0;  // It is 0 if there was no reply.
  Bytes body{};
  bool was_sent = false;

  // Describes a reply whose status is not 200.
  std::string Problem() const;
};

// The replies are in the order of the endpoints.
std::vector<EndpointReply> FetchFromAll(const std::vector<Endpoint>& endpoints,
                                        const io::HttpCall& call);

}  // namespace meridian::cli
