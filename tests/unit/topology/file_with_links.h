// A topology file of three regions, for the tests of links.

#pragma once

#include <string>
#include <variant>

#include "topology/topology_text.h"

namespace meridian::topology {

// Region us is on line 3, and `links` begin on line 9. Only us and eu hold the placement `west`.
inline std::string TextWithLinks(const std::string& links, const std::string& of_us = "") {
  const auto region = [](const std::string& name, const std::string& id) {
    return "  " + name + ": {id: " + id + ", nodes: {" + name +
           "-1: {id: 1, rack: a, host: " + name + ", http: 1, ring: 2, client: 3}}, gateways: {" +
           name + "-gw: {id: 1, host: " + name + ", http: 5, ring: 6, wan: 7}}}\n";
  };
  return "epoch: 1\nregions:\n" + region("us", "1" + of_us) + region("eu", "2") +
         region("ap", "3") +
         "placements: {all: {id: 1, replicas: {us: 1, eu: 1, ap: 1}}, "
         "west: {id: 2, replicas: {us: 1, eu: 1}}}\n"
         "namespaces: {default: {id: 1, placement: all, write_level: global_quorum}}\nlinks:\n  " +
         links + '\n';
}

inline Topology TopologyWithLinks(const std::string& links, const std::string& of_us = "") {
  return std::get<Topology>(ParseTopology(TextWithLinks(links, of_us)));
}

}  // namespace meridian::topology
