// The log of a home alone: its members, without rings, gateways or Redis, so that a run takes
// milliseconds. Each region has two nodes, and its transactions may be run twice, fail, or be
// written with nobody being told. Messages are lost, repeated and up to twelve seconds late.

#pragma once

#include <array>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>

#include "homelog/member.h"
#include "sim/homelog/log_checker.h"
#include "sim/world/event_queue.h"

namespace meridian::sim {

class LogWorld {
 public:
  // A read relies on the lease, and a probe does not.
  enum class Command : std::uint8_t { kPush, kMove, kDelete, kRead, kProbe };
  // A kind of message to a region. Without a kind, it stands for all messages to and from there.
  using Path = std::pair<std::optional<homelog::Message::Kind>, RegionId>;
  using Show = std::function<void(const std::string&)>;

  // The regions are numbered from 1, and the first is the first home.
  LogWorld(std::uint16_t regions, bool survives_region, Random random, Show show);

  void RunFor(Duration duration) { queue_.RunUntil(queue_.now() + duration); }
  void Send(RegionId to, Command command);
  // It is repeated for some seconds while its refusal may pass.
  void Order(RegionId to, homelog::Order order, int tries = 16);

  void Lose(const Path& path) { lost_.insert(path); }
  void Delay(const Path& path) { delayed_.insert(path); }
  // From now on, every request counts as a large one.
  void EnlargeEntries();
  // Appends reach the region without their entries, as beats do that overtake a large one.
  void Clog(RegionId id) { clogged_.insert(id); }
  // Its sequencer tells the others that it is busy, if it takes itself for the home.
  void SayBusy(RegionId id) {
    for (const homelog::Addressed& notice : at(id).nodes[0]->member.BusyNotices())
      Carry(id, notice);
  }
  // This plants a bug: standbys echo beats that they have not heard.
  void ForgeEchoes() { forges_echoes_ = true; }
  // So do these: reads pass uncommitted writes, and standbys answer before they hold the entry.
  void ReadAround() { reads_around_ = true; }
  void RushAnswers() { rushes_answers_ = true; }
  void Heal();
  // From now on nothing fails, and all clocks run alike.
  void Calm();
  // The region's other node becomes its sequencer. With `crashes`, the first forgets all.
  void SwitchSequencer(RegionId id, bool crashes);
  void Wipe(RegionId id);
  void BackUp(RegionId id) { at(id).backup = at(id).disk; }
  // Its disks go back to the last backup, and its nodes notice that.
  void Restore(RegionId id);
  void SetClockRate(RegionId id, double rate);
  void SetLogBudget(RegionId id, std::uint64_t bytes);
  // Each region hears of these two changes of the topology at a time of its own.
  void BeginLeaving(RegionId id);
  void Rejoin(RegionId id);

  // Returns the region that has the latest term among those that take themselves for the home.
  std::optional<RegionId> Home() const;
  bool Serves(RegionId id) const;
  // Whether all members are voters with complete copies, and that is committed.
  bool IsWhole() const;
  const homelog::Settings& settings() const { return settings_; }
  const LogDisk& disk(RegionId id) const { return regions_.at(id).disk; }
  LogChecker& checker() { return checker_; }
  std::uint64_t steps() const { return steps_; }

 private:
  struct Held {
    homelog::Position awaits;
    Instant until;
    std::function<void()> answer;
  };
  struct Node {
    homelog::Member member;
    std::deque<Held> held{};
    std::deque<Held> early{};  // The home has sent these to this standby.
    Instant last_outcome{};
  };
  struct Region {
    LogDisk disk{};
    LogDisk backup{};
    homelog::Settings settings{};
    std::array<std::shared_ptr<Node>, 2> nodes{};  // The first is the sequencer.
    double rate = 1;
    Instant rate_set_at{};
    Instant clock_then{};
  };
  enum class Outcome : std::uint8_t { kDecided, kUnknown, kFailed };

  Region& at(RegionId id) { return regions_.at(id); }
  Moment ClockOf(RegionId id) const;
  void Restart(RegionId id, std::size_t node);
  void Tick(RegionId id);
  void Settle(RegionId id, const std::shared_ptr<Node>& node);
  void RunStep(RegionId id, const std::shared_ptr<Node>& node);
  void EndStep(RegionId id, Node& node, const homelog::StepResult& result);
  std::vector<homelog::Change> ChangesOf(Command command, homelog::Rows& rows);
  Outcome Decide(RegionId id, const LogTransaction& rows);
  // Outcomes reach a node in the order of their transactions, unless it has crashed.
  void Tell(RegionId id, const std::shared_ptr<Node>& node, std::function<void()> outcome);
  void Carry(RegionId from, const homelog::Addressed& addressed);
  void SpreadSettings();
  void Say(RegionId id, const std::string& what) const;

  Random random_;
  const Show show_;
  EventQueue queue_;
  homelog::Settings settings_;
  std::map<RegionId, Region> regions_;
  std::set<Path> lost_;
  std::set<Path> delayed_;
  std::set<RegionId> clogged_;
  bool forges_echoes_ = false;
  bool reads_around_ = false;
  bool rushes_answers_ = false;
  std::map<std::uint64_t, int> tries_left_;  // These are keyed by order.
  bool is_calm_ = false;
  LogChecker checker_;
  std::uint64_t last_number_ = 0;
  std::uint64_t steps_ = 0;
};

}  // namespace meridian::sim
