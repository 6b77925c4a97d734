// A key's sorted set. types/sorted_set.h says how its rows make a score.

#pragma once

#include "types/keys/collection_key.h"

namespace meridian::types {

// Consecutive ranks, from the lowest on.
struct RankSpan {
  std::size_t first = 0;
  std::size_t count = 0;
};

// A ranking, and the names that Slice returns, are valid until the key is used again. Work that is
// too much for the run spoils it, and then nothing is returned or removed.
class SortedSet : public CollectionOfType<SortedSet, Shape::kSortedSet> {
 public:
  // Replaces whatever the key holds by these members, which may point into it.
  static void Store(Slot& slot, ByteView name, std::span<const ScoredName> members);

  explicit SortedSet(const Collection& opened) : CollectionOfType(opened) {}

  std::optional<double> ScoreOf(ByteView member);
  Ranking Ranks() { return key().RankingOf(); }
  std::vector<ScoredName> Slice(const Ranking& ranking, RankSpan ranks);

  // This also deletes the member's increments.
  void SetScore(ByteView member, double score, ScoreRule replaces = ScoreRule::kAny);
  // Takes the score to `wanted`, which is `by` more than it has, and returns what it has then.
  double Increase(ByteView member, double by, double wanted);
  void RemoveMembers(std::span<const ScoredName> members);
  void RemoveRanks(const Ranking& ranking, RankSpan ranks);
};

}  // namespace meridian::types
