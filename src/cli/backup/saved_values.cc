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
    if (crdt::IsCollection(kind) && !crdt::HasValues(kind)) continue;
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

}  // namespace

bool IsOneInteger(const std::vector<Bytes>& values) {
  return values.size() == 1 && types::IntegerIn(values[0]);
}

std::vector<SavedValue> SavedValuesIn(const WholeKeys& rows, const topology::Namespace& space,
                                      const Bytes& key, std::uint64_t now_ms) {
  std::vector<SavedValue> all;
  types::CounterValue sum;
  types::Entry scored;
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
      saved.values.clear();
      if (const auto value = sum.Value()) saved.values = {std::to_string(*value)};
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
  if (space.policy != crdt::Policy::kLww) return all;  // Redis serves no other namespace.
  PairHalves(all);
  PairMaximaWithNoValue(all);
  return all;
}

}  // namespace meridian::cli
