// Asks processes over HTTP how they are: /ready and /status, and what the gateways know of the WAN.
//
// Tolerant of fields that are missing or new: an older or younger process still shows what it has.

#pragma once

#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <vector>

#include "base/bytes.h"
#include "base/time.h"
#include "cli/sandbox/sandbox.h"
#include "topology/topology.h"

namespace meridian::cli {

// Whether requests at local_quorum would succeed there now.
// A node that only waits for other regions counts as ready, because that can take any time.
bool IsReady(const topology::Address& http);
// Whether it has started, though its peers may be down.
bool HasStarted(const topology::Address& http);
// Waits while the node has its disk, and loads what its region has missed.
void AwaitReturn(const topology::Address& http, Duration patience);
// Whether it is a node that runs, and is not a member of the ring yet.
bool AwaitsPlace(const topology::Address& http);
// Nothing if it does not answer with a JSON object.
std::optional<nlohmann::json> StatusOf(const topology::Address& http);

// What a process says of itself, or why it says nothing.
struct Answer {
  std::optional<nlohmann::json> status;
  bool is_ready = false;
  std::string refusal;  // empty: it did not refuse; without `status` it does not answer
  WallTime asked{};     // `status` was made between these two, by this machine's clock.
  WallTime answered{};
};
// Asks all of them at once, for one that is far away takes its time. In their order.
std::vector<Answer> AskAll(const std::vector<topology::Address>& http);

// What a node itself holds of a key. Nothing if it does not answer so.
std::optional<nlohmann::json> CopyOf(const topology::Address& http, const std::string& space,
                                     ByteView key);

// The concurrent versions of a key as a quorum holds them. Nothing if the node does not answer so.
std::optional<nlohmann::json> ConflictsOf(const topology::Address& http, const std::string& space,
                                          ByteView key);

// The keys that a node is asked for most. Nothing if it does not answer so.
std::optional<nlohmann::json> HotKeysOf(const topology::Address& http);

// Begins an audit of what the node holds; its figures then. Nothing if it does not begin.
std::optional<nlohmann::json> BeginAudit(const topology::Address& http, bool rebuild);

// How far `target` is behind `origin`, as the gateway `told_by` says.
struct Lag {
  std::string origin;
  std::string target;
  std::string told_by;
  bool unknown = false;  // the origin has not been heard of lately: the figures are old
  std::optional<double> seconds;
  std::optional<std::uint64_t> mutations;
  std::optional<double> p50_ms;
  std::optional<double> p99_ms;
  std::optional<double> max_ms;
  // The origin's clock is at least so far ahead of the target's, if that is beyond the limit.
  std::optional<double> clock_ahead_ms{};
  bool paused = false;
};

// What a gateway's connection to a peer has carried.
struct LinkFigures {
  std::string gateway;
  std::string peer;
  std::optional<std::uint64_t> bytes_sent;
  std::optional<std::uint64_t> bytes_received;
  std::optional<std::uint64_t> plain_bytes;  // sent, before compression
};

struct WanFigures {
  std::vector<Lag> lags;
  std::vector<LinkFigures> links;
  std::vector<std::string> silent;  // gateways that did not answer
};

WanFigures AskGateways(const topology::Topology& topology);

// Whether every region but `origin` is known to hold all that `origin` has. Nothing when a gateway
// does not tell.
std::optional<bool> AllHold(const topology::Topology& topology, const WanFigures& figures,
                            const std::string& origin);

}  // namespace meridian::cli
