#include "topology/home_settings.h"

#include <algorithm>
#include <string>

namespace meridian::topology {
namespace {

constexpr std::size_t kRegionsOfAHomeMax = 3;
constexpr const char* kEventsSetting = "notify_keyspace_events";
// A home evicts nothing and there are no modules, so `e` and `d` are accepted and never happen.
constexpr const char* kEventLetters = "KEAg$lshztxned";

void ReadKeyspaceEvents(YamlMap& map, bool is_in_home, Namespace& space) {
  const std::string events = map.Word(kEventsSetting, "letters such as KEA or Ex", "");
  const int line = map.LineOf(kEventsSetting);
  const std::string setting = '"' + std::string(kEventsSetting) + '"';
  if (events.empty()) return;
  if (!is_in_home) {
    map.Complain(line, setting + " needs a placement with a \"home\"");
  } else if (events.find_first_not_of(kEventLetters) != std::string::npos) {
    map.Complain(line, setting + " is " + Quoted(events) + "; use only the letters " +
                           kEventLetters + ", such as KEA for all events");
  } else if (events.find_first_of("KE") == std::string::npos ||
             events.find_first_not_of("KE") == std::string::npos) {
    map.Complain(line, setting + " is " + Quoted(events) +
                           ", which sends nothing; it needs K or E, and a class of events, such "
                           "as Ex for expired keys");
  }
  space.keyspace_events = events;
}

void ReadSurvives(YamlMap& map, Placement& placement) {
  const std::size_t regions = placement.replicas.size();
  if (regions > kRegionsOfAHomeMax) {
    map.Complain(map.LineOf("replicas"),
                 "a home has its replicas in at most three regions, and the others forward to it");
  }
  if (map.Find("survives") == nullptr) {
    if (regions == 1) return;
    return map.Complain(map.LineOf("replicas"),
                        "a home in several regions needs \"survives\": `region` answers once a "
                        "second region has a write, and `node` does not wait for one");
  }
  const bool is_region = map.Choice("survives", {"node", "region"}, 0) == 1;
  placement.survives = is_region ? Survives::kRegion : Survives::kNode;
  if (is_region && regions == 1) {
    map.Complain(map.LineOf("survives"),
                 "a home cannot survive its only region; add one or two to \"replicas\", or make "
                 "it `survives: node`");
  }
}

}  // namespace

void ReadHome(YamlMap& map, const Topology& topology, Placement& placement) {
  const std::string name = map.Word("home", "a region of its \"replicas\"", "");
  const Region* const region = topology.FindRegion(name);
  if (region != nullptr && placement.replicas.contains(region->id)) {
    placement.home = region->id;
    return ReadSurvives(map, placement);
  }
  const bool has_survives = map.Find("survives") != nullptr;
  if (name.empty() && has_survives) {
    map.Complain(map.LineOf("survives"), "\"survives\" is for a placement with a \"home\"");
  } else if (!name.empty() && !placement.replicas.empty()) {
    map.Complain(map.LineOf("home"),
                 "\"home\" is " + Quoted(name) + "; it must be a region of \"replicas\"");
  }
}

void ReadSettingsOfHome(YamlMap& map, const Placement* home, Namespace& space) {
  const bool is_in_home = home != nullptr;
  ReadKeyspaceEvents(map, is_in_home, space);
  const auto refuse_if = [&](bool is_wrong, const std::string& key, const std::string& why) {
    if (!is_in_home || !is_wrong) return;
    map.Complain(map.LineOf(key),
                 "its placement is a home, " + why + "; leave \"" + key + "\" out");
  };
  refuse_if(space.policy != Policy::kLww, "policy", "where a key has one value");
  refuse_if(!space.linearizable, "linearizable", "which is always linearizable");
  refuse_if(space.grow_only, "grow_only", "whose keys can be deleted");
  refuse_if(space.changes_s != 0, "changes", "which has no feed of changes");
  refuse_if(space.write_level != WriteLevel::kLocalQuorum, "write_level",
            "whose setting `survives` says which regions a write waits for");
  refuse_if(is_in_home && home->HasLog() && space.durability != Durability::kSync, "durability",
            "whose log for its standbys is always synced");
}

}  // namespace meridian::topology
