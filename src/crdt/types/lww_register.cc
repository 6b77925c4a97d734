#include "crdt/types/lww_register.h"

#include <algorithm>
#include <tuple>

namespace meridian::crdt {
namespace {

bool IsBefore(const Version& one, const Version& other) {
  return std::tie(one.stamp, one.dot) < std::tie(other.stamp, other.dot);
}

}  // namespace

std::optional<Change> LwwRegister::ChangeOf(const Row&, WriteRequest request, const RowLimits&) {
  Change change;
  change.replaces_all = true;
  change.value = std::move(request.value);
  change.expires_ms = request.expires_ms;
  if (request.read) change.read = std::move(request.read->context);
  return change;
}

bool LwwRegister::Shows(const Row& row, const Version& version, std::uint64_t now_ms) {
  return version.value && !version.HasExpired(now_ms) &&
         std::ranges::none_of(row.versions, [&](const Version& other) {
           return other.value && IsBefore(version, other);
         });
}

const Version* LwwRegister::WinnerOf(const Row& row) {
  const Version* winner = nullptr;
  for (const Version& version : row.versions) {
    if (version.value && (winner == nullptr || IsBefore(*winner, version))) winner = &version;
  }
  return winner;
}

}  // namespace meridian::crdt
