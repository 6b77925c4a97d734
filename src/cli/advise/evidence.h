// What a sample has shown of some keys. Its size is bounded, however many keys that are.

#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "base/bytes.h"
#include "base/ids.h"

namespace meridian::cli {

// They are ordered by how much they weigh against merging. advice.cc says what each means.
enum class Finding : std::uint8_t {
  kNeedsHome,
  kLock,
  kId,
  kScriptWrites,
  kUnreadScript,
  kRoamingScript,
  kSeveralSlots,
  kSeveralPrefixes,
  kOneWinner,
  kPartlySeenScript,
  kDecidingTransaction,
  kLongCounter,
  kReleasedCounter,
  kUncheckedCounter,
  kLastingKeys,
  kHarmlessCondition,
  kWrite,
  kRead,
};

// A transaction or a script is one request.
struct RequestCounts {
  std::uint64_t reads = 0;
  std::uint64_t writes = 0;
};

struct Evidence {
  static constexpr std::size_t kLabelsMax = 4;
  static constexpr std::size_t kKeysCounted = 8;
  static constexpr std::size_t kPartnersMax = 8;

  void Note(Finding finding, const std::string& label);
  void NoteKey(ByteView key, bool has_id);
  void NotePartner(const Bytes& prefix);
  void Add(const Evidence& other);

  bool Has(Finding finding) const { return findings.contains(finding); }
  std::uint64_t RequestCount() const;
  // Whether the names vary, so that more keys of their kind will come.
  bool IsVaried() const { return has_ids || key_hashes.size() == kKeysCounted; }

  std::map<Finding, std::set<std::string>> findings{};  // Each has the first of its commands.
  std::map<RegionId, RequestCounts> requests{};
  std::uint64_t stored_keys = 0;
  std::set<std::uint64_t> key_hashes{};
  bool has_ids = false;
  // Keys that were used together with these begin with at least so many of the same bytes.
  std::size_t shared_bytes = SIZE_MAX;
  std::set<Bytes> partners{};  // These are the prefixes of such keys.
};

}  // namespace meridian::cli
