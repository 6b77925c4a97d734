#include "redis/jobs/info.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <utility>

#include "api/pages.h"
#include "redis/activity.h"
#include "redis/jobs/home_steps.h"
#include "redis/routing.h"
#include "redis/server_facts.h"

namespace meridian::redis {
namespace {

// Clients send INFO when they connect, so it does not wait long for a home.
constexpr std::uint32_t kHomeCountTimeoutMs = 1000;

using KeyCounts = std::map<std::size_t, KeyTotals>;
using SpacesByPlace = std::map<std::size_t, std::string>;

bool MayCountKeys(const Call& call, const std::string& space) {
  if (space.empty() || !call.around->check) return !space.empty();
  const std::optional<api::Grant>& grant = call.client->grant;
  return grant && api::ObjectionTo(*grant, api::CountKeys{{space}}).empty();
}

// Each home's database has an answer of its own, and the last answer is for all others.
KeyCounts KeyCountsIn(const std::vector<api::ClientAnswer>& answers,
                      const std::vector<std::size_t>& of_homes,
                      const std::vector<std::size_t>& others) {
  KeyCounts counts;
  for (std::size_t i = 0; i < of_homes.size(); ++i) {
    const std::optional<api::HomeResult> result = ResultOfHomeTask(answers[i]);
    if (result) counts[of_homes[i]] = {result->numbers.front(), result->numbers.back()};
  }
  for (std::size_t i = 0; i < others.size() && i < answers.back().values.size(); ++i) {
    const Result<api::KeyCount> count = Decode<api::KeyCount>(answers.back().values[i]);
    if (count) counts[others[i]] = {count->keys, count->expiring};
  }
  return counts;
}

// Tools take a database that is left out for empty, so one that gave no count shows its last.
void FillGapsInCounts(KeyCounts& counts, const SpacesByPlace& spaces, Activity& activity) {
  for (const auto& [place, space] : spaces) {
    if (counts.contains(place)) {
      activity.KeepKeyTotals(space, counts.at(place));
    } else if (const std::optional<KeyTotals> last = activity.LastKeyTotals(space)) {
      counts[place] = *last;
    }
  }
}

// `numbers` has the database of each namespace that was counted.
InfoLines KeyspaceLines(const KeyCounts& of_spaces, const std::vector<std::size_t>& numbers) {
  KeyCounts counts;
  for (const auto& [place, count] : of_spaces) {
    counts[numbers[place]].keys += count.keys;
    counts[numbers[place]].expiring += count.expiring;
  }
  InfoLines lines;
  for (const auto& [number, count] : counts) {
    if (count.keys == 0) continue;
    lines.emplace_back("db" + std::to_string(number),
                       "keys=" + std::to_string(count.keys) +
                           ",expires=" + std::to_string(count.expiring) + ",avg_ttl=0");
  }
  return lines;
}

}  // namespace

// Databases that the client may not read are left out, like empty ones.
void ReplyWithInfo(Call& call) {
  if (!InfoCountsKeys(call.words)) return call.reply.Page(InfoPage(call, {}));
  std::vector<api::Command> questions;
  api::CountKeys count{.is_approximate = true};
  std::vector<std::size_t> of_homes;
  std::vector<std::size_t> others;
  SpacesByPlace spaces;
  std::vector<Database> parts;
  std::vector<std::size_t> numbers;
  const std::vector<Database> databases = call.around->databases();
  for (std::size_t number = 0; number < databases.size(); ++number) {
    std::ranges::move(UsablePartsOf(databases[number], *call.client), std::back_inserter(parts));
    numbers.resize(parts.size(), number);
  }
  for (std::size_t place = 0; place < parts.size(); ++place) {
    const Database& database = parts[place];
    if (!MayCountKeys(call, database.space)) continue;
    spaces[place] = database.space;
    (database.is_home ? of_homes : others).push_back(place);
    if (database.is_home) {
      api::Transact step = HomeTaskOf(database, {.task = api::HomeTask::kCount});
      step.options.timeout_ms = kHomeCountTimeoutMs;
      questions.emplace_back(std::move(step));
    } else {
      count.spaces.push_back(database.space);
    }
  }
  if (!others.empty()) questions.emplace_back(std::move(count));
  if (questions.empty()) return call.reply.Page(InfoPage(call, {}));
  call.takes_failures = true;
  call.Ask(std::move(questions), [of_homes, others, spaces, numbers](Call& asked) {
    KeyCounts counts = KeyCountsIn(asked.answers, of_homes, others);
    Activity* const activity = asked.around->activity;
    if (activity != nullptr) FillGapsInCounts(counts, spaces, *activity);
    asked.reply.Page(InfoPage(asked, KeyspaceLines(counts, numbers)));
  });
}

}  // namespace meridian::redis
