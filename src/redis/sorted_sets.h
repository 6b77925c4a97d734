// What the commands on sorted sets share: reading one in order, replying with members, storing
// them.
//
// At a sequencer the order comes from an index. A command that runs elsewhere, because it is too
// large or has keys of several slots, reads the whole set and sorts it.

#pragma once

#include <functional>
#include <optional>
#include <span>
#include <vector>

#include "api/request_rules.h"
#include "base/ranking.h"
#include "redis/lookups.h"

namespace meridian::redis {

// This is a command's handler, but refuses the command until the upgrade is finalized.
template <void (*kRun)(Call&)>
void IfFinalized(Call& call) {
  kRun(call);
}

// The ranking is valid until the call asks for anything else.
using RankingThen = std::function<void(Call&, const Ranking&)>;
void ReadRanking(Call& call, const Bytes& key, RankingThen then);

// Returns the members of these ranks. Returns nothing, and fails the call, if they are too much for
// one step; it is then run again outside of one.
std::optional<std::vector<ScoredName>> SliceOf(Call& call, const Ranking& ranking, std::size_t rank,
                                               std::size_t count);
// The same test for any other work, which is counted in members.
bool Affords(Call& call, std::size_t members);

void ReplyWithMembers(Call& call, std::span<const ScoredName> members, bool with_scores);

api::Put PutOfScore(const Call& call, const Bytes& key, ScoredName member);
// Replaces whatever the key holds by these members, and replies with their number.
void StoreMembers(Call& call, const Bytes& key, std::span<const ScoredName> members);

}  // namespace meridian::redis
