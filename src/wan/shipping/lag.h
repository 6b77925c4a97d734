// Lag of one origin as the receiving region sees it: how old its oldest mutation is that is not
// held here by a quorum, in seconds, true when idle.
//
//     the origin's last word      what is said
//     fresh, nothing waiting      0
//     fresh, oldest stamp T       that word - T: what has arrived since then the next word tells
//     older than three seconds    at most now - that word (or T): unknown since then
//     none for a share            unknown
//
// Age, mutations and bytes are of the same word, so either all of them are zero or none is.
//
// The origin's gateways share its partitions and each speaks for its share, "1 of 3": the oldest of
// them counts. One that has been silent for longer than the others is gone. Mostly they have taken
// over its share; while they have not, as when only its links are cut, nobody speaks for that share
// and the lag is unknown.
//
// What the origin's gateways say of their watermarks (wan/shipping/watermark.h) tells up to when
// everything is here. Nodes keep that over restarts of the gateways (wan/feed/last_word_store.h):
// the origin may be gone for good.
//
// Beside it, how long every mutation took from mint to held here.
// The two clocks are the two regions' wall clocks; their offset is part of the figure.

#pragma once

#include <cstdint>
#include <map>
#include <optional>

#include "base/histogram.h"
#include "base/time.h"
#include "crdt/hybrid_clock.h"
#include "local/messages/feed_messages.h"
#include "wan/messages/messages.h"

namespace meridian::wan {

struct LagNow {
  bool heard = false;    // any word of the origin since this process started
  bool unknown = false;  // the last word is too old: `age` is an upper bound
  Duration age{};
  std::uint64_t mutations = 0;
  std::uint64_t bytes = 0;
  std::uint64_t complete_until_ms = 0;  // by the origin's clock; 0: unknown
};

class Lag {
 public:
  void OnHeartbeat(Moment now, std::uint32_t gateway, const Heartbeat& beat);
  // A mutation of this stamp is now held by a quorum here.
  void OnHeld(Moment now, crdt::Stamp stamp);

  // What nodes have kept of the origin's last word. It counts until there is a new one.
  void Remember(const local::LastWord& word);
  // For them to keep; nothing when the origin has not been heard of by anybody.
  std::optional<local::LastWord> LastWordOf(RegionId origin, Moment now) const;

  LagNow Now(Moment now) const;
  const Histogram& held_ms() const { return held_ms_; }

 private:
  struct Word {
    Heartbeat beat;
    Moment at;
  };
  bool HasAllShares(Moment now) const;
  LagNow Remembered(Moment now) const;

  std::map<std::uint32_t, Word> words_;  // the last of each gateway
  std::optional<Instant> complete_at_;   // when all shares were last spoken for
  std::uint64_t complete_until_ms_ = 0;  // as of then
  std::optional<local::LastWord> remembered_;
  Histogram held_ms_;
};

}  // namespace meridian::wan
