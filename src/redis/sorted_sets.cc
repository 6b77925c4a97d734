#include "redis/sorted_sets.h"

#include <memory>
#include <utility>

#include "base/double_text.h"
#include "redis/deleting.h"

namespace meridian::redis {
namespace {

constexpr std::size_t kNameBytesOfAMember = 32;
constexpr std::size_t kMemberReplyBytesMax = std::size_t{128} << 20;

}  // namespace

void ReadRanking(Call& call, const Bytes& key, RankingThen then) {
  if (call.KnowsSizes()) {
    return AskUnlessOther(call, key, Shape::kSortedSet, {},
                          [key, then = std::move(then)](Call& asked) {
                            then(asked, asked.transaction->RankingOf(key));
                          });
  }
  CollectPages(call, key, Shape::kSortedSet,
               [then = std::move(then)](Call& read, const Elements& all) {
                 ScoreIndex index;
                 for (const api::ListedElement& member : all)
                   index.Insert({ScoreOf(member), member.name});
                 then(read, Ranking(index));
               });
}

bool Affords(Call& call, std::size_t members) {
  if (call.transaction == nullptr || call.transaction->Afford(members)) return true;
  call.Fail("ERR this is too much for one step");
  return false;
}

std::optional<std::vector<ScoredName>> SliceOf(Call& call, const Ranking& ranking, std::size_t rank,
                                               std::size_t count) {
  if (!Affords(call, count)) return std::nullopt;
  std::vector<ScoredName> members = ranking.Slice(rank, count);
  std::size_t work = 0;
  for (const ScoredName& member : members) work += member.name.size() / kNameBytesOfAMember;
  return Affords(call, work) ? std::optional(std::move(members)) : std::nullopt;
}

void ReplyWithMembers(Call& call, std::span<const ScoredName> members, bool with_scores) {
  const bool has_pairs = with_scores && call.reply.resp() == Resp::k3;
  call.reply.Array(members.size() * (with_scores && !has_pairs ? 2 : 1));
  for (const ScoredName& member : members) {
    if (has_pairs) call.reply.Array(2);
    call.reply.Text(member.name);
    if (with_scores) call.reply.Double(member.score);
    if (call.reply.bytes().size() > kMemberReplyBytesMax) {
      return call.Fail("ERR this reply has more than 128 MiB; ask for less at once");
    }
  }
}

api::Put PutOfScore(const Call& call, const Bytes& key, ScoredName member) {
  return PutOf(call, key, api::ElementOfName(api::Kind::kSortedSet, member.name),
               ShortestText(member.score));
}

void StoreMembers(Call& call, const Bytes& key, std::span<const ScoredName> members) {
  if (!Affords(call, members.size())) return;
  const auto puts = std::make_shared<std::vector<api::Command>>();
  for (const ScoredName& member : members) puts->emplace_back(PutOfScore(call, key, member));
  DeleteAll(call, {key}, [puts](Call& emptied, std::int64_t) {
    emptied.Ask(std::move(*puts), [](Call& done) { done.reply.Integer(std::ssize(done.answers)); });
  });
}

}  // namespace meridian::redis
