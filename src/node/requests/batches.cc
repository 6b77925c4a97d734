#include "node/requests/batches.h"

#include <algorithm>

#include "api/perhaps_done.h"
#include "api/request_rules.h"
#include "base/check.h"

namespace meridian::node {
namespace {

constexpr std::size_t kAnswersBytesMax = 16 << 20;
constexpr std::size_t kAlwaysFits = 4096;  // so that what became of a write is always told
constexpr std::size_t kFirstReads = 8;
constexpr std::size_t kMoreReadsPerAnswer = 7;
constexpr std::size_t kReadBytesAtOnce = 4 << 20;

}  // namespace

std::size_t Batches::Batch::ReadsAtOnce() const {
  return std::clamp<std::size_t>(kReadBytesAtOnce / largest_answer, 1,
                                 kFirstReads + kMoreReadsPerAnswer * reads_answered);
}

void Batches::Begin(std::uint64_t id, RequestTag tag, std::size_t count, Revise revise) {
  Batch& batch = batches_[id] = {tag, std::vector<Bytes>(count), std::vector<Use>(count), count};
  batch.revise = revise;
}

void Batches::Queue(Next next) {
  Batch& batch = batches_.at(next.batch);
  batch.uses[next.place] = api::IsWrite(next.command) ? Use::kWrite : Use::kRead;
  to_look_at_.insert(next.batch);
  batch.queued.push_back(std::move(next));
}

std::optional<Batches::Next> Batches::TakeNext() {
  for (; !to_look_at_.empty(); to_look_at_.erase(to_look_at_.begin())) {
    Batch& batch = batches_.at(*to_look_at_.begin());
    if (batch.queued.empty()) continue;
    const bool reads = batch.uses[batch.queued.front().place] == Use::kRead;
    if (reads && batch.reads_running >= batch.ReadsAtOnce()) continue;
    batch.reads_running += reads ? 1 : 0;
    Next next = std::move(batch.queued.front());
    batch.queued.pop_front();
    return next;
  }
  return std::nullopt;
}

Bytes Batches::Fitted(const Batch& batch, std::size_t place, Bytes answer) const {
  const bool is_too_large = batch.bytes + answer.size() > kAnswersBytesMax;
  const bool has_room = all_bytes_ + answer.size() <= all_bytes_max_;
  if (answer.size() <= kAlwaysFits || (has_room && !is_too_large)) return answer;
  api::ClientAnswer refusal =
      is_too_large
          ? Refused(api::Status::kTooLarge,
                    "the answers of this batch have more than 16 MiB; ask for this one alone")
          : Refused(api::Status::kOverloaded, "too much is being read at once; try again later");
  if (batch.uses[place] == Use::kWrite) {
    const Result<api::ClientAnswer> dropped = api::DecodeAnswer(answer);
    if (!dropped || dropped->maybe || dropped->status == api::Status::kOk)
      api::MarkPerhapsDone(refusal);
  }
  return api::EncodeAnswer(refusal);
}

std::optional<Batches::Ended> Batches::Add(std::uint64_t id, std::size_t place, Bytes answer,
                                           BatchId after) {
  const auto at = batches_.find(id);
  MERIDIAN_CHECK(at != batches_.end());
  Batch& batch = at->second;
  if (batch.uses[place] == Use::kRead) {
    --batch.reads_running;
    ++batch.reads_answered;
    batch.largest_answer = std::max(batch.largest_answer, answer.size());
    if (!batch.queued.empty()) to_look_at_.insert(id);
  }
  answer = Fitted(batch, place, std::move(answer));
  batch.bytes += answer.size();
  all_bytes_ += answer.size();
  batch.answers[place] = std::move(answer);
  batch.after = std::max(batch.after, after);
  if (--batch.awaited != 0) return std::nullopt;
  api::ClientAnswer whole;
  whole.values = std::move(batch.answers);
  if (batch.revise != nullptr) batch.revise(whole.values);
  Ended ended{batch.tag, api::EncodeAnswer(whole), batch.after};
  all_bytes_ -= batch.bytes;
  to_look_at_.erase(id);
  batches_.erase(at);
  return ended;
}

}  // namespace meridian::node
