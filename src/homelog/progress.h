// What the home knows of one standby in its present term, and what it has under way to it.
//
//     floor ........ held ........ sent ........ last
//                         a window of bytes
//
// Entries are sent without waiting for the earlier ones. If no report shows progress for a while,
// all after `held` is sent again. A standby that is being copied gets no entry beyond the index at
// which a page under way was read, so that it never has to refuse a page as too old.

#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <utility>

#include "base/time.h"
#include "homelog/messages.h"
#include "homelog/page_flights.h"

namespace meridian::homelog {

struct PageOrder {
  Bytes from;
  std::size_t rows_max;
};

class Progress {
 public:
  static constexpr std::size_t kWindowBytes = std::size_t{2} << 20;

  // Until it reports, the standby is taken to hold all entries up to this index.
  explicit Progress(std::uint64_t sent = 0) : sent_(sent) {}

  void OnReport(Instant now, const Standing& standby, const State& home);
  // Returns whether the entry is to be sent now.
  bool Take(Instant now, const Entry& entry);
  void OnPageSent(Instant now, const Page& page);
  void RewindIfLate(Instant now, const State& home);
  Instant rewinds_at() const;

  // Whether its log is known to be a prefix of the home's.
  bool is_matched() const { return is_matched_; }
  // Returns the index up to which this copy counts toward a majority.
  std::uint64_t HeldBy(CopyId copy) const { return is_complete_ && copy == copy_ ? held_ : 0; }
  // Whether it is complete, and is sent each entry as soon as that is written.
  bool KeepsUp(const State& home) const { return is_complete_ && sent_ >= home.last.at.index; }
  // Whether entries up to `last` have to be read from the rows for it.
  bool WantsEntries(const State& home, std::uint64_t last) const;
  // Returns its next page, if that is to be sent now.
  std::optional<PageOrder> WantedPage() const;
  bool is_copying() const { return cursor_.has_value(); }
  // It may still need the entries after the returned index.
  std::uint64_t Pin(const State& home) const;

  std::uint64_t sent() const { return sent_; }
  // No entry beyond this index is sent to it for now.
  std::uint64_t limit() const { return cursor_ ? pages_.index() : UINT64_MAX; }
  std::size_t room() const { return kWindowBytes - std::min(flight_bytes_, kWindowBytes); }
  // This counts all rewinds, so that each leads to another way.
  std::uint32_t detours() const { return rewinds_; }

 private:
  void Rewind(std::uint64_t to);
  void NoteProgress(Instant now);
  bool IsIdle() const { return flights_.empty() && pages_.empty(); }

  CopyId copy_{};
  std::optional<Condition> condition_;  // It has reported this in the present term.
  bool is_matched_ = false;
  bool is_complete_ = false;
  std::uint64_t held_ = 0;
  std::uint64_t sent_;
  std::deque<std::pair<std::uint64_t, std::size_t>> flights_;  // These are indexes and sizes.
  std::size_t flight_bytes_ = 0;
  std::optional<Bytes> cursor_;
  PageFlights pages_;
  Instant progress_at_{};
  std::uint32_t rewinds_ = 0;
  std::uint32_t rewinds_in_a_row_ = 0;
};

}  // namespace meridian::homelog
