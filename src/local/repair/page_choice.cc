#include "local/repair/page_choice.h"

#include <algorithm>

#include "base/fail_stop.h"
#include "local/replica/log_keys.h"
#include "local/replica/partition_range.h"

namespace meridian::local {
namespace {

constexpr std::size_t kScansPerLookup = 15;
constexpr std::size_t kRowsSampled = 128;
constexpr std::size_t kDotsProbed = 8;
constexpr std::size_t kSampleReadsMax = 1536;
// A page names a row in about 16 bytes, and those may add an eighth to the rows that it carries.
constexpr std::size_t kBytesSentPerKnownRow = 128;
// From this size on, copying a row costs more than finding it.
constexpr std::size_t kLargeRowBytes = std::size_t{32} << 10;
// A backlog is sampled only if rows of this size would fill a page.
constexpr std::size_t kGenerousRowBytes = 2048;

std::vector<crdt::Dot> EvenlySpreadDots(const crdt::SeenVector& dots) {
  const std::uint64_t step = (dots.Count() + kDotsProbed - 1) / kDotsProbed;
  std::vector<crdt::Dot> probes;
  std::uint64_t offset = step / 2;
  for (const auto& [actor, sequences] : dots.entries()) {
    for (const crdt::Interval& interval : sequences.intervals()) {
      const std::uint64_t length = interval.last - interval.first + 1;
      for (; offset < length; offset += step) probes.push_back({actor, interval.first + offset});
      offset -= length;
    }
  }
  return probes;
}

}  // namespace

bool PageChoice::IsDense(crdt::PartitionKey key, const crdt::SeenVector& missing) {
  if (2 * missing.Count() >= replica_.log().Seen(key).Count()) return true;
  if (missing.Count() < kDotsProbed) return false;
  const auto range = PartitionRange::Of(key, replica_.ring().topology().partition_bits);
  const auto is_missing = [&](const crdt::Version& version) {
    return missing.Contains(version.dot);
  };
  std::size_t rows = 0;
  std::size_t lacking = 0;
  std::size_t lacking_bytes = 0;
  const ReadAhead sample{Column::kData, range.begin, range.end, kRowsSampled, kUsualPageBytes};
  OrStop(Skim(replica_.turn(), sample, [&](const Entry& entry) {
    ++rows;
    const Result<crdt::Row> row = crdt::DecodeRow(entry.value);
    if (!row || std::ranges::none_of(row->versions, is_missing)) return;
    ++lacking;
    lacking_bytes += entry.key.size() + entry.value.size();
  }));
  reads_ += kRowsSampled;
  return lacking * kScansPerLookup >= rows &&
         lacking_bytes >= (rows - lacking) * kBytesSentPerKnownRow;
}

bool PageChoice::FillsAPage(crdt::PartitionKey key, const std::vector<crdt::Dot>& probes,
                            std::uint64_t dots) {
  const Turn& turn = replica_.turn();
  reads_ += 2 * probes.size();
  std::size_t shown = 0;
  std::size_t bytes = 0;
  for (const crdt::Dot& dot : probes) {
    const auto logged = OrStop(turn.Get(Column::kLog, LogKey(key, dot)));
    if (!logged) continue;
    const Bytes storage_key = OrStop(StorageKeyOfLog(key, *logged));
    const Bytes stored = OrStop(turn.Get(Column::kData, storage_key)).value_or(Bytes());
    if (stored.size() >= kLargeRowBytes) return false;
    if (const Result<crdt::Row> row = crdt::DecodeRow(stored); row && row->Has(dot)) {
      ++shown;
      bytes += storage_key.size() + stored.size();
    }
  }
  return 2 * shown >= probes.size() && bytes * dots >= page_bytes_ * probes.size();
}

bool PageChoice::Offer(crdt::PartitionKey key, const crdt::SeenVector& wanted,
                       PartitionLog::Slice& slice) {
  if (wanted.Count() * kGenerousRowBytes < page_bytes_) return false;
  if (replica_.Lacks(key) || replica_.IsReadOnly()) return false;  // It would serve no page.
  if (reads_ >= kSampleReadsMax) {
    slice.more = true;
    return true;
  }
  const crdt::SeenVector missing = wanted.Common(replica_.log().Seen(key));
  if (missing.empty()) return false;
  const std::vector<crdt::Dot> probes = EvenlySpreadDots(missing);
  if (!FillsAPage(key, probes, missing.Count()) || !IsDense(key, missing)) {
    return replica_.turn().HasMissed();  // Then the next partitions' samples are fetched with it.
  }
  slice.trimmed.push_back({key, {}});
  for (const crdt::Dot& dot : probes) slice.trimmed.back().seen.Add(dot);
  return true;
}

}  // namespace meridian::local
