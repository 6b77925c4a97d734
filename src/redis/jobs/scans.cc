#include "redis/jobs/scans.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "api/pages.h"
#include "base/big_endian.h"
#include "base/cluster_slot.h"
#include "base/codec.h"
#include "redis/jobs/cluster_commands.h"
#include "redis/jobs/home_steps.h"
#include "redis/jobs/in_parts.h"
#include "redis/jobs/quorum_reads.h"
#include "redis/jobs/steps.h"
#include "redis/program.h"
#include "redis/scan_places.h"

namespace meridian::redis {
namespace {

constexpr std::size_t kTokenAt = 2;  // of a place, behind the placement
constexpr int kCursorShift = 16;
constexpr std::int64_t kKeysLeast = 10;       // of a page
constexpr std::int64_t kElementsLeast = 512;  // as Redis, which returns small ones whole
constexpr std::size_t kNamesBytesMax = std::size_t{64} << 20;

Bytes PlaceOfToken(std::uint64_t token, const Database& database) {
  Bytes place;
  AppendBigEndian(place, database.placement);
  AppendBigEndian(place, token);
  return place;
}

// It is 0 only for the end.
std::uint64_t CursorOf(ByteView place) {
  if (place.size() < kTokenAt + sizeof(std::uint64_t)) return 0;
  return kScanCursorBase + (ReadBigEndian<std::uint64_t>(place.substr(kTokenAt)) >> kCursorShift);
}

// A number that is no cursor begins anew.
Bytes PlaceOf(std::uint64_t cursor, const Database& database) {
  const std::uint64_t upper_bits = cursor - kScanCursorBase;
  if (upper_bits > UINT64_MAX >> kCursorShift) return {};
  return PlaceOfToken(upper_bits << kCursorShift, database);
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

// In a sharded cluster, this leaves out the keys of other masters, and skips their slots.
api::KeyPage OwnKeysIn(const Call& call) {
  static constexpr unsigned kBelowSlot = 64 - kSlotBits;
  api::KeyPage page = KeysIn(call.answers[0]);
  if (!call.shards) return page;
  const auto own_from = [&](std::uint16_t slot) {
    return call.shards->NextSlotOf(call.around->node, slot);
  };
  std::erase_if(page.keys, [&](const api::ListedKey& key) {
    return own_from(SlotOf(key.key)) != SlotOf(key.key);
  });
  if (CursorOf(page.next) == 0) return page;
  const auto token = ReadBigEndian<std::uint64_t>(ByteView(page.next).substr(kTokenAt));
  const auto slot = own_from(static_cast<std::uint16_t>(token >> kBelowSlot));
  page.next =
      slot ? std::max(page.next, PlaceOfToken(std::uint64_t{*slot} << kBelowSlot, call.database))
           : Bytes();
  return page;
}

// Goes through all keys that begin so; `take` returns whether it wants more.
void ReadAllKeys(Call& call, api::ListKeys list, std::function<bool(Call&, api::KeyPage&)> take,
                 Call::Then then) {
  api::ListKeys next = list;
  call.Ask({std::move(list)}, [next = std::move(next), take = std::move(take),
                               then = std::move(then)](Call& asked) mutable {
    api::KeyPage page = OwnKeysIn(asked);
    next.after = page.next;
    if (!take(asked, page)) return;
    if (next.after.empty()) return then(asked);
    ReadAllKeys(asked, std::move(next), std::move(take), std::move(then));
  });
}

// The same for a home, which matches the pattern itself.
void ReadKeysOfHome(Call& call, std::uint64_t cursor,
                    std::function<bool(Call&, api::KeyPage&)> take, Call::Then then) {
  const api::Program list{.task = api::HomeTask::kList,
                          .names = {call.words.begin() + 1, call.words.end()},
                          .cursor = cursor};
  api::Transact step = HomeTaskOf(call.database, list);
  if (MayReadNearest(call)) step.options.level = api::Level::kOne;
  call.Ask({std::move(step)},
           [take = std::move(take), then = std::move(then)](Call& asked) mutable {
             std::optional<api::HomeResult> result = ResultOfHomeTask(asked.answers[0]);
             if (!result) return asked.FailWith(FailureOfHomeTask(asked.answers[0]));
             api::KeyPage page;
             for (Bytes& name : result->names) page.keys.emplace_back().key = std::move(name);
             if (!take(asked, page)) return;
             if (result->numbers[0] == 0) return then(asked);
             ReadKeysOfHome(asked, result->numbers[0], std::move(take), std::move(then));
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
    return PlaceOfToken(std::uint64_t{slot} << (64 - kSlotBits), call.database);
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

// Behind a balancer of load the cursor may be another node's.
void FindPlace(Call& call, std::uint64_t cursor,
               const std::function<void(Call&, const Bytes&)>& then) {
  static constexpr ByteView kUnknown =
      "ERR unknown or expired cursor on this node: begin again with 0";
  if (cursor == 0) return then(call, {});
  if (const auto place = call.around->places->Find(cursor)) return then(call, *place);
  const api::Broadcast question{PlaceQuestion(cursor)};
  if (call.client->grant && !api::ObjectionTo(*call.client->grant, question).empty())
    return call.Fail(kUnknown);
  call.Ask({question}, [then](Call& asked) {
    const std::vector<Bytes>& places = asked.answers[0].values;
    const auto found = std::ranges::find_if_not(places, &Bytes::empty);
    found == places.end() ? asked.Fail(kUnknown) : then(asked, *found);
  });
}

}  // namespace

void ScanKeys(Call& call) {
  const ScanOptions options = ScanOptionsOf(call.words, std::nullopt);
  if (!options.error.empty()) return call.Fail(options.error);
  if (HasNoSlots(call)) return ReplyWithPage(call.reply, 0, {});
  api::ListKeys list = AllKeysOf(call, {});
  list.limit = LimitOf(options.count, kKeysLeast);
  list.after = PlaceOf(options.cursor, call.database);
  call.Ask({std::move(list)}, [options](Call& asked) {
    const api::KeyPage page = OwnKeysIn(asked);
    std::vector<Bytes> keys;
    for (const api::ListedKey& key : page.keys) {
      if (IsOfType(key, options.type) && Matches(options.pattern, key.key)) keys.push_back(key.key);
    }
    ReplyWithPage(asked.reply, CursorOf(page.next), keys);
  });
}

void KeysMatching(Call& call) {
  if (HasNoSlots(call)) return call.reply.Array(0);
  const Bytes pattern = call.words[1];
  const auto keys = std::make_shared<std::vector<Bytes>>();
  const auto take = [=, bytes = std::size_t{0}](Call& asked, api::KeyPage& page) mutable {
    for (api::ListedKey& key : page.keys) {
      if (!Matches(pattern, key.key)) continue;
      bytes += key.key.size();
      keys->push_back(std::move(key.key));
    }
    if (bytes <= kNamesBytesMax) return true;
    asked.reply.Error(OverLimit("ERR the key names exceed 64 MiB; use SCAN"));
    return false;
  };
  const auto reply = [keys](Call& asked) {
    asked.reply.Array(keys->size());
    for (const Bytes& key : *keys) asked.reply.Text(key);
  };
  call.database.is_home ? ReadKeysOfHome(call, 0, take, reply)
                        : ReadAllKeys(call, AllKeysOf(call, PrefixOf(pattern)), take, reply);
}

void CountKeys(Call& call) {
  if (HasNoSlots(call)) return call.reply.Integer(0);
  call.Ask({api::CountKeys{{call.database.space}}}, [](Call& asked) {
    const std::vector<Bytes>& values = asked.answers[0].values;
    Result<api::KeyCount> count = Decode<api::KeyCount>(values.empty() ? ByteView() : values[0]);
    count ? ListUncounted(asked, *std::move(count), {}) : asked.FailWith(DamagedResult());
  });
}

void CountByListing(Call& call) {
  const auto count = std::make_shared<std::uint64_t>();
  const auto take = [count](Call&, const api::KeyPage& page) {
    *count += page.keys.size();
    return true;
  };
  const auto reply = [count](Call& asked) { asked.reply.Count(*count); };
  call.database.is_home ? ReadKeysOfHome(call, 0, take, reply)
                        : ReadAllKeys(call, AllKeysOf(call, {}), take, reply);
}

void RandomKey(Call& call) {
  api::ListKeys list = AllKeysOf(call, {});
  list.limit = kKeysLeast;
  const auto take = [](Call& asked, const api::KeyPage& page) {
    if (!page.keys.empty()) asked.reply.Text(asked.Dice().Pick(page.keys).key);
    return page.keys.empty();
  };
  const auto from_the_start = [list, take](Call& asked) {
    ReadAllKeys(asked, list, take, [](Call& none) { none.reply.Null(); });
  };
  list.after = PlaceOfToken(call.Dice().Next(), call.database);
  ReadAllKeys(call, std::move(list), take, from_the_start);
}

// Only a page without entries can be that of a key of another type.
void ScanEntries(Call& call, Shape shape) {
  const ScanOptions options = ScanOptionsOf(call.words, shape);
  if (!options.error.empty() || call.around->places == nullptr)
    return RunInParts(call, call.command->run.handle);
  const auto reply = [options, shape](Call& listed) {
    const api::ElementPage page = ElementsIn(listed.answers[0]);
    const std::vector<Item> entries = ItemsOf(types::KindOf(shape), page.elements);
    const std::uint64_t cursor = page.next.empty() ? 0 : listed.around->places->Note(page.next);
    if (!entries.empty()) return ReplyWithEntries(listed.reply, cursor, entries, options, shape);
    RunInParts(listed, [shape, cursor](Words words, Slot& slot, Reply& empty) {
      types::Collection::Open(slot, words[1], shape) ? ReplyWithPage(empty, cursor, {})
                                                     : empty.Error(kWrongType);
    });
  };
  FindPlace(call, options.cursor,
            [shape, reply, count = options.count](Call& found, const Bytes& place) {
              found.Ask({api::List{{found.database.space, found.words[1]},
                                   types::KindOf(shape),
                                   {},
                                   {},
                                   place,
                                   LimitOf(count, kElementsLeast)}},
                        reply);
            });
}

}  // namespace meridian::redis
