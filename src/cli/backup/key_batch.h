// Sends the commands that restore some keys, and keeps what became of each key.
//
// All writes of a restore pass here, so a preview is the same restore with its writes left out.

#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "api/restore_plan.h"
#include "cli/backup/changed_keys.h"
#include "cli/backup/restore_lock.h"
#include "cli/data/session.h"

namespace meridian::cli {

using CallCommands = std::vector<client::CallCommand>;
using CallAnswers = std::vector<api::ClientAnswer>;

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

struct RestoreTarget {
  const Session& session;
  const RestoreLock& lock;
  const api::NamespaceMatch& space;
  KeysRestored& figures;
  ChangedKeys& changed;
  bool is_preview = false;  // Nothing is written.
};

class KeyBatch {
 public:
  explicit KeyBatch(const RestoreTarget& target) : target_(target) {}

  // These take commands about keys, and note their failures. A preview's writes all succeed.
  CallAnswers Read(const CallCommands& reads);
  CallAnswers Write(const CallCommands& writes);

  void NoteFailure(const Bytes& key, const api::ClientAnswer& answer, const std::string& reason);
  void CountWritten(const Bytes& key) { ++written_[key]; }
  bool HasFailed(const Bytes& key) const { return failures_.contains(key); }
  // The key has failed in a way that may pass.
  bool IsUnserved(const Bytes& key) const { return unserved_.contains(key); }

  // Names the keys that have failed, and adds to the figures. Fails only if going on is hopeless:
  // the token is refused, the lock is lost, or the region has stopped answering.
  Result<Done> Report(const std::function<KeyChange(const Bytes& key)>& change_of);

 private:
  CallAnswers Send(const CallCommands& commands);

  const RestoreTarget& target_;
  std::set<Bytes> asked_;
  std::set<Bytes> changed_;
  std::set<Bytes> unserved_;
  std::map<Bytes, std::uint64_t> written_;
  std::map<Bytes, std::string> failures_;  // Each key has the first reason.
  std::optional<std::string> refusal_;     // The token is not good for this namespace.
};

}  // namespace meridian::cli
