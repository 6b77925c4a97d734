#include "crdt/types/register.h"

#include <algorithm>

namespace meridian::crdt {
namespace {

// A context says nothing by itself: the versions that it covers may be gone, and a client that
// writes with an old one adds a sibling each time. So what counts is what the change replaces.
bool Fits(const Row& held, const Change& change, const RowLimits& limits) {
  std::size_t beside = 0;
  std::size_t bytes = 0;
  for (const Version& version : held.versions) {
    if (change.Replaces(version)) continue;
    ++beside;
    if (version.value) bytes += version.value->size();
  }
  const bool adds_one = beside == held.versions.size();
  if (adds_one && beside >= limits.versions_max) return false;
  return bytes == 0 || bytes + (change.value ? change.value->size() : 0) <= limits.bytes_max;
}

}  // namespace

std::optional<Change> Register::ChangeOf(const Row& held, WriteRequest request,
                                         const RowLimits& limits) {
  Change change;
  change.replaces_all = !request.value && !request.read;
  change.value = std::move(request.value);
  change.expires_ms = request.expires_ms;
  if (request.read) {
    change.read = std::move(request.read->context);
    if (request.read->own) change.also = {*request.read->own};
  }
  if (!Fits(held, change, limits)) return std::nullopt;
  return change;
}

bool Register::Shows(const Row&, const Version& version, std::uint64_t now_ms) {
  return version.HasClientValue() && !version.HasExpired(now_ms);
}

}  // namespace meridian::crdt
