#include "cli/color.h"

#include "io/process/this_process.h"

namespace meridian::cli {
namespace {

constexpr std::string_view kRed = "\033[31m";
constexpr std::string_view kUsual = "\033[0m";

// Where the colour sequence that begins here ends; `at` itself if none does.
std::size_t ColorEnd(const std::string& text, std::size_t at) {
  for (const std::string_view sequence : {kRed, kUsual}) {
    if (text.compare(at, sequence.size(), sequence) == 0) return at + sequence.size();
  }
  return at;
}

bool BeginsSymbol(char byte) {
  return (byte & 0xc0) != 0x80;
}

}  // namespace

bool IsColored(Color color) {
  if (color != Color::kAuto) return color == Color::kAlways;
  return io::OutputTerminal().has_value() && !io::EnvironmentVariable("NO_COLOR") &&
         io::EnvironmentVariable("TERM").value_or("dumb") != "dumb";
}

std::string Wrong(const std::string& text) {
  return std::string(kRed) + Printable(text) + std::string(kUsual);
}

std::string PrintableWithColor(const std::string& text, TextLayout layout) {
  std::string shown;
  for (ByteView rest = text;;) {
    const std::size_t begin = rest.find(kRed);
    const std::size_t end = rest.find(kUsual, begin);
    if (end == ByteView::npos) return shown + Printable(rest, layout);
    shown += Printable(rest.substr(0, begin), layout);
    shown += Wrong(Bytes(rest.substr(0, end).substr(begin + kRed.size())));
    rest.remove_prefix(end + kUsual.size());
  }
}

std::string Plain(const std::string& text) {
  std::string plain;
  for (std::size_t at = 0; at < text.size();) {
    if (const std::size_t end = ColorEnd(text, at); end != at) {
      at = end;
    } else {
      plain += text[at++];
    }
  }
  return plain;
}

std::string Clipped(const std::string& line, std::size_t columns) {
  std::string clipped;
  std::size_t width = 0;
  for (std::size_t at = 0; at < line.size();) {
    if (const std::size_t end = ColorEnd(line, at); end != at) {
      clipped.append(line, at, end - at);
      at = end;
      continue;
    }
    if (BeginsSymbol(line[at])) ++width;
    if (width <= columns) clipped += line[at];
    ++at;
  }
  return clipped;
}

std::size_t WidthOf(const std::string& text) {
  std::size_t width = 0;
  for (const char byte : Plain(text)) width += BeginsSymbol(byte) ? 1U : 0U;
  return width;
}

}  // namespace meridian::cli
