#include "sim/world/planted_moves.h"

#include <optional>

#include "local/messages/key_move_messages.h"

namespace meridian::sim {
namespace {

Bytes WithMoveReport(const Bytes& body, void (*alter)(local::KeyMoveReport&)) {
  std::optional<local::KeyMoveReport> report = UnpackIf<local::KeyMoveReport>(body);
  if (!report) return body;
  alter(*report);
  return local::Pack(*report);
}

}  // namespace

Bytes ForgetChanges(const Bytes& body) {
  return WithMoveReport(body, [](local::KeyMoveReport& report) { report.changed.clear(); });
}

Bytes HideRestarts(const Bytes& body) {
  return WithMoveReport(body, [](local::KeyMoveReport& report) { report.tracking = 1; });
}

Bytes SkipDrain(const Bytes& body) {
  return WithMoveReport(body, [](local::KeyMoveReport& report) { report.seen.clear(); });
}

}  // namespace meridian::sim
