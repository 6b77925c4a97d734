// Asks before something is done that may lose data.
//
//     risks:
//       namespace carts goes: its rows stay on the disks but nobody can reach them
//     Go on all the same? [y/N]
//
// Where nobody can be asked, as in a script, it is not done without --yes.

#pragma once

#include <optional>
#include <string>
#include <vector>

namespace meridian::cli {

inline constexpr const char* kYesHelp = "Accept the risks without asking";

// Shows the risks. Nothing when it may go on, as without any; else the exit code, after telling
// why.
std::optional<int> RefusalFor(const std::vector<std::string>& risks, bool yes);

}  // namespace meridian::cli
