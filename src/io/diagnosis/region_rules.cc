// What is wrong within one region.

#include <algorithm>
#include <limits>
#include <utility>

#include "io/diagnosis/rules.h"

namespace meridian::io {
namespace {

constexpr double kStaleSeconds = 900;  // This is for hints and for comparisons.
constexpr double kSecondsOfAMonth = 30 * 86'400;

class RegionRules {
 public:
  using Level = Diagnosis::Level;

  RegionRules(const SurveyedSystem& system, const SurveyedRegion& region, Diagnoses& found)
      : system_(system), region_(region), found_(found) {}

  void OfProcess(const SurveyedProcess& process, bool is_gateway) {
    if (process.IsSilent()) {
      return Add(is_gateway ? Level::kBad : Level::kWarn, 3, process.name + " is not responding.",
                 AsSentence(WordsIn(*process.page, "silent")) +
                     (is_gateway ? " It replicates nothing to other regions."
                                 : " Requests go to the remaining replicas."),
                 "a-node-is-down");
    }
    if (const std::string refusal = WordsIn(*process.page, "refused"); !refusal.empty())
      return Add(Level::kWarn, 3, process.name + " does not report its status.", refusal);
    OfReadiness(process.name, process.status(), is_gateway);
    OfCertificate(process.name, process.status());
    if (is_gateway) {
      OfRegionState(MemberOf(process.status(), "region_state"));
      return OfClocks(process.name, MemberOf(process.status(), "clock"));
    }
    OfDisk(process.name, process.status());
    OfCopies(process.name, process.status());
    OfRing(process.status());
  }

  // One of two regions compares them, and the one whose name comes first tells of it.
  void OfComparison(const SurveyedRegion& other) {
    if (other.name <= region_.name || !other.answers) return;
    auto audits = GatewayEntriesOf(region_, "audits", "region", other.name);
    std::ranges::copy(GatewayEntriesOf(other, "audits", "region", region_.name),
                      std::back_inserter(audits));
    std::optional<double> age;
    for (const nlohmann::json* const audit : audits) {
      if (const auto seconds = FigureIn(*audit, "age_seconds"))
        age = std::min(age.value_or(*seconds), *seconds);
    }
    if (!age || *age < kStaleSeconds) return;
    Add(Level::kNote, 4,
        region_.name + " and " + other.name + " were last compared " + SpanText(*age) + " ago.",
        "Anti-entropy needs a working link and responding nodes.", "lag-grows");
  }

 private:
  void Add(Level level, int rank, std::string what, std::string why, const char* runbook = "",
           std::string problem = {}) {
    found_.push_back({level,
                      rank,
                      std::move(what),
                      std::move(why),
                      runbook,
                      {region_.name},
                      std::move(problem)});
  }

  void OfReadiness(const std::string& name, const nlohmann::json& status, bool is_gateway) {
    const std::string why = WordsIn(status, "why_not");
    const std::string problem =
        why.empty() ? why : (why.starts_with("this node") ? name : region_.name) + ": " + why;
    if (MemberOf(status, "ready") == false) {
      Add(Level::kWarn, 3, name + " is running but not ready.",
          is_gateway ? "It is waiting for a quorum of its nodes."
                     : "It is waiting for its disk, or to join the ring.",
          "a-process-does-not-start", problem);
    } else if (MemberOf(status, "serves") == false) {
      Add(Level::kBad, 0, "Some keys cannot be read in " + region_.name + '.',
          name + ": " + why + '.', "a-node-is-down", problem);
    }
    if (MemberOf(status, "starved") == true) {
      Add(Level::kWarn, 3, name + " is short of CPU time.", "Its own clients are served slowly.",
          "a-node-is-down");
    }
  }

  void OfCertificate(const std::string& name, const nlohmann::json& status) {
    const std::optional<double> end_ms = FigureIn(MemberOf(status, "keys"), "end_ms");
    if (!end_ms) return;
    const double left = (*end_ms - FigureIn(system_.page(), "at").value_or(0)) / 1000;
    if (left >= kSecondsOfAMonth) return;
    Add(left < kSecondsOfAMonth / 4 ? Level::kBad : Level::kWarn, 3,
        "A certificate of " + name + " expires in " + SpanText(left) + '.',
        "After that, TLS connections to it fail.", "certificates-end");
  }

  void OfDisk(const std::string& name, const nlohmann::json& status) {
    const nlohmann::json& problems = ObjectIn(status, "problems");
    const std::string disk = "The disk of " + name;
    const std::string room = WordsIn(status, "disk_room");
    if (problems.contains("space") || (!room.empty() && room != "plenty")) {
      Add(Level::kBad, 3, disk + " is nearly full.", "It refuses new values.", "a-disk-is-full",
          WordsIn(problems, "space"));
    }
    const bool hangs = problems.contains("disk") || MemberOf(status, "disk_hung") == true;
    if (hangs || MemberOf(status, "disk_slow") == true) {
      Add(hangs ? Level::kBad : Level::kWarn, 3, disk + (hangs ? " hangs." : " has been slow."),
          "Healthier replicas take its requests.", "a-disk-hangs", WordsIn(problems, "disk"));
    }
    if (FigureIn(status, "damaged_stores") > 0) {
      Add(Level::kWarn, 3, name + " has salvaged damaged files.",
          "It has kept what could be read, and the files themselves.", "a-disk-is-damaged");
    }
    if (const double lost = FigureIn(status, "dangling_log_rows").value_or(0); lost > 0) {
      Add(Level::kBad, 3, disk + " has lost rows.",
          "Its log refers to " + CountedText(lost, "missing row.", "missing rows."),
          "the-audit-found-something");
    }
  }

  void OfCopies(const std::string& name, const nlohmann::json& status) {
    const nlohmann::json& hints = MemberOf(status, "hints");
    const double rows = FigureIn(hints, "rows").value_or(0);
    const double age = FigureIn(hints, "oldest_seconds").value_or(0);
    if (rows > 0 && age > kStaleSeconds) {
      std::vector<std::string> targets;
      for (const auto& target : ObjectIn(hints, "for").items()) targets.push_back(target.key());
      Add(Level::kWarn, 3, name + " has held undelivered hints for " + SpanText(age) + '.',
          CountedText(rows, "hint", "hints") + " for " + ListedText(targets) + '.',
          "hints-do-not-drain");
    }
    std::vector<std::string> causes;
    for (const auto& cause : ObjectIn(MemberOf(status, "audit"), "findings").items())
      causes.push_back(cause.key() + ": " + cause.value().dump());
    if (causes.empty()) return;
    Add(Level::kNote, 3, name + " has found inconsistent replicas since startup.",
        AsSentence(ListedText(causes)), "the-audit-found-something");
  }

  // A node says what is wrong, and after a colon either why, or which runbook helps.
  void OfProblem(const std::string& words) {
    static constexpr std::string_view kRunbooks = "docs/runbooks/";
    const std::size_t colon = std::min(words.find(": "), words.size());
    const std::string rest = words.substr(std::min(colon + 2, words.size()));
    const bool is_runbook = rest.starts_with(kRunbooks);
    Add(Level::kBad, 2, AsSentence(words.substr(0, colon)),
        is_runbook || rest.empty() ? "A node of " + region_.name + " reports this."
                                   : AsSentence(rest),
        "", words);
    if (is_runbook)
      found_.back().runbook = rest.substr(kRunbooks.size(), rest.rfind('.') - kRunbooks.size());
  }

  void OfRegionState(const nlohmann::json& state) {
    if (MemberOf(state, "state") != "returning") return;
    Add(Level::kWarn, 2, region_.name + " is catching up.",
        "It was down or has lost its disks, and invites no clients until it has what the others "
        "hold.",
        "a-region-returns");
  }

  void OfRing(const nlohmann::json& status) {
    const nlohmann::json& problems = ObjectIn(status, "problems");
    for (const auto& problem : problems.items()) {
      if (problem.key() == "disk" || problem.key() == "space") continue;
      OfProblem(WordsIn(problems, problem.key()));
      if (problem.key() != "move of keys") continue;
      found_.back().runbook = "a-change-does-not-end";
      found_.back().problem += ": docs/runbooks/a-change-does-not-end.md";
    }
    if (const std::string why = WordsIn(status, "why_cut_off"); !why.empty()) {
      Add(Level::kBad, 1, region_.name + " is cut off from the others.",
          "Its nodes say: " + why + '.', "lag-grows");
    }
    const std::string stage = WordsIn(status, "stage");
    if (stage.empty() || stage == "stable" || MemberOf(status, "member") != true) return;
    Add(Level::kNote, 4, "The ring of " + region_.name + " is changing.",
        "It is rebalancing, at stage " + stage + '.', "a-change-does-not-end");
  }

  // Only a lead that delay cannot explain counts (wan/clock_watch.h).
  void OfClocks(const std::string& gateway, const nlohmann::json& clock) {
    static constexpr double kUnbounded = std::numeric_limits<double>::infinity();
    const double limit_ms = FigureIn(clock, "limit_ms").value_or(kUnbounded);
    for (const bool is_of_regions : {false, true}) {
      for (const auto& offset : ObjectIn(clock, is_of_regions ? "regions" : "nodes").items()) {
        const double least = FigureIn(offset.value(), "ahead_at_least_ms").value_or(-kUnbounded);
        const double most = FigureIn(offset.value(), "ahead_at_most_ms").value_or(kUnbounded);
        if (least <= limit_ms && most >= -limit_ms) continue;
        Add(Level::kBad, 2,
            "The clock of " + offset.key() + " is at least " +
                (least > 0 ? SpanText(least / 1000) + " ahead of"
                           : SpanText(-most / 1000) + " behind") +
                " that of " + (is_of_regions ? region_.name : gateway) + '.',
            "Values with a TTL expire at different times in the two, and the lag between regions "
            "can be misstated.",
            "a-clock-is-wrong");
        if (is_of_regions) found_.back().regions.push_back(offset.key());
      }
    }
  }

  const SurveyedSystem& system_;
  const SurveyedRegion& region_;
  Diagnoses& found_;
};

}  // namespace

void DiagnoseRegion(const SurveyedSystem& system, const SurveyedRegion& region, Diagnoses& found) {
  RegionRules rules(system, region, found);
  for (const SurveyedProcess& node : region.nodes) rules.OfProcess(node, false);
  for (const SurveyedProcess& gateway : region.gateways) {
    if (!region.LacksGateways()) rules.OfProcess(gateway, true);
  }
  for (const SurveyedRegion& other : system.regions()) rules.OfComparison(other);
}

}  // namespace meridian::io
