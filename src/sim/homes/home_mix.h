// Draws the commands of a home's clients, by topic (home_history.h).

#pragma once

#include <cstdint>
#include <vector>

#include "base/random.h"
#include "sim/homes/home_history.h"
#include "sim/redis_mix.h"

namespace meridian::sim {

class HomeMix {
 public:
  explicit HomeMix(Random random) : random_(random), values_(random_.Fork()) {}

  // Lets keys expire. Requires that all clocks agree throughout the run.
  void GiveShortTtls() { gives_short_ttls_ = true; }

  // These fill in the commands of an operation that has its id, topic and tag.
  void Draw(HomeOp& op);
  void DrawWatch(HomeOp& op);
  void Feed(const Bytes& queue, HomeOp& op);
  // This creates the consumer group of a stream.
  static void Open(HomeOp& op);
  static void ReadAll(HomeOp& op);

 private:
  void DrawOnValues(HomeOp& op);
  void Expand(ByteView pattern, HomeOp& op);
  Bytes ExpandWord(const Bytes& word, const HomeOp& op);

  Random random_;
  RedisMix values_;
  std::uint64_t last_name_ = 0;
  std::uint64_t last_ttl_ms_ = 100;  // No two TTLs of large collections are equal.
  bool gives_short_ttls_ = false;
};

}  // namespace meridian::sim
