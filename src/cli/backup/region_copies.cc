#include "cli/backup/region_copies.h"

#include <algorithm>

#include "api/loading.h"
#include "base/hash.h"
#include "cli/admin/all_processes.h"
#include "cli/backup/patience.h"
#include "cli/connect.h"

namespace meridian::cli {

RegionCopies::RegionCopies(const topology::Topology& topology, const topology::Region& region,
                           io::RateCap* cap)
    : topology_(topology), region_(region.id), cap_(cap) {
  AddNodesOf(region);
}

void RegionCopies::AddNodesOf(const topology::Region& region) {
  for (const topology::Node& node : region.nodes) {
    peers_.push_back({node.name, io::HttpClient(UrlOf(node.http), std::chrono::seconds(10)), cap_});
  }
}

Result<Bytes> RegionCopies::Ask(Peer& peer, const api::AdminCommand& command) {
  const io::HttpCall call{
      "POST", "/backup", {"Content-Type: application/octet-stream"}, api::EncodeCommand(command)};
  Result<io::HttpReply> reply = peer.client.Fetch(call);
  if (reply && peer.cap != nullptr) peer.cap->Pace(call.body.size() + reply->body.size());
  peer.was_silent = !reply;
  if (!reply) return Fail(ErrorCode::kIo, peer.name + ": " + reply.error().message);
  if (reply->status == 200) return std::move(reply->body);
  return Fail(reply->status < 404 ? ErrorCode::kInvalidArgument : ErrorCode::kIo,
              peer.name + " answers: " + EndpointReply{reply->status, reply->body}.Problem());
}

Result<api::RootedPage> RegionCopies::RootedPageOf(Peer& peer, const api::ReadBackup& read) {
  const Result<Bytes> answer = Ask(peer, api::ReadRootedBackup{read});
  if (!answer) return answer.failure();
  return Decode<api::RootedPage>(*answer);
}

Result<RegionCopies::Primaries> RegionCopies::FindPrimaries(crdt::PartitionKey partition) {
  Primaries found;
  for (Peer& peer : peers_) {
    if (peer.was_silent) continue;
    const auto page = RootedPageOf(peer, {partition, false, {}, {}});
    if (!page && page.error().code == ErrorCode::kInvalidArgument) return page.failure();
    if (!page) continue;
    found.peers.push_back(&peer);
    found.seen.Merge(page->page.seen);
  }
  if (found.peers.size() > topology_.FindPlacement(partition.placement)->replicas.at(region_) / 2)
    return found;
  for (Peer& peer : peers_) peer.was_silent = false;
  return Fail(ErrorCode::kIo,
              "too few replicas of partition " + std::to_string(partition.partition.value) +
                  " are up with complete data and a disk that is not full; see `meridian status`");
}

Result<BackedUp> RegionCopies::BackUp(crdt::PartitionKey partition, PartitionBackup& backup) {
  std::optional<crdt::SeenVector> least;  // of the first try, so that a steady load is no obstacle
  const auto once = [&]() -> Result<BackedUp> {
    const Result<Primaries> primaries = FindPrimaries(partition);
    if (!primaries) return primaries.failure();
    const auto unchanged = backup.IfUnchanged(primaries->seen);
    if (!unchanged) return unchanged.failure();
    if (*unchanged) return **unchanged;
    least = least.value_or(primaries->seen).Common(primaries->seen);
    const std::size_t count = primaries->peers.size();
    for (std::size_t tries = 1;; ++tries) {
      Peer& peer = *primaries->peers[(partition.partition.value + tries) % count];
      const auto fetch = [&](const Bytes& after, const crdt::SeenVector& known) {
        return RootedPageOf(peer, {partition, true, after, known});
      };
      Result<BackedUp> done = backup.From({peer.name, fetch}, *least);
      if (done || tries == count || backup.has_failed_locally()) return done;
    }
  };
  return Patiently(once, [&] { return backup.has_failed_locally(); });
}

// A node takes no request that is much larger than a value, and a row may have many.
template <class Piece>
Result<Bytes> RegionCopies::SendInPieces(Peer& peer, const Bytes& whole) const {
  const std::size_t size =
      std::clamp<std::size_t>(topology_.limits.value_bytes, 1024, std::size_t{4} << 20);
  const std::uint64_t checksum = HashOf(whole);
  for (std::size_t at = 0;; at += size) {
    const bool is_last = at + size >= whole.size();
    Result<Bytes> answer =
        Ask(peer, Piece{api::RestoreBackup{checksum, at, whole.substr(at, size), is_last}});
    if (!answer || is_last) return answer;
  }
}

Result<crdt::SeenVector> RegionCopies::SeenOf(crdt::PartitionKey partition) {
  Result<Primaries> primaries = FindPrimaries(partition);
  if (!primaries) return primaries.failure();
  return std::move(primaries->seen);
}

// Only a region's first node may make its first view. Any node can propose a later one.
Result<Done> RegionCopies::HandLayout(const api::RestoredLayout& layout) {
  const Bytes encoded = Encode(layout);
  const Result<Bytes> first = SendInPieces<api::RestoreLayout>(peers_.front(), encoded);
  if (first) return Done{};
  for (std::size_t i = 1; i < peers_.size() && peers_.front().was_silent; ++i) {
    if (SendInPieces<api::RestoreLayout>(peers_[i], encoded)) return Done{};
  }
  return first.failure();
}

Result<Done> RegionCopies::AwaitDatabases(const std::vector<NamespaceId>& spaces) {
  const Bytes step = Encode(api::HomeBackupStep{api::HomeBackupStep::Kind::kAwait, spaces});
  for (Peer& peer : peers_) {
    const Result<Bytes> told = SendInPieces<api::RestoreHome>(peer, step);
    if (!told && !peer.was_silent) return told.failure();
  }
  return Done{};
}

Result<api::HomeBackupResult> RegionCopies::AskHome(const api::HomeBackupStep& step) {
  const Bytes encoded = Encode(step);
  const std::string loading = api::LoadingRefusal("").message;
  bool is_loading = false;
  const auto once = [&]() -> Result<api::HomeBackupResult> {
    Peer& peer = peers_[asked_for_homes_];
    const Result<Bytes> answer = step.Writes() ? SendInPieces<api::RestoreHome>(peer, encoded)
                                               : Ask(peer, api::ReadHome{encoded});
    if (answer) return Decode<api::HomeBackupResult>(*answer);
    asked_for_homes_ = (asked_for_homes_ + 1) % peers_.size();
    is_loading = answer.error().message.find(loading) != std::string::npos;
    return answer.failure();
  };
  return Patiently(once, [&] { return is_loading && !step.Writes(); });
}

// Replicas that are busy with another partition get this one later, so that none of the rest idles.
Result<std::uint64_t> RegionCopies::Restore(const BackupFolder& folder, const SavedPartition& saved,
                                            const PartitionSender::KeepsRow& keeps,
                                            NodeClaims& claims) {
  FetchedFiles files(folder);
  const auto send = [&](std::size_t node, const Bytes& page) {
    return SendInPieces<api::RestoreBackup>(peers_[node], page);
  };
  const auto once = [&]() -> Result<std::uint64_t> {
    Result<Primaries> primaries = FindPrimaries(saved.key);
    if (!primaries) return primaries.failure();
    std::vector<std::size_t> left;
    for (const Peer* const peer : primaries->peers)
      left.push_back(static_cast<std::size_t>(peer - peers_.data()));
    Result<std::uint64_t> kept = std::uint64_t{0};
    while (kept && !left.empty()) {
      const auto rows = PartitionReader::Open(files, saved);
      is_backup_unreadable_ = !rows;
      if (!rows) return rows.failure();
      if ((*rows)->seen().empty()) break;
      PartitionSender sender(saved.key, **rows, keeps);
      const std::vector<std::size_t> nodes = claims.Claim(left);
      may_have_written_ = true;
      kept = sender.To(nodes, send);
      claims.Release(nodes);
      is_backup_unreadable_ = sender.is_backup_unreadable();
    }
    return kept;
  };
  return Patiently(once, [&] { return is_backup_unreadable_; });
}

}  // namespace meridian::cli
