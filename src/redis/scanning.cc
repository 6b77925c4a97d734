#include "redis/scanning.h"

#include <algorithm>
#include <charconv>
#include <limits>
#include <memory>
#include <utility>

#include "base/big_endian.h"
#include "base/cluster_slot.h"
#include "base/codec.h"
#include "base/double_text.h"
#include "base/hash.h"
#include "redis/command_table.h"
#include "redis/program.h"
#include "redis/scan_places.h"
#include "redis/text.h"

namespace meridian::redis {
namespace {

constexpr std::size_t kTokenAt = 2;  // of a place, behind the placement
constexpr std::uint64_t kCursorMax = std::numeric_limits<std::int64_t>::max();
// A short cursor is this number plus the upper 48 bits of a token.
constexpr std::uint64_t kShortCursorBase = std::uint64_t{1} << 52;
constexpr int kShortCursorShift = 16;
constexpr std::int64_t kKeysLeast = 10;       // of a page
constexpr std::int64_t kElementsLeast = 512;  // as Redis, which returns small ones whole
constexpr std::size_t kNamesBytesMax = std::size_t{64} << 20;
constexpr ByteView kNoCursor = "ERR invalid cursor";

constexpr std::int64_t kElementsLeastInside = 5000;  // Each page costs a read of the whole key.

struct ScanOptions {
  std::uint64_t cursor = 0;
  Bytes pattern = "*";
  std::int64_t count = 10;
  Bytes type;  // empty: all
  bool has_values = true;
  ByteView error{};
};

std::optional<std::uint64_t> CursorIn(ByteView text) {
  std::uint64_t cursor = 0;
  const auto parsed = std::from_chars(text.data(), text.data() + text.size(), cursor);
  const bool is_whole = parsed.ec == std::errc() && parsed.ptr == text.data() + text.size();
  return is_whole && !text.empty() ? std::optional(cursor) : std::nullopt;
}

// The cursor is the word `at`.
ScanOptions OptionsOf(const Call& call, std::size_t at, bool has_type, bool has_values) {
  ScanOptions options;
  const auto refuse = [](ByteView why) { return ScanOptions{.error = why}; };
  const std::optional<std::uint64_t> cursor = CursorIn(call.words[at]);
  if (!cursor) return refuse(kNoCursor);
  options.cursor = *cursor;
  for (std::size_t i = at + 1; i < call.words.size(); ++i) {
    if (has_values && IsWord(call.words[i], "novalues")) {
      options.has_values = false;
      continue;
    }
    if (i + 1 == call.words.size()) return refuse(kSyntax);
    const Bytes& option = call.words[i++];
    if (IsWord(option, "match")) {
      options.pattern = call.words[i];
    } else if (IsWord(option, "count")) {
      const std::optional<std::int64_t> count = IntegerIn(call.words[i]);
      if (!count) return refuse(kNoInteger);
      if (*count < 1) return refuse(kSyntax);
      options.count = *count;
    } else if (has_type && IsWord(option, "type")) {
      options.type = Lower(call.words[i]);
    } else {
      return refuse(kSyntax);
    }
  }
  return options;
}

std::uint32_t LimitOf(std::int64_t count, std::int64_t least) {
  return static_cast<std::uint32_t>(std::clamp<std::int64_t>(count, least, api::kPageMax));
}

bool IsOfType(const api::ListedKey& key, ByteView type) {
  return type.empty() || std::ranges::any_of(key.kinds, [&](api::Kind kind) {
           return types::NameOf(types::ShapeOf(kind)) == type;
         });
}

api::KeyPage KeysIn(const api::ClientAnswer& answer) {
  if (answer.values.empty()) return {};
  Result<api::KeyPage> page = Decode<api::KeyPage>(answer.values[0]);
  return page ? std::move(*page) : api::KeyPage{};
}

void ReplyWithPage(Call& call, std::uint64_t cursor, const std::vector<Bytes>& entries) {
  call.reply.Array(2);
  call.reply.Text(std::to_string(cursor));
  call.reply.Array(entries.size());
  for (const Bytes& entry : entries) call.reply.Text(entry);
}

// Goes through all keys that begin so; `take` returns whether it wants more.
void ReadAllKeys(Call& call, api::ListKeys list, std::function<bool(Call&, api::KeyPage&)> take,
                 Call::Then then) {
  api::ListKeys next = list;
  call.Ask({std::move(list)}, [next = std::move(next), take = std::move(take),
                               then = std::move(then)](Call& asked) mutable {
    api::KeyPage page = KeysIn(asked.answers[0]);
    next.after = page.next;
    if (!take(asked, page)) return;
    if (next.after.empty()) return then(asked);
    ReadAllKeys(asked, std::move(next), std::move(take), std::move(then));
  });
}

api::ListKeys AllKeysOf(const Call& call, Bytes prefix) {
  api::ListKeys list;
  list.space = call.database.space;
  list.prefix = std::move(prefix);
  list.limit = api::kPageMax;
  return list;
}

// Adds the keys of the slots that no index could count, from this place on, and replies.
void ListUncounted(Call& call, api::KeyCount count, const Bytes& place) {
  const auto place_of = [&](std::uint32_t slot) {
    Bytes begin;
    AppendBigEndian(begin, call.database.placement);
    AppendBigEndian(begin, std::uint64_t{slot} << (64 - kSlotBits));
    return begin;
  };
  std::erase_if(count.uncounted, [&](api::SlotSpan span) {
    return span.end < 1U << kSlotBits && place_of(span.end) <= place;
  });
  if (count.uncounted.empty()) return call.reply.Integer(static_cast<std::int64_t>(count.keys));
  api::ListKeys list = AllKeysOf(call, {});
  list.after = std::max(place, place_of(count.uncounted.front().begin));
  call.Ask({std::move(list)}, [count = std::move(count)](Call& asked) mutable {
    const api::KeyPage page = KeysIn(asked.answers[0]);
    for (const api::ListedKey& key : page.keys) {
      const std::uint32_t slot = SlotOf(key.key);
      const auto span = std::ranges::upper_bound(count.uncounted, slot, {}, &api::SlotSpan::end);
      if (span != count.uncounted.end() && span->begin <= slot) ++count.keys;
    }
    if (page.next.empty()) count.uncounted.clear();
    ListUncounted(asked, std::move(count), page.next);
  });
}

void ReplyWithElements(Call& call, const ScanOptions& options, Shape shape,
                       const Elements& elements, std::uint64_t cursor) {
  std::vector<Bytes> entries;
  for (const api::ListedElement& element : elements) {
    if (!Matches(options.pattern, element.name)) continue;
    entries.push_back(element.name);
    const bool has_value = shape == Shape::kHash && options.has_values;
    if (has_value) entries.push_back(TextOf(element).value_or(Bytes()));
    if (shape == Shape::kSortedSet) entries.push_back(FullText(ScoreOf(element)));
  }
  ReplyWithPage(call, cursor, entries);
}

// A transaction cannot remember a place. Its pages follow the order of the names' hashes instead,
// and its cursor is the next hash.
void ScanInside(Call& call, const ScanOptions& options, Shape shape) {
  CollectPages(call, call.words[1], shape, [options, shape](Call& read, const Elements& all) {
    const auto place_of = [](const api::ListedElement& one) {
      return (HashOf(one.name) >> 12) + 1;
    };
    std::vector<std::uint64_t> places;
    for (const api::ListedElement& one : all) {
      if (place_of(one) >= options.cursor) places.push_back(place_of(one));
    }
    std::ranges::sort(places);
    const auto count = std::min(std::ssize(places), std::max(options.count, kElementsLeastInside));
    const std::uint64_t last = count == 0 ? 0 : *(places.begin() + count - 1);
    Elements page;
    std::ranges::copy_if(all, std::back_inserter(page), [&](const api::ListedElement& one) {
      return options.cursor <= place_of(one) && place_of(one) <= last;
    });
    ReplyWithElements(read, options, shape, page, count == std::ssize(places) ? 0 : last + 1);
  });
}

// Behind a balancer of load the cursor may be another node's.
void FindPlace(Call& call, std::uint64_t cursor,
               const std::function<void(Call&, const Bytes&)>& then) {
  constexpr ByteView kUnknown = "ERR unknown or expired cursor on this node: begin again with 0";
  if (cursor == 0) return then(call, {});
  if (const auto place = call.around->places->Find(cursor)) return then(call, *place);
  const api::Broadcast question{PlaceQuestion(cursor)};
  if (call.client->grant && !api::ObjectionTo(*call.client->grant, question).empty())
    return call.Fail(kUnknown);
  call.Ask({question}, [then, kUnknown](Call& asked) {
    const std::vector<Bytes>& places = asked.answers[0].values;
    const auto found = std::ranges::find_if_not(places, &Bytes::empty);
    found == places.end() ? asked.Fail(kUnknown) : then(asked, *found);
  });
}

}  // namespace

std::uint64_t CursorOf(ByteView place, const Database& database) {
  if (place.size() < kTokenAt + sizeof(std::uint64_t)) return 0;
  const auto token = ReadBigEndian<std::uint64_t>(place.substr(kTokenAt));
  if (database.is_sequenced) return kShortCursorBase + (token >> kShortCursorShift);
  return std::min((token >> 1) + 1, kCursorMax);
}

Bytes PlaceOf(std::uint64_t cursor, const Database& database) {
  const std::uint64_t upper_bits = cursor - kShortCursorBase;
  const bool is_short = database.is_sequenced && upper_bits <= UINT64_MAX >> kShortCursorShift;
  Bytes place;
  AppendBigEndian(place, database.placement);
  AppendBigEndian(
      place, is_short ? upper_bits << kShortCursorShift : (std::min(cursor, kCursorMax) - 1) << 1);
  return place;
}

void ScanKeys(Call& call) {
  const ScanOptions options = OptionsOf(call, 1, true, false);
  if (!options.error.empty()) return call.Fail(options.error);
  api::ListKeys list = AllKeysOf(call, {});
  list.limit = LimitOf(options.count, kKeysLeast);
  if (options.cursor != 0) list.after = PlaceOf(options.cursor, call.database);
  call.Ask({std::move(list)}, [options](Call& asked) {
    const api::KeyPage page = KeysIn(asked.answers[0]);
    std::vector<Bytes> keys;
    for (const api::ListedKey& key : page.keys) {
      if (IsOfType(key, options.type) && Matches(options.pattern, key.key)) keys.push_back(key.key);
    }
    ReplyWithPage(asked, CursorOf(page.next, asked.database), keys);
  });
}

void KeysMatching(Call& call) {
  const Bytes pattern = call.words[1];
  const auto keys = std::make_shared<std::vector<Bytes>>();
  const auto take = [=, bytes = std::size_t{0}](Call& asked, api::KeyPage& page) mutable {
    for (api::ListedKey& key : page.keys) {
      if (!Matches(pattern, key.key)) continue;
      bytes += key.key.size();
      keys->push_back(std::move(key.key));
    }
    if (bytes <= kNamesBytesMax) return true;
    asked.reply.Error("ERR the key names exceed 64 MiB; use SCAN");
    return false;
  };
  ReadAllKeys(call, AllKeysOf(call, PrefixOf(pattern)), take, [keys](Call& asked) {
    asked.reply.Array(keys->size());
    for (const Bytes& key : *keys) asked.reply.Text(key);
  });
}

void CountKeys(Call& call) {
  call.Ask({api::CountKeys{{call.database.space}}}, [](Call& asked) {
    const std::vector<Bytes>& values = asked.answers[0].values;
    Result<api::KeyCount> count = Decode<api::KeyCount>(values.empty() ? ByteView() : values[0]);
    count ? ListUncounted(asked, *std::move(count), {}) : asked.FailWith(DamagedResult());
  });
}

void AnyKey(Call& call) {
  api::ListKeys list = AllKeysOf(call, {});
  list.limit = kKeysLeast;
  const auto take = [](Call& asked, const api::KeyPage& page) {
    if (!page.keys.empty()) asked.reply.Text(asked.Dice().Pick(page.keys).key);
    return page.keys.empty();
  };
  const auto from_the_start = [list, take](Call& asked) {
    ReadAllKeys(asked, list, take, [](Call& none) { none.reply.Null(); });
  };
  list.after = PlaceOf(call.Dice().Between(1, kCursorMax), call.database);
  ReadAllKeys(call, std::move(list), take, from_the_start);
}

void ScanElements(Call& call, Shape shape) {
  const ScanOptions options = OptionsOf(call, 2, false, shape == Shape::kHash);
  if (options.error == kNoCursor) return call.Fail(options.error);
  if (!options.error.empty()) {  // Redis looks at the key before the options.
    return LookAtOne(call, call.words[1], [=](Call& looked, const KeyState& state) {
      if (!state.Exists()) return ReplyWithPage(looked, 0, {});
      looked.Fail(state.Has(shape) ? options.error : kWrongType);
    });
  }
  if (call.around->places == nullptr) return ScanInside(call, options, shape);
  api::List list = call.About<api::List>(call.words[1]);
  list.kind = KindOf(shape);
  list.limit = LimitOf(options.count, kElementsLeast);
  FindPlace(call, options.cursor, [=](Call& found, const Bytes& place) mutable {
    list.after = place;
    AskUnlessOther(found, found.words[1], shape, {std::move(list)}, [options, shape](Call& asked) {
      const auto& values = asked.answers[0].values;
      auto page = Decode<api::ElementPage>(values.empty() ? Bytes() : values[0]);
      if (!page) page = api::ElementPage{};
      ReplyWithElements(asked, options, shape, page->elements,
                        page->next.empty() ? 0 : asked.around->places->Note(page->next));
    });
  });
}

}  // namespace meridian::redis
