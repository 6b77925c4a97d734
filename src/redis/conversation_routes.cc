// The part of Conversation that keeps the order of calls across the namespaces of a database, and
// routes a call anew when its keys move.

#include <algorithm>
#include <utility>

#include "redis/command_table.h"
#include "redis/conversation.h"
#include "redis/jobs/dispatch.h"
#include "redis/merge_refusals.h"
#include "redis/routing.h"

namespace meridian::redis {
namespace {

constexpr Duration kBetweenRoutings = std::chrono::milliseconds(5);
// A hold is over much sooner, unless this region is cut off or its mover has died.
constexpr Duration kHoldPatience = std::chrono::seconds(15);
// A call that has waited so long for earlier ones may have missed a whole move.
constexpr Duration kRouteTrustedFor = std::chrono::milliseconds(100);

// A message is ordered as a write is.
bool IsWriteInDivision(const Call& call) {
  return call.division && (call.command->use == Use::kWrites || call.command->Has(kPublishes) ||
                           call.command->multi_role == MultiRole::kExecute);
}

// The commands of a transaction were judged when they were queued, by their namespace of then.
std::string ObjectionToQueued(const Call& call) {
  for (std::size_t place = 0; place < call.queued->commands.size(); ++place) {
    const std::vector<Bytes>& words = call.queued->commands[place];
    const RedisCommand& command = *FindCommand(words[0]);
    if (call.queued->HasRun(place)) continue;
    if (command.Has(kNeedsHome) && !call.database.is_home) return NeedsHomeError(command);
    if (std::string why = ObjectionOfMerging(command, words, call.database); !why.empty())
      return why;
  }
  return {};
}

}  // namespace

const Database& Conversation::DatabaseOf(const Call& call) const {
  static const Database kNoDatabase;
  return call.database_number < databases_.size() ? databases_[call.database_number] : kNoDatabase;
}

bool Conversation::WaitsForOtherNamespace(const Call& call) const {
  if (call.database.committed_moves != running_moves_) return true;
  return running_writes_ != 0 && IsWriteInDivision(call) &&
         (call.spans_namespaces || call.database.space != written_space_);
}

void Conversation::NoteBegun(Call& call) {
  if (!IsWriteInDivision(call)) return;
  call.is_running_write = true;
  if (running_writes_++ == 0) written_space_ = call.spans_namespaces ? "" : call.database.space;
}

bool Conversation::IsRouteOutdated(Moment now, const Call& call) {
  if (call.queued && call.queued->committed_moves != call.database.committed_moves) return true;
  if (now.monotonic - call.received < kRouteTrustedFor) return false;
  databases_ = around_.databases();
  const Database& present = DatabaseOf(call);
  return !present.space.empty() && present.committed_moves != call.database.committed_moves;
}

// This node has confirmed the hold before any other can know of a commit. So a refusal that neither
// explains is for good: a script has used a key of another namespace.
bool Conversation::Postpone(Call& call) {
  const Misrouting misrouting = std::exchange(call.misrouting, Misrouting::kNone);
  if (misrouting == Misrouting::kNone) return false;
  databases_ = around_.databases();
  const Database& present = DatabaseOf(call);
  const bool may_pass = misrouting == Misrouting::kHeld ||
                        present.committed_moves != call.database.committed_moves ||
                        (present.division && present.division->routing->is_held);
  call.misrouted_since = std::min(call.misrouted_since, call.now.monotonic);
  if (!may_pass || call.now.monotonic - call.misrouted_since > kHoldPatience) return false;
  postponed_.push_back(&call);
  route_again_at_ = std::min(route_again_at_, call.now.monotonic + kBetweenRoutings);
  return true;
}

// It keeps its lanes, and its followers begin when it has ended.
void Conversation::RouteAgain(Moment now, Call& call) {
  if (!call.followers.empty()) call.set_aside = std::exchange(call.followers, {});
  call.now = now;
  call.reply = Reply(call.reply.resp());
  call.shared_slot.reset();
  call.key_slots.clear();
  call.takes_failures = call.may_have_written = false;
  call.least_room = 0;
  std::string why = Route(call, DatabaseOf(call));
  if (why.empty()) why = ObjectionOfDatabase(call);
  if (why.empty() && call.queued) why = ObjectionToQueued(call);
  if (call.command->multi_role == MultiRole::kWatch) {
    for (const auto& one : call.queued->watched)
      *one = {call.database.space, one->key, {}, call.database.committed_moves};
  }
  why.empty() ? Dispatch(call) : call.Fail(why);
  Advance(call);
}

void Conversation::Tick(Moment now) {
  backoff_.Tick(last_event_at_ = now.monotonic);
  if (now.monotonic < route_again_at_) return;
  route_again_at_ = kNever;
  databases_ = around_.databases();
  for (Call* const call : std::exchange(postponed_, {})) RouteAgain(now, *call);
  GoOn(now);
}

}  // namespace meridian::redis
