// Takes a home with standbys to another region. Each function prints what has happened, or
// complains, and returns an exit code.

#pragma once

#include <cstdint>

#include "cli/admin/home_links.h"

namespace meridian::cli {

struct HomeMove {
  const topology::Placement& home;
  RegionId to;  // This region has a copy.
  std::uint64_t timeout_s = 60;
};

// It loses nothing, and returns when the target serves.
int MoveHome(HomeLinks& links, const HomeMove& move);
// Unless the home serves, the furthest copy is elected first.
int PromoteHome(HomeLinks& links, const HomeMove& move);
// The target goes on alone. `yes` accepts the risks that would else be asked about.
int ForceHome(HomeLinks& links, const HomeMove& move, bool yes);

}  // namespace meridian::cli
