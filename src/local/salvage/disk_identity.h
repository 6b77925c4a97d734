// The few records of the column `meta` that a salvaged disk takes over: whose it is, the view in
// force, and the latest incarnation.
//
//     DiskIdentity identity(self);
//     identity.Offer(entry);        every state of every record that is left, in any order
//     identity.OfferCopy(file);     what CopyOfIdentity once gave
//     identity.Records()            the newest of each
//
// One damaged block can hold both the owner and the view. Without the first a directory may be
// another system's, and without the second a node that has no peers never serves again. So a node
// keeps a copy of these two outside its database.

#pragma once

#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "base/bytes.h"
#include "base/ports.h"
#include "base/result.h"
#include "local/transfer/disk_owner.h"
#include "topology/view.h"

namespace meridian::local {

// The owner and the view as the disk has them now, with a checksum.
Result<Bytes> CopyOfIdentity(const Storage& disk);
// Whether that copy is out of date after this batch.
bool ChangesIdentity(const WriteBatch& batch);

class DiskIdentity {
 public:
  explicit DiskIdentity(DiskOwner self) : self_(std::move(self)) {}

  // Both ignore what does not decode.
  void Offer(const Entry& entry);
  void OfferCopy(ByteView copy);

  // As RequireOwnDisk, of every owner that was offered.
  const Result<Done>& is_own() const { return is_own_; }
  bool has_owner() const { return !owner_.empty(); }
  const DiskOwner& self() const { return self_; }
  const std::optional<topology::View>& view() const { return view_; }
  std::vector<Write> Records() const;

 private:
  void OfferOwner(ByteView record);

  DiskOwner self_;
  Result<Done> is_own_ = Done{};
  Bytes owner_;
  std::optional<topology::View> view_;
  std::uint32_t incarnation_ = 0;
};

}  // namespace meridian::local
