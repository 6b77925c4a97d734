#include "topology/topology_text.h"

#include <algorithm>
#include <bit>
#include <map>
#include <utility>

#include "base/command_limits.h"
#include "base/name.h"
#include "base/printable.h"
#include "base/utf8.h"
#include "topology/cache_settings.h"
#include "topology/database_range.h"
#include "topology/databases.h"
#include "topology/home_settings.h"
#include "topology/link_settings.h"
#include "topology/merge_settings.h"
#include "topology/prefix_settings.h"
#include "topology/shard_settings.h"
#include "topology/size_settings.h"
#include "topology/web_origin.h"
#include "topology/yaml_documents.h"
#include "topology/yaml_map.h"

namespace meridian::topology {
namespace {

using Mistakes = std::vector<TopologyMistake>;

constexpr NumberRange kEpochs{1, INT64_MAX};
constexpr NumberRange kPartitions{16, 4096};  // below the 16384 slots: none is divided
constexpr NumberRange kRegionIds{1, 1023};
constexpr NumberRange kProcessIds{1, (1U << 22) - 1};
constexpr NumberRange kShortIds{1, 65535};  // of placements and namespaces
constexpr NumberRange kPorts{1, 65535};
constexpr NumberRange kWeights{0, 10000};
constexpr NumberRange kCopies{1, 32};
constexpr NumberRange kKeyBytes{1, kLargestKeyBytes};
constexpr NumberRange kValueBytes{1, kLargestValueBytes};
constexpr std::size_t kRegionsMax = 32;
constexpr std::size_t kNodesMax = 2048;  // in all regions together
constexpr std::size_t kGatewaysMax = 64;
constexpr std::size_t kPlacementsMax = 64;
constexpr std::size_t kNamespacesMax = 1024;
constexpr std::size_t kWebOriginsMax = 64;

template <class Item>
void SortById(std::vector<Item>& items) {
  std::ranges::stable_sort(items, {}, &Item::id);
}

// A name or an address; one with colons is IPv6's, whose brackets belong to URLs.
bool IsHost(const std::string& text) {
  const auto fits = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '.' ||
           c == '-';
  };
  const auto fits_v6 = [](char c) {
    return (c >= 'a' && c <= 'f') || (c >= 'A' && c <= 'F') || (c >= '0' && c <= '9') || c == '.' ||
           c == ':';
  };
  if (text.empty() || text.size() > 253) return false;
  const auto colons = std::ranges::count(text, ':');
  return colons == 0 ? std::ranges::all_of(text, fits)
                     : colons > 1 && std::ranges::all_of(text, fits_v6);
}

// One walk over the document, from the regions to what refers to them.
class Reader {
 public:
  explicit Reader(Mistakes& mistakes) : mistakes_(mistakes) {}

  TopologyFile Read(const YAML::Node& document) {
    YamlMap top({"", 1, document}, "topology", mistakes_);
    topology_.system = top.Find("system") == nullptr ? kDefaultSystem : top.Name("system");
    topology_.epoch = {top.Find("epoch") == nullptr ? 0 : top.Number("epoch", kEpochs)};
    ReadPartitions(top);
    ReadRegions(top);
    topology_.links = ReadLinks(top, topology_, mistakes_);
    for (const YamlEntry& entry : top.Entries("placements", true, kPlacementsMax)) {
      ReadPlacement(entry);
    }
    merge_ = ReadMerge(top);
    const auto namespaces = top.Entries("namespaces", true, kNamespacesMax);
    for (const YamlEntry& entry : namespaces) ReadNamespace(entry);
    if (!namespaces.empty() && topology_.FindNamespace("default") == nullptr) {
      top.Complain(top.LineOf("namespaces"),
                   "there is no namespace \"default\", which requests that name none use; add "
                   "default: {id: 1, placement: ...}");
    }
    ReadLimits(top);
    ReadCors(top);
    const auto cluster = top.Choice("redis_cluster", {"false", "true", "sharded"}, 0);
    topology_.redis_cluster = cluster != 0;
    topology_.redis_sharded = cluster == 2;
    ReadPubSub(top, topology_);
    ReadDecidingRegion(top);
    top.Finish();
    SortById(topology_.regions);
    SortById(topology_.placements);
    SortById(topology_.namespaces);
    CheckPrefixes(top);
    return {std::move(topology_), std::move(with_state_), std::move(with_away_),
            std::move(in_ranges_)};
  }

 private:
  void ReadPartitions(YamlMap& top) {
    const std::uint64_t partitions = top.Number("partitions", kPartitions, 256);
    if (std::has_single_bit(partitions)) {
      topology_.partition_bits = static_cast<unsigned>(std::countr_zero(partitions));
    } else {
      top.Complain(top.LineOf("partitions"), "\"partitions\" is " + std::to_string(partitions) +
                                                 "; it must be a power of two, such as " +
                                                 std::to_string(std::bit_floor(partitions)));
    }
  }

  // Notes a mistake when the same thing was claimed before. `thing` reads as in "id 3 of a node".
  // `owner` names the claimant where its line does not show it.
  void Claim(YamlMap& map, int line, const std::string& thing, const std::string& owner = "") {
    const auto [first, is_new] =
        claims_.emplace(thing, std::to_string(line) + (owner.empty() ? "" : ", by " + owner));
    if (is_new) return;
    map.Complain(line, thing + (owner.empty() ? "" : ", which " + owner + " needs,") +
                           " is already taken on line " + first->second + "; choose another");
  }

  void ClaimName(YamlMap& map, const std::string& kind, const std::string& name) {
    if (!IsName(name)) {
      map.Complain(map.line(), Quoted(name) + " cannot be the name of a " + kind +
                                   "; use 1 to 32 characters of a-z, 0-9 and '-'");
    } else {
      Claim(map, map.line(), "the name \"" + name + "\" of a " + kind);
    }
  }

  std::uint64_t ReadId(YamlMap& map, NumberRange range, const std::string& kind) {
    const std::uint64_t id = map.Number("id", range);
    if (id != 0) Claim(map, map.LineOf("id"), "id " + std::to_string(id) + " of a " + kind);
    return id;
  }

  // A region may name a later one as its source.
  void ReadRegions(YamlMap& top) {
    std::vector<YamlMap> maps;
    for (const YamlEntry& entry : top.Entries("regions", true, kRegionsMax)) {
      ReadRegion(maps.emplace_back(entry, "region " + entry.key, mistakes_), entry.key);
    }
    for (std::size_t i = 0; i < maps.size(); ++i) {
      Region& region = topology_.regions[i];
      region.filled_from = ReadFilledFrom(maps[i], topology_, region);
      maps[i].Finish();
    }
  }

  void ReadRegion(YamlMap& map, const std::string& name) {
    Region region;
    region.name = name;
    ClaimName(map, "region", region.name);
    region.id = {static_cast<std::uint16_t>(ReadId(map, kRegionIds, "region"))};
    region.state = static_cast<RegionState>(
        map.Choice("state", {"serving", "drained", "leaving", "removed"}, 0));
    region.away = map.Choice("away", {"false", "true"}, 0) == 1;
    if (map.Find("state") != nullptr) with_state_.insert(region.id);
    if (map.Find("away") != nullptr) with_away_.insert(region.id);
    const std::size_t before = nodes_;
    for (const YamlEntry& each : map.Entries("nodes", true, kRegionMembersMax)) {
      region.nodes.push_back(ReadNode(each, region.name));
    }
    SortById(region.nodes);
    ReadShards(map, region);
    nodes_ += region.nodes.size() * region.shards;
    if (before <= kNodesMax && nodes_ > kNodesMax) {
      map.Complain(map.LineOf("nodes"), "with these the system has " + std::to_string(nodes_) +
                                            (region.shards == 1 ? " nodes" : " shards") +
                                            "; at most " + std::to_string(kNodesMax) +
                                            " are supported");
    }
    for (const YamlEntry& each : map.Entries("gateways", false, kGatewaysMax)) {
      region.gateways.push_back(ReadGateway(each, region.name));
    }
    SortById(region.gateways);
    topology_.regions.push_back(std::move(region));
  }

  Node ReadNode(const YamlEntry& entry, const std::string& region) {
    YamlMap map(entry, "node " + entry.key, mistakes_);
    Node node;
    node.name = entry.key;
    ClaimName(map, "process", node.name);
    node.id = {static_cast<std::uint32_t>(ReadId(map, kProcessIds, "node in " + region))};
    node.rack = map.Name("rack");
    node.weight = static_cast<std::uint32_t>(map.Number("weight", kWeights, 100));
    const Hosts hosts = ReadHosts(map);
    node.http = ReadAddress(map, hosts, "http");
    node.ring = ReadAddress(map, hosts, "ring");
    node.client = ReadAddress(map, hosts, "client");
    if (map.Find("redis") != nullptr) node.redis = ReadAddress(map, hosts, "redis");
    if (map.Find("sentinel") != nullptr) {
      node.sentinel = ReadAddress(map, hosts, "sentinel");
      if (map.Find("redis") == nullptr)
        map.Complain(map.LineOf("sentinel"), R"(a node with "sentinel" needs a "redis" port too)");
    }
    map.Finish();
    return node;
  }

  Gateway ReadGateway(const YamlEntry& entry, const std::string& region) {
    YamlMap map(entry, "gateway " + entry.key, mistakes_);
    Gateway gateway;
    gateway.name = entry.key;
    ClaimName(map, "process", gateway.name);
    gateway.id = static_cast<std::uint32_t>(ReadId(map, kProcessIds, "gateway in " + region));
    const Hosts hosts = ReadHosts(map);
    gateway.http = ReadAddress(map, hosts, "http");
    gateway.ring = ReadAddress(map, hosts, "ring");
    gateway.wan = ReadAddress(map, hosts, "wan");
    map.Finish();
    return gateway;
  }

  // Of a process: where others reach it, and on which of its own addresses it listens.
  struct Hosts {
    std::string host;
    std::string listen;  // empty: not said
  };

  Hosts ReadHosts(YamlMap& map) {
    Hosts hosts{map.Word("host", "a host name or an address, such as 127.0.0.1"),
                map.Word("listen", "an address of the process's own machine", "")};
    CheckHost(map, "host", hosts.host);
    if (!hosts.listen.empty() && !(IsHost(hosts.listen) && IsAddress(hosts.listen))) {
      map.Complain(map.LineOf("listen"), "\"listen\" is " + Quoted(hosts.listen) +
                                             "; it must be an address of the process's own "
                                             "machine, such as 10.0.0.7, or 0.0.0.0 for all");
    }
    return hosts;
  }

  static void CheckHost(YamlMap& map, const std::string& key, const std::string& host) {
    if (host.empty() || IsHost(host)) return;
    map.Complain(map.LineOf(key), '"' + key + "\" is " + Quoted(host) +
                                      "; it must be a host name or an address, such as "
                                      "127.0.0.1 or \"::1\"");
  }

  // A port, or {host: gw.example.com, port: 443, listen: 7129} where others come another way.
  Address ReadAddress(YamlMap& map, const Hosts& hosts, const std::string& key) {
    Address address{hosts.host, 0, hosts.listen, 0};
    const YamlEntry* entry = map.Find(key);
    if (entry != nullptr && entry->value.IsMap()) {
      YamlMap way(*entry, map.what() + ", " + key, mistakes_);
      address.host = way.Word("host", "a host name or an address", hosts.host);
      CheckHost(way, "host", address.host);
      address.port = static_cast<std::uint16_t>(way.Number("port", kPorts));
      const std::uint64_t listen = way.Number("listen", kPorts, address.port);
      if (listen != address.port) address.listen_port = static_cast<std::uint16_t>(listen);
      // The machine's own address is what the process has apart from this.
      if (address.host != hosts.host && address.listen_host.empty()) {
        address.listen_host = Listening({hosts.host}).host;
      }
      way.Finish();
    } else {
      address.port = static_cast<std::uint16_t>(map.Number(key, kPorts));
    }
    if (address.port != 0 && !address.host.empty()) {
      const std::string where = address.host == "localhost" ? "127.0.0.1" : address.host;
      Claim(map, map.LineOf(key), "port " + std::to_string(address.port) + " of " + Quoted(where));
    }
    return address;
  }

  // A placement outlasts the last region that held it, so that its id is never used again.
  bool IsVacant(YamlMap& placement) const {
    const YamlEntry* const replicas = placement.Find("replicas");
    return replicas != nullptr && replicas->value.IsMap() && replicas->value.size() == 0 &&
           std::ranges::count(topology_.regions, RegionState::kRemoved, &Region::state) != 0;
  }

  void ReadPlacement(const YamlEntry& entry) {
    YamlMap map(entry, "placement " + entry.key, mistakes_);
    Placement placement;
    placement.name = entry.key;
    ClaimName(map, "placement", placement.name);
    placement.id = {static_cast<std::uint16_t>(ReadId(map, kShortIds, "placement"))};
    if (IsVacant(map)) vacant_.insert(placement.name);
    const bool has_some =
        !map.Entries("replicas", !vacant_.contains(placement.name), kRegionsMax).empty();
    if (const YamlEntry* replicas = map.Find("replicas"); replicas != nullptr && has_some) {
      YamlMap copies(*replicas, map.what(), mistakes_);
      for (const std::string& region : copies.Keys()) {
        ReadCopies(copies, region, copies.Keys().size() > 1, placement);
      }
    }
    placement.restricted = map.Choice("restricted", {"false", "true"}, 0) == 1;
    ReadHome(map, topology_, placement);
    ReadEvictAbove(map, placement);
    map.Finish();
    topology_.placements.push_back(std::move(placement));
  }

  void ReadCopies(YamlMap& copies, const std::string& name, bool is_shared, Placement& placement) {
    const std::uint64_t number = copies.Number(name, kCopies);
    const Region* region = topology_.FindRegion(name);
    const int line = copies.LineOf(name);
    if (region == nullptr) {
      copies.Complain(line, NoSuchRegion(name, topology_));
      return;
    }
    if (region->state == RegionState::kRemoved) {
      copies.Complain(line, "region " + name + " is removed and holds nothing; take it out here");
      return;
    }
    if (region->nodes.empty()) return;  // complained about there
    const auto holders = static_cast<std::uint64_t>(
        std::ranges::count_if(region->nodes, [](const Node& node) { return node.weight > 0; }));
    if (number > holders) {
      copies.Complain(line, std::to_string(number) + " replicas in " + name + ", which has " +
                                std::to_string(holders) +
                                " nodes with a weight above 0; lower it or add nodes");
    }
    if (is_shared && region->gateways.empty()) {
      copies.Complain(line, name +
                                " shares this placement with other regions but has no gateway; "
                                "add one under its \"gateways\"");
    }
    placement.replicas[region->id] = static_cast<std::uint32_t>(number);
  }

  void ReadNamespace(const YamlEntry& entry) {
    YamlMap map(entry, "namespace " + entry.key, mistakes_);
    const std::size_t before = topology_.namespaces.size();
    Namespace space;
    space.name = entry.key;
    space.id = {static_cast<std::uint16_t>(map.Number("id", kShortIds))};
    const bool is_range = std::ranges::count(map.Keys(), "databases") > 0;
    ReadSettings(map, is_range, space);
    if (map.Find("databases") != nullptr) {
      AddDatabases(map, space);
    } else {
      AddNamespace(map, std::move(space));
    }
    if (before <= kNamespacesMax && topology_.namespaces.size() > kNamespacesMax) {
      map.Complain(map.line(), "with its databases the system has too many namespaces; at most " +
                                   std::to_string(kNamespacesMax) + " are supported");
    }
    map.Finish();
  }

  // A range of databases has the defaults of Redis.
  void ReadSettings(YamlMap& map, bool is_range, Namespace& space) {
    const std::string placement = map.Word("placement", "the name of one of \"placements\"");
    const auto found = std::ranges::find(topology_.placements, placement, &Placement::name);
    if (found != topology_.placements.end()) {
      space.placement = found->id;
    } else if (!placement.empty()) {
      map.Complain(map.LineOf("placement"),
                   "there is no placement " + Quoted(placement) +
                       Otherwise(Suggestion(placement, NamesOf(topology_.placements)),
                                 "; name one of \"placements\""));
    }
    if (vacant_.contains(placement)) {
      map.Complain(
          map.LineOf("placement"),
          "placement " + placement + " has no replicas; name another one of \"placements\"");
    }
    CheckTypeOfFormat1(map);
    const bool is_in_home = found != topology_.placements.end() && found->IsHome();
    const bool is_for_redis = is_range || is_in_home || map.Find("prefixes") != nullptr;
    space.policy =
        static_cast<Policy>(map.Choice("policy", {"siblings", "lww"}, is_for_redis ? 1 : 0));
    space.durability = static_cast<Durability>(map.Choice("durability", {"sync", "os"}, 0));
    space.grow_only = map.Choice("grow_only", {"false", "true"}, 0) == 1;
    space.changes_s = map.Seconds("changes");
    space.write_level =
        static_cast<WriteLevel>(map.Choice("write_level", {"local_quorum", "global_quorum"}, 0));
    space.read_level = static_cast<ReadLevel>(map.Choice("read_level", {"local_quorum", "one"}, 0));
    space.linearizable = map.Choice("linearizable", {"false", "true"}, is_in_home ? 1 : 0) == 1;
    ReadSettingsOfHome(map, is_in_home ? &*found : nullptr, space);
    if (found != topology_.placements.end()) CheckSpaceOfCache(map, *found, space);
    ReadMergeOfNamespace(map, topology_, merge_, space);
    space.allow_flush = map.Choice("allow_flush", {"false", "true"}, is_range ? 1 : 0) == 1;
    if (map.Find("database") != nullptr) {
      space.database = static_cast<std::uint16_t>(map.Number("database", {0, kDatabaseMax}));
    }
    ReadPrefixes(map, space);
    if (!space.prefixes.empty()) prefix_lines_[space.name] = map.LineOf("prefixes");
  }

  void AddNamespace(YamlMap& map, Namespace space, const std::string& owner = "") {
    ClaimName(map, "namespace", space.name);
    if (space.id.value != 0) {
      Claim(map, map.LineOf("id"), "id " + std::to_string(space.id.value) + " of a namespace",
            owner);
    }
    if (space.database && map.Find("prefixes") == nullptr) {
      Claim(map, map.LineOf("database"), "database " + std::to_string(*space.database), owner);
    }
    topology_.namespaces.push_back(std::move(space));
  }

  void AddDatabases(YamlMap& map, const Namespace& entry) {
    const std::string hint =
        "a range within 0-" + std::to_string(kDatabaseMax) + ", such as 0-15 for sixteen databases";
    const std::string text = map.Word("databases", hint);
    const int line = map.LineOf("databases");
    const std::optional<DatabaseRange> range = ParseDatabaseRange(text);
    if (text.empty() || entry.id.value == 0) return;  // Both have been complained about.
    if (!range) {
      map.Complain(line, "\"databases\" is " + Quoted(text) + "; it must be " + hint);
    } else if (entry.database) {
      map.Complain(line, "it has both \"database\" and \"databases\"; keep one");
    } else if (!ServesRedis(entry)) {
      map.Complain(line, "\"databases\" needs policy lww, without grow_only");
    } else if (std::uint64_t{entry.id.value} + range->last > kShortIds.high) {
      map.Complain(map.LineOf("id"),
                   "each database's number is added to \"id\", so that can be at most " +
                       std::to_string(kShortIds.high - range->last));
    } else {
      // The first database with a mistake ends it: the others would mostly repeat the message.
      const std::size_t known = mistakes_.size();
      for (std::uint16_t number = range->first; number <= range->last; ++number) {
        if (mistakes_.size() > known || topology_.namespaces.size() > kNamespacesMax) break;
        const Namespace space = NamespaceOfDatabase(entry, number);
        AddNamespace(map, space, space.name);
        in_ranges_.insert(number);
      }
    }
  }

  void CheckPrefixes(YamlMap& top) {
    if (!mistakes_.empty()) return;
    for (const auto& [name, line] : prefix_lines_) {
      const std::string why = ObjectionToPrefixes(topology_, *topology_.FindNamespace(name));
      if (!why.empty()) return top.Complain(line, why);
    }
  }

  // Topology files of format 1 say `type: register`, which has no effect.
  static void CheckTypeOfFormat1(YamlMap& map) {
    const std::string type = map.Word("type", "register, or left out", "register");
    if (type.empty() || type == "register") return;
    map.Complain(map.LineOf("type"), "\"type\" is " + Quoted(type) +
                                         "; leave it out: every namespace holds all data types");
  }

  void ReadDecidingRegion(YamlMap& top) {
    const std::string name = top.Word("decided_by", "the name of one of \"regions\"", "");
    if (name.empty()) return;
    const Region* region = topology_.FindRegion(name);
    if (region != nullptr && Topology::Serves(*region)) {
      topology_.decided_by = region->id;
    } else {
      top.Complain(top.LineOf("decided_by"), "no region " + Quoted(name) +
                                                 " serves, so it cannot "
                                                 "decide; name another one of \"regions\"");
    }
  }

  void ReadLimits(YamlMap& top) {
    const YamlEntry* entry = top.Find("limits");
    if (entry == nullptr) return;
    YamlMap map(*entry, "limits", mistakes_);
    Limits& limits = topology_.limits;
    limits.key_bytes =
        static_cast<std::uint32_t>(map.Size("key_bytes", kKeyBytes, limits.key_bytes));
    limits.value_bytes =
        static_cast<std::uint32_t>(map.Size("value_bytes", kValueBytes, limits.value_bytes));
    limits.held_percent =
        static_cast<std::uint32_t>(map.Number("held_percent", {0, 90}, limits.held_percent));
    limits.held_bytes = map.Size("held_bytes", {0, std::uint64_t{1} << 50}, 0);
    if (const std::string why = ObjectionToSizes(topology_); !why.empty())
      top.Complain(entry->line, why);
    map.Finish();
  }

  // One origin or a list of them.
  void ReadCors(YamlMap& top) {
    const YamlEntry* entry = top.Find("cors");
    if (entry == nullptr) return;
    const YAML::Node& value = entry->value;
    if (value.IsScalar()) return AddWebOrigin(top, value, entry->line);
    if (!value.IsSequence() || value.size() > kWebOriginsMax) {
      return top.Complain(entry->line, "\"cors\" must be a list of at most " +
                                           std::to_string(kWebOriginsMax) +
                                           " origins, such as [https://app.example.com], or \"*\"");
    }
    for (const YAML::Node& each : value) AddWebOrigin(top, each, entry->line);
    if (topology_.cors.size() > 1 && std::ranges::count(topology_.cors, "*") > 0) {
      top.Complain(entry->line,
                   "\"cors\" has \"*\", which allows all origins, and others; keep one");
    }
  }

  void AddWebOrigin(YamlMap& top, const YAML::Node& value, int line) {
    const YAML::Mark mark = value.Mark();
    if (!mark.is_null()) line = mark.line + 1;
    const std::string text = value.IsScalar() ? value.Scalar() : "";
    const std::string objection = text == "*" ? "" : ObjectionToWebOrigin(text);
    if (!objection.empty()) top.Complain(line, "\"cors\": " + Quoted(text) + ' ' + objection);
    topology_.cors.push_back(text);
  }

  template <class Item>
  static std::vector<std::string> NamesOf(const std::vector<Item>& items) {
    std::vector<std::string> names;
    for (const Item& item : items) names.push_back(item.name);
    return names;
  }

  static std::string Otherwise(std::string text, const std::string& other) {
    return text.empty() ? other : std::move(text);
  }

  Mistakes& mistakes_;
  Topology topology_;
  std::set<RegionId> with_state_;
  std::set<RegionId> with_away_;
  std::set<std::uint16_t> in_ranges_;
  std::map<std::string, int> prefix_lines_;
  std::set<std::string> vacant_;  // These placements say `replicas: {}`.
  Merge merge_ = Merge::kUnset;   // This is the default of the namespaces.
  std::size_t nodes_ = 0;
  std::map<std::string, std::string> claims_;  // what must be unique -> the line that has it
};

constexpr const char* kCrLineEnds = "the lines end in CR; save the file with LF or CRLF line ends";

bool HasCrLineEnds(const std::string& text) {
  return text.find('\n') == std::string::npos && text.find('\r') != std::string::npos;
}

// Also names the likely causes that an editor does not show.
std::string SyntaxErrorText(const std::string& text, const YAML::Exception& exception) {
  if (HasCrLineEnds(text)) return kCrLineEnds;
  std::string message = "this is not YAML: " + exception.msg +
                        "; check the indentation, quotes and brackets here and above";
  if (text.find('\t') != std::string::npos) {
    message += "; the file has tabs, which YAML does not accept as indentation";
  }
  if (text.find("\xc2\xa0") != std::string::npos) {
    message += "; the file has no-break spaces (U+00A0)";
  }
  return message;
}

}  // namespace

std::variant<TopologyFile, Mistakes> ParseTopologyFile(const std::string& text) {
  Mistakes mistakes;
  // The file travels in JSON as well. yaml-cpp takes other bytes as they are.
  if (const std::size_t good = Utf8Prefix(text); good != text.size()) {
    const auto lines =
        std::count(text.begin(), text.begin() + static_cast<std::ptrdiff_t>(good), '\n');
    return Mistakes{
        {static_cast<int>(lines) + 1, "this is not UTF-8 text; save the file as UTF-8"}};
  }
  if (text.size() > kTopologyBytesMax) {
    return Mistakes{{1, "the file has " + std::to_string(text.size()) + " bytes; at most " +
                            std::to_string(kTopologyBytesMax) + " are read"}};
  }
  // yaml-cpp reports by exception; none of it leaves this function.
  try {
    const int documents = CountDocuments(text);
    if (documents == 0) {
      if (HasCrLineEnds(text)) return Mistakes{{1, kCrLineEnds}};
      return Mistakes{{1, "the file is empty; start from config/topologies/one-region.yaml"}};
    }
    if (documents > 1) {
      return Mistakes{{1,
                       "the file is more than one YAML document; keep one (no \"---\", and no "
                       "comma or bracket outside it)"}};
    }
    TopologyFile file = Reader(mistakes).Read(YAML::Load(text));
    if (mistakes.empty()) return file;
    // yaml-cpp 0.8 reads some such files, and then finds other mistakes in them.
    if (HasCrLineEnds(text)) mistakes.insert(mistakes.begin(), {1, kCrLineEnds});
  } catch (const YAML::Exception& exception) {
    const int line = exception.mark.is_null() ? 1 : exception.mark.line + 1;
    mistakes.push_back({line, SyntaxErrorText(text, exception)});
  }
  std::ranges::stable_sort(mistakes, {}, &TopologyMistake::line);
  return mistakes;
}

std::variant<Topology, Mistakes> ParseTopology(const std::string& text) {
  auto parsed = ParseTopologyFile(text);
  if (auto* file = std::get_if<TopologyFile>(&parsed)) return std::move(file->topology);
  return std::get<Mistakes>(std::move(parsed));
}

std::string FormatMistakes(const std::string& file, const Mistakes& mistakes) {
  std::string text;
  for (const TopologyMistake& mistake : mistakes) {
    text += Printable(file + ':' + std::to_string(mistake.line) + ": " + mistake.text) + '\n';
  }
  return text;
}

}  // namespace meridian::topology
