#include "local/upgrade/format_gossip.h"

#include <algorithm>
#include <string>
#include <vector>

#include "base/hash.h"

namespace meridian::local {
namespace {

constexpr Duration kNoticeInterval = std::chrono::seconds(1);
constexpr Duration kWarningInterval = std::chrono::minutes(1);
// Peers speak at least once a second. A silent one may come back as another release.
constexpr Duration kPeerForgottenAfter = std::chrono::seconds(4);

}  // namespace

FormatGossip::FormatGossip(const topology::Ring& ring, Turn& turn, Log& log, Protocol ceiling)
    : ring_(ring), turn_(turn), log_(log), ceiling_(ceiling) {
  if (ceiling < kFormatProtocol) Learn(kOldestFormat);
}

// The first view of every region has the oldest format, so that proves nothing.
Format FormatGossip::known() const {
  return ring_.format() > kOldestFormat ? ring_.format() : learned_;
}

bool FormatGossip::Admit(Moment now, const Message& message) {
  const bool is_new = message.speaks >= kFormatProtocol;
  if (is_final()) {
    if (!is_new) Refuse(now, message.from);
    return is_new;
  }
  peers_[message.from] = {is_new, now.monotonic};
  if (!is_new) Learn(kOldestFormat);
  return true;
}

// The notice lifts the ceiling of a process that has one. The previous release logs it as unknown.
void FormatGossip::Refuse(Moment now, ProcessId from) {
  ++refused_messages_;
  const auto [entry, is_first] = refused_.try_emplace(from, Refused{now.monotonic, now.monotonic});
  Refused& refused = entry->second;
  if (now.monotonic < refused.next_notice) return;
  refused.next_notice = now.monotonic + kNoticeInterval;
  turn_.Send(from, Pack(FormatNotice{known(), false}));
  if (now.monotonic < refused.next_warning) return;
  refused.next_warning = now.monotonic + kWarningInterval;
  log_.Write(Severity::kWarning,
             ring_.topology().NameOf(from) + " runs a release older than the system's format " +
                 std::to_string(known()) + "; it must be upgraded before it can take part");
}

void FormatGossip::OnNotice(ProcessId from, const FormatNotice& notice) {
  Learn(std::min(notice.format, kNewestFormat));
  if (notice.wants_answer && notice.format < known() && speaks() >= kFormatProtocol) {
    turn_.Send(from, Pack(FormatNotice{known(), false}));
  }
}

void FormatGossip::Tick(Moment now) {
  if (now.monotonic < NextDeadline()) return;
  next_notice_ = now.monotonic + kNoticeInterval;
  std::erase_if(peers_, [&](const auto& peer) {
    return now.monotonic - peer.second.heard_at > kPeerForgottenAfter;
  });
  if (speaks() < kFormatProtocol) return;
  for (const auto& [process, peer] : peers_) {
    if (peer.is_new) turn_.Send(process, Pack(FormatNotice{known(), true}));
  }
}

// Only gateways are connected to other regions. They are drawn, because one of them may be dead.
std::optional<ProcessId> FormatGossip::NextHop(ProcessId to) {
  const ProcessId self = ring_.self();
  const bool is_gateway = self.role == Role::kGateway;
  if (to.region == self.region || (is_gateway && to.role == Role::kGateway)) return to;
  std::vector<ProcessId> gateways;
  for (const auto& [process, peer] : peers_) {
    const bool is_on_way = process.region == (is_gateway ? to.region : self.region);
    if (peer.is_new && is_on_way && process.role == Role::kGateway) gateways.push_back(process);
  }
  if (gateways.empty()) return std::nullopt;
  return gateways[HashOf("relay", ++relayed_) % gateways.size()];
}

// The previous release is never sent a call. The process before it answers in its place.
std::optional<FormatCall> FormatGossip::Send(const FormatCall& call) {
  const std::optional<ProcessId> hop = NextHop(call.to);
  const auto peer = hop ? peers_.find(*hop) : peers_.end();
  if (peer == peers_.end()) return std::nullopt;
  if (peer->second.is_new) {
    turn_.Send(*hop, Pack(call));
    return std::nullopt;
  }
  if (call.is_answer) return std::nullopt;
  return FormatCall{call.round, call.to, call.from, true, kOldestFormat, 0, kOldestFormat, {}};
}

std::optional<FormatCall> FormatGossip::OnCall(ProcessId from, const FormatCall& call) {
  if (is_final()) {
    turn_.Send(from, Pack(FormatNotice{known(), false}));
  } else if (call.to != ring_.self()) {
    if (const auto answer = Send(call)) Send(*answer);
  } else if (call.is_answer) {
    return call;
  } else {
    Send({call.round, call.to, call.from, true, newest(), kFormatRevision, known(),
          ring_.topology().epoch});
  }
  return std::nullopt;
}

void FormatGossip::Describe(api::Report& report) const {
  report.Show({"format", "in_force"}, unsigned{ring_.format()});
  report.Show({"format", "known"}, unsigned{known()});
  report.Show({"format", "newest"}, unsigned{newest()});
  report.Show({"format", "revision"}, kFormatRevision);
  report.Gauge("format", "The format version that is in force in this region.", ring_.format());
  report.Counter("outdated_messages_total",
                 "Messages that were dropped because their sender has not been upgraded.",
                 refused_messages_);
}

}  // namespace meridian::local
