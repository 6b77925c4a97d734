// Finds the homes whose copy in this region was lost with the disks of all its replicas.
//
//     this node has started on an empty disk, and is still loading
//     and somebody remembers an earlier life of the region, or that this node has held the home
//     and no other replica of the home has its disk
//         the home's databases are lost here, durably, and the node's peers learn that too
//
// They stay closed until they get rows from a standby or a restore (standbys/awaited_databases.h).
//
// A node that has loaded tells all regions that its region has, and which homes it holds. Their
// nodes store that (local/admin/admin_gossip.h). A disk that has yet to load cannot have said it.

#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "base/turn.h"
#include "local/admin/admin_gossip.h"
#include "local/messages/loading_messages.h"
#include "topology/ring.h"

namespace meridian::node {

class LostHomes {
 public:
  // Whether this node's copy has been filled from its peers, and has nothing.
  using IsEmpty = std::function<bool(crdt::PartitionKey)>;

  // The references must outlive this object.
  LostHomes(const topology::Ring& ring, Turn& turn, Log& log)
      : ring_(ring), turn_(turn), log_(log) {}

  // Call this before Start. The gossip must outlive this object.
  void UseRecordsOf(local::AdminGossip& gossip) { gossip_ = &gossip; }
  void Start(bool is_empty);
  // A gateway has seen this node loaded, or a peer that has loaded remembers it. That it had merely
  // started does not count, for a region that has never loaded has never served.
  void OnEarlierLife();
  // Call this in the turn that stores the first incarnation of a start.
  void OnBegun(std::uint32_t incarnation);
  // Somebody holds a merged write of this incarnation, which this disk lacks. `latest` is the
  // highest one that the disk has stored. A region takes such writes before it has loaded, so this
  // counts only if it is on record as having loaded.
  void OnEarlierWrite(std::uint32_t incarnation, std::uint32_t latest);
  void Take(NodeId peer, const local::LoadingDetails& details);
  void AddTo(local::LoadingDetails& details) const;

  // Whether it started on an empty disk, and has not finished loading since.
  bool is_blank() const { return record_.is_blank; }
  // Whether the node may tell others that it has loaded, once what it has written is durable.
  bool HasLoaded() const {
    return !stored_.is_blank && ring_.Supports(Capability::kClosingLostHomes);
  }
  bool HasWork() const { return record_.is_blank || record_ != stored_; }
  // Call this at the end of each turn while there is work. `format` is the system's.
  void Settle(Format format, const IsEmpty& is_empty);
  void EndLoading() {
    record_.is_blank = false;
    record_.first = {};
  }
  void Store();
  // Publishes the records of this node. Call this at the end of each turn, after Store.
  void Announce();

  const std::vector<NamespaceId>& databases() const { return record_.databases; }
  // Returns true once after the peers have to be told something new.
  bool TakeNews() { return std::exchange(has_news_, false); }

 private:
  struct FirstStart {
    std::uint32_t incarnation = 0;

    friend bool operator==(const FirstStart&, const FirstStart&) = default;
    bool empty() const { return incarnation == 0; }
    template <class Archive>
    void serialize(Archive& archive) {
      archive(incarnation);
    }
  };
  struct Record {
    bool is_blank = false;
    bool has_predecessor = false;  // The region had a life before the present disk.
    std::vector<NamespaceId> databases{};
    FirstStart first{};  // This is kept only while the disk is blank.

    friend bool operator==(const Record&, const Record&) = default;
    template <class Archive>
    void serialize(Archive& archive) {
      archive(is_blank, has_predecessor, databases);
      codec::Trailing(archive, first);
    }
  };

  bool Add(NamespaceId database);
  bool Holds(const topology::Placement& home) const;
  Bytes KeyOfHolding(const topology::Placement& home) const;
  Bytes KeyOfRegion() const;
  bool IsOnRecord(const Bytes& key) const;
  bool IsLost(const topology::Placement& home, const IsEmpty& is_empty) const;

  const topology::Ring& ring_;
  Turn& turn_;
  Log& log_;
  local::AdminGossip* gossip_ = nullptr;
  Record record_;
  Record stored_;
  std::set<NodeId> with_disks_;
  std::optional<BatchId> loaded_by_;  // With this batch, the disk says that it has loaded.
  std::optional<std::uint64_t> announced_view_;
  bool has_begun_before_ = false;  // An earlier start has stored `first`.
  bool has_earlier_write_ = false;
  bool has_news_ = false;
};

}  // namespace meridian::node
