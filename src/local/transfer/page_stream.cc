#include "local/transfer/page_stream.h"

#include <algorithm>

#include "base/check.h"

namespace meridian::local {
namespace {

// A source keeps a cursor twice as long.
constexpr Duration kCursorTrustedFor = std::chrono::seconds(30);

std::size_t ApproximateBytesOf(const FillRows& answer) {
  static constexpr std::size_t kKnownRowBytes = 20;
  std::size_t bytes = answer.page ? answer.page->known.size() * kKnownRowBytes : 0;
  for (const crdt::RowUpdate& row : answer.rows) bytes += row.ApproximateBytes();
  return bytes;
}

// The keys of one hash tag differ in their tokens, but are as close together as a set's members.
bool AreOfOneSlot(ByteView one, ByteView other) {
  static constexpr std::size_t kPlacementAndSlotBytes = 4;
  return one.substr(0, kPlacementAndSlotBytes) == other.substr(0, kPlacementAndSlotBytes);
}

}  // namespace

PageStream::PageStream(Replica& replica, crdt::PartitionKey key, std::uint64_t& last_id, Copy copy)
    : replica_(replica),
      key_(key),
      last_id_(last_id),
      copy_(copy),
      pass_(key, copy == Copy::kComplete ? FillPass::Until::kFirstPageIsCovered
                                         : FillPass::Until::kNothingLacks) {
  Close();
}

// Credit beyond the last page would take up the window for a round trip. Tokens are hashes, so they
// tell how much is left, except within a large key.
bool PageStream::WantsCredit(std::size_t usual_pages) const {
  if (granted_.empty()) return !HasNext();
  if (number_ == 0 || is_from_log_ || pass_.has_all_pages()) return false;
  // An incomplete copy often lacks nothing of what a further source has.
  if (pages_ == 0) return copy_ == Copy::kComplete && under_way() < usual_pages;
  const double share = pass_.Share(replica_.ring().topology().partition_bits);
  return under_way() < 2 * pages_of_slot_ ||
         static_cast<double>(under_way()) * share < static_cast<double>(pages_) * (1 - share);
}

FillRequest PageStream::Open(Instant now) {
  last_request_at_ = now;
  FillRequest request = pass_.Request(next_id_, replica_.log());
  number_ = ++last_id_;
  request.stream = {number_, next_id_, true};
  if (copy_ == Copy::kComplete) request.stream.leaves = pass_.LeavesToSkip(replica_);
  return request;
}

// New ids keep out what is still on its way.
void PageStream::Close() {
  highest_id_ = last_id_;
  next_id_ = ++last_id_;
  number_ = 0;
  granted_.clear();
  arrived_.clear();
}

FillRequest PageStream::Grant(Instant now, FillWindow& window) {
  const std::uint64_t id = next_id_ + granted_.size();
  granted_.emplace_back(window.OnRequest(now)).is_repeated = id <= highest_id_;
  highest_id_ = std::max(highest_id_, id);
  last_id_ = std::max(last_id_, id);
  if (id == next_id_ && (number_ == 0 || now - last_request_at_ > kCursorTrustedFor))
    return Open(now);
  last_request_at_ = now;
  return {.key = key_, .stream = {number_, id}};
}

// The answer may come from either cursor, so the page behind it opens a third.
FillRequest PageStream::Repeat(Instant now) {
  granted_.assign(1, {.sent_at = now, .is_repeated = true});
  FillRequest request = Open(now);
  number_ = 0;
  return request;
}

bool PageStream::Receive(FillRows& answer) {
  const std::uint64_t id = answer.id;
  return id >= next_id_ && id <= highest_id_ && arrived_.try_emplace(id, std::move(answer)).second;
}

std::optional<std::size_t> PageStream::TakeNext(Instant now, FillWindow& window) {
  FillRows& answer = arrived_.at(next_id_);
  if (answer.streamed.after != pass_.after()) {
    Close();
    return 0;
  }
  std::optional<PageRange> range;
  const auto scan = [&] {
    if (auto scanned = pass_.Scan(replica_, answer)) range.emplace(*std::move(scanned));
  };
  if (!gate_.Try(replica_.turn(), scan)) return std::nullopt;
  MERIDIAN_CHECK(range.has_value() == answer.page.has_value());
  const std::size_t bytes = ApproximateBytesOf(answer);
  if (!granted_.empty()) {
    if (!granted_.front().is_repeated) window.OnAnswer(now, granted_.front(), bytes);
    granted_.pop_front();
  }
  pass_.Take(replica_, answer, std::move(range));
  has_ended_ = !answer.more;
  is_from_log_ = !answer.page;
  if (answer.page) ++pages_;
  if (answer.page && !pass_.after().empty() && pass_.after() == answer.page->to) {
    pages_of_slot_ = AreOfOneSlot(answer.streamed.after, pass_.after()) ? pages_of_slot_ + 1 : 0;
    arrived_.erase(next_id_++);
  } else {
    Close();
  }
  return bytes;
}

}  // namespace meridian::local
