#include "types/register.h"

#include <algorithm>

namespace meridian::types {
namespace {

RegisterValue ValueIn(const crdt::Type& type, const crdt::Row& row, std::uint64_t now_ms) {
  RegisterValue read{crdt::ValuesOf(type, row, now_ms), crdt::ExpiresInMs(type, row, now_ms),
                     row.MaxStamp()};
  for (const crdt::Version& version : row.versions) {
    if (version.HasClientValue()) read.written = std::max(read.written, version.stamp);
  }
  return read;
}

}  // namespace

RegisterValue ReadRegister(const KeyView& view, ByteView element, const crdt::Row& row) {
  const Kind kind = crdt::KindOf(element);
  const crdt::Type type = view.TypeOf(element);
  if (!view.HidesAny(kind, row)) return ValueIn(type, row, view.now_ms());  // This saves a copy.
  return ValueIn(type, view.WithoutHidden(kind, row), view.now_ms());
}

std::uint64_t TtlMsOfValue(const KeyView& view, ByteView element, const crdt::Row& row,
                           const Bytes& value) {
  const crdt::Type type = view.TypeOf(element);
  const crdt::Row visible = view.WithoutHidden(crdt::KindOf(element), row);
  std::uint64_t last_ms = view.now_ms();
  for (const crdt::Version& version : visible.versions) {
    if (version.value != value || !crdt::Shows(type, visible, version, view.now_ms())) continue;
    const std::uint64_t expires_ms = crdt::ExpiryOf(visible, version);
    if (expires_ms == 0) return 0;
    last_ms = std::max(last_ms, expires_ms);
  }
  return last_ms - view.now_ms();
}

}  // namespace meridian::types
