// The part of Conversation that lets a message follow what its connection has done before.

#include "api/notices.h"
#include "api/perhaps_done.h"
#include "base/cluster_slot.h"
#include "base/hash.h"
#include "redis/command_table.h"
#include "redis/conversation.h"

namespace meridian::redis {

// A script or a transaction runs beside the earlier commands of other slots, and so its messages
// wait here. An earlier PUBLISH that awaits its answer has passed this test.
bool Conversation::AwaitsEarlierCalls(const Call& call, const api::Command& asked) const {
  const api::Broadcast* const broadcast = api::BroadcastIn(asked);
  if (broadcast == nullptr || !api::IsPublished(broadcast->body)) return false;
  for (std::size_t place = call.number - first_call_; place-- > 0;) {
    const Call& earlier = calls_[place];
    if (!earlier.is_done) return !earlier.command->Has(kPublishes) || earlier.awaited == 0;
  }
  return false;
}

void Conversation::NameEarlierWrites(const Call& call, api::Command& asked) {
  api::Broadcast* const broadcast = api::BroadcastIn(asked);
  if (broadcast == nullptr || !api::IsPublished(broadcast->body)) return;
  broadcast->earlier = {trail_.Name(broadcast->space, call.number)};
  for (const auto& [placement, log_end] : log_ends_) {
    if (!log_end.empty()) broadcast->earlier.homes.push_back({{placement}, log_end});
  }
}

void Conversation::NoteForMessages(const Call& call, std::size_t place) {
  const api::Command& asked = call.asked[place];
  if (api::BroadcastIn(asked) != nullptr)
    return trail_.OnAnswer(call.number, !api::HasFailed(call.answers[place].status));
  if (!call.pending[place].writes) return;
  const auto& write = std::get<api::KeyCommand>(asked);
  const auto* const step = api::WriteIn<api::Transact>(write);
  if (step != nullptr && step->home_use != api::HomeUse::kNone) return;
  const api::OnKey& on_key = api::OnKeyOf(write);
  // A partition follows from the slot alone.
  const Token token{std::uint64_t{SlotOf(on_key.key)} << (64 - kSlotBits)};
  trail_.Note(on_key.space, PartitionOf(token, call.database.partition_bits));
}

}  // namespace meridian::redis
