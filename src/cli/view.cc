#include "cli/view.h"

#include <cstdio>
#include <sstream>

#include "cli/text.h"
#include "io/process/output_filter.h"
#include "io/process/this_process.h"

namespace meridian::cli {
namespace {

constexpr Duration kBetweenViews = std::chrono::seconds(1);
constexpr const char* kClearScreen = "\033[2J";

void PrintView(const View& view, bool as_json, bool colored) {
  if (as_json) {
    std::printf("%s\n", view.json.dump(2).c_str());
    return;
  }
  const std::string text = PrintableWithColor(view.text, TextLayout::kDocument);
  io::WriteUnfiltered(stdout, colored ? text : Plain(text));
  std::fflush(stdout);
  for (const std::string& complaint : view.complaints) Complain(complaint);
}

// Something else than a terminal reads them, one after the other.
void PrintNextView(const View& view, bool as_json, bool colored) {
  if (as_json) {
    std::printf("%s\n", view.json.dump().c_str());
  } else {
    PrintView(view, false, colored);
    std::printf("\n");
  }
}

int ShowAgainAndAgain(const std::function<View()>& look, const ViewOptions& options, bool colored) {
  const bool in_place = io::OutputTerminal().has_value() && !options.as_json;
  if (in_place) io::WriteUnfiltered(stdout, kClearScreen);
  for (;;) {
    const View view = look();
    if (const auto terminal = in_place ? io::OutputTerminal() : std::nullopt) {
      const std::string frame = FrameOf(view, terminal->columns, terminal->rows);
      io::WriteUnfiltered(stdout, colored ? frame : Plain(frame));
    } else {
      PrintNextView(view, options.as_json, colored);
    }
    // A large view fails before it is flushed, and then there is nothing left to flush.
    if (std::fflush(stdout) != 0 || std::ferror(stdout) != 0) return view.code;
    io::SleepFor(kBetweenViews);
  }
}

}  // namespace

void AddViewOptions(CLI::App& command, ViewOptions& options, const std::string& json_help) {
  command.add_flag("--json", options.as_json, json_help);
  command.add_flag("--watch,-w", options.watch,
                   "Refresh every second until Ctrl-C; with --json, print one document per line");
}

std::string FrameOf(const View& view, std::size_t columns, std::size_t rows) {
  std::string all = PrintableWithColor(view.text, TextLayout::kDocument);
  for (const std::string& complaint : view.complaints) all += Wrong(complaint) + '\n';
  std::vector<std::string> lines;
  std::istringstream text(all);
  for (std::string line; std::getline(text, line);) lines.push_back(Clipped(line, columns));
  const std::size_t room = rows > 1 ? rows - 1 : 1;  // the cursor has the last one
  if (lines.size() > room) {
    const std::size_t hidden = lines.size() - room + 1;
    lines.resize(room - 1);
    lines.push_back(Clipped("... " + FormatCount(hidden) + " more lines", columns));
  }
  std::string frame = "\033[H";
  for (const std::string& line : lines) frame += line + "\033[K\n";
  return frame + "\033[J";
}

int Show(const std::function<View()>& look, const ViewOptions& options, Color color) {
  const bool colored = IsColored(color);
  if (options.watch) return ShowAgainAndAgain(look, options, colored);
  const View view = look();
  PrintView(view, options.as_json, colored);
  return view.code;
}

}  // namespace meridian::cli
