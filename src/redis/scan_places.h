// Where SSCAN and HSCAN go on: a cursor of Redis is a number, a place in a set of ours is a name.
//
//     const std::uint64_t cursor = places.Note("smilk");      told to the client
//     places.Find(cursor)                                     "smilk"
//
// The node that gave a cursor knows it, until it has given ten thousand others. Another node asks
// all for it.

#pragma once

#include <cstdint>
#include <cstdlib>
#include <map>
#include <optional>

#include "base/bytes.h"
#include "base/time.h"

namespace meridian::redis {

// What a node asks all others, as api::Broadcast. No question about channels begins so.
inline Bytes PlaceQuestion(std::uint64_t cursor) {
  return "cursor " + std::to_string(cursor);
}

class ScanPlaces {
 public:
  static constexpr std::size_t kPlacesMax = 10'000;

  // The first cursor depends on the start time, so another process is very unlikely to give the
  // same ones.
  explicit ScanPlaces(WallTime now)
      : next_((static_cast<std::uint64_t>(now.time_since_epoch().count()) << kCursorsAMicrosecond) %
              kFirstCursorMax) {}

  virtual ~ScanPlaces() = default;

  // A server with several threads locks these two.
  virtual std::uint64_t Note(Bytes place) {
    if (places_.size() >= kPlacesMax) places_.erase(places_.begin());
    places_.emplace(++next_, std::move(place));
    return next_;
  }
  virtual std::optional<Bytes> Find(std::uint64_t cursor) const {
    const auto at = places_.find(cursor);
    return at == places_.end() ? std::nullopt : std::optional(at->second);
  }
  // The place, or no bytes if it is not known here. Nothing when that is no PlaceQuestion.
  std::optional<Bytes> AnswerTo(const Bytes& question) const {
    if (!question.starts_with("cursor ")) return std::nullopt;
    return Find(std::strtoull(&question[question.find(' ')], nullptr, 10)).value_or(Bytes());
  }

 private:
  static constexpr int kCursorsAMicrosecond = 11;  // so many bits
  // Cursors stay below 2^53, because some clients keep them in doubles.
  static constexpr std::uint64_t kFirstCursorMax = std::uint64_t{1} << 52;

  std::uint64_t next_;
  std::map<std::uint64_t, Bytes> places_;
};

}  // namespace meridian::redis
