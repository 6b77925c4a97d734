#include "topology/prefix_settings.h"

#include <algorithm>
#include <vector>

#include "topology/databases.h"
#include "topology/yaml_map.h"

namespace meridian::topology {
namespace {

// Returns why this entry of the list is no prefix, or an empty string.
std::string ObjectionToPrefix(const YAML::Node& entry) {
  if (entry.IsMap()) return R"(a prefix that ends in a colon needs quotes, as in ["sess:"])";
  if (!entry.IsScalar() || entry.Scalar().empty())
    return "each prefix must be some text; the namespace without prefixes has all other keys";
  const std::string& prefix = entry.Scalar();
  if (prefix.size() > kPrefixBytesMax)
    return "a prefix has at most " + std::to_string(kPrefixBytesMax) + " bytes";
  if (prefix.back() == '*')
    return "prefix " + PrefixText(prefix) + " is no pattern; leave the * out";
  return {};
}

}  // namespace

void ReadPrefixes(YamlMap& map, Namespace& space) {
  const YamlEntry* const entry = map.Find("prefixes");
  if (entry == nullptr) return;
  const auto complain = [&](const std::string& why) { map.Complain(entry->line, why); };
  const YAML::Node& value = entry->value;
  const std::vector<YAML::Node> listed =
      value.IsSequence() ? std::vector<YAML::Node>(value.begin(), value.end()) : std::vector{value};
  if (listed.empty() || listed.size() > kPrefixesMax) {
    return complain("\"prefixes\" must list 1 to " + std::to_string(kPrefixesMax) +
                    "; to give the last one back, take the namespace out of the file");
  }
  for (const YAML::Node& one : listed) {
    if (const std::string why = ObjectionToPrefix(one); !why.empty()) return complain(why);
    space.prefixes.push_back(one.Scalar());
  }
  std::ranges::sort(space.prefixes);
  space.prefixes.erase(std::ranges::unique(space.prefixes).begin(), space.prefixes.end());
  if (!space.database) {
    complain(R"("prefixes" needs the "database" whose keys they divide)");
  } else if (!ServesRedis(space)) {
    complain("\"prefixes\" needs policy lww, without grow_only");
  }
}

std::string ObjectionToPrefixes(const Topology& topology, const Namespace& space) {
  if (space.prefixes.empty() || !space.database) return {};
  const std::uint16_t number = *space.database;
  const std::string database = "database " + std::to_string(number);
  const std::vector<const Namespace*> databases = DatabasesOf(topology);
  if (number >= databases.size() || databases[number] == nullptr ||
      !ServesRedis(*databases[number])) {
    return database + " needs a namespace without prefixes for its other keys; give one " +
           "`database: " + std::to_string(number) + "` and `policy: lww`";
  }
  if (number == 0 && topology.redis_sharded)
    return "`redis_cluster: sharded` divides database 0 by slots, so it cannot have prefixes";
  std::size_t spaces = 1;
  for (const Namespace& other : topology.namespaces) {
    if (other.prefixes.empty() || other.database != number || other.id > space.id) continue;
    ++spaces;
    for (const std::string& prefix : other.prefixes) {
      if (other.id != space.id && std::ranges::binary_search(space.prefixes, prefix))
        return "namespace " + other.name + " has prefix " + PrefixText(prefix) + " too; keep one";
    }
  }
  if (spaces <= kNamespacesOfADatabaseMax) return {};
  return database + " has more than " + std::to_string(kNamespacesOfADatabaseMax) +
         " namespaces; let one have several prefixes";
}

std::string PrefixText(const std::string& prefix) {
  YAML::Emitter text;
  text << YAML::DoubleQuoted << prefix;
  return text.c_str();
}

std::string PrefixesText(const Namespace& space) {
  std::string text;
  for (const std::string& prefix : space.prefixes)
    text += (text.empty() ? ", prefixes: [" : ", ") + PrefixText(prefix);
  return text.empty() ? text : text + ']';
}

}  // namespace meridian::topology
