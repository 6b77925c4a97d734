#include "node/client_service.h"

#include <algorithm>

#include "api/perhaps_done.h"
#include "api/region_rules.h"
#include "api/request_rules.h"
#include "api/starting.h"
#include "api/write_stall.h"
#include "base/check.h"
#include "base/overloaded.h"
#include "local/hints/stand_ins.h"
#include "local/replica/slot_changes.h"
#include "node/eviction/evictor.h"
#include "node/requests/emptied_keys.h"
#include "node/requests/key_routes.h"

namespace meridian::node {
namespace {

constexpr int kRoundsOfATurn = 16;
constexpr Duration kLookAgain = std::chrono::milliseconds(50);

Instant BeginByOf(const api::KeyCommand& command) {
  const std::uint64_t begin_by_us = api::OnKeyOf(command).options.begin_by_us;
  return begin_by_us == 0 ? kNever : PeerClock::Heard(begin_by_us);
}

}  // namespace

ClientService::ClientService(const RingNodeOptions& options, const topology::Ring& ring, Turn& turn,
                             local::Coordinator& coordinator, local::Ordering& ordering,
                             const local::Liveness& liveness, const local::ChangeJournal& journal,
                             const RegionLoading& loading, const local::DiskCheck& disk_check,
                             const Signer& signer, Log& log)
    : options_(options),
      ring_(ring),
      turn_(turn),
      coordinator_(coordinator),
      ordering_(ordering),
      liveness_(liveness),
      loading_(loading),
      signer_(signer),
      forwarder_(ring, turn, liveness,
                 [this, &disk_check](Moment now, NodeId sequencer, crdt::PartitionKey partition,
                                     std::uint16_t slot) {
                   const bool counts = loading_.Knows(partition) && !disk_check.Awaits(sequencer);
                   return counts ? ordering_.ReportOn(now, partition, slot) : std::nullopt;
                 }),
      homes_(
          {options, ring, turn, log, coordinator, ordering, liveness, loading, forwarder_, tickets_,
           tracker_,
           [this](Moment now, const HomeOrigin& origin, api::KeyCommand command) {
             Admit(now, Open(origin, std::move(command)), std::nullopt);
           },
           [this](std::uint64_t id, api::ClientAnswer answer) { Finish(id, std::move(answer)); }}),
      evictor_(std::make_unique<Evictor>(
          options.eviction, coordinator.replica(), ordering, tickets_,
          [this](Moment now, crdt::PartitionKey key) {
            return !leaving_ && !loading_.IsLoading() && IsSequencerOf(now, key);
          })),
      paged_(ring, coordinator, signer, tickets_, options.summaries),
      lister_(ring, coordinator, signer, tickets_),
      changes_(ring, turn, coordinator, liveness, journal, tickets_),
      batches_(options.batch_answers_bytes_max),
      sessions_(ring) {}

ClientService::~ClientService() = default;

ClientService::Waiting& ClientService::Open(const Origin& origin, api::KeyCommand&& command) {
  const std::uint64_t id = tickets_.Next();
  return requests_.Add(id, id, origin, std::move(command));
}

void ClientService::Reject(const Waiting& waiting, const api::ClientAnswer& refusal) {
  AnswerTo(waiting.origin, api::EncodeAnswer(refusal));
  requests_.Erase(waiting.id);
}

bool ClientService::RejectIfLate(Moment now, Waiting& waiting) {
  waiting.begin_by = BeginByOf(waiting.request.command);
  if (now.monotonic <= waiting.begin_by) return false;
  Reject(waiting, Refused(api::Status::kUnavailable,
                          "the request reached this node after its sender had switched to "
                          "another; nothing was done"));
  return true;
}

bool ClientService::ResolveAgain(Waiting& waiting, api::KeyCommand&& command) {
  waiting.request = KeyRequest{std::move(command)};
  std::optional<api::ClientAnswer> refusal = Resolve(ring_, signer_, waiting.request);
  if (refusal) Finish(waiting.id, *std::move(refusal));
  return !refusal;
}

void ClientService::Renumber(Waiting& waiting) {
  const std::uint64_t id = tickets_.Next();
  requests_.Rename(std::exchange(waiting.id, id), id);
}

std::uint64_t ClientService::evicted_keys() const {
  return evictor_->evicted_keys();
}

std::uint64_t ClientService::expired_keys() const {
  return coordinator_.replica().keys().expired_keys() + homes_.expired_keys();
}

void ClientService::HeardGateway(Moment now, ProcessId gateway) {
  homes_.requests().Heard(now, gateway);
  evictor_->Heard(now, gateway);
}

void ClientService::OnKeysUsed(Moment now, const local::KeysUsed& used) {
  evictor_->OnKeysUsed(now, used);
}

bool ClientService::IsSequencerOf(Moment now, crdt::PartitionKey partition) const {
  const topology::PreferenceList* const list = ring_.ListOf(partition);
  return list != nullptr && forwarder_.IsSequencer(now, *list, {});
}

void ClientService::Serve(Moment now, RequestTag tag, api::KeyCommand&& command,
                          std::shared_ptr<api::Exchange> exchange) {
  if (heard_writes_.has_homes()) RequireHeardEntries(command);
  if (homes_.Serve(now, tag, command)) return;
  Waiting& waiting = Open(tag, std::move(command));
  waiting.exchange = std::move(exchange);
  if (!RejectIfLate(now, waiting)) Admit(now, waiting, std::nullopt);
}

void ClientService::ServeSteps(Moment now, RequestTag tag,
                               const std::shared_ptr<api::Exchange>& whole) {
  const std::uint64_t group = groups_.Begin(tag, whole);
  forwarder_.BeginGathering();
  api::AcceptedStep accepted;
  for (const api::Step& step : whole->steps) {
    const std::uint64_t id = tickets_.Next();
    Waiting& waiting = requests_.Add(id, id, GroupPart{group, &step}, *step.command);
    if (!RejectIfLate(now, waiting)) Admit(now, waiting, std::nullopt, &accepted);
  }
  forwarder_.EndGathering(now, tickets_);
  EndForwarded(now);
}

void ClientService::ServeMany(Moment now, RequestTag tag, api::ManyKeysCommand command) {
  std::visit(Overloaded{
                 [&](api::ListKeys& list) { ListKeys(now, tag, std::move(list)); },
                 [&](const api::CountKeys& count) {
                   counter_.Start(now, tag, count,
                                  [this](const auto& space) { return WhyNotListing(space); });
                 },
                 [&](api::Batch& batch) { RunBatch(now, tag, std::move(batch)); },
                 [&](const api::ReadChanges& read) {
                   const auto refusal = WhyNotListing(read.space);
                   refusal ? AnswerTo(tag, api::EncodeAnswer(*refusal))
                           : changes_.Start(now, tag, read);
                 },
             },
             command);
}

std::optional<api::ClientAnswer> ClientService::WhyNotListing(const std::string& space) const {
  if (auto refusal = WhyNotServing()) return refusal;
  if (auto refusal = api::SpaceObjection(ring_, space)) return refusal;
  if (!coordinator_.IsReady()) return api::StartingRefusal();
  const topology::Namespace& found = *ring_.topology().FindNamespace(space);
  if (auto refusal = api::RegionObjection(ring_, found, {.reads = true})) return refusal;
  return loading_.ObjectionToListing(found.placement);
}

void ClientService::ReadChanged(Moment now, ChangeFeed::Ended ended) {
  const auto* const page = std::get_if<api::ChangePage>(&ended.page);
  if (page == nullptr)
    return AnswerTo(ended.tag, api::EncodeAnswer(std::get<api::ClientAnswer>(ended.page)));
  BatchPlace at{tickets_.Next(), 0};
  ChangeFeed::Reads reads = changes_.ReadsOf(ended.space, *page);
  batches_.Begin(at.batch, ended.tag, 1 + reads.commands.size(), reads.revise);
  AnswerTo(at, Encode(*page), turn_.Barrier());
  for (api::KeyCommand& read : reads.commands) {
    // A feed tells of all that its namespace stores, or it would miss the keys that move there.
    if (!ring_.routing().databases().empty())
      api::OnKeyOf(read).options.move_term = ring_.topology().epoch.value;
    batches_.Queue({at.batch, ++at.place, std::move(read), now.monotonic});
  }
}

void ClientService::ListKeys(Moment now, RequestTag tag, api::ListKeys command) {
  std::optional<api::ClientAnswer> refusal = WhyNotListing(command.space);
  if (!refusal) refusal = api::PageObjection(command.limit);
  if (!refusal && !KeyLister::IsPlace(command.after)) {
    refusal = Refused(api::Status::kBadRequest, "invalid cursor for a key listing");
  }
  if (refusal) return AnswerTo(tag, api::EncodeAnswer(*refusal));
  api::RequestOptions options;
  options.timeout_ms = command.timeout_ms;
  const Instant deadline = now.monotonic + TimeoutOf(options);
  Waiting& waiting = Open(tag, {});
  waiting.deadline = deadline;
  lister_.Start(now, waiting.id, std::move(command), deadline);
}

void ClientService::RunBatch(Moment now, RequestTag tag, api::Batch batch) {
  if (batch.commands.empty()) return AnswerTo(tag, api::EncodeAnswer({}));
  const std::uint64_t id = tickets_.Next();
  batches_.Begin(id, tag, batch.commands.size());
  for (std::size_t i = 0; i < batch.commands.size(); ++i) {
    const BatchPlace place{id, i};
    Result<api::Command> command = api::DecodeCommand(batch.commands[i]);
    auto* const on_key = command ? std::get_if<api::KeyCommand>(&*command) : nullptr;
    if (on_key == nullptr) {
      RefuseTo(place, api::Status::kBadRequest, "the request is neither a read nor a write");
      continue;
    }
    const auto refusal = api::EmptyKeyObjection(api::OnKeyOf(*on_key).key);
    refusal ? AnswerTo(place, api::EncodeAnswer(*refusal))
            : batches_.Queue({id, i, std::move(*on_key), now.monotonic});
  }
  BeginBatched(now);
}

void ClientService::BeginBatched(Moment now) {
  while (std::optional<Batches::Next> next = batches_.TakeNext()) {
    const BatchPlace place{next->batch, next->place};
    Waiting& waiting = Open(place, std::move(next->command));
    api::RequestOptions& options = api::OnKeyOf(waiting.request.command).options;
    const auto left_ms = Milliseconds(TimeoutOf(options) - (now.monotonic - next->queued_at));
    if (RejectIfLate(now, waiting)) continue;
    if (left_ms <= 0) {
      Reject(waiting,
             Refused(api::Status::kTimeout, "the reads before it took all the time; not begun"));
    } else {
      options.timeout_ms = static_cast<std::uint32_t>(left_ms);
      Admit(now, waiting, std::nullopt);
    }
  }
}

std::optional<api::ClientAnswer> ClientService::WhyNotServing() const {
  if (leaving_) return Refused(api::Status::kUnavailable, "shutting down; ask another node");
  // While a change fills, who is to leave serves on. A shard that has left its node forwards.
  const bool has_left = !ring_.HasOwnNode() && ring_.stage() != topology::Stage::kStaging;
  if (ring_.IsKnown() && !has_left) return std::nullopt;
  return Refused(api::Status::kUnavailable, "this node is not part of the ring; ask another");
}

// A node that shuts down still finishes the requests of its own clients to homes.
std::optional<api::ClientAnswer> ClientService::ObjectionTo(const Origin& origin,
                                                            const api::KeyCommand& command) const {
  const auto* const home = std::get_if<HomeOrigin>(&origin);
  const bool finishes = leaving_ && home != nullptr && homes_.IsOfOwnClient(*home);
  if (auto refusal = finishes ? std::nullopt : WhyNotServing()) return refusal;
  const bool is_of_client = home == nullptr && !std::holds_alternative<Peer>(origin);
  if (is_of_client && api::HasHomeTicket(command)) {
    return api::OnlyForRedis(api::OnKeyOf(command).space);
  }
  if (auto refusal = api::BudgetObjection(api::LimitsIn(ring_, options_.memory_bytes), command))
    return api::SizeObjection(ring_.topology().limits, command).value_or(*std::move(refusal));
  return loading_.ObjectionTo(command);
}

void ClientService::Admit(Moment now, Waiting& waiting, std::optional<Duration> left,
                          api::AcceptedStep* accepted) {
  KeyRequest& request = waiting.request;
  if (const auto refusal = ObjectionTo(waiting.origin, request.command))
    return Reject(waiting, *refusal);
  if (!ring_.Supports(Capability::kCommutingUpdates))
    api::OnKeyOf(request.command).options.keeps_halves_apart = false;
  if (const auto refusal = Resolve(ring_, signer_, request, accepted))
    return Reject(waiting, *refusal);
  if (api::HasHomeTicket(request.command)) return Assign(now, waiting, left);
  if (!left) {
    const auto refusal =
        ObjectionToLeftNamespace(ring_, request.row.space, request.row.key, request.options());
    if (refusal) return Reject(waiting, *refusal);
  }
  const bool is_nearest = api::IsNearestRead(request.command);
  if (is_nearest || api::CanChangeData(request.command)) {
    waiting.noted =
        own_writes_.Begin(request.partition, local::SlotOfToken(request.token), !is_nearest,
                          api::WriteIn<api::Transact>(request.command) != nullptr);
    if (is_nearest && TakeNearest(now, waiting, left)) return;
  }
  Assign(now, waiting, left);
}

void ClientService::Assign(Moment now, Waiting& waiting, std::optional<Duration> left) {
  const KeyRequest& request = waiting.request;
  const topology::PreferenceList& list = *request.list;
  const bool is_filling = coordinator_.IsIncomplete(request.partition);
  const bool is_sequenced = IsOrdered(request.command);
  const auto* const sender = std::get_if<Peer>(&waiting.origin);
  const Route route{{sender == nullptr ? 0 : sender->process.number}, is_filling};
  const bool is_anothers = is_sequenced ? !forwarder_.IsSequencer(now, list, route)
                                        : !left && forwarder_.HasFitterPrimary(request);
  const bool is_filled_primary = list.IsPrimary(Self()) && !is_filling;
  const bool may_run = is_filled_primary && !is_anothers;
  const bool is_listed = std::ranges::find(list.nodes, Self()) != list.nodes.end();
  // Until then ids repeat those of an earlier start, so nothing may be forwarded.
  if ((!may_run || is_sequenced) && !coordinator_.IsReady()) {
    if (sender == nullptr) return Reject(waiting, api::StartingRefusal());
    return Reject(
        waiting, Refused(api::Status::kUnavailable, "a replica of the key is starting; try again"));
  }
  // Who forwards to a fallback believes that no primary can be had.
  if (!is_filled_primary && left && (is_filling || !request.options().sloppy || !is_listed)) {
    return Reject(waiting,
                  Refused(api::Status::kUnavailable,
                          is_filling ? "the replicas of the key are bootstrapping; try again"
                                     : "forwarded to a node that does not hold it"));
  }
  const bool runs = may_run || (left && !is_anothers);
  waiting.may_move_on = runs && is_sequenced && !left;
  if (runs && !request.options().session.empty()) {
    if (const auto refusal = OpenSessionOf(now, waiting)) return Reject(waiting, *refusal);
  }
  const Duration timeout = std::min(TimeoutOf(request.command), left.value_or(Duration::max()));
  waiting.deadline = now.monotonic + timeout;
  waiting.shown = ShownTo(request.command);
  if (waiting.view == 0 && !api::HasHomeTicket(request.command)) waiting.view = ring_.view();
  runs ? Run(now, waiting) : Forward(now, waiting, route);
}

// Nobody may begin when the client has turned elsewhere.
void ClientService::Forward(Moment now, Waiting& waiting, Route route) {
  const Duration open = std::min(waiting.deadline, waiting.begin_by) - now.monotonic;
  route.attempt = waiting.terms.attempt;
  forwarder_.Start(now, waiting.id, std::move(waiting.request), open, route);
  EndForwarded(now);
}

void ClientService::Run(Moment now, Waiting& waiting) {
  const std::uint64_t id = waiting.id;
  KeyRequest& request = waiting.request;
  // A step is judged with each key that it opens.
  if (api::WriteIn<api::Transact>(request.command) == nullptr) {
    auto refusal = ObjectionToRoute(ring_, request.row.space, request.row.key, request.options(),
                                    api::CanChangeData(request.command));
    if (refusal) return Finish(id, *std::move(refusal));
  }
  request.shortage = ShortageFor(request, {options_.Room(), Self()}, liveness_);
  if (auto refusal = RoomObjection(ring_, request.shortage, request.command))
    return Finish(id, *std::move(refusal));
  if (api::CanChangeData(request.command) && FollowStall(now)) {
    return Finish(id, api::StallRefusal(ring_.topology().NameOf(ring_.self()),
                                        now.monotonic - stalled_since_));
  }
  if (request.options().level == api::Level::kGlobalQuorum && api::IsWrite(request.command)) {
    const bool builds_on_others = api::WriteIn<api::Clear>(request.command) != nullptr ||
                                  api::WriteIn<api::Transact>(request.command) != nullptr;
    waiting.global = std::make_unique<GlobalWrite>(request.partition, builds_on_others);
  }
  if (std::get_if<HomeSweep>(std::get_if<HomeOrigin>(&waiting.origin)) == nullptr)
    CountUse(now, request);
  if (MayEmptyItsKey(ring_, request)) waiting.removed = std::make_unique<crdt::RowKey>(request.row);
  if (RowRequests::Suits(request.command)) {
    rows_.Start(now, id, std::move(request), {waiting.begin_by, waiting.deadline, waiting.lacks});
    RunHandedOn(now);
  } else if (IsOrdered(request.command) && waiting.lacks.empty()) {
    RunOrdered(now, waiting);
  } else if (api::WriteIn<api::WriteIf>(request.command) == nullptr) {
    RunPaged(now, waiting);
  } else {
    Finish(id, NotYet(now, waiting));
  }
}

void ClientService::CountUse(Moment now, const KeyRequest& request) {
  hot_keys_.Count(now.monotonic,
                  api::CanChangeData(request.command) ? HotKeys::Use::kWrite : HotKeys::Use::kRead,
                  request.row);
  evictor_->OnRequest(now, request);
}

bool ClientService::FollowStall(Moment now) {
  stalled_since_ = options_.IsStalled() ? std::min(stalled_since_, now.monotonic) : kNever;
  return stalled_since_ != kNever;
}

void ClientService::RunHandedOn(Moment now) {
  for (RowRequests::HandedOn& one : rows_.TakeHandedOn()) {
    Waiting& waiting = requests_.At(one.id);
    const auto read = [&](KeyRequest& get) {
      waiting.request = std::move(get);
      RunPaged(now, waiting);
    };
    const auto write = [&](api::KeyCommand& command) {
      if (!ResolveAgain(waiting, std::move(command))) return;
      Renumber(waiting);
      Assign(now, waiting, std::nullopt);
    };
    std::visit(
        Overloaded{
            read,
            write,
            [&](api::ClientAnswer& refusal) { Finish(one.id, std::move(refusal)); },
        },
        one.next);
  }
}

void ClientService::RunPaged(Moment now, Waiting& waiting) {
  KeyRequest& request = waiting.request;
  const auto* const write = std::get_if<api::WriteCommand>(&request.command);
  const auto* const increment = write == nullptr ? nullptr : std::get_if<api::Increment>(write);
  const bool shows_nothing = increment != nullptr && !increment->returns_value;
  if (!waiting.lacks.empty() && !shows_nothing) {
    too_early_.push_back(waiting.id);
    look_again_ = std::min(look_again_, now.monotonic + kLookAgain);
    return;
  }
  if (IsOrdered(request.command)) return RunOrdered(now, waiting);
  paged_.Start(now, waiting.id, std::move(request), waiting.deadline);
  EndPaged(now);
}

void ClientService::LookAgain(Moment now) {
  if (now.monotonic < look_again_) return;
  look_again_ = kNever;
  for (const std::uint64_t id : std::exchange(too_early_, {})) {
    Waiting& waiting = requests_.At(id);
    KeyRequest& request = waiting.request;
    // The ring may be another one by now, and lists of the one before are gone.
    if (!coordinator_.MayRun(request.row)) {
      Finish(id, Refused(api::Status::kUnavailable, "the ring has changed; try again"));
      continue;
    }
    request.list = ring_.ListOf(request.partition);
    waiting.lacks = sessions_.MissingFrom(now, *waiting.session, request.partition.placement);
    if (!waiting.lacks.empty() && now.monotonic >= waiting.deadline) {
      Finish(id, NotYet(now, waiting));
    } else {
      RunPaged(now, waiting);
    }
  }
}

api::ClientAnswer ClientService::NotYet(Moment now, const Waiting& waiting) const {
  return Refused(api::Status::kNotYet,
                 "this region may still lack what the session has seen in " +
                     sessions_.LagText(now, *waiting.session, waiting.lacks) +
                     "; try again, or omit the session to read possibly stale data");
}

std::optional<api::ClientAnswer> ClientService::OpenSessionOf(Moment now, Waiting& waiting) {
  KeyRequest& request = waiting.request;
  api::RequestOptions& options = api::OnKeyOf(request.command).options;
  if (options.session.empty()) return std::nullopt;
  waiting.session.emplace();
  if (options.session != api::kNewSession) {
    Result<SessionToken> token = OpenSession(options.session, signer_);
    if (!token) return Refused(api::Status::kBadRequest, token.error().message);
    waiting.session = std::move(*token);
  }
  // Quorums of primaries meet in one of them; with those of stand-ins they may not.
  options.sloppy = false;
  const std::size_t quorum = request.list->primaries / 2 + 1;
  if (api::ReplicasAsked(options, request.list->primaries) < quorum) {
    options.level = api::Level::kLocalQuorum;
    options.replicas = 0;
  }
  waiting.lacks = sessions_.MissingFrom(now, *waiting.session, request.partition.placement);
  return std::nullopt;
}

void ClientService::RunOrdered(Moment now, Waiting& waiting) {
  waiting.terms.waits_for_copies = waiting.global != nullptr;
  auto refusal = ordered_.Start(now, waiting.id, waiting.request, waiting.begin_by,
                                waiting.deadline, std::move(waiting.terms));
  if (refusal) Finish(waiting.id, *std::move(refusal));
}

// For primaries that are down or silent.
void ClientService::StandIn(Moment now, Waiting& waiting, api::KeyCommand&& command) {
  // A node that has stood still may read a primary's refusal after its client has gone on.
  if (now.monotonic > std::min(waiting.begin_by, waiting.deadline)) {
    return Finish(waiting.id,
                  Refused(api::Status::kTimeout, "no replica of the key took it in time"));
  }
  if (!ResolveAgain(waiting, std::move(command))) return;
  auto refusal = OpenSessionOf(now, waiting);
  refusal ? Finish(waiting.id, *std::move(refusal)) : Run(now, waiting);
}

void ClientService::Retry(Moment now, Waiting& waiting, Forwarder::Ended& ended) {
  Renumber(waiting);
  waiting.may_have_acted = true;
  waiting.terms.attempt = ended.retry;
  waiting.may_move_on = true;
  if (ResolveAgain(waiting, std::move(ended.command)))
    Forward(now, waiting, {.pauses = ended.pauses});
}

void ClientService::EndForwarded(Moment now) {
  for (Forwarder::Ended& ended : forwarder_.TakeEnded()) {
    Waiting& waiting = requests_.At(ended.id);
    if (ended.answer) {
      if (waiting.noted && !std::holds_alternative<Peer>(waiting.origin) &&
          !api::HasFailed(api::StatusIn(*ended.answer))) {
        own_writes_.OnAnswered(*waiting.noted, std::exchange(ended.needs.dots, std::nullopt));
      }
      AnswerTo(waiting.origin, std::move(*ended.answer), {}, std::move(ended.needs));
      requests_.Erase(ended.id);
    } else if (ended.retry) {
      Retry(now, waiting, ended);
    } else {
      waiting.may_have_acted = ended.may_have_acted;
      StandIn(now, waiting, std::move(ended.command));
    }
  }
}

bool ClientService::HasRequestBefore(std::uint64_t view) const {
  const auto is_earlier = [view](const Waiting& one) { return one.view != 0 && one.view < view; };
  return homes_.requests().AwaitsLeftNamespace() || requests_.AnyOf(is_earlier);
}

void ClientService::FollowView(Moment now) {
  if (tracker_.FollowView()) homes_.RecallWaiters(now.monotonic);
  counter_.FollowView(now);
  homes_.FollowView();
  evictor_->FollowView();
  own_writes_.FollowView();
  forwarder_.FollowView(now);
  EndForwarded(now);
}

void ClientService::Tick(Moment now) {
  if (liveness_.HealthOf(Self()).is_disk_slow)
    ordering_.GiveUpParked([&](crdt::PartitionKey key) { return !IsSequencerOf(now, key); });
  FollowStall(now);
  LookAgain(now);
  changes_.Tick(now);
  majorities_.Tick(now);
  counter_.Tick(now);
  homes_.Tick(now);
  evictor_->Tick(now);
  groups_.Tick(now.monotonic);
  nearest_.Tick(now.monotonic);
  forwarder_.Tick(now);
  EndForwarded(now);
}

Instant ClientService::NextDeadline() const {
  if (!is_settled_) return Instant{};
  return std::min({forwarder_.NextDeadline(), look_again_, changes_.NextDeadline(),
                   majorities_.NextDeadline(), counter_.NextDeadline(), homes_.NextDeadline(),
                   evictor_->NextDeadline(), groups_.NextDeadline(), nearest_.NextDeadline()});
}

Duration ClientService::TimeoutOf(const api::RequestOptions& options) const {
  if (options.timeout_ms == 0) {
    return options.session.empty() ? options_.timeout_default : options_.session_timeout_default;
  }
  return std::min<Duration>(std::chrono::milliseconds(options.timeout_ms), options_.timeout_max);
}

// A large request gets more time, unless its client has chosen how long to wait.
Duration ClientService::TimeoutOf(const api::KeyCommand& command) const {
  const api::RequestOptions& options = api::OnKeyOf(command).options;
  const bool is_chosen = options.timeout_ms != 0 && api::WriteIn<api::Transact>(command) == nullptr;
  return TimeoutOf(options) + (is_chosen ? Duration{} : ExtraTimeFor(api::CarriedBytesOf(command)));
}

// What is read from this node's own disk alone is there at once, and may lead to more of the same:
// a turn does some of it, and the next one goes on.
void ClientService::Settle(Moment now) {
  for (EndedRequest& ended : majorities_.TakeEnded()) {
    Finish(ended.id, std::move(ended.answer), ended.after);
  }
  ResumeNearest(now);
  homes_.BeginSteps(now);
  ordering_.Advance(now);
  ordering_.VisitOutcomes([&](local::BatchOutcome& outcome) { EndOrdered(now, outcome); });
  homes_.EndTurn(now);
  is_settled_ = false;
  for (int round = 0; round < kRoundsOfATurn && !is_settled_; ++round) {
    for (ChangeFeed::Ended& ended : changes_.TakeEnded()) ReadChanged(now, std::move(ended));
    BeginBatched(now);
    paged_.ReadSums(now);
    std::vector<local::Outcome> outcomes = coordinator_.TakeOutcomes(now);
    std::vector<local::RangeOutcome> ranges = coordinator_.TakeRanges();
    is_settled_ = outcomes.empty() && ranges.empty();
    SettleOnce(now, std::move(outcomes), std::move(ranges));
    is_settled_ &= !batches_.MayHaveNext();
  }
  groups_.EndTurn();
  nearest_.EndTurn();
}

void ClientService::EndOrdered(Moment now, local::BatchOutcome& outcome) {
  if (homes_.EndStep(now, outcome) || evictor_->OnOutcome(now, outcome)) return;
  const std::uint64_t id = outcome.ticket.value;
  Waiting& waiting = requests_.At(id);
  ordered_.End(outcome);
  api::ClientAnswer& answer = outcome.result;
  if (std::exchange(waiting.may_move_on, false) &&
      outcome.status == local::BatchStatus::kNotReady && !outcome.maybe && !WhyNotServing()) {
    waiting.request = KeyRequest{CommandOf(std::move(waiting.request))};
    if (!Resolve(ring_, signer_, waiting.request))
      return Forward(now, waiting, {.skips_self = true});
  }
  if (outcome.effects) return homes_.OnDecided(now, id, std::move(answer), outcome.effects);
  if (outcome.only_reads) waiting.global.reset();
  if (waiting.global) {
    for (const crdt::Dot& dot : outcome.dots) NoteWritten(id, dot);
  }
  End(now, id, std::move(answer), {}, nullptr);
}

void ClientService::SettleOnce(Moment now, std::vector<local::Outcome> outcomes,
                               std::vector<local::RangeOutcome> ranges) {
  for (local::Outcome& outcome : outcomes) {
    if (const std::uint64_t id = outcome.ticket.value; requests_.Find(id) != nullptr) {
      if (rows_.Complete(now, outcome)) EndOutcome(now, id, outcome);
    } else if (rows_.IsReadBeforeWrite(outcome)) {
      const std::optional<std::uint64_t> failed = rows_.WriteAfterRead(now, std::move(outcome));
      if (failed) Finish(*failed, NotYet(now, requests_.At(*failed)));
    } else {
      paged_.OnWritten(now, outcome);
    }
  }
  RunHandedOn(now);
  for (local::RangeOutcome& range : ranges) {
    if (lister_.OnRange(now, range) || changes_.OnRange(now, range)) continue;
    paged_.OnRange(now, std::move(range));
  }
  EndPaged(now);
}

void ClientService::EndOutcome(Moment now, std::uint64_t id, const local::Outcome& outcome) {
  const Waiting& waiting = requests_.At(id);
  if (waiting.global) NoteWritten(id, outcome.dot);
  const bool only_elsewhere = outcome.status == local::OutcomeStatus::kTimedOut &&
                              outcome.reached >= outcome.needed && !outcome.missing.empty();
  End(now, id,
      only_elsewhere && !waiting.lacks.empty()
          ? NotYet(now, waiting)
          : AnswerOf(now.wall, outcome, waiting.shown, ring_.topology(), signer_),
      outcome.after, &outcome.row);
}

void ClientService::EndPaged(Moment now) {
  for (EndedRequest& ended : paged_.TakeEnded()) {
    NoteWritten(ended.id, ended.dot);
    End(now, ended.id, std::move(ended.answer), ended.after, nullptr);
  }
  for (EndedRequest& ended : lister_.TakeEnded()) {
    End(now, ended.id, std::move(ended.answer), ended.after, nullptr);
  }
}

// Primaries that were silent before this node stood in may have written it.
void ClientService::End(Moment now, std::uint64_t id, api::ClientAnswer&& answer, BatchId after,
                        const crdt::Row* shown) {
  const Waiting& waiting = requests_.At(id);
  if (waiting.removed && RemoveTtlIfEmptied(now, id, answer, after)) return;
  const bool writes = Writes(waiting.shown);
  answer.maybe |= writes && waiting.may_have_acted && answer.status != api::Status::kOk;
  const bool is_done = answer.status <= api::Status::kNotFound || answer.maybe;
  if (waiting.session && is_done) {
    answer.session = SealSession(sessions_.After(now, *waiting.session, shown), signer_);
  }
  if (waiting.global && !api::HasFailed(answer.status)) {
    return AwaitMajority(now, id, std::move(answer), after);
  }
  Finish(id, std::move(answer), after);
}

// The entry is gone in any case, so its client must get that answer in time.
bool ClientService::RemoveTtlIfEmptied(Moment now, std::uint64_t id, api::ClientAnswer& answer,
                                       BatchId after) {
  Waiting& waiting = requests_.At(id);
  const std::unique_ptr<crdt::RowKey> entry = std::move(waiting.removed);
  const Duration left = std::min(waiting.deadline, waiting.begin_by) - now.monotonic;
  if (answer.status != api::Status::kOk || left <= Duration{} || !coordinator_.MayRun(*entry))
    return false;
  std::optional<KeyRequest> removal = RemovalOfTtl(now, coordinator_.replica(), *entry);
  if (!removal) return false;
  paged_.StartAfter(now, {id, std::move(answer), after}, *std::move(removal),
                    now.monotonic + left / 2);
  return true;
}

void ClientService::NoteWritten(std::uint64_t id, const crdt::Dot& dot) {
  const Waiting& waiting = requests_.At(id);
  if (waiting.global && dot != crdt::Dot{}) waiting.global->dots.Add(dot);
}

// A write that found its work done relies on earlier writes of this region. It waits for all of
// them in its partition.
void ClientService::AwaitMajority(Moment now, std::uint64_t id, api::ClientAnswer answer,
                                  BatchId after) {
  const Waiting& waiting = requests_.At(id);
  GlobalWrite& write = *waiting.global;
  if (!ring_.LeavesRegion(write.partition.placement)) return Finish(id, std::move(answer), after);
  if (write.builds_on_others || write.dots.empty()) {
    const crdt::SeenVector* const seen = coordinator_.SeenOf(write.partition);
    if (seen == nullptr) {
      answer = Refused(api::Status::kUnavailable, "the ring has changed meanwhile");
      answer.maybe = true;
      return Finish(id, std::move(answer));
    }
    write.dots.Merge(
        seen->Only([&](Actor actor) { return actor.region() == ring_.self().region; }));
  }
  majorities_.Add(now, {id, std::move(answer), after}, write.partition, std::move(write.dots),
                  waiting.deadline);
}

void ClientService::Finish(std::uint64_t id, api::ClientAnswer&& answer, BatchId after) {
  Waiting& waiting = requests_.At(id);
  const bool was_forwarded = waiting.may_have_acted && Writes(waiting.shown);
  if (api::HasFailed(answer.status) && (answer.maybe || was_forwarded))
    api::MarkPerhapsDone(answer);
  local::NeededDots needs;
  if (waiting.noted && !api::HasFailed(answer.status)) needs = NoteSuccess(waiting);
  Tell(waiting, std::move(answer), after, std::move(needs));
  requests_.Erase(id);
}

// An answer is encoded only if it leaves the process.
void ClientService::Tell(Waiting& waiting, api::ClientAnswer&& answer, BatchId after,
                         local::NeededDots needs) {
  if (const auto* const part = std::get_if<GroupPart>(&waiting.origin)) {
    *part->step->answer = std::move(answer);
    groups_.EndPart(part->group, after);
  } else if (waiting.exchange) {
    waiting.exchange->answer = std::move(answer);
    turn_.Reply({std::get<RequestTag>(waiting.origin), {}, after, std::move(waiting.exchange)});
  } else {
    AnswerTo(waiting.origin, api::EncodeAnswer(answer), after, std::move(needs));
  }
}

void ClientService::RefuseTo(const Origin& origin, api::Status status, std::string why) {
  AnswerTo(origin, api::EncodeAnswer(api::Refused(status, std::move(why))));
}

void ClientService::AnswerTo(const Origin& origin, Bytes answer, BatchId after,
                             local::NeededDots needs) {
  std::visit(Overloaded{
                 [&](RequestTag tag) { turn_.Reply(tag, std::move(answer), after); },
                 [&](const Peer& peer) {
                   local::Forwarded forwarded{peer.id, std::move(answer), std::move(needs)};
                   peer.group == 0 ? turn_.Send(peer.process, Pack(forwarded), after)
                                   : groups_.Answer(peer.group, std::move(forwarded), after);
                 },
                 [&](const GroupPart& part) {
                   *part.step->body = std::move(answer);
                   groups_.EndPart(part.group, after);
                 },
                 [&](const BatchPlace& at) {
                   auto whole = batches_.Add(at.batch, at.place, std::move(answer), after);
                   if (whole) turn_.Reply(whole->tag, std::move(whole->answer), whole->after);
                 },
                 [&](const HomeOrigin& home) { homes_.Answer(home, std::move(answer)); },
             },
             origin);
}

void ClientService::Describe(Moment now, api::Report& report) const {
  report.Show({"requests_waiting"}, waiting());
  report.Gauge("requests_waiting", "Requests not answered yet.", waiting());
  report.Counter("nearest_reads_total", "Nearest reads of merged data that this copy has answered.",
                 nearest_.answered());
  report.Counter("nearest_reads_passed_on_total",
                 "Nearest reads of merged data that this node has passed on to a sequencer.",
                 nearest_passed_on_);
  homes_.Describe(now, report);
  majorities_.Describe(now, report);
  evictor_->Describe(report);
}

}  // namespace meridian::node
