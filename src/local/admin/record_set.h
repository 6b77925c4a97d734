// A small map that every process holds whole, and that converges in whatever order it is merged.
//
// Of two values for a key the greater wins, and above the capacity the least keys are dropped.
// Keys are hashed into buckets, whose digests tell two copies where they differ.

#pragma once

#include <map>
#include <utility>
#include <vector>

#include "base/turn.h"
#include "local/messages/admin_messages.h"

namespace meridian::local {

class RecordSet {
 public:
  using Records = std::map<Bytes, Bytes, std::less<>>;
  static constexpr std::size_t kBuckets = 256;

  // On disk, each record is a meta row whose key starts with `prefix`.
  RecordSet(Bytes prefix, std::size_t capacity) : prefix_(std::move(prefix)), capacity_(capacity) {}

  // Returns whether the set has changed.
  bool Merge(const Bytes& key, const Bytes& value);
  // Returns whole buckets that differ from `theirs`, starting at bucket `first` modulo their
  // number, until `budget` bytes are reached. Digests that `theirs` lacks count as those of empty
  // buckets.
  std::vector<AdminRecord> Differing(const std::vector<Fixed64>& theirs, std::size_t first,
                                     std::size_t budget) const;

  void Load(const Storage& disk);
  // Writes the changes since the last call.
  void Save(Turn& turn);
  bool HasUnsaved() const { return !unsaved_.empty(); }

  const Records& records() const { return records_; }
  const std::vector<Fixed64>& buckets() const { return buckets_; }
  Fixed64 digest() const { return digest_; }

 private:
  void Toggle(const Records::value_type& record);
  void DropLeast();

  Bytes prefix_;
  std::size_t capacity_;
  Records records_;
  std::vector<Fixed64> buckets_{kBuckets};
  Fixed64 digest_;
  std::map<Bytes, bool>
      unsaved_;  // It tells of each changed key whether the disk has a row for it.
};

}  // namespace meridian::local
