// One reading of a list or a stream, from its beginning to its end, a page in each round trip.
//
// A reading yields a fingerprint, by which two keys of any size are compared. It can also write
// what it reads to a key of another store.

#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <utility>

#include "base/time.h"
#include "resp/parsed_reply.h"

namespace meridian::resp {

struct SequenceFingerprint {
  std::uint64_t length = 0;
  std::uint64_t elements = 0;  // This is a hash, as are the following ones.
  std::uint64_t last_id = 0;
  std::uint64_t groups = 0;
  std::optional<std::uint64_t> counters{};  // Streams have these since Redis 7.
};

// Returns the first difference as a phrase, or an empty text.
std::string DifferenceOf(const SequenceFingerprint& one, const SequenceFingerprint& other);

// Collects the commands of a reading for their next round trip. Whoever runs them ends the reading
// at an error, and then takes no further reply.
class ReadingRounds {
 public:
  using Take = std::function<void(ParsedReply&)>;

  virtual ~ReadingRounds() = default;

  virtual void Read(CommandWords words, Take take) = 0;
  // The command asks for `count` elements, which will have about so many bytes. If the reply is
  // refused for its size, the count is lowered and nothing is taken.
  virtual void ReadPage(CommandWords words, std::size_t& count, std::size_t bytes, Take take) = 0;
  // This goes to the store of the copy. An error that contains `error_of_repeat` is none, if the
  // round may have run twice.
  virtual void Write(CommandWords words, ByteView error_of_repeat, Take take) = 0;
  // A page should have at most so many bytes.
  virtual std::size_t PageBytes() const = 0;
  virtual Instant Now() const = 0;
};

struct ReadingTerms {
  Bytes key{};
  bool skips_elements = false;
  bool copies = false;  // It then writes `copy_key`.
  Bytes copy_key{};
  // Both stores are homes of this system, which run the commands of a round in their order.
  bool is_between_homes = false;
  std::size_t first_page_count = 8;  // Nothing is known of their size yet.
};

class SequenceReading {
 public:
  // The rounds must outlive the reading.
  SequenceReading(ReadingRounds& rounds, ReadingTerms terms)
      : rounds_(rounds), terms_(std::move(terms)), page_count_(terms_.first_page_count) {}
  virtual ~SequenceReading() = default;

  // Adds the next commands to the rounds, and returns false if it has ended. The caller then runs
  // the round that is read, and after it the round of the copy.
  virtual bool Step() = 0;
  // Whether one command has read all of it, so that no write can have come between its parts.
  virtual bool was_atomic() const { return false; }

  const SequenceFingerprint& fingerprint() const { return fingerprint_; }

 protected:
  // Asks for `page_count()` elements. A page that is refused is asked for again, with fewer.
  void AskPage(CommandWords words, ReadingRounds::Take take);
  // Adapts the count to the largest element of a page.
  void SizeNextPage(std::size_t largest_bytes);
  std::size_t page_count() const { return page_count_; }
  bool copies() const { return terms_.copies; }
  // A round may run twice, so `error_of_repeat` names the error that its second run may meet.
  void Write(CommandWords words, ByteView error_of_repeat = {}) {
    rounds_.Write(std::move(words), error_of_repeat, nullptr);
  }

  ReadingRounds& rounds_;
  const ReadingTerms terms_;
  SequenceFingerprint fingerprint_;

 private:
  std::size_t page_count_;
  std::size_t element_bytes_ = 0;
};

}  // namespace meridian::resp
