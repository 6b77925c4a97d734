#include "local/upgrade/format_gossip.h"

#include <algorithm>

#include "base/hash.h"
#include "local/admin/admin_gossip.h"

namespace meridian::local {
namespace {

constexpr Duration kNoticeInterval = std::chrono::seconds(1);
constexpr Duration kWarningInterval = std::chrono::minutes(1);
// Peers speak at least once a second. A silent one may come back as another release.
constexpr Duration kPeerForgottenAfter = std::chrono::seconds(4);
// Processes that are restarted together do not all stop at the same instant, and a peer may yet
// say that the system has left its retired format.
constexpr Duration kGivesUpAfter = std::chrono::seconds(8);

// Only those who speak this protocol know the format that is next.
constexpr Protocol ProtocolAfter(Format format) {
  return std::max(kOldestPeerProtocol, ProtocolRequiredBy(static_cast<Format>(format + 1)));
}

}  // namespace

// The first view of every region has a retired format, so that proves nothing.
Format FormatGossip::known() const {
  return ring_.HasRunningFormat() ? std::max(ring_.format(), learned_) : learned_;
}

bool FormatGossip::Take(Moment now, const Message& message) {
  if (is_running() && message.speaks < ProtocolRequiredBy(known())) {
    Refuse(now, message.from);
    return true;
  }
  const auto notice = UnpackIf<FormatNotice>(message.body);
  const auto call = UnpackIf<FormatCall>(message.body);
  bool is_dropped = false;
  if (is_running() && !is_final())
    peers_[message.from] = {message.speaks, true, false, now.monotonic};
  if (!is_running()) {
    Peer& peer = Meet(now, message);
    const bool ran_retired_format = peer.runs_retired_format;
    if (notice && peer.speaks >= kOldestPeerProtocol) {
      peer.has_told = true;
      peer.runs_retired_format = IsRetiredFormat(notice->format);
    }
    if (ran_retired_format != peer.runs_retired_format) JudgePeers(now);
    has_given_up_ |= peer.runs_retired_format && now.monotonic - *met_since_ >= kGivesUpAfter;
    is_dropped = MeetsRetiredFormat() || !peer.has_told;
  }
  if (notice) OnNotice(message.from, *notice);
  if (call) OnCall(message.from, *call);
  return notice || call || is_dropped;
}

// Only of release 0.5 is it open whether it runs a retired format, so that one is asked at once.
FormatGossip::Peer& FormatGossip::Meet(Moment now, const Message& message) {
  Peer& peer = peers_[message.from];
  if (peer.speaks != message.speaks) {
    const bool ran_retired_format = peer.runs_retired_format;
    peer = {message.speaks, message.speaks != kOldestPeerProtocol,
            message.speaks < kOldestPeerProtocol};
    if (!peer.has_told) Tell(message.from, true);
    if (ran_retired_format != peer.runs_retired_format) JudgePeers(now);
  }
  peer.heard_at = now.monotonic;
  return peer;
}

void FormatGossip::JudgePeers(Moment now) {
  if (std::ranges::none_of(peers_,
                           [](const auto& peer) { return peer.second.runs_retired_format; })) {
    met_since_.reset();
    has_given_up_ = false;
  } else if (!met_since_) {
    met_since_ = now.monotonic;
    log_.Write(Severity::kWarning, Objection());
  }
}

std::string FormatGossip::Objection() const {
  MERIDIAN_CHECK(MeetsRetiredFormat());
  const auto old = std::ranges::find_if(
      peers_, [](const auto& peer) { return peer.second.runs_retired_format; });
  return ring_.topology().NameOf(old->first) + " runs a format older than " +
         std::to_string(kOldestRunningFormat) + ", which this release cannot run beside; " +
         std::string(kWaysOutOfRetiredFormat);
}

FormatNotice FormatGossip::Notice(bool wants_answer) const {
  const bool is_new = Supports(known(), Capability::kMergeChoice) && is_new_system();
  return {is_running() ? known() : kNoFormat, wants_answer, is_new};
}

void FormatGossip::Tell(ProcessId process, bool wants_answer) {
  FormatNotice notice = Notice(wants_answer);
  if (admin_ != nullptr && Supports(known(), Capability::kClosingLostHomes))
    notice.records = admin_->StartRecordsFor(process);
  turn_.Send(process, Pack(notice));
}

// The notice tells the previous release that the system has been finalized.
void FormatGossip::Refuse(Moment now, ProcessId from) {
  ++refused_messages_;
  const auto [entry, is_first] = refused_.try_emplace(from, Refused{now.monotonic, now.monotonic});
  Refused& refused = entry->second;
  if (now.monotonic < refused.next_notice) return;
  refused.next_notice = now.monotonic + kNoticeInterval;
  turn_.Send(from, Pack(Notice(false)));
  if (now.monotonic < refused.next_warning) return;
  refused.next_warning = now.monotonic + kWarningInterval;
  log_.Write(Severity::kWarning,
             ring_.topology().NameOf(from) + " runs a release older than the system's format " +
                 std::to_string(known()) + "; it must be upgraded before it can take part");
}

void FormatGossip::OnNotice(ProcessId from, const FormatNotice& notice) {
  if (admin_ != nullptr) admin_->Learn(from, notice.records);
  if (notice.is_new_system) LearnNewSystem();
  if (notice.format >= kOldestRunningFormat) Learn(std::min(notice.format, kNewestFormat));
  if (notice.wants_answer && is_running() && notice.format < known()) Tell(from, false);
}

bool FormatGossip::Polls(ProcessId process, const Peer& peer) const {
  return !is_final() && peer.speaks >= ProtocolAfter(known()) &&
         (!IsQuiet() || process.region != ring_.self().region);
}

std::vector<ProcessId> FormatGossip::OthersOfRegion() const {
  std::vector<ProcessId> others;
  for (const NodeId node : ring_.region().Members()) others.push_back(ring_.Process(node));
  for (const topology::Gateway& gateway : ring_.region().gateways) {
    others.push_back({ring_.self().region, Role::kGateway, gateway.id});
  }
  std::erase(others, ring_.self());
  return others;
}

// A node that has not opened its disk sends nothing else, so it greets its whole region.
void FormatGossip::Tick(Moment now) {
  if (now.monotonic < NextDeadline()) return;
  next_notice_ = now.monotonic + kNoticeInterval;
  std::erase_if(peers_, [&](const auto& peer) {
    return now.monotonic - peer.second.heard_at > kPeerForgottenAfter;
  });
  if (!is_running()) JudgePeers(now);
  for (const auto& [process, peer] : peers_) {
    if (Polls(process, peer)) Tell(process, true);
  }
  if (OwesRegionNews()) {
    for (const ProcessId process : OthersOfRegion()) Tell(process, false);
  }
  if (!IsRetiredFormat(known())) return;
  for (const ProcessId process : OthersOfRegion()) {
    if (!peers_.contains(process)) Tell(process, true);
  }
}

Instant FormatGossip::NextDeadline() const {
  if (OwesRegionNews()) return next_notice_;
  return is_final() || (peers_.empty() && !IsRetiredFormat(known())) ? kNever : next_notice_;
}

// Only gateways are connected to other regions. They are drawn, because one of them may be dead.
std::optional<ProcessId> FormatGossip::NextHop(ProcessId to, Protocol needed) {
  const ProcessId self = ring_.self();
  const bool is_gateway = self.role == Role::kGateway;
  if (to.region == self.region || (is_gateway && to.role == Role::kGateway)) return to;
  std::vector<ProcessId> gateways;
  for (const auto& [process, peer] : peers_) {
    const bool is_on_way = process.region == (is_gateway ? to.region : self.region);
    if (peer.speaks >= needed && is_on_way && process.role == Role::kGateway) {
      gateways.push_back(process);
    }
  }
  if (gateways.empty()) return std::nullopt;
  return gateways[HashOf("relay", ++relayed_) % gateways.size()];
}

// A release is not asked about a format that it does not know, for it would not answer. The process
// before it answers in its place.
void FormatGossip::Send(const FormatCall& call) {
  if (call.to == ring_.self()) return answers_.push_back(call);
  const Protocol needed = call.is_answer ? kOldestPeerProtocol : ProtocolAfter(call.known);
  const std::optional<ProcessId> hop = NextHop(call.to, needed);
  if (!hop) return;
  const auto peer = peers_.find(*hop);
  if (peer == peers_.end()) {
    // Without polls, a node of a large region hears only some of its peers. Every release that can
    // be there replies to a call, at least with a notice.
    if (IsQuiet()) turn_.Send(*hop, Pack(call));
    return;
  }
  if (peer->second.speaks >= needed) return turn_.Send(*hop, Pack(call));
  if (call.is_answer) return;
  const Format newest = NewestFormatOf(peer->second.speaks);
  Send({call.round, call.to, call.from, true, newest, 0, newest, {}});
}

// The previous release is answered as if its own format were the newest.
FormatCall FormatGossip::AnswerTo(const FormatCall& question) const {
  const Format offered = std::clamp(question.newest, kOldestRunningFormat, newest());
  Format told = is_running() ? known() : kNoFormat;
  if (IsRetiredFormat(known())) told = FormatCall::kHasOldDisk;
  if (MeetsRetiredFormat()) told = kOldestFormat;
  return {question.round, question.to,         question.from, true,
          offered,        RevisionOf(offered), told,          ring_.topology().epoch};
}

// Whoever asks without knowing what is known here needs no survey.
void FormatGossip::OnCall(ProcessId from, const FormatCall& call) {
  if (is_final() || (is_running() && !call.is_answer && call.known < known()))
    return Tell(from, false);
  Send(call.to != ring_.self() || call.is_answer ? call : AnswerTo(call));
}

void FormatGossip::Describe(api::Report& report) const {
  report.Show({"format", "in_force"}, unsigned{ring_.format()});
  report.Show({"format", "known"}, unsigned{known()});
  report.Show({"format", "newest"}, unsigned{kNewestFormat});
  report.Show({"format", "revision"}, kFormatRevision);
  report.Gauge("format", "The format version that is in force in this region.", ring_.format());
  report.Counter("outdated_messages_total",
                 "Messages that were dropped because their sender has not been upgraded.",
                 refused_messages_);
}

}  // namespace meridian::local
