// The entries of a home's log, and the names of the copies and terms that write them.

#pragma once

#include <algorithm>
#include <compare>
#include <cstdint>
#include <optional>
#include <tuple>
#include <vector>

#include "base/bytes.h"
#include "base/codec.h"
#include "base/ids.h"

namespace meridian::homelog {

// A region takes a new id whenever its disks may lack something that it has promised or held.
struct CopyId {
  RegionId region{};
  std::uint64_t serial = 0;

  friend auto operator<=>(const CopyId&, const CopyId&) = default;
  template <class Archive>
  void serialize(Archive& archive) {
    archive(region, serial);
  }
};

// A generation begins with the log, and with each forced promotion. Of two with one number the
// older founder's is the higher, so that a region which was wiped does not replace the log with its
// own.
struct Generation {
  std::uint64_t number = 0;
  CopyId founder{};

  friend bool operator==(const Generation&, const Generation&) = default;
  friend std::strong_ordering operator<=>(const Generation& one, const Generation& other) {
    const auto rank = [](const Generation& of) {
      return std::tuple(of.number, of.founder.serial != 0, ~of.founder.serial, of.founder.region);
    };
    return rank(one) <=> rank(other);
  }
  template <class Archive>
  void serialize(Archive& archive) {
    archive(number, founder);
  }
};

// A term names its only candidate. The default is lower than any real one.
struct Term {
  Generation generation{};
  std::uint64_t round = 0;
  CopyId home{};

  friend auto operator<=>(const Term&, const Term&) = default;
  template <class Archive>
  void serialize(Archive& archive) {
    archive(generation, round, home);
  }
};

struct Voters {
  std::vector<CopyId> ids{};
  std::uint64_t since = 0;         // The entry with this index has changed them last.
  std::uint32_t former_count = 0;  // There were so many before that.
  bool may_serve_alone = false;    // A sole voter answers although no other region holds its log.

  bool Has(CopyId id) const { return std::ranges::count(ids, id) != 0; }
  bool HasRegion(RegionId id) const { return std::ranges::count(ids, id, &CopyId::region) != 0; }
  template <class Test>
  bool IsMajority(const Test& counts) const {
    return 2 * static_cast<std::size_t>(std::ranges::count_if(ids, counts)) > ids.size();
  }

  template <class Archive>
  void serialize(Archive& archive) {
    archive(ids, since, former_count, may_serve_alone);
  }
};

// The later of two logs is the one that ends at the higher position.
struct Position {
  Term term{};
  std::uint64_t index = 0;  // The first entry has 1.

  friend auto operator<=>(const Position&, const Position&) = default;
  template <class Archive>
  void serialize(Archive& archive) {
    archive(term, index);
  }
};

struct EntryHeader {
  Position at{};
  std::uint64_t time_ms = 0;  // This is by the clock of the home's sequencer.
  Voters voters{};
  RegionId heir{};  // If this is set, the home runs nothing further, and hands over to that region.
  // This is a digest of the times of all entries so far. Two entries at one position differ in it
  // only if the home's disks have gone back in time.
  std::uint32_t chain = 0;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(at, time_ms, voters, heir, chain);
  }
};

std::uint32_t ChainAfter(const EntryHeader& previous, std::uint64_t time_ms);

// The log keeps its own rows under the namespace 0, which no topology has.
struct RowName {
  NamespaceId space{};
  Bytes key{};

  friend auto operator<=>(const RowName&, const RowName&) = default;
  template <class Archive>
  void serialize(Archive& archive) {
    archive(space, key);
  }
};

struct Change {
  RowName row{};
  std::optional<Bytes> value{};  // Without one, the row is deleted.

  template <class Archive>
  void serialize(Archive& archive) {
    archive(row, value);
  }
};

// Returns about as many bytes as the changes take in a message.
std::size_t SizeOf(const std::vector<Change>& changes);

// It holds all that one request has written, so that no copy ever shows a part of that.
struct Entry {
  EntryHeader header{};
  std::vector<Change> changes{};

  template <class Archive>
  void serialize(Archive& archive) {
    archive(header, changes);
  }
};

std::size_t SizeOf(const Entry& entry);

// The first position of each of a log's latest terms. It also covers entries that were trimmed.
class History {
 public:
  static constexpr std::size_t kTermsMax = 16;

  // Requires the position after the log's last.
  void Extend(const Position& at);
  void CutBehind(std::uint64_t index);
  // Whether a log that ends there is a prefix of this one, if this one is long enough.
  bool Has(const Position& at) const;
  // Returns the last index up to which a log of this history and length agrees with the other, or 0
  // if no such index is known.
  std::uint64_t CommonWith(const History& other, std::uint64_t length) const;
  // Returns 0 for an empty log.
  std::uint64_t FirstOfLastTerm() const { return starts_.empty() ? 0 : starts_.back().index; }

  template <class Archive>
  void serialize(Archive& archive) {
    archive(starts_);
  }

 private:
  // The last term has no end.
  std::uint64_t EndOf(std::size_t place) const {
    return place + 1 < starts_.size() ? starts_[place + 1].index - 1 : UINT64_MAX;
  }
  std::optional<std::size_t> PlaceOf(const Term& term) const;

  std::vector<Position> starts_;
};

}  // namespace meridian::homelog
