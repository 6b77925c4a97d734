#include "wan/audit/region_verdict.h"

#include <algorithm>

#include "base/check.h"

namespace meridian::wan {
namespace {

using local::Copy;
using local::Finding;

std::uint64_t DigestOfCopy(const Copy& copy) {
  return copy.row == nullptr ? 0 : copy.row->digest.value;
}

bool MendsItself(const std::vector<Copy>& copies) {
  return std::ranges::any_of(local::Judge(copies),
                             [](const Finding& finding) { return finding.source.has_value(); });
}

// The copies of both regions, named by their places: nodes of two regions have the same numbers.
std::vector<Copy> Together(const std::vector<Copy>& first, const std::vector<Copy>& second) {
  std::vector<Copy> all = first;
  all.insert(all.end(), second.begin(), second.end());
  for (std::uint32_t place = 0; place < all.size(); ++place) all[place].node = {place};
  return all;
}

void Add(const Finding& finding, const Copy& wrong, RegionFinding& region) {
  region.cause = finding.cause;
  region.replaces = region.replaces || finding.replaces;
  const Fixed64 digest{DigestOfCopy(wrong)};
  if (std::ranges::find(region.expected, digest) == region.expected.end()) {
    region.expected.push_back(digest);
  }
}

}  // namespace

RowVerdict JudgeRegions(const std::vector<Copy>& first, const std::vector<Copy>& second) {
  MERIDIAN_CHECK(!first.empty() && !second.empty());
  if (MendsItself(first) || MendsItself(second)) return {true, {}};
  const std::vector<Copy> all = Together(first, second);
  const std::vector<Copy>* const sides[] = {&first, &second};
  const auto side_of = [&](std::size_t place) { return place < first.size() ? 0U : 1U; };
  RowVerdict verdict;
  for (const Finding& finding : local::Judge(all)) {
    const std::size_t wrong = side_of(finding.wrong.value);
    auto region = std::ranges::find(verdict.findings, wrong, &RegionFinding::wrong);
    if (region == verdict.findings.end()) {
      verdict.findings.emplace_back().wrong = wrong;
      region = verdict.findings.end() - 1;
    }
    Add(finding, all[finding.wrong.value], *region);
    if (!finding.source || region->source) continue;
    // The same copy in the other region, if the one that was chosen is of this one.
    const std::uint64_t right = DigestOfCopy(all[finding.source->value]);
    const std::vector<Copy>& others = *sides[1 - wrong];
    const auto source = std::ranges::find(others, right, DigestOfCopy);
    if (source != others.end()) region->source = source->node;
  }
  return verdict;
}

}  // namespace meridian::wan
