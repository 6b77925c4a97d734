#include "api/restore_lease.h"

#include <algorithm>
#include <string_view>
#include <utility>

namespace meridian::api {
namespace {

constexpr std::string_view kLeaseNotePrefix = "/lease/";

}  // namespace

NoteRestore LeaseNoteOf(const LeaseRequest& request) {
  return {std::string(kLeaseNotePrefix) + Encode(request)};
}

std::optional<LeaseRequest> LeaseRequestIn(const NoteRestore& note) {
  if (!note.space.starts_with(kLeaseNotePrefix)) return std::nullopt;
  Result<LeaseRequest> request =
      Decode<LeaseRequest>(ByteView(note.space).substr(kLeaseNotePrefix.size()));
  return request ? std::optional(*std::move(request)) : std::nullopt;
}

std::optional<LeaseRequest> LeaseRequestIn(const AdminCommand& command) {
  const auto* const note = std::get_if<NoteRestore>(std::get_if<AdminLogCommand>(&command));
  return note == nullptr ? std::nullopt : LeaseRequestIn(*note);
}

bool RestoreLeases::Serve(Instant now, const LeaseRequest& request) {
  std::erase_if(by_space_, [&](const auto& one) {
    return one.second.ends <= now ||
           (one.first == request.space && one.second.holder == request.holder);
  });
  if (request.releases) return true;
  const auto overlaps = [&](const auto& one) {
    return one.first == request.space || one.first.empty() || request.space.empty();
  };
  if (std::ranges::any_of(by_space_, overlaps)) return false;
  by_space_.emplace(request.space, Lease{request.holder, now + kRestoreLease});
  return true;
}

}  // namespace meridian::api
