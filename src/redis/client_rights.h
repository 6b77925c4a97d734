// What a client may see of other clients, and do to them.
//
// A token for all namespaces sees everybody. One for some namespaces sees only those whose tokens
// are limited to these, or to fewer. Without credentials, everybody is an admin.

#pragma once

#include <algorithm>
#include <string>
#include <vector>

#include "redis/client.h"

namespace meridian::redis {

inline constexpr ByteView kNeedsAdmin = "NOPERM this command needs a token with the role admin";
inline constexpr ByteView kNeedsAdminOfAll =
    "NOPERM this command needs a token with the role admin for all namespaces";
inline constexpr ByteView kNeedsReader = "NOPERM this command needs a token with the role read";

// Whether its role is too low for keys, values and messages.
inline bool SeesNoData(const Client& client) {
  return client.grant && client.grant->role < api::Role::kRead;
}

inline bool IsAdmin(const Client& client, const Surroundings& around) {
  return !around.check || (client.grant && client.grant->role == api::Role::kAdmin);
}

inline bool IsAdminOfAll(const Client& client, const Surroundings& around) {
  return IsAdmin(client, around) && !IsForSomeSpaces(client);
}

// This is empty if its token is for all namespaces, or if it has none.
inline const std::vector<std::string>& SpacesOf(const Client& client) {
  static const std::vector<std::string> kNoSpaces;
  return client.grant ? client.grant->spaces : kNoSpaces;
}

inline bool MayUseSpace(const Client& client, const std::string& space) {
  return !IsForSomeSpaces(client) || std::ranges::count(client.grant->spaces, space) != 0;
}

// `spaces` is what SpacesOf says of the other client.
inline bool MaySeeHolderOf(const Client& viewer, const std::vector<std::string>& spaces) {
  const auto is_shared = [&](const std::string& space) { return MayUseSpace(viewer, space); };
  return !IsForSomeSpaces(viewer) || (!spaces.empty() && std::ranges::all_of(spaces, is_shared));
}

}  // namespace meridian::redis
