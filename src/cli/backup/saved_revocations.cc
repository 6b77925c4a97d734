#include "cli/backup/saved_revocations.h"

#include "cli/backup/bucket_store.h"
#include "cli/text.h"
#include "io/process/files.h"

namespace meridian::cli {
namespace {

void WarnOfUnreadRevocations(const Error& error) {
  Complain("warning: tokens that only another backup has as revoked may be good again: " +
           error.message);
}

Result<Done> AddRevocationsIn(const BackupPlace& place, const std::string& system, TokenIds& ids) {
  const Result<BackupFolder> folder = OpenBackupPlace(place);
  const Result<std::vector<std::uint64_t>> numbers = folder ? folder->Numbers() : folder.failure();
  if (!numbers) return numbers.failure();
  for (const std::uint64_t number : *numbers) {
    Result<Manifest> manifest = folder->Open(number);
    if (manifest) {
      if (manifest->system == system && manifest->revoked) ids.merge(*manifest->revoked);
    } else if (manifest.error().code == ErrorCode::kCorrupt) {
      WarnOfUnreadRevocations(manifest.error());
    } else {
      return manifest.failure();
    }
  }
  return Done{};
}

}  // namespace

Result<TokenIds> SavedRevocationsAround(const BackupPlace& place, const Manifest& restored) {
  TokenIds ids = restored.revoked.value_or(TokenIds());
  if (const auto added = AddRevocationsIn(place, restored.system, ids); !added)
    return added.failure();
  std::string path =
      IsBucketUrl(place.directory) ? place.directory : io::AbsolutePath(place.directory);
  while (path.ends_with('/')) path.pop_back();
  // The name of a bucket is no prefix.
  const bool has_parent =
      path.ends_with('/' + restored.region) && !path.ends_with("//" + restored.region);
  if (!restored.description || !has_parent) return ids;
  for (const topology::Region& region : restored.description->topology.regions) {
    if (region.name == restored.region) continue;
    BackupPlace beside = place;
    beside.directory = path.substr(0, path.rfind('/') + 1) + region.name;
    if (const auto added = AddRevocationsIn(beside, restored.system, ids); !added)
      WarnOfUnreadRevocations(added.error());
  }
  return ids;
}

}  // namespace meridian::cli
