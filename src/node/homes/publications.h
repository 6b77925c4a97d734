// Broadcasts between regions. Each is sent once, by way of the gateways, and nothing is kept.
//
//     origin     1  2  3  4  .  .  4      it repeats its last number every second
//     receiver   1  2     4               a gap: its subscribers are disconnected
//
// Some clients read what they may have missed only after a disconnect, so a gap must not pass in
// silence. It does if the origin dies before it has repeated its number.

#pragma once

#include <cstdint>
#include <map>
#include <tuple>

#include "base/turn.h"
#include "local/messages/home_messages.h"
#include "node/homes/gateway_choice.h"

namespace meridian::node {

class Publications {
 public:
  struct Verdict {
    bool has_gap = false;
    bool is_new = false;  // Its body is to be delivered.
    // Publications up to this number have not arrived, perhaps because they are older than this
    // node.
    std::uint64_t missed_until = 0;
  };

  // Both must outlive this object. `start` differs at each start of the process.
  Publications(const topology::Ring& ring, Turn& turn, std::uint64_t start)
      : ring_(ring), turn_(turn), start_(start) {}

  // Whether rows of the placement may enter another region. Only then is anything sent.
  bool LeavesRegion(PlacementId placement) const;
  // Without a body, the receivers are told of a gap.
  void Publish(Instant now, PlacementId placement, std::optional<Bytes> body,
               local::Dependencies dependencies = {});
  // Sends these with the last number.
  void Repeat(Instant now, PlacementId placement, local::Dependencies dependencies);
  // Whether that was done a moment ago, with at least this number. All nodes of a region ask at
  // once.
  bool HasJustRepeated(Instant now, PlacementId placement, std::uint64_t number) const;
  void SendToGateway(Instant now, Bytes message);
  Verdict Receive(Instant now, const local::Publication& publication);
  void Heard(Instant now, ProcessId gateway) { gateways_.Heard(now, gateway); }
  void Tick(Instant now);
  Instant NextDeadline() const { return sent_.empty() ? kNever : beat_at_; }

 private:
  struct Last {
    std::uint64_t number = 0;
    Instant at{};
  };

  void Send(Instant now, PlacementId placement, const Last& last, std::optional<Bytes> body,
            local::Dependencies dependencies = {});

  const topology::Ring& ring_;
  Turn& turn_;
  const std::uint64_t start_;
  GatewayChoice gateways_{ring_};
  std::map<PlacementId, Last> sent_;
  std::map<PlacementId, Last> repeated_;
  std::map<std::tuple<ProcessId, std::uint64_t, PlacementId>, Last> received_;
  Instant beat_at_{};
  Instant up_since_ = kNever;
};

}  // namespace meridian::node
