// The report of `meridian region check`: the verdict (api/verdict.h) and what a loss would cost.
//
//     it runs             if it died now: how many seconds and mutations would be lost
//     it does not answer  up to which moment everything that it had acknowledged is elsewhere

#pragma once

#include <nlohmann/json.hpp>
#include <string>

#include "api/verdict.h"
#include "cli/admin/home_survey.h"

namespace meridian::cli {

struct RegionReport {
  int exit_code = 0;
  std::string text;  // for people, some sentences
  nlohmann::json json;
};

// Requires an inquiry into whether the region is fit for clients. A home with standbys is named
// only if it has a survey.
RegionReport ReportOn(const api::Inquiry& inquiry, const HomeSurveys& homes = {});

// The verdict's reasons, one to a line.
std::string ReasonsText(const api::Verdict& verdict);

}  // namespace meridian::cli
