// Encrypts the files of another store. Their plain content exists only in scratch files.

#pragma once

#include "cli/backup/backup_store.h"
#include "io/archive/sealed_file.h"

namespace meridian::cli {

// `place` is how messages name the other store.
std::unique_ptr<BackupStore> MakeSealedStore(std::unique_ptr<BackupStore> inner, io::SealingKey key,
                                             std::string place);

}  // namespace meridian::cli
