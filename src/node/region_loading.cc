#include "node/region_loading.h"

#include <algorithm>
#include <utility>

#include "api/loading.h"
#include "api/request_rules.h"
#include "base/fail_stop.h"
#include "node/requests/key_request.h"

namespace meridian::node {
namespace {

constexpr ByteView kDoubtKey = "loading";
constexpr ByteView kBirthKey = "birth";
constexpr std::uint8_t kLoadingVersion = 1;

// Gateways are asked at every step, and the nodes, which are many, at every fourth.
constexpr Duration kLoadingStep = std::chrono::milliseconds(250);
// Peers that run have usually vouched by then, and nothing has to be done.
constexpr std::uint64_t kStepsBeforeAdvice = 8;
constexpr std::uint64_t kStepsBetweenNodes = 4;
constexpr Duration kLoadingPeerLastsFor = std::chrono::seconds(3);
constexpr Duration kAnswersComeWithin = std::chrono::milliseconds(1500);
constexpr Duration kForceWaitsFor = std::chrono::seconds(1);
constexpr std::size_t kSilentNamesMax = 8;

std::uint64_t StoredNumber(const Turn& turn, ByteView key) {
  const auto stored = OrStop(turn.Get(Column::kMeta, key));
  return stored ? OrStop(DecodeVersioned<std::uint64_t>(kLoadingVersion, *stored)) : 0;
}

std::string ListOfSilent(const std::vector<std::string>& names) {
  std::string text;
  for (std::size_t i = 0; i < std::min(names.size(), kSilentNamesMax); ++i) {
    text += (i == 0 ? "" : ", ") + names[i];
  }
  if (names.size() <= kSilentNamesMax) return text;
  return text + " and " + std::to_string(names.size() - kSilentNamesMax) + " more";
}

// Returns the names of the region's other nodes that are not among the keys of `heard`.
std::vector<std::string> UnheardNodes(const topology::Ring& ring, const auto& heard) {
  std::vector<std::string> names;
  for (const topology::Node& node : ring.region().nodes) {
    const ProcessId process = ring.Process(node.id);
    if (!ring.IsLocal(node.id) && !heard.contains(process)) names.push_back(node.name);
  }
  return names;
}

std::string AdviceToStart(const std::vector<std::string>& nodes) {
  return nodes.empty() ? "" : "; start " + ListOfSilent(nodes);
}

}  // namespace

void RegionLoading::Hold(const std::string& why) {
  why_ = api::LoadingRefusal(why).message;
  is_returning_ = false;
}

void RegionLoading::Start(Moment now, bool has_mark, bool is_empty) {
  lost_homes_.Start(is_empty && !options_.is_first_disk);
  started_at_ = now.monotonic;
  doubt_ = stored_ = static_cast<Doubt>(StoredNumber(turn_, kDoubtKey));
  const std::uint64_t birth = StoredNumber(turn_, kBirthKey);
  const bool is_copy = birth != 0 && options_.disk_birth != 0 && birth != options_.disk_birth;
  if (birth != options_.disk_birth) {
    turn_.Put(Column::kMeta, Bytes(kBirthKey),
              EncodeVersioned(kLoadingVersion, options_.disk_birth));
  }
  if (doubt_ == Doubt::kRows || !has_mark || is_copy || formats_.known() == kNoFormat) Enter(now);
  if (doubt_ != Doubt::kNone) awaits_until_ = now.monotonic + kAnswersComeWithin;
  if (doubt_ == Doubt::kNone && !HasFormat()) doubt_ = Doubt::kFormat;
  if (has_mark || !options_.is_first_disk) return_.Open();
  FollowView(now);
  Explain();
}

void RegionLoading::Begin(Moment now, bool is_outdated) {
  has_begun_ = true;
  if (is_outdated) {
    Enter(now);
    Explain();
  }
  return_.Renew(now.monotonic);
  if (return_.is_open()) next_step_ = now.monotonic;
}

// What has ended the doubt of this start was found after it, so it holds for any disk.
void RegionLoading::Enter(Moment now) {
  if (options_.is_first_disk || std::exchange(has_doubted_, true)) return;
  doubt_ = Doubt::kRows;
  next_step_ = now.monotonic;
  return_.Open();
  are_vouchers_judged_ = false;
  Store();
}

void RegionLoading::Prove() {
  if (doubt_ == Doubt::kRows) doubt_ = Doubt::kFormat;
}

bool RegionLoading::IsShared(PlacementId placement) const {
  const topology::Placement* const found = ring_.topology().FindPlacement(placement);
  return found != nullptr && found->IsShared();
}

// An empty disk does not tell the system's format. A joining region refuses reads anyway.
bool RegionLoading::IsBehind() const {
  const Format known = formats_.known();
  return return_.is_open() && !needs_nobody_ && !is_joining_ &&
         (known == kNoFormat || Supports(known, Capability::kLoadingOnReturn));
}

local::LoadingDetails RegionLoading::Details() const {
  if (!Supports(formats_.known(), Capability::kLoadingOnReturn)) return {};
  local::LoadingDetails details{.is_returning = is_returning_, .changes = changes_};
  lost_homes_.AddTo(details);
  return details;
}

void RegionLoading::Store() {
  if (std::exchange(stored_, doubt_) == doubt_) return;
  if (doubt_ == Doubt::kNone) return turn_.Erase(Column::kMeta, Bytes(kDoubtKey));
  turn_.Put(Column::kMeta, Bytes(kDoubtKey),
            EncodeVersioned(kLoadingVersion, static_cast<std::uint64_t>(doubt_)));
}

// A region has joined once it holds what every other region had reported
// (wan/lifecycle/region_life.h).
void RegionLoading::FollowView(Moment) {
  if (!ring_.IsKnown()) return;
  const bool was_joining = is_joining_;
  is_joining_ = was_joining ? ring_.IsJoining() : api::JoinsAsAWhole(ring_);
  if (was_joining && !is_joining_) {
    Prove();
    return_.End();
  }
  needs_nobody_ = api::RegionsAwaitedBy(ring_).empty();
  are_vouchers_judged_ = false;
}

void RegionLoading::Meet(ProcessId from) {
  if (!peers_.try_emplace(from).second) return;
  are_vouchers_judged_ = false;
  if (doubt_ != Doubt::kNone || withholds_) Ask(from);
}

// The gateways of a joining region compare it with the others anyway. The peers of a node that has
// only restarted usually vouch before it begins, and then no other region has to be asked.
void RegionLoading::Ask(ProcessId peer) {
  const bool spares_gateways = is_joining_ || (is_returning_ && !has_begun_);
  if (peer.role == Role::kGateway && spares_gateways) return;
  turn_.Send(peer, Pack(local::LoadingQuestion{nonce_, IsLoading(), Details()}));
}

void RegionLoading::AskAll(Role role) {
  for (const auto& [process, peer] : peers_) {
    if (process.role == role) Ask(process);
  }
}

bool RegionLoading::IsLate(NodeId peer, const local::LoadingQuestion& question) {
  auto& [nonce, changes] = latest_questions_[peer];
  if (nonce == question.nonce && changes > question.details.changes) return true;
  nonce = question.nonce;
  changes = question.details.changes;
  return false;
}

void RegionLoading::OnQuestion(Moment now, ProcessId from, const local::LoadingQuestion& question,
                               std::uint32_t incarnation) {
  if (IsLate({from.number}, question)) return;
  if (question.is_loading) {
    loading_peers_[{from.number}] = {now.monotonic, question.details.is_returning};
  } else {
    loading_peers_.erase({from.number});
  }
  lost_homes_.Take({from.number}, question.details);
  const bool vouches = has_begun_ && doubt_ == Doubt::kNone;
  local::LoadingAnswer answer{question.nonce, vouches, EpochMilliseconds(now.wall)};
  answer.details = Details();
  if (Supports(formats_.known(), Capability::kLoadingOnReturn))
    answer.details.incarnation = incarnation;
  turn_.Send(from, Pack(answer));
}

bool RegionLoading::OnAnswer(Moment now, ProcessId from, const local::LoadingAnswer& answer) {
  // The peer has taken a late question of an earlier start for this node's present state.
  if (answer.nonce != nonce_ && from.role == Role::kNode) Ask(from);
  const auto peer = peers_.find(from);
  if (answer.nonce != nonce_ || peer == peers_.end()) return false;
  peer->second.has_answered = true;
  if (from.role == Role::kNode) lost_homes_.Take({from.number}, answer.details);
  if (from.role == Role::kGateway) {
    of_gateway_ = answer;
    return_.OnAnswer(now.monotonic, from, answer.details.has_given_up);
    if (!answer.holds_all) return true;
    Prove();
    return_.End();
  } else if (peer->second.vouches != answer.holds_all ||
             peer->second.is_returning != answer.details.is_returning) {
    peer->second.vouches = answer.holds_all;
    peer->second.is_returning = answer.details.is_returning;
    are_vouchers_judged_ = false;
  }
  return true;
}

bool RegionLoading::AwaitsAnswers(Moment now, bool has_order) const {
  if (now.monotonic >= awaits_until_) return false;
  const auto is_here = [this](const topology::Placement& placement) {
    return placement.IsHome() && placement.replicas.contains(ring_.self().region);
  };
  if (!has_order && needs_nobody_ && lost_homes_.is_blank() && !ring_.region().gateways.empty() &&
      std::ranges::any_of(ring_.topology().placements, is_here)) {
    return true;
  }
  return std::ranges::any_of(peers_, [](const auto& peer) {
    return peer.first.role == Role::kNode && !peer.second.has_answered;
  });
}

// A region that has heard of no format cannot learn it, so it takes the oldest that it can run.
void RegionLoading::Force(Moment now, RequestTag tag) {
  Prove();
  return_.End();
  if (ring_.IsKnown()) formats_.Learn(kOldestRunningFormat);
  forcing_.push_back(tag);
  forcing_until_ = now.monotonic + kForceWaitsFor;
}

// A region that comes to a finalized system waits for that format. One that serves already is not
// held up while an upgrade is finalized.
bool RegionLoading::HasFormat() const {
  if (!ring_.IsKnown() || !ring_.HasRunningFormat()) return false;
  return !HoldsHomes() || ring_.format() >= formats_.known();
}

// So many primaries overlap every write quorum.
bool RegionLoading::IsVouchedFor(crdt::PartitionKey key) const {
  const topology::PreferenceList* const list = ring_.ListOf(key);
  if (list == nullptr) return true;
  const auto vouches = [this](NodeId node) {
    const auto peer = peers_.find(ring_.Process(node));
    return peer != peers_.end() && peer->second.vouches;
  };
  return std::ranges::count_if(list->Primaries(), vouches) >= (list->primaries + 1) / 2;
}

bool RegionLoading::HasLoadingQuorum(crdt::PartitionKey key) const {
  const topology::PreferenceList* const list = ring_.ListOf(key);
  if (list == nullptr) return false;
  const auto is_in_doubt = [this](NodeId node) {
    const auto peer = loading_peers_.find(node);
    return peer != loading_peers_.end() && !peer->second.is_returning;
  };
  return std::ranges::count_if(list->Primaries(), is_in_doubt) > list->primaries / 2;
}

// A gateway delivers a partition's rows only while a majority takes them.
bool RegionLoading::HasServedWithoutSelf(crdt::PartitionKey key) const {
  const auto serves = [this](NodeId node) {
    const auto peer = peers_.find(ring_.Process(node));
    return peer != peers_.end() && peer->second.vouches && !peer->second.is_returning;
  };
  const topology::PreferenceList* const list = ring_.ListOf(key);
  return list == nullptr || std::ranges::count_if(list->Primaries(), serves) > list->primaries / 2;
}

// The loading replicas would abstain, so this only lets a request fail at once and with its cause.
bool RegionLoading::LacksServingQuorum(crdt::PartitionKey key) const {
  const topology::PreferenceList* const list = ring_.ListOf(key);
  if (list == nullptr || !ring_.Supports(Capability::kLoadingOnReturn) || !IsShared(key.placement))
    return false;
  const std::vector<NodeId> nodes = list->Primaries();
  const auto is_loading = [this](NodeId node) { return loading_peers_.contains(node); };
  const auto serves = [&](NodeId node) { return !is_loading(node) && liveness_.IsUp(node); };
  return std::ranges::any_of(nodes, is_loading) &&
         std::ranges::count_if(nodes, serves) <= list->primaries / 2;
}

// A node that has no partitions yet needs one peer, or it would vouch for a region that is loading.
void RegionLoading::JudgeVouchers() {
  if (!ring_.IsKnown() || std::exchange(are_vouchers_judged_, true)) return;
  is_vouched_for_ =
      std::ranges::any_of(peers_, [](const auto& peer) { return peer.second.vouches; }) &&
      std::ranges::all_of(ring_.Partitions(), [this](crdt::PartitionKey key) {
        return !ring_.IsMine(key) || IsVouchedFor(key);
      });
  const auto serves = [](const auto& peer) {
    return peer.second.vouches && !peer.second.is_returning;
  };
  const auto is_current = [this](crdt::PartitionKey key) {
    return !ring_.IsMine(key) || !IsShared(key.placement) || HasServedWithoutSelf(key);
  };
  if (std::ranges::any_of(peers_, serves) && std::ranges::all_of(ring_.Partitions(), is_current))
    return_.End();
}

void RegionLoading::SettleReturn(Moment now) {
  if (!IsBehind()) {
    if (doubt_ == Doubt::kNone) return_.End();
  } else if (!has_begun_ || !is_returning_) {
    return_.Renew(now.monotonic);
  } else if (return_.HasRunOut(now.monotonic)) {
    log_.Write(Severity::kWarning,
               "not all other regions can be had; this node serves without their latest writes");
    return_.End();
  }
}

void RegionLoading::Explain() {
  withholds_ = IsBehind();
  why_ = Reason();
  is_returning_ = withholds_ && why_.empty();
  if (!is_returning_) return;
  why_ =
      api::ReturnRefusal(ReasonOfGateway() +
                         "; to serve old values meanwhile, run `meridian region undrain --force " +
                         ring_.region().name + '`')
          .message;
}

// A peer may lose its disk too before this node has pulled from it. So the word of peers ends the
// doubt only once the node is filled, and until then they are asked again.
bool RegionLoading::Settle(Moment now, bool is_filled, bool may_write,
                           const LostHomes::IsEmpty& is_empty) {
  if (has_begun_) lost_homes_.Settle(formats_.known(), is_empty);
  if (lost_homes_.TakeNews()) AskAll(Role::kNode);
  if (doubt_ == Doubt::kRows || return_.is_open()) JudgeVouchers();
  const bool is_complete = has_begun_ && is_filled;
  if (is_complete && HasFormat() && (is_vouched_for_ || needs_nobody_) && !is_joining_) Prove();
  const bool ends = doubt_ == Doubt::kFormat && is_complete && HasFormat();
  if (ends) doubt_ = Doubt::kNone;
  if (doubt_ == Doubt::kNone) lost_homes_.EndLoading();
  const bool was_loading = IsLoading();
  SettleReturn(now);
  Explain();
  if (was_loading != IsLoading()) {
    ++changes_;
    if (was_loading) log_.Write(Severity::kInfo, "loading has ended; all requests are served");
    AskAll(Role::kNode);
    AskAll(Role::kGateway);
  }
  if (!IsAsking() && has_begun_) peers_.clear();
  if (may_write) Store();
  if (may_write) lost_homes_.Store();
  if (IsLoading() && now.monotonic < forcing_until_) return ends;
  for (const RequestTag tag : std::exchange(forcing_, {})) {
    turn_.Reply(tag, api::EncodeAnswer({.values = {"{}"}}),
                may_write ? turn_.Barrier() : BatchId{});
  }
  return ends;
}

std::string RegionLoading::Reason() const {
  if (doubt_ == Doubt::kNone) return {};
  std::string why;
  if (!ring_.IsKnown()) {
    why = "this node has not been given the topology yet";
  } else if (doubt_ == Doubt::kRows && is_joining_) {
    why = "it is joining the system and is still bootstrapping";
  } else if (doubt_ == Doubt::kRows && !needs_nobody_ && !is_vouched_for_) {
    why = "it started on empty or restored disks, and " + ReasonOfGateway() + Advice();
  } else if (formats_.known() == kNoFormat) {
    why = ReasonOfFormat() + Advice();
  } else if (!HasFormat()) {
    why = "its nodes are putting the system's format in force" +
          AdviceToStart(UnheardNodes(ring_, peers_));
  }
  return why.empty() ? why : api::LoadingRefusal(why).message;
}

std::string RegionLoading::ReasonOfGateway() const {
  if (!of_gateway_) return "none of its gateways has compared it with the other regions";
  std::vector<std::string> silent;
  for (const RegionId id : of_gateway_->silent) {
    if (const topology::Region* const region = ring_.topology().FindRegion(id)) {
      silent.push_back(region->name);
    }
  }
  if (!silent.empty()) return "waits to hear from " + ListOfSilent(silent);
  if (of_gateway_->missing == 0) return "is being compared with the other regions";
  return "lacks " + std::to_string(of_gateway_->missing) + " mutations that other regions hold";
}

std::string RegionLoading::ReasonOfFormat() const {
  const std::vector<std::string> silent = UnheardNodes(ring_, peers_);
  return "it started on empty disks, and waits to hear from " +
         (silent.empty() ? "every node of the system" : ListOfSilent(silent));
}

// An empty node is filled from its peers, so force cannot replace one that is missing.
std::string RegionLoading::Advice() const {
  if (doubt_ != Doubt::kNone) {
    if (steps_ < kStepsBeforeAdvice) return {};
    std::string advice = AdviceToStart(UnheardNodes(ring_, peers_));
    if (!advice.empty()) return advice;
  }
  return "; to let it go on alone, though locks may be granted twice, run `meridian region undrain "
         "--force " +
         ring_.region().name + '`';
}

api::ClientAnswer RegionLoading::Refusal() const {
  return Refused(api::Status::kUnavailable, why_);
}

bool RegionLoading::Knows(crdt::PartitionKey key) const {
  if (Withholds(key.placement)) return false;
  return doubt_ != Doubt::kRows || needs_nobody_ || (!is_joining_ && IsVouchedFor(key));
}

std::optional<api::ClientAnswer> RegionLoading::ObjectionTo(const api::KeyCommand& command) const {
  if (!IsLoading() && loading_peers_.empty()) return std::nullopt;
  const bool is_ordered = IsOrdered(command);
  if (is_ordered && HoldsHomes() && !HasFormat()) return Refusal();
  const api::OnKey& on = api::OnKeyOf(command);
  if (ring_.topology().FindNamespace(on.space) == nullptr) return std::nullopt;
  const crdt::PartitionKey key = PlaceOf(ring_, on);
  if (Withholds(key.placement) || (is_ordered && HoldsHomes() && !Knows(key))) return Refusal();
  if (is_ordered && HasLoadingQuorum(key)) {
    return api::LoadingRefusal("most replicas of this key started on empty or restored disks" +
                               Advice());
  }
  if ((!is_ordered && api::CanChangeData(command)) || !LacksServingQuorum(key)) return std::nullopt;
  return api::LoadingRefusal("most replicas of this key are down or have yet to catch up");
}

std::optional<api::ClientAnswer> RegionLoading::ObjectionToListing(PlacementId placement) const {
  if (Withholds(placement)) return Refusal();
  const auto is_loading = [&](crdt::PartitionKey key) {
    return key.placement == placement && LacksServingQuorum(key);
  };
  if (loading_peers_.empty() || std::ranges::none_of(ring_.Partitions(), is_loading))
    return std::nullopt;
  return api::LoadingRefusal("most replicas of some keys are down or have yet to catch up");
}

void RegionLoading::Tick(Moment now) {
  if (now.monotonic < NextDeadline()) return;
  next_step_ = now.monotonic + kLoadingStep;
  std::erase_if(loading_peers_, [&](const auto& peer) {
    return now.monotonic - peer.second.said_at > kLoadingPeerLastsFor;
  });
  if (IsLoading()) AskAll(Role::kGateway);
  const bool needs_nodes = IsLoading() || doubt_ == Doubt::kRows;
  if (needs_nodes && steps_++ % kStepsBetweenNodes == 0) return AskAll(Role::kNode);
  for (const auto& [process, peer] : peers_) {
    if (is_returning_ && process.role == Role::kNode && !peer.has_answered) Ask(process);
  }
}

Instant RegionLoading::NextDeadline() const {
  return HasWork() || !loading_peers_.empty() ? next_step_ : kNever;
}

void RegionLoading::Describe(Moment now, api::Report& report) const {
  report.Show({"loading"}, IsLoading());
  if (IsLoading()) report.Show({"why_loading"}, why_);
  if (withholds_) report.Show({"awaits_other_regions"}, true);
  if (IsLoading() && now.monotonic - started_at_ >= api::kProblemAfter)
    report.Problem("loading", ring_.region().name + " refuses Redis commands: " + why_);
  report.Gauge("loading",
               "1 while requests are refused after a start, until the region has caught up.",
               IsLoading() ? 1 : 0);
}

}  // namespace meridian::node
