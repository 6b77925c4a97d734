#include "local/coordinator/range_page.h"

#include <algorithm>

#include "base/big_endian.h"
#include "base/fail_stop.h"
#include "crdt/element.h"
#include "local/replica/partition_range.h"

namespace meridian::local {
namespace {

constexpr std::size_t kPageBytesMax = 1 << 20;

bool AddLife(Replica& replica, const Bytes& storage_key, RangePage& page) {
  if (!crdt::KindOfLife(crdt::ElementOf(storage_key))) return false;
  const Token token{ReadBigEndian<std::uint64_t>(ByteView(storage_key).substr(2))};
  crdt::Row scratch;
  const crdt::Row* const life = replica.Look(storage_key, token, scratch);
  if (life == nullptr) return false;
  page.read.life = *life;
  page.after = replica.DurabilityOf(crdt::RowHash(storage_key, token));
  return true;
}

}  // namespace

ByteView CommonStart(ByteView from, ByteView to) {
  const auto differ = std::ranges::mismatch(from, to);
  return from.substr(0, static_cast<std::size_t>(differ.in1 - from.begin()));
}

std::optional<RangePage> ReadPage(const topology::Ring& ring, const Turn& turn, Replica& replica,
                                  const ReadRange& range) {
  const PartitionRange all = PartitionRange::Of(range.partition, ring.topology().partition_bits);
  const ByteView from = std::max<ByteView>(range.from, all.begin);
  const ByteView to = all.end.empty() ? ByteView(range.to) : std::min<ByteView>(range.to, all.end);
  const std::size_t common = CommonStart(range.from, range.to).size();
  RangePage page{{range.id, {}, true, {}}, {}};
  if (range.with_seen) page.read.seen = replica.log().Seen(range.partition);
  if (!range.life.empty() && !AddLife(replica, range.life, page)) return std::nullopt;
  if (from >= to) return page;
  std::size_t bytes = 0;
  bool is_readable = true;
  const auto add = [&](const Entry& entry) {
    if (page.read.rows.size() >= range.rows_max || bytes >= kPageBytesMax) {
      page.read.is_last = false;
      return false;
    }
    std::optional<crdt::Row> row = replica.Decoded(entry.key, entry.value);
    if (!row) return is_readable = false;
    const Token token{ReadBigEndian<std::uint64_t>(entry.key.substr(2))};
    page.after = std::max(page.after, replica.DurabilityOf(crdt::RowHash(entry.key, token)));
    bytes += entry.key.size() + entry.value.size();
    page.read.rows.push_back({Bytes(entry.key.substr(common)), std::move(*row)});
    return true;
  };
  OrStop(range.backward ? turn.ScanBack(Column::kData, from, to, add)
                        : turn.Scan(Column::kData, from, to, add));
  if (!is_readable) return std::nullopt;
  return page;
}

}  // namespace meridian::local
