#include "redis/subsequence.h"

#include <array>
#include <cstdint>

namespace meridian::redis {
namespace {

std::size_t WordsForBitsOf(ByteView text) {
  return (text.size() + 63) / 64;
}

// This is the usual table of lengths, with a row for each byte of `first` and a column for each of
// `second`. It has only one bit for a cell, which is 0 where the length is greater than to its
// left. An addition then computes 64 cells at once.
std::vector<std::uint64_t> SubsequenceTable(ByteView first, ByteView second) {
  const std::size_t width = WordsForBitsOf(second);
  std::array<std::vector<std::uint64_t>, 256> places_of;
  for (const char byte : first) places_of[static_cast<std::uint8_t>(byte)].resize(width);
  for (std::size_t column = 0; column < second.size(); ++column) {
    std::vector<std::uint64_t>& places = places_of[static_cast<std::uint8_t>(second[column])];
    if (!places.empty()) places[column / 64] |= std::uint64_t{1} << column % 64;
  }
  std::vector<std::uint64_t> table;
  table.reserve(first.size() * width);
  for (const char byte : first) {
    bool carries = false;
    for (const std::uint64_t matches : places_of[static_cast<std::uint8_t>(byte)]) {
      const std::uint64_t above = table.size() < width ? UINT64_MAX : table[table.size() - width];
      const std::uint64_t sum = above + (above & matches) + (carries ? 1 : 0);
      carries = carries ? sum <= above : sum < above;
      table.push_back(sum | (above & ~matches));
    }
  }
  return table;
}

}  // namespace

std::size_t SubsequenceTableBytes(ByteView first, ByteView second) {
  return first.size() * WordsForBitsOf(second) * sizeof(std::uint64_t);
}

// The way back leaves out a byte of `second` wherever that loses nothing.
std::vector<CommonRun> LongestCommonRuns(ByteView first, ByteView second) {
  if (first.empty() || second.empty()) return {};
  const std::vector<std::uint64_t> table = SubsequenceTable(first, second);
  const std::size_t width = WordsForBitsOf(second);
  std::vector<CommonRun> runs;
  bool is_in_run = false;
  for (std::size_t rows = first.size(), columns = second.size(); rows != 0 && columns != 0;) {
    const std::size_t row = rows - 1;
    const std::size_t column = columns - 1;
    if (first[row] != second[column]) {
      const bool is_as_long_to_the_left =
          (table[row * width + column / 64] >> column % 64 & 1) != 0;
      --(is_as_long_to_the_left ? columns : rows);
      is_in_run = false;
      continue;
    }
    if (!is_in_run) runs.emplace_back();
    is_in_run = true;
    runs.back() = {--rows, --columns, runs.back().length + 1};
  }
  return runs;
}

}  // namespace meridian::redis
