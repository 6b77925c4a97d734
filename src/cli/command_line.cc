#include "cli/command_line.h"

#include <algorithm>
#include <cstdio>
#include <optional>
#include <vector>

#include "base/printable.h"
#include "cli/exit_codes.h"
#include "cli/secret_masking.h"
#include "cli/suggestion.h"
#include "cli/text.h"
#include "io/http/access_refusal.h"
#include "io/process/output_filter.h"
#include "io/process/this_process.h"

namespace meridian::cli {
namespace {

// From the program to the command that was named: meridian, dev, up.
std::vector<const CLI::App*> NamedCommands(const CLI::App& app) {
  std::vector<const CLI::App*> path = {&app};
  while (!path.back()->get_subcommands().empty()) {
    path.push_back(path.back()->get_subcommands().front());
  }
  return path;
}

std::string TextOf(const std::vector<const CLI::App*>& path) {
  std::string text;
  for (const CLI::App* command : path) text += (text.empty() ? "" : " ") + command->get_name();
  return text;
}

std::vector<const CLI::App*> CommandsOf(const CLI::App& app) {
  return app.get_subcommands([](const CLI::App*) { return true; });
}

// `meridian up` is `meridian dev up`: what is nowhere below `path` may be below a neighbour.
std::string SuggestCommand(const std::vector<const CLI::App*>& path, const std::string& typed) {
  std::vector<std::string> names;
  for (const CLI::App* command : CommandsOf(*path.back())) names.push_back(command->get_name());
  if (const std::string name = Suggestion(typed, names); !name.empty()) {
    return TextOf(path) + ' ' + name;
  }
  for (const CLI::App* command : CommandsOf(*path.front())) {
    if (command->get_name() == typed) return TextOf({path.front(), command});
    for (const CLI::App* below : CommandsOf(*command)) {
      if (below->get_name() == typed) return TextOf({path.front(), command, below});
    }
  }
  return {};
}

std::string SuggestOption(const std::vector<const CLI::App*>& path, const std::string& typed) {
  std::vector<std::string> names;
  for (auto command = path.rbegin(); command != path.rend(); ++command) {
    for (const CLI::Option* option : (*command)->get_options()) {
      for (const std::string& name : option->get_lnames()) names.push_back(name);
    }
  }
  const std::size_t begin = typed.find_first_not_of('-');
  if (begin == std::string::npos) return {};
  const std::string name = Suggestion(typed.substr(begin, typed.find('=') - begin), names);
  return name.empty() ? name : "--" + name;
}

std::string DidYouMean(const std::string& suggestion) {
  return suggestion.empty() ? "" : "; did you mean `" + suggestion + "`?";
}

}  // namespace

std::string Explanation(const CLI::App& app, const CLI::ParseError& error) {
  const std::vector<const CLI::App*> path = NamedCommands(app);
  const std::string see = " See `" + TextOf(path) + " --help`";
  // What is not known explains what is lacking: `--vresion 2` that --version is.
  const std::vector<std::string> unknown = app.remaining(true);
  const auto option = std::ranges::find_if(
      unknown, [](const std::string& word) { return word.size() > 1 && word[0] == '-'; });
  if (option != unknown.end()) {
    const std::string meant = DidYouMean(SuggestOption(path, *option));
    // Its value may be a password.
    return "there is no option '" + Escaped(MaskSecrets(option->substr(0, option->find('=')))) +
           '\'' + (meant.empty() ? "." : meant) + see;
  }
  if (unknown.empty()) return Printable(error.what()) + '.' + see;
  const std::string word = Escaped(MaskSecrets(unknown.front()));
  if (CommandsOf(*path.back()).empty()) return '\'' + word + "' is one argument too many." + see;
  const std::string meant = DidYouMean(SuggestCommand(path, unknown.front()));
  return "there is no command '" + word + '\'' + (meant.empty() ? "." + see : meant);
}

int RunCommandLine(CLI::App& app, int argc, char** argv, const int& exit_code) {
  const std::vector<std::string> arguments = TakeArguments(argc, argv);
  std::vector<const char*> words(arguments.size());
  std::ranges::transform(arguments, words.begin(), [](const auto& word) { return word.c_str(); });
  const io::OutputFilter diagnostics(stderr);
  std::optional<io::OutputFilter> output;  // Data in a pipe or a file must stay exact.
  if (io::OutputTerminal()) output.emplace(stdout);
  try {
    app.parse(argc, words.data());
  } catch (const CLI::ParseError& error) {
    if (error.get_exit_code() == 0) return app.exit(error);
    const CLI::App* last = NamedCommands(app).back();
    if (!CommandsOf(*last).empty() && app.remaining(true).empty() &&
        error.get_name() == "RequiredError") {
      std::fputs(app.help().c_str(), stderr);
    } else {
      Complain(Explanation(app, error));
    }
    return kExitUsage;
  }
  const auto refusal = io::LastAccessRefusal().Get();
  const bool has_failed = exit_code == kExitNo || exit_code == kExitUnavailable;
  if (has_failed && !refusal->empty()) Complain(*refusal);
  return exit_code;
}

}  // namespace meridian::cli
