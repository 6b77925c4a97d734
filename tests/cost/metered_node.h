// A whole node, alone in its region, whose disk counts what is read and written. Clients reach it
// through the real Redis conversation and HTTP routes, without sockets.
//
//     MeteredNode node;
//     node.Redis("SET a 1;GET a");                 a pipeline
//     node.Http("PUT /kv/a {\"value\":\"x\"}");
//
// The Redis databases are the namespaces "default", which has a change feed, and "small".

#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "base/ports.h"
#include "support/memory_disk.h"

namespace meridian::cost {

// Splits a text at each separator.
std::vector<std::string> Split(const std::string& text, char separator);

// The topology file of the node.
std::string TopologyText();
// Returns the same with a home.
std::string HomeTopologyText();

class MeteredNode {
 public:
  struct HttpResult {
    unsigned status = 0;
    std::string body;
  };

  explicit MeteredNode(bool is_home = false);  // In a home, there is no feed and no HTTP.
  ~MeteredNode();

  // Replaces the Redis connection by a new one.
  void Reconnect();
  // Commands are separated by ';' and words by ' '. A '~' stands for a blank within a word.
  Bytes Redis(const std::string& pipeline);
  // Takes the method, the target and perhaps a body, separated by blanks.
  HttpResult Http(const std::string& request);
  // Lets time pass, in which the node does its background work.
  void Pass(Duration time);

  std::uint64_t NowSeconds() const;
  const MemoryDisk& disk() const;

 private:
  class Parts;
  std::unique_ptr<Parts> parts_;
};

}  // namespace meridian::cost
