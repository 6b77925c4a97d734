// Dots are unique: two different versions never have one dot, anywhere, at any time (rule 2).
//
// Looks into every message that carries rows and every row that is stored, so it sees a version
// also when nobody keeps it. A dot counts within its partition; a version is its row's key, stamp
// and value. Remembers under how many dots each value went, for checkers that know values only.

#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <utility>

#include "crdt/encoded_rows.h"
#include "crdt/partition_key.h"
#include "sim/checkers/violations.h"
#include "sim/world/observer.h"

namespace meridian::sim {

class DotChecker final : public Observer {
 public:
  // `violations` outlives this.
  DotChecker(unsigned partition_bits, Violations& violations)
      : partition_bits_(partition_bits), violations_(violations) {}

  void OnSent(const Message& message) override;
  void OnApplied(ProcessId process, const WriteBatch& batch) override;
  void OnCrashed(ProcessId, Actor, const SimStorage&) override {}

  // 0: the value was never written anywhere.
  std::size_t DotsOf(const Bytes& value) const;
  // The dots under which the value was written.
  std::vector<crdt::Dot> NamesOf(const Bytes& value) const;
  // How many dots have been logged, stored or sent so far.
  std::size_t DotsKnown() const { return ranks_.size(); }
  // Whether the value has a dot that was not among the first `known`.
  bool WasWrittenAfter(const Bytes& value, std::size_t known) const;

 private:
  using Named = std::pair<crdt::PartitionKey, crdt::Dot>;
  void See(const crdt::RowKey& key, const crdt::Row& row, ProcessId where);
  void SeeAll(const std::vector<crdt::RowUpdate>& rows, ProcessId where);
  void SeeAll(const crdt::EncodedRows& rows, ProcessId where);

  const unsigned partition_bits_;
  Violations& violations_;
  std::map<Named, std::uint64_t> versions_;  // digest of what the dot names
  // A version that is overwritten in its own turn is logged then, but shows only in later messages.
  std::map<Named, std::size_t> ranks_;
  std::map<Bytes, std::set<Named>> dots_of_value_;
};

}  // namespace meridian::sim
