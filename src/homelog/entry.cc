#include "homelog/entry.h"

#include "base/big_endian.h"
#include "base/check.h"
#include "base/hash.h"

namespace meridian::homelog {
namespace {

constexpr std::size_t kBytesOfAChange = 8;
constexpr std::size_t kBytesOfAHeader = 80;

}  // namespace

std::uint32_t ChainAfter(const EntryHeader& previous, std::uint64_t time_ms) {
  Bytes time;
  AppendBigEndian(time, time_ms);
  return static_cast<std::uint32_t>(HashOf(time, previous.chain));
}

std::size_t SizeOf(const std::vector<Change>& changes) {
  std::size_t bytes = 0;
  for (const Change& change : changes) {
    bytes += kBytesOfAChange + change.row.key.size() + (change.value ? change.value->size() : 0);
  }
  return bytes;
}

std::size_t SizeOf(const Entry& entry) {
  return kBytesOfAHeader + SizeOf(entry.changes);
}

void History::Extend(const Position& at) {
  MERIDIAN_CHECK(starts_.empty() || starts_.back().index < at.index);
  if (!starts_.empty() && starts_.back().term == at.term) return;
  if (starts_.size() >= kTermsMax) starts_.erase(starts_.begin());
  starts_.push_back(at);
}

void History::CutBehind(std::uint64_t index) {
  std::erase_if(starts_, [&](const Position& start) { return start.index > index; });
}

std::optional<std::size_t> History::PlaceOf(const Term& term) const {
  const auto at = std::ranges::find(starts_, term, &Position::term);
  if (at == starts_.end()) return std::nullopt;
  return static_cast<std::size_t>(at - starts_.begin());
}

bool History::Has(const Position& at) const {
  const std::optional<std::size_t> place = PlaceOf(at.term);
  return place && at.index >= starts_[*place].index && at.index <= EndOf(*place);
}

std::uint64_t History::CommonWith(const History& other, std::uint64_t length) const {
  for (std::size_t own = starts_.size(); own-- != 0;) {
    const std::optional<std::size_t> theirs = other.PlaceOf(starts_[own].term);
    if (theirs) return std::min({EndOf(own), other.EndOf(*theirs), length});
  }
  return 0;
}

}  // namespace meridian::homelog
