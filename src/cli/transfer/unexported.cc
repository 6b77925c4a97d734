#include "cli/transfer/unexported.h"

#include <algorithm>

#include "api/pages.h"
#include "base/glob.h"
#include "cli/connect.h"
#include "client/blocking_client.h"

namespace meridian::cli {
namespace {

constexpr Duration kListingPatience = std::chrono::seconds(20);

Result<bool> HasMatchingKey(const topology::Topology& topology, RegionId region,
                            const std::string& space, const Bytes& pattern) {
  const auto client = client::BlockingClient::Open(topology, ClientSettingsFor(region));
  if (!client) return client.failure();
  const auto matches = [&](const api::ListedKey& listed) { return Matches(pattern, listed.key); };
  api::ListKeys list{space};
  do {
    const api::ClientAnswer answer = (*client)->Do(list, kListingPatience);
    if (answer.status != api::Status::kOk || answer.values.empty())
      return Fail(ErrorCode::kIo, answer.message);
    Result<api::KeyPage> page = Decode<api::KeyPage>(answer.values[0]);
    if (!page) return page.failure();
    if (std::ranges::any_of(page->keys, matches)) return true;
    list.after = std::move(page->next);
  } while (!list.after.empty());
  return false;
}

}  // namespace

std::vector<std::string> UnexportedNamespaces(const topology::Topology& topology,
                                              const topology::Region& region,
                                              const std::set<std::string>& covered,
                                              const Bytes& pattern) {
  std::vector<std::string> lines;
  for (const topology::Namespace& space : topology.namespaces) {
    if (covered.contains(space.name)) continue;
    std::string why = "is not held in " + region.name;
    if (topology.FindPlacement(space.placement)->IsServedIn(region.id)) {
      const Result<bool> has_keys = HasMatchingKey(topology, region.id, space.name, pattern);
      if (has_keys && !*has_keys) continue;
      why = has_keys ? "has keys but is no Redis database"
                     : "is no Redis database and may have keys (" + has_keys.error().message + ')';
    }
    lines.push_back("namespace " + space.name + ' ' + why + ", so it is not exported; --without " +
                    space.name + " accepts that");
  }
  return lines;
}

}  // namespace meridian::cli
