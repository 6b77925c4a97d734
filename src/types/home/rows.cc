#include "types/home/rows.h"

#include <algorithm>
#include <ranges>

#include "base/count_text.h"
#include "base/hash.h"
#include "crdt/hybrid_clock.h"

namespace meridian::types {
namespace {

// Reading a row takes about as long as visiting so many entries of a page.
constexpr std::size_t kWorkOfARead = 4;
constexpr std::size_t kReleasedBytesOfOneWork = 2048;
constexpr std::size_t kPartOfAFullRequest = 8;

std::size_t BytesOfValue(const StoredValue& stored) {
  return stored.value ? stored.value->size() : 0;
}

}  // namespace

HomeRows::Cached* HomeRows::Find(NamespaceId space, const Bytes& row) {
  const auto at = cached_.lower_bound(NameView(space, row));
  if (at != cached_.end() && at->first.first == space && at->first.second == row)
    return &at->second;
  if (!Afford(kWorkOfARead)) return nullptr;
  Cached& read = cached_
                     .emplace_hint(at, std::piecewise_construct, std::forward_as_tuple(space, row),
                                   std::forward_as_tuple(source_.Read(space, row)))
                     ->second;
  usage_.read_bytes += BytesOfValue(read);
  return &read;
}

const StoredValue& HomeRows::Read(NamespaceId space, const Bytes& row) {
  static const StoredValue kNothing;
  Cached* const cached = Find(space, row);
  if (cached == nullptr) return kNothing;
  if (cached->is_released) {
    *cached = Cached{source_.Read(space, row)};
    usage_.read_bytes += BytesOfValue(*cached);
  }
  return *cached;
}

void HomeRows::Release(NamespaceId space, const Bytes& row) {
  if (const auto at = cached_.find(NameView(space, row)); at != cached_.end()) Release(at->second);
}

void HomeRows::Release(Cached& cached) {
  if (cached.is_written || !cached.value) return;
  usage_.released_bytes += cached.value->size();
  usage_.work += cached.value->size() / kReleasedBytesOfOneWork;
  cached.value.reset();
  cached.is_released = true;
}

void HomeRows::Write(NamespaceId space, const Bytes& row, std::optional<Bytes> value) {
  Cached* const cached = Find(space, row);
  if (cached == nullptr) return;
  ++writes_;
  if (!value) Release(*cached);
  Cached written{{std::move(value), std::max(crdt::Stamp::Of(now_).packed, cached->stamp) + 1},
                 true};
  if (cached->is_written) {
    usage_.written_bytes -= BytesOfValue(*cached);
  } else {
    ++usage_.written_rows;
    usage_.written_bytes += row.size();
  }
  usage_.written_bytes += BytesOfValue(written);
  undo_.emplace_back(cached, std::exchange(*cached, std::move(written)));
}

RowListing HomeRows::List(NamespaceId space, PositionRange range, std::size_t rows_max) {
  NoteDependsOnAll();
  if (!Afford(rows_max)) return {{}, range.to};
  RowListing listing = source_.List(space, range, rows_max);
  const auto is_written = [&](const Bytes& row) {
    const auto at = cached_.find(NameView(space, row));
    return at != cached_.end() && at->second.is_written;
  };
  std::erase_if(listing.rows, is_written);
  if (usage_.written_rows == 0 || !Afford(usage_.written_rows)) return listing;
  for (const auto& [name, cached] : cached_) {
    if (name.first != space || !cached.is_written || !cached.value) continue;
    const std::uint64_t position = TokenOf(space, name.second).value >> PositionRange::kShift;
    if (position >= range.from && position < listing.until) listing.rows.push_back(name.second);
  }
  return listing;
}

void HomeRows::Commit() {
  undo_.clear();
  committed_ = usage_;
}

// The usage goes back too, so that the request can still write its receipt.
void HomeRows::Rollback() {
  for (auto& [cached, before] : undo_ | std::views::reverse) *cached = std::move(before);
  undo_.clear();
  usage_ = committed_;
  refusal_.reset();
}

bool HomeRows::Afford(std::size_t work) {
  usage_.work += std::min(work, limits_.home_work() + 1);
  return !IsTooLarge();
}

void HomeRows::Refuse(SlotRefusal::Cause cause, std::string message) {
  if (!refusal_) refusal_ = {cause, std::move(message)};
}

std::optional<SlotRefusal> HomeRows::TakeRefusal() {
  if (!IsTooLarge()) return std::exchange(refusal_, std::nullopt);
  return SlotRefusal{SlotRefusal::Cause::kInvalid,
                     limits_.Exceeded("a command, script or transaction may " +
                                      TextOf(ExceededLimit()) + "; do it in parts")};
}

HomeRows::Limit HomeRows::ExceededLimit() const {
  if (usage_.written_rows > limits_.home_written_rows()) return Limit::kWrittenRows;
  if (usage_.written_bytes > limits_.home_written_bytes() / 2 * (is_indispensable_ ? 3 : 2))
    return Limit::kWrittenBytes;
  if (usage_.read_bytes > limits_.home_read_bytes() + usage_.released_bytes)
    return Limit::kReadBytes;
  return usage_.work > limits_.home_work() ? Limit::kWork : Limit::kNone;
}

std::string HomeRows::TextOf(Limit limit) const {
  if (limit == Limit::kWrittenRows)
    return "write or delete " + FormatCount(limits_.home_written_rows()) + " keys or pages";
  if (limit == Limit::kWrittenBytes) return "write " + MebibytesText(limits_.home_written_bytes());
  if (limit == Limit::kReadBytes) return "read " + MebibytesText(limits_.home_read_bytes());
  return "do the work of reading " + FormatCount(limits_.home_work()) +
         " elements, and one that it sorts or removes counts several times";
}

bool HomeRows::IsFull() const {
  static constexpr CommandLimits kLeast;
  return usage_.work > kLeast.home_work() / kPartOfAFullRequest ||
         usage_.read_bytes > kLeast.home_read_bytes() / kPartOfAFullRequest ||
         usage_.written_rows > kLeast.home_written_rows() / kPartOfAFullRequest ||
         usage_.written_bytes > kLeast.home_written_bytes() / kPartOfAFullRequest;
}

}  // namespace meridian::types
