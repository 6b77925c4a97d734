#include "node/transactions/transaction_run.h"

#include "api/request_rules.h"
#include "base/hash.h"
#include "local/replica/slot_changes.h"
#include "node/requests/key_request.h"
#include "topology/merged_databases.h"

namespace meridian::node {

namespace {

api::ClientAnswer OtherSlot() {
  return api::Refused(api::Status::kBadRequest, std::string(types::kOtherSlot));
}

std::optional<api::ClientAnswer> ObjectionInRun(const TransactionRun& run,
                                                const api::KeyCommand& request) {
  if (local::SlotOfToken(run.TokenOf(api::OnKeyOf(request).key)) != run.slot) return OtherSlot();
  if (api::IsWrite(request) && !run.may_write)
    return api::Refused(api::Status::kForbidden, "this transaction is read-only");
  return api::ObjectionInTransaction(run.ring, request);
}

// Once a write has found no room, all that follows is refused.
bool Passes(TransactionRun& run, const std::optional<api::ClientAnswer>& objection) {
  if (!objection && !run.no_room) return !run.usage.IsTooLarge();
  run.Refuse(objection ? *objection : *run.no_room);
  return false;
}

}  // namespace

bool TransactionRun::Allows(const api::KeyCommand& request) {
  const std::optional<api::ClientAnswer> objection = ObjectionInRun(*this, request);
  if (!objection && !no_room) no_room = RoomObjection(ring, shortage, request);
  return Passes(*this, objection);
}

bool TransactionRun::AllowsReading(ByteView key, Token token) {
  const bool is_judged = may_read_first_key && first_key && first_key->second == token &&
                         first_key->first.size() == key.size();
  if (is_judged && !no_room) return !usage.IsTooLarge();
  if (local::SlotOfToken(token) != slot) return Passes(*this, OtherSlot());
  return Passes(*this, api::ReadObjection(ring, space, key));
}

bool TransactionRun::MustMergeExactly() const {
  return topology::MergeRulesOf(ring.topology(), space, ring.format()).refuses_winners;
}

// The seed differs from call to call, and between the programs of one batch.
Random TransactionRun::Dice() {
  return Random(HashOf(std::to_string(++seeds), copy.rows_touched()) ^
                static_cast<std::uint64_t>(now.time_since_epoch().count()));
}

}  // namespace meridian::node
