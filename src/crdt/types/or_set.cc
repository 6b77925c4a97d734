#include "crdt/types/or_set.h"

namespace meridian::crdt {

std::optional<Change> OrSet::ChangeOf(const Row&, WriteRequest request, const RowLimits&) {
  Change change;
  change.replaces_all = true;
  change.value = std::move(request.value);
  change.expires_ms = request.expires_ms;
  change.is_header = request.is_header;
  return change;
}

bool OrSet::Shows(const Row&, const Version& version, std::uint64_t now_ms) {
  return version.value && !version.HasExpired(now_ms);
}

}  // namespace meridian::crdt
