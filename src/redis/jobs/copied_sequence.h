// A list or stream that a move copies (key_copier.h). It runs a resp::SequenceReading in rounds.
//
//     while (sequence.Step()) { send TakeReads(), OnRead each; send TakeWrites(), OnWritten each }

#pragma once

#include <cstdint>
#include <deque>
#include <memory>
#include <utility>
#include <vector>

#include "redis/reply_view.h"
#include "resp/sequence_reading.h"

namespace meridian::redis {

class CopiedSequence final : private resp::ReadingRounds {
 public:
  // `now` and `page_bytes` must outlive it. A deadline of -1 is none.
  CopiedSequence(const Bytes& key, ByteView type, std::int64_t deadline_ms, const Moment& now,
                 const std::size_t& page_bytes);

  // Returns false once the copy is whole.
  bool Step();
  std::vector<resp::CommandWords> TakeReads() { return std::exchange(reads_, {}); }
  std::vector<resp::CommandWords> TakeWrites();
  // These take the replies in the order of their commands. They return false for an error that
  // ends the job.
  bool OnRead(const ReplyView& reply);
  bool OnWritten(const ReplyView& reply);

  const Bytes& key() const { return key_; }
  bool awaits_page() const { return unanswered() != 0 && read_takes_.back().page_count != nullptr; }
  std::size_t unanswered() const { return read_takes_.size(); }

 private:
  struct ReadTake {
    Take take;
    std::size_t* page_count = nullptr;
  };

  void Read(resp::CommandWords words, Take take) override;
  void ReadPage(resp::CommandWords words, std::size_t& count, std::size_t bytes,
                Take take) override;
  void Write(resp::CommandWords words, ByteView error_of_repeat, Take take) override;
  std::size_t PageBytes() const override { return page_bytes_; }
  Instant Now() const override { return now_.monotonic; }

  const Bytes key_;
  const std::int64_t deadline_ms_;
  const Moment& now_;
  const std::size_t& page_bytes_;
  std::unique_ptr<resp::SequenceReading> reading_;
  bool has_ended_ = false;
  bool is_gone_ = false;  // The source has changed so that the reading cannot go on.
  std::vector<resp::CommandWords> reads_;
  std::deque<ReadTake> read_takes_;
  std::vector<resp::CommandWords> writes_;
  std::deque<Take> write_takes_;
};

}  // namespace meridian::redis
