#include <memory>

#include "cli/data/pages.h"
#include "cli/data/session.h"
#include "cli/data/type_commands.h"
#include "cli/exit_codes.h"

namespace meridian::cli {
namespace {

struct KeysOptions : KeyOptions {
  std::string prefix;
  ListOptions list;
};

}  // namespace

void AddKeysCommand(CLI::App& app, const CommonOptions& common, int& exit_code) {
  CLI::App* keys = app.add_subcommand("keys", "List the keys of a namespace and their types");
  const auto options = std::make_shared<KeysOptions>();
  AddPlaceOptions(*keys, *options);
  keys->add_option("--prefix,-p", options->prefix, "Only keys with this prefix");
  keys->add_option("--limit", options->list.limit, "Maximum number of results (default: all)")
      ->check(CLI::PositiveNumber);
  keys->add_flag("--json", options->list.as_json, "Print one JSON object per line");
  keys->footer(
      "Keys are not sorted. --prefix still scans the whole namespace.\n"
      "Examples:\n  meridian keys -n packages --limit 20\n  meridian keys --prefix user- --json");
  keys->callback([&common, &exit_code, options] {
    const auto session = Session::Open(common, *options);
    exit_code = session ? ShowKeys(*session, options->prefix, options->list) : kExitUsage;
  });
}

}  // namespace meridian::cli
