#include "cli/backup/region_copies.h"

#include "base/fail_stop.h"
#include "base/hash.h"
#include "cli/backup/patience.h"
#include "cli/connect.h"

namespace meridian::cli {
namespace {

// False when a value that was left out is not in `before`.
bool AddKnownValues(crdt::RowUpdate& update, const crdt::SeenVector& known,
                    const PartitionCopy& before) {
  const auto row = before.rows.find(StorageKey(update.key));
  for (crdt::Version& version : update.row.versions) {
    if (!version.value || !known.Contains(version.dot)) continue;
    if (row == before.rows.end() || !row->second.Has(version.dot)) return false;
    version.value = row->second.Find(version.dot)->value;
  }
  return true;
}

api::BackupPage PageAfter(crdt::PartitionKey partition, const PartitionCopy& copy,
                          const Bytes& after) {
  api::BackupPage page{partition, copy.seen, after, {}, {}};
  std::size_t bytes = 0;
  for (auto at = copy.rows.upper_bound(after); at != copy.rows.end() && page.to.empty(); ++at) {
    page.rows.push_back({OrStop(crdt::ParseStorageKey(at->first)), at->second, {}});
    bytes += page.rows.back().ApproximateBytes();
    if (bytes >= api::BackupPage::kBytes) page.to = at->first;
  }
  return page;
}

}  // namespace

RegionCopies::RegionCopies(const topology::Topology& topology, const topology::Region& region)
    : topology_(topology), region_(region.id) {
  for (const topology::Node& node : region.nodes) {
    peers_.push_back({node.name, io::HttpClient(UrlOf(node.http), std::chrono::seconds(10))});
  }
}

Result<Bytes> RegionCopies::Ask(Peer& peer, const api::AdminCommand& command) {
  Result<io::HttpReply> reply = peer.client.Fetch(
      {"POST", "/backup", {"Content-Type: application/octet-stream"}, api::EncodeCommand(command)});
  peer.was_silent = !reply;
  if (!reply) return Fail(ErrorCode::kIo, peer.name + ": " + reply.error().message);
  if (reply->status == 200) return std::move(reply->body);
  return Fail(reply->status < 404 ? ErrorCode::kInvalidArgument : ErrorCode::kIo,
              peer.name + " answers " + reply->body);
}

Result<api::BackupPage> RegionCopies::PageOf(Peer& peer, const api::ReadBackup& read) {
  const Result<Bytes> answer = Ask(peer, read);
  if (!answer) return answer.failure();
  return Decode<api::BackupPage>(*answer);
}

Result<api::RootedPage> RegionCopies::RootedPageOf(Peer& peer, const api::ReadBackup& read) {
  if (peer.tells_roots) {
    const Result<Bytes> answer = Ask(peer, api::ReadRootedBackup{read});
    if (answer) return Decode<api::RootedPage>(*answer);
    if (answer.error().code != ErrorCode::kInvalidArgument) return answer.failure();
    peer.tells_roots = false;
  }
  Result<api::BackupPage> page = PageOf(peer, read);
  if (!page) return page.failure();
  return api::RootedPage{std::move(*page), 0};
}

Result<RegionCopies::Primaries> RegionCopies::FindPrimaries(crdt::PartitionKey partition) {
  Primaries found;
  for (Peer& peer : peers_) {
    if (peer.was_silent) continue;
    const auto page = PageOf(peer, {partition, false, {}, {}});
    if (!page && page.error().code == ErrorCode::kInvalidArgument) return page.failure();
    if (!page) continue;
    found.peers.push_back(&peer);
    found.seen.Merge(page->seen);
  }
  if (found.peers.size() > topology_.FindPlacement(partition.placement)->replicas.at(region_) / 2)
    return found;
  for (Peer& peer : peers_) peer.was_silent = false;
  return Fail(ErrorCode::kIo, "too few primaries of partition " +
                                  std::to_string(partition.partition.value) +
                                  " are up and whole; see `meridian status`");
}

Result<PartitionCopy> RegionCopies::FetchFrom(Peer& peer, api::ReadBackup read,
                                              const crdt::SeenVector& least,
                                              const PartitionCopy& before) {
  const auto with_all_values = [&] {
    return FetchFrom(peer, {read.partition, true, {}, {}}, least, before);
  };
  PartitionCopy copy{least, {}};
  std::uint64_t root = 0;
  do {
    Result<api::RootedPage> rooted = RootedPageOf(peer, read);
    if (!rooted) return rooted.failure();
    api::BackupPage& page = rooted->page;
    if (!page.seen.Covers(copy.seen))
      return Fail(ErrorCode::kIo, peer.name + " is behind its peers");
    if (read.after.empty()) copy.seen = page.seen;
    for (crdt::RowUpdate& one : page.rows) {
      if (!AddKnownValues(one, read.known, before)) return with_all_values();
      copy.rows.emplace(StorageKey(one.key), std::move(one.row));
    }
    root += rooted->root_share;
    read.after = page.to;
  } while (!read.after.empty());
  if (peer.tells_roots) copy.root = root;
  if (copy.MatchesRoot()) return copy;
  if (!read.known.empty()) return with_all_values();
  return Fail(ErrorCode::kIo, "the rows that " + peer.name + " sent do not match its Merkle root");
}

Result<PartitionCopy> RegionCopies::Fetch(crdt::PartitionKey partition,
                                          const PartitionCopy& before) {
  std::optional<crdt::SeenVector> least;  // of the first try, so that a steady load is no obstacle
  return Patiently([&]() -> Result<PartitionCopy> {
    const Result<Primaries> primaries = FindPrimaries(partition);
    if (!primaries) return primaries.failure();
    if (primaries->seen == before.seen && before.root) return before;
    least = least.value_or(primaries->seen).Common(primaries->seen);
    const std::size_t count = primaries->peers.size();
    for (std::size_t tries = 1;; ++tries) {
      Peer& peer = *primaries->peers[(partition.partition.value + tries) % count];
      Result<PartitionCopy> copy =
          FetchFrom(peer, {partition, true, {}, before.seen}, *least, before);
      if (copy || tries == count) return copy;
    }
  });
}

// A node takes no request that is much larger than a value, and a row may have many.
template <class Piece>
Result<Bytes> RegionCopies::SendInPieces(Peer& peer, const Bytes& whole) const {
  const std::size_t size = std::max<std::size_t>(topology_.limits.value_bytes, 1024);
  const std::uint64_t checksum = HashOf(whole);
  for (std::size_t at = 0;; at += size) {
    const api::RestoreBackup piece{checksum, at, whole.substr(at, size), at + size >= whole.size()};
    Result<Bytes> answer = Ask(peer, Piece{piece});
    if (!answer || piece.is_last) return answer;
  }
}

Result<Done> RegionCopies::RestoreAt(Peer& peer, crdt::PartitionKey partition,
                                     const PartitionCopy& copy) const {
  Result<Bytes> after = Bytes();
  do {
    after = SendInPieces<api::RestoreBackup>(peer, Encode(PageAfter(partition, copy, *after)));
    if (!after) return after.failure();
  } while (!after->empty());
  return Done{};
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

Result<Done> RegionCopies::Restore(crdt::PartitionKey partition, const PartitionCopy& copy) {
  return Patiently([&]() -> Result<Done> {
    const Result<Primaries> primaries = FindPrimaries(partition);
    if (!primaries) return primaries.failure();
    may_have_written_ = true;
    for (Peer* const peer : primaries->peers) {
      if (auto done = RestoreAt(*peer, partition, copy); !done) return done;
    }
    return Done{};
  });
}

}  // namespace meridian::cli
