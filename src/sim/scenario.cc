#include "sim/scenario.h"

#include <algorithm>

#include "base/fail_stop.h"
#include "local/replica/log_keys.h"
#include "sim/checkers/rest_checker.h"
#include "topology/topology_writer.h"

namespace meridian::sim {
namespace {

using std::chrono::hours;
using std::chrono::microseconds;
using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr LinkQuality kNear{microseconds(200), microseconds(200), 0, 0, 0, {}, true};
constexpr LinkQuality kFar{milliseconds(30), milliseconds(30), 0, 0, 0, {}, true};
constexpr Duration kQuietWithin = seconds(120);

ClusterOptions OptionsFor(const TopologyShape& shape, unsigned hedge_percent, Plant plant,
                          Origin origin) {
  ClusterOptions options;
  options.origin = origin;
  options.plant = plant;
  options.hedge_percent = hedge_percent;
  options.topology = MakeTopology(shape);
  return options;
}

api::OnKey OnKeyFor(const Bytes& key, const Asking& asking) {
  return {asking.space, key, {asking.level, 0, asking.timeout_ms, asking.sloppy}};
}

}  // namespace

Scenario::Scenario(const TopologyShape& shape, unsigned hedge_percent, Plant plant, Origin origin)
    : Scenario(OptionsFor(shape, hedge_percent, plant, origin)) {}

Scenario::Scenario(ClusterOptions options)
    : options_(std::move(options)),
      dots_(options_.topology.partition_bits, violations_),
      holes_(options_.topology),
      audits_(violations_),
      watchers_(dots_, holes_, audits_, violations_),
      cluster_(options_, Random(1), trace_, watchers_) {
  cluster_.network().SetQuality(kNear, kFar);
  for (const ProcessId node : cluster_.nodes()) StartDisk(node);
  cluster_.StartAll();
  RunFor(seconds(3));  // until gateways know their regions
}

std::vector<ProcessId> Scenario::NodesOf(std::uint16_t region, const Bytes& key,
                                         const std::string& space_name, bool primaries) const {
  const topology::Ring& ring = cluster_.ring({region});
  const topology::Namespace* space = cluster_.topology().FindNamespace(space_name);
  const topology::PreferenceList* list =
      ring.ListOf(ring.PartitionOfToken(space->placement, TokenOf(space->id, key)));
  std::vector<ProcessId> nodes;
  for (const topology::Node& node : cluster_.topology().FindRegion(RegionId{region})->nodes) {
    if (list->IsPrimary(node.id) == primaries) nodes.push_back(NodeProcess({region}, node.id));
  }
  return nodes;
}

std::vector<ProcessId> Scenario::NonPrimariesOf(std::uint16_t region, const Bytes& key,
                                                const std::string& space) const {
  return NodesOf(region, key, space, false);
}

std::vector<ProcessId> Scenario::PrimariesOf(std::uint16_t region, const Bytes& key,
                                             const std::string& space) const {
  return NodesOf(region, key, space, true);
}

Scenario::Later Scenario::Begin(ProcessId at, const api::Command& command) {
  auto later = std::make_shared<std::optional<api::ClientAnswer>>();
  cluster_.Ask(at, command, [later](const api::ClientAnswer& answer) { *later = answer; });
  return later;
}

api::ClientAnswer Scenario::Ask(ProcessId at, const api::Command& command,
                                std::uint32_t timeout_ms) {
  const Later later = Begin(at, command);
  const Instant until = cluster_.queue().now() + milliseconds(timeout_ms) + seconds(1);
  while (!*later && cluster_.queue().now() < until) RunFor(microseconds(100));
  if (*later) return **later;
  api::ClientAnswer none;
  none.status = api::Status::kUnavailable;
  none.message = "no answer";
  return none;
}

api::ClientAnswer Scenario::Put(ProcessId at, const Bytes& key, const Bytes& value, Asking asking) {
  return Ask(at, api::Put{OnKeyFor(key, asking), value, asking.context}, asking.timeout_ms);
}

Scenario::Later Scenario::BeginPut(ProcessId at, const Bytes& key, const Bytes& value,
                                   Asking asking) {
  return Begin(at, api::Put{OnKeyFor(key, asking), value, asking.context});
}

Scenario::Later Scenario::BeginGet(ProcessId at, const Bytes& key, Asking asking) {
  return Begin(at, api::Get{OnKeyFor(key, asking)});
}

api::ClientAnswer Scenario::Get(ProcessId at, const Bytes& key, Asking asking) {
  return Ask(at, api::Get{OnKeyFor(key, asking)}, asking.timeout_ms);
}

api::ClientAnswer Scenario::Delete(ProcessId at, const Bytes& key, Asking asking) {
  return Ask(at, api::Delete{OnKeyFor(key, asking), asking.context}, asking.timeout_ms);
}

void Scenario::Join(ProcessId process, const topology::Topology& file) {
  cluster_.Join(process, file);
}

Scenario::Later Scenario::BeginApply(ProcessId at, const topology::Topology& next) {
  return Begin(at, api::ApplyTopology{next.epoch.value, topology::WriteTopology(next)});
}

api::ClientAnswer Scenario::Apply(ProcessId at, const topology::Topology& next) {
  const Later answer = BeginApply(at, next);
  for (int i = 0; i < 20 && !answer->has_value(); ++i) RunFor(seconds(1));
  return answer->value_or(api::ClientAnswer{api::Status::kUnavailable, {}, {}, "no answer"});
}

api::ClientAnswer Scenario::TakeBack(ProcessId at, std::uint64_t version) {
  return Ask(at, api::TakeBackTopology{version}, 12'000);
}

void Scenario::Cut(ProcessId from, ProcessId to) {
  cluster_.network().Cut(from, to);
}

void Scenario::CutRegions(std::uint16_t one, std::uint16_t other) {
  for (const ProcessId a : cluster_.gateways()) {
    for (const ProcessId b : cluster_.gateways()) {
      if (a.region.value != one || b.region.value != other) continue;
      Cut(a, b);
      Cut(b, a);
    }
  }
}

void Scenario::Heal() {
  cluster_.network().HealAll();
}
void Scenario::Hold(ProcessId from, ProcessId to) {
  cluster_.network().Hold(from, to);
}
void Scenario::Release(ProcessId from, ProcessId to) {
  cluster_.network().Release(from, to);
}

void Scenario::RepeatEverything(Duration within) {
  LinkQuality near = kNear;
  LinkQuality far = kFar;
  near.repeat = far.repeat = 1;
  near.late_max = far.late_max = within;
  cluster_.network().SetQuality(near, far);
}

void Scenario::Crash(ProcessId process) {
  cluster_.Crash(process, false);
}
void Scenario::UpgradeAll() {
  for (const std::vector<ProcessId>& processes : {cluster_.nodes(), cluster_.gateways()}) {
    for (const ProcessId process : processes) {
      Crash(process);
      cluster_.Install(process, false);
      Restart(process);
    }
  }
}
void Scenario::Restart(ProcessId process) {
  cluster_.Start(process);
}
void Scenario::Pause(ProcessId process) {
  cluster_.Pause(process);
}
void Scenario::Resume(ProcessId process) {
  cluster_.Resume(process);
}
void Scenario::Slow(ProcessId process, Duration most) {
  cluster_.at(process).SetTurnTime(most);
}

std::string Scenario::Status(ProcessId node) {
  const api::ClientAnswer answer = Ask(node, api::GetStatus{}, 2000);
  return answer.values.empty() ? std::string() : answer.values[0];
}

void Scenario::LoseDisk(ProcessId node) {
  cluster_.LoseDisk(node);
}
void Scenario::RestoreDisk(ProcessId node) {
  cluster_.RestoreDisk(node);
}
void Scenario::BackUp(ProcessId node) {
  cluster_.BackUp(node);
}
void Scenario::StopDisk(ProcessId node) {
  cluster_.at(node).SetSyncTime(hours(10), hours(10));
}

void Scenario::StartDisk(ProcessId node) {
  cluster_.at(node).SetSyncTime(microseconds(300), microseconds(300));
}

void Scenario::StepClock(ProcessId process, Duration step) {
  cluster_.at(process).StepWallClock(step);
}

void Scenario::CollectRow(ProcessId node, const Bytes& key, const std::string& space_name) {
  MERIDIAN_CHECK(!cluster_.IsUp(node));
  const topology::Namespace* space = cluster_.topology().FindNamespace(space_name);
  const Bytes row = crdt::StorageKey({space->placement, space->id, key, {}});
  SimStorage& disk = cluster_.at(node).disk();
  WriteBatch batch{{1}, {{Column::kData, row, std::nullopt}}};
  OrStop(disk.Scan(Column::kLog, {}, {}, [&](const Entry& entry) {
    if (entry.value == local::LogValue(row)) {
      batch.writes.push_back({Column::kLog, Bytes(entry.key), std::nullopt});
    }
    return true;
  }));
  OrStop(disk.Apply(batch));
  disk.Sync({1});
  disk.Crash();  // nothing is lost; ids of batches begin anew
}

std::uint64_t Scenario::HintCount() {
  std::uint64_t count = 0;
  for (const ProcessId node : cluster_.nodes()) {
    if (cluster_.IsUp(node)) count += cluster_.ring_node(node).hint_count();
  }
  return count;
}

void Scenario::AlterRow(ProcessId node, const Bytes& key,
                        const std::function<Bytes(const Bytes&)>& alter) {
  const topology::Namespace* space = cluster_.topology().FindNamespace("default");
  cluster_.at(node).disk().Rot(Column::kData,
                               crdt::StorageKey({space->placement, space->id, key, {}}), alter);
}

std::optional<Bytes> Scenario::Stored(ProcessId node, const Bytes& key) const {
  const topology::Namespace* space = cluster_.topology().FindNamespace("default");
  return OrStop(cluster_.at(node).disk().Get(
      Column::kData, crdt::StorageKey({space->placement, space->id, key, {}})));
}

Scenario::Found Scenario::Audit(std::uint16_t region) {
  std::map<ProcessId, std::uint64_t> rounds;
  std::vector<ProcessId> nodes;
  for (const ProcessId process : cluster_.nodes()) {
    if (process.region.value != region || !cluster_.IsUp(process)) continue;
    nodes.push_back(process);
    rounds[process] = cluster_.ring_node(process).audit().Figures().rounds;
    Begin(process, api::BeginAudit{.rebuild = true});
  }
  const auto runs = [&](ProcessId process) {
    const local::AuditFigures figures = cluster_.ring_node(process).audit().Figures();
    return figures.running || figures.rounds == rounds[process];
  };
  const Instant until = cluster_.queue().now() + kQuietWithin;
  do {
    RunFor(milliseconds(20));
  } while (std::ranges::any_of(nodes, runs) && cluster_.queue().now() < until);
  Found found;
  for (const ProcessId process : nodes) {
    const local::Audit& audit = cluster_.ring_node(process).audit();
    for (std::size_t i = 0; i < local::kAuditCauses; ++i) {
      const std::string cause = NameOf(static_cast<local::AuditCause>(i));
      if (const auto count = audit.Figures().findings[i]) found["found " + cause] += count;
      if (const auto count = audit.peer().counters().repairs[i]) found["mended " + cause] += count;
    }
  }
  return found;
}

void Scenario::RunFor(Duration duration) {
  cluster_.RunFor(duration);
}

std::string Scenario::RunUntilQuiet() {
  const Instant start = cluster_.queue().now();
  std::optional<std::string> left;
  do {
    RunFor(milliseconds(995));
    left = DifferenceOfReplicas(cluster_);
    if (!left) left = ComplaintOfFigures(cluster_);
  } while (left && cluster_.queue().now() - start < kQuietWithin);
  return left.value_or("");
}

std::string Scenario::UnlikeTwin() const {
  Violations found;
  watchers_.twins().Look(cluster_, found);
  return found.empty() ? "" : found.list().front();
}

std::string Scenario::Violated() {
  holes_.Check(cluster_, violations_);
  return violations_.empty() ? "" : violations_.list().front();
}

}  // namespace meridian::sim
