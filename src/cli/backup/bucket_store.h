// Keeps the files of backups under a prefix in an S3 bucket. They pass through scratch files.

#pragma once

#include "cli/backup/backup_store.h"

namespace meridian::cli {

bool IsBucketUrl(const std::string& place);

// The URL is s3://BUCKET or s3://BUCKET/PREFIX. `cap` outlives the store. Nothing is sent yet.
Result<std::unique_ptr<BackupStore>> MakeBucketStore(const std::string& url, io::RateCap& cap);

}  // namespace meridian::cli
