// Routes around a cut link, through a gateway of a third region (docs/adr/0035-relays.md).
//
//     us-east ──╳── eu-west        us-east ──> Relayed{Batch} ──> ap-south ──> eu-west
//
// It sits between the gateway's machine and its links, so every kind of message takes the detour,
// and the rest of the gateway sees only a longer round trip. Gateways tell each other every second
// which of their direct links work. A detour has one hop, and is used while the direct link does
// not work in both directions.
//
// A region relays only if it may see every placement that the two ends share, and its links to
// them are not paused.

#pragma once

#include <deque>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "base/link_gauge.h"
#include "base/ports.h"
#include "topology/ring.h"
#include "wan/messages/messages.h"

namespace meridian::wan {

// Whether what `one` and `other` send each other may pass through `third`.
bool MayRelay(const topology::Topology& topology, RegionId one, RegionId other, RegionId third);

class Relay final : public LinkGauge {
 public:
  // The ring must outlive this object.
  explicit Relay(const topology::Ring& ring) : ring_(ring) {}

  // The gauge must outlive this object. Without one, every link always has room.
  void UseLinks(const LinkGauge& links) { links_ = &links; }
  // Call this with every message from another region. Returns what the gateway is to handle: the
  // message itself, the one that it carries, or nothing.
  std::optional<Message> Receive(Moment now, Message message);
  // Once a second.
  void Beat(Moment now);
  // Redirects the messages of a turn, and adds those that are passed on for others.
  void Route(Moment now, std::vector<Outgoing>& messages);
  Instant NextDeadline() const { return next_pump_; }

  // The room on the first hop of the way to the peer.
  std::optional<std::size_t> RoomTo(ProcessId peer) const override;
  // The region through which some gateway of this region is reached. Nothing if all are direct.
  std::optional<RegionId> Via(RegionId region) const;
  // Whether a gateway of a third region says that it reaches this region, which therefore runs.
  bool IsReachedByOthers(Moment now, RegionId region) const;
  // Whether the gateways that are heard all say that they do not hear this one, and there are any.
  bool IsUnheard(Moment now) const;
  // The regions to which the way has changed since the last call. What was in flight may be lost.
  std::set<RegionId> TakeRerouted() { return std::exchange(rerouted_, {}); }
  std::uint64_t bytes_passed_on() const { return bytes_passed_on_; }

 private:
  struct Peer {
    Instant heard_at;  // on the direct link; before that, when it was first known
    std::optional<LinkState> state;
    std::optional<ProcessId> via;
    std::deque<Bytes> queue;  // rows of other regions that wait for room on the link to it
    std::size_t queued_bytes = 0;
  };

  void FollowTopology(Moment now);
  std::optional<std::size_t> DirectRoomTo(ProcessId peer) const;
  bool IsDown(Moment now, ProcessId id, const Peer& peer) const;
  bool CanCarry(Moment now, ProcessId via, ProcessId to) const;
  void ChooseRoutes(Moment now);
  void PassOn(ProcessId from, const Relayed& relayed, Bytes body);
  void SendDirectly(ProcessId to, Bytes body);
  void Pump(Moment now);

  const topology::Ring& ring_;
  const LinkGauge* links_ = nullptr;
  std::map<ProcessId, Peer> peers_;
  std::vector<Outgoing> direct_;
  std::set<RegionId> rerouted_;
  Instant next_pump_ = kNever;
  std::uint64_t bytes_passed_on_ = 0;
};

}  // namespace meridian::wan
