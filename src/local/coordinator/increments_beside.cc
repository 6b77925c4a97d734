#include "local/coordinator/increments_beside.h"

#include "crdt/types/counter.h"
#include "topology/databases.h"
#include "types/entry_reader.h"
#include "types/key_view.h"

namespace meridian::local {
namespace {

constexpr std::size_t kDeletedCellsLookedAt = 32;

bool TimesNewCounter(const crdt::Row& header, std::uint64_t now_ms) {
  types::KeyView view(crdt::Policy::kLww, now_ms);
  view.SetHeader(crdt::Kind::kCounter, header);
  return view.TtlMsOfEmpty(crdt::Kind::kCounter) != 0;
}

}  // namespace

bool JoinsIncrements(const topology::Ring& ring, NamespaceId space) {
  const topology::Namespace* const found = ring.topology().FindNamespace(space);
  return found != nullptr && topology::ServesRedis(*found) &&
         ring.Supports(Capability::kCommutingUpdates);
}

// The cache remembers that a key has no elements at all, so the key's own counter is looked for
// among all of them. Only headers come before it.
bool MayHoldIncrements(Replica& replica, const crdt::RowKey& key, bool counts_ttl) {
  const bool is_field = !key.element.empty();
  const types::ElementRange cells = types::CellsOf(is_field ? key.element : crdt::CounterElement());
  Bytes start = crdt::StorageKey(key);
  start.resize(start.size() - key.element.size());
  bool may_hold = false;
  std::size_t deleted = 0;
  const auto look = [&](const Entry& entry) {
    const ByteView element = entry.key.substr(start.size());
    if (counts_ttl && crdt::KindOfLife(element) == crdt::Kind::kCounter) {
      may_hold = TimesNewCounter(replica.Decoded(entry.key, entry.value).value_or(crdt::Row{}),
                                 replica.summaries().NowMs());
      return !may_hold;
    }
    if (element < cells.from || element >= cells.to) return element < cells.from;
    const std::optional<crdt::Row> row = replica.Decoded(entry.key, entry.value);
    const bool is_fold = crdt::OwnerIn(element) == crdt::kFoldOwner;
    may_hold = !row || (is_fold ? crdt::FoldOf(*row).HasSum() : crdt::CellOf(*row).IsLive()) ||
               ++deleted > kDeletedCellsLookedAt;
    return !may_hold;
  };
  replica.ScanRows(start + (is_field ? cells.from : Bytes(crdt::kFirstElement)),
                   start + (is_field ? cells.to : Bytes(crdt::kEndOfElements)), std::cref(look));
  return may_hold;
}

// A field's row does not tell whether its map hides it.
bool IsOpenToIncrements(ByteView element, const crdt::Row& row, std::uint64_t now_ms) {
  return !element.empty() ||
         types::AddsCounter(types::ShownValueIn(crdt::Policy::kLww, row, now_ms));
}

}  // namespace meridian::local
