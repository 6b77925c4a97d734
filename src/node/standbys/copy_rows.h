// The rows of a home's partition at its sequencer, as one transaction of the log sees them.

#pragma once

#include <map>
#include <optional>

#include "homelog/copy.h"
#include "local/ordered/ordered_batch.h"
#include "local/replica/local_rows.h"
#include "topology/topology.h"
#include "types/home/layout.h"

namespace meridian::node {

// A write in a home replaces all versions of its row, so a request need not keep their values.
crdt::Row WithEmptyValues(crdt::Row row);

crdt::RowKey KeyOfHomeRow(const topology::Topology& topology, PlacementId placement,
                          const homelog::RowName& row);

class CopyRows final : public homelog::Rows {
 public:
  // The rows and the topology must outlive this object.
  CopyRows(local::LocalRows& rows, const topology::Topology& topology, PlacementId placement)
      : rows_(rows), topology_(topology), placement_(placement) {}

  std::optional<Bytes> Read(const homelog::RowName& row) override { return Find(row).value; }
  void Write(const homelog::RowName& row, std::optional<Bytes> value) override;
  Listing List(const Bytes& from, const Bytes& to, std::size_t rows_max) override;
  Bytes PlaceOf(const homelog::RowName& row) const override;

  // Without this, a written row gets the timestamp of the moment when it is minted.
  void SetStamp(const homelog::RowName& row, crdt::Stamp stamp) { Find(row).stamp = stamp; }
  void MoveWritesTo(local::RangeDecision& decided);

 private:
  struct Touched {
    crdt::RowKey key;
    crdt::Row before;
    std::optional<Bytes> value{};
    std::optional<crdt::Stamp> stamp{};
    bool is_written = false;
  };

  Touched& Find(const homelog::RowName& row);

  local::LocalRows& rows_;
  const topology::Topology& topology_;
  const PlacementId placement_;
  std::map<homelog::RowName, Touched> touched_;
};

}  // namespace meridian::node
