// `meridian load`, `verify` and `demo`: many records at once.

#pragma once

#include <CLI/CLI.hpp>
#include <memory>
#include <string>

#include "cli/data/bulk.h"
#include "cli/home.h"

namespace meridian::cli {

void AddBulkCommands(CLI::App& app, const CommonOptions& common, int& exit_code);

// What they take from the command line.
struct BulkArguments {
  std::string file;
  std::optional<RecordFormat> format;
  ColumnOptions columns;
  std::string encoding;
  std::string region;
  std::string space = "default";
  std::size_t window = 256;
  double wait_s = 0;
};

// The records and where they go, ready; or nothing after telling why not.
struct BulkJob {
  topology::Topology topology;
  Records records;
  BulkOptions options;
};
std::unique_ptr<BulkJob> PrepareBulk(const CommonOptions& common, const BulkArguments& arguments);

// Tells how a step went; an exit code.
int TellLoad(const BulkJob& job, const Result<LoadOutcome>& outcome);
int TellVerify(const BulkJob& job, const std::string& region, const Result<VerifyOutcome>& outcome);

}  // namespace meridian::cli
