#include "cli/transfer/sequence_sync.h"

#include <algorithm>
#include <deque>
#include <memory>
#include <utility>

#include "base/cluster_slot.h"
#include "base/hash.h"
#include "resp/list_reading.h"
#include "resp/stream_reading.h"

namespace meridian::cli {
namespace {

// A home replies with at most 16 MiB, and the next elements may be larger than the last ones.
constexpr std::size_t kSequencePageBytesMax = std::size_t{2} << 20;
constexpr const char* kTemporaryKeySeconds = "86400";

// These are what the readings of one pass share.
struct SequenceRounds {
  SyncRound& side;
  SyncRound& copy_side;
  const TransferClock& clock;
  std::size_t page_bytes = 0;  // This grows as readings end.
};

struct SequenceOfJob final : resp::ReadingRounds {
  SequenceOfJob(SequenceRounds& shared, SyncJob& own) : rounds(shared), job(own) {}

  void Read(CommandWords words, Take take) override {
    rounds.side.Add(job, std::move(words), std::move(take));
  }
  void ReadPage(CommandWords words, std::size_t& count, std::size_t bytes, Take take) override {
    rounds.side.AddPage(job, std::move(words), count, std::move(take));
    rounds.side.Expect(bytes);
  }
  void Write(CommandWords words, ByteView error_of_repeat, Take take) override {
    rounds.copy_side.AddForgiving(
        job, std::move(words), std::move(take), [error_of_repeat](const Bytes& error) {
          return !error_of_repeat.empty() && error.find(error_of_repeat) != Bytes::npos;
        });
  }
  std::size_t PageBytes() const override { return rounds.page_bytes; }
  Instant Now() const override { return rounds.clock().monotonic; }

  SequenceRounds& rounds;
  SyncJob& job;
  std::unique_ptr<resp::SequenceReading> reading;
};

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
  SequenceRounds rounds{side, target_, clock_};
  std::deque<SequenceOfJob> sequences;
  for (SyncJob* const job : jobs) {
    resp::ReadingTerms terms{.key = pass == Pass::kOfCopy ? TemporaryNameOf(job->key) : job->key,
                             .skips_elements = pass == Pass::kOutline,
                             .copies = pass == Pass::kCopying};
    if (terms.copies) terms.copy_key = TemporaryNameOf(job->key);
    const auto begin = job->from.type == "list" ? resp::BeginListReading : resp::BeginStreamReading;
    SequenceOfJob& sequence = sequences.emplace_back(rounds, *job);
    sequence.reading = begin(sequence, std::move(terms));
  }
  while (true) {
    Jobs busy;
    for (const SequenceOfJob& one : sequences) {
      if (one.job.is_open && one.reading->Step()) busy.push_back(&one.job);
    }
    if (busy.empty()) break;
    rounds.page_bytes = std::min(kSyncBytesAtOnce / busy.size(), kSequencePageBytesMax);
    if (const Result<Done> read = side.Read(); !read) return read.failure();
    if (pass != Pass::kCopying) continue;
    for (SyncJob* const job : busy)
      target_.Add(*job, {"EXPIRE", TemporaryNameOf(job->key), kTemporaryKeySeconds});
    if (const Result<Done> written = target_.WriteInOrder(); !written) return written.failure();
  }
  std::vector<Seen> seen;
  seen.reserve(sequences.size());
  for (const SequenceOfJob& one : sequences)
    seen.push_back({one.reading->fingerprint(), one.reading->was_atomic()});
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
  std::vector<resp::SequenceFingerprint> expected;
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
