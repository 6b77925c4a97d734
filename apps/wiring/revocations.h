// Hands the revocations that a machine knows to the servers that check tokens.

#pragma once

#include <set>
#include <string>
#include <utility>

#include "io/loop/driver.h"
#include "local/admin/admin_log.h"
#include "wiring/security.h"

namespace meridian::apps {

// Call this after the machine has read its disk, and before the servers run.
inline void EnforceRevocations(const local::AdminLog& log, Security& security, io::Driver& driver) {
  if (!security.credentials) return;
  auto update = [&log, &security, known = std::size_t{0}]() mutable {
    if (std::exchange(known, log.revoked().size()) == log.revoked().size()) return;
    std::set<std::string> ids;
    for (const auto& [id, value] : log.revoked()) ids.insert(ids.end(), id);
    security.credentials->SetRevoked(std::move(ids));
  };
  update();
  driver.AfterTurn(update);
}

}  // namespace meridian::apps
