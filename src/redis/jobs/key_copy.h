// The copy of one key in a move (key_copier.h), as a series of rounds.
//
//     for (Round round = copy.Next(); !round.commands.empty(); round = copy.Next())
//       copy.Take(replies of the round);
//
// A hold has few round trips, so writes are gathered until the reads have ended or a page is full.

#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "base/time.h"
#include "redis/reply_view.h"
#include "resp/parsed_reply.h"

namespace meridian::redis {

using ReplyViews = std::span<const ReplyView>;

// What the copies of one job share.
struct CopyJob {
  Moment now{};
  bool has_merged_target = false;
  std::size_t page_bytes = 0;
  std::size_t compared_bytes = 0;  // So much of the target's keys is in memory.
};

class KeyCopy {
 public:
  // Most keys fit into one such page.
  static constexpr std::size_t kEntriesOfAFirstPage = 256;

  struct Round {
    std::vector<resp::CommandWords> commands{};
    bool is_of_target = false;
    bool reads_page = false;
  };

  // The job must outlive the copy. This class by itself reads nothing.
  KeyCopy(CopyJob& job, Bytes key) : job_(job), key_(std::move(key)) {}
  virtual ~KeyCopy() = default;

  void AddWrite(resp::CommandWords words);
  Round Next();
  // Returns an error that ends the job, or an empty text.
  std::string Take(ReplyViews replies);

  const Bytes& key() const { return key_; }
  std::uint64_t written_bytes() const { return written_bytes_; }

 protected:
  // The round has no commands once all is read.
  virtual Round NextReads() { return {}; }
  virtual std::string TakeReads(ReplyViews /*replies*/) { return {}; }
  // A deadline of -1 is none.
  void AddDeadline(std::int64_t deadline_ms);

  CopyJob& job_;
  const Bytes key_;
  bool is_in_target_ = false;  // Further writes rely on what the target has of it.

 private:
  std::vector<resp::CommandWords> writes_;
  std::size_t gathered_bytes_ = 0;
  std::uint64_t written_bytes_ = 0;
  bool is_writing_ = false;
};

inline bool IsWrongType(const ReplyView& reply) {
  return reply.raw.starts_with("-WRONGTYPE");
}

}  // namespace meridian::redis
