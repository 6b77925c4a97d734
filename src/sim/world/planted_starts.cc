#include "sim/world/planted_starts.h"

#include "local/messages/loading_messages.h"
#include "local/messages/upgrade_messages.h"

namespace meridian::sim {
namespace {

Bytes WithLoadingAnswer(const Bytes& body, const auto& change) {
  std::optional<local::LoadingAnswer> answer = UnpackIf<local::LoadingAnswer>(body);
  if (!answer) return body;
  change(*answer);
  return local::Pack(*answer);
}

}  // namespace

Bytes GiveUpAtOnce(const Bytes& body) {
  return WithLoadingAnswer(body, [](auto& answer) { answer.details.has_given_up = true; });
}

Bytes ClearWithoutAsking(const Bytes& body) {
  return WithLoadingAnswer(body, [](auto& answer) {
    answer.holds_all = true;
    answer.details.incarnation = 0;
  });
}

Bytes HideEarlierWrites(const Bytes& body) {
  const auto records = UnpackIf<local::AdminRecords>(body);
  if (records && records->set == local::AdminSet::kHeldHomes)
    return local::Pack(local::AdminRecords{records->set, records->is_push, {}});
  if (auto notice = UnpackIf<local::FormatNotice>(body)) {
    notice->records.held_homes.clear();
    return local::Pack(*notice);
  }
  return WithLoadingAnswer(body, [](auto& answer) { answer.details.incarnation = 0; });
}

}  // namespace meridian::sim
