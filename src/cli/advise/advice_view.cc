#include "cli/advise/advice_view.h"

#include <algorithm>
#include <chrono>

#include "cli/exit_codes.h"
#include "cli/text.h"
#include "topology/merged_databases.h"

namespace meridian::cli {
namespace {

constexpr std::size_t kPrefixesShown = 40;
constexpr std::size_t kWarningsOfAKindMax = 10;

const char* NameOfMerging(Merging merging) {
  if (merging == Merging::kStrict) return "strictly";
  return merging == Merging::kLoose ? "loosely" : "no";
}

std::string ListOfNames(const std::set<std::string>& names) {
  std::string list;
  for (const std::string& name : names) list += (list.empty() ? "" : ", ") + Escaped(name);
  return list;
}

std::string PlaceOfEntry(const PrefixAdvice& entry) {
  return entry.Name() +
         (entry.database == 0 ? "" : " of database " + std::to_string(entry.database));
}

const topology::Namespace* OwnerOfEntry(const Observation& seen, const PrefixAdvice& entry) {
  return seen.layout ? seen.layout->OwnerOf(entry.database, entry.prefix) : nullptr;
}

std::optional<Duration> WanWaitOf(const Observation& seen, const PrefixAdvice& entry) {
  const topology::Namespace* const owner = OwnerOfEntry(seen, entry);
  if (owner == nullptr || !seen.is_of_layout) return std::nullopt;
  const topology::Placement* const home = seen.layout->topology.HomeOf(*owner);
  if (home == nullptr) {
    const bool is_local = owner->write_level == topology::WriteLevel::kLocalQuorum;
    return is_local ? std::optional(Duration()) : std::nullopt;
  }
  const auto trips = seen.round_trips.find(owner->id);
  if (trips == seen.round_trips.end()) return std::nullopt;
  return MeanWanWait(entry.evidence.requests, *owner, *home, trips->second);
}

std::vector<std::string> WarningsAbout(const Observation& seen,
                                       const std::vector<PrefixAdvice>& advice) {
  std::vector<std::string> warnings;
  const auto warn = [&](const auto& text_for) {
    std::size_t count = 0;
    for (const PrefixAdvice& entry : advice) {
      const std::string text = text_for(entry);
      if (!text.empty() && count++ < kWarningsOfAKindMax)
        warnings.push_back(PlaceOfEntry(entry) + text);
    }
    if (count > kWarningsOfAKindMax)
      warnings.push_back("The same holds for " + FormatCount(count - kWarningsOfAKindMax) +
                         " more.");
  };
  warn([&](const PrefixAdvice& entry) -> std::string {
    const topology::Namespace* const owner = OwnerOfEntry(seen, entry);
    if (entry.merging != Merging::kNever || owner == nullptr ||
        !topology::IsSharedDatabase(seen.layout->topology, *owner))
      return {};
    return " is in namespace " + owner->name + ", which merges, but " + entry.objection +
           ". Give it a home.";
  });
  warn([](const PrefixAdvice& entry) -> std::string {
    if (entry.evidence.Has(Finding::kId))
      return " has a counter without a TTL, which may give ids.";
    if (!entry.evidence.Has(Finding::kLongCounter)) return {};
    return " has a counter that lasts for over an hour, which may give ids.";
  });
  warn([](const PrefixAdvice& entry) -> std::string {
    if (entry.partners.empty()) return {};
    return " shares transactions, scripts or commands with " + ListOfNames(entry.partners) + '.';
  });
  if (const std::size_t unread = seen.sample.UnknownScripts(); unread != 0) {
    warnings.push_back(
        "Scripts of unknown text may use keys that they do not declare. The sample has " +
        FormatCount(unread) + '.');
  }
  if (!seen.sample.commands_not_offered().empty())
    warnings.push_back("Meridian does not offer " +
                       ListOfNames(seen.sample.commands_not_offered()) + '.');
  warnings.insert(warnings.end(), seen.warnings.begin(), seen.warnings.end());
  return warnings;
}

double SecondsOfSample(const Observation& seen) {
  return std::max(std::chrono::duration<double>(seen.time).count(), 0.001);
}

void AddPrefixes(const Observation& seen, const std::vector<PrefixAdvice>& advice, View& view) {
  Table table({"db", "prefix", "per second", "WAN wait", "stored", "can merge", "decided by"});
  nlohmann::json& all = view.json["prefixes"] = nlohmann::json::array();
  for (const PrefixAdvice& entry : advice) {
    const double rate = static_cast<double>(entry.evidence.RequestCount()) / SecondsOfSample(seen);
    const std::optional<Duration> wait = WanWaitOf(seen, entry);
    const bool is_local = seen.layout && seen.layout->IsLocal(entry.database, entry.prefix);
    const bool is_idle = entry.evidence.RequestCount() == 0 && entry.merging != Merging::kNever;
    const std::string merging = is_idle ? "unknown" : NameOfMerging(entry.merging);
    all.push_back({{"database", entry.database},
                   {"name", entry.Name()},
                   {"prefix", entry.prefix},
                   {"requests", entry.evidence.RequestCount()},
                   {"per_second", rate},
                   {"wan_wait_ms", wait ? nlohmann::json(Milliseconds(*wait)) : nlohmann::json()},
                   {"stored_keys", entry.evidence.stored_keys},
                   {"can_merge", merging},
                   {"decided_by", entry.decided_by},
                   {"objection", entry.objection},
                   {"is_local", is_local}});
    if (all.size() > kPrefixesShown) continue;
    const std::string waited = wait ? std::to_string(Milliseconds(*wait)) + " ms" : "-";
    table.Add({std::to_string(entry.database), entry.Name(), FormatNumber(rate, 1),
               is_local && wait ? "local" : waited, FormatCount(entry.evidence.stored_keys),
               merging, is_idle ? "no command was seen" : entry.decided_by});
  }
  if (!advice.empty()) view.text += '\n' + table.Text();
  if (advice.size() > kPrefixesShown)
    view.text += "--json lists " + FormatCount(advice.size() - kPrefixesShown) + " more.\n";
}

}  // namespace

View AdviceView(const Observation& observation) {
  const TrafficSample& sample = observation.sample;
  const std::vector<PrefixAdvice> advice = AdviceFor(sample.tree());
  const std::vector<std::string> warnings = WarningsAbout(observation, advice);
  std::string lines = FileLinesFor(advice, observation.layout ? &*observation.layout : nullptr);
  if (!lines.empty() && !observation.gaps.empty())
    lines = "# The sample is incomplete, and may have missed locks or ids.\n" + lines;

  View view;
  view.complaints = observation.gaps;
  view.code = observation.gaps.empty() ? kExitOk : kExitNo;
  view.json = {{"seconds", SecondsOfSample(observation)},
               {"servers", observation.servers},
               {"commands", sample.commands()},
               {"stored_keys", sample.stored_keys()},
               {"gaps", observation.gaps},
               {"warnings", warnings},
               {"lines", lines}};
  view.text = "The sample has " + FormatCount(sample.commands()) + " commands of " +
              FormatDuration(observation.time) + " from " + FormatCount(observation.servers) +
              (observation.servers == 1 ? " server" : " servers") + ", and " +
              FormatCount(sample.stored_keys()) + " stored keys.\n";
  AddPrefixes(observation, advice, view);
  if (!warnings.empty()) view.text += "\nWarnings:\n";
  for (const std::string& warning : warnings) view.text += "  " + warning + '\n';
  view.text +=
      lines.empty()
          ? "\nThe sample shows no further prefix to make local.\n"
          : "\nFor the topology file, if the sample had all that the application does:\n\n" + lines;
  return view;
}

}  // namespace meridian::cli
