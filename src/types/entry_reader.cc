#include "types/entry_reader.h"

#include <algorithm>
#include <utility>

#include "types/register.h"

namespace meridian::types {
namespace {

const crdt::Version* FirstShown(const crdt::Type& type, const crdt::Row& row,
                                std::uint64_t now_ms) {
  const auto shown = std::ranges::find_if(
      row.versions, [&](const auto& version) { return crdt::Shows(type, row, version, now_ms); });
  return shown == row.versions.end() ? nullptr : &*shown;
}

}  // namespace

std::optional<ByteView> ShownValueIn(crdt::Policy policy, const crdt::Row& row,
                                     std::uint64_t now_ms) {
  const crdt::Version* const shown = FirstShown(crdt::TypeOf(policy), row, now_ms);
  return shown == nullptr ? std::nullopt : std::optional<ByteView>(*shown->value);
}

void EntryReader::AddRegister(const KeyView& view, ByteView element, const crdt::Row& row) {
  const Kind kind = crdt::KindOf(element);
  const crdt::Type type = view.TypeOf(element);
  const bool hides_any = view.HidesAny(kind, row);
  const crdt::Row filtered = hides_any ? view.WithoutHidden(kind, row) : crdt::Row{};
  const crdt::Row& visible = hides_any ? filtered : row;
  const crdt::Version* const shown = FirstShown(type, visible, view.now_ms());
  if (FieldTimers timers = view.TimersOfField(kind, row); !timers.empty()) {
    ttl_ms_ = timers.TtlMsAt(view.now_ms());
    counter_.SetTimers(std::move(timers));
  }
  if (shown == nullptr) return;
  value_ = hides_any ? *std::ranges::find(row.versions, *shown)->value : *shown->value;
  if (crdt::HasMaxima(kind) && visible.versions.size() > 1)
    merged_ = MaximaOf(visible, view.now_ms());
  ttl_ms_ = crdt::ExpiresInMs(type, visible, view.now_ms());
}

void EntryReader::Add(const KeyView& view, ByteView element, const crdt::Row& row) {
  const std::optional<crdt::Element> name = crdt::ParseElement(element);
  if (!name) return;  // Nobody here writes such a row.
  if (crdt::HasScores(name->kind)) return score_.Add(view, *name, element, row);
  name->IsCell() ? counter_.Add(view, *name, row) : AddRegister(view, element, row);
}

std::optional<Item> EntryReader::Take() {
  std::optional<Item> item = ItemRead();
  *this = {};
  return item;
}

std::optional<Item> EntryReader::ItemRead() {
  if (const std::optional<double> score = score_.Value()) return Item::OfScore(*score);
  if (!merged_.empty()) return Item{.computed = std::move(merged_)};
  return Item::Of(value_, counter_.Value(), ttl_ms_);
}

}  // namespace meridian::types
