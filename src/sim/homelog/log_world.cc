#include "sim/homelog/log_world.h"

#include <algorithm>

#include "base/fail_stop.h"

namespace meridian::sim {
namespace {

using std::chrono::milliseconds;

constexpr Duration kLogTick = milliseconds(50);
constexpr Duration kHeldAtMost = std::chrono::seconds(15);
constexpr NamespaceId kJobs{1};

Duration UpTo(Random& random, Duration most) {
  return Duration(
      static_cast<Duration::rep>(random.Below(static_cast<std::uint64_t>(most.count()))));
}

std::string LetterOf(RegionId id) {
  return {static_cast<char>('A' + id.value - 1)};
}

}  // namespace

LogWorld::LogWorld(std::uint16_t regions, bool survives_region, Random random, Show show)
    : random_(random), show_(std::move(show)), checker_(survives_region) {
  settings_ = {.first_home = {1}, .survives_region = survives_region};
  for (std::uint16_t id = 1; id <= regions; ++id) settings_.members[{id}] = LetterOf({id});
  for (const auto& [id, name] : settings_.members) {
    Region& region = regions_[id];
    region.settings = settings_;
    region.settings.self = id;
    region.rate = 0.93 + 0.14 * random_.NextUnit();
    Restart(id, 0);
    Restart(id, 1);
  }
  for (const auto& [id, region] : regions_) Tick(id);
}

void LogWorld::Say(RegionId id, const std::string& what) const {
  if (!show_) return;
  show_(std::to_string(Milliseconds(queue_.now().time_since_epoch())) + " ms  " + LetterOf(id) +
        ' ' + what);
}

Moment LogWorld::ClockOf(RegionId id) const {
  const Region& region = regions_.at(id);
  const auto passed = static_cast<double>((queue_.now() - region.rate_set_at).count());
  return {region.clock_then + Duration(static_cast<Duration::rep>(passed * region.rate)),
          WallTime(queue_.now().time_since_epoch())};
}

void LogWorld::SetClockRate(RegionId id, double rate) {
  Region& region = at(id);
  region.clock_then = ClockOf(id).monotonic;
  region.rate_set_at = queue_.now();
  region.rate = rate;
}

void LogWorld::Restart(RegionId id, std::size_t node) {
  at(id).nodes.at(node) = std::make_shared<Node>(Node{{at(id).settings, random_.Next()}});
}

void LogWorld::Tick(RegionId id) {
  queue_.After(kLogTick, [this, id] { Tick(id); });
  Settle(id, at(id).nodes[0]);
  if (!at(id).nodes[0]->member.HasHandedOver() || !settings_.leaving.contains(id)) return;
  Say(id, "has handed over");
  settings_.leaving.erase(id);
  settings_.members.erase(id);
  settings_.first_home = settings_.members.begin()->first;
  SpreadSettings();
}

void LogWorld::Settle(RegionId id, const std::shared_ptr<Node>& node) {
  homelog::Member& member = node->member;
  for (const homelog::Addressed& addressed : member.TakeMessages()) Carry(id, addressed);
  std::erase_if(node->held, [&](const Held& held) {
    const homelog::Fate fate = member.FateOf(held.awaits);
    if (fate == homelog::Fate::kCommitted) held.answer();
    return fate != homelog::Fate::kOpen || queue_.now() > held.until;
  });
  std::erase_if(node->early, [&](const Held& held) {
    const bool is_due = rushes_answers_ || member.memory().KnowsCommitted(held.awaits);
    if (is_due) held.answer();
    return is_due || queue_.now() > held.until;
  });
  const Instant now = ClockOf(id).monotonic;
  if (node != at(id).nodes[0] || !at(id).settings.members.contains(id) || member.StepDue(now) > now)
    return;
  member.BeginStep(now);
  ++steps_;
  Tell(id, node, [this, id, node] { RunStep(id, node); });
}

void LogWorld::Tell(RegionId id, const std::shared_ptr<Node>& node, std::function<void()> outcome) {
  const Duration most = !is_calm_ && random_.OneIn(100) ? milliseconds(1500) : milliseconds(10);
  node->last_outcome =
      std::max(node->last_outcome, queue_.now() + UpTo(random_, most)) + Duration(1);
  queue_.After(node->last_outcome - queue_.now(), [this, id, node, outcome = std::move(outcome)] {
    if (std::ranges::count(at(id).nodes, node) == 0) return;
    outcome();
    Settle(id, node);
  });
}

LogWorld::Outcome LogWorld::Decide(RegionId id, const LogTransaction& rows) {
  const bool fails = !is_calm_ && random_.OneIn(40);
  if (fails && random_.OneIn(2)) return Outcome::kFailed;
  const homelog::State before = StateOn(at(id).disk);
  rows.CommitTo(at(id).disk);
  checker_.OnWritten(id, before, at(id).disk);
  return fails ? Outcome::kUnknown : Outcome::kDecided;
}

void LogWorld::RunStep(RegionId id, const std::shared_ptr<Node>& node) {
  if (random_.OneIn(8)) {
    LogTransaction cold(at(id).disk, random_, true);
    node->member.RunStep(ClockOf(id), cold);
  }
  LogTransaction rows(at(id).disk, random_);
  homelog::StepResult result = node->member.RunStep(ClockOf(id), rows).value();
  const bool is_decided = Decide(id, rows) == Outcome::kDecided;
  for (const std::string& event : result.events) Say(id, event + (is_decided ? "" : ", perhaps"));
  Tell(id, node, [this, id, node, is_decided, result = std::move(result)] {
    if (is_decided) return EndStep(id, *node, result);
    for (const homelog::Order& order : node->member.FailStep(ClockOf(id).monotonic)) {
      Order(id, order, tries_left_.at(order.id));
    }
  });
}

void LogWorld::EndStep(RegionId id, Node& node, const homelog::StepResult& result) {
  node.member.EndStep(ClockOf(id).monotonic, result);
  for (const homelog::OrderResult& done : result.orders) {
    if (!done.refusal.empty()) Say(id, "refuses an order: " + done.refusal);
    if (!done.may_be_repeated) continue;
    queue_.After(milliseconds(500),
                 [this, id, order = done.order] { Order(id, order, tries_left_.at(order.id)); });
  }
}

void LogWorld::Order(RegionId to, homelog::Order order, int tries) {
  if (tries == 0) return;
  order.id = ++last_number_;
  tries_left_[order.id] = tries - 1;
  at(to).nodes[0]->member.Obey(order);
}

// A move takes from one account what it gives to the other, and adds a member that can be deleted.
std::vector<homelog::Change> LogWorld::ChangesOf(Command command, homelog::Rows& rows) {
  const std::string number = std::to_string(++last_number_);
  const homelog::RowName member{kJobs, "member " + std::to_string(random_.Below(4))};
  const auto added = [&](const Bytes& account, int amount) {
    const int before = std::stoi(rows.Read({kJobs, account}).value_or("0"));
    return homelog::Change{{kJobs, account}, std::to_string(before + amount)};
  };
  switch (command) {
    case Command::kPush: return {{{kJobs, "item " + number}, number}, added("length", 1)};
    case Command::kMove: return {added("payer", -1), added("payee", 1), {member, number}};
    case Command::kDelete: return {{member, std::nullopt}};
    case Command::kRead:
    case Command::kProbe: break;
  }
  return {};
}

// Now and then a node that was the sequencer runs a request, with what it remembers of that time.
void LogWorld::Send(RegionId to, Command command) {
  if (!at(to).settings.members.contains(to)) return;
  const std::shared_ptr<Node> node = at(to).nodes[!is_calm_ && random_.OneIn(12) ? 1 : 0];
  const Moment now = ClockOf(to);
  LogTransaction rows(at(to).disk, random_);
  homelog::Copy copy(rows);
  if (node->member.memory().RefusalOf(now.monotonic, copy.state())) return;
  checker_.OnRun(copy.state().promised);
  std::vector<homelog::Change> changes = ChangesOf(command, rows);
  const Bytes item = command == Command::kPush ? changes[0].row.key : "";
  const bool is_read = command == Command::kRead;
  const homelog::Member& member = node->member;
  const std::uint64_t seen = reads_around_ ? 0 : member.uncommitted().LastWriteOf(kJobs, "length");
  const homelog::Logged logged = is_read ? member.LogRead(now.monotonic, copy.state(), seen)
                                         : member.Log(now, copy, std::move(changes), item);
  const auto answer = [this, item, logged, is_read, pushes = checker_.pushes(),
                       shown = ClientRowsOn(disk(to)), is_done = std::make_shared<bool>()] {
    if (std::exchange(*is_done, true)) return;
    if (!item.empty()) checker_.OnPushAnswered(item, logged.entry->header);
    checker_.OnReadAnswered(pushes, shown, is_read);
  };
  Say(to, "runs a request " + item);
  if (Decide(to, rows) != Outcome::kDecided) return;
  Tell(to, node, [this, to, node, logged, answer] {
    node->member.OnLogged(ClockOf(to).monotonic, logged);
    if (!logged.awaits) return answer();
    const Held held{*logged.awaits, queue_.now() + kHeldAtMost, answer};
    node->held.push_back(held);
    // The client of every other entry is in the region of a standby.
    for (auto& [id, region] : regions_) {
      if (id != to && held.awaits.index % 2 == 0) region.nodes[0]->early.push_back(held);
    }
  });
}

void LogWorld::Carry(RegionId from, const homelog::Addressed& addressed) {
  const RegionId to = addressed.to;
  const Path path(addressed.message.kind, to);
  if (lost_.contains(path) || lost_.contains({{}, from}) || lost_.contains({{}, to})) return;
  homelog::Message carried = addressed.message;
  if (clogged_.contains(to)) carried.append.entries.clear();
  if (forges_echoes_) carried.notes.echo.index = UINT64_MAX;
  const Bytes encoded = Encode(carried);
  const std::uint64_t luck = is_calm_ ? 50 : random_.Below(100);
  for (int copies = luck < 3 ? 0 : luck < 97 ? 1 : 2; copies != 0; --copies) {
    const bool is_late = delayed_.contains(path) || (!is_calm_ && random_.OneIn(30));
    queue_.After(UpTo(random_, milliseconds(is_late ? 12'000 : 200)), [this, to, encoded] {
      const std::shared_ptr<Node> node = at(to).nodes[0];
      node->member.Receive(ClockOf(to).monotonic, OrStop(Decode<homelog::Message>(encoded)));
      Settle(to, node);
    });
  }
}

void LogWorld::EnlargeEntries() {
  checker_.ExpectLargeEntries();
  settings_.usual_entry_rows = 0;
  for (auto& [id, region] : regions_) {
    region.settings.usual_entry_rows = 0;
    for (const auto& node : region.nodes) node->member.Configure(region.settings);
  }
}

void LogWorld::Heal() {
  clogged_.clear();
  lost_.clear();
  delayed_.clear();
}

void LogWorld::Calm() {
  Heal();
  is_calm_ = true;
  for (const auto& [id, region] : regions_) SetClockRate(id, 1);
}

void LogWorld::SwitchSequencer(RegionId id, bool crashes) {
  if (crashes) Restart(id, 0);
  std::swap(at(id).nodes[0], at(id).nodes[1]);
}

void LogWorld::Wipe(RegionId id) {
  at(id).disk.clear();
  Restart(id, 0);
  Restart(id, 1);
  checker_.OnForgotten(id);
}

void LogWorld::Restore(RegionId id) {
  Wipe(id);
  LogDisk& disk = at(id).disk = at(id).backup;
  LogTransaction rows(disk, random_);
  rows.Write(homelog::DoubtRow(), Bytes());
  rows.CommitTo(disk);
}

void LogWorld::SetLogBudget(RegionId id, std::uint64_t bytes) {
  at(id).settings.log_bytes_max = bytes;
  for (const auto& node : at(id).nodes) node->member.Configure(at(id).settings);
}

void LogWorld::BeginLeaving(RegionId id) {
  settings_.leaving.insert(id);
  SpreadSettings();
}

void LogWorld::Rejoin(RegionId id) {
  settings_.members[id] = LetterOf(id);
  SpreadSettings();
}

// A region erases its rows when it hears that it is no member any more.
void LogWorld::SpreadSettings() {
  for (const auto& [number, region] : regions_) {
    queue_.After(UpTo(random_, std::chrono::seconds(2)), [this, id = number] {
      homelog::Settings& own = at(id).settings;
      const bool has_left = own.members.contains(id) && !settings_.members.contains(id);
      own.first_home = settings_.first_home;
      own.members = settings_.members;
      own.leaving = settings_.leaving;
      for (const auto& node : at(id).nodes) node->member.Configure(own);
      if (has_left) Wipe(id);
    });
  }
}

std::optional<RegionId> LogWorld::Home() const {
  std::optional<homelog::Term> latest;
  for (const auto& [id, name] : settings_.members) {
    const homelog::State state = StateOn(disk(id));
    if (state.is_home && state.promised > latest) latest = state.promised;
  }
  return latest ? std::optional(latest->home.region) : std::nullopt;
}

bool LogWorld::Serves(RegionId id) const {
  const homelog::Memory& memory = regions_.at(id).nodes[0]->member.memory();
  return !memory.RefusalOf(ClockOf(id).monotonic, StateOn(disk(id)));
}

bool LogWorld::IsWhole() const {
  const std::optional<RegionId> home = Home();
  if (!home || !settings_.leaving.empty()) return false;
  const homelog::State state = StateOn(disk(*home));
  const homelog::Voters& voters = state.last.voters;
  return state.committed >= std::max(voters.since, state.history.FirstOfLastTerm()) &&
         voters.ids.size() == settings_.members.size() &&
         std::ranges::all_of(settings_.members, [&](const auto& member) {
           const homelog::State own = StateOn(disk(member.first));
           return voters.Has(own.id) && own.promised == state.promised &&
                  own.last.at.term == state.promised && own.last.at.index >= voters.since &&
                  !IsDoubted(disk(member.first));
         });
}

}  // namespace meridian::sim
