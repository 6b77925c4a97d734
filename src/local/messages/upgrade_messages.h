// What processes say to agree on the format version (base/format.h). Both messages are new in
// protocol 3, and are the same within a region and between regions.
//
//     FormatNotice   "as far as I know, the system has this format"
//     FormatCall     a node asks every process of the system what it runs; gateways relay it

#pragma once

#include <cstdint>

#include "base/format.h"
#include "local/messages/admin_messages.h"
#include "local/messages/message.h"

namespace meridian::local {

struct FormatNotice {
  static constexpr std::uint8_t kNumber = 116;
  static constexpr Needs kNeeds{};
  static constexpr unsigned kNewSystem = 128;

  Format format = kNoFormat;
  bool wants_answer = false;
  // The system has never merged Redis keys unasked. This is told only from format 6 on.
  bool is_new_system = false;
  // From format 6 on, these come with the format, since nobody serves without knowing that.
  StartRecords records{};

  // The flag shares the format's byte, which any release takes for a format that it lacks.
  template <class Archive>
  void serialize(Archive& archive) {
    const auto own = static_cast<Format>(format + (is_new_system ? kNewSystem : 0U));
    Format both = own;
    archive(both, wants_answer);
    codec::Trailing(archive, records);
    if (both == own) return;  // It is being written, or has its defaults.
    format = static_cast<Format>(both % kNewSystem);
    is_new_system = both >= kNewSystem;
  }
};

struct FormatCall {
  static constexpr std::uint8_t kNumber = 117;
  static constexpr Needs kNeeds{};

  // This stands for `known` if the process has a disk of a retired format, but does not run that.
  static constexpr Format kHasOldDisk = 1;

  std::uint64_t round = 0;  // A node never uses a number twice.
  ProcessId from;
  ProcessId to;
  bool is_answer = false;
  // The remaining fields describe `from`.
  Format newest = kNoFormat;
  std::uint32_t revision = 0;
  Format known = kNoFormat;  // It is retired if the process runs that, or meets a peer that does.
  Epoch epoch;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(round, from, to, is_answer, newest, revision, known, epoch);
  }
};

}  // namespace meridian::local
