// SORT and SORT_RO: the members of a list, set or sorted set, in the order of their own text or of
// other keys.
//
//     SORT_RO {shop}ids BY {shop}item:*->price GET {shop}name:* LIMIT 0 10
//
// Outside a home, a pattern must stay in the key's slot, as in Redis Cluster. Otherwise the command
// would be ordered neither with the writes to those keys nor within its own pipeline.

#include <algorithm>
#include <cerrno>
#include <cmath>
#include <cstdlib>
#include <tuple>

#include "base/cluster_slot.h"
#include "redis/command_table.h"
#include "types/keys/list_key.h"
#include "types/keys/sorted_set_key.h"
#include "types/keys/string_key.h"

namespace meridian::redis {
namespace {

constexpr std::size_t kSortLookupsMax = 100'000;
constexpr std::size_t kSortBytesMax = std::size_t{64} << 20;
constexpr std::size_t kWorkOfASortedMember = 4;
constexpr std::size_t kSortBytesOfARow = 256;

struct SortOptions {
  // Returns the part of so many members that LIMIT leaves.
  types::RankSpan PartOf(std::size_t size) const {
    const std::size_t first =
        std::min(size, static_cast<std::size_t>(std::max<std::int64_t>(offset, 0)));
    return {first, std::min(size - first, limit < 0 ? size : static_cast<std::size_t>(limit))};
  }

  bool may_store = false;
  bool is_in_home = false;
  std::optional<ByteView> destination{};
  bool sorts = true;
  bool is_descending = false;
  bool by_text = false;
  std::int64_t offset = 0;
  std::int64_t limit = -1;
  std::optional<ByteView> by{};
  std::vector<ByteView> gets{};
};

// A tag before the star decides the slot, whatever takes the star's place.
bool MayLeaveSlot(ByteView pattern, ByteView key) {
  const std::size_t star = pattern.find('*');
  if (star == ByteView::npos) return false;
  const std::size_t open = pattern.find('{');
  const std::size_t close = pattern.find('}', open);
  return close > star || close == open + 1 || SlotOf(pattern) != SlotOf(key);
}

// Returns an error, or nothing.
Bytes ReadSortOptions(Words words, SortOptions& options) {
  for (std::size_t i = 2; i < words.size(); ++i) {
    const Bytes& word = words[i];
    if (IsWord(word, "asc") || IsWord(word, "desc")) {
      options.is_descending = IsWord(word, "desc");
    } else if (IsWord(word, "alpha")) {
      options.by_text = true;
    } else if (IsWord(word, "limit") && i + 2 < words.size()) {
      const std::optional<std::int64_t> offset = IntegerIn(words[++i]);
      const std::optional<std::int64_t> limit = IntegerIn(words[++i]);
      if (!offset || !limit) return Bytes(kNoInteger);
      options.offset = *offset;
      options.limit = *limit;
    } else if (options.may_store && IsWord(word, "store") && i + 1 < words.size()) {
      options.destination = words[++i];
    } else if ((IsWord(word, "by") || IsWord(word, "get")) && i + 1 < words.size()) {
      const ByteView pattern = words[++i];
      if (!options.is_in_home && MayLeaveSlot(pattern, words[1])) {
        return "ERR " + Upper(word) +
               " option of SORT denied when keys formed by the pattern may be in different slots; "
               "give the pattern the key's {tag}";
      }
      if (IsWord(word, "by")) {
        options.by = pattern;
        options.sorts &= pattern.find('*') != ByteView::npos;
      } else {
        options.gets.push_back(pattern);
      }
    } else {
      return Bytes(kSyntax);
    }
  }
  return {};
}

// Looks up what patterns name, within the limits of one command.
class PatternReader {
 public:
  explicit PatternReader(Slot& slot) : slot_(slot) {}

  // "#" is the member itself. Otherwise the member takes the place of the first star, and "->"
  // behind that names a field. A key of another type has nothing.
  std::optional<Item> Read(ByteView pattern, ByteView member) {
    if (IsExhausted()) return std::nullopt;
    std::optional<Item> item = pattern == "#" ? Item{.value = member} : Find(pattern, member);
    const std::size_t bytes = pattern.size() + member.size() + (item ? item->text().size() : 0);
    bytes_ += bytes + sizeof(Item);
    return slot_.Afford(1 + bytes / kSortBytesOfARow) ? item : std::nullopt;
  }

  bool IsExhausted() const { return lookups_ > kSortLookupsMax || bytes_ > kSortBytesMax; }

 private:
  std::optional<Item> Find(ByteView pattern, ByteView member) {
    const std::size_t star = pattern.find('*');
    if (star == ByteView::npos) return std::nullopt;
    ++lookups_;
    const std::size_t arrow = pattern.find("->", star);
    const bool has_field = arrow != ByteView::npos && arrow + 2 < pattern.size();
    Bytes key(has_field ? pattern.substr(0, arrow) : pattern);
    key.replace(star, 1, member);
    if (!has_field) return types::String::Read(slot_, key);
    std::optional<types::Collection> hash = types::Collection::Open(slot_, key, Shape::kHash);
    return hash ? hash->Find(pattern.substr(arrow + 2)) : std::nullopt;
  }

  Slot& slot_;
  std::size_t lookups_ = 0;
  std::size_t bytes_ = 0;
};

// Unlike a score, it may be empty or begin with blanks.
std::optional<double> SortWeightIn(ByteView text) {
  const Bytes terminated(text);
  char* end = nullptr;
  errno = 0;
  const double number = std::strtod(terminated.c_str(), &end);
  return *end != '\0' || errno == ERANGE || std::isnan(number) ? std::nullopt
                                                               : std::optional(number);
}

// Returns false if a weight is no number. A missing weight is 0, or comes before every text.
bool SortMembers(std::vector<Bytes>& members, const SortOptions& options, PatternReader& patterns) {
  using Weighed = std::tuple<double, std::optional<Bytes>, Bytes>;
  std::vector<Weighed> weighed;
  weighed.reserve(members.size());
  bool are_numbers = true;
  for (Bytes& member : members) {
    auto& [number, text, name] = weighed.emplace_back(0, std::nullopt, std::move(member));
    const std::optional<Item> weight =
        options.by ? patterns.Read(*options.by, name) : Item{.value = name};
    if (weight && options.by_text && options.by) text = weight->text();
    if (!weight || options.by_text) continue;
    const std::optional<double> parsed = SortWeightIn(weight->text());
    are_numbers &= parsed.has_value();
    number = parsed.value_or(0);
  }
  std::ranges::sort(weighed);
  if (options.is_descending) std::ranges::reverse(weighed);
  const types::RankSpan part = options.PartOf(weighed.size());
  members.resize(part.count);
  for (std::size_t i = 0; i < part.count; ++i)
    members[i] = std::move(std::get<2>(weighed[part.first + i]));
  return are_numbers;
}

// Returns all members if they are to be sorted, or else those within the limit. Returns nothing if
// the key has another type.
std::optional<std::vector<Bytes>> MembersToSort(ByteView key, const SortOptions& options,
                                                Slot& slot) {
  const auto part_of = [&](std::size_t size) {
    return options.sorts ? types::RankSpan{0, size} : options.PartOf(size);
  };
  std::vector<Bytes> members;
  if (std::optional<types::Collection> set = types::Collection::Open(slot, key, Shape::kSet)) {
    std::vector<Item> all = set->ReadAll();
    const types::RankSpan part = part_of(all.size());
    for (Item& member : std::span(all).subspan(part.first, part.count))
      members.push_back(std::move(member.name));
    return members;
  }
  const auto directed_part_of = [&](std::size_t size) {
    types::RankSpan part = part_of(size);
    if (options.is_descending) part.first = size - part.first - part.count;
    return part;
  };
  if (std::optional<types::List> list = types::List::Open(slot, key)) {
    const types::RankSpan part = directed_part_of(list->Size());
    for (const ByteView element : list->Slice(part.first, part.count))
      members.emplace_back(element);
  } else if (std::optional<types::SortedSet> set = types::SortedSet::Open(slot, key)) {
    const Ranking ranking = set->Ranks();
    for (const ScoredName& member : set->Slice(ranking, directed_part_of(ranking.size())))
      members.emplace_back(member.name);
  } else {
    return std::nullopt;
  }
  if (options.is_descending) std::ranges::reverse(members);
  return members;
}

void ShowSorted(const std::vector<Bytes>& members, const SortOptions& options,
                PatternReader& patterns, Reply& reply) {
  reply.Array(members.size() * std::max<std::size_t>(options.gets.size(), 1));
  for (const Bytes& member : members) {
    if (patterns.IsExhausted()) break;
    if (options.gets.empty()) reply.Text(member);
    for (const ByteView pattern : options.gets)
      ReplyWithItem(reply, patterns.Read(pattern, member));
  }
}

// What a pattern does not find is stored as an empty element.
void StoreSorted(ByteView destination, std::vector<Bytes> members, const SortOptions& options,
                 PatternReader& patterns, Slot& slot, Reply& reply) {
  std::vector<Bytes> elements;
  for (Bytes& member : members) {
    for (const ByteView pattern : options.gets)
      elements.emplace_back(patterns.Read(pattern, member).value_or(Item{}).text());
    if (options.gets.empty()) elements.push_back(std::move(member));
    if (patterns.IsExhausted()) return;
  }
  reply.Count(elements.size());
  slot.Open(destination).Erase();
  if (elements.empty()) return;
  std::optional<types::List> list = types::List::Open(slot, destination);
  if (list) list->Push(types::ListEnd::kRight, elements);
  slot.home()->Open(destination).NoteInstead("sortstore");
}

template <bool kMayStore>
void ShowOrStoreSorted(Words words, Slot& slot, Reply& reply) {
  SortOptions options{.may_store = kMayStore, .is_in_home = slot.home() != nullptr};
  const Bytes error = ReadSortOptions(words, options);
  if (!error.empty()) return reply.Error(error);
  // What is stored or seen by a script must not depend on how a set is kept.
  if (options.is_in_home && !options.sorts && slot.Open(words[1]).Has(Shape::kSet)) {
    options.sorts = options.by_text = true;
    options.by.reset();
  }
  std::optional<std::vector<Bytes>> members = MembersToSort(words[1], options, slot);
  if (!members) return reply.Error(kWrongType);
  if (!slot.Afford(members->size() * kWorkOfASortedMember)) return;
  PatternReader patterns(slot);
  if (options.sorts && !SortMembers(*members, options, patterns))
    return reply.Error("ERR One or more scores can't be converted into double");
  // Which members are shown is not known until all weights have been read.
  if (slot.IsSpoiled()) return;
  options.destination
      ? StoreSorted(*options.destination, *std::move(members), options, patterns, slot, reply)
      : ShowSorted(*members, options, patterns, reply);
  if (patterns.IsExhausted())
    reply.Fail(
        OverLimit("ERR BY and GET may look up 100,000 keys and 64 MiB; ask for less at once"));
}

constexpr RedisCommand kSortCommands[] = {
    {"sort", -2, Use::kWrites, 1, 1, 1, ShowOrStoreSorted<true>, "generic",
     "Returns or stores the members of a list, set or sorted set in another order.",
     "ALPHA compares bytes", kNeedsHome | kStoresByOption},
    {"sort_ro", -2, Use::kReads, 1, 1, 1, ShowOrStoreSorted<false>, "generic",
     "Returns the members of a list, set or sorted set in another order.",
     "patterns need the key's {tag}, as in Redis Cluster; ALPHA compares bytes"},
};

}  // namespace

std::span<const RedisCommand> SortCommands() {
  return kSortCommands;
}

}  // namespace meridian::redis
