#include "cli/admin/key_move_survey.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <memory>
#include <span>
#include <utility>

#include "base/hash.h"
#include "cli/admin/reachability.h"
#include "cli/database_namespaces.h"
#include "cli/progress.h"
#include "cli/redis_ports.h"
#include "cli/text.h"
#include "io/loop/clocks.h"
#include "topology/key_moves.h"
#include "topology/key_routing.h"

namespace meridian::cli {
namespace {

constexpr std::size_t kKeysMeasuredMax = 1000;
constexpr std::size_t kImmovableKeysNamed = 5;
constexpr std::uint64_t kKeysBeforeProgress = 50'000;

struct ImmovableKeys {
  std::uint64_t count = 0;
  std::string names{};
};

// What is known of the keys of one route.
struct MovingKeys {
  topology::MovedKeys route;
  std::uint64_t count = 0;
  std::map<std::uint64_t, Bytes> sample{};  // These are the keys with the lowest hashes.
  std::uint64_t bytes = 0;
  std::map<std::string, ImmovableKeys> immovable{};  // These are keyed by type.
};

// Returns a pattern for SCAN that matches all of the routes, which ascend.
Bytes PatternForRoutes(std::span<const MovingKeys> all) {
  const std::string& first = all.front().route.prefix;
  const auto end = std::ranges::mismatch(first, all.back().route.prefix).in1;
  Bytes pattern;
  for (const char letter : std::string(first.begin(), end)) {
    if (ByteView("*?[\\").find(letter) != ByteView::npos) pattern += '\\';
    pattern += letter;
  }
  return pattern + '*';
}

// A home is read fastest in its own region.
Result<std::unique_ptr<io::redis::RedisLink>> LinkForDatabase(const topology::Topology& topology,
                                                              std::uint16_t database) {
  const Namespaces spaces = NamespacesByDatabase(topology)[database];
  std::vector<topology::Region> regions = topology.regions;
  std::ranges::stable_partition(regions, [&](const topology::Region& region) {
    return std::ranges::any_of(spaces, [&](const topology::Namespace* space) {
      return topology.FindPlacement(space->placement)->home == region.id;
    });
  });
  Failure failure = Fail(ErrorCode::kIo, "no region serves all of it on a Redis port");
  for (const topology::Region& region : regions) {
    if (!topology::Topology::Serves(region) || UnservedIn(topology, spaces, region.id) != nullptr)
      continue;
    for (const io::redis::RedisUrl& url : RedisUrlsOf(region)) {
      auto link = io::redis::RedisLink::Open(url, RedisTlsOfSystem());
      if (link) return link;
      failure = link.failure();
    }
  }
  return failure;
}

// Reads the moving keys of one database.
class MovingKeysReader {
 public:
  // Requires all routes of the database that change.
  MovingKeysReader(const topology::Topology& next, std::span<MovingKeys> all)
      : next_(next), all_(all), routing_(next) {}

  Result<Done> Read(const topology::Topology& present) {
    const std::string database = std::to_string(all_.front().route.database);
    auto link = LinkForDatabase(present, all_.front().route.database);
    if (!link) return link.failure();
    link_ = std::move(*link);
    if (const auto selected = Ask({{"SELECT", database}}); !selected) return selected.failure();
    Progress progress("list database " + database, kUnknownTotal);
    std::uint64_t listed = 0;
    Bytes cursor = "0";
    do {
      const auto page = Ask({{"SCAN", cursor, "MATCH", PatternForRoutes(all_), "COUNT", "2000"}});
      if (!page) return page.failure();
      const Replies& parts = page->front().list;
      if (parts.size() != 2) return Fail(ErrorCode::kIo, "the reply to SCAN is no page");
      if (const auto taken = TakeKeys(parts[1].list); !taken) return taken.failure();
      listed += parts[1].list.size();
      if (listed > kKeysBeforeProgress) progress.Update(io::Now().monotonic, listed);
      cursor = parts[0].text;
    } while (cursor != "0");
    if (listed > kKeysBeforeProgress) progress.Finish(io::Now().monotonic, listed);
    for (MovingKeys& keys : all_) {
      if (const auto measured = Measure(keys); !measured) return measured.failure();
    }
    return Done{};
  }

 private:
  using Commands = std::vector<io::redis::CommandWords>;
  using Replies = std::vector<io::redis::ParsedReply>;

  Result<Replies> Ask(const Commands& commands) {
    Result<Replies> replies = commands.empty() ? Replies() : link_->Ask(commands);
    if (!replies) return replies;
    const auto refused = std::ranges::find_if(*replies, &io::redis::ParsedReply::IsError);
    return refused == replies->end() ? std::move(replies) : Fail(ErrorCode::kIo, refused->text);
  }

  bool IsInHome(NamespaceId space) const {
    return next_.HomeOf(*next_.FindNamespace(space)) != nullptr;
  }

  // Returns null for a key that stays. Of the routes that it begins with, the last is the longest.
  MovingKeys* RouteOf(const Bytes& key) const {
    if (!routing_.Of(all_.front().route.from)->IsMoving(key)) return nullptr;
    auto route = std::ranges::upper_bound(
        all_, key, {}, [](const MovingKeys& keys) -> const Bytes& { return keys.route.prefix; });
    do {
      --route;
    } while (!key.starts_with(route->route.prefix));
    return &*route;
  }

  // Only a home has lists and streams.
  Result<Done> TakeKeys(const Replies& page) {
    Commands questions;
    for (const io::redis::ParsedReply& key : page) {
      MovingKeys* const keys = RouteOf(key.text);
      if (keys == nullptr) continue;
      ++keys->count;
      keys->sample.emplace(HashOf(key.text), key.text);
      if (keys->sample.size() > kKeysMeasuredMax) keys->sample.erase(std::prev(keys->sample.end()));
      if (IsInHome(keys->route.from) && !IsInHome(keys->route.to))
        questions.push_back({"TYPE", key.text});
    }
    const Result<Replies> types = Ask(questions);
    if (!types) return types.failure();
    for (std::size_t i = 0; i < questions.size(); ++i) {
      const Bytes& type = (*types)[i].text;
      if (type != "stream" && type != "list") continue;
      ImmovableKeys& found = RouteOf(questions[i][1])->immovable[type];
      if (++found.count <= kImmovableKeysNamed)
        found.names += (found.count == 1 ? "" : ", ") + QuotedKey(questions[i][1]);
    }
    return Done{};
  }

  Result<Done> Measure(MovingKeys& keys) {
    if (keys.sample.empty()) return Done{};
    Commands questions;
    for (const auto& [hash, key] : keys.sample) questions.push_back({"MEMORY", "USAGE", key});
    const Result<Replies> sizes = Ask(questions);
    if (!sizes) return sizes.failure();
    double sum = 0;
    for (const io::redis::ParsedReply& size : *sizes) sum += static_cast<double>(size.number);
    keys.bytes = static_cast<std::uint64_t>(sum * static_cast<double>(keys.count) /
                                            static_cast<double>(sizes->size()));
    return Done{};
  }

  const topology::Topology& next_;
  const std::span<MovingKeys> all_;
  const topology::KeyRouting routing_;
  std::unique_ptr<io::redis::RedisLink> link_;
};

std::string FiguresOfMovingKeys(const MovingKeys& keys) {
  if (keys.count == 0) return "no keys";
  std::string text = FormatCount(keys.count) + (keys.count == 1 ? " key" : " keys") + ", about " +
                     FormatBytes(keys.bytes);
  if (keys.sample.size() == keys.count) return text;
  return text + " (estimated from " + FormatCount(keys.sample.size()) + " of them)";
}

void AddMovingKeys(const topology::Topology& next, const MovingKeys& keys,
                   topology::TopologyPlan& plan) {
  const std::string route = MovedKeysText(next, keys.route);
  std::ranges::replace(plan.changes, route, route + ": " + FiguresOfMovingKeys(keys));
  for (const auto& [type, found] : keys.immovable) {
    std::string text = route + ", but has " + FormatCount(found.count) + ' ';
    text += type + (found.count == 1 ? "" : "s");
    text += ", which only a home can hold: ";
    text += found.names + (found.count > kImmovableKeysNamed ? " and others" : "");
    plan.refusals.push_back(std::move(text));
  }
}

}  // namespace

nlohmann::json SurveyKeyMove(const topology::Topology& present, const topology::Topology& next,
                             topology::TopologyPlan& plan) {
  nlohmann::json figures = nlohmann::json::array();
  if (present.key_move || !plan.refusals.empty()) return figures;
  std::map<std::uint16_t, std::vector<MovingKeys>> databases;
  for (const topology::MovedKeys& route : PendingKeysOf(next))
    databases[route.database].push_back({route});
  if (!databases.empty())
    std::ranges::move(NodesThatStopAMove(next), std::back_inserter(plan.risks));
  for (auto& [number, all] : databases) {
    const Result<Done> read = MovingKeysReader(next, all).Read(present);
    if (!read) {
      plan.risks.push_back("the keys of database " + std::to_string(number) +
                           " cannot be read, so a list or stream may stop the move: " +
                           Escaped(read.error().message));
    }
    const auto if_read = [&](std::uint64_t figure) {
      return read ? nlohmann::json(figure) : nlohmann::json();
    };
    for (const MovingKeys& keys : all) {
      if (read) AddMovingKeys(next, keys, plan);
      figures.push_back({{"database", number},
                         {"prefix", keys.route.prefix},
                         {"from", next.FindNamespace(keys.route.from)->name},
                         {"to", next.FindNamespace(keys.route.to)->name},
                         {"keys", if_read(keys.count)},
                         {"keys_measured", if_read(keys.sample.size())},
                         {"bytes", if_read(keys.bytes)}});
    }
  }
  return figures;
}

}  // namespace meridian::cli
