#include "node/backup_service.h"

#include <algorithm>

#include "api/request_rules.h"
#include "base/capability.h"
#include "base/command_limits.h"
#include "base/fail_stop.h"
#include "base/hash.h"
#include "crdt/merkle_tree.h"
#include "local/replica/partition_range.h"
#include "types/format2_rows.h"

namespace meridian::node {
namespace {

constexpr std::size_t kRestoredPageBytesMax = kLargestMessageBytes;
constexpr std::size_t kBackupPageRowsMax = 4096;
// A backup that was interrupted leaves its reading behind, until newer ones displace it.
constexpr std::size_t kBackupReadingsMax = 32;

api::ClientAnswer OutOfTurn() {
  return Refused(api::Status::kConflict,
                 "this page is out of sequence: the node has restarted, or another restore runs");
}

bool IsUsableBy(const api::RestoredLayout& sent, const topology::Ring& ring) {
  const topology::Topology& given = sent.layout.topology;
  const auto is_placed = [&](const topology::Namespace& space) {
    return given.FindPlacement(space.placement) != nullptr;
  };
  const auto has_regions = [&](const topology::Placement& placement) {
    return std::ranges::all_of(placement.replicas, [&](const auto& copies) {
      return given.FindRegion(copies.first) != nullptr;
    });
  };
  return given.system == ring.topology().system && given.epoch != Epoch{} &&
         given.partition_bits == ring.topology().partition_bits &&
         (Supports(sent.format, Capability::kChosenIds) || !given.UsesFormat3()) &&
         std::ranges::all_of(given.namespaces, is_placed) &&
         std::ranges::all_of(given.placements, has_regions) && given.DecidingRegion() != nullptr &&
         sent.layout.IsComplete(ring.self().region);
}

void LeaveOutKnown(api::BackupPage& page, const crdt::SeenVector& known) {
  for (crdt::RowUpdate& one : page.rows) {
    for (crdt::Version& version : one.row.versions) {
      if (version.value && known.Contains(version.dot)) version.value->clear();
    }
  }
}

}  // namespace

BackupService::BackupService(const Turn& turn, local::Replica& replica)
    : turn_(turn), replica_(replica) {
  replica_.trees().WatchSums(
      [this](crdt::PartitionKey key, std::size_t, ByteView storage_key, crdt::Sums change) {
        for (Reading& reading : readings_) {
          if (reading.partition == key && storage_key <= reading.last) reading.sum += change;
        }
      });
}

std::optional<crdt::Sums> BackupService::Resume(const api::ReadBackup& read) {
  if (read.after.empty()) return crdt::Sums{};
  const auto at = std::ranges::find_if(readings_, [&](const Reading& reading) {
    return reading.partition == read.partition && reading.last == read.after;
  });
  if (at == readings_.end()) return std::nullopt;
  const crdt::Sums sum = at->sum;
  readings_.erase(at);
  return sum;
}

void BackupService::Suspend(Reading reading) {
  // A request names only its position, so readings that differ there could be mixed up. One of them
  // met damage, and all must begin again.
  const auto contradicts = [&](const Reading& other) {
    return other.partition == reading.partition && other.last == reading.last &&
           other.sum != reading.sum;
  };
  if (std::erase_if(readings_, contradicts) != 0) return;
  if (readings_.size() == kBackupReadingsMax) readings_.erase(readings_.begin());
  readings_.push_back(std::move(reading));
}

std::optional<api::ClientAnswer> BackupService::ObjectionTo(crdt::PartitionKey partition) const {
  const topology::Ring& ring = replica_.ring();
  if (!replica_.HasStarted() || replica_.IsReadOnly())
    return Refused(api::Status::kUnavailable, "this node is starting, or its disk is full");
  if (!replica_.log().Holds(partition) || !ring.IsMine(partition))
    return Refused(api::Status::kNotFound, "this node is not a replica of the partition");
  if (!replica_.Lacks(partition)) return std::nullopt;
  return Refused(api::Status::kUnavailable, "this node is bootstrapping");
}

// Release 0.5 asks in this way, without rows, to find the replicas before it reads or restores any
// row. It cannot decode all rows of format 6.
api::ClientAnswer BackupService::Read(const api::ReadBackup& read) {
  if (read.with_rows || replica_.ring().Supports(Capability::kCommutingUpdates)) {
    return Refused(api::Status::kBadRequest,
                   "this `meridian` is too old to back up or restore a system of format " +
                       std::to_string(replica_.ring().format()) +
                       "; upgrade the command line, and run this again");
  }
  api::RootedPage rooted;
  if (auto refusal = ReadInto(read, rooted)) return *refusal;
  return {.values = {Encode(rooted.page)}};
}

api::ClientAnswer BackupService::ReadWithRoot(const api::ReadRootedBackup& read) {
  api::RootedPage rooted;
  if (auto refusal = ReadInto(read, rooted)) return *refusal;
  LeaveOutKnown(rooted.page, read.known);
  return {.values = {Encode(rooted)}};
}

void BackupService::Rehearse(const api::ReadBackup& read) const {
  if (!read.with_rows || ObjectionTo(read.partition)) return;
  const auto range =
      local::PartitionRange::Of(read.partition, replica_.ring().topology().partition_bits);
  OrStop(Skim(turn_, {Column::kData, std::max(range.begin, read.after + '\0'), range.end,
                      kBackupPageRowsMax, api::BackupPage::kBytes}));
}

std::optional<api::ClientAnswer> BackupService::ReadInto(const api::ReadBackup& read,
                                                         api::RootedPage& rooted) {
  if (auto objection = ObjectionTo(read.partition)) return objection;
  api::BackupPage& page = rooted.page;
  page = {read.partition, replica_.log().Seen(read.partition), read.after, {}, {}};
  if (!read.with_rows) return std::nullopt;
  if (replica_.ring().IsJoining(read.partition.placement))
    return Refused(api::Status::kUnavailable, "this region is still joining");
  std::optional<crdt::Sums> sum = Resume(read);
  if (!sum) {
    return Refused(api::Status::kUnavailable,
                   "this node cannot vouch for the earlier pages; read the partition again");
  }
  const auto range =
      local::PartitionRange::Of(read.partition, replica_.ring().topology().partition_bits);
  std::size_t bytes = 0;
  bool is_readable = true;
  OrStop(turn_.Scan(
      Column::kData, std::max(range.begin, read.after + '\0'), range.end, [&](const Entry& entry) {
        std::optional<crdt::Row> row = replica_.Decoded(entry.key, entry.value);
        if (!row) return is_readable = false;
        *sum += crdt::SumsOf(entry.key, *row);
        rooted.root_share += api::RootShareOf(entry.key, *row);
        page.rows.push_back({OrStop(crdt::ParseStorageKey(entry.key)), *std::move(row), {}});
        bytes += entry.key.size() + entry.value.size();
        if (bytes >= api::BackupPage::kBytes || page.rows.size() == kBackupPageRowsMax)
          page.to = entry.key;
        return page.to.empty();
      }));
  if (!is_readable)
    return Refused(api::Status::kUnavailable,
                   "a row cannot be read until the audit has repaired it");
  if (!page.to.empty()) {
    Suspend({read.partition, page.to, *sum});
  } else if (!replica_.trees().RootMatches(read.partition, *sum)) {
    return Refused(
        api::Status::kUnavailable,
        "the rows of partition " + std::to_string(read.partition.partition.value) +
            " on this disk do not match its Merkle tree; run `meridian audit --rebuild`");
  }
  return std::nullopt;
}

std::optional<api::ClientAnswer> BackupService::Gather(const api::RestoreBackup& piece,
                                                       Bytes& whole) {
  if (piece.offset == 0) pieces_.clear();
  if (piece.offset != pieces_.size() || piece.offset > kRestoredPageBytesMax) return OutOfTurn();
  pieces_ += piece.piece;
  if (!piece.is_last) return api::ClientAnswer{.values = {{}}};
  whole = std::exchange(pieces_, {});
  if (HashOf(whole) != piece.checksum) return OutOfTurn();
  return std::nullopt;
}

api::ClientAnswer BackupService::Restore(const api::RestoreBackup& restore) {
  Bytes whole;
  if (auto answer = Gather(restore, whole)) return *answer;
  Result<api::BackupPage> page = Decode<api::BackupPage>(whole);
  return page ? Take(std::move(*page)) : OutOfTurn();
}

api::ClientAnswer BackupService::TakeLayout(Moment now, const api::RestoreLayout& restore,
                                            local::ViewChange& view_change) {
  Bytes whole;
  if (auto answer = Gather(restore, whole)) return *answer;
  Result<api::RestoredLayout> sent = Decode<api::RestoredLayout>(whole);
  const topology::Ring& ring = replica_.ring();
  if (!sent || !IsUsableBy(*sent, ring))
    return Refused(api::Status::kBadRequest,
                   "the layout does not belong to this node's system and region");
  if (ring.IsKnown()) {
    if (sent->is_in_force) view_change.OnLayout(now, {std::move(sent->layout)});
    return {.values = {{}}};
  }
  // It does not join, for it is filled from the backup, and there may be no other region.
  if (Supports(sent->format, Capability::kShortFallbackLists)) sent->layout.LimitFallbacks();
  topology::View first = topology::FirstViewOfComer(std::move(sent->layout));
  first.joining.clear();
  first.format = sent->format;
  if (view_change.BeginWith(now, std::move(first))) return {.values = {{}}};
  return Refused(api::Status::kUnavailable, "not all nodes of the region are up and empty");
}

api::ClientAnswer BackupService::Lease(Moment now, const api::LeaseRequest& request) {
  if (!request.space.empty() && replica_.ring().topology().FindNamespace(request.space) == nullptr)
    return Refused(api::Status::kNotFound, "this node knows no such namespace");
  if (leases_.Serve(now.monotonic, request)) return {.values = {{}}};
  return Refused(api::Status::kConflict, "another restore runs");
}

api::ClientAnswer BackupService::Take(api::BackupPage page) {
  if (auto objection = ObjectionTo(page.partition)) return *objection;
  if (!replica_.TakesCopies())
    return Refused(api::Status::kUnavailable, "this node's disk is full");
  const auto belongs = [&](const crdt::RowKey& key) {
    return replica_.ring().PartitionOfToken(key.placement, key.token()) == page.partition;
  };
  const bool ends_at_row =
      page.to.empty() || (!page.rows.empty() && page.to == StorageKey(page.rows.back().key));
  if (!ends_at_row || !std::ranges::all_of(page.rows, belongs, &crdt::RowUpdate::key)) {
    return Refused(api::Status::kBadRequest, "these rows do not belong to that partition");
  }
  if (!std::ranges::all_of(page.rows, types::UnwrapFromFormat2, &crdt::RowUpdate::row))
    return Refused(api::Status::kBadRequest, "a row of this page is damaged");
  // Only the clock keeps an empty disk from an earlier incarnation, and it may have been set back.
  const auto is_own = [&](Actor actor) { return actor == replica_.actor(); };
  if (!replica_.log().Seen(page.partition).Covers(page.seen.Only(is_own))) {
    return Refused(api::Status::kBadRequest,
                   "this node has drawn an incarnation that the backup has too; restart it, and "
                   "restore again");
  }
  if (page.after.empty()) {
    const crdt::SeenVector unknown = page.seen.Without(replica_.log().Seen(page.partition));
    replica_.minter().RenewAbove(page.partition,
                                 local::HighestIncarnationIn(unknown, replica_.ring().self()));
    pass_.emplace(page.partition);
    expected_ = {page.partition, page.seen, {}, {}, {}};
  }
  if (!pass_ || page.partition != expected_.partition || page.seen != expected_.seen ||
      page.after != expected_.after)
    return OutOfTurn();
  local::FillRows rows{0, page.partition, std::move(page.rows),
                       local::FillPage{page.to, page.seen, {}, true, page.seen}};
  pass_->Take(replica_, rows);
  expected_.after = pass_->Request(0, replica_.log()).after;
  if (expected_.after.empty()) pass_.reset();
  return {.values = {expected_.after}};
}

}  // namespace meridian::node
