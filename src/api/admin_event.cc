#include "api/admin_event.h"

#include <algorithm>
#include <concepts>
#include <utility>

#include "api/backup_note.h"
#include "api/home_backup.h"
#include "api/restore_lease.h"
#include "base/overloaded.h"

namespace meridian::api {
namespace {

template <class T, class... Listed>
concept OneOf = (std::same_as<T, Listed> || ...);

// A new command does not compile until it is either listed here or given an action.
template <class T>
concept Unlogged =
    OneOf<T, GetStatus, GetMetrics, GetReadiness, GetCopy, GetTopology, GetPartitionSizes,
          GetLayout, GetClock, GetComparison, GetRegionReadiness, GetRegionReadinessWithin,
          GetNodeReadiness, GetEvidence, Broadcast, AnswerNotice, GetClusterMap, PlanTopology,
          GetHotKeys, GetEvents, GetRevocation, Attributed, SettlePops, ChangeSubscribers>;

using MaybeAction = std::optional<AdminAction>;

MaybeAction Single(std::string name, std::string detail = {}) {
  return AdminAction{std::move(name), std::move(detail)};
}

MaybeAction Background(std::string name, std::string detail) {
  return AdminAction{std::move(name), std::move(detail), ActionOutcome::kStarted};
}

MaybeAction Series(std::string name, std::string detail = {}) {
  return AdminAction{std::move(name), std::move(detail), ActionOutcome::kStarted, true};
}

MaybeAction TopologyChange(std::string name, std::uint64_t epoch) {
  return AdminAction{.name = std::move(name),
                     .detail = "epoch " + std::to_string(epoch),
                     .changes_topology = true};
}

MaybeAction ComparisonAction(const BeginComparison& order) {
  std::string detail = "with " + order.region;
  if (!order.space.empty()) detail += ", namespace " + order.space;
  if (!order.prefix.empty()) detail += ", keys with a prefix";
  return order.mends ? Background("repair", detail) : Series("compare", detail);
}

// A look reads no keys, and both backups and restores begin with one.
MaybeAction ReadingAction(const ReadHome& read) {
  const Result<HomeBackupStep> step = Decode<HomeBackupStep>(read.step);
  return step && step->kind == HomeBackupStep::Kind::kLook ? std::nullopt : Series("backup");
}

MaybeAction HomeAction(const OrderHome& order) {
  switch (order.order) {
    case HomeOrder::kReport: break;
    case HomeOrder::kDiscarded: return Series("home discarded", order.placement);
    case HomeOrder::kStand: return Series("home promote", order.placement);
    case HomeOrder::kMove: return Series("home move", order.placement + " to " + order.region);
    case HomeOrder::kForce: return Series("home promote", order.placement + " by force");
    case HomeOrder::kOutrank: return Series("restore", "of a home");
  }
  return std::nullopt;
}

}  // namespace

const char* NameOf(ActionOutcome outcome) {
  switch (outcome) {
    case ActionOutcome::kUnknown: break;
    case ActionOutcome::kFailed: return "failed";
    case ActionOutcome::kRefused: return "refused";
    case ActionOutcome::kStarted: return "started";
    case ActionOutcome::kDone: return "done";
  }
  return "unknown";
}

std::optional<AdminAction> ActionOf(const Command& command) {
  const auto* const admin = std::get_if<AdminCommand>(&command);
  if (admin == nullptr || LeaseRequestIn(*admin)) return std::nullopt;
  return Visit(
      Overloaded{
          [](const Unlogged auto&) { return MaybeAction(); },
          [](const ApplyTopology& m) { return TopologyChange("topology apply", m.epoch); },
          [](const TakeBackTopology& m) { return TopologyChange("topology back", m.epoch); },
          [](const BeginAudit& m) { return Background("audit", m.rebuild ? "rebuild" : ""); },
          [](const BeginComparison& m) { return ComparisonAction(m); },
          [](const AdmitClients&) { return Single("region admit"); },
          [](const OrderHome& m) { return HomeAction(m); },
          [](const RescueRegion&) { return Series("region rescue"); },
          [](const FinalizeUpgrade&) { return Single("upgrade finalize"); },
          // Without rows it only finds the replicas, which a restore does too.
          [](const ReadBackup& m) { return m.with_rows ? Series("backup") : std::nullopt; },
          [](const RestoreBackup&) { return Series("restore"); },
          [](const ReadHome& m) { return ReadingAction(m); },
          [](const RestoreHome&) { return Series("restore", "of a home"); },
          [](const RevokeToken& m) {
            return MaybeAction({"token revoke", m.token_id, ActionOutcome::kDone, true});
          },
          [](const NoteRestore& m) {
            if (const auto region = BackedUpRegionIn(m))
              return Single(kBackupCompleteAction, *region);
            if (m.space.starts_with(kGiveUpNotePrefix))
              return Background("home give-up", m.space.substr(kGiveUpNotePrefix.size()));
            return Series("restore", "by writes to namespace " + m.space);
          },
          [](const NoteFlush& m) { return Series("flush", "namespace " + m.space); },
          [](const NoteCredentials& m) {
            return Single("credentials reload", "certificate " + m.fingerprint);
          },
      },
      *admin);
}

Caller CallerOf(const std::optional<Grant>& grant, std::string_view address) {
  if (address.starts_with('[')) {
    address = address.substr(1, address.find(']') - 1);
  } else if (std::ranges::count(address, ':') == 1) {
    address = address.substr(0, address.find(':'));
  }
  if (!grant) return {{}, {}, std::string(address)};
  return {grant->holder, grant->token_id, std::string(address)};
}

Command WithCaller(Caller caller, const Command& command) {
  return Attributed{std::move(caller), EncodeCommand(command)};
}

Bytes EncodeAttributed(Caller caller, const Command& command) {
  return EncodeCommand(WithCaller(std::move(caller), command));
}

}  // namespace meridian::api
