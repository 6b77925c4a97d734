#include "wan/feed/seen_changes.h"

namespace meridian::wan {

crdt::SeenVector SeenChanges::Since(crdt::PartitionKey key, const crdt::SeenVector& seen,
                                    std::uint64_t changed_at, std::uint64_t since) {
  std::vector<Compared>& actors = compared_[key];
  crdt::SeenVector changed;
  auto next = actors.begin();
  for (const auto& [actor, sequences] : seen.entries()) {
    while (next != actors.end() && next->actor < actor) ++next;
    if (next == actors.end() || next->actor != actor) next = actors.insert(next, {actor, {}});
    Compared& compared = *next;
    if (compared.sequences != sequences) compared = {actor, sequences, changed_at};
    if (since == 0 || compared.changed_at > since) changed.Add(actor, sequences);
  }
  return changed;
}

}  // namespace meridian::wan
