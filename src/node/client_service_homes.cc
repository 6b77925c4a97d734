// The part of ClientService that serves homes: the requests of this node's clients and of other
// regions, the sequencer's sweeps, and what follows from a request once it is decided.

#include <utility>

#include "api/home_backup.h"
#include "api/loading.h"
#include "api/request_rules.h"
#include "node/client_service.h"
#include "node/home_backups/row_journals.h"
#include "node/standbys/home_logs.h"

namespace meridian::node {

std::unique_ptr<HomeLogs> ClientService::MakeHomeLogs(Log& log) {
  const auto sequencers = [this](Instant now, const topology::PreferenceList& list) {
    return leaving_ ? std::vector<NodeId>() : forwarder_.choice().Candidates(now, list);
  };
  return std::make_unique<HomeLogs>(HomeLogsHost{
      ring_, turn_, log, coordinator_.replica(), ordering_, options_.gauge, options_.chance,
      sequencers, [this](Instant now) { return home_requests_.gateways().Candidates(now); },
      [this] { return tickets_.Next(); },
      [this](crdt::PartitionKey key) { return loading_.Knows(key) && !loading_.IsLoading(); },
      [this] { return loading_.IsInDoubt(); }});
}

void ClientService::ServeHome(Moment now, RequestTag tag, api::Transact step) {
  if (!ring_.IsKnown() || !coordinator_.IsReady()) {
    return AnswerTo(tag, api::EncodeAnswer(api::LoadingRefusal("this node is starting")));
  }
  home_requests_.Begin(now, tag, std::move(step));
  BeginHomeTries(now);
}

void ClientService::ServeHomeBackup(Moment now, RequestTag tag, ByteView step, bool may_write) {
  const Result<api::HomeBackupStep> decoded = Decode<api::HomeBackupStep>(step);
  if (!decoded || (decoded->Writes() && !may_write)) {
    return RefuseTo(tag, api::Status::kBadRequest, "this is no such step of a home's backup");
  }
  const topology::Namespace* const space = ring_.topology().FindNamespace(decoded->spaces.front());
  ServeHome(now, tag, api::HomeStepOf(space == nullptr ? "" : space->name, *decoded));
}

void ClientService::BeginHomeTries(Moment now) {
  for (HomeRequests::LocalTry& one : home_requests_.TakeLocalTries()) {
    Admit(now, {HomeTry{ring_.self(), ring_.self(), one.id}}, std::move(one.step), std::nullopt);
  }
}

// The asker's node has checked its client's token, and the gateways where its rows may go.
void ClientService::OnHomeRequest(Moment now, ProcessId gateway,
                                  const local::HomeRequest& request) {
  const HomeTry origin{gateway, request.asker, request.id};
  Result<api::Command> command = api::DecodeCommand(request.step);
  auto* const on_key = command ? std::get_if<api::KeyCommand>(&*command) : nullptr;
  if (on_key == nullptr || !api::HasHomeTicket(*on_key)) {
    return RefuseTo(origin, api::Status::kBadRequest, "this is no request to a home");
  }
  const topology::Namespace* const space =
      ring_.topology().FindNamespace(api::OnKeyOf(*on_key).space);
  if (space == nullptr || space->placement != request.placement) {
    return RefuseTo(origin, api::Status::kUnavailable, "the regions have different topologies");
  }
  Admit(now, {origin}, std::move(*on_key), std::nullopt);
}

void ClientService::AnswerHomeTry(const HomeTry& origin, Bytes answer) {
  if (origin.way == ring_.self())
    return void(home_answers_.emplace_back(origin.id, std::move(answer)));
  turn_.Send(origin.way, Pack(local::HomeAnswer{origin.asker, origin.id, std::move(answer)}));
}

void ClientService::EndHomeStep(Moment now, std::uint64_t id, api::ClientAnswer answer,
                                const types::HomeEffects& effects) {
  for (const Bytes& body : effects.notifications) notifications_.emplace_back(effects.space, body);
  sweeper_.OnEffects(now, effects);
  std::optional<api::ClientAnswer> due =
      waiters_.OnDecided(now.monotonic, id, std::move(answer), effects);
  if (due) Finish(id, *std::move(due));
  if (leaving_) waiters_.ReleaseAll();
}

void ClientService::TickHomes(Moment now) {
  home_logs_->Tick(now);
  row_journals_->Tick(now.monotonic);
  waiters_.Tick(now.monotonic);
  home_requests_.Tick(now);
  BeginHomeTries(now);
  for (HomeSweeper::Step& one : sweeper_.TakeSteps(now)) {
    Admit(now, {Sweep{one.space}}, std::move(one.step), std::nullopt);
  }
}

void ClientService::SettleHomes(Moment now) {
  for (HomeLogs::Decided& one : home_logs_->EndTurn(now)) {
    one.effects ? EndHomeStep(now, one.id, std::move(one.answer), *one.effects)
                : Finish(one.id, std::move(one.answer));
  }
  for (EndedRequest& ended : waiters_.TakeEnded()) Finish(ended.id, std::move(ended.answer));
  for (auto& [id, answer] : std::exchange(home_answers_, {})) {
    home_requests_.OnAnswer(now, ring_.self(), id, std::move(answer));
  }
  for (const NamespaceId space : std::exchange(ended_sweeps_, {})) sweeper_.OnEnded(now, space);
}

bool ClientService::Leads(Moment now, crdt::PartitionKey partition) const {
  const topology::PreferenceList* const list = ring_.ListOf(partition);
  return !leaving_ && list != nullptr && coordinator_.IsReady() &&
         !coordinator_.IsIncomplete(partition) && forwarder_.IsSequencer(now, *list, {}) &&
         !home_logs_->IsStandby(partition.placement);
}

}  // namespace meridian::node
