#include "types/home/home_slot.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "base/hash.h"

namespace meridian::types {
namespace {

// One page of a scan looks at so many rows at most.
constexpr std::size_t kScannedRowsMax = 2000;
constexpr std::size_t kScannedRowsLeast = 16;

template <class Effect>
void AppendAll(std::vector<Effect>& from, std::vector<Effect>& to) {
  std::ranges::move(from, std::back_inserter(to));
}

}  // namespace

Random HomeSlot::Dice() {
  return Random(HashOf(std::to_string(++seeds_), rows_.work()) ^
                static_cast<std::uint64_t>(terms_.now.time_since_epoch().count()));
}

bool HomeSlot::MayReturn(std::size_t bytes) {
  if (bytes <= limits().reply_bytes()) return true;
  rows_.Refuse(SlotRefusal::Cause::kInvalid,
               limits().Exceeded("this reads more than " + MebibytesText(limits().reply_bytes()) +
                                 " at once"));
  return false;
}

HomeDatabase& HomeSlot::DatabaseOf(const HomeDatabaseInfo& info) {
  return databases_.try_emplace(info.space, unit_.value(), info).first->second;
}

HomeDatabase* HomeSlot::FindDatabase(std::uint64_t number) {
  const std::optional<HomeDatabaseInfo> info = source_.FindDatabase(number);
  if (!info) return nullptr;
  if (info->space != terms_.database.space && !unit_terms_.may_use_all) {
    rows_.Refuse(SlotRefusal::Cause::kForbidden,
                 "using another database needs a token that may write everywhere");
    return &database();
  }
  return &DatabaseOf(*info);
}

std::vector<HomeDatabase*> HomeSlot::FindAllDatabases() {
  std::vector<HomeDatabase*> all;
  for (const std::uint64_t number : source_.NumbersOfAllDatabases())
    all.push_back(FindDatabase(number));
  return all;
}

void HomeSlot::Select(std::uint64_t number) {
  if (HomeDatabase* const found = FindDatabase(number)) return Select(*found);
  rows_.Refuse(SlotRefusal::Cause::kInvalid,
               "DB index is out of range: it must be a database of the same home");
}

// A cursor is a position, so a number that is none begins anew or is past the end.
HomeKeyPage HomeSlot::ScanKeys(std::uint64_t cursor, std::uint64_t count) {
  // The asker may know of a commit that this node does not.
  const DatabaseRouting* const routing = database().info().routing;
  if (routing != nullptr && routing->is_held && !terms_.is_of_move)
    rows_.Refuse(SlotRefusal::Cause::kInvalid, std::string(kHeldForMove));
  if (database().Count().keys == 0) return {};
  const PositionRange all = terms_.layout.Keys();
  HomeKeyPage page{.cursor = std::max(cursor, all.from)};
  for (std::size_t rows = 0; page.cursor < all.to && page.keys.size() < count &&
                             rows < kScannedRowsMax && (rows == 0 || !rows_.IsFull());) {
    const auto at_once =
        std::clamp<std::size_t>(count - page.keys.size(), kScannedRowsLeast, kScannedRowsMax / 2);
    const RowListing listing = database().ListKeys({page.cursor, all.to}, at_once);
    for (const Bytes& name : listing.rows) {
      if (!terms_.is_of_move && !database().info().Serves(name)) continue;
      if (HomeKey& key = Open(name); key.Exists()) page.keys.push_back(&key);
    }
    page.cursor = listing.until;
    rows += at_once;
  }
  if (page.cursor >= all.to) page.cursor = 0;
  return page;
}

HomeKey* HomeSlot::DrawKey() {
  if (database().Count().keys == 0) return nullptr;
  const PositionRange all = terms_.layout.Keys();
  Random dice = Dice();
  std::uint64_t cursor = all.from + dice.Below(all.to - all.from);
  for (int ends = 0; ends < 2 && !IsSpoiled(); ends += cursor == 0 ? 1 : 0) {
    const HomeKeyPage page = ScanKeys(cursor, 1);
    if (!page.keys.empty()) return dice.Pick(page.keys);
    cursor = page.cursor;
  }
  return nullptr;
}

bool HomeSlot::SeesPartOfDatabase() {
  const HomeDatabaseInfo& info = database().info();
  return unit_.value().checks_routes && info.routing != nullptr &&
         !info.routing->IsWhole(info.space);
}

void HomeSlot::Block(Blocking blocking) {
  if (unit_terms_.may_block) blocking_ = std::move(blocking);
}

void HomeSlot::Begin(UnitTerms terms) {
  if (std::exchange(writes_before_unit_, rows_.writes()) != rows_.writes()) CloseDatabases();
  unit_terms_ = terms;
  rows_.SetIndispensable(terms.is_owed);
  unit_.emplace(HomeUnitState{rows_, terms_, terms.may_write, terms.is_owed,
                              terms.checks_routes && !terms_.is_of_move});
  blocking_.reset();
  owed_.clear();
}

std::optional<SlotRefusal> HomeSlot::Commit() {
  for (auto& [space, one] : databases_) {
    if (!rows_.IsSpoiled()) one.Save();
  }
  if (std::optional<SlotRefusal> refusal = rows_.TakeRefusal()) {
    Rollback();
    return refusal;
  }
  rows_.Commit();
  HomeEffects& own = unit_effects();
  AppendAll(own.ready, effects_.ready);
  AppendAll(own.deadlines, effects_.deadlines);
  AppendAll(own.littered, effects_.littered);
  AppendAll(own.notifications, effects_.notifications);
  effects_.expired_keys += own.expired_keys;
  if (writes_before_unit_ != rows_.writes()) CloseDatabases();
  selected_ = nullptr;
  for (auto& [space, one] : databases_) one.CloseKeys();
  return std::nullopt;
}

void HomeSlot::CloseDatabases() {
  selected_ = nullptr;
  databases_.clear();
}

void HomeSlot::Rollback() {
  CloseDatabases();
  rows_.Rollback();
}

}  // namespace meridian::types
