#include "node/homes/home_service.h"

#include <algorithm>

#include "api/home_backup.h"
#include "api/home_program.h"
#include "api/loading.h"
#include "api/request_rules.h"
#include "node/home_backups/backup_run.h"
#include "node/home_backups/row_journals.h"
#include "node/homes/home_order.h"
#include "node/moves/change_tracker.h"
#include "node/region_loading.h"
#include "node/standbys/home_logs.h"
#include "types/entry_reader.h"

namespace meridian::node {
namespace {

Bytes EncodedRefusal(api::Status status, std::string why) {
  return api::EncodeAnswer(api::Refused(status, std::move(why)));
}

// A node on an empty disk may hear of a lost database before it has the topology that names it.
void AwaitLostWithoutLogs(const topology::Topology& topology, AwaitedDatabases& awaited,
                          Turn& turn) {
  for (const NamespaceId id : awaited.ClosedInANewLog()) {
    const topology::Namespace* const space = topology.FindNamespace(id);
    const topology::Placement* const home = space == nullptr ? nullptr : topology.HomeOf(*space);
    if (home != nullptr && !home->HasLog()) awaited.Add(id, turn);
  }
}

}  // namespace

HomeService::HomeService(HomeServiceHost host)
    : host_(std::move(host)),
      ring_(host_.ring),
      logs_(MakeLogs()),
      journals_(std::make_unique<RowJournals>(host_.coordinator.replica(), host_.options.chance)),
      requests_(ring_, host_.turn, host_.options.chance),
      waiters_(ring_.self().region),
      sweeper_(ring_, [this](Moment now, crdt::PartitionKey key) { return Leads(now, key); }) {}

HomeService::~HomeService() = default;

std::unique_ptr<HomeLogs> HomeService::MakeLogs() {
  const auto sequencers = [this](Instant now, const topology::PreferenceList& list) {
    return is_leaving_ ? std::vector<NodeId>() : host_.forwarder.choice().Candidates(now, list);
  };
  const auto has_loaded = [this](crdt::PartitionKey key) {
    return host_.loading.Knows(key) && !host_.loading.HoldsHomes();
  };
  return std::make_unique<HomeLogs>(
      HomeLogsHost{ring_, host_.turn, host_.log, host_.coordinator.replica(), host_.ordering,
                   host_.options.gauge, host_.options.chance, sequencers,
                   [this](Instant now) { return requests_.gateways().Candidates(now); },
                   [this] { return host_.tickets.Next(); }, has_loaded,
                   [this] { return host_.loading.IsInDoubt(); }, awaited_,
                   std::bind_front(&HomeService::FitnessOf, this),
                   std::bind_front(&HomeService::HindranceOf, this)});
}

void HomeService::Leave() {
  is_leaving_ = true;
  waiters_.ReleaseAll();
}

bool HomeService::Serve(Moment now, RequestTag tag, api::KeyCommand& command) {
  auto* const step = std::get_if<api::Transact>(std::get_if<api::WriteCommand>(&command));
  if (step == nullptr || step->home_use == api::HomeUse::kNone) return false;
  const auto refusal =
      api::BudgetObjection(api::LimitsIn(ring_, host_.options.memory_bytes), command);
  refusal ? host_.turn.Reply(tag, api::EncodeAnswer(*refusal)) : Begin(now, tag, std::move(*step));
  return true;
}

void HomeService::ServeBackup(Moment now, RequestTag tag, ByteView step, bool may_write) {
  const Result<api::HomeBackupStep> decoded = Decode<api::HomeBackupStep>(step);
  if (!decoded || (decoded->Writes() && !may_write)) {
    return host_.turn.Reply(
        tag, EncodedRefusal(api::Status::kBadRequest, "this is no such step of a home's backup"));
  }
  if (decoded->kind == api::HomeBackupStep::Kind::kAwait) {
    sweeper_.OnEffects(now, {.littered = decoded->spaces});  // A sweep finds them closed.
    return Await(tag, decoded->spaces);
  }
  const topology::Namespace* const space = ring_.topology().FindNamespace(decoded->spaces.front());
  Begin(now, tag, api::HomeStepOf(space == nullptr ? "" : space->name, *decoded));
}

void HomeService::Await(RequestTag tag, const std::vector<NamespaceId>& spaces) {
  if (!host_.coordinator.IsReady())
    return host_.turn.Reply(tag,
                            EncodedRefusal(api::Status::kUnavailable, "this node is starting"));
  for (const NamespaceId space : spaces) awaited_.Add(space, host_.turn);
  logs_->FollowView();
  host_.turn.Reply(tag, api::EncodeAnswer({.values = {Encode(api::HomeBackupResult{})}}),
                   host_.turn.Barrier());
}

void HomeService::CloseLost(Moment now, const std::vector<NamespaceId>& lost) {
  if (!awaited_.NoteLost(lost)) return;
  AwaitLostWithoutLogs(ring_.topology(), awaited_, host_.turn);
  sweeper_.OnEffects(now, {.littered = lost});
  logs_->FollowView();
}

void HomeService::Begin(Moment now, RequestTag tag, api::Transact step) {
  if (!ring_.IsKnown() || !host_.coordinator.IsReady()) {
    return host_.turn.Reply(tag, api::EncodeAnswer(api::LoadingRefusal("this node is starting")));
  }
  requests_.Begin(now, tag, std::move(step));
  AdmitOwnTries(now);
}

void HomeService::AdmitOwnTries(Moment now) {
  for (HomeRequests::LocalTry& one : requests_.TakeLocalTries()) {
    host_.admit(now, HomeTry{ring_.self(), ring_.self(), one.id}, std::move(one.step));
  }
}

// The asker's node has checked its client's token, and the gateways where its rows may go.
void HomeService::OnRequest(Moment now, ProcessId gateway, const local::HomeRequest& request) {
  const HomeTry origin{gateway, request.asker, request.id};
  Result<api::Command> command = api::DecodeCommand(request.step);
  auto* const on_key = command ? std::get_if<api::KeyCommand>(&*command) : nullptr;
  if (on_key == nullptr || !api::HasHomeTicket(*on_key)) {
    return Answer(origin, EncodedRefusal(api::Status::kBadRequest, "this is no request to a home"));
  }
  const topology::Namespace* const space =
      ring_.topology().FindNamespace(api::OnKeyOf(*on_key).space);
  if (space == nullptr || space->placement != request.placement) {
    return Answer(
        origin, EncodedRefusal(api::Status::kUnavailable, "the regions have different topologies"));
  }
  host_.admit(now, origin, std::move(*on_key));
}

void HomeService::OnAnswer(Moment now, ProcessId from, local::HomeAnswer answer) {
  if (!answer.hold.empty()) return logs_->HoldEarlyAnswer(now.monotonic, std::move(answer));
  requests_.OnAnswer(now, from, answer.id, std::move(answer.answer));
}

bool HomeService::IsOfOwnClient(const HomeOrigin& origin) const {
  const auto* const one = std::get_if<HomeTry>(&origin);
  return one != nullptr && one->way == ring_.self();
}

void HomeService::Answer(const HomeOrigin& origin, Bytes answer) {
  const auto* const one = std::get_if<HomeTry>(&origin);
  if (one == nullptr) {
    const NamespaceId space = ended_sweeps_.emplace_back(std::get<HomeSweep>(origin).space);
    const Result<api::ClientAnswer> decoded = api::DecodeAnswer(answer);
    if (decoded && IsObjectionOfRestore(*decoded)) closed_.insert(space);
  } else if (IsOfOwnClient(origin)) {
    own_answers_.emplace_back(one->id, std::move(answer));
  } else {
    host_.turn.Send(one->way, Pack(local::HomeAnswer{one->asker, one->id, std::move(answer)}));
  }
}

void HomeService::BeginSteps(Moment now) {
  requests_.SendShared(now);
  AdmitOwnTries(now);
  logs_->BeginSteps(now);
}

// In each of these cases, keys may have changed without effects that the waiters have seen.
bool HomeService::EndStep(Moment now, const local::BatchOutcome& outcome) {
  const bool has_taken_over =
      std::exchange(takeovers_, host_.ordering.takeovers()) != host_.ordering.takeovers();
  const types::HomeEffects* const effects = outcome.effects.get();
  const bool has_new_role = effects != nullptr && effects->step && !effects->step->events.empty();
  const bool has_other_rows = has_new_role || (effects != nullptr && effects->is_restore);
  if (has_taken_over || has_other_rows || outcome.maybe) waiters_.Distrust(now.monotonic);
  if (has_other_rows) {
    watched_.Clear();
    host_.changes.OnOtherRows(outcome.keys.empty() ? PlacementId{} : outcome.keys[0].placement);
  }
  return logs_->EndStep(now, outcome);
}

void HomeService::OnDecided(Moment now, std::uint64_t id, api::ClientAnswer answer,
                            const std::shared_ptr<const types::HomeEffects>& effects) {
  if (!effects->logged) return OnCommitted(now, id, std::move(answer), *effects);
  if (effects->asker && !waiters_.MayHold(*effects)) logs_->AnswerEarly(now, answer, *effects);
  logs_->OnDecided(now, effects->placement, {id, std::move(answer), effects});
}

void HomeService::OnCommitted(Moment now, std::uint64_t id, api::ClientAnswer answer,
                              const types::HomeEffects& effects) {
  const Bytes log_end = effects.notifications.empty() ? Bytes() : api::HomeNoteIn(answer).log_end;
  for (const auto& [space, body] : effects.notifications)
    notifications_.push_back({space, body, log_end});
  closed_.erase(effects.space);
  expired_keys_ += effects.expired_keys;
  if (effects.progress) swept_.insert(effects.space);
  sweeper_.OnEffects(now, effects);
  std::optional<api::ClientAnswer> due =
      waiters_.OnDecided(now.monotonic, id, std::move(answer), effects);
  if (due) host_.finish(id, *std::move(due));
  if (is_leaving_) waiters_.ReleaseAll();
}

void HomeService::EndTurn(Moment now) {
  for (HomeLogs::Decided& one : logs_->EndTurn(now)) {
    if (!one.effects) waiters_.Distrust(now.monotonic);
    one.effects ? OnCommitted(now, one.id, std::move(one.answer), *one.effects)
                : host_.finish(one.id, std::move(one.answer));
  }
  for (EndedRequest& ended : waiters_.TakeEnded()) host_.finish(ended.id, std::move(ended.answer));
  for (local::HomeAnswer& early : logs_->TakeEarlyAnswers(now.monotonic)) {
    early.asker == ring_.self() ? void(own_answers_.emplace_back(early.id, std::move(early.answer)))
                                : host_.turn.Send(early.asker, Pack(early));
  }
  for (auto& [id, answer] : std::exchange(own_answers_, {})) {
    requests_.OnAnswer(now, ring_.self(), id, std::move(answer));
  }
  for (const NamespaceId space : std::exchange(ended_sweeps_, {})) sweeper_.OnEnded(now, space);
}

void HomeService::RecallWaiters(Instant now) {
  waiters_.Distrust(now);
  waiters_.ReleaseAll();
}

void HomeService::FollowView() {
  watched_.Clear();  // A single replica gets a partition back without a takeover.
  AwaitLostWithoutLogs(ring_.topology(), awaited_, host_.turn);
  sweeper_.FollowView();
  logs_->FollowView();
  journals_->FollowView();
}

void HomeService::Tick(Moment now) {
  logs_->Tick(now);
  journals_->Tick(now.monotonic);
  waiters_.Tick(now.monotonic);
  requests_.Tick(now);
  AdmitOwnTries(now);
  for (HomeSweeper::Step& one : sweeper_.TakeSteps(now)) {
    host_.admit(now, HomeSweep{one.space}, std::move(one.step));
  }
}

Instant HomeService::NextDeadline() const {
  return std::min({requests_.NextDeadline(), waiters_.NextDeadline(), sweeper_.NextDeadline(),
                   logs_->NextDeadline()});
}

void HomeService::Describe(Moment now, api::Report& report) const {
  report.Gauge("home_waiters", "Blocked commands of all regions that wait at this sequencer.",
               waiters_.size());
  requests_.Describe(now, report);
  logs_->Describe(now, report);
  for (const topology::Placement& home : ring_.topology().placements) {
    const crdt::PartitionKey key{home.id, ring_.topology().PartitionOfHome(home.id)};
    const std::string why = home.IsHome() && Leads(now, key) ? HindranceOf(now.monotonic, key) : "";
    if (!why.empty()) report.Problem("home " + home.name, why);
  }
}

local::Shortage HomeService::ShortageOf(crdt::PartitionKey partition) const {
  const local::Shortage own{host_.options.Room(), {ring_.self().number}};
  const topology::PreferenceList* const list = ring_.ListOf(partition);
  if (list == nullptr) return own;
  return std::ranges::max(own, local::ShortageOfQuorum(*list, host_.liveness), {},
                          &local::Shortage::room);
}

Fitness HomeService::FitnessOf(crdt::PartitionKey partition) const {
  Health health = host_.liveness.HealthOf({ring_.self().number});
  health.room = ShortageOf(partition).room;
  health.is_unfilled = host_.coordinator.IsIncomplete(partition);
  return health.fitness();
}

std::string HomeService::HindranceOf(Instant now, crdt::PartitionKey partition) const {
  const std::string& name = ring_.topology().FindPlacement(partition.placement)->name;
  std::string why =
      WhyHomeHasNoRoom(now, ring_, ShortageOf(partition), logs_->FindMember(partition.placement));
  if (host_.liveness.HealthOf({ring_.self().number}).is_disk_hung)
    why = "the disk of " + ring_.topology().NameOf(ring_.self()) + " hangs";
  if (!why.empty()) return "home " + name + " fails commands: " + why;
  for (const NamespaceId id : ClosedIn(partition.placement))
    why.append(why.empty() ? "" : ", ").append(ring_.topology().FindNamespace(id)->name);
  if (why.empty()) return {};
  return "home " + name + " keeps " + why + std::string(api::kClosedUntil) + "BACKUP --home " +
         name + "` has ended; `meridian home give-up " + name + "` goes on without those keys";
}

// The first sweep takes a moment, in which a check must not find an awaited database open.
std::set<NamespaceId> HomeService::ClosedIn(PlacementId home) const {
  const topology::Topology& topology = ring_.topology();
  const types::HomeLayout layout(topology.PartitionOfHome(home), topology.partition_bits);
  const auto is_closed = [&](NamespaceId id) {
    host_.turn.prefetches().AllowBlocking();
    const auto read = [&](const Bytes& name) -> std::optional<Bytes> {
      const crdt::RowKey key{home, id, name, {}};
      const crdt::Row row = host_.coordinator.replica().Read(key, key.token());
      const std::optional<ByteView> value = types::ShownValueIn(crdt::Policy::kLww, row, 0);
      return value ? std::optional(Bytes(*value)) : std::nullopt;
    };
    const std::optional<Bytes> control = read(layout.ControlRow());
    return control ? *control == kControlOfARestore
                   : awaited_.Has(id) && !read(layout.RestoreRow());
  };
  const std::vector<NamespaceId> suspects = awaited_.ClosedInANewLog();
  std::set<NamespaceId> closed;
  for (const topology::Namespace& space : topology.namespaces) {
    if (space.placement != home) continue;
    const bool is_unswept =
        !swept_.contains(space.id) && std::ranges::count(suspects, space.id) != 0;
    if (closed_.contains(space.id) || (is_unswept && is_closed(space.id))) closed.insert(space.id);
  }
  return closed;
}

bool HomeService::Leads(Moment now, crdt::PartitionKey partition) const {
  const topology::PreferenceList* const list = ring_.ListOf(partition);
  return !is_leaving_ && list != nullptr && host_.coordinator.IsReady() &&
         !host_.coordinator.IsIncomplete(partition) &&
         host_.forwarder.IsSequencer(now, *list, {}) && !logs_->IsStandby(partition.placement);
}

}  // namespace meridian::node
