#include "node/transactions/transaction_run.h"

#include "api/request_rules.h"
#include "base/cluster_slot.h"
#include "base/hash.h"
#include "node/requests/key_request.h"
#include "topology/merged_databases.h"

namespace meridian::node {

bool TransactionRun::Allows(const api::KeyCommand& request) {
  std::optional<api::ClientAnswer> objection;
  if (SlotOf(api::OnKeyOf(request).key) != slot) {
    objection = api::Refused(api::Status::kBadRequest, std::string(types::kOtherSlot));
  } else if (api::IsWrite(request) && !may_write) {
    objection = api::Refused(api::Status::kForbidden, "this transaction is read-only");
  } else {
    objection = api::ObjectionInTransaction(ring, request);
  }
  if (!objection && !no_room) no_room = RoomObjection(ring, shortage, request);
  if (!objection) objection = no_room;
  if (!objection) return !usage.IsTooLarge();
  Refuse(*std::move(objection));
  return false;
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
