// Divides a sample's keys into prefixes, and judges for each whether it could merge.
//
//     sess:      strictly     GET, SET, EXPIRE         advised
//     token:     loosely      GETDEL                   withheld: two regions could take one value
//     lock:      no           SET NX
//
// A prefix is as long as its keys allow, so that keys which the sample has missed stay in the home.

#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "cli/advise/prefix_tree.h"

namespace meridian::cli {

enum class Merging : std::uint8_t { kStrict, kLoose, kNever };

struct PrefixAdvice {
  enum class Extent : std::uint8_t {
    kPrefix,
    kOneKey,
    kRest,  // These are the keys of the prefix that no other entry has.
  };

  bool IsAdvised() const { return objection.empty(); }
  // Returns "sess:*", "celery" or "app:* (others)".
  std::string Name() const;

  std::uint32_t database = 0;
  Bytes prefix{};
  Extent extent = Extent::kPrefix;
  Evidence evidence{};
  Merging merging = Merging::kStrict;
  std::string decided_by{};          // It names the commands.
  std::string objection{};           // It says why the prefix should stay in the home.
  std::set<std::string> partners{};  // These are the names of those that share its transactions.
};

// Requires a concluded sample. The busiest come first. Each key belongs to one entry.
std::vector<PrefixAdvice> AdviceFor(const PrefixTree& tree);

}  // namespace meridian::cli
