#include "cli/transfer/sequence_sync.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "base/cluster_slot.h"
#include "base/hash.h"
#include "cli/transfer/list_reading.h"
#include "cli/transfer/stream_reading.h"

namespace meridian::cli {
namespace {

// A home replies with at most 16 MiB, and the next elements may be larger than the last ones.
constexpr std::size_t kSequencePageBytesMax = std::size_t{2} << 20;
constexpr const char* kTemporaryKeySeconds = "86400";

}  // namespace

// RENAME needs both names in one namespace, and in one slot of a cluster. The name is short,
// however long the key is.
Bytes SequenceSync::TemporaryNameOf(const Bytes& key) const {
  static const std::vector<Bytes> kTagsBySlot = [] {
    std::vector<Bytes> tags(std::size_t{1} << kSlotBits);
    for (std::size_t number = 0, found = 0; found < tags.size(); ++number) {
      Bytes tag = std::to_string(number);
      Bytes& known = tags[SlotOf(tag)];
      if (!known.empty()) continue;
      known = std::move(tag);
      ++found;
    }
    return tags;
  }();
  return Bytes(target_.SpaceOf(key).prefix) + Bytes(kTemporaryKeyPrefix) + '{' +
         kTagsBySlot[SlotOf(key)] + "}:" + std::to_string(HashOf(key));
}

Result<std::vector<SequenceSync::Seen>> SequenceSync::Read(SyncRound& side, const Jobs& jobs,
                                                           Pass pass) {
  std::size_t page_bytes = 0;
  std::vector<std::unique_ptr<SequenceReading>> readings;
  for (SyncJob* const job : jobs) {
    ReadingTerms terms{job, pass == Pass::kOfCopy ? TemporaryNameOf(job->key) : job->key, &side,
                       &page_bytes, pass == Pass::kOutline};
    if (pass == Pass::kCopying) {
      terms.copy_side = &target_;
      terms.copy_key = TemporaryNameOf(job->key);
    }
    readings.push_back(job->from.type == "list" ? BeginListReading(std::move(terms))
                                                : BeginStreamReading(std::move(terms), clock_));
  }
  while (true) {
    std::vector<const ReadingTerms*> busy;
    for (const auto& reading : readings) {
      if (reading->terms().job->is_open && reading->Step()) busy.push_back(&reading->terms());
    }
    if (busy.empty()) break;
    page_bytes = std::min(kSyncBytesAtOnce / busy.size(), kSequencePageBytesMax);
    if (const Result<Done> read = side.Read(); !read) return read.failure();
    if (pass != Pass::kCopying) continue;
    for (const ReadingTerms* const terms : busy)
      target_.Add(*terms->job, {"EXPIRE", terms->copy_key, kTemporaryKeySeconds});
    if (const Result<Done> written = target_.WriteInOrder(); !written) return written.failure();
  }
  std::vector<Seen> seen;
  seen.reserve(readings.size());
  for (const auto& reading : readings)
    seen.push_back({reading->fingerprint(), reading->was_atomic()});
  return seen;
}

Result<std::vector<std::string>> SequenceSync::Compare(const Jobs& jobs, bool skips_elements) {
  const Pass pass = skips_elements ? Pass::kOutline : Pass::kWhole;
  const auto wanted = Read(source_, jobs, pass);
  if (!wanted) return wanted.failure();
  const auto held = Read(target_, jobs, pass);
  if (!held) return held.failure();
  std::vector<std::string> differences(jobs.size());
  for (std::size_t i = 0; i < jobs.size(); ++i) {
    if (jobs[i]->is_open)
      differences[i] = DifferenceOf((*wanted)[i].fingerprint, (*held)[i].fingerprint);
  }
  return differences;
}

Result<Done> SequenceSync::Confirm(SyncRound& side, const Jobs& jobs, const std::vector<Seen>& seen,
                                   Pass pass) {
  Jobs doubted;
  std::vector<SequenceFingerprint> expected;
  for (std::size_t i = 0; i < jobs.size(); ++i) {
    if (pass != Pass::kOfCopy && seen[i].was_atomic) continue;
    doubted.push_back(jobs[i]);
    expected.push_back(seen[i].fingerprint);
  }
  const auto again = Read(side, doubted, pass);
  if (!again) return again.failure();
  for (std::size_t i = 0; i < doubted.size(); ++i) {
    const std::string difference = DifferenceOf(expected[i], (*again)[i].fingerprint);
    if (!doubted[i]->is_open || difference.empty()) continue;
    doubted[i]->is_open = false;
    doubted[i]->outcome.problem =
        pass == Pass::kOfCopy ? "the target does not hold it as it was written: " + difference
                              : "it changed while it was read; stop its writers, or use --follow";
  }
  return Done{};
}

// RENAME takes the temporary TTL along, so that is removed before.
Result<Done> SequenceSync::Publish(const Jobs& jobs, const std::vector<Seen>& seen) {
  for (std::size_t i = 0; i < jobs.size(); ++i) {
    SyncJob& job = *jobs[i];
    const Bytes temporary = TemporaryNameOf(job.key);
    if (job.is_open && job.from.type == "list" && seen[i].fingerprint.length == 0) {
      target_.Add(job, {"DEL", job.key});  // It was emptied after its type had been read.
    } else if (job.is_open) {
      target_.Add(job, {"PERSIST", temporary});
      target_.Add(job, {"RENAME", temporary, job.key});
    }
    target_.Add(job, {"DEL", temporary});
  }
  return target_.WriteInOrder();
}

// Pages of a list that is popped meanwhile skip elements. A follower copies such a key again, and
// anybody else must not take it for a copy.
Result<Done> SequenceSync::Copy(const Jobs& jobs) {
  const auto seen = Read(source_, jobs, Pass::kCopying);
  if (!seen) return seen.failure();
  Result<Done> done = Confirm(target_, jobs, *seen, Pass::kOfCopy);
  if (done && !source_.side().is_followed) done = Confirm(source_, jobs, *seen, Pass::kWhole);
  return done ? Publish(jobs, *seen) : done;
}

}  // namespace meridian::cli
