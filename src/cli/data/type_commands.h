// `meridian counter|set|map|keys|batch`: what a key can have beside its value, which keys there
// are, and many operations at once.

#pragma once

#include <CLI/CLI.hpp>

#include "cli/home.h"

namespace meridian::cli {

void AddCounterCommand(CLI::App& app, const CommonOptions& common, int& exit_code);
void AddSetCommand(CLI::App& app, const CommonOptions& common, int& exit_code);
void AddMapCommand(CLI::App& app, const CommonOptions& common, int& exit_code);
void AddKeysCommand(CLI::App& app, const CommonOptions& common, int& exit_code);
void AddBatchCommand(CLI::App& app, const CommonOptions& common, int& exit_code);

}  // namespace meridian::cli
