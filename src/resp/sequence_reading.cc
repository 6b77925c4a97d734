#include "resp/sequence_reading.h"

#include <algorithm>
#include <utility>

namespace meridian::resp {

std::string DifferenceOf(const SequenceFingerprint& one, const SequenceFingerprint& other) {
  if (one.length != other.length) return "its length differs";
  if (one.elements != other.elements) return "its elements differ";
  if (one.last_id != other.last_id) return "its last ID differs";
  if (one.groups != other.groups) return "its groups, consumers or pending entries differ";
  if (one.counters && other.counters && one.counters != other.counters)
    return "its counters differ";
  return {};
}

void SequenceReading::AskPage(CommandWords words, ReadingRounds::Take take) {
  rounds_.ReadPage(std::move(words), page_count_, page_count_ * element_bytes_, std::move(take));
}

void SequenceReading::SizeNextPage(std::size_t largest_bytes) {
  static constexpr std::size_t kBytesBesideAnElement = 200;
  static constexpr std::size_t kElementsOfAPageMax = 10'000;
  static constexpr std::size_t kElementsOfAFairSample = 256;
  const std::size_t most =
      page_count_ < kElementsOfAFairSample ? 8 * page_count_ : kElementsOfAPageMax;
  element_bytes_ = largest_bytes + kBytesBesideAnElement;
  page_count_ = std::clamp<std::size_t>(rounds_.PageBytes() / element_bytes_, 1, most);
}

}  // namespace meridian::resp
