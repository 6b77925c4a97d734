#include "cli/progress.h"

#include <algorithm>
#include <cstdio>
#include <initializer_list>

#include "base/printable.h"
#include "base/utf8.h"
#include "cli/text.h"
#include "io/loop/clocks.h"
#include "io/process/output_filter.h"
#include "io/process/this_process.h"

namespace meridian::cli {
namespace {

constexpr Duration kRedraw = std::chrono::milliseconds(200);
constexpr std::size_t kBarMin = 8;
constexpr std::size_t kBarMax = 28;
constexpr std::string_view kGap = "  ";

// To the right, so that the line stands still while figures grow.
std::string Padded(const std::string& text, std::size_t width) {
  return std::string(std::max(width, text.size()) - text.size(), ' ') + text;
}

std::string TimeLeft(double seconds) {
  if (seconds < 100) return FormatNumber(seconds, 0) + " s left";
  if (seconds < 100 * 60) return FormatNumber(seconds / 60, 0) + " min left";
  return FormatNumber(std::min(seconds / 3600, 9999.0), 0) + " h left";
}

std::string Bar(double share, std::size_t width) {
  const auto filled = std::min(width, static_cast<std::size_t>(share * static_cast<double>(width)));
  return '[' + std::string(filled, '#') + std::string(width - filled, '.') + ']';
}

struct Figures {
  std::string percent;
  std::string count;
  std::string rate;
  std::string left;  // empty: it is over, or nobody knows
};

// On a terminal: every figure keeps its room, and the bar has what they leave.
std::string Fitted(const std::string& label, double share, Figures figures, std::size_t columns) {
  figures.percent = Padded(figures.percent, 5);
  figures.rate = Padded(figures.rate, 10);
  constexpr std::size_t kLeftWidth = 11;
  std::size_t used = label.size() + kGap.size() + figures.percent.size() + kGap.size() + kLeftWidth;
  for (std::string* figure : {&figures.count, &figures.rate}) {
    if (used + kGap.size() + figure->size() < columns) {
      used += kGap.size() + figure->size();
    } else {
      figure->clear();
    }
  }
  std::string line = label;
  const std::size_t edges = kGap.size() + 2;
  if (used + edges + kBarMin < columns) {
    line.append(kGap).append(Bar(share, std::min(kBarMax, columns - 1 - used - edges)));
  }
  for (const std::string& figure : {figures.percent, figures.count, figures.rate, figures.left}) {
    if (!figure.empty()) line.append(kGap).append(figure);
  }
  return line.substr(0, columns - 1);
}

std::string UnknownShareLine(const std::string& label, std::uint64_t done, Duration elapsed,
                             std::size_t columns) {
  const double seconds = std::chrono::duration<double>(elapsed).count();
  std::string line = label;
  line.append(kGap).append(FormatCount(done));
  if (seconds >= 1) {
    const double rate = static_cast<double>(done) / seconds;
    line.append(kGap).append(FormatCount(static_cast<std::uint64_t>(rate))).append("/s");
  }
  return columns > 0 ? line.substr(0, columns - 1) : line;
}

}  // namespace

std::string ProgressLine(const std::string& label, std::uint64_t done, std::uint64_t total,
                         Duration elapsed, std::size_t columns) {
  if (total == kUnknownTotal) return UnknownShareLine(label, done, elapsed, columns);
  const double share = total == 0 ? 1.0 : static_cast<double>(done) / static_cast<double>(total);
  const double seconds = std::chrono::duration<double>(elapsed).count();
  const double rate = seconds > 0 ? static_cast<double>(done) / seconds : 0;
  const std::string all = FormatCount(total);
  Figures figures{FormatNumber(share * 100, 0) + " %", FormatCount(done) + " of " + all,
                  FormatCount(static_cast<std::uint64_t>(rate)) + "/s",
                  done < total && rate > 0 ? TimeLeft(static_cast<double>(total - done) / rate)
                                           : std::string()};
  if (columns > 0) {
    figures.count = Padded(figures.count, 2 * all.size() + 4);
    return Fitted(label, share, std::move(figures), columns);
  }
  std::string line = label;
  for (const std::string& figure : {figures.percent, figures.count, figures.rate, figures.left}) {
    if (!figure.empty()) line.append(kGap).append(figure);
  }
  return line;
}

Progress::Progress(std::string label, std::uint64_t total)
    : label_(std::move(label)),
      total_(total),
      terminal_(io::IsTerminal()),
      start_(io::Now().monotonic) {}

std::string Progress::Line(Instant now, std::uint64_t done) const {
  std::string line = ProgressLine(Printable(label_), done, total_, now - start_,
                                  terminal_ ? io::TerminalColumns() : 0);
  line.resize(Utf8Prefix(line));  // A narrow terminal may have cut a character.
  return line;
}

void Progress::Update(Instant now, std::uint64_t done) {
  if (terminal_) {
    if (begun_ && now - last_ < kRedraw) return;
    last_ = now;
    io::WriteUnfiltered(stderr, '\r' + Line(now, done) + "\033[K");
  } else if (total_ > 0 && done < total_ && done * 10 / total_ > tenths_) {
    tenths_ = done * 10 / total_;
    std::fprintf(stderr, "%s\n", Line(now, done).c_str());
  }
  begun_ = true;
}

void Progress::Finish(Instant now, std::uint64_t done) {
  const std::string line = Line(now, done);
  io::WriteUnfiltered(stderr, terminal_ ? '\r' + line + "\033[K\n" : line + '\n');
}

}  // namespace meridian::cli
