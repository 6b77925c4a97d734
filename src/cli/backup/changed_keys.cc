#include "cli/backup/changed_keys.h"

#include <cstdio>

#include "cli/text.h"

namespace meridian::cli {
namespace {

constexpr std::size_t kExamplesOfAChange = 3;
constexpr std::array kVerbsOfChanges{"rewrite ", "bring back ", "delete "};

}  // namespace

void ChangedKeys::Add(const Bytes& key, KeyChange change) {
  const auto place = static_cast<std::size_t>(change);
  const std::string line = kVerbsOfChanges.at(place) + (key.empty() ? "\"\"" : Escaped(key));
  Keys& keys = by_change_.at(place);
  if (++keys.count <= kExamplesOfAChange) keys.examples.push_back(line);
  if (lists_) std::printf("%s\n", line.c_str());
}

std::uint64_t ChangedKeys::Total() const {
  std::uint64_t total = 0;
  for (const Keys& keys : by_change_) total += keys.count;
  return total;
}

std::string ChangedKeys::Summary(const std::string& space, const std::string& verb) const {
  if (IsEmpty()) return "no key of namespace " + space + ' ' + verb;
  const auto& [rewritten, brought_back, deleted] = by_change_;
  return FormatCount(Total()) + (Total() == 1 ? " key" : " keys") + " of namespace " + space + ' ' +
         verb + ": " + FormatCount(rewritten.count) + " rewritten, " +
         FormatCount(brought_back.count) + " brought back, " + FormatCount(deleted.count) +
         " deleted";
}

std::vector<std::string> ChangedKeys::Examples() const {
  std::vector<std::string> lines;
  for (const Keys& keys : by_change_)
    lines.insert(lines.end(), keys.examples.begin(), keys.examples.end());
  return lines;
}

}  // namespace meridian::cli
