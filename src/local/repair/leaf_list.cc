#include "local/repair/leaf_list.h"

#include "base/fail_stop.h"
#include "base/hash.h"
#include "crdt/element.h"
#include "crdt/types/lww_register.h"

namespace meridian::local {
namespace {

// Adds the row's share of its leaf to `sums`.
RowPrint PrintAndSum(ByteView storage_key, ByteView stored, bool with_ttl, crdt::Sums& sums) {
  RowPrint print;
  print.storage_key = Bytes(storage_key);
  print.digest = {HashOf(stored)};
  const Result<crdt::Row> row = crdt::DecodeRow(stored);
  print.readable = row.has_value() && crdt::ParseStorageKey(storage_key).has_value();
  if (!print.readable) return print;
  print.context = row->context;
  // Only a delete removes the life of a collection.
  const bool stays = crdt::KindOfLife(crdt::ElementOf(storage_key)).has_value();
  for (const crdt::Version& version : row->versions) {
    const std::uint64_t hash = crdt::PrintOf(storage_key, version);
    const bool lasts = version.expires_ms == 0;
    const bool live = version.value && (lasts || with_ttl);
    const std::uint64_t erasable_ms =
        live && !stays ? crdt::LwwRegister::ErasableFrom(*row, version) : 0;
    print.versions.push_back({version.dot, {hash}, live, erasable_ms});
    if (version.value) (lasts ? sums.lasting : sums.expiring) += hash;
  }
  return print;
}

}  // namespace

RowPrint PrintOfRow(ByteView storage_key, ByteView stored, bool with_ttl) {
  crdt::Sums unused;
  return PrintAndSum(storage_key, stored, with_ttl, unused);
}

std::size_t ApproximateBytes(const RowPrint& print) {
  return 16 + print.storage_key.size() + 12 * print.context.entries().size() +
         20 * print.versions.size();
}

PageRows ListPage(const Turn& turn, const PartitionTrees& trees, unsigned partition_bits,
                  const LeafPage& page, std::size_t bytes_max, std::uint64_t now_ms) {
  const auto [key, leaf] = page.leaf;
  PageRows listed{page, {}, false, {}, now_ms};
  const bool with_ttl = now_ms != 0;
  const Bytes begin = crdt::LeafBegin(key, leaf, partition_bits);
  const Bytes end = crdt::LeafBegin(key, leaf + 1U, partition_bits);
  std::size_t bytes = 0;
  crdt::Sums sums;
  const Bytes& from = std::max(begin, page.from);
  if (!end.empty() && from >= end) return listed;
  OrStop(turn.Scan(Column::kData, from, end, [&](const Entry& entry) {
    if (bytes >= bytes_max) {
      listed.to = Bytes(entry.key);
      return false;
    }
    RowPrint print = PrintAndSum(entry.key, entry.value, with_ttl, sums);
    bytes += ApproximateBytes(print);
    listed.deviates |= !print.readable;
    listed.rows.push_back(std::move(print));
    return true;
  }));
  const bool whole = page.from.empty() && listed.to.empty();
  const bool matches =
      with_ttl ? trees.LeafMatches(key, leaf, sums) : sums.lasting == trees.LeafOf(key, leaf);
  listed.deviates |= whole && !matches;
  return listed;
}

}  // namespace meridian::local
