// The ranges that commands on sorted sets name, by rank, by score or by name, and their replies.
//
//     ZRANGE board (5 +inf BYSCORE LIMIT 0 2      {3 a} {5 b} [ {6 c} {8 d} ] {9 e}

#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>

#include "redis/handler.h"
#include "types/keys/sorted_set_key.h"

namespace meridian::redis {

enum class RangeBy : std::uint8_t { kRank, kScore, kName };

// How a command means its bounds.
struct RangeForm {
  RangeBy by = RangeBy::kRank;
  bool is_reversed = false;
  bool takes_order = false;  // The options REV, BYSCORE and BYLEX choose the other two.
  bool stores = false;       // The first key gets the result, and the second is read.
};

// One end of a range.
struct RangeBound {
  std::int64_t rank = 0;
  double score = 0;
  Bytes name{};
  int name_infinity = 0;  // This is -1 for "-", and 1 for "+".
  bool is_exclusive = false;
};

struct ScoreRange {
  // Returns the ranks in ascending order, also of a reversed range.
  types::RankSpan RanksIn(const Ranking& ranking) const;

  RangeBy by = RangeBy::kRank;
  bool is_reversed = false;
  bool with_scores = false;
  RangeBound low{};
  RangeBound high{};
  std::int64_t offset = 0;
  std::int64_t limit = -1;  // There is none if it is negative.
};

// Reads the two bounds behind the keys, and the options. Returns nothing, and replies with an
// error, if they are wrong.
std::optional<ScoreRange> ScoreRangeOf(Words words, RangeForm form, Reply& reply);

void ReplyWithMembers(Reply& reply, std::span<const ScoredName> members, bool with_scores);

}  // namespace meridian::redis
