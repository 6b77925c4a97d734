#include "redis/activity.h"

#include <algorithm>

#include "redis/multi.h"
#include "redis/shown_words.h"
#include "redis/text.h"

namespace meridian::redis {
namespace {

// An EXEC that was aborted replies with an error or with null.
bool HasRunItsQueue(const Call& call) {
  const Bytes& reply = call.reply.bytes();
  return call.queued && reply.starts_with('*') && !reply.starts_with("*-1");
}

// A number, such as a rank or a length, does not say whether its key was there.
Lookups LookupsOf(const Call& call) {
  const ByteView reply = call.reply.bytes();
  if (reply.empty() || reply.starts_with('+')) return {};
  const std::uint64_t keys = call.words.empty() ? 0 : call.words.size() - 1;
  if (call.command->Has(kRepliesPerKey)) {
    const std::uint64_t misses = std::min<std::uint64_t>(call.reply.CountNullValues(), keys);
    return {keys - misses, misses};
  }
  if (reply.starts_with(':')) {
    if (!call.command->Has(kSplitsBySlot)) return {};
    const auto found = IntegerIn(reply.substr(1, reply.size() - 3)).value_or(0);
    const std::uint64_t hits = std::min(static_cast<std::uint64_t>(found), keys);
    return {hits, keys - hits};
  }
  const bool is_empty = reply[1] == '-' || (reply[1] == '0' && reply[0] != '$');
  const bool is_miss = reply[0] == '_' || (reply[0] != ',' && is_empty);
  return is_miss ? Lookups{0, 1} : Lookups{1, 0};
}

}  // namespace

void ReportReceived(const Call& call) {
  Activity* const activity = call.around->activity;
  if (activity == nullptr || !activity->IsMonitored() || call.command->Has(kUnmonitored)) return;
  activity->TellMonitors(MonitorLineOf(call));
}

void ReportRejected(const Call& call) {
  Activity* const activity = call.around->activity;
  if (activity == nullptr || call.command == nullptr) return;
  activity->Count(*call.command, Ending::kRejected, {}, call.now.monotonic);
}

bool ReportIfOverLimit(const Call& call, ByteView reply) {
  if (!reply.starts_with('-') || !IsOverLimit(reply)) return false;
  if (!call.around->on_over_limit) return true;
  const std::string name = call.command != nullptr ? Upper(call.command->name) + ": " : "";
  call.around->on_over_limit(*call.client, name + Bytes(reply.substr(1, reply.find('\r') - 1)));
  return true;
}

void ReportEnded(const Call& call, Duration took) {
  Activity* const activity = call.around->activity;
  if (activity == nullptr) return;
  // The node that runs a command is the one that checks the client's rights.
  if (call.reply.bytes().starts_with("-NOPERM ")) return ReportRejected(call);
  const Instant now = call.now.monotonic;
  const bool has_failed = call.reply.bytes().starts_with('-');
  activity->Count(*call.command, has_failed ? Ending::kFailed : Ending::kDone, took, now);
  if (call.command->use == Use::kReads && !has_failed) activity->CountLookups(LookupsOf(call));
  if (HasRunItsQueue(call)) {
    for (const std::vector<Bytes>& words : call.queued->commands) {
      activity->Count(*FindCommand(words[0]), Ending::kDone, {}, now);
    }
  }
  const Duration slow_from = activity->SlowFrom();
  if (slow_from >= Duration::zero() && took >= slow_from) activity->KeepSlow(call, took);
}

}  // namespace meridian::redis
