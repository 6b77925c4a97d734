// Keeps restores by writes apart, on whichever machines they run (api/restore_lease.h). Two at once
// would both add what a counter lacks.

#pragma once

#include <future>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "api/restore_lease.h"
#include "cli/data/session.h"
#include "topology/topology.h"

namespace meridian::cli {

class RestoreLock {
 public:
  // Waits while another restore has the namespace, or any if `space` is empty. A region of which
  // too few nodes answer is left unlocked. The topology outlives the lock.
  static Result<std::unique_ptr<RestoreLock>> Take(const topology::Topology& topology,
                                                   const std::vector<RegionId>& regions,
                                                   const std::string& space);
  ~RestoreLock();
  RestoreLock(const RestoreLock&) = delete;
  RestoreLock& operator=(const RestoreLock&) = delete;

  // Returns a sentence, after a space, for each region that was left unlocked.
  const std::string& gaps() const { return gaps_; }
  // Fails for good once the leases could not be renewed in time.
  Result<Done> Confirm() const;
  // Sends no command that could still run when the leases end. Those are answered kUnavailable.
  std::vector<api::ClientAnswer> DoAll(const Session& session,
                                       const std::vector<client::CallCommand>& commands) const;

 private:
  using Regions = std::vector<const topology::Region*>;
  struct Round {
    Regions granted{};
    bool is_contested = false;
    std::string gaps{};
    WallTime usable_until{};
  };

  explicit RestoreLock(api::LeaseRequest request) : request_(std::move(request)) {}
  Round Ask(const Regions& regions) const;
  void Release(const Regions& regions) const;
  void Acquire(const Regions& regions);
  void RenewUntil(const std::future<void>& stop);

  const api::LeaseRequest request_;
  Regions locked_;
  std::string gaps_;
  mutable std::mutex mutex_;
  // It is by the wall clock, which goes on while this machine is suspended.
  WallTime usable_until_;
  std::promise<void> stop_;
  std::future<void> renewals_;
};

}  // namespace meridian::cli
