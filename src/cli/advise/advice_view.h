// The report of `meridian advise`: a table of prefixes, warnings, and the lines for the file.

#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "cli/advise/file_lines.h"
#include "cli/advise/traffic_sample.h"
#include "cli/advise/wan_waits.h"
#include "cli/view.h"

namespace meridian::cli {

// This is all that was found out about a Redis or a running system.
struct Observation {
  TrafficSample sample{};
  Duration time{};
  std::size_t servers = 0;
  std::optional<DatabaseLayout> layout{};
  bool is_of_layout = false;  // The sample is of that system, and not of a Redis.
  std::map<NamespaceId, RoundTrips> round_trips{};
  std::vector<std::string> gaps{};  // Each says what the sample lacks.
  std::vector<std::string> warnings{};
};

// Requires a concluded sample.
View AdviceView(const Observation& observation);

}  // namespace meridian::cli
