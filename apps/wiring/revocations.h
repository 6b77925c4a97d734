// Hands the revocations that a machine knows to the servers that check tokens.

#pragma once

#include <functional>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "api/admin_event.h"
#include "io/loop/clocks.h"
#include "io/loop/driver.h"
#include "local/admin/admin_log.h"
#include "wiring/security.h"

namespace meridian::apps {

// A peer that runs has told the revocations by then.
inline constexpr Duration kRevocationsComeWithin = std::chrono::seconds(2);

// Call this after the machine has read its disk, and before the servers run. Tokens are held until
// `has_learned` is first true (api/token_hold.h).
inline void EnforceRevocations(const local::AdminLog& log, std::function<bool()> has_learned,
                               Security& security, io::Driver& driver) {
  if (!security.credentials) return;
  auto update = [&log, &security, known = std::optional<std::size_t>()]() mutable {
    if (std::exchange(known, log.revoked().size()) == log.revoked().size()) return;
    std::set<std::string> ids(security.revoked_at_start.begin(), security.revoked_at_start.end());
    for (const auto& [id, value] : log.revoked()) ids.insert(ids.end(), id);
    security.credentials->SetRevoked(std::move(ids));
  };
  update();
  driver.AfterTurn(update);
  // This comes second, so that the revocations are in force when the hold ends.
  const auto release = [has_learned = std::move(has_learned), &hold = *security.token_hold,
                        repairs_at = io::Now().monotonic + kRevocationsComeWithin] {
    if (hold == api::TokenHold::kNone) return;
    if (has_learned()) {
      hold = api::TokenHold::kNone;
    } else if (io::Now().monotonic >= repairs_at) {
      hold = api::TokenHold::kAllButRepairs;
    }
  };
  release();
  driver.AfterTurn(release);
  // This process refuses these tokens even if it cannot store that. Its next start tries again.
  for (const std::string& id : security.revoked_at_start) {
    if (log.revoked().contains(id)) continue;
    driver.Submit(api::EncodeAttributed({}, api::RevokeToken{id}), [](const Bytes&) {});
  }
}

}  // namespace meridian::apps
