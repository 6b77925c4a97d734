// Colour for what is wrong, and for nothing else.
//
//     table.Add({name, is_up ? "up" : Wrong("down")});
//     table.Print(color);
//
// Texts carry it as the escape sequences of terminals; whoever prints one decides whether they
// stay.

#pragma once

#include <cstdint>
#include <string>

#include "base/printable.h"

namespace meridian::cli {

enum class Color : std::uint8_t { kAuto, kAlways, kNever };

// kAuto: where the standard output is a terminal that knows colour, and NO_COLOR is not set.
bool IsColored(Color color);

std::string Wrong(const std::string& text);
// Printable, except that the color of Wrong stays.
std::string PrintableWithColor(const std::string& text, TextLayout layout);
// The text without its colour.
std::string Plain(const std::string& text);
// So much of a line as fits into these columns, its colour ended.
std::string Clipped(const std::string& line, std::size_t columns);
// How many columns UTF-8 text takes, near enough.
std::size_t WidthOf(const std::string& text);

}  // namespace meridian::cli
