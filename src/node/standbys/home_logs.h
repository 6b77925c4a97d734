// Runs the logs of the homes of which this node is a replica (docs/adr/0069-standbys.md).
//
//     a gateway ──> Receive ──> homelog::Member ──> BeginSteps ──> the partition's sequencer
//     a gateway <── EndTurn <──        "        <── EndStep    <──
//     a client's request, once decided ──> OnDecided ──> held until it is committed ──> EndTurn
//
// Only the replica that would be asked to be the sequencer is active, and the others drop what they
// are sent. If that one cannot take steps, it asks the next to. Two may be active for a moment,
// which is safe.

#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "api/command.h"
#include "api/report.h"
#include "homelog/member.h"
#include "local/ordered/ordering.h"
#include "node/standbys/awaited_databases.h"
#include "node/standbys/disk_suspicion.h"
#include "node/standbys/early_answers.h"

namespace meridian::node {

// This is what HomeLogs needs of its node. All of it must outlive that.
struct HomeLogsHost {
  const topology::Ring& ring;
  Turn& turn;
  Log& log;
  local::Replica& replica;
  local::Ordering& ordering;
  const DiskGauge* gauge;
  std::uint64_t chance;
  // These two return the best first.
  std::function<std::vector<NodeId>(Instant, const topology::PreferenceList&)> sequencers;
  std::function<std::vector<ProcessId>(Instant)> gateways;
  std::function<std::uint64_t()> next_ticket;
  std::function<bool(crdt::PartitionKey)> has_loaded;
  std::function<bool()> is_in_doubt;
  const AwaitedDatabases& awaited;
  // Returns how fit the region is to be that partition's home, with this node as its sequencer.
  std::function<Fitness(crdt::PartitionKey)> fitness;
  // Returns what fails commands of a home that is here, although its log runs, or an empty text.
  std::function<std::string(Instant, crdt::PartitionKey)> hindrance;
};

class HomeLogs {
 public:
  // A request without effects has failed.
  struct Decided {
    std::uint64_t id = 0;
    api::ClientAnswer answer;
    std::shared_ptr<const types::HomeEffects> effects{};
  };

  explicit HomeLogs(HomeLogsHost host)
      : host_(std::move(host)),
        ring_(host_.ring),
        suspicion_(host_.turn, host_.log, host_.replica, host_.chance) {}

  // These three are those of DiskSuspicion.
  void Begin(bool is_suspect) { suspicion_.Begin(is_suspect); }
  bool Abstains(crdt::PartitionKey key) const { return suspicion_.Abstains(key.placement); }
  void OnSuspicionCall(ProcessId from, const local::SuspicionCall& call) {
    suspicion_.OnCall(from, call);
  }

  void FollowView();
  void Receive(Moment now, ProcessId from, const local::HomeLogMessage& message);
  // Whether it is an order for a home whose sequencer is another node.
  bool IsMisdirected(const api::AdminCommand& command) const;
  void Obey(RequestTag tag, const api::OrderHome& command);

  // Returns why this node cannot run an ordered request there, if that is a home with a log.
  std::optional<api::ClientAnswer> ObjectionTo(crdt::PartitionKey partition) const;
  // A client's request is about to be run here. Returns null unless the home has a log.
  std::shared_ptr<const homelog::Member> MemberFor(Moment now, PlacementId placement);
  // Requires effects with what was logged. The request comes back from EndTurn.
  void OnDecided(Moment now, PlacementId placement, Decided request);
  // Sends the answer ahead if the asker's region is a standby that votes. Requires that asker.
  void AnswerEarly(Moment now, const api::ClientAnswer& answer, const types::HomeEffects& effects);
  // These two are the standby's part of that.
  void HoldEarlyAnswer(Instant now, local::HomeAnswer answer);
  std::vector<local::HomeAnswer> TakeEarlyAnswers(Instant now);
  // Whether the home has a log, and is not known to be in this region.
  bool IsStandby(PlacementId placement) const;

  // Returns null unless the home has a log.
  const homelog::Member* FindMember(PlacementId placement) const;
  // Returns a line for the audit log about each home that this region has taken over.
  std::vector<std::string> TakeFailovers() { return std::exchange(failovers_, {}); }

  void BeginSteps(Moment now);
  // Returns false if the outcome is not that of a step.
  bool EndStep(Moment now, const local::BatchOutcome& outcome);
  // Sends this turn's messages, and returns the requests that may be answered, in their order.
  std::vector<Decided> EndTurn(Moment now);
  void Tick(Moment now);
  Instant NextDeadline() const;
  void Describe(Moment now, api::Report& report) const;
  // These are to be sent during a long turn. The second function says whether they have changed.
  const std::vector<Message>& busy_notices() const { return busy_notices_; }
  bool TakeChangeOfNotices() { return std::exchange(has_new_notices_, false); }

 private:
  struct Held {
    Decided request;
    Instant decided_at;
    Instant until;
  };
  // That node of another region has spoken last, by way of this gateway.
  struct Way {
    NodeId node;
    ProcessId gateway;
    Instant at;
  };
  struct Home {
    crdt::PartitionKey partition;
    std::shared_ptr<homelog::Member> member;
    bool is_active = false;
    std::uint64_t step = 0;  // This is the ticket of the step that is under way.
    Instant stands_in_until = homelog::kLongAgo;
    Instant ran_at = homelog::kLongAgo;
    Instant unable_until = homelog::kLongAgo;
    Instant unfit_since = kNever;
    Instant lost_since = kNever;  // Since then it has neither served nor followed a home.
    std::deque<Held> held{};
    std::map<Bytes, Held*> first_tries{};  // These are among the held ones, by their request.
    EarlyAnswers early{};
    std::map<RegionId, Way> ways{};
    std::map<std::uint64_t, RequestTag> orders{};
  };

  homelog::Settings SettingsOf(const topology::Placement& placement, const Home& home) const;
  void WatchHomesWithoutLogs();
  void WatchCondition(Instant now, Home& home) const;
  void FollowTopology();
  bool IsAble(Moment now, const Home& home) const;
  void Look(Moment now, Home& home);
  void Deactivate(Home& home);
  void FailOrders(Home& home, const std::vector<homelog::Order>& orders);
  void Hold(Instant now, Home& home, Decided request);
  void ReleaseHeld(Instant now, Home& home);
  void FailHeld(const Decided& request);
  void PrepareBusyNotices(Instant now, const Home& home);
  void Send(Moment now, const Home& home, const homelog::Addressed& addressed);
  const std::string& NameOf(const Home& home) const;

  const HomeLogsHost host_;
  const topology::Ring& ring_;
  DiskSuspicion suspicion_;
  std::map<PlacementId, Home> homes_;
  std::set<PlacementId> served_alone_;  // These were seen to serve here without a log.
  std::vector<std::string> failovers_;
  std::vector<Decided> due_;
  Instant now_{};
  std::vector<Message> busy_notices_;
  bool has_new_notices_ = false;
  Instant look_at_{};
  std::uint64_t last_number_ = 0;
};

}  // namespace meridian::node
