#include "node/standbys/member_report.h"

#include <algorithm>

#include "api/home_report.h"
#include "api/request_rules.h"

namespace meridian::node {
namespace {

api::CopyCondition ReportedCondition(homelog::Condition condition) {
  switch (condition) {
    case homelog::Condition::kBlank: return api::CopyCondition::kBlank;
    case homelog::Condition::kDoubtful: return api::CopyCondition::kDoubtful;
    case homelog::Condition::kComplete: return api::CopyCondition::kComplete;
    case homelog::Condition::kClearing:
    case homelog::Condition::kCopying: break;
  }
  return api::CopyCondition::kCopying;
}

api::HomePeerReport ReportOfPeer(Instant now, const homelog::Memory& memory, RegionId region) {
  const homelog::State& own = memory.state;
  const homelog::Peer& peer = memory.peers.at(region);
  const homelog::Standing& theirs = peer.standing;
  api::HomePeerReport report{region, memory.Heard(now, region) != nullptr};
  const bool is_known = theirs.copy != homelog::CopyId{};
  if (is_known) report.condition = ReportedCondition(theirs.condition);
  report.is_voter = is_known ? own.last.voters.Has(theirs.copy) &&
                                   theirs.condition == homelog::Condition::kComplete
                             : own.last.voters.HasRegion(region);
  if (!memory.Leads(own) || !peer.progress.is_matched() || theirs.promised != own.promised)
    return report;
  report.behind_entries = own.last.at.index - std::min(own.last.at.index, theirs.last.index);
  report.behind_ms = own.last.time_ms - std::min(own.last.time_ms, theirs.last_ms);
  return report;
}

api::HomeReport ReportOfMember(Instant now, const homelog::Memory& memory) {
  const homelog::State& own = memory.state;
  const homelog::Term& term = own.last.at.term;
  api::HomeReport report{.region = memory.settings.self,
                         .condition = ReportedCondition(own.condition),
                         .is_voter = own.last.voters.Has(own.id),
                         .is_home = own.is_home,
                         .last = {term.generation.number, term.round, own.last.at.index,
                                  term.home.region, own.last.time_ms},
                         .committed = memory.CommittedOf(own),
                         .log_bytes = own.log_bytes,
                         .inherited_from = own.inherited_from,
                         .inherited_ms = own.inherited_ms,
                         .discarded = own.next_discard - own.first_discard};
  if (const std::optional<homelog::Refusal> refusal = memory.RefusalOf(now, own)) {
    report.why_not_serving = refusal->why;
    if (!own.is_home) report.follows = refusal->home;
  }
  for (const homelog::CopyId voter : own.last.voters.ids) report.voters.push_back(voter.region);
  std::ranges::sort(report.voters);
  for (const auto& [region, peer] : memory.peers) {
    report.peers.push_back(ReportOfPeer(now, memory, region));
  }
  return report;
}

api::DiscardedPage PageOfDiscards(const homelog::OrderResult& result) {
  api::DiscardedPage page{.next = result.next};
  for (const homelog::Discard& discard : result.discards) {
    page.writes.push_back({discard.time_ms, discard.index, discard.undone_ms});
    Result<api::WrittenCommands> written = Decode<api::WrittenCommands>(discard.commands);
    if (written) page.writes.back().written = std::move(*written);
  }
  return page;
}

// A standby that has not followed this sequencer yet counts as behind for as long as that has led.
void DescribeStandby(Instant now, const std::string& name, const homelog::Memory& memory,
                     const api::HomePeerReport& peer, api::Report& report) {
  const std::string region = memory.settings.NameOf(peer.region);
  const Duration behind =
      peer.behind_ms
          ? Duration(std::chrono::milliseconds(static_cast<std::int64_t>(*peer.behind_ms)))
          : now - std::max(memory.led_since, memory.reign_began);
  report.Show({"homes", name, "standbys", region, "copy"},
              std::string(peer.condition ? NameOf(*peer.condition) : "unknown"));
  report.Show({"homes", name, "standbys", region, "heard"}, peer.is_heard);
  report.Show({"homes", name, "standbys", region, "voter"}, peer.is_voter);
  report.Show({"homes", name, "standbys", region, "behind_ms"}, Milliseconds(behind));
  const api::Report::Labels labels{{"placement", name}, {"standby", region}};
  report.Seconds("home_standby_behind_seconds",
                 "How much older a standby's last entry is than the home's.", behind, labels);
  const bool is_ready = peer.is_heard && peer.is_voter && peer.behind_ms;
  report.Gauge("home_standby_ready", "1 while a standby follows the home, and could be elected.",
               is_ready ? 1 : 0, labels);
}

}  // namespace

api::ClientAnswer AnswerOfOrder(Instant now, const homelog::Memory& memory,
                                const homelog::OrderResult& result) {
  if (!result.refusal.empty()) {
    return Refused(result.may_be_repeated ? api::Status::kUnavailable : api::Status::kConflict,
                   result.refusal);
  }
  api::ClientAnswer answer{.values = {Encode(ReportOfMember(now, memory))}};
  if (result.order.kind == homelog::Order::Kind::kDiscards) {
    answer.values.push_back(Encode(PageOfDiscards(result)));
  }
  return answer;
}

void DescribeHome(Instant now, const std::string& name, const homelog::Memory& memory,
                  api::Report& report) {
  const api::HomeReport home = ReportOfMember(now, memory);
  const bool serves = home.why_not_serving.empty();
  report.Show({"homes", name, "is_home"}, home.is_home);
  report.Show({"homes", name, "serves"}, serves);
  if (!serves) report.Show({"homes", name, "why_not"}, home.why_not_serving);
  report.Show({"homes", name, "copy"}, std::string(NameOf(home.condition)));
  report.Show({"homes", name, "generation"}, home.last.generation);
  report.Show({"homes", name, "round"}, home.last.round);
  report.Show({"homes", name, "index"}, home.last.index);
  report.Show({"homes", name, "discarded"}, home.discarded);
  const api::Report::Labels labels{{"placement", name}};
  report.Gauge("home_serving", "1 where this region is the home and runs commands, 0 at a standby.",
               serves ? 1 : 0, labels);
  report.Gauge("home_log_bytes", "The size of the entries that this region keeps.", home.log_bytes,
               labels);
  report.Gauge("home_discarded_requests",
               "Requests that this region has undone in the last seven days, though their clients "
               "may have been answered.",
               home.discarded, labels);
  for (const api::HomePeerReport& peer : home.peers) {
    if (home.is_home && memory.settings.Stays(peer.region))
      DescribeStandby(now, name, memory, peer, report);
  }
}

}  // namespace meridian::node
