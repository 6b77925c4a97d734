// A client's write under a condition: whether it may be done, given what the row holds, and what
// the client is told.
//
//     WriteIf{absent, "2 litres"}     row: nothing, or deleted  ->  write it     200 and a context
//                                     row: "1 litre"            ->  not met      412
//
// What the row holds is everything that a quorum of the primaries has. "Unchanged" means that all
// of it was known to the answer whose context the client shows.

#pragma once

#include <optional>
#include <vector>

#include "api/answer.h"
#include "api/command.h"
#include "base/ports.h"
#include "crdt/context_token.h"
#include "local/ordered/ordered_batch.h"
#include "types/register.h"

namespace meridian::node {

// What a client is told of an ordered batch that could not be judged; kOk if it was.
api::ClientAnswer FailureOf(const local::BatchOutcome& outcome);

// One of the states in which an If-Match list accepts the row.
struct ExpectedVersion {
  Bytes context;
  crdt::ContextToken token;
  bool needs_value = false;  // An ETag stops matching when its value expires.
};

// Whether the write's context is a list of entity tags (api/entity_tags.h).
bool HasEntityTags(const api::WriteIf& write);
// Leaves out the tags that can never match: weak ones, and those not issued for this row.
std::vector<ExpectedVersion> OpenEntityTags(ByteView list, const crdt::RowKey& row,
                                            const Signer& signer);

class ConditionalWrite {
 public:
  // `read`: what the command's context says, if it has one. `expected`: its entity tags.
  // `view` has no rows yet. `element` is empty, or names a field.
  ConditionalWrite(types::KeyView view, Bytes element, api::WriteIf write,
                   std::optional<crdt::ContextToken> read,
                   std::vector<ExpectedVersion> expected = {});

  // `life`: of the map, if the row is a field. `sum` is what the row shows together with the
  // increments beside it, if those count.
  local::BatchDecision Decide(const crdt::Row& stored, const crdt::Row& life = {},
                              std::optional<ByteView> sum = std::nullopt) const;
  // Requires the outcome of an order whose keys are the command's and, of a field, its map's life.
  api::ClientAnswer AnswerTo(const local::BatchOutcome& outcome, const Signer& signer) const;

 private:
  types::KeyView ViewWith(const crdt::Row& life) const;
  bool IsMet(const crdt::Row& row, bool is_present, std::uint64_t sum_digest) const;

  types::KeyView view_;
  Bytes element_;
  api::WriteIf write_;
  std::vector<ExpectedVersion> expected_;
};

}  // namespace meridian::node
