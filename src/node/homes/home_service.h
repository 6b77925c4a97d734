// The part of a node that owns everything about homes.
//
//     at the client's node    HomeRequests repeats a request until a home has answered it
//     at the sequencer        HomeLogs holds a decided request until its standbys allow the answer,
//                             HomeWaiters holds one that blocks, and HomeSweeper adds its own
//
// It does not route. Each try and each sweep is handed to the host, which admits it like any other
// request, and brings back its outcome and its answer.

#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "local/coordinator/coordinator.h"
#include "local/messages/home_messages.h"
#include "local/ordered/ordering.h"
#include "node/homes/home_requests.h"
#include "node/homes/home_sweeper.h"
#include "node/homes/home_waiters.h"
#include "node/homes/watched_keys.h"
#include "node/requests/forwarder.h"
#include "node/requests/machine_options.h"
#include "node/requests/tickets.h"
#include "node/standbys/awaited_databases.h"

namespace meridian::node {

class ChangeTracker;
class HomeLogs;
class RegionLoading;
class RowJournals;

// It has come by way of a gateway, or is of this node's own HomeRequests.
struct HomeTry {
  ProcessId way;
  ProcessId asker;
  std::uint64_t id;
};
struct HomeSweep {
  NamespaceId space;
};
using HomeOrigin = std::variant<HomeTry, HomeSweep>;

struct KeyspaceEvent {
  NamespaceId space;
  Bytes body;     // This is the body of a broadcast.
  Bytes log_end;  // It is empty unless the home has a log.
};

// This is what HomeService needs of its node. All of it must outlive that.
struct HomeServiceHost {
  const RingNodeOptions& options;
  const topology::Ring& ring;
  Turn& turn;
  Log& log;
  local::Coordinator& coordinator;
  local::Ordering& ordering;
  const local::Liveness& liveness;
  const RegionLoading& loading;
  Forwarder& forwarder;
  Tickets& tickets;
  ChangeTracker& changes;
  // Routes a request. Its answer comes back through HomeService::Answer.
  std::function<void(Moment, const HomeOrigin&, api::KeyCommand)> admit;
  // Ends a request that was given to HomeService::OnDecided.
  std::function<void(std::uint64_t, api::ClientAnswer)> finish;
};

class HomeService {
 public:
  explicit HomeService(HomeServiceHost host);
  ~HomeService();

  void Start(Actor actor) {
    requests_.Start(actor);
    awaited_.Load(host_.turn);
  }
  // The process ends, so it leads no home from now on, and holds no blocked command.
  void Leave();

  // Takes a client's command if it is for a home, and returns whether it was.
  bool Serve(Moment now, RequestTag tag, api::KeyCommand& command);
  // `step` is an encoded api::HomeBackupStep.
  void ServeBackup(Moment now, RequestTag tag, ByteView step, bool may_write);
  // The region has lost its copy of these databases. The list only grows.
  void CloseLost(Moment now, const std::vector<NamespaceId>& lost);
  void OnRequest(Moment now, ProcessId gateway, const local::HomeRequest& request);
  void OnAnswer(Moment now, ProcessId from, local::HomeAnswer answer);
  bool IsOfOwnClient(const HomeOrigin& origin) const;
  void Answer(const HomeOrigin& origin, Bytes answer);

  // Call this in each turn before the sequencers advance, and EndTurn after their outcomes.
  void BeginSteps(Moment now);
  // Returns false if the outcome is that of a request, and not of a step of a home's log.
  bool EndStep(Moment now, const local::BatchOutcome& outcome);
  // This node has sequenced a request to a home. It is finished now or later.
  void OnDecided(Moment now, std::uint64_t id, api::ClientAnswer answer,
                 const std::shared_ptr<const types::HomeEffects>& effects);
  void EndTurn(Moment now);
  // Returns the keyspace notifications of what was decided here.
  std::vector<KeyspaceEvent> TakeNotifications() { return std::exchange(notifications_, {}); }

  void FollowView();
  void Tick(Moment now);
  Instant NextDeadline() const;
  void Describe(Moment now, api::Report& report) const;

  HomeRequests& requests() { return requests_; }
  const HomeRequests& requests() const { return requests_; }
  HomeLogs& logs() { return *logs_; }
  const AwaitedDatabases& awaited() const { return awaited_; }
  WatchedKeys& watched() { return watched_; }
  ChangeTracker& changes() const { return host_.changes; }
  // Makes all blocked commands ask again, because their keys may have moved.
  void RecallWaiters(Instant now);
  RowJournals& journals() { return *journals_; }
  // So many requests wait here for an element, and not for this node.
  std::size_t blocked() const { return waiters_.size(); }
  std::uint64_t expired_keys() const { return expired_keys_; }
  bool IsIdle() const { return requests_.waiting() == 0; }

 private:
  std::unique_ptr<HomeLogs> MakeLogs();
  void Begin(Moment now, RequestTag tag, api::Transact step);
  void AdmitOwnTries(Moment now);
  void OnCommitted(Moment now, std::uint64_t id, api::ClientAnswer answer,
                   const types::HomeEffects& effects);
  void Await(RequestTag tag, const std::vector<NamespaceId>& spaces);
  local::Shortage ShortageOf(crdt::PartitionKey partition) const;
  // These two are those of HomeLogsHost.
  Fitness FitnessOf(crdt::PartitionKey partition) const;
  std::string HindranceOf(Instant now, crdt::PartitionKey partition) const;
  std::set<NamespaceId> ClosedIn(PlacementId home) const;
  bool Leads(Moment now, crdt::PartitionKey partition) const;

  const HomeServiceHost host_;
  const topology::Ring& ring_;
  AwaitedDatabases awaited_;
  std::set<NamespaceId> closed_;  // The last sweep has found these closed for a restore.
  std::set<NamespaceId> swept_;   // Some sweep has found these open.
  std::uint64_t expired_keys_ = 0;
  // These two are behind pointers, so that the users of a node need not compile their headers.
  const std::unique_ptr<HomeLogs> logs_;
  const std::unique_ptr<RowJournals> journals_;
  HomeRequests requests_;
  HomeWaiters waiters_;
  HomeSweeper sweeper_;
  WatchedKeys watched_{[this] { return host_.ordering.takeovers(); }};
  std::vector<std::pair<std::uint64_t, Bytes>> own_answers_;  // These are to this node's own tries.
  std::vector<NamespaceId> ended_sweeps_;
  std::vector<KeyspaceEvent> notifications_;
  std::uint64_t takeovers_ = 0;
  bool is_leaving_ = false;
};

}  // namespace meridian::node
