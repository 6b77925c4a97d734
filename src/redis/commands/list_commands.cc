// The commands on lists, which only homes have.

#include <algorithm>
#include <utility>

#include "redis/blocking.h"
#include "redis/command_table.h"
#include "types/keys/list_key.h"

namespace meridian::redis {
namespace {

using types::List;
using types::ListEnd;

constexpr ByteView kNotPositive = "ERR value is out of range, must be positive";
constexpr ByteView kRankOutOfRange =
    "ERR value is out of range, value must between -9223372036854775807 and 9223372036854775807";

std::optional<ListEnd> ListEndIn(ByteView word) {
  if (IsWord(word, "left")) return ListEnd::kLeft;
  return IsWord(word, "right") ? std::optional(ListEnd::kRight) : std::nullopt;
}

std::uint64_t MagnitudeOf(std::int64_t number) {
  const auto bits = static_cast<std::uint64_t>(number);
  return number < 0 ? ~bits + 1 : bits;
}

// A negative index counts from the right end.
std::optional<std::uint64_t> PlaceOfIndex(std::int64_t index, std::uint64_t size) {
  const std::uint64_t magnitude = MagnitudeOf(index);
  if (index < 0 ? magnitude > size : magnitude >= size) return std::nullopt;
  return index < 0 ? size - magnitude : magnitude;
}

// Returns the first place and the number of elements from one index to another.
std::pair<std::uint64_t, std::uint64_t> PlacesBetween(std::int64_t start, std::int64_t stop,
                                                      std::uint64_t size) {
  const auto length = static_cast<std::int64_t>(size);
  start = std::max<std::int64_t>(start < 0 ? start + length : start, 0);
  stop = std::min(stop < 0 ? stop + length : stop, length - 1);
  if (start > stop) return {0, 0};
  return {start, stop - start + 1};
}

template <class Text>
void ReplyWithElements(Reply& reply, const std::vector<Text>& elements) {
  reply.Array(elements.size());
  for (const Text& element : elements) reply.Text(element);
}

// The innermost element is pushed back first.
std::vector<Bytes> PopOwed(Slot& slot, List& list, const Bytes& key, ListEnd end,
                           std::uint64_t count) {
  std::vector<Bytes> elements = list.Pop(end, count);
  if (elements.empty()) return elements;
  std::vector<Bytes> push{end == ListEnd::kLeft ? "lpush" : "rpush", key};
  push.insert(push.end(), elements.rbegin(), elements.rend());
  slot.home()->Owe(std::move(push));
  return elements;
}

template <ListEnd kEnd, bool kCreates>
void PushElements(Words words, Slot& slot, Reply& reply) {
  std::optional<List> list = List::Open(slot, words[1]);
  if (!list) return reply.Error(kWrongType);
  if (kCreates || list->Size() != 0) list->Push(kEnd, words.subspan(2));
  reply.Count(list->Size());
}

template <ListEnd kEnd>
void PopElements(Words words, Slot& slot, Reply& reply) {
  if (words.size() > 3) return reply.Error(WrongArityOf(words));
  const bool has_count = words.size() == 3;
  const std::int64_t count = has_count ? IntegerIn(words[2]).value_or(-1) : 1;
  if (count < 0) return reply.Error(kNotPositive);
  std::optional<List> list = List::Open(slot, words[1]);
  if (!list) return reply.Error(kWrongType);
  if (list->Size() == 0) return has_count ? reply.NullArray() : reply.Null();
  const std::vector<Bytes> elements = PopOwed(slot, *list, words[1], kEnd, MagnitudeOf(count));
  has_count || elements.empty() ? ReplyWithElements(reply, elements) : reply.Text(elements[0]);
}

bool PopFromList(const Bytes& key, bool is_right, std::optional<std::uint64_t> count, Slot& slot,
                 Reply& reply) {
  std::optional<List> list = List::Open(slot, key);
  if (list ? list->Size() == 0 : SkipsOtherTypes(slot)) return false;
  if (!list) {
    reply.Error(kWrongType);
    return true;
  }
  const std::vector<Bytes> elements =
      PopOwed(slot, *list, key, is_right ? ListEnd::kRight : ListEnd::kLeft, count.value_or(1));
  reply.Array(2);
  reply.Text(key);
  count || elements.empty() ? ReplyWithElements(reply, elements) : reply.Text(elements[0]);
  return true;
}

constexpr Popping kPoppingOfLists{"left", "right", PopFromList};

template <ListEnd kEnd>
void AwaitElement(Words words, Slot& slot, Reply& reply) {
  AwaitOneElement(kPoppingOfLists, kEnd == ListEnd::kRight, words, slot, reply);
}

template <bool kWaits>
void PopFromAnyList(Words words, Slot& slot, Reply& reply) {
  PopFromAny(kPoppingOfLists, kWaits, words, slot, reply);
}

// It pushes first, so a list that is rotated never becomes empty and keeps its TTL.
void MoveBetweenLists(Words words, ListEnd from, ListEnd to, bool waits, Slot& slot, Reply& reply) {
  const std::optional<std::uint64_t> timeout_ms = waits ? TimeoutIn(words.back(), slot, reply) : 0;
  if (!timeout_ms) return;
  std::optional<List> source = List::Open(slot, words[1]);
  if (source ? source->Size() == 0 : SkipsOtherTypes(slot)) {
    return slot.home()->may_block() ? BlockOn(words.subspan(1, 1), *timeout_ms, slot, reply)
                                    : reply.Null();
  }
  std::optional<List> destination = List::Open(slot, words[2]);
  if (!source || !destination) return reply.Error(kWrongType);
  const Bytes element(source->At(from == ListEnd::kLeft ? 0 : source->Size() - 1));
  destination->Push(to, {&element, 1});
  source->Pop(from, 1);
  reply.Text(element);
}

template <bool kWaits>
void MoveElement(Words words, Slot& slot, Reply& reply) {
  const std::optional<ListEnd> from = ListEndIn(words[3]);
  const std::optional<ListEnd> to = ListEndIn(words[4]);
  if (!from || !to) return reply.Error(kSyntax);
  MoveBetweenLists(words, *from, *to, kWaits, slot, reply);
}

template <bool kWaits>
void MoveRightToLeft(Words words, Slot& slot, Reply& reply) {
  MoveBetweenLists(words, ListEnd::kRight, ListEnd::kLeft, kWaits, slot, reply);
}

void CountElements(Words words, Slot& slot, Reply& reply) {
  const std::optional<List> list = List::Open(slot, words[1]);
  list ? reply.Count(list->Size()) : reply.Error(kWrongType);
}

void ShowElement(Words words, Slot& slot, Reply& reply) {
  std::optional<List> list = List::Open(slot, words[1]);
  if (!list) return reply.Error(kWrongType);
  if (list->Size() == 0) return reply.Null();
  const std::optional<std::int64_t> index = IntegerIn(words[2]);
  if (!index) return reply.Error(kNoInteger);
  const std::optional<std::uint64_t> place = PlaceOfIndex(*index, list->Size());
  place ? reply.Text(list->At(*place)) : reply.Null();
}

void SetElement(Words words, Slot& slot, Reply& reply) {
  std::optional<List> list = List::Open(slot, words[1]);
  if (!list) return reply.Error(kWrongType);
  if (list->Size() == 0) return reply.Error("ERR no such key");
  const std::optional<std::int64_t> index = IntegerIn(words[2]);
  if (!index) return reply.Error(kNoInteger);
  const std::optional<std::uint64_t> place = PlaceOfIndex(*index, list->Size());
  if (!place) return reply.Error("ERR index out of range");
  list->Set(*place, words[3]);
  reply.Ok();
}

template <bool kTrims>
void ShowOrKeepElements(Words words, Slot& slot, Reply& reply) {
  const std::optional<std::int64_t> start = IntegerIn(words[2]);
  const std::optional<std::int64_t> stop = IntegerIn(words[3]);
  if (!start || !stop) return reply.Error(kNoInteger);
  std::optional<List> list = List::Open(slot, words[1]);
  if (!list) return reply.Error(kWrongType);
  const auto [first, count] = PlacesBetween(*start, *stop, list->Size());
  if (!kTrims) return ReplyWithElements(reply, list->Slice(first, count));
  list->Trim(first, count);
  reply.Ok();
}

void InsertElement(Words words, Slot& slot, Reply& reply) {
  const bool is_after = IsWord(words[2], "after");
  if (!is_after && !IsWord(words[2], "before")) return reply.Error(kSyntax);
  std::optional<List> list = List::Open(slot, words[1]);
  if (!list) return reply.Error(kWrongType);
  if (list->Size() == 0) return reply.Integer(0);
  const std::vector<std::uint64_t> pivot = list->Search(words[3], ListEnd::kLeft, UINT64_MAX, 0, 1);
  if (pivot.empty()) return reply.Integer(-1);
  list->Insert(pivot[0] + (is_after ? 1 : 0), words[4]);
  reply.Count(list->Size());
}

void RemoveElements(Words words, Slot& slot, Reply& reply) {
  const std::optional<std::int64_t> count = IntegerIn(words[2]);
  if (!count) return reply.Error(kNoInteger);
  std::optional<List> list = List::Open(slot, words[1]);
  if (!list) return reply.Error(kWrongType);
  std::vector<std::uint64_t> places =
      list->Search(words[3], *count < 0 ? ListEnd::kRight : ListEnd::kLeft, UINT64_MAX, 0,
                   *count == 0 ? UINT64_MAX : MagnitudeOf(*count));
  reply.Count(places.size());
  list->Remove(std::move(places));
}

void FindElement(Words words, Slot& slot, Reply& reply) {
  std::int64_t rank = 1;
  std::optional<std::int64_t> count;
  std::int64_t searched = 0;
  for (std::size_t i = 3; i < words.size(); i += 2) {
    if (i + 1 == words.size()) return reply.Error(kSyntax);
    const std::optional<std::int64_t> number = IntegerIn(words[i + 1]);
    if (IsWord(words[i], "rank")) {
      if (!number) return reply.Error(kNoInteger);
      rank = *number;
      if (rank == INT64_MIN) return reply.Error(kRankOutOfRange);
      if (rank != 0) continue;
      return reply.Error(
          "ERR RANK can't be zero: use 1 to start from the first match, 2 from the second ... or "
          "use negative to start from the end of the list");
    }
    const bool is_count = IsWord(words[i], "count");
    if (!is_count && !IsWord(words[i], "maxlen")) return reply.Error(kSyntax);
    if (!number || *number < 0)
      return reply.Error(is_count ? "ERR COUNT can't be negative" : "ERR MAXLEN can't be negative");
    is_count ? void(count = number) : void(searched = *number);
  }
  std::optional<List> list = List::Open(slot, words[1]);
  if (!list) return reply.Error(kWrongType);
  const auto or_all = [](std::int64_t number) {
    return number == 0 ? UINT64_MAX : MagnitudeOf(number);
  };
  const std::vector<std::uint64_t> places =
      list->Search(words[2], rank < 0 ? ListEnd::kRight : ListEnd::kLeft, or_all(searched),
                   MagnitudeOf(rank) - 1, or_all(count.value_or(1)));
  if (!count) return places.empty() ? reply.Null() : reply.Count(places[0]);
  reply.Array(places.size());
  for (const std::uint64_t place : places) reply.Count(place);
}

constexpr RedisCommand OnList(ByteView name, int arity, Use use, Handler handler, ByteView summary,
                              Flags flags = 0, int first_key = 1, int last_key = 1) {
  return {name,    arity,  use,     first_key, last_key,          1,
          handler, "list", summary, "",        kNeedsHome | flags};
}

constexpr RedisCommand kListCommands[] = {
    OnList("blmove", 6, Use::kWrites, MoveElement<true>,
           "Moves an element to another list, and waits if there is none.", kBlocks, 1, 2),
    OnList("blmpop", -5, Use::kWrites, PopFromAnyList<true>,
           "Pops elements from the first list that has any, and waits if none has.",
           kBlocks | kPops, 3, 0),
    OnList("blpop", -3, Use::kWrites, AwaitElement<ListEnd::kLeft>,
           "Pops the first element of a list, and waits if there is none.", kBlocks | kPops, 1, -2),
    OnList("brpop", -3, Use::kWrites, AwaitElement<ListEnd::kRight>,
           "Pops the last element of a list, and waits if there is none.", kBlocks | kPops, 1, -2),
    OnList("brpoplpush", 4, Use::kWrites, MoveRightToLeft<true>,
           "Moves the last element to the front of another list, and waits if there is none.",
           kBlocks, 1, 2),
    OnList("lindex", 3, Use::kReads, ShowElement, "Returns the element at an index."),
    OnList("linsert", 5, Use::kWrites, InsertElement,
           "Inserts an element before or after another."),
    OnList("llen", 2, Use::kReads, CountElements, "Returns the length of a list."),
    OnList("lmove", 5, Use::kWrites, MoveElement<false>, "Moves an element to another list.", 0, 1,
           2),
    OnList("lmpop", -4, Use::kWrites, PopFromAnyList<false>,
           "Pops elements from the first list that has any.", kPops, 2, 0),
    OnList("lpop", -2, Use::kWrites, PopElements<ListEnd::kLeft>, "Pops the first elements.",
           kPops),
    OnList("lpos", -3, Use::kReads, FindElement, "Returns the indexes of equal elements."),
    OnList("lpush", -3, Use::kWrites, PushElements<ListEnd::kLeft, true>,
           "Adds elements at the front."),
    OnList("lpushx", -3, Use::kWrites, PushElements<ListEnd::kLeft, false>,
           "Adds elements at the front of a list that exists."),
    OnList("lrange", 4, Use::kReads, ShowOrKeepElements<false>, "Returns a range of elements."),
    OnList("lrem", 4, Use::kWrites, RemoveElements, "Removes equal elements."),
    OnList("lset", 4, Use::kWrites, SetElement, "Sets the element at an index."),
    OnList("ltrim", 4, Use::kWrites, ShowOrKeepElements<true>, "Keeps only a range of elements."),
    OnList("rpop", -2, Use::kWrites, PopElements<ListEnd::kRight>, "Pops the last elements.",
           kPops),
    OnList("rpoplpush", 3, Use::kWrites, MoveRightToLeft<false>,
           "Moves the last element to the front of another list.", 0, 1, 2),
    OnList("rpush", -3, Use::kWrites, PushElements<ListEnd::kRight, true>,
           "Adds elements at the end."),
    OnList("rpushx", -3, Use::kWrites, PushElements<ListEnd::kRight, false>,
           "Adds elements at the end of a list that exists."),
};

}  // namespace

std::span<const RedisCommand> ListCommands() {
  return kListCommands;
}

}  // namespace meridian::redis
