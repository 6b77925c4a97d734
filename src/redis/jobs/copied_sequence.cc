#include "redis/jobs/copied_sequence.h"

#include <algorithm>
#include <utility>

#include "resp/list_reading.h"
#include "resp/stream_reading.h"

namespace meridian::redis {
namespace {

// Most queues fit into one page, and a hold has few round trips to spare.
constexpr std::size_t kElementsOfAFirstPage = 256;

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
  return reply.raw.starts_with("-WRONGTYPE") || reply.raw.starts_with("-NOGROUP") ||
         reply.raw.starts_with("-ERR no such key");
}

}  // namespace

CopiedSequence::CopiedSequence(const Bytes& key, ByteView type, std::int64_t deadline_ms,
                               const Moment& now, const std::size_t& page_bytes)
    : key_(key), deadline_ms_(deadline_ms), now_(now), page_bytes_(page_bytes) {
  const auto begin = type == "list" ? resp::BeginListReading : resp::BeginStreamReading;
  reading_ = begin(*this, {.key = key, .copy_key = key, .first_page_count = kElementsOfAFirstPage});
}

bool CopiedSequence::Step() {
  if (has_ended_) return false;
  if (reading_->Step()) return true;
  has_ended_ = true;
  if (deadline_ms_ > 0) Write({"pexpireat", key_, std::to_string(deadline_ms_)}, {}, nullptr);
  return deadline_ms_ > 0;
}

// A key that was written is copied again. One that has expired is not, so no part of it may stay.
std::vector<resp::CommandWords> CopiedSequence::TakeWrites() {
  if (is_gone_) {
    has_ended_ = true;
    writes_.clear();
    write_takes_.clear();
    Write({"del", key_}, {}, nullptr);
  }
  return std::exchange(writes_, {});
}

bool CopiedSequence::OnRead(const ReplyView& reply) {
  const ReadTake next = std::move(read_takes_.front());
  read_takes_.pop_front();
  is_gone_ = is_gone_ || ShowsChangedSequence(reply);
  if (is_gone_) return true;
  if (!reply.IsError()) {
    resp::ParsedReply owned = OwnedReplyOf(reply);
    next.take(owned);
    return true;
  }
  if (next.page_count == nullptr || *next.page_count == 1) return false;
  *next.page_count = std::max<std::size_t>(*next.page_count / 16, 1);
  return true;
}

bool CopiedSequence::OnWritten(const ReplyView& reply) {
  const Take take = std::move(write_takes_.front());
  write_takes_.pop_front();
  if (reply.IsError()) return false;
  if (!take) return true;
  resp::ParsedReply owned = OwnedReplyOf(reply);
  take(owned);
  return true;
}

void CopiedSequence::Read(resp::CommandWords words, Take take) {
  reads_.push_back(std::move(words));
  read_takes_.push_back({std::move(take)});
}

void CopiedSequence::ReadPage(resp::CommandWords words, std::size_t& count, std::size_t,
                              Take take) {
  Read(std::move(words), std::move(take));
  read_takes_.back().page_count = &count;
}

// A home runs no write twice, so no error is forgiven.
void CopiedSequence::Write(resp::CommandWords words, ByteView, Take take) {
  writes_.push_back(std::move(words));
  write_takes_.push_back(std::move(take));
}

}  // namespace meridian::redis
