#include "homelog/member.h"

#include <algorithm>
#include <functional>

#include "base/check.h"

namespace meridian::homelog {
namespace {

using std::chrono::milliseconds;

constexpr Duration kAfterFailedLogStep = milliseconds(100);
constexpr Duration kBetweenPolls = milliseconds(200);
constexpr Duration kBetweenProbes = milliseconds(200);
// A candidate is given this long to win, by itself and by those who have voted for it.
constexpr Duration kElectionTakes = milliseconds(1500);
// A home that is only busy is waited for so long after its last append.
constexpr Duration kBusyHomeAwaitedFor = std::chrono::seconds(20);
constexpr Duration kOrdersHoldFor = std::chrono::seconds(10);
constexpr Duration kBetweenEndsOfHome = milliseconds(100);
constexpr std::uint64_t kPulseMsMax = std::uint64_t{1} << 50;  // No clock overflows with this.
constexpr std::uint64_t kIndexMax = std::uint64_t{1} << 62;    // No log overflows from here.
constexpr std::uint64_t kEntriesWorthATrim = 256;
constexpr std::size_t kAppendBytesMax = std::size_t{256} << 10;
constexpr std::size_t kInboxMessagesMax = 2048;
constexpr std::size_t kInboxBytesMax = std::size_t{8} << 20;

// Pages come first, in the order of their places, because entries must not pass the index at which
// one was read.
std::pair<std::uint64_t, ByteView> RankInInbox(const Message& message) {
  const Append& append = message.append;
  if (append.page) return {0, append.page->from};
  return {append.entries.empty() ? 0 : append.entries.front().header.at.index, {}};
}

std::size_t BytesInInbox(const Message& message) {
  std::size_t bytes = message.append.page ? SizeOf(message.append.page->rows) : 0;
  for (const Entry& entry : message.append.entries) bytes += SizeOf(entry);
  return bytes;
}

bool IsWellFormed(const EntryHeader& header) {
  return header.at.index != 0 && header.at.index <= kIndexMax && !header.voters.ids.empty();
}

// A region sends appends only in a term of its own, so a home never follows one of its own term.
bool IsWellFormed(const Message& message) {
  if (message.kind != Message::Kind::kAppend) return true;
  const Append& append = message.append;
  return message.from.promised.home.region == message.from.copy.region &&
         (!append.page || IsWellFormed(append.page->after)) &&
         std::ranges::all_of(append.entries,
                             [](const Entry& entry) { return IsWellFormed(entry.header); });
}

// A request that writes nothing waits for the next entry, which shows that this was still the home.
Logged WriteRequest(const Settings& settings, std::uint64_t now_ms, Copy& copy,
                    std::vector<Change> changes, Bytes commands) {
  Logged logged;
  EntryHeader header = copy.NextHeader(now_ms);
  if (settings.survives_region && header.voters.ids.size() > 1) logged.awaits = header.at;
  if (changes.empty()) return logged;
  logged.entry = Entry{std::move(header), std::move(changes)};
  copy.Apply(*logged.entry, {std::move(commands), logged.awaits.has_value()});
  copy.Save();
  return logged;
}

// No other region can have become the home. Either a majority has just heard this one, or there is
// no majority without it, neither of the latest voters nor of the committed ones.
void CheckIsSoleHome(Instant now, const Memory& memory, const State& own) {
  MERIDIAN_CHECK(own.is_home && own.last.heir == RegionId{} && own.reign == memory.state.reign);
  const Voters& voters = own.last.voters;
  const bool has_lease =
      memory.Leads(own) && now - std::max(memory.leased_at, memory.echoed_at) < kLease;
  MERIDIAN_CHECK(has_lease || (!memory.settings.survives_region && voters.ids.size() <= 2));
  MERIDIAN_CHECK(has_lease || voters.former_count <= 2 || memory.CommittedOf(own) >= voters.since);
}

}  // namespace

Member::Member(Settings settings, std::uint64_t seed) : random_(seed) {
  Configure(std::move(settings));
}

void Member::Configure(Settings settings) {
  memory_.settings = std::move(settings);
  if (memory_.settings.Stays(memory_.settings.self)) has_stepped_as_leaver_ = false;
  const auto& members = memory_.settings.members;
  std::erase_if(memory_.peers, [&](const auto& peer) { return !members.contains(peer.first); });
  for (const auto& [region, name] : members) {
    if (region != memory_.settings.self) memory_.peers.try_emplace(region);
  }
}

// What it notes here only ever delays a vote or renews a fact, so it needs no transaction.
void Member::Receive(Instant now, Message message) {
  const Standing& from = message.from;
  const auto at = memory_.peers.find(from.copy.region);
  if (at == memory_.peers.end() || !IsWellFormed(message)) return;
  Peer& peer = at->second;
  const State& own = memory_.state;
  if (message.kind == Message::Kind::kBusy) {
    if (from.promised == own.promised && now - memory_.appended_at < kBusyHomeAwaitedFor)
      memory_.heard_home_at = now;
    return;
  }
  const bool is_new = from.copy != peer.standing.copy;
  if (is_new || from.serial >= peer.standing.serial || now - peer.heard_at >= kHeardFor) {
    peer.standing = from;
    peer.echoed_copy = message.echoed_copy;
    peer.echoed_index = message.echoed_index;
    peer.heard_at = now;
    peer.notes = message.notes;
    if (peer.notes.fitness > Fitness::kSlow) peer.unfit_at = now;
    // A step finds out whether the home has only missed an outcome, or has forgotten entries.
    if (memory_.Leads(own) && from.last.term == own.promised && from.last > own.last.at) {
      has_work_ = true;
    } else if (memory_.Leads(own)) {
      peer.progress.OnReport(now, from, own);
      Commit();
      if (peer.notes.echo.index != 0) CountEchoes();
    }
  }
  if (is_new) newly_heard_.push_back(from.copy.region);
  has_work_ = has_work_ || is_new || message.kind != Message::Kind::kReport ||
              (own.condition == Condition::kBlank && own.id.region == memory_.settings.first_home);
  if (message.kind == Message::Kind::kAppend && from.promised >= own.promised) {
    memory_.heard_home_at = memory_.appended_at = now;
    NoteEndOfHome(now, message);
  }
  if (message.kind == Message::Kind::kMismatch) memory_.mismatched = from.promised;
  CountVoice(message);
  if (message.kind == Message::Kind::kAppend || message.kind == Message::Kind::kPoll ||
      message.kind == Message::Kind::kAsk) {
    Keep(std::move(message));
  }
}

void Member::NoteEndOfHome(Instant now, const Message& append) {
  auto& ends = memory_.ends_of_home;
  while (!ends.empty() && now - ends.front().first >= kStaleAtMost) ends.pop_front();
  const Pulse& pulse = append.notes.echo.pulse;
  if (pulse.empty() || pulse.reign != memory_.state.reign) return;
  const Instant at(milliseconds(std::min<std::uint64_t>(pulse.at_ms, kPulseMsMax)));
  if (ends.empty() || at >= ends.back().first + kBetweenEndsOfHome)
    ends.emplace_back(at, append.from.last);
}

Pulse Member::PulseFor(RegionId region, Message::Kind kind) const {
  const State& own = memory_.state;
  if (kind == Message::Kind::kAppend) return memory_.peers.at(region).echoed_pulse;
  if (own.is_home || region != own.promised.home.region) return {};
  const std::int64_t at_ms = Milliseconds(memory_.stepped_at.time_since_epoch());
  return at_ms < 0 ? Pulse{} : Pulse{own.reign, static_cast<std::uint64_t>(at_ms)};
}

void Member::CountVoice(const Message& message) {
  Campaign& campaign = memory_.campaign;
  if (message.kind == Message::Kind::kWilling && campaign.is_polling) {
    campaign.willing.insert(message.from.copy);
  } else if (message.kind == Message::Kind::kVote && message.from.promised == campaign.term) {
    campaign.votes.insert(message.from.copy);
  }
}

// What is dropped is furthest ahead, and the home sends it again.
void Member::Keep(Message message) {
  const auto place = std::ranges::upper_bound(inbox_, RankInInbox(message), {}, RankInInbox);
  inbox_bytes_ += BytesInInbox(message);
  inbox_.insert(place, std::move(message));
  while (inbox_.size() > kInboxMessagesMax ||
         (inbox_bytes_ > kInboxBytesMax && inbox_bytes_ > BytesInInbox(inbox_.back()))) {
    inbox_bytes_ -= BytesInInbox(inbox_.back());
    inbox_.pop_back();
  }
}

void Member::Obey(Order order) {
  orders_.push_back(order);
  has_work_ = true;
}

Instant Member::StepDue(Instant now) const {
  if (running_) return kNever;
  Instant due =
      has_work_ ? kLongAgo : std::min(memory_.beat_at, PollsAt(memory_, memory_.state, now));
  if (memory_.Leads(memory_.state) && !memory_.AwaitsStandby(now, memory_.state))
    due = std::min(due, StepDueAtHome(now));
  return std::max(due, rests_until_);
}

Instant Member::StepDueAtHome(Instant now) const {
  const State& own = memory_.state;
  const bool must_write = own.last.heir == RegionId{} && memory_.awaited > own.last.at.index;
  const bool must_trim = memory_.TrimBound(own) >= own.floor + kEntriesWorthATrim;
  if (must_write || must_trim || memory_.HigherTerm(own) || memory_.NextVoters(now, own) ||
      memory_.Heir(now, own) != RegionId{}) {
    return kLongAgo;
  }
  Instant due = kNever;
  for (const auto& [region, peer] : memory_.peers) {
    const Progress& progress = peer.progress;
    if (!memory_.SendsTo(now, region)) continue;
    if (progress.WantedPage()) return kLongAgo;
    if (progress.WantsEntries(own, own.last.at.index)) return kLongAgo;
    due = std::min(due, progress.rewinds_at());
    if (!progress.is_matched() && !progress.is_copying())
      due = std::min(due, peer.probed_at + kBetweenProbes);
  }
  return due;
}

void Member::BeginStep(Instant now) {
  MERIDIAN_CHECK(!running_);
  MERIDIAN_CHECK(std::ranges::is_sorted(inbox_, {}, RankInInbox));
  running_ = {random_.Next() | 1, std::exchange(inbox_, {}), std::exchange(orders_, {})};
  inbox_bytes_ = 0;
  has_work_ = false;
  for (auto& [region, peer] : memory_.peers) {
    peer.progress.RewindIfLate(now, memory_.state);
    peer.pulse_before_step = peer.notes.echo.pulse;
  }
}

std::optional<StepResult> Member::RunStep(Moment now, Rows& rows) const {
  Copy copy(rows);
  if (!copy.is_readable()) return std::nullopt;
  return Step(now, memory_, running_.value(), copy).Run();
}

std::vector<Order> Member::FailStep(Instant now) {
  rests_until_ = now + kAfterFailedLogStep;
  has_work_ = true;
  return std::exchange(running_, std::nullopt).value().orders;
}

std::vector<Order> Member::Pause() {
  inbox_.clear();
  inbox_bytes_ = 0;
  memory_.state.reign = 0;
  has_work_ = true;
  return std::exchange(orders_, {});
}

void Member::EndStep(Instant now, const StepResult& result) {
  StepInput input = std::exchange(running_, std::nullopt).value();
  for (const std::size_t place : result.kept) Keep(std::move(input.messages[place]));
  has_work_ = has_work_ || result.has_more;
  has_stepped_as_leaver_ = !memory_.settings.Stays(memory_.settings.self);
  if (result.is_beat) memory_.beat_at = result.ran_at + kBeat;
  memory_.stepped_at = now;
  for (auto& [region, peer] : memory_.peers) peer.echoed_pulse = peer.pulse_before_step;
  open_.clear();
  FollowRole(now, result);
  FollowCampaign(now, result);
  for (const auto& [region, kind] : std::set(result.replies.begin(), result.replies.end())) {
    if (memory_.peers.contains(region)) Send(region, kind);
  }
  if (memory_.Leads(memory_.state)) Ship(now, result);
  for (const auto& [region, peer] : memory_.peers) {
    if (result.polls) Send(region, Message::Kind::kPoll);
    if (result.asks) Send(region, Message::Kind::kAsk);
    if (result.is_beat || std::ranges::count(newly_heard_, region) != 0)
      Send(region, Message::Kind::kReport, true);
  }
  newly_heard_.clear();
  for (const OrderResult& done : result.orders) {
    if (!done.refusal.empty()) continue;
    if (done.order.kind == Order::Kind::kStand) memory_.stands_until = now + kOrdersHoldFor;
    if (done.order.kind != Order::Kind::kMove) continue;
    memory_.moves_to = done.order.region;
    memory_.moves_until = now + kOrdersHoldFor;
  }
}

void Member::FollowRole(Instant now, const StepResult& result) {
  Memory& memory = memory_;
  const State& own = memory.state = result.state;
  memory.has_rows = result.has_rows;
  if (result.followed.index != 0) memory.followed = result.followed;
  if (result.is_new_reign) {
    memory.reign_began = now;
    if (!own.is_home) memory.heard_home_at = now;
  }
  if (!own.is_home) return;
  // Within one reign and term, this node runs every request.
  if (result.is_new_reign || memory.led != own.promised)
    uncommitted_ = UncommittedRows(own.last.at.index);
  if (result.resumes) {
    memory.resumed_at = own.last.at;
    memory.listens_until = now + kListensAfterStart;
  }
  if (memory.led != own.promised) {
    memory.led = own.promised;
    memory.led_since = now;
    memory.committed = memory.released = memory.awaited = 0;
    memory.written.clear();
    memory.leased_at = memory.echoed_at = memory.moves_until = memory.stands_until = kLongAgo;
    memory.handed_over_at = kNever;
    for (auto& [region, peer] : memory.peers) {
      peer.progress = Progress(own.last.at.index - (result.written ? 1 : 0));
    }
  }
  if (own.last.heir != RegionId{}) memory.handed_over_at = std::min(memory.handed_over_at, now);
  if (result.written) memory.written.emplace_back(result.written->header.at.index, result.ran_at);
  while (!memory.written.empty() && now - memory.written.front().second >= kLeaseByEchoes) {
    memory.written.pop_front();
  }
  Commit();
}

void Member::FollowCampaign(Instant now, const StepResult& result) {
  Campaign& campaign = memory_.campaign;
  const State& own = memory_.state;
  if (result.asks || result.has_voted) {
    campaign = {.polls_at = now + kElectionTakes, .term = result.asks ? own.promised : Term{}};
  } else if (result.polls) {
    campaign.is_polling = true;
    campaign.polls_at = now + kBetweenPolls + milliseconds(random_.Below(100));
  } else if (PollsAt(memory_, own, now) > std::max(now, campaign.polls_at)) {
    campaign.is_polling = false;
    campaign.willing.clear();
  }
  // A sole voter is its own majority.
  has_work_ = has_work_ || ((result.polls || result.asks) && own.last.voters.ids.size() == 1);
}

// Only a decided step repeats anything, so a home that has lost its quorum falls silent.
void Member::Ship(Instant now, const StepResult& result) {
  for (auto& [region, peer] : memory_.peers) {
    if (!memory_.SendsTo(now, region)) continue;
    const auto page = result.pages.find(region);
    if (page != result.pages.end() && page->second.copy == peer.standing.copy) {
      peer.progress.OnPageSent(now, page->second);
      AppendTo(region).page = page->second;
      open_.erase(region);
      peer.probed_at = now;
    }
    if (const auto read = result.entries.find(region); read != result.entries.end()) {
      for (const Entry& entry : read->second) Offer(now, region, entry);
    }
    if (result.written) Offer(now, region, *result.written);
    const bool is_probed = !peer.progress.is_matched() && now >= peer.probed_at + kBetweenProbes;
    if (!result.is_beat && !is_probed) continue;
    AppendTo(region);
    peer.probed_at = now;
  }
}

void Member::Offer(Instant now, RegionId region, const Entry& entry) {
  if (!memory_.SendsTo(now, region) || !memory_.peers.at(region).progress.Take(now, entry)) return;
  const std::size_t size = SizeOf(entry);
  if (size >= kAppendBytesMax) open_.erase(region);  // Earlier entries need not wait for it.
  AppendTo(region).entries.push_back(entry);
  std::size_t& bytes = open_.at(region).second;
  bytes += size;
  if (bytes >= kAppendBytesMax) open_.erase(region);
}

// An entry of an earlier term may be held by a majority and still be replaced.
void Member::Commit() {
  const State& own = memory_.state;
  MERIDIAN_CHECK(memory_.Leads(own));
  const Voters& voters = own.last.voters;
  std::vector<std::uint64_t> held;
  for (const CopyId voter : voters.ids) {
    const auto peer = memory_.peers.find(voter.region);
    held.push_back(voter == own.id               ? own.last.at.index
                   : peer != memory_.peers.end() ? peer->second.progress.HeldBy(voter)
                                                 : 0);
  }
  std::ranges::sort(held, std::greater());
  const std::uint64_t index = std::min(held.at(held.size() / 2), own.last.at.index);
  if (index < own.history.FirstOfLastTerm()) return;
  const std::uint64_t released = memory_.released;
  memory_.committed = std::max(memory_.committed, index);
  if (voters.ids.size() > 1 || voters.may_serve_alone) {
    memory_.released = std::max(memory_.released, index);
  }
  // A reply is released only when two regions hold its entry, unless one may serve alone.
  const auto holders =
      std::ranges::count_if(held, [&](std::uint64_t last) { return last >= memory_.released; });
  MERIDIAN_CHECK(memory_.released == released || holders >= 2 || voters.may_serve_alone);
  MERIDIAN_CHECK(memory_.released <= memory_.committed);
  uncommitted_.Forget(memory_.released);
  for (auto& written = memory_.written; !written.empty() && written.front().first <= index;) {
    memory_.leased_at = written.front().second;
    written.pop_front();
  }
}

// An echo keeps its standby from voting for as long as a held entry does. That needs an entry of
// this term there, because a log that ends with an earlier handover may vote at any time.
void Member::CountEchoes() {
  const State& own = memory_.state;
  for (const auto& beat : memory_.written) {
    const auto has_heard = [&](CopyId voter) {
      const auto peer = memory_.peers.find(voter.region);
      if (peer == memory_.peers.end()) return voter == own.id;
      const Standing& theirs = peer->second.standing;
      return theirs.copy == voter && theirs.condition == Condition::kComplete &&
             theirs.promised == own.promised && theirs.last.term == own.promised &&
             peer->second.notes.echo.index >= beat.first;
    };
    if (!own.last.voters.IsMajority(has_heard)) return;
    memory_.echoed_at = std::max(memory_.echoed_at, beat.second);
  }
}

Logged Member::Log(Moment now, Copy& copy, std::vector<Change> changes, Bytes commands,
                   bool affects_all) const {
  const State& own = copy.state();
  CheckIsSoleHome(now.monotonic, memory_, own);
  const Position next{own.promised, own.last.at.index + 1};
  Logged logged = WriteRequest(memory_.settings, EpochMilliseconds(now.wall), copy,
                               std::move(changes), std::move(commands));
  // Under `region` every reply waits for an entry that the log lacked when its request began.
  MERIDIAN_CHECK(logged.awaits == next || !memory_.settings.survives_region ||
                 own.last.voters.ids.size() <= 1);
  if (!logged.entry) return logged;
  logged.awaits && !affects_all ? uncommitted_.Note(next.index, logged.entry->changes)
                                : uncommitted_.NoteAll(next.index);
  return logged;
}

// A standby may have answered an entry that seems uncommitted here, so no read goes around one.
Logged Member::LogRead(Instant now, const State& own, std::uint64_t seen) const {
  CheckIsSoleHome(now, memory_, own);
  const Position needed{own.promised, std::min(seen, own.last.at.index)};
  const bool may_be_undone = memory_.settings.survives_region && own.last.voters.ids.size() > 1 &&
                             FateOf(needed) != Fate::kCommitted;
  return {.awaits = may_be_undone ? std::optional(needed) : std::nullopt};
}

void Member::OnLogged(Instant now, const Logged& logged) {
  State& own = memory_.state;
  if (!memory_.Leads(own)) return;
  if (logged.awaits && logged.awaits->term == own.promised) {
    memory_.awaited = std::max(memory_.awaited, logged.awaits->index);
  }
  if (!logged.entry || logged.entry->header.at.term != own.promised) return;
  if (logged.entry->header.at.index > own.last.at.index) own.last = logged.entry->header;
  if (SizeOf(*logged.entry) > memory_.settings.usual_entry_bytes ||
      logged.entry->changes.size() > memory_.settings.usual_entry_rows)
    memory_.large_entry_at = now;
  for (const auto& [region, peer] : memory_.peers) Offer(now, region, *logged.entry);
  Commit();
}

Fate Member::FateOf(const Position& awaited) const {
  if (awaited.term == memory_.led && awaited.index <= memory_.released) return Fate::kCommitted;
  return awaited.term == memory_.led && memory_.Leads(memory_.state) ? Fate::kOpen : Fate::kUnknown;
}

Message Member::MessageTo(RegionId region, Message::Kind kind) const {
  const State& own = memory_.state;
  const Standing& theirs = memory_.peers.at(region).standing;
  const Notes& notes = memory_.settings.notes;
  const Position& followed = memory_.followed;
  const bool echoes = followed.term == own.promised && followed > own.last.at;
  return {kind,
          {own.id, own.serial, own.condition, memory_.has_rows, own.promised, own.is_home,
           own.last.at, own.last.time_ms, own.cursor},
          theirs.copy,
          theirs.last.index,
          {},
          own.condition == Condition::kBlank
              ? notes
              : Notes{notes.fitness, {}, {echoes ? followed.index : 0, PulseFor(region, kind)}}};
}

void Member::Send(RegionId region, Message::Kind kind, bool is_beat) {
  outbox_.push_back({region, MessageTo(region, kind), is_beat});
}

Append& Member::AppendTo(RegionId region) {
  MERIDIAN_CHECK(memory_.Leads(memory_.state));
  const auto [open, is_new] = open_.try_emplace(region, outbox_.size(), 0);
  if (is_new) {
    const State& own = memory_.state;
    Send(region, Message::Kind::kAppend);
    outbox_.back().detours = memory_.peers.at(region).progress.detours();
    outbox_.back().message.append = {own.history, own.floor, memory_.CommittedOf(own)};
  }
  return outbox_[open->second.first].message.append;
}

std::vector<Addressed> Member::BusyNotices() const {
  std::vector<Addressed> notices;
  if (!memory_.Leads(memory_.state)) return notices;
  notices.reserve(memory_.peers.size());
  for (const auto& [region, peer] : memory_.peers)
    notices.push_back({region, MessageTo(region, Message::Kind::kBusy), true});
  return notices;
}

std::vector<Addressed> Member::TakeMessages() {
  open_.clear();
  return std::exchange(outbox_, {});
}

// A vote that is taken away for good is no worse than a standby that is destroyed.
bool Member::HasHandedOver() const {
  const State& own = memory_.state;
  if (!has_stepped_as_leaver_) return false;
  MERIDIAN_CHECK(!memory_.settings.Stays(memory_.settings.self));
  if (own.condition == Condition::kBlank) return !memory_.has_rows;
  if (own.condition == Condition::kClearing || own.condition == Condition::kCopying) return true;
  return own.condition == Condition::kComplete && !own.last.voters.Has(own.id) &&
         own.committed >= own.last.voters.since;
}

}  // namespace meridian::homelog
