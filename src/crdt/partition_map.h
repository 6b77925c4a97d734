// An ordered map by partition, for lookups that every command makes.
//
// A walk down a tree of hundreds of large nodes misses the processor's cache at each level. So a
// direct-mapped table remembers where each partition was found.

#pragma once

#include <map>
#include <utility>
#include <vector>

#include "crdt/partition_key.h"

namespace meridian::crdt {

template <class Value>
class PartitionMap {
 public:
  using Map = std::map<PartitionKey, Value>;

  PartitionMap() = default;
  PartitionMap(const PartitionMap&) = delete;
  PartitionMap& operator=(const PartitionMap&) = delete;

  // Both return null if the partition has no value.
  Value* Find(PartitionKey key) { return const_cast<Value*>(std::as_const(*this).Find(key)); }
  const Value* Find(PartitionKey key) const {
    const typename Map::value_type*& recent =
        recent_[(key.partition.value + 257U * key.placement.value) % kRecentMax];
    if (recent == nullptr || recent->first != key) {
      const auto found = map_.find(key);
      if (found == map_.end()) return nullptr;
      recent = &*found;
    }
    return &recent->second;
  }
  template <class... Arguments>
  Value& FindOrAdd(PartitionKey key, Arguments&&... arguments) {
    if (Value* const found = Find(key)) return *found;
    return map_.try_emplace(key, std::forward<Arguments>(arguments)...).first->second;
  }
  // The test takes a pair of a key and its value.
  template <class Test>
  void EraseIf(const Test& test) {
    if (std::erase_if(map_, test) != 0) recent_.assign(kRecentMax, nullptr);
  }

  bool empty() const { return map_.empty(); }
  auto begin() { return map_.begin(); }
  auto end() { return map_.end(); }
  auto begin() const { return map_.begin(); }
  auto end() const { return map_.end(); }

 private:
  static constexpr std::size_t kRecentMax = 1024;

  Map map_;
  mutable std::vector<const typename Map::value_type*> recent_{kRecentMax, nullptr};
};

}  // namespace meridian::crdt
