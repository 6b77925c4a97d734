// The part of a gateway that passes on requests to homes, their answers, the messages of their
// logs, those of a move of keys, publications, counts of subscribers, and the uses of cached keys.
//
//     a node here ── Send ──> a gateway there ── Deliver ──> a node there
//
// It keeps nothing: nodes repeat what is lost, and notice gaps among publications.

#pragma once

#include <functional>
#include <map>
#include <utility>

#include "base/overloaded.h"
#include "base/turn.h"
#include "local/replica/key_uses.h"
#include "topology/ring.h"
#include "wan/messages/messages.h"
#include "wan/shipping/remote_region.h"

namespace meridian::wan {

class HomeRelay {
 public:
  // This is what the relay needs of its gateway.
  struct Host {
    std::function<void(Moment, RegionId, const WanMessage&)> ask_region;
    std::function<bool(Moment, NodeId)> hears;
  };

  // The references must outlive this object.
  HomeRelay(const topology::Ring& ring, Turn& turn, std::map<RegionId, RemoteRegion>& remotes,
            Host host)
      : ring_(ring), turn_(turn), remotes_(remotes), host_(std::move(host)) {}

  // Returns a visitor for the messages that go from a node of this region to other regions.
  auto Outbound(Moment now) {
    return Overloaded{
        [=, this](local::KeyMoveCall& m) { SendToNode(now, RegionKeyMoveCall{std::move(m)}); },
        [=, this](local::KeyMoveReport& m) { SendToNode(now, RegionKeyMoveReport{std::move(m)}); },
        [=, this](local::HomeRequest& m) { SendRequest(now, std::move(m)); },
        [=, this](local::HomeAnswer& m) { SendAnswer(now, std::move(m)); },
        [=, this](local::HomeLogMessage& m) { SendLog(now, std::move(m)); },
        [=, this](local::Publication& m) { SendPublication(now, std::move(m)); },
        [=, this](local::SubscriberCounts& m) { SendCounts(now, std::move(m)); },
        [=, this](const local::ResendRequest& m) {
          host_.ask_region(now, m.origin.region, RegionResendRequest{m});
        },
        [=, this](local::KeysUsed& m) { SendUses(now, std::move(m)); },
    };
  }
  // Returns a visitor for the messages that go from a node of that region to nodes of this one.
  auto Inbound(Moment now, RegionId from) {
    return Overloaded{
        [=, this](const RegionKeyMoveCall& m) { DeliverToNode<local::KeyMoveCall>(from, m); },
        [=, this](const RegionKeyMoveReport& m) { DeliverToNode<local::KeyMoveReport>(from, m); },
        [=, this](const RegionHomeRequest& m) { DeliverRequest(now, from, m); },
        [this](const RegionHomeAnswer& m) { DeliverAnswer(m); },
        [=, this](const RegionHomeLog& m) { DeliverLog(from, m); },
        [this](const RegionPublication& m) { TellRedisNodes(local::Pack<local::Publication>(m)); },
        [this](const RegionSubscriberCounts& m) {
          TellRedisNodes(local::Pack<local::SubscriberCounts>(m));
        },
        [this](const RegionResendRequest& m) { DeliverResendRequest(m); },
        [this](const RegionKeysUsed& m) { local::SendUsesToPrimaries(ring_, turn_, m); },
    };
  }

 private:
  template <class Addressed>
  void SendToNode(Moment now, Addressed message) {
    const RegionId region = message.to.region;
    host_.ask_region(now, region, std::move(message));
  }
  template <class Addressed>
  void DeliverToNode(RegionId from, const Addressed& message) {
    const NodeId node{message.to.number};
    if (message.from.region == from && message.to == ring_.Process(node) && ring_.HasNode(node))
      turn_.Send(message.to, local::Pack(message));
  }
  void SendRequest(Moment now, local::HomeRequest request);
  void DeliverRequest(Moment now, RegionId from, const local::HomeRequest& request);
  void SendAnswer(Moment now, local::HomeAnswer answer);
  void DeliverAnswer(const local::HomeAnswer& answer);
  void SendLog(Moment now, local::HomeLogMessage message);
  void DeliverLog(RegionId from, const local::HomeLogMessage& message);
  void SendPublication(Moment now, local::Publication publication);
  void SendCounts(Moment now, local::SubscriberCounts counts);
  void TellRedisNodes(const Bytes& message);
  void DeliverResendRequest(const local::ResendRequest& request);
  void SendUses(Moment now, local::KeysUsed used);

  const topology::Ring& ring_;
  Turn& turn_;
  std::map<RegionId, RemoteRegion>& remotes_;
  const Host host_;
};

}  // namespace meridian::wan
