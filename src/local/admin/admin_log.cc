#include "local/admin/admin_log.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "api/request_rules.h"
#include "api/token_id.h"
#include "base/overloaded.h"

namespace meridian::local {
namespace {

api::ClientAnswer ListOfRevocations(const RecordSet::Records& revoked) {
  auto ids = nlohmann::json::array();
  for (const auto& [id, nothing] : revoked) {
    if (api::IsTokenId(id)) ids.push_back(id);
  }
  return {.values = {nlohmann::json{{"revoked", std::move(ids)}}.dump()}};
}

}  // namespace

void AdminLog::Load() {
  for (const AdminSet set : kAdminSets) gossip_.Of(set).Load(turn_);
}

void AdminLog::Serve(Moment now, RequestTag tag, const api::AdminLogCommand& command,
                     const Run& run, const IsMisdirected& is_misdirected) {
  const auto reply = [&](const api::ClientAnswer& answer) {
    turn_.Reply(tag, api::EncodeAnswer(answer));
  };
  recorder_.Settle(turn_.durable());
  std::visit(
      Overloaded{
          [&](const api::Attributed& m) { ServeAttributed(now, tag, m, run, is_misdirected); },
          [&](const api::GetEvents& m) { reply({.values = {Encode(Events(m))}}); },
          [&](const api::RevokeToken& m) { Revoke(tag, m.token_id); },
          [&](const api::GetRevocation& m) {
            reply(m.token_id.empty() ? ListOfRevocations(revoked()) : RevocationOf(m.token_id));
          },
          [&](const api::NoteRestore&) { reply({.values = {""}}); },
          [&](const api::NoteFlush&) { reply({}); },
          [&](const api::NoteCredentials&) { reply({}); },
      },
      command);
}

void AdminLog::ServeAttributed(Moment now, RequestTag tag, const api::Attributed& request,
                               const Run& run, const IsMisdirected& is_misdirected) {
  const Result<api::Command> command = api::DecodeCommand(request.command);
  const auto action = command ? api::ActionOf(*command) : std::nullopt;
  if (!action) {
    const auto refusal = Refused(api::Status::kBadRequest, "this is not an administrative action");
    return turn_.Reply(tag, api::EncodeAnswer(refusal));
  }
  // The revocation may have arrived after the server checked the token.
  if (revoked().contains(request.caller.token_id)) {
    const auto refusal = Refused(api::Status::kForbidden, "the access token was revoked");
    return turn_.Reply(tag, api::EncodeAnswer(refusal));
  }
  const auto& inner = std::get<api::AdminCommand>(*command);
  if (!is_misdirected || !is_misdirected(inner)) recorder_.Begin(now, tag, request.caller, *action);
  run(inner);
}

api::ClientAnswer AdminLog::RevocationOf(const std::string& token_id) const {
  if (!api::IsTokenId(token_id)) {
    return Refused(api::Status::kBadRequest,
                   "invalid token id; `meridian credentials show` lists the ids");
  }
  if (revoked().contains(token_id)) return {.values = {R"({"revoked":true})"}};
  return Refused(api::Status::kNotFound, "this process knows of no revocation of that token");
}

void AdminLog::Revoke(RequestTag tag, const std::string& token_id) {
  const auto refuse = [&](api::Status status, const char* why) {
    turn_.Reply(tag, api::EncodeAnswer(Refused(status, why)));
  };
  if (!api::IsTokenId(token_id)) return turn_.Reply(tag, api::EncodeAnswer(RevocationOf(token_id)));
  if (!ring_.IsKnown() || !ring_.HasSelf() || ring_.removed() != Epoch{}) {
    return refuse(api::Status::kUnavailable, "this process is not part of the system");
  }
  if (IsDiskFull()) return refuse(api::Status::kUnavailable, "the disk is full; ask another node");
  if (revoked().size() >= kRevocationsMax && !revoked().contains(token_id)) {
    return refuse(api::Status::kConflict,
                  "10,000 tokens are revoked already; rotate the credentials instead");
  }
  gossip_.Publish(AdminSet::kRevocations, token_id, {});
  Flush();
  turn_.Reply(tag, api::EncodeAnswer(RevocationOf(token_id)), turn_.Barrier());
}

bool AdminLog::CanSave() const {
  return ring_.self().role == Role::kNode && gossip_.IsOn() && !IsDiskFull();
}

void AdminLog::Flush() {
  recorder_.Settle(turn_.durable());
  for (const AdminSet set : kAdminSets) {
    if (gossip_.Of(set).HasUnsaved() && CanSave()) gossip_.Of(set).Save(turn_);
  }
}

void AdminLog::OnReplies(std::vector<Answer>& replies) {
  for (Answer& answer : replies) {
    if (!recorder_.Awaits(answer.tag)) continue;
    if (CanSave()) answer.after = std::max(answer.after, turn_.Barrier());
    recorder_.End(answer);
  }
}

Instant AdminLog::NextDeadline() const {
  return recorder_.CanSettle(turn_.durable()) ? Instant{} : gossip_.NextDeadline();
}

}  // namespace meridian::local
