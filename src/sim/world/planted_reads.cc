#include "sim/world/planted_reads.h"

#include "api/home_program.h"
#include "base/fail_stop.h"
#include "homelog/messages.h"
#include "local/messages/forward_messages.h"
#include "local/messages/home_messages.h"
#include "wan/messages/messages.h"

namespace meridian::sim {
namespace {

constexpr std::uint64_t kHourMs = 3'600'000;

}  // namespace

Bytes NeedNoDots(const Bytes& body) {
  const auto forget = [](local::Forwarded& answer) {
    if (answer.needs.dots) answer.needs.dots.emplace();
  };
  if (std::optional<local::Forwarded> answer = UnpackIf<local::Forwarded>(body)) {
    forget(*answer);
    return local::Pack(*answer);
  }
  std::optional<local::ForwardedGroup> answers = UnpackIf<local::ForwardedGroup>(body);
  if (!answers) return body;
  for (local::ForwardedGroup::Step& step : answers->steps) forget(step.forwarded);
  return local::Pack(*answers);
}

Bytes NeedNoEntries(const Bytes& body) {
  std::optional<local::HomeAnswer> carried = UnpackIf<local::HomeAnswer>(body);
  if (!carried) return body;
  api::ClientAnswer answer = OrStop(api::DecodeAnswer(carried->answer));
  const RegionId home = api::HomeNoteIn(answer).home;
  if (home == RegionId{}) return body;
  api::MarkHome(answer, home, Encode(homelog::Position{}));
  carried->answer = api::EncodeAnswer(answer);
  return local::Pack(*carried);
}

Bytes PostdatePulses(const Bytes& body) {
  std::optional<wan::RegionHomeLog> carried = UnpackIf<wan::RegionHomeLog>(body);
  if (!carried) return body;
  const auto version = static_cast<std::uint8_t>(carried->body.at(0));
  homelog::Message inner = OrStop(DecodeVersioned<homelog::Message>(version, carried->body));
  if (inner.kind != homelog::Message::Kind::kAppend) return body;
  inner.notes.echo.pulse.at_ms += kHourMs;
  carried->body = EncodeVersioned(version, inner);
  return wan::Pack(*carried);
}

}  // namespace meridian::sim
