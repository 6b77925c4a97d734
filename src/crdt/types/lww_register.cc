#include "crdt/types/lww_register.h"
#include "crdt/types/header.h"

#include <algorithm>
#include <tuple>

namespace meridian::crdt {
namespace {

bool IsBefore(const Version& one, const Version& other) {
  return std::tie(one.stamp, one.dot) < std::tie(other.stamp, other.dot);
}

}  // namespace

std::optional<Change> LwwRegister::ChangeOf(const Row& held, WriteRequest request,
                                            const RowLimits&) {
  Change change;
  change.value = std::move(request.value);
  change.expires_ms = request.expires_ms;
  change.is_header = request.is_header;
  if (request.is_header) {
    for (const Version& version : held.versions) {
      if (version.is_header) change.also.push_back(version.dot);
    }
    return change;
  }
  change.replaces_all = true;
  if (request.read) change.read = std::move(request.read->context);
  return change;
}

bool LwwRegister::Shows(const Row& row, const Version& version, std::uint64_t now_ms) {
  const auto wins = [&](const Version& other) {
    return other.HasClientValue() && IsBefore(version, other);
  };
  return version.HasClientValue() && std::ranges::none_of(row.versions, wins) &&
         !HasExpired(row, version, now_ms);
}

const Version* LwwRegister::WinnerOf(const Row& row) {
  const Version* winner = nullptr;
  for (const Version& version : row.versions) {
    if (version.HasClientValue() && (winner == nullptr || IsBefore(*winner, version)))
      winner = &version;
  }
  return winner;
}

std::uint64_t LwwRegister::ErasableFrom(const Row& row, const Version& version) {
  const bool is_lengthened = version.expires_ms != 0 && HasTimers(row) &&
                             WinnerOf(row) == &version &&
                             !HasExpired(row, version, version.expires_ms);
  return is_lengthened ? 0 : version.expires_ms;
}

}  // namespace meridian::crdt
