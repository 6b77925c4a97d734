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

}  // namespace

HomeCensus CensusOfHome(const SimCluster& cluster, ProcessId replica) {
  const topology::Topology& topology = cluster.topology();
  const crdt::PartitionKey partition = PartitionOfTheHome(cluster);
  const auto range = local::PartitionRange::Of(partition, topology.partition_bits);
  std::map<NamespaceId, CountedRows> databases;
  OrStop(cluster.at(replica).disk().Scan(
      Column::kData, range.begin, range.end, [&](const Entry& entry) {
        const crdt::RowKey key = OrStop(crdt::ParseStorageKey(entry.key));
        const crdt::Row row = OrStop(crdt::DecodeRow(entry.value));
        if (const auto value = types::ShownValueIn(crdt::Policy::kLww, row, 0)) {
          databases[key.space].values.emplace(key.key, *value);
        }
        return true;
      }));
  HomeCensus census;
  for (auto& [space, rows] : databases) {
    types::HomeTerms terms{
        {partition.partition, topology.partition_bits}, {space}, cluster.at(replica).Now().wall};
    DatabaseCensus(rows, std::move(terms), topology.FindNamespace(space)->name, census).Take();
  }
  return census;
}

std::vector<ProcessId> ReplicasOfHome(const SimCluster& cluster) {
  const RegionId region = cluster.topology().FindPlacement(kHomePlacement)->home;
  std::vector<ProcessId> replicas;
  for (const NodeId node : cluster.ring(region).ListOf(PartitionOfTheHome(cluster))->Primaries()) {
    replicas.push_back(NodeProcess(region, node));
  }
  return replicas;
}

}  // namespace meridian::sim
