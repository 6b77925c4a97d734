#include "types/keys/sorted_set_key.h"

#include <cmath>
#include <utility>

#include "base/double_text.h"
#include "types/home/home_key.h"

namespace meridian::types {
namespace {

constexpr std::size_t kNameBytesOfARow = 32;
constexpr std::size_t kWorkOfARemoval = 16;
constexpr std::size_t kMembersWorthAMark = 1000;
constexpr double kRelativeErrorMax = 1e-6;

std::vector<Bytes> NamesOf(std::span<const ScoredName> members) {
  std::vector<Bytes> names;
  names.reserve(members.size());
  for (const ScoredName& member : members) names.emplace_back(member.name);
  return names;
}

}  // namespace

void SortedSet::Store(Slot& slot, ByteView name, std::span<const ScoredName> members) {
  if (!slot.Afford(members.size())) return;
  const std::vector<Bytes> names = NamesOf(members);
  SortedSet stored = Create(slot, name);
  for (std::size_t i = 0; i < names.size(); ++i) stored.SetScore(names[i], members[i].score);
}

std::optional<double> SortedSet::ScoreOf(ByteView member) {
  const std::optional<Item> found = Find(member);
  return found ? std::optional(found->score) : std::nullopt;
}

std::vector<ScoredName> SortedSet::Slice(const Ranking& ranking, RankSpan ranks) {
  if (!slot().Afford(ranks.count)) return {};
  std::vector<ScoredName> members = ranking.Slice(ranks.first, ranks.count);
  std::size_t work = 0;
  for (const ScoredName& member : members) work += member.name.size() / kNameBytesOfARow;
  if (!slot().Afford(work)) return {};
  return members;
}

void SortedSet::SetScore(ByteView member, double score, ScoreRule replaces) {
  key().PutScore(member, ShortestText(score), replaces);
}

// Redis rounds after each increment, and a score here is rounded as a sum of sums. A second
// increment makes up the difference. A result that increments cannot reach is set instead.
double SortedSet::Increase(ByteView member, double by, double wanted) {
  const auto add = [&](double amount) {
    key().AddToScore(member, amount);
    return ScoreOf(member).value_or(0);
  };
  if (!std::isinf(wanted)) {
    double score = add(by);
    if (score != wanted && !std::isinf(wanted - score)) score = add(wanted - score);
    if (std::abs(wanted - score) <= std::abs(by) * kRelativeErrorMax) return score;
  }
  SetScore(member, wanted);
  return wanted;
}

void SortedSet::RemoveMembers(std::span<const ScoredName> members) {
  if (slot().Afford(members.size() * kWorkOfARemoval)) Remove(NamesOf(members));
}

void SortedSet::RemoveRanks(const Ranking& ranking, RankSpan ranks) {
  HomeKey* const home = key().home();
  if (ranks.count >= kMembersWorthAMark ||
      (home != nullptr && home->AreRanksLarge(ranks.first, ranks.count))) {
    if (ranks.count == ranking.size()) return key().Clear(Kind::kSortedSet);
    if (home != nullptr) return home->RemoveRanks(ranks.first, ranks.count);
  }
  RemoveMembers(Slice(ranking, ranks));
}

}  // namespace meridian::types
