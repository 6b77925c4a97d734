// Turns the administrative requests of one process into entries of the audit log.
//
// An event is published with an unknown outcome before its action begins, so that a crash cannot
// hide the action. It is published again when the answer may leave the process.

#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "api/admin_event.h"
#include "local/admin/admin_gossip.h"

namespace meridian::local {

class EventRecorder {
 public:
  // The references must outlive this object. `boot_id` differs at every start.
  EventRecorder(const topology::Ring& ring, AdminGossip& gossip, Log& log, std::uint64_t boot_id)
      : ring_(ring), gossip_(gossip), log_(log), boot_id_(boot_id) {}

  void Begin(Moment now, RequestTag tag, const api::Caller& caller, const api::AdminAction& action);
  // Logs what the system has done by itself.
  void Note(Moment now, const api::AdminAction& action);
  bool Awaits(RequestTag tag) const { return running_.contains(tag); }
  // Requires Awaits(answer.tag).
  void End(const Answer& answer);
  // Publishes the outcomes of the answers that wait for no later batch.
  void Settle(BatchId durable);
  bool CanSettle(BatchId durable) const;

  api::EventPage Page(const api::GetEvents& request) const;

 private:
  struct Running {
    std::string id;
    api::AdminEvent event;
    api::ActionOutcome on_success = api::ActionOutcome::kDone;
    std::optional<topology::Topology> topology_before{};
    BatchId after{};
  };
  struct Series {
    Running first;
    Instant began;
    Instant last;
  };

  std::string NextId(Moment now);
  void Publish(const Running& running, const char* state);

  const topology::Ring& ring_;
  AdminGossip& gossip_;
  Log& log_;
  std::uint64_t boot_id_;
  std::map<RequestTag, Running> running_;
  std::vector<Running> answered_;
  std::map<Bytes, Series> series_;  // The key is the caller and the action.
};

}  // namespace meridian::local
