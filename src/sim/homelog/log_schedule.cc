#include "sim/homelog/log_schedule.h"

#include <algorithm>
#include <map>
#include <sstream>

#include "base/hash.h"
#include "sim/homelog/log_world.h"

namespace meridian::sim {
namespace {

using MessageKind = homelog::Message::Kind;
using std::chrono::milliseconds;
using std::chrono::seconds;
using OrderKind = homelog::Order::Kind;
using Words = std::vector<std::string>;

// At rest each region takes a step for its own beat, and one for the home's.
constexpr std::uint64_t kStepsOfARestingSecond = 3;
constexpr std::size_t kLogRowsAtRest = 8;

const std::map<std::string, MessageKind> kMessageKinds = {{"append", MessageKind::kAppend},
                                                          {"report", MessageKind::kReport},
                                                          {"poll", MessageKind::kPoll},
                                                          {"ask", MessageKind::kAsk},
                                                          {"vote", MessageKind::kVote}};
const std::map<std::string, LogWorld::Command> kLogCommands = {
    {"PUSH", LogWorld::Command::kPush},
    {"MOVE", LogWorld::Command::kMove},
    {"DEL", LogWorld::Command::kDelete},
    {"READ", LogWorld::Command::kRead},
    {"PROBE", LogWorld::Command::kProbe}};

RegionId RegionOfLetter(char letter) {
  return {static_cast<std::uint16_t>(letter - 'A' + 1)};
}

std::string DrawLogSchedule(Random random, bool has_large_entries) {
  const std::string names = random.OneIn(3) ? "AB" : "ABC";
  const auto name = [&] { return std::string(1, names[random.Below(names.size())]); };
  Words verbs = {"crash", "switch",  "destroy", "save", "restore",
                 "trim",  "promote", "move",    "skew", "drop"};
  if (random.OneIn(3)) verbs.emplace_back("wait, force");
  if (has_large_entries) verbs.emplace_back("busy");
  random.Shuffle(verbs);
  verbs.resize(5);
  std::string schedule = (random.OneIn(3) ? "node " : "region ") + names;
  if (has_large_entries) schedule += ", enlarge";
  for (int round = 0; round < 7; ++round) {
    if (random.Chance(0.7)) schedule += ", heal";
    if (has_large_entries && random.OneIn(2)) schedule.append(", clog ").append(names);
    if (random.OneIn(2)) {
      schedule += ", cut " + name();
    } else {
      schedule += random.OneIn(2) ? ", lose " : ", slow ";
      schedule += random.Pick(Words{"append", "append", "report", "poll", "ask", "vote"});
      schedule += ' ' + (random.OneIn(4) ? names : name());
    }
    for (int i = 0; i < 4; ++i) {
      schedule += ", " + names;
      schedule += ' ' + random.Pick(Words{"PUSH", "PUSH", "PUSH", "MOVE", "DEL", "READ"});
      if (random.OneIn(4)) {
        schedule += ", wait";
      } else {
        schedule += ", " + random.Pick(verbs);
        schedule += ' ' + name();
      }
    }
  }
  return schedule;
}

std::vector<Words> StepsOf(const std::string& schedule) {
  std::vector<Words> steps;
  std::istringstream all(schedule);
  for (std::string step; std::getline(all, step, ',');) {
    std::istringstream words(step);
    steps.emplace_back();
    for (std::string word; words >> word;) steps.back().push_back(word);
  }
  return steps;
}

class LogPlay {
 public:
  LogPlay(const Words& setup, Random random, const LogWorld::Show& show)
      : regions_(static_cast<std::uint16_t>(setup.at(1).size())),
        world_(regions_, setup.at(0) == "region", random, show) {
    for (int i = 0; i < 600 && !world_.IsWhole(); ++i) world_.RunFor(milliseconds(100));
    if (!world_.IsWhole()) world_.checker().Complain("the log does not begin");
  }

  void Step(const Words& words) {
    const std::string& verb = words.at(0);
    is_rebuilding_ = is_rebuilding_ && !world_.IsWhole();
    if (verb == "wait") return world_.RunFor(seconds(8));
    if (verb == "heal") return world_.Heal();
    if (verb == "enlarge") return world_.EnlargeEntries();
    if (verb == "forge") return world_.ForgeEchoes();
    if (verb == "peek") return world_.ReadAround();
    if (verb == "rush") return world_.RushAnswers();
    if (verb == "serves") return IsServing() ? void() : world_.checker().Complain("no home serves");
    if (const auto command = kLogCommands.find(words.back()); command != kLogCommands.end()) {
      for (const char letter : verb) world_.Send(RegionOfLetter(letter), command->second);
      return world_.RunFor(milliseconds(1000));
    }
    for (const char letter : words.back()) Strike(words, RegionOfLetter(letter));
    world_.RunFor(milliseconds(300));
  }

  // The operator promotes the furthest copy, and forces it if too few voters are left.
  void End() {
    world_.Calm();
    for (int attempt = 0; attempt < 12 && !(IsServing() && world_.IsWhole()); ++attempt) {
      world_.RunFor(seconds(14));
      const std::optional<RegionId> best = world_.Home() ? world_.Home() : Furthest();
      if ((IsServing() && world_.IsWhole()) || !best) continue;
      world_.Order(*best, {.kind = attempt % 4 == 3 ? OrderKind::kForce : OrderKind::kStand});
    }
    LogChecker& checker = world_.checker();
    if (!Furthest()) return checker.may_lose() ? void() : checker.Complain("no copy is left");
    if (!IsServing() || !world_.IsWhole()) return checker.Complain("no progress");
    world_.RunFor(seconds(15));
    JudgeRest();
  }

  LogWorld& world() { return world_; }

 private:
  void Strike(const Words& words, RegionId region) {
    const std::string& verb = words.at(0);
    if (verb == "cut") world_.Lose({{}, region});
    if (verb == "clog") world_.Clog(region);
    if (verb == "lose") world_.Lose({kMessageKinds.at(words.at(1)), region});
    if (verb == "slow") world_.Delay({kMessageKinds.at(words.at(1)), region});
    if (verb == "switch" || verb == "crash") world_.SwitchSequencer(region, verb == "crash");
    if (verb == "save") world_.BackUp(region);
    if (verb == "skew" && world_.settings().survives_region) {
      world_.SetClockRate(region, 10);
      world_.checker().ExpectSkewedClocks();
    }
    if (verb == "stretch") world_.SetClockRate(region, 0.1);
    if (verb == "promote") world_.Order(region, {.kind = OrderKind::kStand});
    if (verb == "force") world_.Order(region, {.kind = OrderKind::kForce});
    if (verb == "move" && world_.Home())
      world_.Order(*world_.Home(), {.kind = OrderKind::kMove, .region = region});
    if (verb == "leads" && world_.Home() != region) world_.checker().Complain("the home has moved");
    if (verb == "unlisted" && StateOn(world_.disk(region)).next_discard != 0)
      world_.checker().Complain("a write is listed as lost");
    for (int i = 0; verb == "busy" && i < 32; ++i) {
      world_.SayBusy(region);
      world_.RunFor(milliseconds(250));
    }
    if (verb == "drop") Drop(region);
    if (verb == "trim") {
      world_.SetLogBudget(region, 1);
      world_.RunFor(milliseconds(1200));
      world_.SetLogBudget(region, 0);
    }
    // One region is lost at a time.
    if ((verb == "destroy" || verb == "restore") && !std::exchange(is_rebuilding_, true)) {
      verb == "destroy" ? world_.Wipe(region) : world_.Restore(region);
    }
  }

  void Drop(RegionId region) {
    const homelog::Settings& settings = world_.settings();
    if (regions_ != 3 || !settings.leaving.empty()) return;
    if (settings.members.size() == 3) return world_.BeginLeaving(region);
    for (std::uint16_t id = 1; id <= regions_; ++id) world_.Rejoin({id});
  }

  bool IsServing() const { return world_.Home() && world_.Serves(*world_.Home()); }

  std::optional<RegionId> Furthest() const {
    std::map<std::pair<homelog::Condition, homelog::Position>, RegionId> copies;
    for (const auto& [id, name] : world_.settings().members) {
      const homelog::State state = StateOn(world_.disk(id));
      if (state.condition == homelog::Condition::kComplete ||
          state.condition == homelog::Condition::kDoubtful) {
        copies[{state.condition, state.last.at}] = id;
      }
    }
    return copies.empty() ? std::nullopt : std::optional(copies.rbegin()->second);
  }

  void JudgeRest() {
    LogChecker& checker = world_.checker();
    const std::uint64_t steps = world_.steps();
    world_.RunFor(seconds(5));
    if (world_.steps() - steps > 5 * kStepsOfARestingSecond * regions_) checker.Complain("no rest");
    if (!IsServing()) return checker.Complain("the home does not stay");
    const LogDisk& home = world_.disk(*world_.Home());
    std::map<RegionId, const LogDisk*> disks;
    for (const auto& [id, name] : world_.settings().members) {
      const LogDisk& disk = *(disks[id] = &world_.disk(id));
      const homelog::State state = StateOn(disk);
      if (ClientRowsOn(disk) != ClientRowsOn(home)) checker.Complain("the copies differ at rest");
      if (disk.size() > ClientRowsOn(disk).size() + state.next_discard + kLogRowsAtRest)
        checker.Complain("the log is not trimmed");
    }
    checker.Finish(home, disks);
  }

  const std::uint16_t regions_;
  LogWorld world_;
  bool is_rebuilding_ = false;
};

}  // namespace

LogReport RunLogSchedule(std::uint64_t seed, std::string schedule,
                         const std::function<void(const std::string&)>& show) {
  if (schedule.empty())
    schedule = DrawLogSchedule(Random(HashOf("log schedule", seed)), seed % 5 == 0);
  const std::vector<Words> steps = StepsOf(schedule);
  LogPlay play(steps.at(0), Random(seed), show);
  for (std::size_t i = 1; i < steps.size(); ++i) {
    std::string text = "--";
    for (const std::string& word : steps[i]) text += ' ' + word;
    if (show) show(text);
    play.Step(steps[i]);
  }
  play.End();
  LogWorld& world = play.world();
  return {std::move(schedule), world.checker().violations(), world.checker().pushes(),
          world.steps()};
}

}  // namespace meridian::sim
