// Drives a mirror or a follower by the real clock, prints how it goes, and chooses the exit code.

#pragma once

#include <functional>
#include <optional>
#include <string>

#include "cli/transfer/mirror.h"
#include "cli/transfer/tracking_watch.h"

namespace meridian::cli {

struct TransferRun {
  std::string label;        // This is "import" or "export".
  std::string description;  // A checkpoint begins with it.
  std::string checkpoint_file{};
  bool verifies = false;
  // Returns why the regions' replication does not allow a switch yet, or an empty text.
  std::function<std::string()> lag_elsewhere{};
};

// Returns nothing if the copy may begin, and otherwise the exit code, after telling why. `lag`
// says why the target cannot show all of its keys, or is empty.
std::optional<int> AskBeforeOverwriting(Mirror& mirror, const std::string& lag);

int RunTransferOnce(Mirror& mirror, const TransferRun& run);
// Runs until it is interrupted.
int RunTransferFollowing(Mirror& mirror, TrackingWatch& watch, const TransferRun& run);

}  // namespace meridian::cli
