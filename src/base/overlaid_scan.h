// A scan of a disk together with writes that are to come over it, in one order.
//
//     disk   a=1  b=2      d=4
//     over        b=7  c=3  d erased     ->   a=1  b=7  c=3
//
// Both directions; `over` has to be in that of the scan.

#pragma once

#include <functional>
#include <optional>
#include <vector>

#include "base/ports.h"

namespace meridian {

struct OverlaidWrite {
  ByteView key;
  const std::optional<Bytes>* value;  // of it none: erased
};

// `over` is a range of OverlaidWrite. `scan_disk(visit)` scans its keys in the same direction.
template <class Overlay, class ScanDisk>
Result<Done> ScanOverlaid(const Overlay& over, Direction direction, ScanDisk&& scan_disk,
                          const std::function<bool(const Entry&)>& visit) {
  auto next = over.begin();
  bool goes_on = true;
  const auto is_before = [&](ByteView one, ByteView other) {
    return direction == Direction::kForward ? one < other : other < one;
  };
  const auto show_next = [&] {
    const OverlaidWrite write = *next;
    ++next;
    if (*write.value) goes_on = visit({write.key, **write.value});
  };
  const Result<Done> scanned = scan_disk([&](const Entry& entry) {
    while (goes_on && next != over.end() && is_before((*next).key, entry.key)) show_next();
    if (!goes_on) return false;
    if (next != over.end() && (*next).key == entry.key) {
      show_next();
    } else {
      goes_on = visit(entry);
    }
    return goes_on;
  });
  while (scanned && goes_on && next != over.end()) show_next();
  return scanned;
}

// The same over Storage::ScanCached, and with its result.
template <class Overlay>
bool ScanCachedOverlaid(const Overlay& over, const Storage& disk, Column column, ByteView from,
                        ByteView to, Direction direction,
                        const std::function<bool(const Entry&)>& visit) {
  const auto scan_disk = [&](const auto& shown) -> Result<Done> {
    if (disk.ScanCached(column, from, to, direction, shown)) return Done{};
    return Fail(ErrorCode::kIo, "not cached");
  };
  return ScanOverlaid(over, direction, scan_disk, visit).has_value();
}

}  // namespace meridian
