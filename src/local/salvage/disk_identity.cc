#include "local/salvage/disk_identity.h"

#include <algorithm>

#include "base/codec.h"
#include "base/hash.h"

namespace meridian::local {
namespace {

// As ViewChange and Minter store them (docs/storage.md).
constexpr ByteView kViewRecord = "view";
constexpr ByteView kIncarnationRecord = "incarnation";
constexpr std::uint8_t kRecordVersion = 1;

struct IdentityCopy {
  Bytes owner;
  Bytes view;
  Fixed64 checksum;

  std::uint64_t Sum() const { return HashOf(owner + view); }
  template <class Archive>
  void serialize(Archive& archive) {
    archive(owner, view, checksum);
  }
};

}  // namespace

Result<Bytes> CopyOfIdentity(const Storage& disk) {
  const auto records = disk.MultiGet(Column::kMeta, {Bytes(kOwnerKey), Bytes(kViewRecord)});
  if (!records) return records.failure();
  IdentityCopy copy{(*records)[0].value_or(Bytes()), (*records)[1].value_or(Bytes()), {}};
  copy.checksum = {copy.Sum()};
  return EncodeVersioned(kRecordVersion, copy);
}

bool ChangesIdentity(const WriteBatch& batch) {
  return std::ranges::any_of(batch.writes, [](const Write& write) {
    return write.column == Column::kMeta && (write.key == kOwnerKey || write.key == kViewRecord);
  });
}

void DiskIdentity::Offer(const Entry& entry) {
  if (entry.key == kOwnerKey) return OfferOwner(entry.value);
  if (entry.key == kIncarnationRecord) {
    const auto number = DecodeVersioned<std::uint32_t>(kRecordVersion, entry.value);
    if (number) incarnation_ = std::max(incarnation_, *number);
  } else if (entry.key == kViewRecord) {
    auto view = DecodeVersioned<topology::View>(kRecordVersion, entry.value);
    if (!view || view->number <= (view_ ? view_->number : 0)) return;
    if (topology::IsUsableIn(*view, self_.region)) view_ = std::move(*view);
  }
}

void DiskIdentity::OfferOwner(ByteView record) {
  const Result<Done> own = RequireOwner(record, self_);
  if (!own) {
    if (own.error().code == ErrorCode::kInvalidArgument) is_own_ = own;
    return;
  }
  // The first byte rises with the disk's format.
  if (owner_.empty() || record.front() > owner_.front()) owner_ = record;
}

void DiskIdentity::OfferCopy(ByteView copy) {
  const auto decoded = DecodeVersioned<IdentityCopy>(kRecordVersion, copy);
  if (!decoded || decoded->checksum.value != decoded->Sum()) return;
  Offer({kOwnerKey, decoded->owner});
  Offer({kViewRecord, decoded->view});
}

std::vector<Write> DiskIdentity::Records() const {
  std::vector<Write> records;
  const auto add = [&](ByteView key, Bytes value) {
    records.push_back({Column::kMeta, Bytes(key), std::move(value)});
  };
  if (has_owner()) add(kOwnerKey, owner_);
  if (view_) add(kViewRecord, EncodeVersioned(kRecordVersion, *view_));
  if (incarnation_ != 0) add(kIncarnationRecord, EncodeVersioned(kRecordVersion, incarnation_));
  return records;
}

}  // namespace meridian::local
