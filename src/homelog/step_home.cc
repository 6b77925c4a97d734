// The part of a step that only the home takes.

#include <algorithm>

#include "base/check.h"
#include "homelog/step.h"

namespace meridian::homelog {
namespace {

constexpr Duration kFirstReportsComeWithin = kBeat * 3 / 2;

std::string NamesOfVoters(const Settings& settings, const Voters& voters) {
  std::string names;
  for (const CopyId voter : voters.ids) {
    names += (names.empty() ? "" : ", ") + settings.NameOf(voter.region);
  }
  return names;
}

}  // namespace

// A region that was wiped is blank too, so every other one has to say that it holds nothing, and
// say so after it has heard of this copy. A home that has just served without a log was not wiped.
// It waits only a moment for a silent region, which may be joining, and goes on serving while it is
// copied.
void Step::BeginLog() {
  if (!result_.has_rows && settings_.self != settings_.first_home) return;
  const bool may_go_on = settings_.has_served_alone && !result_.is_new_reign &&
                         now_ - memory_.reign_began >= kFirstReportsComeWithin;
  bool has_heard_all = !memory_.peers.empty();
  for (const auto& [region, peer] : memory_.peers) {
    if (peer.standing.condition != Condition::kBlank || peer.standing.has_rows) return;
    if (peer.echoed_copy == own_.id && memory_.Heard(now_, region) != nullptr) continue;
    if (!may_go_on) return;
    has_heard_all = false;
  }
  const bool is_nothing = !result_.has_rows && !has_heard_all;
  BecomeHome({{is_nothing ? kGenerationOfNothing : 1, own_.id}, 0, own_.id},
             Voters{{own_.id}, 1, 0, result_.has_rows || settings_.has_served_alone},
             "begins its log");
}

// No entry has to carry these rows, because every standby begins with a copy.
void Step::CloseAwaitedDatabases() {
  const auto close = [&](const Notes& notes) {
    for (const NamespaceId space : notes.awaited)
      copy_.rows().Write({space, settings_.closing.row.key}, settings_.closing.value);
  };
  close(settings_.notes);
  for (const auto& [region, peer] : memory_.peers) close(peer.notes);
}

void Step::BecomeHome(const Term& term, std::optional<Voters> voters, const std::string& how) {
  if (own_.condition == Condition::kBlank && !result_.has_rows) CloseAwaitedDatabases();
  if (const RegionId last = own_.last.at.term.home.region;
      last != RegionId{} && last != settings_.self) {
    result_.failover = "from " + settings_.NameOf(last) + " to " +
                       settings_.NameOf(settings_.self) +
                       (voters                             ? ", by force"
                        : own_.last.heir == settings_.self ? ", by a handover"
                                                           : ", by an election");
  }
  own_.promised = term;
  own_.is_home = true;
  own_.condition = Condition::kComplete;
  own_.inherited_from = own_.last.at.term.home.region;
  own_.inherited_ms = own_.last.time_ms;
  result_.has_rows = false;
  result_.is_beat = true;
  EntryHeader header = copy_.NextHeader(now_ms_);
  if (voters) header.voters = *std::move(voters);
  Write(std::move(header));
  Note(how + " as the home, in round " + std::to_string(term.round) + " of generation " +
       std::to_string(term.generation.number));
}

// Its disks have gone back in time, and no node has noticed.
bool Step::HasLostEntries() const {
  if (own_.is_home && memory_.mismatched == own_.promised) return true;
  return own_.is_home && std::ranges::any_of(memory_.peers, [&](const auto& peer) {
           const Position& theirs = peer.second.standing.last;
           return theirs.term == own_.promised && theirs.index > own_.last.at.index;
         });
}

void Step::Write(EntryHeader header) {
  MERIDIAN_CHECK(own_.is_home && header.at.term == own_.promised);
  result_.written = Entry{std::move(header)};
  copy_.Apply(*result_.written);
}

// It writes nothing meanwhile, so that a further sequencer finds the same gap in the log.
bool Step::ListensForStandby() {
  if (!memory_.MayBeReplaced(now_, own_)) return false;
  if (own_.last.at == memory_.resumed_at) return now_ < memory_.listens_until;
  const auto gap_ms = static_cast<std::uint64_t>(Milliseconds(kHeardFor));
  result_.resumes = result_.is_new_reign && now_ms_ >= own_.last.time_ms + gap_ms;
  return result_.resumes;
}

void Step::Lead() {
  if (result_.written || ListensForStandby()) return;
  own_.committed = memory_.CommittedOf(own_);
  bool has_listener = own_.last.voters.ids.size() == 1 || result_.is_new_reign;
  for (const auto& [region, peer] : memory_.peers) {
    if (!memory_.SendsTo(now_, region)) continue;
    has_listener = true;
    if (memory_.Leads(own_)) Supply(region, peer.progress);
  }
  EntryHeader header = copy_.NextHeader(now_ms_);
  std::optional<Voters> voters = memory_.NextVoters(now_, own_);
  if (voters) {
    header.voters = *std::move(voters);
    Note("makes " + NamesOfVoters(settings_, header.voters) + " its voters");
    // Voters change one at a time, and only after the last change is committed.
    const Voters& former = own_.last.voters;
    MERIDIAN_CHECK(header.voters.ids.size() <= former.ids.size() + 1);
    MERIDIAN_CHECK(own_.committed >= former.since);
    MERIDIAN_CHECK(header.voters.Has(own_.id) || !former.Has(own_.id));
  } else if (header.heir = memory_.Heir(now_, own_); header.heir != RegionId{}) {
    Note("hands over to " + settings_.NameOf(header.heir) +
         (settings_.is_unfit ? ", because of its disks" : ""));
  }
  const bool is_news = header.voters.since == header.at.index || header.heir != RegionId{};
  const bool is_awaited = memory_.Leads(own_) && memory_.awaited >= header.at.index;
  if (own_.last.heir == RegionId{} && (is_news || is_awaited || (result_.is_beat && has_listener)))
    Write(std::move(header));
  const std::uint64_t floor = own_.floor;
  Trim(memory_.TrimBound(own_), memory_.TrimBoundInNeed(own_));
  // Only committed entries are trimmed, except by two voters that are to survive a node.
  MERIDIAN_CHECK(own_.floor == floor || own_.floor <= memory_.CommittedOf(own_) ||
                 (!settings_.survives_region && own_.last.voters.ids.size() <= 2));
}

// The requests of this batch send their entries themselves, unless their outcome is lost. Those are
// found at the next beat.
void Step::Supply(RegionId region, const Progress& progress) {
  if (const std::optional<PageOrder> page = progress.WantedPage()) {
    Rows::Listing listing = copy_.rows().List(page->from, {}, page->rows_max);
    result_.pages[region] = {memory_.peers.at(region).standing.copy, page->from,
                             std::move(listing.until), own_.last, std::move(listing.rows)};
  }
  const std::uint64_t known = (result_.is_beat ? own_ : memory_.state).last.at.index;
  if (!progress.WantsEntries(own_, known)) return;
  std::vector<Entry>& entries = result_.entries[region];
  std::uint64_t missing = 0;
  Budget budget(progress.room());
  for (std::uint64_t index = progress.sent() + 1;
       index <= std::min(progress.limit(), own_.last.at.index) && !budget.IsSpent(); ++index) {
    std::optional<Entry> entry = copy_.ReadEntry(index);
    budget.Spend(1, entry ? SizeOf(*entry) : 0);
    if (!entry) missing = index;
    if (missing == 0) entries.push_back(*std::move(entry));
  }
  // If this run counts, the entry is really gone, and whoever needs it has to be copied.
  if (missing != 0) Trim(missing, missing);
}

std::string Step::ObjectionToMove(RegionId region) const {
  const std::string name = settings_.NameOf(region);
  if (!own_.is_home) return settings_.NameOf(settings_.self) + " is not its home";
  if (region == settings_.self) return {};
  if (!settings_.members.contains(region)) return name + " has no copy of it";
  if (!settings_.Stays(region)) return name + " is giving its copy up";
  const Peer* const peer = memory_.Heard(now_, region);
  if (peer == nullptr) return settings_.NameOf(settings_.self) + " does not hear " + name;
  if (!own_.last.voters.Has(peer->standing.copy)) return name + " has no complete copy of it yet";
  if (!memory_.WouldHandOn(now_, region)) return {};
  return "the disks of " + name + " are low on space, hung or not filled yet";
}

}  // namespace meridian::homelog
