// Gives keys back what a backup has of them, by new writes that go to all regions like any other.
//
//     backup: cart = milk     now: cart = tea        put milk, with the context of tea
//     backup: visits = 7      now: visits = 10       add -3
//     backup: stock = 100     now: 100 and -60       the counter beside the value is deleted
//     backup: user = ada      now: deleted           stays deleted, unless that is asked for
//
// Unless the restore is exact, what was added since stays, and a TTL is never shortened on a value
// that is unchanged. What has expired is left out. A key that fails is named, and the others go on.

#pragma once

#include "cli/backup/key_batch.h"
#include "cli/backup/partition_files.h"
#include "cli/backup/surplus.h"

namespace meridian::cli {

struct KeyRules {
  bool fills = false;       // What is absent now is written.
  bool overwrites = false;  // What has another value now is written.
  // An addition that the region has not received could be made twice, so counters need this.
  bool adds = true;
  // If this is set, the restore is exact, and the keys lose these kinds.
  const KindsByKey* surplus_kinds = nullptr;
};

// Of the session's key, or of all in the namespace if it has none. Fails as KeyBatch::Report does.
Result<Done> RestoreKeys(const RestoreTarget& target, const WholeKeys& rows, KeyRules rules);

}  // namespace meridian::cli
