#include "cli/backup/backup_place.h"

#include <utility>

#include "cli/backup/bucket_store.h"
#include "cli/backup/folder_store.h"
#include "cli/backup/sealed_store.h"

namespace meridian::cli {

Result<BackupFolder> OpenBackupPlace(const BackupPlace& place) {
  std::string path = place.directory;
  if (path.empty() || (!IsBucketUrl(path) && path.find("://") != std::string::npos)) {
    return Fail(ErrorCode::kInvalidArgument,
                '"' + path + "\" is neither a directory nor an s3:// URL");
  }
  auto cap = std::make_shared<io::RateCap>(static_cast<std::uint64_t>(place.mb_per_second * 1e6));
  auto store = IsBucketUrl(path) ? MakeBucketStore(path, *cap) : MakeFolderStore(path);
  if (!store) return store.failure();
  if (path.size() > 1 && path.ends_with('/')) path.pop_back();
  if (place.key_file) {
    Result<io::SealingKey> key = io::SealingKey::Read(*place.key_file);
    if (!key) return key.failure();
    *store = MakeSealedStore(std::move(*store), std::move(*key), path);
  }
  return BackupFolder(path, std::move(*store), std::move(cap), place.key_file.has_value());
}

}  // namespace meridian::cli
