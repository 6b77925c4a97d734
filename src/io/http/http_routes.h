// A request of the HTTP API as a command to the machine; nothing here touches a socket.
//
//     PUT /ns/cart/kv/a%2Fb?W=2  {"value": "x"}   ->  Route: Put{{"cart", "a/b", W = 2}, "x"}
//     POST /kv/a                                  ->  HttpResponse: 405, Allow: GET, HEAD, ...
//     PUT /set/cart/milk                          ->  type_routes
//
// The key is everything between /kv/ and the query, percent-decoded, and may hold any byte. What a
// client asks for and this release does not know is refused, never ignored. docs/http.md is the
// contract; io/http/http_answers.h is the way back.

#pragma once

#include <boost/beast/http/message.hpp>
#include <boost/beast/http/string_body.hpp>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "api/command.h"

namespace meridian::io {

using HttpRequest = boost::beast::http::request<boost::beast::http::string_body>;
using HttpResponse = boost::beast::http::response<boost::beast::http::string_body>;

inline constexpr std::string_view kContextHeader = "X-Meridian-Context";
inline constexpr std::string_view kSessionHeader = "X-Meridian-Session";

enum class Page : std::uint8_t {
  kKey,
  kHealth,
  kReady,
  kRegionReady,  // whether clients should come to this region
  kNodeReady,    // whether they should come to this node
  kRedisReady,   // how fit this node is for Sentinel clients
  kWriters,      // who still writes to a drained region
  kDisconnect,   // sends those clients away
  kEvidence,     // for verdicts about the region
  kAdmit,        // clients, to a region that has not caught up
  kRescue,       // of a region that was removed
  kFinalize,     // of an upgrade
  kMetrics,
  kHistory,
  kStatus,
  kRing,
  kConflicts,
  kHomeKey,
  kAudit,
  kTopology,
  kSizes,        // of partitions
  kRepairOrder,  // of a gateway: has it compare regions
  kRepair,       // how far that is
  kHot,          // keys that are asked for most
  kSlow,         // The slow log of Redis commands.
  kPlan,         // of a change of the topology
  kBackup,       // encoded commands of `meridian backup` and `restore`
  kEvents,       // the audit log
  kRevocation,   // of one access token
  kOpenApi,
  kConsole,  // a file of the page for people
  kSystem,   // what all processes say of themselves
  kTypes     // counters, sets, maps, lists of keys and batches: `shown` says what
};

// The process answers these pages itself, by HttpExtras::steering.
inline bool SteersClients(Page page) {
  return page == Page::kRedisReady || page == Page::kWriters || page == Page::kDisconnect;
}

// What an answer about data types tells (io/http/type_answers).
enum class Shown : std::uint8_t {
  kWritten,  // that a put or a delete was done, and its context
  kValue,    // of a key
  kCount,
  kMember,  // that it is one
  kField,
  kMembers,
  kFields,
  kRemoved,  // how many were
  kRanking,  // These three are of sorted sets (io/http/sorted_set_routes.h).
  kScore,
  kUnranked,
  kKeys,
  kChanges,
  kEach,  // of a batch: every answer
  kAll    // of a batch: whether all of it was done
};

struct ConsoleFile;

// What the answer has to look like.
struct Shape {
  Page page = Page::kKey;
  const ConsoleFile* file = nullptr;  // of Page::kConsole
  bool write = false;                 // a put or a delete
  bool raw = false;                   // Accept: application/octet-stream
  bool context_header = false;        // the context goes in the header (too)
  Shown shown = Shown::kValue;        // of Page::kTypes
  std::vector<Shown> each = {};       // of Shown::kEach
  std::vector<Bytes> names = {};      // of Shown::kAll: whose contexts are told; empty: nobody's
  // The preconditions of a read (io/http/conditional_read.h).
  std::optional<std::string> if_match = {};
  std::optional<std::string> if_none_match = {};
  std::uint32_t intervals = 0;    // of Page::kHistory
  std::string query = {};         // of Page::kRedisReady
  bool fails_if_cut_off = false;  // of Page::kRegionReady
};

struct Route {
  api::Command command;  // no meaning for pages that the machine does not make
  Shape shape;
};

struct OfferedPath {
  std::string_view path;     // "/kv/{key}"
  std::string_view methods;  // "GET, HEAD, PUT, DELETE"
};
// All that there are, without those that begin with /ns/{namespace}.
std::vector<OfferedPath> OfferedPaths();

// Where the request goes, or the error to answer it with.
std::variant<Route, HttpResponse> RouteRequest(HttpRequest request, std::uint32_t timeout_ms_max);

}  // namespace meridian::io
