// `--level` of the commands that read and write: how many replicas must answer.

#pragma once

#include "api/command.h"
#include "cli/choice_option.h"

namespace meridian::cli {

inline CLI::Option* AddLevelOption(CLI::App& app, api::Level& level) {
  using api::Level;
  return AddChoice<Level>(app, "--level", level,
                          {{"one", Level::kOne},
                           {"local_quorum", Level::kLocalQuorum},
                           {"all", Level::kAll},
                           {"global_quorum", Level::kGlobalQuorum},
                           {"each_quorum", Level::kEachQuorum}},
                          "one, local_quorum (default), all, global_quorum or each_quorum");
}

}  // namespace meridian::cli
