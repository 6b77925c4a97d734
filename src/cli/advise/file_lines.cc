#include "cli/advise/file_lines.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <set>
#include <utility>

#include "topology/databases.h"
#include "topology/merged_databases.h"

namespace meridian::cli {
namespace {

using topology::Namespace;
using topology::Placement;
using topology::Topology;

constexpr std::size_t kWithheldPrefixesMax = 20;

// A string of JSON is one of YAML.
std::string QuotedPrefix(const std::string& prefix) {
  return nlohmann::json(prefix).dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

std::string PrefixesSetting(const std::vector<std::string>& prefixes) {
  std::string list;
  for (const std::string& prefix : prefixes)
    list += (list.empty() ? "" : ", ") + QuotedPrefix(prefix);
  return "prefixes: [" + list + ']';
}

// Hands out names and ids that neither the topology nor an earlier line has.
class FreeNames {
 public:
  template <class Item>
  void Reserve(const std::vector<Item>& items) {
    for (const Item& item : items) {
      names_.insert(item.name);
      ids_.insert({item.id.value, item.file_id.value});
    }
  }

  std::string Name(const std::string& wanted) {
    std::string name = wanted;
    for (int number = 2; !names_.insert(name).second; ++number)
      name = wanted + '-' + std::to_string(number);
    return name;
  }

  std::string Id() {
    unsigned id = 1;
    while (!ids_.insert(id).second) ++id;
    return std::to_string(id);
  }

 private:
  std::set<std::string> names_;
  std::set<unsigned> ids_;
};

class LineWriter {
 public:
  explicit LineWriter(const DatabaseLayout* layout) : layout_(layout) {
    if (layout == nullptr) {
      of_namespaces_.Reserve(
          std::vector<Namespace>{{.id = {1}, .name = "default", .placement = {}}});
      return;
    }
    of_namespaces_.Reserve(layout->topology.namespaces);
    of_namespaces_.Reserve(layout->topology.retired);
    of_placements_.Reserve(layout->topology.placements);
  }

  void AddDatabase(std::uint32_t database,
                   const std::map<Merging, std::vector<std::string>>& advised) {
    const std::string number = std::to_string(database);
    if (layout_ == nullptr) {
      namespaces_ += "  " + of_namespaces_.Name(database == 0 ? "app" : "db" + number) +
                     ": {id: " + of_namespaces_.Id() + ", placement: ordered, database: " + number +
                     "}\n";
    }
    for (const auto& [merging, prefixes] : advised) AddNamespace(database, merging, prefixes);
  }

  void AddComment(const std::string& text) { namespaces_ += "  # " + text + '\n'; }

  std::string Text() const {
    if (namespaces_.empty()) return {};
    const char* const note =
        "# The placement `ordered` needs a home, and `everywhere` all regions and no home.\n";
    return (layout_ == nullptr ? note : "") +
           (placements_.empty() ? "" : "placements:\n" + placements_) + "namespaces:\n" +
           namespaces_;
  }

 private:
  // The keys of a restricted home must stay in its regions.
  std::map<RegionId, std::uint32_t> ReplicasFor(const Placement& home) const {
    if (home.restricted) return home.Staying();
    std::map<RegionId, std::uint32_t> replicas;
    for (const topology::Region& region : layout_->topology.regions) {
      const auto nodes =
          std::ranges::count_if(region.nodes, [](const auto& node) { return node.weight > 0; });
      if (Topology::Serves(region) && nodes > 0)
        replicas[region.id] = std::min(static_cast<std::uint32_t>(nodes), 3U);
    }
    return replicas;
  }

  // A cache would evict sessions.
  bool Suits(const Placement& placement, const Placement& home) const {
    const auto region = [](const auto& replica) { return replica.first; };
    return !placement.IsHome() && !placement.IsCache() && placement.restricted == home.restricted &&
           std::ranges::equal(placement.Staying(), ReplicasFor(home), {}, region, region);
  }

  std::string PlacementFor(const Placement& home) {
    for (const Placement& placement : layout_->topology.placements) {
      if (Suits(placement, home)) return placement.name;
    }
    std::string replicas;
    for (const auto& [region, count] : ReplicasFor(home)) {
      replicas += (replicas.empty() ? "" : ", ") + layout_->topology.FindRegion(region)->name +
                  ": " + std::to_string(count);
    }
    const std::string settings =
        "replicas: {" + replicas + (home.restricted ? "}, restricted: true" : "}");
    std::string& name = new_placements_[settings];
    if (!name.empty()) return name;
    name = of_placements_.Name(home.restricted ? "merged" : "everywhere");
    placements_ += "  " + name + ": {id: " + of_placements_.Id() + ", " + settings + "}\n";
    return name;
  }

  // Returns whether a namespace of the database has the right settings, and can take the prefixes.
  bool Extend(const Namespace& base, std::uint32_t database, Merging merging,
              const std::vector<std::string>& prefixes) {
    const Topology& topology = layout_->topology;
    const topology::Merge merge =
        merging == Merging::kStrict ? topology::Merge::kStrict : topology::Merge::kLoose;
    for (auto [id, list] : layout_->prefixes) {
      const Namespace& space = *topology.FindNamespace(id);
      if (space.database != database || space.merge != merge ||
          space.allow_flush != base.allow_flush ||
          space.write_level != topology::WriteLevel::kLocalQuorum ||
          !Suits(*topology.FindPlacement(space.placement), *topology.HomeOf(base)))
        continue;
      list.insert(list.end(), prefixes.begin(), prefixes.end());
      AddComment("Give the namespace " + space.name + " this longer list:");
      AddComment("  " + PrefixesSetting(list));
      return true;
    }
    return false;
  }

  void AddNamespace(std::uint32_t database, Merging merging,
                    const std::vector<std::string>& prefixes) {
    const Namespace* const base = layout_ == nullptr ? nullptr : layout_->OwnerOf(database, "");
    if (base != nullptr && Extend(*base, database, merging, prefixes)) return;
    const std::string merge = merging == Merging::kStrict ? "strict" : "loose";
    const std::string number = std::to_string(database);
    const std::string placement =
        base == nullptr ? "everywhere" : PlacementFor(*layout_->topology.HomeOf(*base));
    const std::string name =
        of_namespaces_.Name((database == 0 ? "local-" : "db" + number + '-') + merge);
    namespaces_ += "  " + name + ": {id: " + of_namespaces_.Id() + ", placement: " + placement +
                   ", policy: lww, database: " + number + ", merge: " + merge +
                   (base != nullptr && base->allow_flush ? ", allow_flush: true, " : ", ") +
                   PrefixesSetting(prefixes) + "}\n";
  }

  const DatabaseLayout* layout_;
  FreeNames of_namespaces_;
  FreeNames of_placements_;
  std::map<std::string, std::string> new_placements_;  // These are the names, by their settings.
  std::string placements_;
  std::string namespaces_;
};

// Returns why the topology speaks against moving a prefix that is in a home.
std::string ObjectionOfLayout(const DatabaseLayout& layout, const PrefixAdvice& entry) {
  const Namespace* const owner = layout.OwnerOf(entry.database, entry.prefix);
  if (owner == nullptr) return "the topology has no database " + std::to_string(entry.database);
  if (layout.prefixes.contains(owner->id))
    return "the topology gives it to namespace " + owner->name;
  if (!owner->keyspace_events.empty())
    return "only a home sends the notifications that its database has";
  return {};
}

}  // namespace

DatabaseLayout LayoutOfDatabases(Topology topology) {
  DatabaseLayout layout{std::move(topology)};
  for (const Namespace& space : layout.topology.namespaces) {
    if (!space.prefixes.empty()) layout.prefixes[space.id] = space.prefixes;
  }
  return layout;
}

const Namespace* DatabaseLayout::OwnerOf(std::uint32_t database, ByteView prefix) const {
  const std::vector<const Namespace*> databases = topology::DatabasesOf(topology);
  const Namespace* owner = database < databases.size() ? databases[database] : nullptr;
  for (const Namespace& space : topology.namespaces) {
    if (space.database == database && !prefixes.contains(space.id) && !space.is_leaving)
      owner = &space;
  }
  std::size_t longest = 0;
  for (const auto& [id, list] : prefixes) {
    const Namespace* const space = topology.FindNamespace(id);
    for (const std::string& one : list) {
      if (space->database != database || !prefix.starts_with(one) || one.size() <= longest)
        continue;
      owner = space;
      longest = one.size();
    }
  }
  return owner != nullptr && topology::ServesRedis(*owner) ? owner : nullptr;
}

bool DatabaseLayout::IsLocal(std::uint32_t database, ByteView prefix) const {
  const Namespace* const owner = OwnerOf(database, prefix);
  return owner != nullptr && topology::IsMergedDatabase(topology, *owner);
}

std::string FileLinesFor(const std::vector<PrefixAdvice>& advice, const DatabaseLayout* layout) {
  std::map<std::uint32_t, std::map<Merging, std::vector<std::string>>> advised;
  std::vector<std::string> withheld;
  for (const PrefixAdvice& entry : advice) {
    if (layout != nullptr && layout->IsLocal(entry.database, entry.prefix)) continue;
    auto& of_database = advised[entry.database];
    if (entry.merging == Merging::kNever || entry.extent != PrefixAdvice::Extent::kPrefix ||
        entry.evidence.RequestCount() == 0)
      continue;
    const std::string objection = entry.IsAdvised() && layout != nullptr
                                      ? ObjectionOfLayout(*layout, entry)
                                      : entry.objection;
    if (objection.empty()) {
      of_database[entry.merging].push_back(entry.prefix);
    } else if (withheld.size() < kWithheldPrefixesMax) {
      withheld.push_back(
          QuotedPrefix(entry.prefix) +
          (entry.database == 0 ? "" : " of database " + std::to_string(entry.database)) +
          (entry.merging == Merging::kStrict ? " could merge strictly, but "
                                             : " could merge loosely, but ") +
          objection + '.');
    }
  }
  LineWriter writer(layout);
  for (auto& [database, by_merging] : advised) {
    for (auto& [merging, prefixes] : by_merging) std::ranges::sort(prefixes);
    writer.AddDatabase(database, by_merging);
  }
  for (const std::string& comment : withheld) writer.AddComment(comment);
  return writer.Text();
}

}  // namespace meridian::cli
