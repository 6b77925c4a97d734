#include "cli/backup/moved_keys_filter.h"

#include <set>

#include "base/fail_stop.h"
#include "cli/backup/saved_values.h"
#include "cli/text.h"
#include "io/loop/clocks.h"

namespace meridian::cli {

std::optional<WholeKeys> MovedKeysFilter::ServedOf(const WholeKeys& rows,
                                                   const api::NamespaceMatch& match) {
  const DatabaseRouting* const divided = routing_.Of(match.target.id);
  if (divided == nullptr) return std::nullopt;
  std::map<NamespaceId, WholeKeys> by_server;
  for (const auto& row : rows) {
    const crdt::RowKey at = OrStop(crdt::ParseStorageKey(row.first));
    if (at.space == match.saved.id) by_server[divided->ServerOf(at.key)].insert(row);
  }
  const std::uint64_t now_ms = EpochMilliseconds(io::Now().wall);
  for (const auto& [server, own] : by_server) {
    if (server == match.target.id) continue;
    std::set<Bytes> keys;
    for (const SavedValue& value : SavedValuesIn(own, match.saved, only_key_, now_ms))
      keys.insert(value.on.key);
    if (!keys.empty()) counts_[{match.target.name, server}] += keys.size();
  }
  return std::move(by_server[match.target.id]);
}

bool MovedKeysFilter::Report() const {
  for (const auto& [way, count] : counts_) {
    const topology::Namespace& server = *target_.FindNamespace(way.second);
    Complain(FormatCount(count) + " saved keys are not restored, because they belong to " +
             "namespace " + server.name + " and not to " + way.first + " now; " +
             (target_.HomeOf(server) != nullptr
                  ? "that is in a home, so restore into another database, and copy them"
                  : "`--namespace " + server.name + " --renamed SAVED=" + server.name +
                        "` restores them, where SAVED is their namespace in the backup"));
  }
  return !counts_.empty();
}

}  // namespace meridian::cli
