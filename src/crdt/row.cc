#include "crdt/row.h"

#include <algorithm>
#include <iterator>

namespace meridian::crdt {
namespace {

constexpr std::uint8_t kRowVersion = 1;

}  // namespace

const Version* Row::Find(const Dot& dot) const {
  const auto at = std::ranges::lower_bound(versions, dot, {}, &Version::dot);
  return at != versions.end() && at->dot == dot ? &*at : nullptr;
}

Stamp Row::MaxStamp() const {
  Stamp highest;
  for (const Version& version : versions) highest = std::max(highest, version.stamp);
  return highest;
}

Row Join(const Row& a, Row b) {
  std::vector<Version> added;
  for (const Version& version : a.versions) {
    if (!b.context.Covers(version.dot)) added.push_back(version);
  }
  std::erase_if(b.versions, [&](const Version& version) {
    return a.context.Covers(version.dot) && !a.Has(version.dot);
  });
  for (Version& version : b.versions) {
    const Version* const same = a.Find(version.dot);
    if (same != nullptr && *same != version) version = *same;
  }
  if (!added.empty()) {
    std::ranges::move(added, std::back_inserter(b.versions));
    std::ranges::sort(b.versions, {}, &Version::dot);
  }
  b.context.Merge(a.context);
  return b;
}

Row Updated(const Row& row, Change change) {
  MERIDIAN_CHECK(!row.context.Covers(change.dot));
  Row updated;
  updated.context = row.context;
  updated.context.Merge(change.read);
  updated.context.Add(change.dot);
  std::ranges::copy_if(row.versions, std::back_inserter(updated.versions),
                       [&](const Version& version) { return !change.Replaces(version); });
  const auto place = std::ranges::lower_bound(updated.versions, change.dot, {}, &Version::dot);
  updated.versions.insert(place, Version{change.dot, change.stamp, std::move(change.value),
                                         change.expires_ms, change.lineage, change.is_header});
  return updated;
}

Bytes EncodeRow(const Row& row) {
  Bytes bytes;
  std::size_t size = 32 + 12 * row.context.entries().size();
  for (const Version& version : row.versions) {
    size += 16 + (version.value ? version.value->size() : 0);
  }
  bytes.reserve(size);
  bytes.push_back(static_cast<char>(kRowVersion));
  EncodeTo(bytes, row);
  return bytes;
}

Result<Row> DecodeRow(ByteView bytes) {
  return DecodeVersioned<Row>(kRowVersion, bytes);
}

}  // namespace meridian::crdt
