// A row: the unit of storage, replication, shipping and repair. A context and the versions it left.
//
//     context {A:3 B:1}   versions [ A:3 "milk"   B:1 "bread" ]      two siblings
//     context {A:3 B:2}   versions [ B:2 "milk, bread" ]             B's client had read both
//     context {A:4 B:2}   versions [ A:4 tombstone ]                 deleted
//
// A version that is missing but covered by the context was overwritten; that is how a join tells
// "you have not seen it" from "you have replaced it" without remembering every delete.
//
// Join is the only join there is, for every data type and policy: types differ in what a write
// replaces and in what a read shows (crdt/types). It is commutative, associative and idempotent
// (tests/property/row_test.cc).
// Canonical: contexts and versions are sorted, every version is covered by the context, so equal
// rows have equal encodings.
// Source: Almeida et al., "Scalable and accurate causality tracking", 2014 (DVVSet).

#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <vector>

#include "base/bytes.h"
#include "base/check.h"
#include "base/codec.h"
#include "base/result.h"
#include "crdt/context.h"
#include "crdt/dot.h"
#include "crdt/hybrid_clock.h"

namespace meridian::crdt {

// Which creation of its key a member, field or cell belongs to, and the deadline of the key that
// its writer knew (crdt/types/header.h). Format 2 has neither.
struct Lineage {
  Stamp era{};
  std::uint64_t deadline_ms = 0;  // It is 0 if there was none.
  // This cell has added to a key that had existed since then, without a TTL that its writer knew.
  // So it ends with a TTL that ran out in between. It is 0 for all other versions.
  std::uint64_t began_ms = 0;

  friend bool operator==(const Lineage&, const Lineage&) = default;
};

struct Version {
  Dot dot;
  Stamp stamp;
  std::optional<Bytes> value;    // none: a tombstone
  std::uint64_t expires_ms = 0;  // absolute, milliseconds since 1970; 0: never
  Lineage lineage{};
  bool is_header = false;  // The value is an encoded Header, and no client's.

  bool HasClientValue() const { return value && !is_header; }

  // From that instant on no reader is shown it. 0 is before every instant.
  bool HasExpired(std::uint64_t now_ms) const { return expires_ms != 0 && expires_ms <= now_ms; }

  friend bool operator==(const Version&, const Version&) = default;
};

struct Row {
  Context context;
  std::vector<Version> versions;  // ascending dot

  // Null when it is not here.
  const Version* Find(const Dot& dot) const;
  bool Has(const Dot& dot) const { return Find(dot) != nullptr; }
  // The highest stamp among the versions; 0 when there are none.
  Stamp MaxStamp() const;

  friend bool operator==(const Row&, const Row&) = default;

  template <class Archive>
  void save(Archive& archive) const;
  template <class Archive>
  void load(Archive& archive);
};

// Both rows' knowledge in one: a version survives if the other row has it too, or never saw it.
// Made of `b`, so a row that is not needed any more is moved there. A dot names one version; where
// rot has made two of it, `a`'s stays, so what is stored does not catch it.
Row Join(const Row& a, Row b);

// A write of one row: the new version, and which others make room for it.
struct Change {
  Dot dot;
  Stamp stamp;                 // rule 7: above MaxStamp() of the row and the client's token
  std::optional<Bytes> value;  // none: delete
  Context read;                // the context that the client had read; empty: none
  // More versions, one by one: the client's own last write, or those that were there when a
  // deletion began. Replaced if they are here; not merged into the context, which would claim their
  // actors' earlier dots too.
  std::vector<Dot> also;
  bool replaces_all = false;  // every version of the row, whether the client had read it or not
  std::uint64_t expires_ms = 0;
  Lineage lineage{};
  bool is_header = false;

  bool Replaces(const Version& version) const {
    return replaces_all || read.Covers(version.dot) ||
           std::ranges::find(also, version.dot) != also.end();
  }
};

// The row after `change`: what it does not replace stays beside the new version. Requires that the
// dot is new.
Row Updated(const Row& row, Change change);

// The stored form, behind a version byte (docs/storage.md).
Bytes EncodeRow(const Row& row);
Result<Row> DecodeRow(ByteView bytes);

// Versions name their actor by its place in the context, and their sequence by its distance from
// the context's: in the usual row of one version that is two zero bytes instead of twelve.
template <class Archive>
void Row::save(Archive& archive) const {
  archive(context, static_cast<std::uint64_t>(versions.size()));
  const std::vector<Dot>& entries = context.entries();
  for (const Version& version : versions) {
    const auto at = std::ranges::lower_bound(entries, version.dot.actor, {}, &Dot::actor);
    MERIDIAN_CHECK(at != entries.end() && at->actor == version.dot.actor &&
                   at->sequence >= version.dot.sequence);
    const auto [era, deadline_ms, began_ms] = version.lineage;
    const auto flags =
        static_cast<std::uint8_t>((version.value ? 1U : 0U) | (version.expires_ms != 0 ? 2U : 0U) |
                                  (era.packed != 0 ? 4U : 0U) | (deadline_ms != 0 ? 8U : 0U) |
                                  (version.is_header ? 16U : 0U) | (began_ms != 0 ? 32U : 0U));
    archive(static_cast<std::uint64_t>(at - entries.begin()), at->sequence - version.dot.sequence,
            version.stamp, flags);
    if (version.value) archive(*version.value);
    if (version.expires_ms != 0) archive(version.expires_ms);
    if (era.packed != 0) archive(version.stamp.packed - era.packed);
    if (deadline_ms != 0) archive(deadline_ms);
    if (began_ms != 0) archive((version.stamp.packed >> 16U) - began_ms);
  }
}

// Reads the versions that follow a row's context. Each is passed to `take` without its value, which
// comes beside it as a view of the input.
template <class Take>
void ReadVersions(codec::Reader& archive, const Context& context, const Take& take) {
  const std::vector<Dot>& entries = context.entries();
  Dot last;
  for (std::uint64_t left = archive.Count(); left > 0; --left) {
    std::uint64_t index = 0;
    std::uint64_t distance = 0;
    std::uint8_t flags = 0;
    Version version;
    archive(index, distance, version.stamp, flags);
    codec::Require(index < entries.size() && flags < 64, "version is not of this row");
    const Dot& entry = entries[index];
    codec::Require(!IsClosing(entry), "version of a closed actor");
    codec::Require(distance < entry.sequence, "version is below its actor's first");
    version.dot = {entry.actor, entry.sequence - distance};
    std::optional<ByteView> value;
    if ((flags & 1U) != 0) value = archive.Raw(archive.Varint());
    if ((flags & 2U) != 0) {
      archive(version.expires_ms);
      codec::Require(version.expires_ms != 0, "expires, and never does");
    }
    if ((flags & 4U) != 0) {
      archive(distance);
      version.lineage.era = {version.stamp.packed - distance};
      codec::Require(version.lineage.era.packed != 0, "era 0 takes no flag");
    }
    if ((flags & 8U) != 0) {
      archive(version.lineage.deadline_ms);
      codec::Require(version.lineage.deadline_ms != 0, "no deadline takes no flag");
    }
    if ((flags & 32U) != 0) {
      archive(distance);
      version.lineage.began_ms = (version.stamp.packed >> 16U) - distance;
      codec::Require(version.lineage.began_ms != 0, "no beginning takes no flag");
    }
    version.is_header = (flags & 16U) != 0;
    codec::Require(value || !version.is_header, "header without a value");
    codec::Require(last < version.dot, "versions out of order");
    last = version.dot;
    take(version, value);
  }
}

template <class Archive>
void Row::load(Archive& archive) {
  archive(context);
  versions.clear();
  ReadVersions(archive, context, [this](const Version& version, std::optional<ByteView> value) {
    Version& kept = versions.emplace_back(version);
    if (value) kept.value.emplace(*value);
  });
}

}  // namespace meridian::crdt
