// Holds the records of operations that are under way, by their ids.
//
//     Request& request = table.Add(7, command);     it is made in place, and never moves
//     table.Erase(7);                               its memory serves the next one
//
// Nothing lists the records, so the order of the hash table cannot leak into a decision.

#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <unordered_map>
#include <utility>
#include <vector>

#include "base/check.h"

namespace meridian {

template <class Record>
class IdTable {
  using Map = std::unordered_map<std::uint64_t, std::optional<Record>>;

 public:
  // This owns a record that has left the table, and is still in its place.
  using Node = typename Map::node_type;
  static Record& RecordOf(Node& node) { return node.mapped().value(); }

  // Requires an id that is not in use.
  template <class... Arguments>
  Record& Add(std::uint64_t id, Arguments&&... arguments) {
    const std::size_t before = records_.size();
    std::optional<Record>& place = spare_.empty() ? records_[id] : Insert(id, TakeSpare());
    MERIDIAN_CHECK(records_.size() > before);
    return place.emplace(std::forward<Arguments>(arguments)...);
  }

  // Returns null if there is no such record.
  Record* Find(std::uint64_t id) {
    const auto at = records_.find(id);
    return at == records_.end() ? nullptr : &at->second.value();
  }
  Record& At(std::uint64_t id) {
    Record* const record = Find(id);
    MERIDIAN_CHECK(record != nullptr);
    return *record;
  }

  // These three require a record with the first id.
  void Erase(std::uint64_t id) { Recycle(Extract(id)); }
  Node Extract(std::uint64_t id) {
    Node node = records_.extract(id);
    MERIDIAN_CHECK(!node.empty());
    return node;
  }
  void Rename(std::uint64_t id, std::uint64_t unused) {
    MERIDIAN_CHECK(!records_.contains(unused));
    Insert(unused, Extract(id));
  }

  void Recycle(Node node) {
    node.mapped().reset();
    if (spare_.size() < kSpareMax) spare_.push_back(std::move(node));
  }

  template <class Test>
  bool AnyOf(const Test& test) const {
    return std::ranges::any_of(records_, [&](const auto& one) { return test(one.second.value()); });
  }
  std::size_t size() const { return records_.size(); }

 private:
  static constexpr std::size_t kSpareMax = 2048;

  Node TakeSpare() {
    Node node = std::move(spare_.back());
    spare_.pop_back();
    return node;
  }
  std::optional<Record>& Insert(std::uint64_t id, Node node) {
    node.key() = id;
    return records_.insert(std::move(node)).position->second;
  }

  Map records_;
  std::vector<Node> spare_;
};

}  // namespace meridian
