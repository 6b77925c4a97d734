// What a process lets a valid token do before it has learned which tokens are revoked.
//
// A process without stored state learns that with the system's format, usually within a fraction
// of a second. If nobody tells it, it may be of a new system, or of a region that is cut off and
// has to be repaired. It has no keys and no audit log then, and it takes no writes.

#pragma once

#include <cstdint>
#include <variant>

#include "api/access.h"
#include "api/command.h"
#include "api/loading.h"

namespace meridian::api {

enum class TokenHold : std::uint8_t { kAll, kAllButRepairs, kNone };

// Returns whether the command shows the state of a process, or helps to bring its region back.
inline bool IsForRepairs(const Command& command) {
  const auto* const admin = std::get_if<AdminCommand>(&command);
  if (admin == nullptr) return false;
  const auto* const for_log = std::get_if<AdminLogCommand>(admin);
  if (for_log != nullptr) return !std::holds_alternative<GetEvents>(*for_log);
  // A restore finds the replicas of each partition with this.
  if (const auto* const read = std::get_if<ReadRootedBackup>(admin)) return !read->with_rows;
  const auto is_one_of = [&]<class... Repairs>() {
    return (std::holds_alternative<Repairs>(*admin) || ...);
  };
  return ObjectionTo(Grant{"", Role::kMonitor, {}}, command).empty() ||
         is_one_of.template operator()<AdmitClients, ApplyTopology, TakeBackTopology, RestoreLayout,
                                       RestoreBackup, RestoreHome, ReadHome>();
}

inline bool IsHeld(const Command& command, TokenHold hold) {
  return hold == TokenHold::kAll || (hold == TokenHold::kAllButRepairs && !IsForRepairs(command));
}

inline ClientAnswer HeldTokenRefusal() {
  return LoadingRefusal("this process has yet to learn from the others which tokens are revoked");
}

}  // namespace meridian::api
