// How revoked tokens and the audit log spread (local/admin/admin_gossip.h). These messages are sent
// from format 3 on, and are the same within a region and between regions.

#pragma once

#include <array>
#include <cstdint>
#include <utility>
#include <vector>

#include "base/bytes.h"
#include "base/codec.h"
#include "local/messages/message.h"

namespace meridian::local {

// Revocations have a set of their own, so that they never wait behind events. The last set has
// records from format 6 on (node/lost_homes.h).
enum class AdminSet : std::uint8_t { kRevocations, kEvents, kHeldHomes };
inline constexpr std::array kAdminSets = {AdminSet::kRevocations, AdminSet::kEvents,
                                          AdminSet::kHeldHomes};

using AdminRecord = std::pair<Bytes, Bytes>;  // It has a key and a value.

// A process without stored state must have these records before it serves.
struct StartRecords {
  std::vector<AdminRecord> revocations{};
  std::vector<AdminRecord> held_homes{};

  bool empty() const { return revocations.empty() && held_homes.empty(); }
  template <class Archive>
  void serialize(Archive& archive) {
    archive(revocations, held_homes);
  }
};

struct TrailingDigest {
  Fixed64 digest{};

  bool empty() const { return digest == Fixed64{}; }
  template <class Archive>
  void serialize(Archive& archive) {
    archive(digest);
  }
};

struct AdminDigests {
  static constexpr std::uint8_t kNumber = 129;
  static constexpr Needs kNeeds{};

  Fixed64 revocations;
  Fixed64 events;
  TrailingDigest held_homes{};

  Fixed64 Of(AdminSet set) const {
    if (set == AdminSet::kHeldHomes) return held_homes.digest;
    return set == AdminSet::kEvents ? events : revocations;
  }
  template <class Archive>
  void serialize(Archive& archive) {
    archive(revocations, events);
    codec::Trailing(archive, held_homes);
  }
};

// Asks for the records of those buckets whose digests differ from these.
struct AdminPull {
  static constexpr std::uint8_t kNumber = 130;
  static constexpr Needs kNeeds{};

  AdminSet set = AdminSet::kRevocations;
  std::vector<Fixed64> buckets;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(set, buckets);
  }
};

struct AdminRecords {
  static constexpr std::uint8_t kNumber = 131;
  static constexpr Needs kNeeds{};

  AdminSet set = AdminSet::kRevocations;
  bool is_push = false;  // A gateway passes on what is new to it in a push.
  std::vector<AdminRecord> records;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(set, is_push, records);
  }
};

}  // namespace meridian::local
