#include "local/transfer/disk_owner.h"

#include "base/codec.h"
#include "base/fail_stop.h"

namespace meridian::local {
namespace {

// The record's first byte is 1 in format 2. From format 3 on it is the format, then the revision.
constexpr std::uint8_t kOwnerVersion = 1;
constexpr Format kFirstRevisedFormat = 3;
using RevisedOwner = std::pair<std::uint32_t, DiskOwner>;
// It is there while a disk that began empty has not learned its system's format.
constexpr ByteView kNoFormatKey = "no_format";

Result<DiskOwner> DecodeOwner(ByteView stored) {
  const Format format = stored.empty() ? kNoFormat : static_cast<Format>(stored[0]);
  if (format < kFirstRevisedFormat) return DecodeVersioned<DiskOwner>(kOwnerVersion, stored);
  if (format > kNewestFormat) {
    return Fail(ErrorCode::kInvalidArgument,
                "has format " + std::to_string(format) + ", and this release reads formats up to " +
                    std::to_string(kNewestFormat) + "; start the newer release that wrote it");
  }
  // The revision is one byte here, and is judged first: what follows it may have changed.
  const auto revision = Decode<std::uint32_t>(stored.substr(1, 1));
  if (revision && *revision != RevisionOf(format)) {
    return Fail(ErrorCode::kInvalidArgument,
                "has revision " + std::to_string(*revision) + " of format " +
                    std::to_string(format) + ", and this build reads only revision " +
                    std::to_string(RevisionOf(format)) + "; start the build that wrote it");
  }
  const auto owner = DecodeVersioned<RevisedOwner>(format, stored);
  if (!owner) return owner.failure();
  return owner->second;
}

std::string Described(const DiskOwner& owner) {
  return owner.name + " (node " + std::to_string(owner.node.value) + " of region " +
         std::to_string(owner.region.value) + ") of system \"" + owner.system + '"';
}

}  // namespace

Result<Done> RequireOwnDisk(const Storage& disk, const DiskOwner& self) {
  const auto stored = disk.Get(Column::kMeta, kOwnerKey);
  if (!stored) return stored.failure();
  if (!*stored) {
    bool is_empty = true;
    const auto scanned = disk.Scan(Column::kMeta, {}, {}, [&](const Entry&) {
      is_empty = false;
      return false;
    });
    if (!scanned || is_empty) return scanned;
    return Fail(ErrorCode::kInvalidArgument,
                "has format 1, which placed keys differently; start the node on an empty "
                "directory, and copy the data into the running system with `meridian migrate`");
  }
  return RequireOwner(**stored, self);
}

Result<Done> RequireOwner(ByteView record, const DiskOwner& self) {
  const auto owner = DecodeOwner(record);
  if (!owner) return owner.failure();
  if (owner->system == self.system && owner->region == self.region && owner->node == self.node) {
    return Done{};
  }
  return Fail(ErrorCode::kInvalidArgument,
              "belongs to " + Described(*owner) + ", and this is " + Described(self) +
                  "; start the node with its own directory, or correct its id, region or system in "
                  "the topology");
}

Format FormatOfDisk(const Storage& disk) {
  const auto stored = OrStop(disk.Get(Column::kMeta, kOwnerKey));
  if (!stored) return kNoFormat;
  const auto format = static_cast<Format>(stored->front());
  if (format >= kFirstRevisedFormat) return format;
  return OrStop(disk.Get(Column::kMeta, kNoFormatKey)) ? kNoFormat : kOldestFormat;
}

Format ClaimDisk(Turn& turn, const DiskOwner& self) {
  if (OrStop(turn.Get(Column::kMeta, kOwnerKey))) return FormatOfDisk(turn);
  turn.Put(Column::kMeta, Bytes(kOwnerKey), EncodeVersioned(kOwnerVersion, self));
  turn.Put(Column::kMeta, Bytes(kNoFormatKey), {});
  return kNoFormat;
}

void SetDiskFormat(Turn& turn, const DiskOwner& self, Format format) {
  MERIDIAN_CHECK(format > FormatOfDisk(turn));
  turn.Erase(Column::kMeta, Bytes(kNoFormatKey));
  if (format == kOldestFormat) return;
  turn.Put(Column::kMeta, Bytes(kOwnerKey),
           EncodeVersioned(format, RevisedOwner{RevisionOf(format), self}));
}

}  // namespace meridian::local
