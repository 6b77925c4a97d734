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

// Revocations have a set of their own, so that they never wait behind events.
enum class AdminSet : std::uint8_t { kRevocations, kEvents };
inline constexpr std::array kAdminSets = {AdminSet::kRevocations, AdminSet::kEvents};

using AdminRecord = std::pair<Bytes, Bytes>;  // It has a key and a value.

struct AdminDigests {
  static constexpr std::uint8_t kNumber = 129;
  static constexpr Needs kNeeds{};

  Fixed64 revocations;
  Fixed64 events;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(revocations, events);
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
