#include "cli/backup/home_restore.h"

#include <algorithm>
#include <cstdio>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include "api/backup_note.h"
#include "cli/admin/consent.h"
#include "cli/admin/home_links.h"
#include "cli/backup/admin_records.h"
#include "cli/backup/home_backup.h"
#include "cli/backup/home_progress.h"
#include "cli/backup/moved_since.h"
#include "cli/backup/patience.h"
#include "cli/backup/region_copies.h"
#include "cli/exit_codes.h"
#include "cli/in_force.h"
#include "cli/progress.h"
#include "cli/text.h"

namespace meridian::cli {
namespace {

Result<std::vector<api::NamespaceMatch>> PlanOf(const HomeRestoreTerms& terms,
                                                const SavedHome& home) {
  api::HomeRestoreRequest request{.placement = home.placement};
  for (const auto& [space, state] : home.databases) {
    if (state.keys != 0) request.filled.insert(space);
  }
  request.without = {terms.options.without.begin(), terms.options.without.end()};
  if (terms.options.is_of_keys) request.only = terms.options.space;
  return api::PlanHomeRestore(terms.saved, terms.target, request);
}

// One restore of some databases of a snapshot.
class HomeRestoration {
 public:
  // Requires a match.
  HomeRestoration(const HomeRestoreTerms& terms, const SavedHome& home,
                  const std::vector<api::NamespaceMatch>& matches, const topology::Region& region)
      : terms_(terms),
        home_(home),
        matches_(matches),
        target_(*terms.target.FindPlacement(matches.front().target.placement)),
        nodes_(terms.target, region, &terms.folder.cap()),
        restore_([this](const api::HomeBackupStep& step) { return nodes_.AskHome(step); },
                 TargetsOf(matches), PlaceOf(*terms.saved.topology, home.placement)) {
    for (const api::NamespaceMatch& match : matches) ids_[match.saved.id] = match.target.id;
    if (!terms.options.region.empty()) return;
    // The home may outlive the region that is asked first.
    for (const auto& [id, copies] : target_.replicas) {
      if (id != region.id) nodes_.AddNodesOf(*terms.target.FindRegion(id));
    }
  }

  Result<api::HomeBackupResult> Look() { return restore_.Look(); }

  // Requires a look, and returns the exit code.
  int Run(const api::HomeBackupResult& look, bool replaces) {
    for (const api::NamespaceMatch& match : matches_) {
      const std::string why = ObjectionToSnapshot(terms_.saved, terms_.target, match);
      if (!why.empty()) return Complain(why), kExitUsage;
    }
    for (const auto& [from, to] : ids_) {
      const std::uint64_t keys = StateIn(look.databases, to).keys;
      if (keys == 0 || replaces) continue;
      const bool is_named = terms_.options.is_of_keys || !terms_.options.home.empty();
      Complain("namespace " + terms_.target.FindNamespace(to)->name + " has " + FormatCount(keys) +
               " keys, and a snapshot does not merge with them. " + AdviceOnEmptyDatabases(look) +
               "To erase them, repeat this command with `" +
               (is_named ? "" : "--home " + SavedName() + ' ') + "--replace`");
      return kExitUsage;
    }
    const Result<Done> done = Replace(look, replaces);
    if (done) {
      std::printf("home %s holds %s of the backup: %s\n", target_.name.c_str(),
                  terms_.options.is_of_keys ? ("namespace " + terms_.options.space).c_str()
                                            : "the snapshot",
                  DescribeSavedHome(Restored()).c_str());
      return kExitOk;
    }
    Complain("home " + target_.name + ": " + done.error().message +
             "\nits databases may refuse their clients until this is run again");
    return kExitMaybe;
  }

 private:
  static std::vector<NamespaceId> TargetsOf(const std::vector<api::NamespaceMatch>& matches) {
    std::vector<NamespaceId> ids;
    ids.reserve(matches.size());
    for (const api::NamespaceMatch& match : matches) ids.push_back(match.target.id);
    return ids;
  }
  static api::HomePlace PlaceOf(const topology::Topology& topology, PlacementId home) {
    return {topology.PartitionOfHome(home), static_cast<std::uint8_t>(topology.partition_bits)};
  }
  std::string SavedName() const {
    return terms_.saved.topology->FindPlacement(home_.placement)->name;
  }
  std::string AdviceOnEmptyDatabases(const api::HomeBackupResult& look) const {
    std::string names;
    for (const auto& [from, to] : ids_) {
      if (StateIn(look.databases, to).keys != 0 || StateIn(home_.databases, from).keys == 0)
        continue;
      names += (names.empty() ? "" : ", ") + terms_.saved.topology->FindNamespace(from)->name;
    }
    if (names.empty()) return {};
    return "To keep them, restore each of these by itself with `--namespace NAME`: " + names + ". ";
  }
  SavedHome Restored() const {
    SavedHome restored = home_;
    std::erase_if(restored.databases, [&](const auto& one) { return !ids_.contains(one.first); });
    return restored;
  }

  Result<Done> Replace(const api::HomeBackupResult& look, bool replaces) {
    const auto chance = static_cast<std::uint64_t>(io::Now().wall.time_since_epoch().count());
    // The databases are erased only once the snapshot is at hand.
    const auto begin = [&] { return restore_.Begin(chance, replaces); };
    Progress progress("restore home " + target_.name, home_.rows);
    std::uint64_t count = 0;
    const auto write = [&](std::vector<api::HomeRow> rows) {
      progress.Update(io::Now().monotonic, count += rows.size());
      std::erase_if(rows, [&](const api::HomeRow& row) { return !ids_.contains(row.space); });
      for (api::HomeRow& row : rows) row.space = ids_.at(row.space);
      return restore_.Write(std::move(rows));
    };
    Result<Done> done = ReadSavedHome(terms_.folder, terms_.manifest.number, home_, write, begin);
    progress.Finish(io::Now().monotonic, count);
    if (done && target_.HasLog() && look.at.generation == 0) done = Outrank();
    return done ? restore_.End() : done;
  }

  // A log that was forced to begin from nothing would yield to any old copy that returns.
  Result<Done> Outrank() {
    HomeLinks links(terms_.target);
    const api::OrderHome order{target_.name, api::HomeOrder::kOutrank, {}, home_.at.generation};
    return Patiently([&]() -> Result<Done> {
      std::string why;
      for (const auto& [region, answer] : links.Ask(RegionsOfHome(target_), order)) {
        if (answer.status == api::Status::kOk) return Done{};
        why += "; " + terms_.target.FindRegion(region)->name + ": " + answer.message;
      }
      return Fail(ErrorCode::kIo, "it cannot begin a new generation" + why);
    });
  }

  const HomeRestoreTerms& terms_;
  const SavedHome& home_;
  const std::vector<api::NamespaceMatch> matches_;
  const topology::Placement& target_;
  RegionCopies nodes_;
  api::HomeRestore restore_;
  std::map<NamespaceId, NamespaceId> ids_;  // These lead from the saved ids to those here.
};

const topology::Region& RegionToAsk(const topology::Topology& target,
                                    const topology::Placement& home) {
  for (const auto& [id, copies] : home.replicas) {
    if (IsReachable(*target.FindRegion(id))) return *target.FindRegion(id);
  }
  return *target.FindRegion(home.home);
}

// A database with the saved time of birth has gone on from the snapshot, and has lost nothing.
void KeepLost(std::vector<api::NamespaceMatch>& matches, const SavedHome& home,
              const api::HomeBackupResult& look) {
  std::erase_if(matches, [&](const api::NamespaceMatch& match) {
    const api::HomeDatabaseState saved = StateIn(home.databases, match.saved.id);
    const api::HomeDatabaseState now = StateIn(look.databases, match.target.id);
    return !now.is_being_restored && (saved.keys == 0 || saved.birth == now.birth);
  });
}

bool HasKeys(const SavedHome& home) {
  return std::ranges::any_of(home.databases, [](const auto& one) { return one.second.keys != 0; });
}

int ReportIntact(const std::string& name, const SavedHome& home) {
  std::printf("home %s %s, and stays as it is\n", name.c_str(),
              HasKeys(home) ? "has lost nothing" : "has no keys in this backup");
  return kExitOk;
}

int RestoreIfLost(const HomeRestoreTerms& terms, const SavedHome& home,
                  std::vector<api::NamespaceMatch> matches, const topology::Region& region) {
  const std::string& name = terms.saved.topology->FindPlacement(home.placement)->name;
  const Result<api::HomeBackupResult> look = HomeRestoration(terms, home, matches, region).Look();
  if (!look) {
    Complain("home " + name + " is not restored yet: " + look.error().message +
             "\nstart the gateways, and run this again");
    return kExitMaybe;
  }
  const std::optional<HomeProgress> progress =
      ProgressOfHome(terms.target, *terms.target.FindPlacement(matches.front().target.placement));
  if (progress && HasKeys(home) &&
      HasGoneBack(*terms.manifest.description, home.placement, *progress)) {
    Complain("home " + name +
             " is not restored: it lacks writes that the backup holds, as on an earlier copy of "
             "its disks. To replace its keys, repeat this command with `--home " +
             name + " --replace`");
    return kExitNo;
  }
  KeepLost(matches, home, *look);
  if (matches.empty()) return ReportIntact(name, home);
  HomeRestoration restoration(terms, home, matches, region);
  const Result<api::HomeBackupResult> again = restoration.Look();
  if (!again) return Complain(again.error().message), kExitMaybe;
  const int code = restoration.Run(*again, false);
  return code == kExitUsage ? kExitNo : code;
}

// Returns null if the home does not serve.
const topology::Region* ServingRegionOf(const topology::Topology& target,
                                        const topology::Placement& home) {
  if (!HasStandbys(home)) {
    const topology::Region* const region = target.FindRegion(home.home);
    return IsReachable(*region) ? region : nullptr;
  }
  const HomeSurvey survey = HomeLinks(target).Survey(home);
  return survey.Serves() ? target.FindRegion(survey.Where()) : nullptr;
}

// Another region's backup may have a later snapshot, so the operator chooses the one to restore.
int CheckHomeOfOthers(const HomeRestoreTerms& terms, const SavedHome& home,
                      std::vector<api::NamespaceMatch> matches) {
  const std::string& name = terms.saved.topology->FindPlacement(home.placement)->name;
  if (!HasKeys(home)) return ReportIntact(name, home);
  const topology::Region* const region =
      ServingRegionOf(terms.target, *terms.target.FindPlacement(matches.front().target.placement));
  const Result<api::HomeBackupResult> look =
      region != nullptr ? HomeRestoration(terms, home, matches, *region).Look()
                        : Fail(ErrorCode::kIo, "it does not serve");
  if (!look) {
    Complain("home " + name + " is not restored: " + look.error().message +
             ". Start the gateways, and see `meridian home status`. If no region has it, it stays "
             "closed until you restore the latest backup with `--home " +
             name + '`');
    return kExitNo;
  }
  KeepLost(matches, home, *look);
  if (matches.empty()) return ReportIntact(name, home);
  std::string lost;
  for (const api::NamespaceMatch& match : matches)
    lost += (lost.empty() ? "" : ", ") + match.target.name;
  Complain("home " + name + " is not restored: it lacks the saved keys of " + lost +
           ". Restore the latest backup of its regions with `--home " + name + '`');
  return kExitNo;
}

}  // namespace

const SavedHome* NamedHome(const Manifest& manifest, const api::SavedRegion& saved,
                           const RestoreOptions& options) {
  if (!manifest.description) return nullptr;
  const topology::Namespace* const space =
      options.is_of_keys ? saved.topology->FindNamespace(options.space) : nullptr;
  for (const SavedHome& home : manifest.description->homes) {
    if (space != nullptr ? space->placement == home.placement
                         : saved.topology->FindPlacement(home.placement)->name == options.home)
      return &home;
  }
  return nullptr;
}

void CloseLostHomes(const HomeRestoreTerms& terms, RegionId region) {
  if (!terms.manifest.description) return;
  std::vector<NamespaceId> spaces;
  std::set<RegionId> holders;
  for (const SavedHome& home : terms.manifest.description->homes) {
    const auto matches = PlanOf(terms, home);
    if (!matches) continue;  // RestoreHomesOf tells why.
    for (const api::NamespaceMatch& match : *matches) {
      if (StateIn(home.databases, match.saved.id).keys == 0) continue;
      spaces.push_back(match.target.id);
      for (const RegionId id : RegionsOfHome(*terms.target.FindPlacement(match.target.placement)))
        holders.insert(id);
    }
  }
  if (spaces.empty()) return;
  const auto tell = [&](const topology::Region& one) {
    return RegionCopies(terms.target, one).AwaitDatabases(spaces);
  };
  // Another region may run already, and have begun a home without any keys.
  for (const topology::Region& other : terms.target.regions) {
    if (other.id != region && holders.contains(other.id) && IsReachable(other))
      std::ignore = tell(other);
  }
  const Result<Done> told = Patiently([&] { return tell(*terms.target.FindRegion(region)); });
  if (!told)
    Complain("warning: keep the clients of homes away until those are restored: " +
             told.error().message);
}

int GiveUpRestore(const topology::Topology& topology, const topology::Placement& home, bool yes) {
  const topology::Region& region = RegionToAsk(topology, home);
  RegionCopies nodes(topology, region);
  const auto ask = [&](const api::HomeBackupStep& step) { return nodes.AskHome(step); };
  std::vector<NamespaceId> closed;
  std::vector<std::string> risks;
  const auto any = std::ranges::find(topology.namespaces, home.id, &topology::Namespace::placement);
  const Result<api::HomeBackupResult> look = any == topology.namespaces.end()
                                                 ? api::HomeBackupResult{}
                                                 : api::HomeRestore(ask, {any->id}, {}).Look();
  if (!look) return BackupFailed(look.error());
  for (const auto& [id, state] : look->databases) {
    const topology::Namespace* const space = topology.FindNamespace(id);
    if (!state.is_being_restored || space == nullptr) continue;
    closed.push_back(id);
    risks.push_back("namespace " + space->name +
                    " begins empty, and grants its locks and numbers again");
  }
  if (closed.empty())
    return std::printf("home %s has no closed database\n", home.name.c_str()), kExitOk;
  if (const auto refused = RefusalFor(risks, yes)) return *refused;
  const auto noted = NoteInAuditLog(region, {std::string(api::kGiveUpNotePrefix) + home.name});
  if (!noted) return BackupFailed(noted.error());
  api::HomeRestore restore(ask, closed, {});
  if (const auto again = restore.Look(); !again) return BackupFailed(again.error());
  Result<Done> done = restore.Begin(EpochMilliseconds(io::Now().wall), false);
  if (done) done = restore.End();
  if (!done) return Complain(done.error().message), kExitMaybe;
  std::printf("home %s serves all its databases\n", home.name.c_str());
  return kExitOk;
}

int RestoreNamedHome(const HomeRestoreTerms& terms, const SavedHome& home) {
  if (!terms.options.key.empty() || terms.options.undeletes) {
    Complain(
        "a database of a home is restored only as a whole. For some of its keys, restore it "
        "into an empty one with `--namespace EMPTY --renamed " +
        terms.options.space + "=EMPTY`, and COPY them from there");
    return kExitUsage;
  }
  const auto matches = PlanOf(terms, home);
  if (!matches) return BackupFailed(matches.error());
  if (matches->empty()) return Complain("the backup has no keys of that home to restore"), kExitNo;
  const auto read = ReadSavedHome(terms.folder, terms.manifest.number, home,
                                  [](const auto&) { return Result<Done>(Done{}); });
  if (!read) return BackupFailed(read.error());
  const topology::Placement& target =
      *terms.target.FindPlacement(matches->front().target.placement);
  const topology::Region* const region = terms.options.region.empty()
                                             ? &RegionToAsk(terms.target, target)
                                             : RegionOrComplain(terms.target, terms.options.region);
  if (region == nullptr) return kExitUsage;
  HomeRestoration restoration(terms, home, *matches, *region);
  const Result<api::HomeBackupResult> look = restoration.Look();
  if (look) return restoration.Run(*look, terms.options.replaces);
  const int code = BackupFailed(look.error());
  if (code == kExitUnavailable && HasStandbys(target)) {
    Complain(
        "the home needs the gateways of its regions to run. If a region stays away, `meridian "
        "home promote " +
        target.name + " REGION --force` lets it begin without that one");
  }
  return code;
}

int RestoreHomesOf(const HomeRestoreTerms& terms, RegionId region) {
  if (!terms.manifest.description) return kExitOk;
  int worst = kExitOk;
  for (const SavedHome& home : terms.manifest.description->homes) {
    const std::string& name = terms.saved.topology->FindPlacement(home.placement)->name;
    auto matches = PlanOf(terms, home);
    if (!matches) {
      Complain("home " + name + " is not restored: " + matches.error().message);
      worst = std::max<int>(worst, kExitNo);
    }
    if (!matches || matches->empty()) continue;
    const auto& regions = terms.target.FindPlacement(matches->front().target.placement)->replicas;
    if (regions.size() == 1 && regions.contains(region)) {
      worst = std::max(
          worst, RestoreIfLost(terms, home, *std::move(matches), *terms.target.FindRegion(region)));
    } else {
      worst = std::max(worst, CheckHomeOfOthers(terms, home, *std::move(matches)));
    }
  }
  return worst;
}

}  // namespace meridian::cli
