// How the HTTP server of one process reaches those of all others, for who looks at the whole system
// through it: the console.
//
//     GET /system                     what each of them says of itself      (io/http/system_survey)
//     GET /at/eu-west-1/kv/cart       what eu-west-1 answers to GET /kv/cart      (io/http/errand)
//
// Only processes of the topology are asked, only what changes nothing, and with the access token of
// who asks here: nobody learns more than he would there. Rows and keys of a restricted placement
// are carried only by processes of its regions.

#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "io/security/tls.h"
#include "io/tcp/tcp.h"

namespace meridian::io {

struct Neighbour {
  std::string name;  // "eu-west-1"
  Endpoint http;
  std::string facts;              // a JSON object: what the topology says of it
  bool holds_restricted = false;  // It has rows that must not enter this process's region.
};

struct SystemMap {
  std::string system;
  std::string facts;  // a JSON object: regions, placements, namespaces
  std::vector<Neighbour> processes;
  // For each namespace, whether its rows may enter this process's region. Nothing: all may.
  std::optional<std::map<std::string, bool>> may_enter = {};
};

struct Neighbours {
  std::function<SystemMap()> map;
  std::function<TlsContext()> tls;  // for the next connection; gives none: all is in clear
};

}  // namespace meridian::io
