#include "redis/scan_options.h"

#include <algorithm>
#include <charconv>

#include "base/double_text.h"
#include "base/hash.h"
#include "types/home/home_key.h"

namespace meridian::redis {
namespace {

constexpr ByteView kNoCursor = "ERR invalid cursor";
constexpr std::int64_t kElementsLeastInside = 5000;  // Each page costs a read of the whole key.
constexpr std::int64_t kElementsOfAHomePage = 10'000;

std::optional<std::uint64_t> CursorIn(ByteView text) {
  std::uint64_t cursor = 0;
  const auto parsed = std::from_chars(text.data(), text.data() + text.size(), cursor);
  const bool is_whole = parsed.ec == std::errc() && parsed.ptr == text.data() + text.size();
  return is_whole && !text.empty() ? std::optional(cursor) : std::nullopt;
}

}  // namespace

ScanOptions ScanOptionsOf(Words words, std::optional<Shape> shape) {
  const std::size_t at = shape ? 2 : 1;
  ScanOptions options;
  const auto refuse = [](ByteView why) { return ScanOptions{.error = why}; };
  const std::optional<std::uint64_t> cursor = CursorIn(words[at]);
  if (!cursor) return refuse(kNoCursor);
  options.cursor = *cursor;
  for (std::size_t i = at + 1; i < words.size(); ++i) {
    if (shape == Shape::kHash && IsWord(words[i], "novalues")) {
      options.has_values = false;
      continue;
    }
    if (i + 1 == words.size()) return refuse(kSyntax);
    const Bytes& option = words[i++];
    if (IsWord(option, "match")) {
      options.pattern = words[i];
    } else if (IsWord(option, "count")) {
      const std::optional<std::int64_t> count = IntegerIn(words[i]);
      if (!count) return refuse(kNoInteger);
      if (*count < 1) return refuse(kSyntax);
      options.count = *count;
    } else if (!shape && IsWord(option, "type")) {
      options.type = Lower(words[i]);
    } else {
      return refuse(kSyntax);
    }
  }
  return options;
}

void ReplyWithPage(Reply& reply, std::uint64_t cursor, const std::vector<Bytes>& texts) {
  reply.Array(2);
  reply.Text(std::to_string(cursor));
  reply.Array(texts.size());
  for (const Bytes& text : texts) reply.Text(text);
}

void ReplyWithEntries(Reply& reply, std::uint64_t cursor, std::span<const Item> entries,
                      const ScanOptions& options, Shape shape) {
  std::vector<Bytes> texts;
  for (const Item& entry : entries) {
    if (!Matches(options.pattern, entry.name)) continue;
    texts.push_back(entry.name);
    if (shape == Shape::kHash && options.has_values) texts.emplace_back(entry.text());
    if (shape == Shape::kSortedSet) texts.push_back(FullText(entry.score));
  }
  ReplyWithPage(reply, cursor, texts);
}

// Redis looks at the key before the options.
void ScanByHashes(Words words, Shape shape, Slot& slot, Reply& reply) {
  const ScanOptions options = ScanOptionsOf(words, shape);
  if (options.error == kNoCursor) return reply.Error(options.error);
  std::optional<types::Collection> key = types::Collection::Open(slot, words[1], shape);
  if (!key) return reply.Error(kWrongType);
  if (!options.error.empty())
    return slot.Open(words[1]).Exists() ? reply.Error(options.error) : ReplyWithPage(reply, 0, {});
  if (types::HomeKey* const of_home = slot.Open(words[1]).home()) {
    const auto wanted = static_cast<std::uint64_t>(std::min(options.count, kElementsOfAHomePage));
    if (!of_home->Exists()) return ReplyWithPage(reply, 0, {});
    types::HomeKey::EntryPage page = of_home->ScanEntries(options.cursor, wanted);
    std::ranges::sort(page.entries, {}, &Item::name);
    return ReplyWithEntries(reply, page.cursor, page.entries, options, shape);
  }
  const auto place_of = [](const Item& entry) { return (HashOf(entry.name) >> 12) + 1; };
  std::vector<Item> entries = key->ReadAll();
  std::erase_if(entries, [&](const Item& entry) { return place_of(entry) < options.cursor; });
  std::vector<std::uint64_t> places;
  places.reserve(entries.size());
  for (const Item& entry : entries) places.push_back(place_of(entry));
  std::ranges::sort(places);
  const auto count = std::min(std::ssize(places), std::max(options.count, kElementsLeastInside));
  const std::uint64_t last = count == 0 ? 0 : *(places.begin() + count - 1);
  std::erase_if(entries, [&](const Item& entry) { return place_of(entry) > last; });
  ReplyWithEntries(reply, count == std::ssize(places) ? 0 : last + 1, entries, options, shape);
}

}  // namespace meridian::redis
