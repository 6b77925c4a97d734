// One reading of a list or a stream, from its beginning to its end, a page in each round trip.
//
// A reading yields a fingerprint, by which two keys of any size are compared. It can also write
// what it reads to a key of another store.

#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "cli/transfer/sync_round.h"

namespace meridian::cli {

struct SequenceFingerprint {
  std::uint64_t length = 0;
  std::uint64_t elements = 0;  // This is a hash, as are the following ones.
  std::uint64_t last_id = 0;
  std::uint64_t groups = 0;
  std::optional<std::uint64_t> counters{};  // Streams have these since Redis 7.
};

// Returns the first difference as a phrase, or an empty text.
std::string DifferenceOf(const SequenceFingerprint& one, const SequenceFingerprint& other);

struct ReadingTerms {
  SyncJob* job = nullptr;
  Bytes key{};
  SyncRound* side = nullptr;
  const std::size_t* page_bytes = nullptr;  // This grows as the readings beside it end.
  bool skips_elements = false;
  SyncRound* copy_side = nullptr;  // If this is set, `copy_key` is written there.
  Bytes copy_key{};
};

class SequenceReading {
 public:
  explicit SequenceReading(ReadingTerms terms) : terms_(std::move(terms)) {}
  virtual ~SequenceReading() = default;

  // Adds the next commands to the rounds, and returns false if it has ended. The caller then runs
  // the round that is read, and after it the round of the copy.
  virtual bool Step() = 0;
  // Whether one command has read all of it, so that no write can have come between its parts.
  virtual bool was_atomic() const { return false; }

  const ReadingTerms& terms() const { return terms_; }
  const SequenceFingerprint& fingerprint() const { return fingerprint_; }

 protected:
  // Asks for `page_count()` elements. A page that is refused is asked for again, with fewer.
  void AskPage(CommandWords words, SyncRound::Take take);
  // Adapts the count to the largest element of a page.
  void SizeNextPage(std::size_t largest_bytes);
  std::size_t page_count() const { return page_count_; }
  bool copies() const { return terms_.copy_side != nullptr; }
  // A round may run twice, so `error_of_repeat` names the error that its second run may meet.
  void Write(CommandWords words, ByteView error_of_repeat = {});

  const ReadingTerms terms_;
  SequenceFingerprint fingerprint_;

 private:
  std::size_t page_count_ = 8;  // Nothing is known of their size yet.
  std::size_t element_bytes_ = 0;
};

}  // namespace meridian::cli
