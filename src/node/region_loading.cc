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
    if (process != ring.self() && !heard.contains(process)) names.push_back(node.name);
  }
  return names;
}

std::string AdviceToStart(const std::vector<std::string>& nodes) {
  return nodes.empty() ? "" : "; start " + ListOfSilent(nodes);
}

}  // namespace

void RegionLoading::Hold(const std::string& why) {
  why_ = api::LoadingRefusal(why).message;
}

void RegionLoading::Start(Moment now, bool has_mark) {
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
  FollowView(now);
  why_ = Reason();
}

void RegionLoading::Begin(Moment now, bool is_outdated) {
  has_begun_ = true;
  if (is_outdated) Enter(now);
}

// What has ended the doubt of this start was found after it, so it holds for any disk.
void RegionLoading::Enter(Moment now) {
  if (options_.is_first_disk || std::exchange(has_doubted_, true)) return;
  doubt_ = Doubt::kRows;
  next_step_ = now.monotonic;
  Store();
}

void RegionLoading::Prove() {
  if (doubt_ == Doubt::kRows) doubt_ = Doubt::kFormat;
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
  if (was_joining && !is_joining_) Prove();
  needs_nobody_ = api::RegionsAwaitedBy(ring_).empty();
  are_vouchers_judged_ = false;
}

void RegionLoading::Meet(ProcessId from, Protocol speaks) {
  const bool can_be_asked = std::min(speaks, formats_.speaks()) >= kLoadingProtocol;
  const auto [peer, is_first] = peers_.try_emplace(from);
  if (!is_first && peer->second.can_be_asked == can_be_asked) return;
  peer->second = {can_be_asked, !can_be_asked && from.role == Role::kNode};
  are_vouchers_judged_ = false;
  if (doubt_ != Doubt::kNone) Ask(from);
}

// The gateways of a joining region compare it with the others anyway.
void RegionLoading::Ask(ProcessId peer) {
  if (!peers_.at(peer).can_be_asked || (peer.role == Role::kGateway && is_joining_)) return;
  turn_.Send(peer, Pack(local::LoadingQuestion{nonce_, IsLoading()}));
}

void RegionLoading::AskAll(Role role) {
  for (const auto& [process, peer] : peers_) {
    if (process.role == role) Ask(process);
  }
}

void RegionLoading::OnQuestion(Moment now, ProcessId from, const local::LoadingQuestion& question) {
  if (question.is_loading) {
    loading_peers_[{from.number}] = now.monotonic;
  } else {
    loading_peers_.erase({from.number});
  }
  const bool vouches = has_begun_ && doubt_ == Doubt::kNone;
  turn_.Send(from,
             Pack(local::LoadingAnswer{question.nonce, vouches, EpochMilliseconds(now.wall)}));
}

bool RegionLoading::OnAnswer(ProcessId from, const local::LoadingAnswer& answer) {
  const auto peer = peers_.find(from);
  if (answer.nonce != nonce_ || peer == peers_.end()) return false;
  peer->second.has_answered = true;
  if (from.role == Role::kGateway) {
    of_gateway_ = answer;
    if (answer.holds_all) Prove();
  } else if (std::exchange(peer->second.vouches, answer.holds_all) != answer.holds_all) {
    are_vouchers_judged_ = false;
  }
  return true;
}

bool RegionLoading::AwaitsAnswers(Moment now) const {
  return now.monotonic < awaits_until_ && std::ranges::any_of(peers_, [](const auto& peer) {
           return peer.first.role == Role::kNode && peer.second.can_be_asked &&
                  !peer.second.has_answered;
         });
}

void RegionLoading::OnReturn(ProcessId gateway, const local::RegionReturn& told) {
  const auto peer = peers_.find(gateway);
  if (peer == peers_.end() || peer->second.can_be_asked) return;
  OnAnswer(gateway, {nonce_, told.holds_all, 0, told.missing});
}

// A region that has heard of no format cannot learn it, so it takes the oldest that it can run.
void RegionLoading::Force(Moment now, RequestTag tag) {
  Prove();
  if (ring_.IsKnown()) formats_.Learn(kOldestRunningFormat);
  forcing_.push_back(tag);
  forcing_until_ = now.monotonic + kForceWaitsFor;
}

// A region that comes to a finalized system waits for that format. One that serves already is not
// held up while an upgrade is finalized.
bool RegionLoading::HasFormat() const {
  if (!ring_.IsKnown() || !ring_.Supports(Capability::kSequencers)) return false;
  return !IsLoading() || ring_.format() >= formats_.known();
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
  const auto is_loading = [this](NodeId node) { return loading_peers_.contains(node); };
  return std::ranges::count_if(list->Primaries(), is_loading) > list->primaries / 2;
}

// A node that has no partitions yet needs one peer, or it would vouch for a region that is loading.
void RegionLoading::JudgeVouchers() {
  if (!ring_.IsKnown() || std::exchange(are_vouchers_judged_, true)) return;
  is_vouched_for_ =
      std::ranges::any_of(peers_, [](const auto& peer) { return peer.second.vouches; }) &&
      std::ranges::all_of(ring_.Partitions(), [this](crdt::PartitionKey key) {
        return !ring_.IsMine(key) || IsVouchedFor(key);
      });
}

// A peer may lose its disk too before this node has pulled from it. So the word of peers ends the
// doubt only once the node is filled, and until then they are asked again.
bool RegionLoading::Settle(Moment now, bool is_filled, bool may_write) {
  if (doubt_ == Doubt::kRows) JudgeVouchers();
  const bool is_complete = has_begun_ && is_filled;
  if (is_complete && HasFormat() && (is_vouched_for_ || needs_nobody_) && !is_joining_) Prove();
  const bool ends = doubt_ == Doubt::kFormat && is_complete && HasFormat();
  if (ends) doubt_ = Doubt::kNone;
  const bool was_loading = IsLoading();
  why_ = Reason();
  if (was_loading != IsLoading()) {
    if (was_loading) log_.Write(Severity::kInfo, "loading has ended; ordered requests are served");
    AskAll(Role::kNode);
    AskAll(Role::kGateway);
  }
  if (doubt_ == Doubt::kNone && has_begun_) peers_.clear();
  if (may_write) Store();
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
    why = ReasonOfRows() + Advice();
  } else if (formats_.known() == kNoFormat) {
    why = ReasonOfFormat() + Advice();
  } else if (!HasFormat()) {
    why = "its nodes are putting the system's format in force" +
          AdviceToStart(UnheardNodes(ring_, peers_));
  }
  return why.empty() ? why : api::LoadingRefusal(why).message;
}

std::string RegionLoading::ReasonOfRows() const {
  const std::string start = "it started on empty or restored disks, and ";
  if (!of_gateway_) return start + "none of its gateways has compared it with the other regions";
  std::vector<std::string> silent;
  for (const RegionId id : of_gateway_->silent) {
    if (const topology::Region* const region = ring_.topology().FindRegion(id)) {
      silent.push_back(region->name);
    }
  }
  if (!silent.empty()) return start + "waits to hear from " + ListOfSilent(silent);
  if (of_gateway_->missing == 0) return start + "is being compared with the other regions";
  return start + "lacks " + std::to_string(of_gateway_->missing) +
         " mutations that other regions hold";
}

std::string RegionLoading::ReasonOfFormat() const {
  const std::vector<std::string> silent = UnheardNodes(ring_, peers_);
  return "it started on empty disks, and waits to hear from " +
         (silent.empty() ? "every node of the system" : ListOfSilent(silent));
}

// An empty node is filled from its peers, so force cannot replace one that is missing.
std::string RegionLoading::Advice() const {
  if (doubt_ != Doubt::kNone) {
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
  return doubt_ != Doubt::kRows || needs_nobody_ || (!is_joining_ && IsVouchedFor(key));
}

std::optional<api::ClientAnswer> RegionLoading::ObjectionTo(const api::KeyCommand& command) const {
  if ((!IsLoading() && loading_peers_.empty()) || !IsOrdered(command)) return std::nullopt;
  if (IsLoading() && !HasFormat()) return Refusal();
  const api::OnKey& on = api::OnKeyOf(command);
  if (ring_.topology().FindNamespace(on.space) == nullptr) return std::nullopt;
  const crdt::PartitionKey key = PlaceOf(ring_, on);
  if (IsLoading() && !Knows(key)) return Refusal();
  if (!HasLoadingQuorum(key)) return std::nullopt;
  return api::LoadingRefusal("most replicas of this key started on empty or restored disks" +
                             Advice());
}

void RegionLoading::Tick(Moment now) {
  if (now.monotonic < NextDeadline()) return;
  next_step_ = now.monotonic + kLoadingStep;
  std::erase_if(loading_peers_, [&](const auto& peer) {
    return now.monotonic - peer.second > kLoadingPeerLastsFor;
  });
  if (IsLoading()) AskAll(Role::kGateway);
  const bool needs_nodes = IsLoading() || doubt_ == Doubt::kRows;
  if (needs_nodes && steps_++ % kStepsBetweenNodes == 0) AskAll(Role::kNode);
}

Instant RegionLoading::NextDeadline() const {
  return HasWork() || !loading_peers_.empty() ? next_step_ : kNever;
}

void RegionLoading::Describe(Moment now, api::Report& report) const {
  report.Show({"loading"}, IsLoading());
  if (IsLoading()) report.Show({"why_loading"}, why_);
  if (IsLoading() && now.monotonic - started_at_ >= api::kProblemAfter)
    report.Problem("loading", ring_.region().name + " refuses Redis commands: " + why_);
  report.Gauge("loading",
               "1 while ordered requests are refused after a start on an empty or restored disk.",
               IsLoading() ? 1 : 0);
}

}  // namespace meridian::node
