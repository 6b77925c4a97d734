#include "cli/backup/moved_since.h"

#include <optional>
#include <set>

#include "topology/databases.h"
#include "topology/key_moves.h"
#include "topology/key_routing.h"
#include "topology/prefix_settings.h"

namespace meridian::cli {
namespace {

// One begins it, one takes it back, and one ends it.
constexpr std::uint64_t kEpochsOfShortestMove = 3;

// The database of one namespace, in the backup or now.
class SideOfRestore {
 public:
  SideOfRestore(const topology::Topology& topology, NamespaceId space)
      : topology_(topology), space_(space), routing_(topology) {}

  // Returns null if the namespace itself serves the key.
  const topology::Namespace* OtherServerOf(ByteView key) const {
    const DatabaseRouting* const divided = routing_.Of(space_);
    if (divided == nullptr || divided->ServerOf(key) == space_) return nullptr;
    return topology_.FindNamespace(divided->ServerOf(key));
  }

  void AddPrefixesTo(std::set<std::string>& prefixes) const {
    const DatabaseRouting* const divided = routing_.Of(space_);
    if (divided == nullptr) return;
    for (const auto& [id, name] : divided->names) {
      const std::vector<std::string>& own = topology_.FindNamespace(id)->prefixes;
      prefixes.insert(own.begin(), own.end());
    }
    if (!topology_.key_move) return;
    for (const topology::KeyRoute& route : topology_.key_move->former) {
      if (route.database == divided->number) prefixes.insert(route.prefix);
    }
  }

 private:
  const topology::Topology& topology_;
  NamespaceId space_;
  topology::KeyRouting routing_;
};

std::vector<MovedPrefix> PrefixesOnlyOf(const SideOfRestore& owner, const SideOfRestore& other,
                                        const char* verb, const char* time) {
  std::set<std::string> prefixes{std::string()};
  owner.AddPrefixesTo(prefixes);
  other.AddPrefixesTo(prefixes);
  std::vector<MovedPrefix> moved;
  for (const std::string& prefix : prefixes) {
    const topology::Namespace* const server = other.OtherServerOf(prefix);
    if (server == nullptr || owner.OtherServerOf(prefix) != nullptr) continue;
    const std::string keys =
        prefix.empty() ? "the rest of its database" : "prefix " + topology::PrefixText(prefix);
    moved.push_back({keys + verb + " to namespace " + server->name + time, server});
  }
  return moved;
}

}  // namespace

Result<Done> RequireNoMove(const topology::Topology& topology) {
  if (!topology.key_move) return Done{};
  std::string text = "nothing is saved, because a backup during a move of keys could lack some";
  for (const topology::MovedKeys& keys : PendingKeysOf(topology))
    text += '\n' + MovedKeysText(topology, keys);
  return Fail(ErrorCode::kIo, text + "\nrun it again once `meridian topology status` is complete");
}

Result<Done> RequireNoMoveSince(const topology::Topology& began, const topology::Topology& now) {
  if (now.key_move) return RequireNoMove(now);
  const bool may_have_tried = (began.HasKeyRoutes() || now.HasKeyRoutes()) &&
                              now.epoch.value >= began.epoch.value + kEpochsOfShortestMove;
  if (now.committed_moves == began.committed_moves && !may_have_tried) return Done{};
  return Fail(ErrorCode::kIo, "nothing is saved, because a move of keys between epochs " +
                                  std::to_string(began.epoch.value) + " and " +
                                  std::to_string(now.epoch.value) +
                                  " could have left the backup without some; run it again");
}

// A backup without a topology is older than prefixes.
std::vector<MovedPrefix> PrefixesLostSince(const api::SavedRegion& saved,
                                           const topology::Topology& target,
                                           const api::NamespaceMatch& match) {
  const topology::Topology undivided;
  return PrefixesOnlyOf({saved.topology ? *saved.topology : undivided, match.saved.id},
                        {target, match.target.id}, " belongs", " now");
}

std::vector<MovedPrefix> PrefixesGainedSince(const api::SavedRegion& saved,
                                             const topology::Topology& target,
                                             const api::NamespaceMatch& match) {
  if (!saved.topology || !match.has_same_ids) return {};
  return PrefixesOnlyOf({target, match.target.id}, {*saved.topology, match.saved.id}, " belonged",
                        " in the backup");
}

// The rows of a snapshot cannot be sorted by key, and they replace all keys of the namespace.
Result<Done> RequireSameKeyRange(const api::SavedRegion& saved, const topology::Topology& target,
                                 const api::NamespaceMatch& match) {
  if (target.key_move) {
    return Fail(ErrorCode::kInvalidArgument,
                "--exact cannot run during a move of keys; wait for `meridian topology status`");
  }
  const topology::Topology undivided;
  const topology::Topology& then = saved.topology ? *saved.topology : undivided;
  if (!match.has_same_ids || target.committed_moves <= then.committed_moves) return Done{};
  // A database of the backup says itself which keys the namespace had.
  const auto database_in = [&](const topology::Topology& topology) {
    const auto numbers = topology::DatabaseNumbersOf(topology);
    const auto found = numbers.find(match.target.id);
    return found == numbers.end() ? std::nullopt : std::optional(found->second);
  };
  const bool has_joined =
      saved.topology ? database_in(then) != database_in(target) : !match.target.prefixes.empty();
  if (!has_joined) return Done{};
  return Fail(ErrorCode::kInvalidArgument,
              "--exact would delete the keys that were moved into namespace " + match.target.name +
                  " after the backup; take a later one");
}

std::string ObjectionToSnapshot(const api::SavedRegion& saved, const topology::Topology& target,
                                const api::NamespaceMatch& match) {
  const std::string& name = match.target.name;
  const topology::KeyRouting routing(target);
  const DatabaseRouting* const divided = routing.Of(match.target.id);
  if (divided != nullptr && divided->has_copies) {
    return "namespace " + name + " is not restored while keys of its database move; see " +
           "`meridian topology status`";
  }
  std::vector<MovedPrefix> moved = PrefixesLostSince(saved, target, match);
  if (moved.empty()) moved = PrefixesGainedSince(saved, target, match);
  if (moved.empty()) return {};
  return "namespace " + name + " is not restored, because " + moved.front().text +
         ". First apply the prefixes that --show-topology prints, or restore into an empty " +
         "database with `--namespace EMPTY --renamed " + name + "=EMPTY`";
}

}  // namespace meridian::cli
