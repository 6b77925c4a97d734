// Holds the records of operations that are under way, by their ids.
//
//     Request& request = table.Add(7, command);     it is made in place, and never moves
//     table.Erase(7);                               its memory serves the next one
//
// The ids come from a counter, so their lowest bits choose their buckets without a hash.
// Nothing lists the records, so the order of the hash table cannot leak into a decision.

#pragma once

#include <algorithm>
#include <cstdint>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "base/check.h"

namespace meridian {

template <class Record>
class IdTable {
  struct Entry;

 public:
  // This owns a record that has left the table, and is still in its place.
  using Node = std::unique_ptr<Entry>;
  static Record& RecordOf(Node& node) { return node->record.value(); }

  // Requires an id that is not in use.
  template <class... Arguments>
  Record& Add(std::uint64_t id, Arguments&&... arguments) {
    return Insert(id, TakeSpare()).record.emplace(std::forward<Arguments>(arguments)...);
  }

  // Returns null if there is no such record.
  Record* Find(std::uint64_t id) {
    Node& node = LinkTo(id);
    return node ? &RecordOf(node) : nullptr;
  }
  Record& At(std::uint64_t id) {
    Record* const record = Find(id);
    MERIDIAN_CHECK(record != nullptr);
    return *record;
  }

  // These three require a record with the first id.
  void Erase(std::uint64_t id) { Recycle(Extract(id)); }
  Node Extract(std::uint64_t id) {
    Node& link = LinkTo(id);
    MERIDIAN_CHECK(link != nullptr);
    --size_;
    return Unlink(link);
  }
  void Rename(std::uint64_t id, std::uint64_t unused) { Insert(unused, Extract(id)); }

  void Recycle(Node node) {
    node->record.reset();
    if (spare_.size() < kSpareMax) spare_.push_back(std::move(node));
  }

  template <class Test>
  bool AnyOf(const Test& test) const {
    return std::ranges::any_of(buckets_, [&](const Node& first) {
      const Entry* entry = first.get();
      while (entry != nullptr && !test(entry->record.value())) entry = entry->next.get();
      return entry != nullptr;
    });
  }
  std::size_t size() const { return size_; }

 private:
  static constexpr std::size_t kSpareMax = 2048;
  static constexpr std::size_t kFirstBuckets = 16;

  struct Entry {
    std::uint64_t id = 0;
    Node next{};
    std::optional<Record> record{};
  };

  static Node Unlink(Node& link) {
    Node node = std::move(link);
    link.swap(node->next);
    return node;
  }
  // Returns the pointer to the entry, or the empty one at the end of its bucket.
  Node& LinkTo(std::uint64_t id) {
    Node* link = &buckets_[id & last_bucket_];
    while (*link && (*link)->id != id) link = &(*link)->next;
    return *link;
  }
  Node TakeSpare() {
    if (spare_.empty()) return std::make_unique<Entry>();
    Node node = std::move(spare_.back());
    spare_.pop_back();
    return node;
  }
  Entry& Insert(std::uint64_t id, Node node) {
    if (++size_ > last_bucket_) Grow();
    Node& link = LinkTo(id);
    MERIDIAN_CHECK(link == nullptr);
    node->id = id;
    link.swap(node);
    return *link;
  }
  void Grow() {
    std::vector<Node> before = std::exchange(buckets_, std::vector<Node>(2 * buckets_.size()));
    last_bucket_ = buckets_.size() - 1;
    for (Node& first : before) {
      while (first) {
        Node node = Unlink(first);
        LinkTo(node->id).swap(node);
      }
    }
  }

  std::vector<Node> buckets_ = std::vector<Node>(kFirstBuckets);
  std::size_t last_bucket_ = kFirstBuckets - 1;  // Their number is a power of two.
  std::size_t size_ = 0;
  std::vector<Node> spare_;
};

}  // namespace meridian
