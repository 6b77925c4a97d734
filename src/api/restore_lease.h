// The leases that keep two restores by writes apart (docs/adr/0033-backups.md).
//
// A restore holds its lock while a majority of each region's nodes have granted it a lease. The
// request is a NoteRestore with a name that no namespace can have, and is not logged.

#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "api/command.h"
#include "base/time.h"

namespace meridian::api {

inline constexpr Duration kRestoreLease = std::chrono::seconds(30);

// Takes, renews or releases a lease. The answer is kConflict if another restore has it.
struct LeaseRequest {
  std::string space{};  // If this is empty, the lease is for all namespaces.
  std::uint64_t holder = 0;
  bool releases = false;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(space, holder, releases);
  }
};

NoteRestore LeaseNoteOf(const LeaseRequest& request);
// These return nothing for any other note or command.
std::optional<LeaseRequest> LeaseRequestIn(const NoteRestore& note);
std::optional<LeaseRequest> LeaseRequestIn(const AdminCommand& command);

// The leases that one node has granted. They are kept only in memory.
class RestoreLeases {
 public:
  // Returns false if another holder is in the way.
  bool Serve(Instant now, const LeaseRequest& request);

 private:
  struct Lease {
    std::uint64_t holder = 0;
    Instant ends;
  };

  std::map<std::string, Lease> by_space_;
};

}  // namespace meridian::api
