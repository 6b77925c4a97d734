#include "local/transfer/page_reader.h"

#include <algorithm>

#include "base/fail_stop.h"
#include "base/hash.h"

namespace meridian::local {
namespace {

constexpr std::size_t kSeeksPerPage = 32;
constexpr std::size_t kBytesLookedAtMax = std::size_t{4} << 20;
// A leaf that goes on for longer behind its page is left to LeafVerifier.
constexpr std::size_t kRowsBehindPageMax = 1024;

bool HasAllVersions(const crdt::SeenVector& seen, const crdt::Row& row) {
  return !row.versions.empty() &&
         std::ranges::all_of(row.versions, [&](const crdt::Version& version) {
           return seen.Contains(version.dot);
         });
}

class PageScan {
 public:
  PageScan(Replica& replica, const FillRequest& ask, const LeafSet& skipped, FillRows& answer)
      : replica_(replica),
        ask_(ask),
        skipped_(skipped),
        answer_(answer),
        page_(answer.page.emplace()) {}

  PageReading Read(PageSize size) {
    page_.seen = replica_.log().Seen(ask_.key);
    page_.floor = replica_.log().Floor(ask_.key);
    if (!ask_.seen.Common(page_.floor).empty()) sums_.resize(skipped_.size());
    std::size_t seeks = 0;
    std::size_t bytes_looked_at = 0;
    for (const LeafRun& run : RunsToRead(ask_.key, bits_, skipped_, ask_.after, {})) {
      const bool is_last = ++seeks >= kSeeksPerPage;
      OrStop(replica_.turn().Scan(Column::kData, run.begin, run.end, [&](const Entry& entry) {
        Add(entry);
        bytes_looked_at += entry.value.size();
        const bool is_full = bytes_ >= size.bytes || reading_.rows >= size.rows ||
                             bytes_looked_at >= kBytesLookedAtMax;
        if (is_last || is_full) page_.to = entry.key;
        return page_.to.empty();
      }));
      if (!page_.to.empty() || (is_last && replica_.turn().HasMissed())) break;
    }
    if (!replica_.turn().HasMissed()) CheckLeaves();
    return reading_;
  }

 private:
  void Add(const Entry& entry) {
    ++reading_.rows;
    Result<crdt::Row> row = crdt::DecodeRow(entry.value);
    if (!row) {
      ++reading_.unreadable;  // Another node has it, and the audit mends this copy.
      page_.is_whole = false;
      return;
    }
    if (!sums_.empty()) AddToSum(entry.key, *row);
    if (HasAllVersions(ask_.seen, *row)) {
      page_.known.push_back(KnownRowOf(entry.key, *row));
    } else {
      answer_.rows.push_back({OrStop(crdt::ParseStorageKey(entry.key)), *std::move(row), {}});
      bytes_ += answer_.rows.back().ApproximateBytes();
    }
  }

  void AddToSum(ByteView storage_key, const crdt::Row& row) {
    sums_[LeafOfKey(ask_.key, storage_key, bits_)] += crdt::SumsOf(storage_key, row);
  }

  void CheckLeaves() {
    const std::size_t first = LeafOfKey(ask_.key, ask_.after, bits_);
    const std::size_t last =
        page_.to.empty() ? skipped_.size() - 1 : LeafOfKey(ask_.key, page_.to, bits_);
    for (std::size_t leaf = first; leaf <= last; ++leaf) {
      const bool begins_here = leaf != first || ask_.after.empty();
      if (skipped_[leaf]) {
        answer_.streamed.skipped.Add(leaf + 1);
      } else if (!sums_.empty() && begins_here &&
                 HasLostRows(leaf, leaf == last && !page_.to.empty())) {
        page_.is_whole = false;
      }
    }
  }

  bool HasLostRows(std::size_t leaf, bool goes_on) {
    const PartitionTrees& trees = replica_.trees();
    const auto adds_up = [&] { return trees.LeafMatches(ask_.key, leaf, sums_[leaf]); };
    if (trees.LeafMatches(ask_.key, leaf, {}) || adds_up()) return false;
    if (!goes_on || SumRestOf(leaf)) return !adds_up();
    const RowAbsence verdict = replica_.verifier().WhyAbsent(ask_.key, page_.to);
    if (verdict == RowAbsence::kUnknown) reading_.unverified = page_.to;
    return verdict != RowAbsence::kCollected;
  }

  // Returns false if the leaf is too long.
  bool SumRestOf(std::size_t leaf) {
    std::size_t rows = 0;
    const Bytes end = crdt::LeafBegin(ask_.key, leaf + 1, bits_);
    OrStop(replica_.turn().Scan(Column::kData, page_.to + '\0', end, [&](const Entry& entry) {
      if (const Result<crdt::Row> row = crdt::DecodeRow(entry.value)) AddToSum(entry.key, *row);
      return ++rows < kRowsBehindPageMax;
    }));
    reading_.rows += rows;
    return rows < kRowsBehindPageMax;
  }

  Replica& replica_;
  const unsigned bits_ = replica_.ring().topology().partition_bits;
  const FillRequest& ask_;
  const LeafSet& skipped_;
  FillRows& answer_;
  FillPage& page_;
  std::vector<crdt::Sums>
      sums_;  // It is empty if the asker has no row that may have been collected.
  std::size_t bytes_ = 0;
  PageReading reading_;
};

}  // namespace

KnownRow KnownRowOf(ByteView storage_key, const crdt::Row& row) {
  KnownRow known{{HashOf(storage_key)}, {}};
  for (const crdt::Version& version : row.versions) known.shown.push_back(version.dot);
  return known;
}

PageReading ReadPage(Replica& replica, const FillRequest& ask, const LeafSet& skipped,
                     PageSize size, FillRows& answer) {
  answer.more = true;
  if (!ask.stream.empty()) answer.streamed.after = ask.after;
  return PageScan(replica, ask, skipped, answer).Read(size);
}

}  // namespace meridian::local
