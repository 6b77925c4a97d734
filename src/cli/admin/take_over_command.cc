#include "cli/admin/take_over_command.h"

#include <algorithm>
#include <chrono>
#include <memory>
#include <string>

#include "cli/admin/order.h"
#include "cli/exit_codes.h"
#include "cli/in_force.h"
#include "cli/text.h"
#include "io/loop/clocks.h"
#include "io/process/this_process.h"
#include "topology/topology_writer.h"

namespace meridian::cli {
namespace {

struct TakeOverOptions {
  std::string region;
  bool alone = false;
};

// Why it must not be done; empty when it may.
std::string Refusal(const RegionSurvey& answers, const TakeOverOptions& options) {
  const topology::Topology& present = answers.newest->topology;
  const topology::Region* region = present.FindRegion(options.region);
  const std::string decides = present.DecidingRegion()->name;
  if (region == nullptr || !topology::Topology::Serves(*region)) {
    return "there is no region '" + options.region + "' that serves";
  }
  if (decides == options.region) return "changes are decided in " + decides + " already";
  if (answers.answered.contains(present.DecidingRegion()->id)) {
    return decides + " answers, so it can decide itself: apply a topology with `decided_by: " +
           options.region + "` instead";
  }
  const auto serving = std::ranges::count_if(present.regions, &topology::Topology::Serves);
  const auto answered = std::ranges::count_if(present.regions, [&](const topology::Region& each) {
    return topology::Topology::Serves(each) && answers.answered.contains(each.id);
  });
  if (options.alone || 2 * answered > serving) return {};
  return "only " + std::to_string(answered) + " of " + std::to_string(serving) +
         " regions answer, so it may be this side that is cut off; if you know that the others are "
         "lost, pass --alone";
}

// The file of the order does not hold the system's records of ids (topology/stored_ids.h). So a
// region that is behind gets a moment to learn them from the others.
void AwaitEpoch(const topology::Region& region, Epoch epoch) {
  const Instant deadline = io::Now().monotonic + std::chrono::seconds(5);
  while (io::Now().monotonic < deadline) {
    const auto told = AskRegion(region);
    if (!told || told->topology.epoch >= epoch) return;
    io::SleepFor(std::chrono::milliseconds(200));
  }
}

int TakeOver(const CommonOptions& common, const TakeOverOptions& options) {
  const auto known = FileOrComplain(common);
  if (!known) return kExitUsage;
  const RegionSurvey answers = AskAllRegions(*known);
  if (!answers.newest) return Complain("no node answers"), kExitUnavailable;
  if (const std::string why = Refusal(answers, options); !why.empty()) {
    return Complain(why), kExitNo;
  }
  topology::Topology next = answers.newest->topology;
  const topology::Region& region = *next.FindRegion(options.region);
  AwaitEpoch(region, next.epoch);
  next.decided_by = region.id;
  next.epoch = topology::TakeOverEpoch(next.epoch, region.id);
  return GiveOrder(region, ApplyCall(next.epoch.value, topology::WriteTopology(next)));
}

}  // namespace

void AddTakeOverCommand(CLI::App& topology, const CommonOptions& common, int& exit_code) {
  const auto options = std::make_shared<TakeOverOptions>();
  CLI::App* command = topology.add_subcommand(
      "take-over", "Appoint a new deciding region after the previous one is lost");
  command->add_option("REGION", options->region, "The new deciding region")->required();
  command->add_flag("--alone", options->alone,
                    "Proceed even if no majority of the regions answers");
  command->footer(
      "Nothing else changes. Topology changes that the lost region committed but never replicated\n"
      "are discarded when it returns. Epochs continue above a million, so that they outrank its\n"
      "own.\n"
      "Example:\n"
      "  meridian topology take-over eu-west");
  command->callback([&common, &exit_code, options] { exit_code = TakeOver(common, *options); });
}

}  // namespace meridian::cli
