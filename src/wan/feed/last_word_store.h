// What a node keeps of regions that may be gone: their last words, as its gateways heard them.
//
//     gateway ── LastWords {us-east: complete until 14:02:07.120} ──> nodes, on disk
//     a new gateway's first order ──> LastWords, back
//
// Gateways keep nothing, and who asks for a dead region does so on a day when much is restarted.

#pragma once

#include "base/turn.h"
#include "local/messages/feed_messages.h"

namespace meridian::wan {

class LastWordStore {
 public:
  // `turn` outlives this.
  explicit LastWordStore(Turn& turn) : turn_(turn) {}

  // Once, before anything else.
  void Load();
  // Keeps them instead of what was known of the same regions.
  void OnWords(const local::LastWords& words);
  // A gateway that knows nothing yet is told what is kept.
  void OnOrder(ProcessId gateway, const local::FeedOrder& order);

 private:
  Turn& turn_;
  local::LastWords kept_;
};

}  // namespace meridian::wan
