// Judges a whole system by what its processes say of themselves. The console and `meridian status`
// both show these findings. They are those of config/prometheus/alerts.yml, but come at once.
//
//     {kBad, "eu-west is 12 s behind us-east.", "The link is down: ...", "lag-grows"}

#pragma once

#include <cstdint>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

namespace meridian::io {

struct Diagnosis {
  enum class Level : std::uint8_t { kBad, kWarn, kNote };

  Level level = Level::kNote;
  int rank = 0;  // Within a level, a lower rank comes first, and within a rank a greater weight.
  std::string what;
  std::string why;
  std::string runbook{};  // This is a name under docs/runbooks, if there is one for it.
  std::vector<std::string> regions{};
  std::string problem{};  // If a node reports it as a problem, these are its words.
  double weight = 0;
};

// `system` has the form of GET /system, and says in `at` when it was made. With an earlier one, the
// rates of links are known too. Fields that are missing or of another type count as absent.
// The worst finding comes first.
std::vector<Diagnosis> Diagnose(const nlohmann::json& system, const nlohmann::json& earlier = {});
nlohmann::json DiagnosesJson(const std::vector<Diagnosis>& findings);

}  // namespace meridian::io
