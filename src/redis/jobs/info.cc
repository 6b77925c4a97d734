#include "redis/jobs/info.h"

#include <algorithm>
#include <utility>

#include "api/pages.h"
#include "redis/server_facts.h"

namespace meridian::redis {
namespace {

bool MayCountKeys(const Call& call, const std::string& space) {
  if (space.empty() || !call.around->check) return !space.empty();
  const std::optional<api::Grant>& grant = call.client->grant;
  return grant && api::ObjectionTo(*grant, api::CountKeys{{space}}).empty();
}

InfoLines KeyspaceLines(const std::vector<std::size_t>& numbers, const std::vector<Bytes>& counts) {
  InfoLines lines;
  for (std::size_t i = 0; i < std::min(numbers.size(), counts.size()); ++i) {
    const Result<api::KeyCount> count = Decode<api::KeyCount>(counts[i]);
    if (!count || count->keys == 0) continue;
    lines.emplace_back("db" + std::to_string(numbers[i]),
                       "keys=" + std::to_string(count->keys) +
                           ",expires=" + std::to_string(count->expiring) + ",avg_ttl=0");
  }
  return lines;
}

}  // namespace

// Databases that the client may not read are left out, like empty ones.
void ReplyWithInfo(Call& call) {
  if (!InfoCountsKeys(call.words)) return call.reply.Page(InfoPage(call, {}));
  api::CountKeys count{.is_approximate = true};
  std::vector<std::size_t> numbers;
  const std::vector<Database> databases = call.around->databases();
  for (std::size_t number = 0; number < databases.size(); ++number) {
    if (!MayCountKeys(call, databases[number].space)) continue;
    count.spaces.push_back(databases[number].space);
    numbers.push_back(number);
  }
  if (numbers.empty()) return call.reply.Page(InfoPage(call, {}));
  call.takes_failures = true;
  call.Ask({std::move(count)}, [numbers](Call& asked) {
    asked.reply.Page(InfoPage(asked, KeyspaceLines(numbers, asked.answers[0].values)));
  });
}

}  // namespace meridian::redis
