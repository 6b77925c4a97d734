// The pages that are under way to a standby which is being copied, and how many more may follow.
//
//     its cursor │ page │ page │ page │ the next one begins here
//
// Entries, beats and the requests of other homes queue behind pages. So the window holds what the
// standby has lately taken in the shortest round trip and a tenth of a second, and a page is a
// small part of that. On a slow link that leaves one or two small pages.

#pragma once

#include <cstdint>
#include <deque>
#include <optional>

#include "base/time.h"
#include "homelog/messages.h"

namespace meridian::homelog {

class PageFlights {
 public:
  // A standby's inbox has room for this, one more page, and a window of entries.
  static constexpr std::size_t kBytesMax = std::size_t{5} << 20;
  // Small rows take several times their size in memory.
  static constexpr std::size_t kPagesMax = 16;

  void OnSent(Instant now, const Page& page);
  // Returns whether the standby has taken a page. It has no cursor once it has them all.
  bool OnCursor(Instant now, const std::optional<Bytes>& cursor);
  // Gives all pages up for lost, and begins with one at a time again.
  void Rewind();

  // Returns where a further page would begin, if there is room for one. Requires one under way.
  std::optional<Bytes> Next() const;
  std::size_t rows_of_next() const { return rows_; }
  // Returns the index at which the oldest page under way was read, or else the last that was sent.
  std::uint64_t index() const { return empty() ? last_index_ : flights_.front().index; }
  bool empty() const { return flights_.empty(); }
  std::size_t bytes() const { return bytes_; }

 private:
  static constexpr std::size_t kRowsMin = 64;
  static constexpr std::size_t kRowsOfFirstPage = 256;

  struct Flight {
    Bytes until;
    std::uint64_t index;
    std::size_t bytes;
    std::size_t bytes_ahead;  // So much was under way when it left.
    Instant sent_at;
  };

  void Measure(Instant now, const Flight& taken);

  std::deque<Flight> flights_;
  std::size_t bytes_ = 0;
  std::size_t window_ = 0;
  std::size_t rows_ = kRowsOfFirstPage;
  std::uint64_t last_index_ = 0;
  Duration shortest_round_trip_{};
};

}  // namespace meridian::homelog
