#include "cli/transfer/region_deadlines.h"

#include <algorithm>
#include <deque>
#include <numeric>
#include <span>

#include "api/pages.h"
#include "cli/connect.h"
#include "io/loop/clocks.h"
#include "io/process/this_process.h"

namespace meridian::cli {
namespace {

// The time that so many calls take is the error of a deadline.
constexpr std::size_t kDeadlineCallsAtOnce = 64;
constexpr Duration kDeadlineCallPatience = std::chrono::seconds(20);
constexpr Duration kBetweenDeadlineCalls = std::chrono::milliseconds(200);

// It covers some entries of one key, which are in the order of their names.
struct EntryListing {
  TimedEntries* key;
  std::span<TimedEntries::Entry> entries;
  Bytes after{};
};

// A page of an ordered scan is one range of names. Any other page is read entry by entry.
std::vector<EntryListing> ListingsOf(std::vector<TimedEntries>& keys) {
  std::vector<EntryListing> listings;
  for (TimedEntries& key : keys) {
    if (std::ranges::is_sorted(key.entries, {}, &TimedEntries::Entry::name)) {
      listings.push_back({&key, key.entries});
      continue;
    }
    for (TimedEntries::Entry& entry : key.entries) listings.push_back({&key, {&entry, 1}});
  }
  return listings;
}

// Returns the cursor of the next page, or an empty text.
Bytes TakeListedDeadlines(const EntryListing& listing, const api::ClientAnswer& answer,
                          std::int64_t now_ms) {
  if (answer.status > api::Status::kNotFound) listing.key->refusal = answer.message;
  if (answer.status != api::Status::kOk || answer.values.empty()) return {};
  Result<api::ElementPage> page = Decode<api::ElementPage>(answer.values[0]);
  if (!page) return listing.key->refusal = page.error().message, Bytes();
  for (const api::ListedElement& listed : page->elements) {
    if (listed.expires_in_ms == 0) continue;
    const auto left_ms = static_cast<std::int64_t>(
        std::min(listed.expires_in_ms, static_cast<std::uint64_t>(INT64_MAX - now_ms)));
    for (TimedEntries::Entry& entry :
         std::ranges::equal_range(listing.entries, listed.name, {}, &TimedEntries::Entry::name)) {
      entry.deadline_ms = now_ms + left_ms;
    }
  }
  return std::move(page->next);
}

}  // namespace

Result<Done> RegionDeadlines::Call(std::size_t count, const Make& make, const Take& take) {
  if (!client_) {
    auto opened = client::BlockingClient::Open(topology_, ClientSettingsFor(region_));
    if (!opened) return opened.failure();
    client_ = std::move(*opened);
  }
  std::deque<std::size_t> due(count);
  std::iota(due.begin(), due.end(), std::size_t{0});
  for (Instant until = kNever; !due.empty();) {
    const auto now_ms = static_cast<std::int64_t>(EpochMilliseconds(io::Now().wall));
    std::vector<client::CallCommand> commands;
    commands.reserve(kDeadlineCallsAtOnce);
    for (std::size_t i = 0; i < std::min(due.size(), kDeadlineCallsAtOnce); ++i)
      commands.push_back(make(due[i], now_ms));
    std::optional<std::string> outage;
    for (api::ClientAnswer& answer : client_->DoAll(commands)) {
      const std::size_t index = due.front();
      due.pop_front();
      if (client::IsWorthRetrying(answer.status)) {
        outage = std::move(answer.message);
        due.push_back(index);
      } else {
        take(index, answer, now_ms);
      }
    }
    const Instant now = io::Now().monotonic;
    if (outage && now > until) return Fail(ErrorCode::kIo, *outage);
    until = outage ? std::min<Instant>(until, now + kDeadlineCallPatience) : kNever;
    if (outage) io::SleepFor(kBetweenDeadlineCalls);
  }
  return Done{};
}

Result<Done> RegionDeadlines::Read(std::uint32_t database, std::vector<TimedEntries>& keys) {
  std::vector<EntryListing> listings = ListingsOf(keys);
  const auto make = [&](std::size_t i, std::int64_t) -> client::CallCommand {
    const EntryListing& listing = listings[i];
    return api::List{{std::string(space_of_(database, listing.key->key).name), listing.key->key},
                     listing.key->type == "hash" ? api::Kind::kMap : api::Kind::kSet,
                     listing.entries.front().name,
                     listing.entries.back().name + '\0',
                     listing.after};
  };
  const auto take = [&](std::size_t i, api::ClientAnswer& answer, std::int64_t now_ms) {
    listings[i].after = TakeListedDeadlines(listings[i], answer, now_ms);
  };
  while (!listings.empty()) {
    if (const Result<Done> read = Call(listings.size(), make, take); !read) return read.failure();
    std::erase_if(listings, [](const EntryListing& listing) { return listing.after.empty(); });
  }
  return Done{};
}

// A conditional write is ordered after the HSET that has just written the field.
Result<Done> RegionDeadlines::Write(std::uint32_t database, std::vector<TimedEntries>& keys) {
  std::vector<std::pair<TimedEntries*, const TimedEntries::Entry*>> fields;
  for (TimedEntries& key : keys) {
    if (key.type != "hash") {
      key.refusal = "only those of fields are imported";
      continue;
    }
    for (const TimedEntries::Entry& field : key.entries) fields.emplace_back(&key, &field);
  }
  const auto make = [&](std::size_t i, std::int64_t now_ms) -> client::CallCommand {
    const auto& [key, field] = fields[i];
    const std::int64_t left_ms = std::max<std::int64_t>(*field->deadline_ms - now_ms, 1);
    return api::WriteIf{{std::string(space_of_(database, key->key).name),
                         key->key,
                         {},
                         api::FieldElement(field->name)},
                        api::Condition::kPresent,
                        {},
                        field->value,
                        static_cast<std::uint64_t>(left_ms)};
  };
  const auto take = [&](std::size_t i, api::ClientAnswer& answer, std::int64_t) {
    const bool is_gone = answer.status == api::Status::kPreconditionFailed;
    if (answer.status != api::Status::kOk && !is_gone) fields[i].first->refusal = answer.message;
  };
  return Call(fields.size(), make, take);
}

}  // namespace meridian::cli
