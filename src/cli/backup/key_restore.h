// Gives keys back what a backup has of them, by new writes that go to all regions like any other.
//
//     backup: cart = milk     now: cart = tea        put milk, with the context of tea
//     backup: visits = 7      now: visits = 10       add -3
//     backup: stock = 100     now: 100 and -60       the counter beside the value is deleted
//     backup: user = ada      now: deleted           stays deleted, unless that is asked for
//
// What was added since stays, and what has expired is left out. A TTL is never shortened
// on a value that is unchanged. A key that fails is named, and the others go on.

#pragma once

#include "api/restore_plan.h"
#include "cli/backup/partition_files.h"
#include "cli/backup/restore_lock.h"
#include "cli/data/session.h"

namespace meridian::cli {

struct KeyRules {
  bool fills = false;       // What is absent now is written.
  bool overwrites = false;  // What has another value now is written.
  // An addition that the region has not received could be made twice, so counters need this.
  bool adds = true;
};

struct KeysRestored {
  std::uint64_t written = 0;  // values, members, fields and counters
  std::uint64_t equal = 0;
  std::uint64_t left_deleted = 0;
  std::uint64_t left_different = 0;
  std::uint64_t lost_siblings = 0;  // Written, but under a policy that keeps one value.
  std::uint64_t failed_keys = 0;
  bool was_unavailable = false;    // A key has failed in a way that may pass.
  std::size_t silent_batches = 0;  // So many in a row have had no key that was served.
  bool may_have_written = false;   // This is also set when the restore fails.
};

// Of the session's key, or of all in the namespace if it has none. Adds to `figures`. Fails only
// if going on is hopeless: the token is refused, the lock is lost, or the region has stopped
// answering.
Result<Done> RestoreKeys(const Session& session, const RestoreLock& lock,
                         const api::NamespaceMatch& space, const WholeKeys& rows, KeyRules rules,
                         KeysRestored& figures);

}  // namespace meridian::cli
