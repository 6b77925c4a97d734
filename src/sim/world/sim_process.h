// Drives one machine under the virtual clock: what io/loop/driver and io/loop/committer do with
// real parts.
//
//     arrivals ─▶ inbox ─▶ turn: Durable, Receive..., Serve..., Tick, TakeOutput
//                          apply writes ─▶ a sync begins, if none runs ─▶ send what need not wait
//     sync done ─▶ storage.Sync ─▶ next turn: Durable, release in order what waited
//
// A crash drops the machine, its inbox and what waited, and the unsynced tail of its disk (all of
// it or, torn, a part); a start makes a new machine over what is left. Clocks: each process has its
// own origin of monotonic time, which never goes back, and a wall clock that may be stepped either
// way.

#pragma once

#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <variant>
#include <vector>

#include "base/disk_room.h"
#include "base/ports.h"
#include "base/random.h"
#include "sim/world/event_queue.h"
#include "sim/world/observer.h"
#include "sim/world/sim_cache.h"
#include "sim/world/sim_network.h"
#include "sim/world/sim_storage.h"
#include "sim/world/trace.h"

namespace meridian::sim {

// What all processes of a run share.
struct World {
  EventQueue& queue;
  SimNetwork& network;
  Trace& trace;
  Observer& observer;
};

class SimProcess final : private Log, public DiskGauge {
 public:
  // Makes the machine and starts it.
  using Factory = std::function<std::unique_ptr<Machine>(const Storage&, Log&, Moment)>;
  using Answered = std::function<void(const Bytes&)>;

  // What `world` refers to outlives this.
  SimProcess(ProcessId self, World world, Factory factory, Random random);
  SimProcess(const SimProcess&) = delete;
  SimProcess& operator=(const SimProcess&) = delete;

  void Start();           // Requires !up().
  void Crash(bool torn);  // Requires up().
  bool up() const { return machine_ != nullptr; }
  Machine& machine() { return *machine_; }              // Requires up().
  const Machine& machine() const { return *machine_; }  // Requires up().
  SimStorage& disk() { return disk_; }
  const SimStorage& disk() const { return disk_; }
  SimCache& cache() { return cache_; }

  // Stands still: takes no turn, though messages gather and syncs that run end. Its clocks go on,
  // as those of a stopped process do.
  void Pause() { paused_ = true; }
  void Resume();
  bool paused() const { return paused_; }
  // How much longer a turn may take from now on.
  void SetTurnTime(Duration most);
  // The present turn takes so much longer. Its output leaves only then.
  void Occupy(Duration time) { occupied_for_ += time; }
  Duration turn_time() const { return turn_most_; }
  // Returns when it was last started, resumed or given another turn time.
  Instant pace_changed_at() const { return pace_changed_at_; }

  // A full one writes nothing out: batches wait, as with io/rocksdb/lasting_storage.h.
  void SetRoom(DiskRoom room);
  // The same for a write stall. Prefetches that are ordered while reads hang end when they no
  // longer do.
  void SetStalled(bool is_stalled);
  void SetReadsHang(bool they_do);

  void Deliver(Message message);  // lost when it is not up
  // `answered` is never called when the process crashes first.
  // It chooses the tag.
  void Serve(Request request, Answered answered);

  // This stands for its servers, over all its starts. Without it, notices are dropped.
  void WatchNotices(std::function<void(const Notice&)> watch) { on_notice_ = std::move(watch); }

  Moment Now() const;
  void StepWallClock(Duration step) { wall_offset_ += step; }
  // The shards of one node have one monotonic clock. Call this before the first start.
  void ShareClockOf(const SimProcess& other) { monotonic_offset_ = other.monotonic_offset_; }
  // What its monotonic clock shows then.
  Instant ClockAt(Instant then) const { return then + monotonic_offset_; }
  void SetSyncTime(Duration least, Duration most);
  std::uint64_t syncs() const { return syncs_; }
  // Plants a bug: tells the machine at once that its writes are durable.
  void PretendDurable() { pretends_durable_ = true; }

  // The protocol that its messages announce from now on.
  void Speak(Protocol protocol) { speaks_ = protocol; }

  DiskRoom Room() const override { return room_; }
  bool IsStalled() const override { return is_stalled_; }
  ProcessId self() const { return self_; }
  std::uint64_t starts() const { return start_; }

 private:
  struct Held {
    BatchId after;
    std::variant<Message, Answer> output;
  };
  // Runs it unless the process has crashed in between.
  void Later(Instant when, std::function<void()> what);
  void ScheduleTurn();
  void Turn();
  void EndTurn(Output output);
  void Feed(Moment now);
  template <class Call>
  void Measure(Step step, const Call& call);
  void Perform(Output output);
  void TraceWrites(const WriteBatch& batch);
  void Release();
  void LetGo(std::variant<Message, Answer> output);
  void BeginSync();
  void BeginPrefetch(Prefetch prefetch);
  void ArmTimer();
  void Write(Severity severity, std::string line) override;

  const ProcessId self_;
  World world_;
  Factory factory_;
  Random random_;
  SimStorage disk_;
  SimCache cache_{disk_, world_.queue};
  std::unique_ptr<Machine> machine_;
  std::uint64_t start_ = 0;  // how many there were: events of an earlier one are void

  Duration monotonic_offset_;
  Duration wall_offset_{};
  Duration sync_least_ = std::chrono::microseconds(200);
  Duration sync_most_ = std::chrono::milliseconds(2);
  Duration turn_most_{};
  Duration occupied_for_{};
  bool pretends_durable_ = false;
  Protocol speaks_ = kNewestProtocol;

  std::vector<Message> inbox_;
  std::vector<Request> requests_;
  std::map<RequestTag, Answered> waiting_;
  std::function<void(const Notice&)> on_notice_;
  std::uint64_t last_tag_ = 0;
  std::deque<Held> held_;  // in the order of output
  BatchId synced_;         // as the sync has said
  BatchId durable_;        // as the machine was told
  std::vector<std::uint64_t> prefetched_;
  std::vector<Prefetch> hanging_;
  std::optional<std::pair<Step, std::string>> blocked_;  // This is the first such read of the turn.
  bool reads_hang_ = false;
  bool is_stalled_ = false;
  BatchId sync_asked_;
  std::uint64_t syncs_ = 0;
  bool syncing_ = false;
  bool turn_scheduled_ = false;
  bool paused_ = false;
  DiskRoom room_ = DiskRoom::kPlenty;
  Instant armed_ = kNever;
  Instant pace_changed_at_{};
};

}  // namespace meridian::sim
