// Reads the fields of status pages, which may be of any release, and writes figures for people.

#pragma once

#include <cstdint>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <vector>

namespace meridian::io {

// Returns null unless `object` is one, and has that member.
const nlohmann::json& MemberOf(const nlohmann::json& object, const std::string& name);
// These two return an empty array or object in place of anything else.
const nlohmann::json& ArrayIn(const nlohmann::json& object, const std::string& name);
const nlohmann::json& ObjectIn(const nlohmann::json& object, const std::string& name);
std::optional<double> FigureIn(const nlohmann::json& object, const std::string& name);
std::string WordsIn(const nlohmann::json& object, const std::string& name);

// Returns "250 ms", "1.3 s" or "16 min 40 s".
std::string SpanText(double seconds);
std::string SizeText(double bytes);
// Returns "1 hint" or "1,204 hints".
std::string CountedText(double count, const std::string& one, const std::string& many);
// Returns "a", "a and b" or "a, b and c".
std::string ListedText(const std::vector<std::string>& names);
std::string AsSentence(std::string text);

}  // namespace meridian::io
