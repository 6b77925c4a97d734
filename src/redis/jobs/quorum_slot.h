// The second source of rows (types/slot.h): quorum requests from the client's node.
//
//     run 1   GET a   misses the register                 ask for it
//     run 2           finds "10", and misses the counter  ask for it
//     run 3           finds 5, and replies "15"
//
// A run notes what it misses and what it would write. redis/jobs/in_parts.h asks for the former and
// runs the command again, and sends the latter once a run has missed nothing. The keys may be of
// any slots, and nothing here is atomic.
//
// Only two kinds of command write here. MERIDIAN.INCRBY sends its increment as HTTP does. And until
// an upgrade is finalized, one that copies between slots gets what it writes as plain commands.

#pragma once

#include <deque>
#include <map>
#include <utility>

#include "redis/call.h"
#include "redis/jobs/quorum_reads.h"
#include "types/slot.h"

namespace meridian::redis {

// Commands on one key for one step, or else a request.
struct PlannedWrite {
  api::Unit step{};
  std::size_t bytes = 0;
  std::optional<api::Command> request{};
};

// What one run of a command has asked for.
struct QuorumRun {
  bool IsSpoiled() const { return !reads.empty() || !wholes.empty() || failure; }

  std::uint64_t number = 0;
  std::uint64_t now_ms = 0;
  std::vector<std::pair<api::Command, QuorumRead*>> reads{};
  std::vector<WholeRead*> wholes{};
  std::vector<WholeRead*> used_wholes{};
  std::deque<PlannedWrite> writes{};
  std::optional<api::ClientAnswer> failure{};
};

class QuorumKey final : public types::OpenKey {
 public:
  using Kind = api::Kind;

  // `run` outlives this, and is always the current one.
  QuorumKey(QuorumRun& run, api::OnKey key) : run_(run), key_(std::move(key)) {}

  bool Shows(Kind kind) override;
  std::uint64_t TtlMsOf(Kind kind) override;
  std::uint64_t WrittenMsOf(Kind kind) override;
  std::optional<types::Item> Find(Kind kind, ByteView name) override;
  std::vector<types::Item> ReadAll(Kind kind) override;
  std::uint64_t SizeOf(Kind kind) override { return Whole(kind, false).count; }
  std::optional<std::vector<Bytes>> Draw(Kind, std::int64_t) override { return std::nullopt; }
  Ranking RankingOf() override;

  void Put(Kind kind, ByteView name, ByteView value, std::uint64_t ttl_ms) override;
  types::Incremented Add(Kind kind, ByteView name, const types::Increment& increment) override;
  void AddToScore(ByteView, double) override { RefuseEdit(); }
  std::uint64_t Remove(Kind, std::span<const Bytes>) override { return RefuseEdit(), 0; }
  void Clear(Kind) override { RefuseEdit(); }
  bool Expire(Kind kind, std::uint64_t ttl_ms, types::EndRule rule) override;
  void Replace(ByteView value, std::uint64_t ttl_ms) override;
  void Erase() override { Plan("del", {}); }

 private:
  api::OnKey On(Bytes element = {}) const {
    return {key_.space, key_.key, key_.options, std::move(element)};
  }
  // Adds a command on this key to the writes of the run.
  void Plan(ByteView name, std::vector<Bytes> arguments);
  Bytes DeadlineText(std::uint64_t ttl_ms) const { return std::to_string(run_.now_ms + ttl_ms); }
  // What changes a key by what it holds needs the order of that key.
  void RefuseEdit();
  // This asks for a value, a counter, or the first entry of a collection.
  api::KeyCommand LookOf(Kind kind) const;
  // These return null, and spoil the run, until the request has been answered.
  const QuorumRead* Await(QuorumRead& read, api::KeyCommand request);
  const QuorumRead* LookAt(Kind kind);
  // The result is empty, and the run spoiled, until all pages have been read.
  WholeRead& Whole(Kind kind, bool keeps_entries);
  const WholeRead* KnownWhole(Kind kind) const;
  // Requires a kind that has fields, or one that has been read whole.
  const api::ListedElement* FindListed(Kind kind, ByteView name);
  std::optional<types::Item> FindString();

  QuorumRun& run_;
  const api::OnKey key_;
  std::map<Kind, QuorumRead> looks_;
  std::map<Bytes, QuorumRead> entries_;  // These two are keyed by element.
  std::map<Bytes, QuorumRead> increments_;
  std::map<std::pair<Kind, bool>, WholeRead> wholes_;
  std::optional<ScoreIndex> scores_;
  // This is the number of a run. What a key is found to hold usually makes it needless to look for
  // other types, so a run that misses the contents does not ask for those.
  std::uint64_t contents_missed_by_ = 0;
};

class QuorumSlot final : public types::Slot {
 public:
  explicit QuorumSlot(const Call& call)
      : space_(call.database.space),
        options_{.sloppy = !call.database.merge.is_strict, .keeps_halves_apart = true},
        dice_(call.Dice()),
        returned_bytes_max_(call.answer_bytes_max) {}
  QuorumSlot(const QuorumSlot&) = delete;
  QuorumSlot& operator=(const QuorumSlot&) = delete;

  // What was read stays known.
  QuorumRun& BeginRun(std::uint64_t now_ms);
  bool HasOpenedAny() const { return !keys_.empty(); }

  types::OpenKey& Open(ByteView name) override;
  std::uint64_t now_ms() const override { return run_.now_ms; }
  Random Dice() override { return dice_.Fork(); }
  bool IsSpoiled() const override { return run_.IsSpoiled(); }
  bool Afford(std::size_t) override { return true; }
  bool MayReturn(std::size_t bytes) override;
  types::CombinedSets& ResumeCombining() override;

 private:
  const std::string space_;
  const api::RequestOptions options_;
  Random dice_;
  const std::size_t returned_bytes_max_;
  QuorumRun run_;
  std::map<Bytes, QuorumKey, std::less<>> keys_;
  std::vector<WholeRead*> used_before_;  // The run before this one has used these.
  types::CombinedSets combined_;
};

}  // namespace meridian::redis
