#include "api/access.h"

#include <algorithm>

#include "api/restore_lease.h"
#include "base/overloaded.h"

namespace meridian::api {
namespace {

// What a command takes.
struct Need {
  Role role = Role::kRead;
  const std::string* space = nullptr;    // null: it is about the whole system
  bool for_everybody = false;            // whatever the namespaces of the grant
  bool is_internal = false;              // No client may send it.
  const std::string* revokes = nullptr;  // This is the id of a token.
};

Need Everybody() {
  return {Role::kMonitor, nullptr, true};
}
Need System(Role role) {
  return {role, nullptr, false};
}

Need NeedOf(const KeyCommand& command) {
  return {CanChangeData(command) ? Role::kWrite : Role::kRead, &OnKeyOf(command).space};
}

Need NeedOf(const AdminCommand& command) {
  return Visit(Overloaded{
                   [](const GetStatus&) { return System(Role::kMonitor); },
                   [](const GetMetrics&) { return System(Role::kMonitor); },
                   [](const GetReadiness&) { return Everybody(); },
                   [](const GetCopy& get) {
                     return Need{Role::kRead, &get.space};
                   },
                   [](const BeginAudit&) { return System(Role::kAdmin); },
                   [](const GetTopology&) { return System(Role::kMonitor); },
                   [](const GetPartitionSizes&) { return System(Role::kMonitor); },
                   // By these two the client library finds its way.
                   [](const GetLayout&) { return Everybody(); },
                   [](const ApplyTopology&) { return System(Role::kAdmin); },
                   [](const TakeBackTopology&) { return System(Role::kAdmin); },
                   [](const GetClock&) { return Everybody(); },
                   [](const BeginComparison&) { return System(Role::kAdmin); },
                   [](const GetComparison&) { return System(Role::kAdmin); },
                   [](const GetRegionReadiness&) { return Everybody(); },
                   [](const GetRegionReadinessWithin&) { return Everybody(); },
                   [](const GetNodeReadiness&) { return Everybody(); },
                   [](const GetEvidence&) { return System(Role::kMonitor); },
                   [](const AdmitClients&) { return System(Role::kAdmin); },
                   [](const FinalizeUpgrade&) { return System(Role::kAdmin); },
                   [](const RescueRegion&) { return System(Role::kAdmin); },
                   [](const Broadcast&) { return System(Role::kWrite); },
                   [](const AnswerNotice&) { return System(Role::kAdmin); },
                   [](const ChangeSubscribers&) { return Need{.is_internal = true}; },
                   [](const SettlePops&) { return Need{.is_internal = true}; },
                   [](const OrderHome& m) {
                     return System(m.order == HomeOrder::kReport ? Role::kMonitor : Role::kAdmin);
                   },
                   [](const GetClusterMap&) { return Everybody(); },
                   [](const PlanTopology&) { return System(Role::kMonitor); },
                   [](const GetHotKeys&) { return System(Role::kRead); },
                   [](const ReadBackup&) { return System(Role::kAdmin); },
                   [](const RestoreBackup&) { return System(Role::kAdmin); },
                   [](const ReadHome&) { return System(Role::kAdmin); },
                   [](const RestoreHome&) { return System(Role::kAdmin); },
                   [](const RestoreLayout&) { return System(Role::kAdmin); },
                   [](const ReadRootedBackup&) { return System(Role::kAdmin); },
                   [](const Attributed&) { return Need{.is_internal = true}; },
                   [](const NoteCredentials&) { return Need{.is_internal = true}; },
                   [](const NoteFlush& note) {
                     return Need{Role::kWrite, &note.space};
                   },
                   [](const NoteRestore& note) {
                     return Need{Role::kAdmin, &note.space};
                   },
                   // The error of a failed action may name a key.
                   [](const GetEvents&) { return System(Role::kRead); },
                   [](const GetRevocation&) { return System(Role::kRead); },
                   [](const RevokeToken& revoke) {
                     return Need{.role = Role::kAdmin, .revokes = &revoke.token_id};
                   },
               },
               command);
}

std::string Judge(const Grant& grant, const Need& need) {
  if (need.is_internal) return "this command is not for clients";
  if (grant.role < need.role) {
    return '"' + grant.holder + "\" has the role " + NameOf(grant.role) + "; this takes " +
           NameOf(need.role);
  }
  if (need.revokes != nullptr && *need.revokes == grant.token_id) {
    return "a token cannot revoke itself; create another admin token, and use that to revoke " +
           grant.token_id;
  }
  if (need.for_everybody || grant.spaces.empty()) return {};
  if (need.space == nullptr) {
    return '"' + grant.holder + "\" is for some namespaces only; this is about the whole system";
  }
  if (std::ranges::find(grant.spaces, *need.space) != grant.spaces.end()) return {};
  return '"' + grant.holder + "\" may not use the namespace \"" + *need.space + '"';
}

// Whoever may write to a namespace may restore it by writes, and so may lock it.
std::string JudgeAdmin(const Grant& grant, const AdminCommand& command) {
  const std::optional<LeaseRequest> lease = LeaseRequestIn(command);
  if (!lease) return Judge(grant, NeedOf(command));
  return Judge(grant, {Role::kWrite, lease->space.empty() ? nullptr : &lease->space});
}

// What else somebody puts into a batch is refused where it is served.
std::string JudgeBatch(const Grant& grant, const Batch& batch) {
  for (const Bytes& encoded : batch.commands) {
    const Result<Command> command = DecodeCommand(encoded);
    const auto* on_key = command ? std::get_if<KeyCommand>(&*command) : nullptr;
    if (on_key == nullptr) continue;
    if (std::string objection = Judge(grant, NeedOf(*on_key)); !objection.empty()) return objection;
  }
  return {};
}

std::string JudgeCount(const Grant& grant, const CountKeys& count) {
  for (const std::string& space : count.spaces) {
    if (std::string why = Judge(grant, {Role::kRead, &space}); !why.empty()) return why;
  }
  return {};
}

std::string JudgeMany(const Grant& grant, const ManyKeysCommand& command) {
  return std::visit(Overloaded{
                        [&](const ListKeys& list) {
                          return Judge(grant, {Role::kRead, &list.space});
                        },
                        [&](const ReadChanges& read) {
                          return Judge(grant, {Role::kRead, &read.space});
                        },
                        [&](const Batch& batch) { return JudgeBatch(grant, batch); },
                        [&](const CountKeys& count) { return JudgeCount(grant, count); },
                    },
                    command);
}

}  // namespace

const char* NameOf(Role role) {
  switch (role) {
    case Role::kMonitor: return "monitor";
    case Role::kRead: return "read";
    case Role::kWrite: return "write";
    case Role::kAdmin: return "admin";
  }
  return "?";
}

std::string ObjectionTo(const Grant& grant, const Command& command) {
  return std::visit(Overloaded{
                        [&](const KeyCommand& on_key) { return Judge(grant, NeedOf(on_key)); },
                        [&](const ManyKeysCommand& many) { return JudgeMany(grant, many); },
                        [&](const AdminCommand& admin) { return JudgeAdmin(grant, admin); },
                    },
                    command);
}

}  // namespace meridian::api
