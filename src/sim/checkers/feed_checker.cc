#include "sim/checkers/feed_checker.h"

#include <algorithm>
#include <utility>

#include "base/fail_stop.h"
#include "types/collection.h"
#include "types/string.h"
#include "types/tally.h"

namespace meridian::sim {
namespace {

constexpr const char* kKinds[] = {"the value of ", "the set ", "the map ", "the counter ",
                                  "the sorted set "};
constexpr const char* kFollowedSpace = "last";
constexpr std::uint64_t kTtlBeyondAnyRunMs = std::uint64_t{24} * 3600 * 1000;
constexpr int kPagesAtRestMax = 100;

// Returns an empty text for what is not there.
// A number plus increments is told in two parts or as its sum, depending on the format.
std::string TextOfEntry(const std::vector<Bytes>& values, std::optional<crdt::Amount> count) {
  const std::optional<types::Item> item = types::Item::Of(
      values.empty() ? std::nullopt : std::optional<ByteView>(values.front()), count);
  if (item && item->IsSum()) return '"' + item->computed + '"';
  std::string text;
  for (const Bytes& value : values) text += '"' + value + '"';
  return count ? text + " counts " + std::to_string(count->whole) : text;
}

std::string NameOfRow(const api::ChangedRow& row) {
  return kKinds[static_cast<std::size_t>(row.kind)] + row.key +
         (row.name.empty() ? "" : " at " + row.name);
}

}  // namespace

void FeedChecker::Start() {
  region_ = random_.Pick(cluster_.topology().regions).id;
  is_on_ = true;
  Follow();
}

void FeedChecker::Follow() {
  if (!is_on_) return;
  ReadPage();
  cluster_.queue().After(std::chrono::milliseconds(random_.Between(300, 2500)),
                         [this] { Follow(); });
}

bool FeedChecker::AreNumbersWhole() const {
  return std::ranges::all_of(
             cluster_.nodes(),
             [&](ProcessId node) {
               return node.region != region_ || !cluster_.at(node).up() ||
                      cluster_.ring_node(node).ring().Supports(Capability::kCommutingUpdates);
             }) &&
         cluster_.ring(region_).Supports(Capability::kCommutingUpdates);
}

void FeedChecker::ReadPage() {
  if (!AreNumbersWhole()) {
    has_halves_ = true;
  } else if (std::exchange(has_halves_, false)) {
    cursor_.clear();
    copy_.clear();
  }
  const ProcessId node =
      NodeProcess(region_, random_.Pick(cluster_.ring(region_).region().nodes).id);
  cluster_.Ask(node, api::ReadChanges{kFollowedSpace, cursor_},
               [this, number = ++page_](const api::ClientAnswer& answer) {
                 if (number != page_) return;
                 if (answer.status == api::Status::kGone) {
                   cursor_.clear();
                   copy_.clear();
                 }
                 if (answer.status != api::Status::kOk) return;
                 const auto page = OrStop(Decode<api::ChangePage>(answer.values.front()));
                 if (!Take(page, answer.values)) return;
                 cursor_ = page.next;
                 if (!page.has_more && page.rows.empty()) ++ends_reached_;
               });
}

bool FeedChecker::Take(const api::ChangePage& page, const std::vector<Bytes>& reads) {
  std::vector<api::ClientAnswer> answers;
  for (std::size_t i = 0; i < page.rows.size(); ++i) {
    answers.push_back(OrStop(api::DecodeAnswer(reads.at(i + 1))));
    if (answers.back().status > api::Status::kNotFound) return false;
  }
  for (std::size_t i = 0; i < page.rows.size(); ++i) TakeRow(page.rows[i], answers[i]);
  return true;
}

// It uses only what the lines of the HTTP feed show.
void FeedChecker::TakeRow(const api::ChangedRow& row, const api::ClientAnswer& read) {
  const bool is_page = row.is_whole || crdt::HasFields(row.kind);
  const api::ElementPage page =
      is_page ? OrStop(Decode<api::ElementPage>(read.values.front())) : api::ElementPage{};
  const bool shows_ttl = row.is_whole || !is_page;
  if (shows_ttl && read.expires_in_ms != 0 && read.expires_in_ms < kTtlBeyondAnyRunMs) {
    expiring_.emplace(row.key, row.kind);
  }
  if (row.is_whole) {
    if (!page.elements.empty() || !page.next.empty()) return;
    std::erase_if(copy_, [&](const auto& one) {
      return one.first.key == row.key && one.first.kind == row.kind;
    });
    return;
  }
  std::string text;
  if (row.kind == crdt::Kind::kMap) {
    if (!page.elements.empty()) text = TextOfEntry(page.elements[0].values, page.elements[0].count);
  } else if (row.kind == crdt::Kind::kSortedSet) {
    if (!page.elements.empty()) text = TextOfEntry(page.elements[0].values, std::nullopt);
  } else if (row.kind != crdt::Kind::kCounter) {
    text = TextOfEntry(read.values, std::nullopt);
  } else if (!read.values.empty()) {
    text = TextOfEntry({}, types::AmountIn(read.values.front()));
  }
  text.empty() ? void(copy_.erase(row)) : void(copy_[row] = text);
}

FeedChecker::Copy FeedChecker::ReadStore() const {
  const topology::Namespace& space = *cluster_.topology().FindNamespace(kFollowedSpace);
  std::map<Bytes, crdt::Row> rows;
  std::uint64_t now_ms = 0;
  for (const ProcessId node : cluster_.nodes()) {
    if (node.region != region_) continue;
    now_ms = EpochMilliseconds(cluster_.at(node).Now().wall);
    OrStop(cluster_.at(node).disk().Scan(Column::kData, {}, {}, [&](const Entry& entry) {
      rows.try_emplace(Bytes(entry.key), OrStop(crdt::DecodeRow(entry.value)));
      return true;
    }));
  }
  std::map<Bytes, types::KeyView> views;
  std::map<api::ChangedRow, types::Entry> entries;
  for (const auto& [storage_key, row] : rows) {
    const crdt::RowKey key = OrStop(crdt::ParseStorageKey(storage_key));
    if (key.space != space.id) continue;
    types::KeyView& view = views.try_emplace(key.key, space.policy, now_ms).first->second;
    view.Add(key.element, row);
    const std::optional<crdt::Element> name = crdt::ParseElement(key.element);
    if (!name || crdt::HasMaxima(name->kind)) continue;
    entries[{key.key, name->kind, name->name}].Add(view, *name, key.element, row);
  }
  Copy store;
  for (const auto& [row, entry] : entries) {
    if (entry.Exists()) store[row] = TextOfEntry(entry.value.values, entry.counter.Value());
  }
  if (!AreNumbersWhole()) return store;
  for (const auto& [row, entry] : entries) {
    if (row.kind != crdt::Kind::kCounter || !entry.Exists()) continue;
    const api::ChangedRow of_value{row.key, crdt::Kind::kRegister, {}};
    const auto set = entries.find(of_value);
    const bool is_set = set != entries.end() && set->second.Exists();
    const std::optional<types::Item> item = types::Item::Of(
        is_set ? std::optional<ByteView>(set->second.value.values.front()) : std::nullopt,
        entry.counter.Value());
    if (item->IsSum()) store[row] = store[of_value] = '"' + item->computed + '"';
  }
  return store;
}

void FeedChecker::Check(Violations& violations) {
  const std::uint64_t ends = ends_reached_;
  for (int pages = 0; ends_reached_ == ends; ++pages) {
    if (pages == kPagesAtRestMax) return violations.Add("unmirrored: the feed has no end at rest");
    ReadPage();
    cluster_.RunFor(std::chrono::milliseconds(pages < 4 ? 200 : 2000));
  }
  Copy store = ReadStore();
  for (const auto& [row, text] : copy_) store.try_emplace(row);
  for (const auto& [row, text] : store) {
    const auto copied = copy_.find(row);
    const std::string told = copied == copy_.end() ? "" : copied->second;
    const bool may_have_expired = !told.empty() && expiring_.contains({row.key, row.kind});
    if (told == text || may_have_expired) continue;
    std::string complaint = "unmirrored: " + NameOfRow(row) + " is [" + text + "] in region " +
                            std::to_string(region_.value) + ", and its feed told [";
    violations.Add(complaint.append(told).append("]"));
  }
}

}  // namespace meridian::sim
