// LCS: what two strings have in common.

#include <utility>

#include "redis/command_table.h"
#include "redis/subsequence.h"
#include "types/keys/string_key.h"

namespace meridian::redis {
namespace {

// The table then has as many cells as Redis allows by default.
constexpr std::size_t kSubsequenceTableBytesMax = std::size_t{16} << 20;
constexpr std::size_t kSubsequenceBytesOfARow = 128;

struct SubsequenceOptions {
  bool wants_length = false;
  bool wants_places = false;
  bool with_lengths = false;
  std::int64_t shortest_run = 0;
};

// Returns an error, or nothing.
ByteView ReadSubsequenceOptions(Words words, SubsequenceOptions& options) {
  for (std::size_t i = 3; i < words.size(); ++i) {
    if (IsWord(words[i], "len")) {
      options.wants_length = true;
    } else if (IsWord(words[i], "idx")) {
      options.wants_places = true;
    } else if (IsWord(words[i], "withmatchlen")) {
      options.with_lengths = true;
    } else if (IsWord(words[i], "minmatchlen") && i + 1 < words.size()) {
      const std::optional<std::int64_t> length = IntegerIn(words[++i]);
      if (!length) return kNoInteger;
      options.shortest_run = *length;
    } else {
      return kSyntax;
    }
  }
  if (options.wants_length && options.wants_places)
    return "ERR If you want both the length and indexes, please just use IDX.";
  return {};
}

void ReplyWithRuns(Reply& reply, std::vector<CommonRun> runs, const SubsequenceOptions& options) {
  std::erase_if(runs,
                [&](CommonRun run) { return std::cmp_less(run.length, options.shortest_run); });
  reply.Array(runs.size());
  for (const CommonRun& run : runs) {
    reply.Array(options.with_lengths ? 3 : 2);
    for (const std::size_t begin : {run.in_first, run.in_second}) {
      reply.Array(2);
      reply.Count(begin);
      reply.Count(begin + run.length - 1);
    }
    if (options.with_lengths) reply.Count(run.length);
  }
}

void FindSubsequence(Words words, Slot& slot, Reply& reply) {
  const std::optional<types::String> first = types::String::Open(slot, words[1]);
  const std::optional<types::String> second = types::String::Open(slot, words[2]);
  if (!first || !second) return reply.Error("ERR The specified keys must contain string values");
  SubsequenceOptions options;
  const ByteView error = ReadSubsequenceOptions(words, options);
  if (!error.empty()) return reply.Error(error);
  const std::size_t bytes = SubsequenceTableBytes(first->text(), second->text());
  if (bytes > kSubsequenceTableBytesMax)
    return reply.Error(
        "ERR Insufficient memory, transient memory for LCS exceeds proto-max-bulk-len");
  const std::size_t work = bytes + 8 * (first->text().size() + second->text().size());
  if (slot.IsSpoiled() || !slot.Afford(work / kSubsequenceBytesOfARow)) return;
  std::vector<CommonRun> runs = LongestCommonRuns(first->text(), second->text());
  Bytes common;
  for (auto run = runs.rbegin(); run != runs.rend(); ++run)
    common += first->text().substr(run->in_first, run->length);
  if (options.wants_length) return reply.Count(common.size());
  if (!options.wants_places) return reply.Text(common);
  reply.Map(2);
  reply.Text("matches");
  ReplyWithRuns(reply, std::move(runs), options);
  reply.Text("len");
  reply.Count(common.size());
}

constexpr RedisCommand kSubsequenceCommands[] = {
    {"lcs", -3, Use::kReads, 1, 2, 1, FindSubsequence, "string",
     "Finds the longest common subsequence of two strings.",
     "keys of two slots are read separately", kMayFallBack},
};

}  // namespace

std::span<const RedisCommand> SubsequenceCommands() {
  return kSubsequenceCommands;
}

}  // namespace meridian::redis
