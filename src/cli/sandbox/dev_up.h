// `meridian dev up`: starts what of a system does not run, and waits until all of it is ready.

#pragma once

#include <optional>
#include <vector>

#include "base/time.h"
#include "cli/sandbox/sandbox.h"

namespace meridian::cli {

struct UpOptions {
  // What is not given is as at the last `dev up` here, else the default of Settings.
  std::optional<bool> encrypted;
  std::optional<bool> emulate_wan;
  std::optional<std::uint64_t> wan_delay_ms;
  std::optional<std::uint64_t> wan_mbit;
  std::optional<std::uint16_t> wan_port;
  std::uint64_t patience_s = 60;
  bool with_home = false;  // It starts the sample topology that has a home.
};

// An exit code; says a line for each process.
int DevUp(const CommonOptions& common, const UpOptions& options);

enum class Awaited {
  kServes,   // /ready: requests at local_quorum succeed, which takes its peers, too
  kStarted,  // "ready" in /status: it has started, whatever its peers do
};

// Waits until all of these are that far; false after telling which are not, and why.
bool AwaitReady(const Sandbox& sandbox, const std::vector<const ProcessSpec*>& processes,
                Awaited awaited, Duration patience);

}  // namespace meridian::cli
