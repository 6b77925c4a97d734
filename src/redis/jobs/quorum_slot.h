// The second source of rows (types/slot.h): quorum requests from the client's node.
//
//     run 1   GET a   misses the register                 ask for it
//     run 2           finds "10", and misses the counter  ask for it
//     run 3           finds 5, and replies "15"
//
// A run notes what it misses and what it would write. redis/jobs/in_parts.h asks for the former and
// runs the command again, and sends the latter once a run has missed nothing. The keys may be of
// any slots, and nothing here is atomic.

#pragma once

#include <map>
#include <utility>

#include "redis/call.h"
#include "redis/jobs/quorum_reads.h"
#include "redis/jobs/quorum_writes.h"
#include "types/slot.h"

namespace meridian::redis {

// What one run of a command has asked for.
struct QuorumRun {
  bool IsSpoiled() const { return !reads.empty() || !wholes.empty() || failure; }

  std::uint64_t number = 0;
  std::uint64_t now_ms = 0;
  std::vector<std::pair<api::Command, QuorumRead*>> reads{};
  std::vector<WholeRead*> wholes{};
  std::vector<WholeRead*> used_wholes{};
  QuorumWrites writes{};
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
  void AddToScore(ByteView name, double by) override;
  std::uint64_t Remove(Kind kind, std::span<const Bytes> names) override;
  void Clear(Kind kind) override;
  bool Expire(Kind kind, std::uint64_t ttl_ms, types::EndRule rule) override;
  void Replace(ByteView value, std::uint64_t ttl_ms) override;
  void Erase() override;

 private:
  using Sort = QuorumWrites::Sort;

  api::OnKey On(Bytes element = {}) const {
    return {key_.space, key_.key, {.keeps_halves_apart = true}, std::move(element)};
  }
  api::Clear ClearOf(Kind kind, Bytes element = {}) const;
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
  // These are numbers of runs. What a key is found to hold usually makes it needless to look for
  // other types, so a run that misses the contents does not ask for those.
  std::uint64_t contents_missed_by_ = 0;
  std::uint64_t erased_by_ = 0;
};

class QuorumSlot final : public types::Slot {
 public:
  explicit QuorumSlot(const Call& call)
      : space_(call.database.space),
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
  Random dice_;
  const std::size_t returned_bytes_max_;
  QuorumRun run_;
  std::map<Bytes, QuorumKey, std::less<>> keys_;
  std::vector<WholeRead*> used_before_;  // The run before this one has used these.
  types::CombinedSets combined_;
};

}  // namespace meridian::redis
