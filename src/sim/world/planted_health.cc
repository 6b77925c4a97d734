#include "sim/world/planted_health.h"

#include "base/fail_stop.h"
#include "homelog/messages.h"
#include "local/messages/liveness_messages.h"
#include "wan/messages/messages.h"

namespace meridian::sim {

Bytes HideHealth(const Bytes& body) {
  std::optional<local::LiveGossip> gossip = UnpackIf<local::LiveGossip>(body);
  if (!gossip) return body;
  for (local::LiveEntry& entry : gossip->entries) entry.health = {};
  return local::Pack(*gossip);
}

Bytes CallStandbysUnfit(const Bytes& body) {
  std::optional<wan::RegionHomeLog> carried = UnpackIf<wan::RegionHomeLog>(body);
  if (!carried) return body;
  const auto version = static_cast<std::uint8_t>(carried->body.at(0));
  homelog::Message inner = OrStop(DecodeVersioned<homelog::Message>(version, carried->body));
  inner.notes.fitness = std::max(inner.notes.fitness, Fitness::kLowOnSpace);
  carried->body = EncodeVersioned(version, inner);
  return wan::Pack(*carried);
}

Bytes ClaimToHear(const Bytes& body) {
  std::optional<wan::LinkState> state = UnpackIf<wan::LinkState>(body);
  if (!state) return body;
  state->hears_receiver = true;
  return wan::Pack(*state);
}

api::ClientAnswer WithoutProblems(api::ClientAnswer answer) {
  static constexpr ByteView kProblems = R"("problems":{)";
  for (Bytes& page : answer.values) {
    const std::size_t at = page.find(kProblems);
    if (at != Bytes::npos) page.replace(at, page.find('}', at) - at, kProblems);
  }
  return answer;
}

}  // namespace meridian::sim
