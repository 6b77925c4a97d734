#include "crdt/types/fold.h"

#include <tuple>

#include "crdt/element.h"
#include "crdt/types/counter.h"

namespace meridian::crdt {

void Fold::Merge(const Fold& other) {
  closed = std::max(closed, other.closed);
  complete = std::max(complete, other.complete);
  deleted = std::max(deleted, other.deleted);
  const auto total_of = [](auto& fold) {
    return std::tie(fold.folded, fold.last_ms, fold.sum, fold.lineage.era,
                    fold.lineage.deadline_ms);
  };
  if (total_of(*this) < total_of(other)) total_of(*this) = total_of(other);
}

Fold FoldOf(const Row& row) {
  Fold fold;
  for (const Version& version : row.versions) {
    if (!version.value) continue;
    if (const Result<Fold> one = Decode<Fold>(*version.value)) fold.Merge(*one);
  }
  return fold;
}

}  // namespace meridian::crdt
