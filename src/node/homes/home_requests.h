// Takes the requests of this node's Redis clients to their homes, and repeats them until they are
// answered (docs/adr/0067-receipts.md).
//
//     the home is this region      a try is served like any request, and forwarded to the sequencer
//     it is another                a try goes by way of the gateways, and may be lost
//
// All tries of a request have one ticket, so the home runs it once and answers the others from its
// receipt. Only a home that is unreachable for all of the patience leaves an outcome unknown.
//
// A home with standbys may have moved. The node asks the region that has answered last, follows a
// standby's redirect, and tries the home's other regions in turn while it gets neither. A nearest
// read makes its first try in this region, if that has a copy.
//
// A region that is cut off from a home refuses its requests at once, so that they do not hold up
// the commands on merged keys behind them. Only those that block go on waiting.

#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "api/answer.h"
#include "api/command.h"
#include "api/report.h"
#include "base/timer_queue.h"
#include "base/turn.h"
#include "node/homes/gateway_choice.h"
#include "node/homes/home_lanes.h"
#include "node/homes/region_reach.h"
#include "node/homes/shared_writes.h"

namespace meridian::node {

class HomeRequests {
 public:
  static constexpr Duration kPatience = std::chrono::seconds(30);

  struct LocalTry {
    std::uint64_t id = 0;
    api::Transact step;
  };

  // Both must outlive this object. `start` differs at each start of the process.
  HomeRequests(const topology::Ring& ring, Turn& turn, std::uint64_t start)
      : ring_(ring), turn_(turn), start_(start) {}

  // Numbers ascend from here on. Requests are begun only once the actor's incarnation is durable.
  void Start(Actor actor);
  // It is answered within the step's timeout, or else within kPatience.
  void Begin(Moment now, RequestTag tag, api::Transact step);
  // Sends the writes that share requests. Call this in each turn, after its last Begin.
  void SendShared(Moment now);
  // Each of these has to be answered.
  std::vector<LocalTry> TakeLocalTries() { return std::exchange(local_tries_, {}); }
  // `from` is a gateway, this node, or the sequencer of this region's standby.
  void OnAnswer(Moment now, ProcessId from, std::uint64_t id, Bytes answer);
  void Settle(Moment now, const api::SettlePops& pops);
  void Heard(Moment now, ProcessId gateway) { gateways_.Heard(now.monotonic, gateway); }
  void OnReached(Moment now, const std::vector<RegionId>& regions) {
    reach_.OnReached(now.monotonic, regions);
  }
  const GatewayChoice& gateways() const { return gateways_; }
  void Tick(Moment now);
  Instant NextDeadline() const;
  void Describe(Moment now, api::Report& report) const;

  // Whether a client waits for a namespace that a move is about to remove. Only the receipts there
  // can tell whether its request has run.
  bool AwaitsLeftNamespace() const;
  // This includes receipts that have to be settled before the process ends.
  std::size_t waiting() const;

 private:
  struct Request {
    // One without any only settles its lane. Their steps are kept only if they may be shared.
    std::vector<ClientStep> clients;
    api::Transact step;
    NamespaceId space;
    Instant began_at;
    Instant give_up_at;
    Instant try_at = kNever;
    std::uint32_t tries = 0;
    std::string last_failure{};
    RegionId believed{};       // This was taken for the home at its last try.
    std::uint32_t misses = 0;  // So many tries since then have found no home.
    std::uint32_t failures = 0;
    bool is_unanswered = false;
    RegionId asked{};             // Its last distant try went there.
    std::uint32_t far_tries = 0;  // So many in a row did.
    std::uint32_t redirects = 0;  // So many tries in this region were sent on without a run.
    bool settles_lane = false;    // Its lane had a receipt that waited for the next request.

    bool IsOverdue(Instant now) const {
      return !clients.empty() && now - began_at >= api::kProblemAfter;
    }
  };
  using RequestMap = std::map<std::uint64_t, Request>;
  // Its client has the reply, or is about to get it.
  struct Owed {
    NamespaceId space;
    std::uint32_t lane = 0;
  };

  std::optional<api::ClientAnswer> ObjectionTo(const topology::Namespace* space) const;
  std::optional<api::ClientAnswer> ObjectionOfMove(const Request& request) const;
  void Add(Moment now, std::vector<ClientStep> clients, api::Transact step, NamespaceId space);
  void Try(Moment now, RequestMap::iterator at);
  // Returns false if the request may still find its home, or may have run.
  bool RefuseIfCutOff(Moment now, RequestMap::iterator at, const topology::Placement& home);
  void TryAgainAt(Instant when, RequestMap::iterator at);
  RegionId NextRegionOf(Request& request, const topology::Placement& home) const;
  void NoteWhereabouts(Request& request, const api::ClientAnswer& answer, RegionId named);
  void SendFar(Moment now, RequestMap::iterator at, PlacementId placement, RegionId region);
  void Succeed(Moment now, RequestMap::iterator at, const api::ClientAnswer& answer, Bytes encoded,
               std::uint64_t owed);
  void Fail(Moment now, RequestMap::iterator at, api::ClientAnswer failure, bool may_have_run);
  void End(RequestMap::iterator at);
  void SettleLanes(Moment now);

  const topology::Ring& ring_;
  Turn& turn_;
  const std::uint64_t start_;
  GatewayChoice gateways_{ring_};
  RegionReach reach_{ring_};
  ProcessId last_gateway_{};  // It has brought the last answer.
  std::uint64_t last_number_ = 0;
  SharedWrites shared_;
  RequestMap requests_;
  std::map<PlacementId, RegionId> found_in_;  // These homes were last found there.
  std::map<RegionId, Instant> served_at_;     // A request to that region last succeeded then.
  std::map<NamespaceId, HomeLanes> lanes_;
  std::map<std::uint64_t, Owed> owed_;  // These are keyed by their requests' numbers.
  // A request to each of these was given up then for that reason, and none has succeeded since.
  std::map<NamespaceId, std::pair<Instant, std::string>> unanswered_;
  TimerQueue timers_;
  TimerQueue owed_timers_;
  std::vector<LocalTry> local_tries_;
  std::uint64_t begun_ = 0;
  std::uint64_t joined_ = 0;
  std::uint64_t repeated_ = 0;
  std::uint64_t given_up_ = 0;
};

}  // namespace meridian::node
