#include "types/home/database.h"

#include <algorithm>
#include <utility>

namespace meridian::types {
namespace {

using AbandonedPage = std::pair<std::uint64_t, std::uint8_t>;

}  // namespace

bool HomeUnitState::AdmitChange() {
  if (!may_write) rows.Refuse(SlotRefusal::Cause::kForbidden, "this request is read-only");
  return !rows.IsSpoiled();
}

void HomeUnitState::AdmitSizes(std::size_t key_bytes, std::size_t value_bytes) {
  if (is_owed) return;
  const CommandLimits& limits = terms.limits;
  if (key_bytes > limits.key_bytes) {
    rows.Refuse(SlotRefusal::Cause::kInvalid, KeyTooLarge(key_bytes, limits.key_bytes));
  } else if (value_bytes > limits.value_bytes) {
    rows.Refuse(SlotRefusal::Cause::kInvalid, ValueTooLarge(value_bytes, limits.value_bytes));
  }
}

HomeKey& HomeDatabase::Open(ByteView name) {
  if (name.size() > kLargestKeyBytes) {
    unit_.rows.Refuse(SlotRefusal::Cause::kInvalid, KeyTooLarge(name.size(), kLargestKeyBytes));
    name = {};
  }
  if (info_.routing != nullptr && unit_.checks_routes) {
    if (std::string why = info_.routing->WhyNotIn(info_.space, name); !why.empty())
      unit_.rows.Refuse(SlotRefusal::Cause::kInvalid, std::move(why));
  }
  Afford(1);
  const auto at = keys_.find(name);
  return at != keys_.end() ? at->second : keys_.try_emplace(Bytes(name), *this, name).first->second;
}

const HomeControl& HomeDatabase::control() {
  unit_.rows.NoteDependsOnAll();
  return LoadControl();
}

const HomeControl& HomeDatabase::LoadControl() {
  if (control_) return *control_;
  control_.emplace();
  const StoredValue& stored = unit_.rows.Read(info_.space, unit_.terms.layout.ControlRow());
  if (!stored.value) return *control_;
  const Result<HomeControl> decoded = DecodeVersioned<HomeControl>(kControlVersion, *stored.value);
  decoded ? void(control_ = *decoded) : ReportDamage();
  return *control_;
}

HomeControl& HomeDatabase::ChangeControl() {
  if (control().birth == 0) control_.value().birth = now_ms();
  is_control_changed_ = true;
  return control_.value();
}

const HomeControl& HomeDatabase::Count() {
  SaveKeys();
  return control();
}

RowListing HomeDatabase::ListKeys(PositionRange range, std::size_t rows_max) {
  SaveKeys();
  RowListing listing = unit_.rows.List(info_.space, range, rows_max);
  for (Bytes& row : listing.rows) row = Bytes(HomeLayout::NameIn(row));
  return listing;
}

void HomeDatabase::Flush() {
  if (info_.routing != nullptr && info_.routing->is_held)
    unit_.rows.Refuse(SlotRefusal::Cause::kInvalid, std::string(kHeldForMove));
  if (!unit_.AdmitChange()) return;
  SaveKeys();
  keys_.clear();
  if (std::ranges::count(unit_.flushed, info_.name) == 0) unit_.flushed.emplace_back(info_.name);
  if (control().keys == 0) return;
  unit_.has_changed = true;
  if (unit_.terms.on_change) unit_.terms.on_change(info_.space, std::nullopt);
  HomeControl& changed = ChangeControl();
  ++changed.generation;
  unit_.rows.NoteAffectsAll();
  changed.flushed_keys += std::exchange(changed.keys, 0);
  changed.timed_keys = 0;
  NoteLitter();
}

Tree& HomeDatabase::garbage() {
  if (garbage_) return *garbage_;
  Tree& tree = garbage_.emplace(*this);
  const StoredValue& stored = unit_.rows.Read(info_.space, unit_.terms.layout.GarbageRow());
  if (!stored.value) return tree;
  Result<TreeNode> root = DecodeVersioned<TreeNode>(kControlVersion, *stored.value);
  root ? void(tree.root() = std::move(*root)) : ReportDamage();
  return tree;
}

bool HomeDatabase::CollectGarbage(std::size_t pages_max) {
  std::vector<AbandonedPage> pages;
  for (const TreeEntry* const entry : garbage().Slice(0, pages_max)) {
    const Result<AbandonedPage> page = Decode<AbandonedPage>(entry->value);
    if (!page) return true;  // The run is spoiled.
    pages.push_back(*page);
    if (page->second != 0) break;  // Its children are enough for one step.
  }
  std::size_t erased = 0;
  for (; erased < pages.size() && (erased == 0 || !unit_.rows.IsFull()); ++erased)
    Tree::Shred(*this, pages[erased].first, pages[erased].second);
  garbage().Erase(0, erased);
  is_garbage_changed_ |= erased != 0;
  return !garbage().empty();
}

void HomeDatabase::SaveKeys() {
  Afford(keys_.size());
  for (auto& [name, key] : keys_) key.Save();
}

void HomeDatabase::Save() {
  SaveKeys();
  const HomeLayout& layout = unit_.terms.layout;
  if (std::exchange(is_garbage_changed_, false)) {
    garbage().Save();
    unit_.rows.Write(info_.space, layout.GarbageRow(),
                     EncodeVersioned(kControlVersion, garbage().root()));
  }
  if (std::exchange(is_control_changed_, false)) {
    unit_.rows.Write(info_.space, layout.ControlRow(), EncodeVersioned(kControlVersion, control()));
  }
}

const Bytes* HomeDatabase::ReadPage(std::uint64_t page) {
  const StoredValue& stored = unit_.rows.Read(info_.space, unit_.terms.layout.PageRow(page));
  if (!stored.value) ReportDamage();
  return stored.value ? &*stored.value : nullptr;
}

void HomeDatabase::WritePage(std::uint64_t page, Bytes bytes) {
  unit_.rows.Write(info_.space, unit_.terms.layout.PageRow(page), std::move(bytes));
}

void HomeDatabase::ErasePage(std::uint64_t page) {
  unit_.rows.Write(info_.space, unit_.terms.layout.PageRow(page), std::nullopt);
}

void HomeDatabase::AbandonPage(std::uint64_t page, std::uint8_t height) {
  garbage().Insert(garbage().size(), {{}, Encode(AbandonedPage(page, height))});
  is_garbage_changed_ = true;
  NoteLitter();
}

void HomeDatabase::NoteLitter() {
  std::vector<NamespaceId>& littered = unit_.effects.littered;
  if (std::ranges::count(littered, info_.space) == 0) littered.push_back(info_.space);
}

// No client is told this of a row that only has to be fetched from the disk.
void HomeDatabase::ReportDamage() {
  unit_.rows.Refuse(SlotRefusal::Cause::kUnavailable,
                    "a row of this key is missing or damaged; run `meridian audit`");
}

}  // namespace meridian::types
