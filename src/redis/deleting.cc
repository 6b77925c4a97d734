#include "redis/deleting.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "redis/lookups.h"

namespace meridian::redis {
namespace {

void AddDeletes(const Call& call, const Bytes& key, const KeyState& state,
                std::vector<api::Command>& deletes, std::vector<api::Clear>& clears) {
  if (call.KnowsSizes()) {
    if (call.transaction->Holds(key, api::Kind::kRegister))
      deletes.emplace_back(call.About<api::Delete>(key));
    std::ranges::move(ClearsOfHeld(call, key), std::back_inserter(clears));
    return;
  }
  if (state.Has(Shape::kString)) {
    deletes.emplace_back(call.About<api::Delete>(key));
    clears.push_back(ClearOf(call, key, api::Kind::kCounter, api::CounterElement()));
  }
  for (const api::Kind kind : state.kinds) {
    if (crdt::IsCollection(kind)) clears.push_back(ClearOf(call, key, kind));
  }
}

}  // namespace

std::vector<api::Clear> ClearsOfHeld(const Call& call, const Bytes& key) {
  std::vector<api::Clear> clears;
  if (call.transaction->Holds(key, api::Kind::kCounter)) {
    clears.push_back(ClearOf(call, key, api::Kind::kCounter, api::CounterElement()));
  }
  for (const api::Kind kind : crdt::kCollections) {
    if (call.transaction->Holds(key, kind)) clears.push_back(ClearOf(call, key, kind));
  }
  return clears;
}

void DeleteAll(Call& call, std::vector<Bytes> keys, std::function<void(Call&, std::int64_t)> then) {
  std::ranges::sort(keys);
  keys.erase(std::ranges::unique(keys).begin(), keys.end());
  LookAt(call, keys,
         [keys, then = std::move(then)](Call& looked, const std::vector<KeyState>& states) {
           std::vector<api::Command> deletes;
           std::vector<api::Clear> clears;
           for (std::size_t i = 0; i < keys.size(); ++i) {
             AddDeletes(looked, keys[i], states[i], deletes, clears);
           }
           const std::int64_t count = std::ranges::count_if(states, &KeyState::Exists);
           ClearAll(
               looked, std::move(clears),
               [count, then](Call& done, const auto&) { then(done, count); }, std::move(deletes));
         });
}

}  // namespace meridian::redis
