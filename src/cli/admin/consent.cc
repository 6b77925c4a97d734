#include "cli/admin/consent.h"

#include <cstdio>

#include "cli/exit_codes.h"
#include "cli/text.h"
#include "io/process/this_process.h"

namespace meridian::cli {

std::optional<int> RefusalFor(const std::vector<std::string>& risks, bool yes) {
  if (risks.empty()) return std::nullopt;
  std::printf("risks:\n");
  for (const std::string& risk : risks) std::printf("  %s\n", risk.c_str());
  std::fflush(stdout);
  if (yes) return std::nullopt;
  const auto answer = io::AskPerson("Continue anyway? [y/N] ");
  if (!answer) {
    Complain("nothing was done; add --yes to continue anyway");
    return kExitUsage;
  }
  if (*answer == "y" || *answer == "Y" || *answer == "yes") return std::nullopt;
  Complain("nothing was done");
  return kExitNo;
}

}  // namespace meridian::cli
