// `meridian counter|set|map|keys|batch`: what a key can have beside its value, which keys there
// are, and many operations at once.

#pragma once

#include <CLI/CLI.hpp>

#include "api/command.h"
#include "cli/home.h"

namespace meridian::cli {

void AddCounterCommand(CLI::App& app, const CommonOptions& common, int& exit_code);
void AddSetCommand(CLI::App& app, const CommonOptions& common, int& exit_code);
void AddMapCommand(CLI::App& app, const CommonOptions& common, int& exit_code);
void AddKeysCommand(CLI::App& app, const CommonOptions& common, int& exit_code);
void AddBatchCommand(CLI::App& app, const CommonOptions& common, int& exit_code);

// `expire` below `counter`, `set` or `map`.
void AddExpireCommand(CLI::App& type, api::Kind kind, const CommonOptions& common, int& exit_code);

void AddChangesCommand(CLI::App& app, const CommonOptions& common, int& exit_code);

}  // namespace meridian::cli
