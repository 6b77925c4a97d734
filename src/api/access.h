// Who may do what: a role, and the namespaces that it is for.
//
//     Grant grant{.holder = "web", .role = Role::kWrite, .spaces = {"carts"}};
//     ObjectionTo(grant, Get{{"carts", "x"}})   ""
//     ObjectionTo(grant, ApplyTopology{})       "web" has the role write; this takes admin
//
// `monitor` sees figures, `read` also sees keys and values, `write` changes values, and `admin`
// changes the system. What is about the whole system is for those only whose grant names no
// namespaces. Pure.

#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "api/command.h"

namespace meridian::api {

enum class Role : std::uint8_t { kMonitor, kRead, kWrite, kAdmin };

struct Grant {
  std::string holder;  // for logs
  Role role = Role::kRead;
  std::vector<std::string> spaces;  // empty: all
  std::int64_t ends_at = 0;         // seconds since 1970
  std::string token_id{};           // See api/token_id.h.

  friend bool operator==(const Grant&, const Grant&) = default;
};

const char* NameOf(Role role);

// Why the holder may not do that, for the answer; empty: it may.
std::string ObjectionTo(const Grant& grant, const Command& command);

}  // namespace meridian::api
