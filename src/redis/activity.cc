#include "redis/activity.h"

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
  if (HasRunItsQueue(call)) {
    for (const std::vector<Bytes>& words : call.queued->commands) {
      activity->Count(*FindCommand(words[0]), Ending::kDone, {}, now);
    }
  }
  const Duration slow_from = activity->SlowFrom();
  if (slow_from >= Duration::zero() && took >= slow_from) activity->KeepSlow(call, took);
}

}  // namespace meridian::redis
