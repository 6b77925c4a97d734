#include "types/register.h"

#include <algorithm>

#include "types/sorted_set.h"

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

void MergeMaxima(Bytes& maxima, ByteView value) {
  const std::size_t common = std::min(maxima.size(), value.size());
  for (std::size_t i = 0; i < common; ++i) {
    maxima[i] = std::ranges::max(maxima[i], value[i], {},
                                 [](char c) { return static_cast<unsigned char>(c); });
  }
  maxima.append(value.substr(common));
}

Bytes MaximaOf(const crdt::Row& visible, std::uint64_t now_ms) {
  Bytes maxima;
  for (const crdt::Version& version : visible.versions) {
    if (crdt::Register::Shows(visible, version, now_ms)) MergeMaxima(maxima, *version.value);
  }
  return maxima;
}

RegisterValue ReadRegister(const KeyView& view, ByteView element, const crdt::Row& row) {
  const Kind kind = crdt::KindOf(element);
  const bool hides_any = view.HidesAny(kind, row);
  const crdt::Row filtered = hides_any ? view.WithoutHidden(kind, row) : crdt::Row{};
  const crdt::Row& visible = hides_any ? filtered : row;
  RegisterValue read = ValueIn(view.TypeOf(element), visible, view.now_ms());
  if (crdt::HasMaxima(kind) && read.values.size() > 1)
    read.values = {MaximaOf(visible, view.now_ms())};
  if (crdt::HasScores(kind) && HasScoreRules(visible)) read.values = {Bytes(SetScoreIn(visible))};
  return read;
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
