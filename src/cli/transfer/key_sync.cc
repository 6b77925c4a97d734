#include "cli/transfer/key_sync.h"

#include <algorithm>
#include <iterator>
#include <optional>
#include <utility>

#include "base/double_text.h"
#include "cli/transfer/sequence_sync.h"
#include "cli/transfer/sync_round.h"
#include "types/keys/hyperloglog_key.h"

namespace meridian::cli {
namespace {

// Deadlines that are derived from the time left may differ by so much, and still count as equal.
constexpr std::int64_t kDeadlineSlackMs = 2000;

constexpr CollectionCommands kCollectionCommands[] = {
    {"hash", "HSCAN", "HGET", "HSET", "HDEL", "HLEN", "fields"},
    {"set", "SSCAN", "SISMEMBER", "SADD", "SREM", "SCARD", "members"},
    {"zset", "ZSCAN", "ZSCORE", "ZADD", "ZREM", "ZCARD", "members"},
};

bool AreClose(const std::optional<std::int64_t>& one, const std::optional<std::int64_t>& other) {
  return one && other ? std::abs(*one - *other) <= kDeadlineSlackMs : one == other;
}

class KeySync {
 public:
  KeySync(SyncSide source, SyncSide target, SyncMode mode, const TransferClock& clock)
      : source_(source, "the source", clock),
        target_(target, "the target", clock),
        mode_(mode),
        clock_(clock) {}

  Result<Done> Run(std::span<const Bytes> keys, std::vector<KeyOutcome>& outcomes) {
    jobs_.reserve(keys.size());
    for (const Bytes& key : keys) jobs_.push_back({key});
    for (const auto stage :
         {&KeySync::Describe, &KeySync::MatchTypes, &KeySync::FindOtherTypes, &KeySync::SyncStrings,
          &KeySync::CopyEntries, &KeySync::RemoveOtherEntries, &KeySync::SyncSequences,
          &KeySync::SyncDeadlines}) {
      if (const Result<Done> done = (this->*stage)(); !done) return done.failure();
    }
    for (SyncJob& job : jobs_) {
      // A key that the source deletes while it is read shows no difference, but is not equal.
      const bool was_compared =
          job.from.IsSequence() || job.entries_read >= std::max<std::int64_t>(job.to.size, 1);
      if (job.outcome.problem.empty() && (was_compared || !IsForeign(job))) NoteOwner(job);
      outcomes.push_back(std::move(job.outcome));
    }
    return Done{};
  }

  std::size_t reply_bytes() const { return source_.reply_bytes() + target_.reply_bytes(); }

 private:
  std::int64_t NowMs() const { return static_cast<std::int64_t>(EpochMilliseconds(clock_().wall)); }

  Result<Done> ReadBoth() {
    const Result<Done> read = source_.Read();
    return read ? target_.Read() : read;
  }

  bool IsForeign(const SyncJob& job) const {
    return job.target_existed && !target_.side().Owns(job.key);
  }

  // It requires that the target has no such key, or one that is equal to the source's.
  void NoteOwner(const SyncJob& job) {
    const SyncSide& side = target_.side();
    if (side.own == nullptr) return;
    if (job.outcome.is_in_source) return side.own->Add(side.database, job.key);
    side.own->Remove(side.database, job.key);
  }

  // Notes a difference, and returns whether it may be mended.
  bool Mends(SyncJob& job, const std::string& difference, bool removes = false) const {
    const bool may_remove = mode_ == SyncMode::kReplace || !job.target_existed;
    if (mode_ != SyncMode::kVerify && (may_remove || !removes)) {
      if (!IsForeign(job)) return job.outcome.has_changed = true;
      job.outcome.needs_consent = true;
      job.outcome.problem = difference + ", and this run did not write it";
      return job.is_open = false;
    }
    const char* const advice = job.from.IsSequence() ? "; --replace would overwrite the key"
                                                     : "; --replace would remove that";
    job.outcome.problem = difference + (mode_ == SyncMode::kAdd ? advice : "");
    return job.is_open = false;
  }

  static void AskDeadline(SyncRound& round, SyncJob& job, KeyFacts& facts) {
    round.Add(job, {round.is_exact() ? "PEXPIRETIME" : "PTTL", job.key},
              [&facts, &round](ParsedReply& reply) {
                static constexpr std::int64_t kNoKey = -2;
                const std::int64_t from_ms = round.origin_ms();
                if (reply.number == kNoKey) facts.type = "none";
                if (reply.number >= 0)
                  facts.deadline_ms = from_ms + std::min(reply.number, INT64_MAX - from_ms);
              });
  }

  // A small batch saves a round trip by asking for all deadlines, and a large one saves commands by
  // asking only for those of keys that exist.
  Result<Done> ReadFacts(SyncRound& round, KeyFacts SyncJob::*side) {
    static constexpr std::size_t kKeysOfASmallBatch = 4000;
    const bool is_small = jobs_.size() <= kKeysOfASmallBatch;
    for (SyncJob& job : jobs_) {
      KeyFacts& facts = job.*side;
      round.Add(job, {"TYPE", job.key}, [&facts](ParsedReply& reply) { facts.type = reply.text; });
      if (is_small) AskDeadline(round, job, facts);
    }
    if (const Result<Done> read = round.Read(); !read) return read.failure();
    for (SyncJob& job : jobs_) {
      if (!is_small && (job.*side).Exists()) AskDeadline(round, job, job.*side);
    }
    return round.Read();
  }

  Result<Done> Describe() {
    const Result<Done> read = ReadFacts(source_, &SyncJob::from);
    return read ? ReadFacts(target_, &SyncJob::to) : read;
  }

  Result<Done> MatchTypes() {
    for (SyncJob& job : jobs_) {
      if (job.is_open) MatchType(job);
    }
    return target_.Write();
  }

  void MatchType(SyncJob& job) {
    const std::int64_t now_ms = NowMs();
    if (job.from.deadline_ms.value_or(INT64_MAX) <= now_ms) job.from = {};
    job.outcome.is_in_source = job.from.Exists();
    job.outcome.is_stream = job.from.type == "stream";
    job.target_existed = job.to.Exists();
    // This comes before the writes, because an outage may leave a part of the key.
    if (!job.target_existed) NoteOwner(job);
    const auto* const commands =
        std::ranges::find(kCollectionCommands, job.from.type, &CollectionCommands::type);
    if (commands != std::end(kCollectionCommands)) job.commands = commands;
    const bool has_parts =
        job.commands != nullptr || (job.from.IsSequence() && !target_.SpaceOf(job.key).is_merged);
    if (job.from.Exists() && job.from.type != "string" && !has_parts) {
      job.outcome.problem = "its type, " + job.from.type + ", is not supported";
      if (job.from.IsSequence())
        job.outcome.problem += " here; a database with a home would take it";
      job.is_open = false;
    } else if (job.to.Exists() && job.to.type != job.from.type) {
      const bool is_expiring =
          !job.from.Exists() && job.to.deadline_ms.value_or(INT64_MAX) <= now_ms + kDeadlineSlackMs;
      const std::string difference = job.from.Exists() ? "it is a " + job.to.type + " at the target"
                                                       : "only the target has it";
      if (is_expiring ? mode_ == SyncMode::kReplace && !IsForeign(job)
                      : Mends(job, difference, true))
        target_.Add(job, {"DEL", job.key});
      job.to = {};
    } else if (job.from.Exists() && !job.to.Exists()) {
      Mends(job, "the target lacks it");
    } else if (has_parts && job.to.deadline_ms && !HasSameDeadline(job) &&
               Mends(job, "its TTL differs")) {
      target_.Add(job,
                  {"PERSIST", job.key});  // The old TTL must not end the key while it is copied.
      job.to.deadline_ms.reset();
    }
    job.is_open = job.is_open && job.from.Exists();
  }

  // The type that TYPE reports is copied all the same.
  Result<Done> FindOtherTypes() {
    for (SyncJob& job : jobs_) {
      if (!source_.SpaceOf(job.key).is_merged) continue;
      const auto probe = [&](ByteView type, const char* command) {
        if (!job.is_open || type == job.from.type) return;
        source_.AddProbe(job, {command, job.key}, [&job, type](ParsedReply& reply) {
          if (!IsPresent(reply)) return;
          job.outcome.problem = "it is also a " + Bytes(type) + ", which is left out";
        });
      };
      probe("string", "GET");
      for (const CollectionCommands& other : kCollectionCommands) probe(other.type, other.size);
    }
    return source_.Read();
  }

  bool HasSameDeadline(const SyncJob& job) const {
    if (source_.is_exact() && target_.is_exact()) return job.from.deadline_ms == job.to.deadline_ms;
    return AreClose(job.from.deadline_ms, job.to.deadline_ms);
  }

  Result<Done> SyncStrings() {
    std::vector<SyncJob*> strings;
    for (SyncJob& job : jobs_) {
      if (!job.is_open || job.from.type != "string") continue;
      strings.push_back(&job);
      source_.Add(job, {"STRLEN", job.key},
                  [&job](ParsedReply& reply) { job.from.size = reply.number; });
    }
    Result<Done> done = source_.Read();
    for (std::span<SyncJob*> left = strings; done && !left.empty();) {
      std::size_t count = 0;
      for (std::size_t bytes = 0; count < left.size() && bytes < kSyncBytesAtOnce; ++count) {
        bytes += static_cast<std::size_t>(left[count]->from.size);
      }
      done = CopyStrings(left.first(count));
      left = left.subspan(count);
    }
    return done;
  }

  Result<Done> CopyStrings(std::span<SyncJob*> strings) {
    std::vector<ParsedReply> wanted(strings.size());
    std::vector<bool> has_value(strings.size());
    for (std::size_t i = 0; i < strings.size(); ++i) {
      SyncJob& job = *strings[i];
      if (!job.is_open) continue;
      source_.Add(job, {"GET", job.key},
                  [&wanted, i](ParsedReply& reply) { wanted[i] = std::move(reply); });
      source_.Expect(static_cast<std::size_t>(job.from.size));
      if (!job.to.Exists()) continue;
      target_.Add(job, {"GET", job.key}, [&, i](ParsedReply& held) {
        has_value[i] = held.kind == wanted[i].kind &&
                       (held.text == wanted[i].text ||
                        types::HyperLogLog::AreEqual(held.text, wanted[i].text));
      });
      target_.Expect(static_cast<std::size_t>(job.from.size));
    }
    if (const Result<Done> read = ReadBoth(); !read) return read.failure();
    for (std::size_t i = 0; i < strings.size(); ++i) {
      SyncJob& job = *strings[i];
      if (!std::exchange(job.is_open, false) || wanted[i].kind != ParsedReply::Kind::kText)
        continue;
      job.entries_read = 1;
      if (has_value[i] && HasSameDeadline(job)) continue;
      if (!Mends(job, has_value[i] ? "its TTL differs" : "its value differs")) continue;
      CommandWords set = {"SET", job.key};
      set.push_back(std::move(wanted[i].text));
      if (job.from.deadline_ms) {
        set.emplace_back(target_.is_exact() ? "PXAT" : "PX");
        target_.AddExpiring(job, std::move(set), *job.from.deadline_ms);
      } else {
        target_.Add(job, std::move(set));
      }
    }
    return target_.Write();
  }

  static void BeginEntries(SyncJob& job) {
    static constexpr std::size_t kEntriesAtFirst = 8;  // Nothing is known of their size yet.
    job.cursor = "0";
    job.page_entries = kEntriesAtFirst;
  }

  // Reads the next page of each scan that is under way. Returns false if there is none.
  Result<bool> ReadEntries(SyncRound& side) {
    const auto is_scanning = [](const SyncJob& job) { return job.is_open && !job.cursor.empty(); };
    const auto scans = static_cast<std::size_t>(std::ranges::count_if(jobs_, is_scanning));
    for (SyncJob& job : jobs_) {
      job.entries.clear();
      if (!is_scanning(job)) continue;
      side.AddPage(
          job, {job.commands->scan, job.key, job.cursor, "COUNT", std::to_string(job.page_entries)},
          job.page_entries,
          [this, &job, scans](ParsedReply& page) { TakeEntries(job, page, scans); });
      side.Expect(job.page_bytes);
    }
    if (const Result<Done> read = side.Read(); !read) return read.failure();
    return scans != 0;
  }

  void TakeEntries(SyncJob& job, ParsedReply& page, std::size_t scans) const {
    static constexpr std::size_t kBytesOfAnEntry =
        400;  // This includes its commands and their replies.
    const std::size_t entries_max = source_.is_distant() || target_.is_distant() ? 16'000 : 4000;
    page.list.resize(2);
    job.cursor = page.list[0].text == "0" ? Bytes() : page.list[0].text;
    ++job.pages;
    std::vector<ParsedReply>& words = page.list[1].list;
    const std::size_t step = job.commands->type == "set" ? 1 : 2;
    std::size_t largest = 0;
    for (std::size_t i = 0; i + step <= words.size(); i += step) {
      job.entries.push_back(
          {std::move(words[i].text), step == 2 ? std::move(words[i + 1].text) : Bytes()});
      largest = std::max(largest, job.entries.back().name.size() + job.entries.back().value.size());
    }
    job.entries_read += std::ssize(job.entries);
    const std::size_t affordable =
        kSyncBytesAtOnce / scans / (largest + job.key.size() + kBytesOfAnEntry);
    job.page_entries =
        std::clamp<std::size_t>(affordable, 1, std::min(8 * job.page_entries, entries_max));
    job.page_bytes = job.page_entries * (largest + sizeof page);
  }

  static bool IsPresent(const ParsedReply& read) {
    return read.kind == ParsedReply::Kind::kText || read.number != 0;
  }

  static bool HoldsEntry(const SyncJob& job, const SyncEntry& entry, const ParsedReply& read) {
    if (!IsPresent(read)) return false;
    return job.commands->type == "zset" ? DoubleIn(read.text) == DoubleIn(entry.value)
                                        : read.text == entry.value;
  }

  // Returns for each job its present entries, with the deadlines that they have at this side.
  Result<std::vector<std::vector<SyncEntry>>> ReadDeadlines(SyncRound& side) {
    std::vector<SyncJob*> asked;
    std::vector<TimedEntries> pages;
    for (SyncJob& job : jobs_) {
      if (!job.is_open || job.entries.empty() || job.commands->type == "zset") continue;
      if (&side == &target_ && !job.to.Exists()) continue;
      asked.push_back(&job);
      pages.push_back({job.key, job.commands->type});
      for (const SyncEntry& entry : job.entries) pages.back().entries.push_back({entry.name});
    }
    if (const auto read = side.RunOnDeadlines(asked, pages, false); !read) return read.failure();
    std::vector<std::vector<SyncEntry>> by_job(jobs_.size());
    for (std::size_t i = 0; i < asked.size(); ++i) {
      by_job[static_cast<std::size_t>(asked[i] - jobs_.data())] = std::move(pages[i].entries);
    }
    return by_job;
  }

  // Drops those entries of the source's pages that the target has with the same value and TTL.
  Result<Done> KeepDiffering() {
    const auto wanted = ReadDeadlines(source_);
    if (!wanted) return wanted.failure();
    const auto held = ReadDeadlines(target_);
    if (!held) return held.failure();
    std::vector<std::vector<SyncEntry>> kept(jobs_.size());
    for (std::size_t i = 0; i < jobs_.size(); ++i) {
      SyncJob& job = jobs_[i];
      for (std::size_t at = 0; at < job.entries.size(); ++at) {
        SyncEntry& entry = job.entries[at];
        if (!(*wanted)[i].empty()) entry.deadline_ms = (*wanted)[i][at].deadline_ms;
        job.has_timed_entries = job.has_timed_entries || entry.deadline_ms;
        const bool may_be_equal =
            job.to.Exists() &&
            ((*held)[i].empty() || AreClose(entry.deadline_ms, (*held)[i][at].deadline_ms));
        if (!may_be_equal) {
          kept[i].push_back(std::move(entry));
          continue;
        }
        target_.Expect(entry.value.size());
        target_.Add(job, {job.commands->read, job.key, entry.name}, [&, i](ParsedReply& read) {
          if (!HoldsEntry(job, entry, read)) kept[i].push_back(std::move(entry));
        });
      }
    }
    return Keep(target_, kept);
  }

  // Drops those entries of the target's pages that the source has.
  Result<Done> KeepSurplus() {
    std::vector<std::vector<SyncEntry>> kept(jobs_.size());
    for (std::size_t i = 0; i < jobs_.size(); ++i) {
      SyncJob& job = jobs_[i];
      for (SyncEntry& entry : job.entries) {
        source_.Add(job, {job.commands->read, job.key, entry.name}, [&, i](ParsedReply& read) {
          if (!IsPresent(read)) kept[i].push_back(std::move(entry));
        });
      }
    }
    return Keep(source_, kept);
  }

  Result<Done> Keep(SyncRound& asked, std::vector<std::vector<SyncEntry>>& kept) {
    Result<Done> done = asked.Read();
    for (std::size_t i = 0; i < jobs_.size(); ++i) jobs_[i].entries = std::move(kept[i]);
    return done;
  }

  void WriteEntries(SyncJob& job, bool adds) {
    for (std::size_t next = 0; next < job.entries.size();) {
      CommandWords words = {adds ? job.commands->add : job.commands->remove, job.key};
      const std::size_t end = std::min(next + kSyncEntriesMax, job.entries.size());
      for (std::size_t bytes = 0; next < end && bytes < kSyncCommandBytes; ++next) {
        SyncEntry& entry = job.entries[next];
        bytes += entry.name.size() + entry.value.size();
        if (adds && job.commands->type == "zset") words.push_back(std::move(entry.value));
        words.push_back(std::move(entry.name));
        if (adds && job.commands->type == "hash") words.push_back(std::move(entry.value));
      }
      target_.Add(job, std::move(words));
    }
  }

  // Adding scans the source, and removing scans the target.
  Result<Done> SyncEntries(bool adds) {
    while (true) {
      const Result<bool> has_read = ReadEntries(adds ? source_ : target_);
      if (!has_read) return has_read.failure();
      if (!*has_read) return Done{};
      if (const auto read = adds ? KeepDiffering() : KeepSurplus(); !read) return read.failure();
      if (const Result<Done> written = MendEntries(adds); !written) return written.failure();
    }
  }

  // Writing an entry removes its TTL, so the deadlines follow the values.
  Result<Done> MendEntries(bool adds) {
    std::vector<SyncJob*> timed;
    std::vector<TimedEntries> pages;
    for (SyncJob& job : jobs_) {
      if (!job.is_open || job.entries.empty()) continue;
      const std::string entries = job.commands->entries;
      const std::string difference =
          adds ? "its " + entries + (job.has_timed_entries ? " or their TTLs differ" : " differ")
               : "the target has more " + entries;
      if (!Mends(job, difference, !adds)) continue;
      TimedEntries page{job.key, job.commands->type};
      std::ranges::copy_if(job.entries, std::back_inserter(page.entries),
                           [](const SyncEntry& entry) { return entry.deadline_ms.has_value(); });
      WriteEntries(job, adds);
      if (page.entries.empty()) continue;
      timed.push_back(&job);
      pages.push_back(std::move(page));
    }
    if (const Result<Done> written = target_.Write(); !written) return written.failure();
    return target_.RunOnDeadlines(timed, pages, true);
  }

  Result<Done> CopyEntries() {
    for (SyncJob& job : jobs_) {
      if (job.is_open && job.commands != nullptr) BeginEntries(job);
    }
    return SyncEntries(true);
  }

  // The target has all entries of the source by now, so it has others only if it is larger. But a
  // size may still count entries that have expired.
  Result<Done> RemoveOtherEntries() {
    for (SyncJob& job : jobs_) {
      if (!job.is_open || job.commands == nullptr || (!job.to.Exists() && job.pages == 1)) continue;
      source_.Add(job, {job.commands->size, job.key},
                  [&job](ParsedReply& reply) { job.from.size = reply.number; });
      target_.Add(job, {job.commands->size, job.key},
                  [&job](ParsedReply& reply) { job.to.size = reply.number; });
    }
    if (const Result<Done> read = ReadBoth(); !read) return read.failure();
    for (SyncJob& job : jobs_) {
      const bool is_in_doubt = job.has_timed_entries && job.to.Exists();
      if (job.is_open && (job.from.size != job.to.size || is_in_doubt)) BeginEntries(job);
    }
    return SyncEntries(false);
  }

  // Most differences show without the elements, which are read only if there is none.
  Result<Done> SyncSequences() {
    SequenceSync sequences(source_, target_, clock_);
    SequenceSync::Jobs alike;
    SequenceSync::Jobs due;
    for (SyncJob& job : jobs_) {
      if (job.is_open && job.from.IsSequence()) (job.to.Exists() ? alike : due).push_back(&job);
    }
    for (const bool skips_elements : {true, false}) {
      const auto differences = sequences.Compare(alike, skips_elements);
      if (!differences) return differences.failure();
      for (std::size_t i = 0; i < alike.size(); ++i) {
        if ((*differences)[i].empty()) continue;
        SyncJob* const job = std::exchange(alike[i], nullptr);
        if (Mends(*job, (*differences)[i], true)) due.push_back(job);
      }
      std::erase(alike, nullptr);
    }
    return sequences.Copy(due);
  }

  // A key that was written gets its TTL even if it is left different, or it would never expire.
  Result<Done> SyncDeadlines() {
    for (SyncJob& job : jobs_) {
      if ((job.commands == nullptr && !job.from.IsSequence()) || !job.from.deadline_ms) continue;
      if (job.is_open && !HasSameDeadline(job)) Mends(job, "its TTL differs");
      if (!job.outcome.has_changed) continue;
      target_.AddExpiring(job, {target_.is_exact() ? "PEXPIREAT" : "PEXPIRE", job.key},
                          *job.from.deadline_ms);
    }
    return target_.Write();
  }

  SyncRound source_;
  SyncRound target_;
  SyncMode mode_;
  const TransferClock& clock_;
  std::vector<SyncJob> jobs_;
};

}  // namespace

bool SyncSide::Owns(ByteView key) const {
  if (own == nullptr || own->Contains(database, key)) return true;
  return key.substr(store->SpaceOf(database, key).prefix.size()).starts_with(kTemporaryKeyPrefix);
}

Result<std::vector<KeyOutcome>> SyncKeys(SyncSide source, SyncSide target,
                                         std::span<const Bytes> keys, SyncMode mode,
                                         BatchSize& batch_size, const TransferClock& clock) {
  std::vector<KeyOutcome> outcomes;
  while (!keys.empty()) {
    const std::span<const Bytes> batch = batch_size.Next(keys);
    KeySync sync(source, target, mode, clock);
    if (const Result<Done> done = sync.Run(batch, outcomes); !done) return done.failure();
    batch_size.Note(batch.size(), sync.reply_bytes());
    keys = keys.subspan(batch.size());
  }
  return outcomes;
}

Result<std::vector<Bytes>> StreamsOutOfStep(SyncSide source, SyncSide target,
                                            std::span<const Bytes> keys,
                                            const TransferClock& clock) {
  SyncRound from(source, "the source", clock);
  SyncRound to(target, "the target", clock);
  std::vector<SyncJob> jobs;
  jobs.reserve(keys.size());
  SequenceSync::Jobs streams;
  for (const Bytes& key : keys) streams.push_back(&jobs.emplace_back(SyncJob{key, {"stream"}}));
  const auto differences = SequenceSync(from, to, clock).Compare(streams, true);
  if (!differences) return differences.failure();
  std::vector<Bytes> found;
  for (std::size_t i = 0; i < jobs.size(); ++i) {
    if (!jobs[i].is_open || !(*differences)[i].empty()) found.push_back(keys[i]);
  }
  return found;
}

}  // namespace meridian::cli
