#include "redis/jobs/sequence_copy.h"

#include <algorithm>
#include <utility>

#include "resp/list_reading.h"
#include "resp/stream_reading.h"

namespace meridian::redis {
namespace {

constexpr std::size_t kEntriesOfACopyingMulti = 2500;
constexpr std::size_t kBytesOfACopyingMulti = std::size_t{1} << 20;

resp::ParsedReply OwnedReplyOf(const ReplyView& view) {
  if (view.IsNull()) return {};
  if (view.raw.starts_with(':'))
    return {.kind = resp::ParsedReply::Kind::kNumber, .number = view.Integer()};
  if (!view.raw.starts_with('*')) return {resp::ParsedReply::Kind::kText, Bytes(view.text)};
  resp::ParsedReply reply{resp::ParsedReply::Kind::kList};
  reply.list.reserve(view.elements.size());
  for (const ReplyView& element : view.elements) reply.list.push_back(OwnedReplyOf(element));
  return reply;
}

bool ShowsChangedSequence(const ReplyView& reply) {
  return IsWrongType(reply) || reply.raw.starts_with("-NOGROUP") ||
         reply.raw.starts_with("-ERR no such key");
}

class SequenceCopy final : public KeyCopy, private resp::ReadingRounds {
 public:
  SequenceCopy(CopyJob& job, const Bytes& key, ByteView type, std::int64_t deadline_ms)
      : KeyCopy(job, key), deadline_ms_(deadline_ms) {
    const auto begin = type == "list" ? resp::BeginListReading : resp::BeginStreamReading;
    reading_ = begin(*this, {.key = key,
                             .copies = true,
                             .copy_key = key,
                             .is_between_homes = true,
                             .first_page_count = kEntriesOfAFirstPage});
  }

 private:
  using TakeReply = resp::ReadingRounds::Take;
  struct Awaited {
    TakeReply take;
    std::size_t* page_count = nullptr;
  };

  Round NextReads() override {
    while (reading_ && reads_.commands.empty()) {
      if (reading_->Step()) continue;
      reading_.reset();
      EndTransaction();
      AddDeadline(deadline_ms_);
    }
    EndTransaction();
    return std::exchange(reads_, {});
  }

  std::string TakeReads(ReplyViews replies) override {
    const std::vector<Awaited> awaited = std::exchange(awaited_, {});
    // A key that was written is copied again. One that has expired is not, so no part may stay.
    if (std::ranges::any_of(replies, ShowsChangedSequence)) {
      reading_.reset();
      AddWrite({"del", key_});
      return {};
    }
    for (std::size_t i = 0; i < replies.size(); ++i) {
      std::size_t* const count = awaited[i].page_count;
      if (!replies[i].IsError()) {
        resp::ParsedReply owned = OwnedReplyOf(replies[i]);
        awaited[i].take(owned);
        EndTransaction();
      } else if (count != nullptr && *count > 1) {
        *count = std::max<std::size_t>(*count / 16, 1);
      } else {
        return std::string(replies[i].text);
      }
    }
    return {};
  }

  void Read(resp::CommandWords words, TakeReply take) override {
    reads_.commands.push_back(std::move(words));
    awaited_.push_back({std::move(take)});
  }
  void ReadPage(resp::CommandWords words, std::size_t& count, std::size_t /*bytes*/,
                TakeReply take) override {
    Read(std::move(words), std::move(take));
    awaited_.back().page_count = &count;
    reads_.reads_page = true;
  }
  // A home runs no write twice, and a reading between homes needs no reply to one.
  void Write(resp::CommandWords words, ByteView /*error_of_repeat*/, TakeReply /*take*/) override {
    std::size_t bytes = 0;
    for (const Bytes& word : words) bytes += word.size() + sizeof(Bytes);
    const bool joins = words[0] == "XADD" && bytes <= kBytesOfACopyingMulti;
    if (!joins || queued_ == kEntriesOfACopyingMulti || queued_bytes_ > kBytesOfACopyingMulti)
      EndTransaction();
    if (joins && queued_++ == 0) AddWrite({"multi"});
    if (joins) queued_bytes_ += bytes;
    AddWrite(std::move(words));
  }
  // Each entry of a stream is a command, and in transactions more of them share a round trip.
  void EndTransaction() {
    if (queued_ != 0) AddWrite({"exec"});
    queued_ = queued_bytes_ = 0;
  }
  std::size_t PageBytes() const override { return job_.page_bytes; }
  Instant Now() const override { return job_.now.monotonic; }

  const std::int64_t deadline_ms_;
  std::unique_ptr<resp::SequenceReading> reading_;  // It is null once all is read.
  Round reads_;
  std::vector<Awaited> awaited_;
  std::size_t queued_ = 0;  // The open transaction has so many commands.
  std::size_t queued_bytes_ = 0;
};

}  // namespace

std::unique_ptr<KeyCopy> BeginSequenceCopy(CopyJob& job, const Bytes& key, ByteView type,
                                           std::int64_t deadline_ms) {
  return std::make_unique<SequenceCopy>(job, key, type, deadline_ms);
}

}  // namespace meridian::redis
