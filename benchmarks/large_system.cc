// Simulates the life of a large system (sim/large_system.h), and prints its figures.
//
//     large_system REGIONS NODES PARTITIONS RESTARTS

#include "sim/large_system.h"

#include <bit>
#include <cstdio>
#include <string>
#include <vector>

namespace {

void Print(const meridian::sim::LargeSystemFigures& figures) {
  const double background = figures.BackgroundBytes();
  std::printf("background bytes per node and second: %.0f\n", background);
  for (const auto& [number, bytes] : figures.background) {
    if (bytes >= background / 100) std::printf("  message %d: %.0f\n", number, bytes);
  }
  std::printf("largest message: %zu bytes; largest seen vector: %zu bytes\n",
              figures.largest_message, figures.seen_vector_bytes);
  std::printf("most log rows on a node: %lu, later %lu\n", figures.log_rows_early,
              figures.log_rows_late);
  std::printf("writes: %lu; failed under the steady load: %lu\n", figures.writes,
              figures.failed_writes);
  if (figures.joined_after_s) {
    std::printf("a region joined after %d s\n", *figures.joined_after_s);
  } else {
    std::puts("the new region did not finish joining");
  }
  if (!figures.differences.empty()) std::puts(figures.differences.c_str());
}

}  // namespace

int main(int argc, char** argv) {
  const std::vector<std::string> words(argv + 1, argv + argc);
  if (words.size() != 4) {
    std::fputs("usage: large_system REGIONS NODES PARTITIONS RESTARTS\n", stderr);
    return 2;
  }
  meridian::sim::LargeSystemOptions options;
  options.regions = static_cast<std::uint16_t>(std::stoi(words[0]));
  options.nodes = static_cast<std::uint32_t>(std::stoi(words[1]));
  options.partition_bits = static_cast<unsigned>(std::countr_zero(std::stoul(words[2])));
  options.restarts = std::stoi(words[3]);
  options.tell = [](const std::string& step) { std::fprintf(stderr, "%s\n", step.c_str()); };
  const meridian::sim::LargeSystemFigures figures = meridian::sim::RunLargeSystem(options);
  Print(figures);
  return figures.joined_after_s && figures.differences.empty() && figures.failed_writes == 0 ? 0
                                                                                             : 1;
}
