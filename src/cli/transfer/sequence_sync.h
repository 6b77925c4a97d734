// Compares and copies lists and streams, many of them in each round trip.
//
//     copy under a temporary name ──> read the copy back ──> read the source again ──> RENAME
//
// So a reader of the target sees the old key or the new one, and never a part. The temporary key
// has a TTL, in case this process dies.

#pragma once

#include <string>
#include <vector>

#include "cli/transfer/sync_round.h"
#include "resp/sequence_reading.h"

namespace meridian::cli {

class SequenceSync {
 public:
  using Jobs = std::vector<SyncJob*>;

  // All three must outlive this object.
  SequenceSync(SyncRound& source, SyncRound& target, const TransferClock& clock)
      : source_(source), target_(target), clock_(clock) {}

  // Returns for each job how the two sides differ, or an empty text.
  Result<std::vector<std::string>> Compare(const Jobs& jobs, bool skips_elements);
  // A job that fails is closed, and its key at the target is left as it was.
  Result<Done> Copy(const Jobs& jobs);

 private:
  enum class Pass : std::uint8_t { kOutline, kWhole, kCopying, kOfCopy };
  struct Seen {
    resp::SequenceFingerprint fingerprint;
    bool was_atomic = false;
  };

  Bytes TemporaryNameOf(const Bytes& key) const;
  // What it returns for a job that is closed by then means nothing.
  Result<std::vector<Seen>> Read(SyncRound& side, const Jobs& jobs, Pass pass);
  // Reads again, and closes the jobs that have another fingerprint now.
  Result<Done> Confirm(SyncRound& side, const Jobs& jobs, const std::vector<Seen>& seen, Pass pass);
  Result<Done> Publish(const Jobs& jobs, const std::vector<Seen>& seen);

  SyncRound& source_;
  SyncRound& target_;
  const TransferClock& clock_;
};

}  // namespace meridian::cli
