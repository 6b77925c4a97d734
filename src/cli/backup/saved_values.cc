#include "cli/backup/saved_values.h"

#include <map>
#include <set>
#include <string>
#include <utility>

#include "base/fail_stop.h"
#include "crdt/kind_traits.h"
#include "types/collection.h"
#include "types/string.h"

namespace meridian::cli {
namespace {

// A field's register and counter have the same element.
api::OnKey OtherHalfOf(const SavedValue& saved) {
  api::OnKey on = saved.on;
  if (!crdt::HasValues(crdt::KindOf(on.element))) {
    on.element = saved.is_counter ? Bytes() : crdt::CounterElement();
  }
  return on;
}

// A register's row sorts before its counter's cells.
void PairHalves(std::vector<SavedValue>& all) {
  std::map<std::pair<Bytes, Bytes>, std::size_t> registers;
  const std::size_t saved = all.size();
  for (std::size_t i = 0; i < saved; ++i) {
    const crdt::Kind kind = crdt::KindOf(all[i].on.element);
    if ((crdt::IsCollection(kind) && !crdt::HasValues(kind)) || all[i].is_sum) continue;
    if (!all[i].is_counter) registers[{all[i].on.key, all[i].on.element}] = i;
    if (!all[i].is_counter) continue;
    const auto half = registers.find({all[i].on.key, OtherHalfOf(all[i]).element});
    if (half == registers.end()) {
      all[i].other_half = all.size();
      all.push_back({OtherHalfOf(all[i]), false});
    } else if (IsOneInteger(all[half->second].values)) {
      all[i].other_half = half->second;
      all[half->second].other_half = i;
    }
  }
  for (const auto& [name, i] : registers) {
    if (all[i].other_half || !IsOneInteger(all[i].values)) continue;
    all[i].other_half = all.size();
    all.push_back({OtherHalfOf(all[i]), true});
  }
  for (const SavedValue& one : all) {
    const auto half =
        one.is_counter ? registers.find({one.on.key, OtherHalfOf(one).element}) : registers.end();
    if (half != registers.end()) all[half->second].on.options.keeps_halves_apart = true;
  }
  for (SavedValue& one : all) {
    one.on.options.keeps_halves_apart |= one.is_counter || one.other_half;
    if (one.other_half) all[*one.other_half].on.options.keeps_halves_apart = true;
  }
}

// Plain increments are integers and take no TTL of a field. Where a counter needs more, it becomes
// one value with its register, and a put of that replaces both.
void JoinHalves(std::vector<SavedValue>& all) {
  std::map<std::pair<Bytes, Bytes>, SavedValue*> registers;
  for (SavedValue& saved : all) {
    if (!saved.is_counter) {
      registers[{saved.on.key, saved.on.element}] = &saved;
      continue;
    }
    const auto half = registers.find({saved.on.key, OtherHalfOf(saved).element});
    SavedValue* const value = half == registers.end() ? nullptr : half->second;
    const std::optional<types::Item> item = types::Item::Of(
        value == nullptr ? std::nullopt : std::optional<ByteView>(value->values.front()),
        types::AmountIn(saved.values.front()));
    const bool is_field = saved.on.element != crdt::CounterElement();
    std::uint64_t ttl_ms = is_field ? saved.ttl_ms.front() : saved.whole_ttl_ms;
    const bool is_plain = IsOneInteger(saved.values) && (!is_field || ttl_ms == 0) &&
                          (value == nullptr || IsOneInteger(value->values) || !item->IsSum());
    if (is_plain) continue;
    const Bytes text(item->text());
    if (value != nullptr) {
      const std::uint64_t of_value_ms = value->ttl_ms.front();
      ttl_ms = of_value_ms == 0 || ttl_ms == 0 ? 0 : std::max(of_value_ms, ttl_ms);
      if (!item->IsSum()) ttl_ms = of_value_ms;
      value->values.clear();
    }
    saved = {OtherHalfOf(saved), false, {text}, {ttl_ms}, is_field ? saved.whole_ttl_ms : 0};
    saved.is_sum = true;
  }
  std::erase_if(all, [](const SavedValue& saved) { return saved.values.empty(); });
}

// A value that has been set since would hide the entries of a string that has no saved value.
void PairMaximaWithNoValue(std::vector<SavedValue>& all) {
  std::set<Bytes> keys_with_value;
  std::map<Bytes, std::size_t> absent_values;
  for (std::size_t i = 0, saved = all.size(); i < saved; ++i) {
    const api::OnKey whole{all[i].on.space, all[i].on.key};
    if (all[i].on.element.empty()) keys_with_value.insert(whole.key);
    if (!crdt::HasMaxima(crdt::KindOf(all[i].on.element)) || keys_with_value.contains(whole.key))
      continue;
    const auto [absent, is_new] = absent_values.try_emplace(whole.key, all.size());
    all[i].other_half = absent->second;
    if (is_new) all.push_back({whole, false});
  }
}

types::FieldTimers TimersOf(const WholeKeys& rows, const types::KeyView& view,
                            const crdt::RowKey& field) {
  const crdt::Kind kind = crdt::KindOf(field.element);
  const auto row = crdt::HasValues(kind) ? rows.find(StorageKey(field)) : rows.end();
  return row == rows.end() ? types::FieldTimers() : view.TimersOfField(kind, row->second);
}

// Returns the values and counters as they are stored, each by itself.
std::vector<SavedValue> HalvesIn(const WholeKeys& rows, const topology::Namespace& space,
                                 const Bytes& key, std::uint64_t now_ms) {
  std::vector<SavedValue> all;
  types::CounterValue sum;
  types::Entry scored;
  std::uint64_t field_ttl_ms = 0;
  types::KeyView view;
  std::optional<std::pair<Bytes, crdt::Kind>> viewed;
  std::map<std::pair<Bytes, crdt::Kind>, std::uint64_t> whole_ttls_ms;
  for (const auto& [storage_key, row] : rows) {
    const crdt::RowKey at = OrStop(crdt::ParseStorageKey(storage_key));
    const std::optional<crdt::Element> name = crdt::ParseElement(at.element);
    if (!name || at.space != space.id || (!key.empty() && at.key != key)) continue;
    if (const std::pair whole(at.key, name->kind); viewed != whole) {
      viewed = whole;
      view = {space.policy, now_ms};
      const auto life = rows.find(StorageKey(at.With(crdt::LifeElement(name->kind))));
      if (life != rows.end()) view.SetHeader(name->kind, life->second);
    }
    if (view.Add(at.element, row) && name->kind != crdt::Kind::kRegister) {
      whole_ttls_ms[*viewed] = view.TtlMsOf(name->kind);
    }
    const api::OnKey on{space.name, at.key, {}, Bytes(types::CounterOf(at.element, name->owner))};
    const bool is_scored = crdt::HasScores(name->kind);
    const bool goes_on = !all.empty() && (all.back().is_counter || is_scored) &&
                         all.back().on.key == on.key && all.back().on.element == on.element;
    if (!goes_on) {
      all.push_back({on, name->IsCell() && !is_scored});
      sum = {};
      scored = {};
      types::FieldTimers timers = TimersOf(rows, view, at.With(on.element));
      field_ttl_ms = timers.TtlMsAt(now_ms);
      sum.SetTimers(std::move(timers));
    }
    SavedValue& saved = all.back();
    if (is_scored) {
      scored.Add(view, *name, at.element, row);
      saved.values = scored.value.values;
      saved.ttl_ms = {0};
      continue;
    }
    if (name->IsCell()) {
      sum.Add(view, *name, row);
      saved.ttl_ms = {field_ttl_ms};
      saved.values.clear();
      if (const auto value = sum.Value()) saved.values = {types::TextOfAmount(*value)};
      continue;
    }
    saved.values = types::ReadRegister(view, at.element, row).values;
    for (const Bytes& value : saved.values) {
      saved.ttl_ms.push_back(types::TtlMsOfValue(view, at.element, row, value));
    }
  }
  std::erase_if(all, [](const SavedValue& saved) { return saved.values.empty(); });
  for (SavedValue& saved : all) {
    saved.whole_ttl_ms = whole_ttls_ms[{saved.on.key, crdt::KindOf(saved.on.element)}];
  }
  return all;
}

}  // namespace

bool IsOneInteger(const std::vector<Bytes>& values) {
  return values.size() == 1 && types::IntegerIn(values[0]);
}

std::vector<SavedValue> SavedValuesIn(const WholeKeys& rows, const topology::Namespace& space,
                                      const Bytes& key, std::uint64_t now_ms) {
  std::vector<SavedValue> all = HalvesIn(rows, space, key, now_ms);
  if (space.policy != crdt::Policy::kLww) return all;  // Redis serves no other namespace.
  JoinHalves(all);
  PairHalves(all);
  PairMaximaWithNoValue(all);
  return all;
}

}  // namespace meridian::cli
