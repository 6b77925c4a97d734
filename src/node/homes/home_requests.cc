#include "node/homes/home_requests.h"

#include <algorithm>

#include "api/home_program.h"
#include "api/perhaps_done.h"
#include "api/region_rules.h"
#include "api/request_rules.h"
#include "base/namespace_refusals.h"
#include "local/messages/home_messages.h"
#include "node/home_backups/backup_run.h"
#include "node/requests/key_routes.h"

namespace meridian::node {
namespace {

using std::chrono::milliseconds;

constexpr std::uint32_t kTryTimeoutMs = 3000 + api::kHomeHoldMs;
constexpr std::uint32_t kStandbyTimeoutMs = 1000;
constexpr Duration kFarSilence = std::chrono::seconds(1);
constexpr std::uint32_t kSilenceDoublingsMax = 2;
constexpr std::size_t kFarBytesPerMs = 1000;  // A large request is given time to travel.
constexpr Duration kPauseAfterFailure = milliseconds(20);
constexpr std::uint32_t kPauseDoublingsMax = 4;
constexpr std::uint32_t kFailuresOfAMiss = 3;
constexpr Duration kSettleWithin = milliseconds(10);
constexpr Duration kSettleAfterFailure = std::chrono::seconds(1);
// By then the home has put the pops back, so this only frees a lane that nobody has reported on.
constexpr Duration kOwedAtMost = std::chrono::seconds(70);
// A larger answer is not left in its receipt.
constexpr std::size_t kKeptAnswerBytesMax = 4096;

bool IsPassingFailure(api::Status status) {
  return status == api::Status::kUnavailable || status == api::Status::kTimeout ||
         status == api::Status::kOverloaded;
}

}  // namespace

void HomeRequests::Start(Actor actor) {
  last_number_ = std::max(last_number_, local::FirstIdOf(actor));
}

std::optional<api::ClientAnswer> HomeRequests::ObjectionTo(const topology::Namespace* space) const {
  const topology::Topology& topology = ring_.topology();
  const topology::Placement* const home = space == nullptr ? nullptr : topology.HomeOf(*space);
  if (home == nullptr) return Refused(api::Status::kBadRequest, std::string(kNoSuchHome));
  if (!ring_.HasOwnNode() && ring_.stage() != topology::Stage::kStaging) {
    return Refused(api::Status::kUnavailable, "this node is not part of the ring; ask another");
  }
  if (auto objection = api::RegionObjection(ring_, *space, {})) return objection;
  if (home->replicas.contains(ring_.self().region)) return std::nullopt;
  if (!topology.MayEnter(home->id, ring_.self().region)) return api::NotHeldHere(ring_, *space);
  for (const RegionId id : {ring_.self().region, home->home}) {
    const topology::Region& region = *topology.FindRegion(id);
    if (!region.gateways.empty()) continue;
    return Refused(api::Status::kBadRequest,
                   "the home of this database is in another region, and " + region.name +
                       " has no gateway; add one");
  }
  return std::nullopt;
}

std::optional<api::ClientAnswer> HomeRequests::ObjectionOfMove(const Request& request) const {
  if (request.clients.empty()) return std::nullopt;
  return ObjectionToLeftNamespace(ring_, request.space, request.step.key, request.step.options);
}

bool HomeRequests::AwaitsLeftNamespace() const {
  return std::ranges::any_of(requests_, [this](const auto& request) {
    return ObjectionOfMove(request.second).has_value();
  });
}

void HomeRequests::Begin(Moment now, RequestTag tag, api::Transact step) {
  const topology::Namespace* const space = ring_.topology().FindNamespace(step.space);
  if (const auto objection = ObjectionTo(space))
    return turn_.Reply(tag, api::EncodeAnswer(*objection));
  ++begun_;
  if (SharedWrites::MayShare(step)) return shared_.Add(space->id, {tag, std::move(step)});
  Add(now, {{tag}}, std::move(step), space->id);
}

void HomeRequests::SendShared(Moment now) {
  for (SharedWrites::Group& group : shared_.TakeDue(now.monotonic)) {
    joined_ += group.members.size() - 1;
    api::Transact step = JoinSteps(group.members);
    Add(now, std::move(group.members), std::move(step), group.space);
  }
}

void HomeRequests::Add(Moment now, std::vector<ClientStep> clients, api::Transact step,
                       NamespaceId space) {
  const std::uint32_t timeout_ms = step.options.timeout_ms;
  const Duration patience = timeout_ms == 0 ? kPatience : milliseconds(timeout_ms);
  const bool is_nearest = api::IsNearestRead(step);
  step.options = {.level = is_nearest ? api::Level::kOne : api::Level::kLocalQuorum,
                  .move_term = step.options.move_term};
  Bytes needs = is_nearest ? std::move(step.ticket.needs) : Bytes();
  step.ticket = {ring_.self(), 0, ++last_number_, start_, 0, step.room, std::move(needs)};
  const bool settles_lane = step.writes && lanes_[space].unsettled() != 0;
  if (step.writes) {
    HomeLanes& lanes = lanes_[space];
    step.ticket.lane = lanes.Take();
    step.ticket.delivered = lanes.delivered(step.ticket.lane);
  }
  Request request{std::move(clients), std::move(step), space, now.monotonic,
                  now.monotonic + patience};
  request.settles_lane = settles_lane;
  if (timeout_ms != 0) timers_.Arm(request.give_up_at, last_number_);
  Try(now, requests_.emplace(last_number_, std::move(request)).first);
}

void HomeRequests::Try(Moment now, RequestMap::iterator at) {
  auto& [id, request] = *at;
  const topology::Namespace* const space = ring_.topology().FindNamespace(request.space);
  if (auto objection = ObjectionTo(space)) {
    return Fail(now, at, *std::move(objection), request.tries != 0);
  }
  if (auto objection = request.tries == 0 ? ObjectionOfMove(request) : std::nullopt)
    return Fail(now, at, *std::move(objection), false);
  repeated_ += request.tries == 0 ? 0 : 1;
  request.step.space = space->name;
  request.try_at = kNever;
  const topology::Placement& home = *ring_.topology().HomeOf(*space);
  const bool tries_standby = request.tries == 0 && api::IsNearestRead(request.step) &&
                             home.HasLog() && home.replicas.contains(ring_.self().region);
  request.step.options.timeout_ms = tries_standby ? kStandbyTimeoutMs : kTryTimeoutMs;
  // Without the others, only a home that need not survive its region can be here.
  const bool tries_here =
      tries_standby ||
      (request.tries == 0 && home.survives == topology::Survives::kNode &&
       home.replicas.contains(ring_.self().region) && reach_.IsCutOffFrom(now.monotonic, home));
  if (!tries_here && RefuseIfCutOff(now, at, home)) return;
  const RegionId region = tries_here ? ring_.self().region : NextRegionOf(request, home);
  if (region == ring_.self().region) {
    local_tries_.push_back({id, request.step});
  } else {
    SendFar(now, at, space->placement, region);
  }
  ++request.tries;
}

// A request that was sent may yet get a certain answer. It ends early only in a database with
// prefixes, where it holds up the replies of other namespaces.
bool HomeRequests::RefuseIfCutOff(Moment now, RequestMap::iterator at,
                                  const topology::Placement& home) {
  const Request& request = at->second;
  const bool blocks = request.step.home_use == api::HomeUse::kBlocking;
  const bool was_sent = request.tries != request.redirects;
  if (request.clients.empty() || blocks) return false;
  if (was_sent && ring_.routing().Of(request.space) == nullptr) return false;
  if (!reach_.IsCutOffFrom(now.monotonic, home)) return false;
  const auto found = found_in_.find(home.id);
  const bool is_here = found != found_in_.end() && found->second == ring_.self().region;
  if (is_here && home.survives == topology::Survives::kNode) return false;
  const std::string why =
      ring_.region().name + " is cut off from the home of namespace '" + request.step.space + "'";
  unanswered_[request.space] = {now.monotonic, why};
  if (was_sent) {
    given_up_ += request.clients.size();
    Fail(now, at, Refused(api::Status::kUnavailable, why), true);
    return true;
  }
  for (const ClientStep& client : request.clients) {
    turn_.Reply(client.tag,
                api::EncodeAnswer(Refused(api::Status::kUnavailable, why + "; nothing was done")));
  }
  if (request.settles_lane) {
    lanes_[request.space].SettleBy(request.step.ticket.lane, now.monotonic + kSettleAfterFailure);
  } else if (request.step.writes) {
    lanes_[request.space].Free(request.step.ticket.lane);
  }
  End(at);
  return true;
}

// A standby in this region is asked first, because it says at once where the home is.
RegionId HomeRequests::NextRegionOf(Request& request, const topology::Placement& home) const {
  const auto found = found_in_.find(home.id);
  auto region = home.replicas.find(found != found_in_.end() ? found->second : ring_.self().region);
  if (region == home.replicas.end()) region = home.replicas.find(home.home);
  if (std::exchange(request.is_unanswered, true)) ++request.misses;
  if (std::exchange(request.believed, region->first) != region->first) request.misses = 0;
  for (std::size_t i = request.misses % home.replicas.size(); i != 0; --i) {
    if (++region == home.replicas.end()) region = home.replicas.begin();
  }
  return region->first;
}

// A failure that is no redirect usually passes with a failover within that region.
void HomeRequests::NoteWhereabouts(Request& request, const api::ClientAnswer& answer,
                                   RegionId named) {
  const topology::Namespace* const space = ring_.topology().FindNamespace(request.space);
  const std::optional<RegionId> redirect = api::HomeRedirectIn(answer);
  const RegionId home = redirect.value_or(named);
  request.is_unanswered = false;
  if (home != RegionId{} && space != nullptr) {
    found_in_[space->placement] = home;
    request.misses = 0;
  } else if (redirect || ++request.failures % kFailuresOfAMiss == 0) {
    ++request.misses;
  }
}

void HomeRequests::SendFar(Moment now, RequestMap::iterator at, PlacementId placement,
                           RegionId region) {
  auto& [id, request] = *at;
  const std::vector<ProcessId> gateways = gateways_.Candidates(now.monotonic);
  const auto last =
      static_cast<std::size_t>(std::ranges::find(gateways, last_gateway_) - gateways.begin());
  turn_.Send(gateways[(last + request.tries) % gateways.size()],
             Pack(local::HomeRequest{ring_.self(), id, placement, request.tries,
                                     api::EncodeKeyCommand(request.step), region}));
  const bool may_be_held = request.step.home_use == api::HomeUse::kBlocking;
  const auto extra_ms = static_cast<std::int64_t>((may_be_held ? api::kHomeHoldMs : 0) +
                                                  request.step.ProgramBytes() / kFarBytesPerMs);
  // While that region answers others, the request probably waits for the link, and repeats only add
  // to that. Otherwise they have to find the next home soon.
  const auto served = served_at_.find(region);
  const bool is_busy = served != served_at_.end() && now.monotonic - served->second < kFarSilence;
  if (std::exchange(request.asked, region) != region || !is_busy) request.far_tries = 0;
  const Duration silence =
      kFarSilence * (1U << std::min(request.far_tries++, kSilenceDoublingsMax));
  TryAgainAt(now.monotonic + silence + milliseconds(extra_ms), at);
}

void HomeRequests::TryAgainAt(Instant when, RequestMap::iterator at) {
  at->second.try_at = std::min(when, at->second.give_up_at);
  timers_.Arm(at->second.try_at, at->first);
}

void HomeRequests::OnAnswer(Moment now, ProcessId from, std::uint64_t id, Bytes encoded) {
  if (from.role == Role::kGateway) last_gateway_ = from;
  const auto at = requests_.find(id);
  if (at == requests_.end()) return;
  Request& request = at->second;
  Result<api::ClientAnswer> answer = api::DecodeAnswer(encoded);
  if (!answer) answer = Refused(api::Status::kUnavailable, "the home's answer is damaged");
  const api::HomeNote note = api::HomeNoteIn(*answer);
  NoteWhereabouts(request, *answer, note.home);
  if (answer->status == api::Status::kOk && note.overtaken_by == 0) {
    if (from.role == Role::kGateway || note.home == request.asked)
      served_at_[request.asked] = now.monotonic;
    return Succeed(now, at, *answer, std::move(encoded), note.owed);
  }
  // Whatever an earlier try has written is erased or lost with the database.
  if (IsObjectionOfRestore(*answer))
    return Fail(now, at, RefusalOfClosed(request.step.space), false);
  // An earlier start of this node has had higher numbers, for its clock was ahead.
  if (note.overtaken_by >= request.step.ticket.number) {
    last_number_ = std::max(last_number_, note.overtaken_by) + 1;
    request.step.ticket.number = last_number_;
  } else if (note.overtaken_by == 0 && !IsPassingFailure(answer->status)) {
    // Even a first try can reach the home twice, and kGone says that it has run.
    const bool may_have_run = request.tries > 1 || answer->status == api::Status::kGone;
    return Fail(now, at, std::move(*answer), may_have_run);
  }
  if (from.role == Role::kGateway) request.far_tries = 0;
  // A home that names itself may have run the request, and waits for a majority.
  const RegionId here = ring_.self().region;
  if (from == ring_.self() && !answer->maybe && api::HomeRedirectIn(*answer).value_or(here) != here)
    ++request.redirects;
  request.last_failure = api::CauseIn(answer->message);
  const Duration pause =
      kPauseAfterFailure * (1U << std::min(request.tries - 1, kPauseDoublingsMax));
  TryAgainAt(now.monotonic + pause, at);
}

void HomeRequests::Succeed(Moment now, RequestMap::iterator at, const api::ClientAnswer& answer,
                           Bytes encoded, std::uint64_t owed) {
  Request& request = at->second;
  const std::uint32_t lane = request.step.ticket.lane;
  unanswered_.erase(request.space);
  if (owed != 0) {
    owed_[owed] = {request.space, lane};
    owed_timers_.Arm(now.monotonic + kOwedAtMost, owed);
  } else if (request.step.writes && encoded.size() > kKeptAnswerBytesMax) {
    lanes_[request.space].SettleBy(lane, now.monotonic + kSettleAfterFailure);
  } else if (request.step.writes) {
    lanes_[request.space].Free(lane);
  }
  std::vector<ClientStep>& clients = request.clients;
  if (clients.size() == 1) {
    turn_.Reply(clients[0].tag, std::move(encoded));
  } else if (!clients.empty()) {
    std::size_t next = 0;
    for (const api::ClientAnswer& own : SplitAnswer(answer, clients))
      turn_.Reply(clients[next++].tag, api::EncodeAnswer(own));
    for (; next < clients.size(); ++next) shared_.AddAlone(request.space, std::move(clients[next]));
  }
  End(at);
}

// The lane's next request fences this one, and puts back whatever it may have popped.
void HomeRequests::Fail(Moment now, RequestMap::iterator at, api::ClientAnswer failure,
                        bool may_have_run) {
  const Request& request = at->second;
  if (request.step.writes) {
    lanes_[request.space].SettleBy(request.step.ticket.lane, now.monotonic + kSettleAfterFailure);
    if (may_have_run) api::MarkPerhapsDone(failure);
  }
  for (const ClientStep& client : request.clients)
    turn_.Reply(client.tag, api::EncodeAnswer(failure));
  End(at);
}

void HomeRequests::End(RequestMap::iterator at) {
  const Request& request = at->second;
  if (!request.clients.empty() && request.clients[0].step.is_shareable)
    shared_.OnEnded(request.space);
  requests_.erase(at);
}

void HomeRequests::Settle(Moment now, const api::SettlePops& pops) {
  const auto owed = owed_.extract(pops.number);
  if (owed.empty()) return;
  HomeLanes& lanes = lanes_[owed.mapped().space];
  if (pops.is_delivered) lanes.delivered(owed.mapped().lane) = pops.number;
  lanes.SettleBy(owed.mapped().lane,
                 now.monotonic + (pops.is_delivered ? kSettleWithin : Duration{}));
}

void HomeRequests::SettleLanes(Moment now) {
  for (auto& [id, lanes] : lanes_) {
    while (lanes.NextDue() <= now.monotonic) {
      const topology::Namespace* const space = ring_.topology().FindNamespace(id);
      if (ObjectionTo(space)) {
        lanes.Free(lanes.Take());
      } else {
        Add(now, {}, api::HomeStepOf(space->name, {}, true), id);
      }
    }
  }
}

void HomeRequests::Tick(Moment now) {
  reach_.Tick(now.monotonic);
  for (const std::uint64_t number : owed_timers_.DueBy(now.monotonic)) Settle(now, {number, false});
  for (const std::uint64_t id : timers_.DueBy(now.monotonic)) {
    const auto at = requests_.find(id);
    if (at == requests_.end()) continue;
    const Request& request = at->second;
    if (now.monotonic >= request.give_up_at) {
      given_up_ += request.clients.size();
      if (request.IsOverdue(now.monotonic))
        unanswered_[request.space] = {now.monotonic, request.last_failure};
      const std::string why =
          "the home of namespace '" + request.step.space + "' has not answered" +
          (request.last_failure.empty() ? "" : " (" + request.last_failure + ')');
      Fail(now, at, Refused(api::Status::kUnavailable, why), true);
    } else if (now.monotonic >= request.try_at) {
      Try(now, at);
    }
  }
  SendShared(now);
  SettleLanes(now);
}

Instant HomeRequests::NextDeadline() const {
  Instant next = std::min({timers_.Next(), owed_timers_.Next(), shared_.NextDeadline()});
  for (const auto& [id, lanes] : lanes_) next = std::min(next, lanes.NextDue());
  return next;
}

std::size_t HomeRequests::waiting() const {
  std::size_t count = requests_.size() + owed_.size() + shared_.waiting();
  for (const auto& [id, lanes] : lanes_) count += lanes.unsettled();
  return count;
}

// Whatever the cause is, status tells of it here.
void HomeRequests::Describe(Moment now, api::Report& report) const {
  auto overdue = unanswered_;
  for (const auto& [id, request] : requests_) {
    if (request.IsOverdue(now.monotonic))
      overdue[request.space] = {now.monotonic, request.last_failure};
  }
  for (const auto& [id, last] : overdue) {
    const topology::Namespace* const space = ring_.topology().FindNamespace(id);
    if (space == nullptr || now.monotonic - last.first > 2 * api::kProblemAfter) continue;
    report.Problem("namespace " + space->name,
                   "clients in " + ring_.region().name + " get no answer from the home of " +
                       space->name + ": " +
                       (last.second.empty() ? "its region is down, or the link to it is cut or "
                                              "full; see `meridian home status`"
                                            : last.second));
  }
  report.Counter("home_requests_total", "Requests of this node's Redis clients to homes.", begun_);
  report.Counter("home_requests_joined_total",
                 "Requests to homes that have joined that of another connection.", joined_);
  report.Counter("home_repeats_total", "Further tries of requests to homes.", repeated_);
  report.Counter("home_requests_unanswered_total",
                 "Requests to homes that were given up, so that a write's outcome is unknown.",
                 given_up_);
}

}  // namespace meridian::node
