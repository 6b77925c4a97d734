#include "cli/advise/advice.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "cli/advise/key_segments.h"

namespace meridian::cli {
namespace {

using Extent = PrefixAdvice::Extent;

struct FindingRule {
  Finding finding;
  Merging merging;
  ByteView what;       // It goes before the commands.
  ByteView objection;  // It is empty if the finding is harmless.
};

constexpr FindingRule kFindingRules[] = {
    {Finding::kNeedsHome, Merging::kNever, "needs a home", "only a home has these commands"},
    {Finding::kLock, Merging::kNever, "may be a lock", "two regions could both take a lock"},
    {Finding::kId, Merging::kNever, "may be an id", "two regions could get the same id"},
    {Finding::kScriptWrites, Merging::kNever, "a script writes",
     "a script that writes may be a lock"},
    {Finding::kUnreadScript, Merging::kNever, "a script of unknown text",
     "the script may be a lock"},
    {Finding::kRoamingScript, Merging::kNever, "a script or pattern may reach undeclared keys",
     "that works only in a home"},
    {Finding::kSeveralSlots, Merging::kNever, "several hash slots",
     "such a request is atomic only in a home"},
    {Finding::kSeveralPrefixes, Merging::kNever, "used together with other prefixes",
     "such a request would be refused"},
    {Finding::kOneWinner, Merging::kLoose, "one winner", "each region would have its own winner"},
    {Finding::kPartlySeenScript, Merging::kLoose, "a script that has only read so far",
     "its script may write at other times, as that of a lock does"},
    {Finding::kDecidingTransaction, Merging::kStrict, "reads and writes at once",
     "a transaction reads what it writes, as a semaphore or a one-time token does"},
    {Finding::kLongCounter, Merging::kStrict, "counts for over an hour",
     "a counter lasts for over an hour, so it may give ids"},
    {Finding::kReleasedCounter, Merging::kStrict, "counts down or is deleted",
     "a counter is decremented or deleted, as a stock or a semaphore is"},
    {Finding::kUncheckedCounter, Merging::kStrict, "unchecked counters",
     "not all of its counters could be checked for a TTL; take a shorter sample"},
    {Finding::kLastingKeys, Merging::kStrict, "",
     "not all of its keys are known to expire, so rare commands may need one order"},
    {Finding::kHarmlessCondition, Merging::kLoose, "", ""},
    {Finding::kWrite, Merging::kStrict, "", ""},
    {Finding::kRead, Merging::kStrict, "", ""},
};

// The commands on these keys mislead, and their names say what they are.
struct KnownPrefix {
  ByteView ending;
  bool claims_random_keys;  // Its SET NX only guards against drawing the same id twice.
  ByteView what;
};

constexpr KnownPrefix kKnownPrefixes[] = {
    {":django.contrib.sessions.", true, "Django's sessions, which begin with SET NX"},
    {":views.decorators.cache.", false, "Django's page cache"},
    {":template.cache.", false, "Django's fragment cache"},
};

// So many names below one prefix are those of users or the like, and not those of features.
constexpr std::size_t kFeaturesMax = 32;
constexpr std::uint64_t kSharesOfACrowd = 20;

const KnownPrefix* KnownPrefixOf(ByteView prefix) {
  const auto* const known = std::ranges::find_if(
      kKnownPrefixes, [&](const KnownPrefix& one) { return prefix.ends_with(one.ending); });
  return known == std::end(kKnownPrefixes) ? nullptr : known;
}

std::string CommandsOfFinding(const FindingRule& rule, const std::set<std::string>& labels) {
  std::string commands;
  for (const std::string& label : labels) {
    if (rule.what.find(label) == ByteView::npos) commands += (commands.empty() ? "" : ", ") + label;
  }
  return Bytes(rule.what) + (rule.what.empty() || commands.empty() ? "" : ": ") + commands;
}

void JudgeFindings(PrefixAdvice& advice) {
  static constexpr std::size_t kFindingsNamed = 2;
  const auto& findings = advice.evidence.findings;
  for (const FindingRule& rule : kFindingRules) {
    if (findings.contains(rule.finding)) advice.merging = std::max(advice.merging, rule.merging);
  }
  std::size_t named = 0;
  for (const FindingRule& rule : kFindingRules) {
    const auto found = findings.find(rule.finding);
    if (found == findings.end()) continue;
    if (advice.objection.empty()) advice.objection = rule.objection;
    const std::string text = CommandsOfFinding(rule, found->second);
    if (rule.merging == advice.merging && !text.empty() && named++ < kFindingsNamed)
      advice.decided_by += (advice.decided_by.empty() ? "" : "; ") + text;
  }
}

// Returns why too little is known of a prefix that has shown nothing against merging.
std::string DoubtAbout(const PrefixAdvice& advice) {
  const Evidence& evidence = advice.evidence;
  if (advice.extent == Extent::kOneKey) return "it is one key, and no prefix";
  if (advice.extent == Extent::kRest) return "these keys have no prefix of their own";
  if (evidence.RequestCount() == 0) return "no command was seen";
  if (!evidence.has_ids && evidence.key_hashes.size() < 2) return "only one key was seen";
  const bool is_written =
      evidence.Has(Finding::kWrite) || evidence.Has(Finding::kHarmlessCondition);
  if (is_written || KnownPrefixOf(advice.prefix) != nullptr) return {};
  return "no write was seen, so it is unknown how its keys are written";
}

PrefixAdvice JudgedPrefix(const Bytes& prefix, Extent extent, Evidence evidence) {
  if (evidence.shared_bytes < prefix.size()) evidence.Note(Finding::kSeveralPrefixes, "");
  const KnownPrefix* const known = extent == Extent::kPrefix ? KnownPrefixOf(prefix) : nullptr;
  if (known != nullptr && known->claims_random_keys) {
    evidence.findings.erase(Finding::kLock);
    evidence.Note(Finding::kHarmlessCondition, "SET NX");
  }
  PrefixAdvice advice{.prefix = prefix, .extent = extent, .evidence = std::move(evidence)};
  JudgeFindings(advice);
  if (known != nullptr && advice.IsAdvised()) advice.decided_by = known->what;
  if (advice.IsAdvised()) advice.objection = DoubtAbout(advice);
  return advice;
}

// A shorter prefix must reckon with the SET NX of a known one, even if the sample has none.
Evidence EvidenceBelow(const PrefixNode& node) {
  Evidence evidence = node.own;
  const KnownPrefix* const known = KnownPrefixOf(node.prefix);
  if (known != nullptr && known->claims_random_keys) evidence.Note(Finding::kLock, "SET NX");
  for (const auto& [segment, child] : node.children) evidence.Add(EvidenceBelow(child));
  return evidence;
}

std::uint64_t SightingsIn(const Evidence& evidence) {
  return evidence.RequestCount() + evidence.stored_keys;
}

// A script that is not understood may derive any key of this prefix from the one that it is given.
bool IsIndivisible(const PrefixNode& node) {
  return !node.prefix.empty() &&
         (node.own.Has(Finding::kRoamingScript) || node.own.Has(Finding::kUnreadScript) ||
          KnownPrefixOf(node.prefix) != nullptr);
}

// All that an application stores follows the empty prefix, and all that it caches follows a
// version.
bool IsTooGeneral(const Bytes& prefix) {
  return prefix.empty() || IsVersionSegment(SegmentsOf(prefix).back());
}

// Whether a longer prefix names a feature of the application, and is no part of an id.
bool IsFeature(const PrefixNode& parent, const Evidence& whole, ByteView segment,
               const Evidence& part) {
  if (parent.prefix.empty()) return true;
  if (IsVersionSegment(segment)) {
    const auto is_version = [](const auto& child) { return IsVersionSegment(child.first); };
    return !parent.own.has_ids && std::ranges::count_if(parent.children, is_version) == 1;
  }
  if (parent.children.size() > kFeaturesMax &&
      SightingsIn(part) * kSharesOfACrowd < SightingsIn(whole))
    return false;
  return part.IsVaried() &&
         (!parent.own.has_ids || part.key_hashes.size() > 1 || IsTooGeneral(parent.prefix));
}

void Divide(const PrefixNode& node, std::vector<PrefixAdvice>& entries) {
  if (node.is_whole_key)
    return entries.push_back(JudgedPrefix(node.prefix, Extent::kOneKey, node.own));
  const Evidence whole = EvidenceBelow(node);
  const bool is_indivisible = IsIndivisible(node);
  if (!is_indivisible && node.own.key_hashes.empty() && node.children.size() == 1 &&
      !IsVersionSegment(node.children.begin()->first))
    return Divide(node.children.begin()->second, entries);
  Evidence rest = node.own;
  std::vector<const PrefixNode*> features;
  for (const auto& [segment, child] : node.children) {
    const Evidence part = EvidenceBelow(child);
    if (!is_indivisible && IsFeature(node, whole, segment, part)) {
      features.push_back(&child);
    } else {
      rest.Add(part);
    }
  }
  if (!IsTooGeneral(node.prefix)) {
    PrefixAdvice as_one = JudgedPrefix(node.prefix, Extent::kPrefix, whole);
    if (features.empty() || (rest.IsVaried() && as_one.IsAdvised()))
      return entries.push_back(std::move(as_one));
  }
  for (const PrefixNode* const feature : features) Divide(*feature, entries);
  if (!rest.key_hashes.empty()) entries.push_back(JudgedPrefix(node.prefix, Extent::kRest, rest));
}

void NamePartners(std::vector<PrefixAdvice>& entries) {
  std::map<ByteView, const PrefixAdvice*> by_prefix;
  for (const PrefixAdvice& entry : entries) by_prefix[entry.prefix] = &entry;
  for (PrefixAdvice& entry : entries) {
    for (ByteView partner : entry.evidence.partners) {
      while (!partner.empty() && !by_prefix.contains(partner)) partner.remove_suffix(1);
      const auto other = by_prefix.find(partner);
      if (other != by_prefix.end() && other->second != &entry)
        entry.partners.insert(other->second->Name());
    }
  }
}

}  // namespace

std::string PrefixAdvice::Name() const {
  if (extent == Extent::kOneKey) return prefix;
  return prefix + (extent == Extent::kRest ? "* (others)" : "*");
}

std::vector<PrefixAdvice> AdviceFor(const PrefixTree& tree) {
  std::vector<PrefixAdvice> all;
  for (const auto& [database, root] : tree.roots()) {
    std::vector<PrefixAdvice> entries;
    Divide(root, entries);
    NamePartners(entries);
    for (PrefixAdvice& entry : entries) entry.database = database;
    std::ranges::move(entries, std::back_inserter(all));
  }
  std::ranges::stable_sort(all, std::ranges::greater(), [](const PrefixAdvice& entry) {
    return std::pair(entry.evidence.RequestCount(), entry.evidence.stored_keys);
  });
  return all;
}

}  // namespace meridian::cli
