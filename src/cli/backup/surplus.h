// Finds and removes what a namespace has and a backup lacks, for `meridian restore --exact`.
//
//     backup: cart = {tea}     now: cart = {tea, junk}     the member junk is removed
//     backup: user = ada       now: user = {name: eve}     the map is removed
//     backup: no such key      now: tmp = 1                the key is removed

#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <vector>

#include "cli/backup/key_batch.h"
#include "cli/backup/saved_values.h"

namespace meridian::cli {

using KindsByKey = std::map<Bytes, std::vector<api::Kind>>;

// Knows the kinds of all saved keys by a hash of eight bytes for each. Equal hashes could only keep
// something from being removed.
class SavedKinds {
 public:
  void Add(const std::vector<SavedValue>& values);
  // Call this after the last Add.
  void Seal();

  bool Has(ByteView key, api::Kind kind) const;
  bool Has(ByteView key) const;

 private:
  std::vector<std::uint64_t> hashes_;
};

// Removes the keys that `may_remove` allows and the backup lacks. It looks only at the session's
// key if there is one, and else at all that begin with `prefix`. Returns the kinds that saved keys
// have got since, which are left for RestoreKeys.
Result<KindsByKey> RemoveSurplusKeys(const RestoreTarget& target, const SavedKinds& saved,
                                     const Bytes& prefix,
                                     const std::function<bool(const Bytes& key)>& may_remove);

// Removes all that each key has of those kinds.
void RemoveKinds(const RestoreTarget& target, const KindsByKey& kinds, KeyBatch& batch);

// These are the deletions of the members and fields that saved collections have got since.
struct SurplusEntries {
  CallCommands added;
  // A field of these has both a value and a count, of which one was not saved. No deletion takes
  // only its count, so it is deleted whole and written anew.
  CallCommands mixed;
};
SurplusEntries SurplusEntriesOf(const std::vector<SavedValue>& saved, KeyBatch& batch);

}  // namespace meridian::cli
