#include "sim/homes/home_census.h"

#include <set>
#include <utility>

#include "base/fail_stop.h"
#include "local/replica/partition_range.h"
#include "redis/home_receipts.h"
#include "sim/world/sim_topology.h"
#include "types/entry_reader.h"

namespace meridian::sim {
namespace {

// Clients give TTLs of seconds or of years, and no run waits for the latter.
constexpr std::uint64_t kShortTtlMsMax = 3'600'000;

crdt::PartitionKey PartitionOfTheHome(const SimCluster& cluster) {
  return {kHomePlacement, cluster.topology().PartitionOfHome(kHomePlacement)};
}

// These are the rows of one database. It notes which of them the keys lead to.
class CountedRows final : public types::HomeSource {
 public:
  types::StoredValue Read(NamespaceId, const Bytes& row) override {
    reached.insert(row);
    const auto at = values.find(row);
    return at == values.end() ? types::StoredValue{} : types::StoredValue{at->second};
  }
  types::RowListing List(NamespaceId, types::PositionRange range, std::size_t) override {
    return {.until = range.to};
  }
  std::optional<types::HomeDatabaseInfo> FindDatabase(std::uint64_t) override {
    return std::nullopt;
  }

  std::map<Bytes, Bytes> values;
  std::set<Bytes> reached;
};

class DatabaseCensus {
 public:
  DatabaseCensus(CountedRows& rows, types::HomeTerms terms, std::string name, HomeCensus& census)
      : rows_(rows), slot_(rows, std::move(terms)), name_(std::move(name)), census_(census) {}

  void Take() {
    const types::HomeLayout& layout = slot_.terms().layout;
    std::vector<Bytes> pages;
    slot_.Begin({});
    for (const auto& [row, value] : rows_.values) {
      const ByteView name = types::HomeLayout::NameIn(row);
      if (row == layout.KeyRow(name)) {
        CountKey(slot_.Open(name));
      } else if (row != layout.ControlRow() && row != layout.GarbageRow()) {
        types::HomeLayout::IsReceipt(row) ? CountReceipt(row) : pages.push_back(row);
      }
    }
    census_.pages += pages.size();
    if (const auto refusal = slot_.TakeRefusal()) Complain("cannot be read: " + refusal->message);
    std::erase_if(pages, [&](const Bytes& page) { return rows_.reached.contains(page); });
    if (!pages.empty())
      Complain("has " + std::to_string(pages.size()) + " pages that no key reaches");
    const types::HomeControl& control = slot_.database().control();
    if (control.keys == keys_ && control.timed_keys == timed_keys_ && control.flushed_keys == 0)
      return;
    Complain("counts " + std::to_string(control.keys) + " keys, " +
             std::to_string(control.timed_keys) + " with a TTL and " +
             std::to_string(control.flushed_keys) + " flushed, and has " + std::to_string(keys_) +
             ", " + std::to_string(timed_keys_) + " and 0");
  }

 private:
  void Complain(const std::string& what) {
    if (!census_.complaint) census_.complaint = "database " + name_ + " of the home " + what;
  }

  void CountReceipt(const Bytes& row) {
    const std::optional<redis::HomeReceipt> receipt = redis::ReadReceipt(slot_, row);
    if (!receipt) return Complain("has a damaged receipt");
    if (!receipt->owed.empty()) Complain("still owes a pop from " + receipt->owed[0].at(1));
  }

  void CountKey(types::HomeKey& key) {
    if (!key.Exists()) return Complain("has not swept " + key.name());
    const std::uint64_t ttl_ms = key.TtlMsOf(crdt::Kind::kRegister);
    if (ttl_ms != 0 && ttl_ms <= kShortTtlMsMax) Complain("has yet to expire " + key.name());
    ++keys_;
    if (ttl_ms != 0 || (key.Shows(crdt::Kind::kMap) && !key.index().empty())) ++timed_keys_;
    census_.sizes[key.name()] = key.entries().Slice(0, key.entries().size()).size();
    key.index().Slice(0, key.index().size());
  }

  CountedRows& rows_;
  types::HomeSlot slot_;
  const std::string name_;
  HomeCensus& census_;
  std::uint64_t keys_ = 0;
  std::uint64_t timed_keys_ = 0;
};

std::map<homelog::RowName, Bytes> ClientRowsOfReplica(const SimCluster& cluster,
                                                      ProcessId replica) {
  std::map<homelog::RowName, Bytes> rows;
  for (auto& [place, change] : CopyOfHomeOn(cluster, replica)) {
    if (change.row.space != NamespaceId{})
      rows.emplace(change.row, std::move(change.value).value());
  }
  return rows;
}

const topology::Placement& PlacementOfTheHome(const SimCluster& cluster) {
  return *cluster.ring(cluster.topology().regions.front().id)
              .topology()
              .FindPlacement(kHomePlacement);
}

}  // namespace

LogDisk CopyOfHomeOn(const SimCluster& cluster, ProcessId replica) {
  const auto range =
      local::PartitionRange::Of(PartitionOfTheHome(cluster), cluster.topology().partition_bits);
  LogDisk disk;
  Random unused(0);
  LogTransaction rows(disk, unused);
  OrStop(cluster.at(replica).disk().Scan(
      Column::kData, range.begin, range.end, [&](const Entry& entry) {
        const crdt::RowKey key = OrStop(crdt::ParseStorageKey(entry.key));
        const crdt::Row row = OrStop(crdt::DecodeRow(entry.value));
        const bool is_of_log = key.space == NamespaceId{};
        if (const auto value = types::ShownValueIn(crdt::Policy::kLww, row, 0)) {
          rows.Write({key.space, is_of_log ? Bytes(types::HomeLayout::NameIn(key.key)) : key.key},
                     Bytes(*value));
        }
        return true;
      }));
  rows.CommitTo(disk);
  return disk;
}

HomeCensus CensusOfHome(const SimCluster& cluster, ProcessId replica) {
  const topology::Topology& topology = cluster.topology();
  const crdt::PartitionKey partition = PartitionOfTheHome(cluster);
  std::map<NamespaceId, CountedRows> databases;
  for (const auto& [name, value] : ClientRowsOfReplica(cluster, replica)) {
    databases[name.space].values.emplace(name.key, value);
  }
  HomeCensus census;
  for (auto& [space, rows] : databases) {
    types::HomeTerms terms{
        {partition.partition, topology.partition_bits}, {space}, cluster.at(replica).Now().wall};
    DatabaseCensus(rows, std::move(terms), topology.FindNamespace(space)->name, census).Take();
  }
  return census;
}

std::vector<ProcessId> ReplicasOfHome(const SimCluster& cluster) {
  return ReplicasOfHome(cluster, RegionOfHome(cluster));
}

std::vector<ProcessId> ReplicasOfHome(const SimCluster& cluster, RegionId region) {
  std::vector<ProcessId> replicas;
  const topology::PreferenceList* const list =
      cluster.ring(region).ListOf(PartitionOfTheHome(cluster));
  if (list == nullptr) return replicas;
  for (const NodeId node : list->Primaries()) replicas.push_back(NodeProcess(region, node));
  return replicas;
}

RegionId RegionOfHome(const SimCluster& cluster) {
  const topology::Placement& placement = PlacementOfTheHome(cluster);
  if (!placement.HasLog()) return placement.home;
  homelog::Term latest{.home = {placement.home}};
  for (const auto& [region, copies] : placement.replicas) {
    for (const ProcessId replica : ReplicasOfHome(cluster, region)) {
      const homelog::State state = StateOn(CopyOfHomeOn(cluster, replica));
      if (state.is_home) latest = std::max(latest, state.promised);
    }
  }
  return latest.home.region;
}

std::optional<std::string> ComplaintOfStandbys(const SimCluster& cluster) {
  const topology::Placement& placement = PlacementOfTheHome(cluster);
  const ProcessId first = ReplicasOfHome(cluster).front();
  const homelog::State home = StateOn(CopyOfHomeOn(cluster, first));
  const homelog::Voters& voters = home.last.voters;
  if (!home.is_home) return "no region is the home";
  if (voters.ids.size() != placement.replicas.size() ||
      home.committed < std::max(voters.since, home.history.FirstOfLastTerm())) {
    return "not all regions of the home are known to vote";
  }
  const std::map<homelog::RowName, Bytes> rows = ClientRowsOfReplica(cluster, first);
  for (const auto& [region, copies] : placement.replicas) {
    for (const ProcessId replica : ReplicasOfHome(cluster, region)) {
      const LogDisk disk = CopyOfHomeOn(cluster, replica);
      const homelog::State own = StateOn(disk);
      if (!voters.Has(own.id) || own.last.at.term != home.promised ||
          own.last.at.index < voters.since || IsDoubted(disk)) {
        return ToString(replica) + " does not follow the home";
      }
      if (ClientRowsOfReplica(cluster, replica) != rows)
        return "the home's rows differ between " + ToString(first) + " and " + ToString(replica);
    }
  }
  return std::nullopt;
}

}  // namespace meridian::sim
