#include "io/diagnosis/status_fields.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <utility>

#include "base/count_text.h"
#include "base/size_text.h"

namespace meridian::io {
namespace {

std::uint64_t WholeFigureOf(double figure) {
  return static_cast<std::uint64_t>(std::llround(std::clamp(figure, 0.0, 1e18)));
}

}  // namespace

const nlohmann::json& MemberOf(const nlohmann::json& object, const std::string& name) {
  static const nlohmann::json kAbsent;
  const auto found = object.find(name);
  return found == object.end() ? kAbsent : *found;
}

const nlohmann::json& ArrayIn(const nlohmann::json& object, const std::string& name) {
  static const nlohmann::json kEmpty = nlohmann::json::array();
  const nlohmann::json& member = MemberOf(object, name);
  return member.is_array() ? member : kEmpty;
}

const nlohmann::json& ObjectIn(const nlohmann::json& object, const std::string& name) {
  static const nlohmann::json kEmpty = nlohmann::json::object();
  const nlohmann::json& member = MemberOf(object, name);
  return member.is_object() ? member : kEmpty;
}

std::optional<double> FigureIn(const nlohmann::json& object, const std::string& name) {
  const nlohmann::json& member = MemberOf(object, name);
  return member.is_number() ? std::optional(member.get<double>()) : std::nullopt;
}

std::string WordsIn(const nlohmann::json& object, const std::string& name) {
  const nlohmann::json& member = MemberOf(object, name);
  return member.is_string() ? member.get<std::string>() : std::string();
}

std::string SpanText(double seconds) {
  using Unit = std::pair<std::uint64_t, const char*>;
  static constexpr std::array<Unit, 4> kUnits{
      {{86'400, " d"}, {3600, " h"}, {60, " min"}, {1, " s"}}};
  if (seconds < 0.95) return std::to_string(WholeFigureOf(seconds * 1000)) + " ms";
  if (seconds < 10) {
    const std::uint64_t tenths = WholeFigureOf(seconds * 10);
    return std::to_string(tenths / 10) + '.' + std::to_string(tenths % 10) + " s";
  }
  const std::uint64_t whole = WholeFigureOf(seconds);
  const auto* const large =
      std::ranges::find_if(kUnits, [&](const Unit& unit) { return whole >= unit.first; });
  const std::string text = std::to_string(whole / large->first) + large->second;
  const std::uint64_t left = large->first == 1 ? 0 : whole % large->first / (large + 1)->first;
  return left == 0 ? text : text + ' ' + std::to_string(left) + (large + 1)->second;
}

std::string SizeText(double bytes) {
  return FormatBytes(WholeFigureOf(bytes));
}

std::string CountedText(double count, const std::string& one, const std::string& many) {
  const std::uint64_t whole = WholeFigureOf(count);
  return FormatCount(whole) + ' ' + (whole == 1 ? one : many);
}

std::string ListedText(const std::vector<std::string>& names) {
  std::string text;
  for (std::size_t i = 0; i < names.size(); ++i) {
    if (i != 0) text += i + 1 == names.size() ? " and " : ", ";
    text += names[i];
  }
  return text;
}

// Names of processes and regions are the users' text, so only words get a capital.
std::string AsSentence(std::string text) {
  const std::string first = text.substr(0, text.find(' '));
  const auto is_letter = [](char sign) { return sign >= 'a' && sign <= 'z'; };
  if (!first.empty() && std::ranges::all_of(first, is_letter))
    text.front() = static_cast<char>(text.front() - 'a' + 'A');
  return text + '.';
}

}  // namespace meridian::io
