#include "redis/lookups.h"

#include <algorithm>
#include <iterator>
#include <memory>
#include <numeric>
#include <utility>

#include "base/codec.h"
#include "base/double_text.h"
#include "redis/text.h"

namespace meridian::redis {
namespace {

constexpr std::size_t kCollectedBytesMax = std::size_t{64} << 20;

std::optional<api::ElementPage> ElementsIn(const api::ClientAnswer& answer) {
  if (answer.values.empty()) return std::nullopt;
  Result<api::ElementPage> page = Decode<api::ElementPage>(answer.values[0]);
  return page ? std::optional(std::move(*page)) : std::nullopt;
}

// Takes a page; false: no further one is wanted.
using TakePage = std::function<bool(Call&, api::ElementPage&)>;

void ReadPages(Call& call, api::List list, TakePage take, Call::Then then) {
  api::List next = list;
  call.Ask({std::move(list)}, [next = std::move(next), take = std::move(take),
                               then = std::move(then)](Call& asked) mutable {
    std::optional<api::ElementPage> page = ElementsIn(asked.answers[0]);
    if (!page) return then(asked);
    next.after = page->next;
    if (!take(asked, *page)) return;
    if (next.after.empty()) return then(asked);
    ReadPages(asked, std::move(next), std::move(take), std::move(then));
  });
}

api::List WholeOf(const Call& call, const Bytes& key, Shape shape) {
  api::List list = FirstElementOf(call, key, KindOf(shape));
  list.limit = api::kPageMax;
  return list;
}

std::size_t SizeOf(const api::ListedElement& element) {
  return element.name.size() + (element.values.empty() ? 0 : element.values[0].size());
}

void ClearOn(Call& call, std::vector<api::Clear> clears, std::vector<std::size_t> places,
             std::vector<std::uint64_t> removed, ClearedThen then,
             std::vector<api::Command> beside) {
  std::vector<api::Command> asked(clears.begin(), clears.end());
  std::ranges::move(beside, std::back_inserter(asked));
  call.Ask(std::move(asked), [clears = std::move(clears), places = std::move(places),
                              removed = std::move(removed),
                              then = std::move(then)](Call& answered) mutable {
    std::vector<api::Clear> left;
    std::vector<std::size_t> places_left;
    for (std::size_t i = 0; i < clears.size(); ++i) {
      const auto& values = answered.answers[i].values;
      const Result<api::Cleared> done = Decode<api::Cleared>(values.empty() ? Bytes() : values[0]);
      if (!done) continue;
      removed[places[i]] += done->removed;
      if (done->next.empty()) continue;
      left.push_back(clears[i]);
      left.back().after = done->next;
      places_left.push_back(places[i]);
    }
    if (left.empty()) return then(answered, removed);
    ClearOn(answered, std::move(left), std::move(places_left), std::move(removed), std::move(then),
            {});
  });
}

std::optional<Bytes> TextIn(const api::ClientAnswer& answer) {
  return IsFound(answer) ? std::optional(answer.values[0]) : std::nullopt;
}

std::optional<std::int64_t> CountIn(const api::ClientAnswer& answer) {
  return IsFound(answer) ? IntegerIn(answer.values[0]) : std::nullopt;
}

// From the answers about its register, its counter and each collection.
KeyState StateIn(const api::ClientAnswer* about, std::span<const api::Kind> collections) {
  std::vector<api::Kind> kinds = {api::Kind::kRegister, api::Kind::kCounter};
  kinds.insert(kinds.end(), collections.begin(), collections.end());
  std::vector<types::VisibleKind> visible;
  for (std::size_t i = 0; i < kinds.size(); ++i) {
    if (crdt::IsCollection(kinds[i]) ? HasElements(about[i]) : IsFound(about[i])) {
      visible.push_back({kinds[i], about[i].expires_in_ms, about[i].written_ms});
    }
  }
  return types::StateOf(visible, types::StringOf(TextIn(about[0]), CountIn(about[1])));
}

// From the answers about its register and counter. Which type was written last is asked only of a
// key that has several.
KeyState StateInTransaction(const Call& call, const Bytes& key, const api::ClientAnswer* about) {
  std::vector<types::VisibleKind> visible;
  if (IsFound(about[0]))
    visible.push_back({api::Kind::kRegister, about[0].expires_in_ms, about[0].written_ms});
  if (IsFound(about[1]))
    visible.push_back({api::Kind::kCounter, about[1].expires_in_ms, about[1].written_ms});
  const std::size_t of_string = visible.size();
  for (const api::Kind kind : crdt::kCollections) {
    if (call.transaction->Shows(key, kind))
      visible.push_back({kind, call.transaction->TtlMsOf(key, kind)});
  }
  for (std::size_t i = of_string; i < visible.size() && visible.size() > 1; ++i) {
    visible[i].written_ms =
        call.transaction->Ask(FirstElementOf(call, key, visible[i].kind)).written_ms;
  }
  return types::StateOf(visible, types::StringOf(TextIn(about[0]), CountIn(about[1])));
}

// A list may run out of time among deleted rows, before it knows whether there is anything else.
bool IsUndecided(const api::ClientAnswer& list) {
  const std::optional<api::ElementPage> page = ElementsIn(list);
  return page && page->elements.empty() && !page->next.empty();
}

}  // namespace

// Much that was deleted may lie before the first of them: then there is a next page.
bool HasElements(const api::ClientAnswer& answer) {
  const std::optional<api::ElementPage> page = ElementsIn(answer);
  return page && (!page->elements.empty() || !page->next.empty());
}

std::span<const api::Kind> CollectionsFor(const Call& call) {
  constexpr std::size_t kOfFormat2 = 2;
  const std::span<const api::Kind> all = crdt::kCollections;
  return call.HasFormat3() ? all : all.first(kOfFormat2);
}

bool IsFound(const api::ClientAnswer& answer) {
  return answer.status != api::Status::kNotFound && !answer.values.empty();
}

api::List FirstElementOf(const Call& call, const Bytes& key, api::Kind kind) {
  api::List list = call.About<api::List>(key);
  list.kind = kind;
  list.limit = 1;
  return list;
}

api::GetCounter CounterOf(const Call& call, const Bytes& key) {
  return call.About<api::GetCounter>(key, api::CounterElement());
}

bool ShowsSum(const api::ClientAnswer& increased, ByteView base, std::int64_t sum) {
  const std::optional<std::int64_t> count = CountIn(increased);
  return count && Sum(base, *count) == sum;
}

void ReplyWithSum(Call& call, ByteView base) {
  const auto& values = call.answers[0].values;
  if (values.empty())
    return call.reply.Error("ERR the increment is done, but the sum could not be read");
  const std::optional<std::int64_t> count = IntegerIn(values[0]);
  const std::optional<std::int64_t> sum = Sum(base, count.value_or(0));
  sum ? call.reply.Integer(*sum) : call.reply.Error(kOverflow);
}

void LookAt(Call& call, const std::vector<Bytes>& keys,
            std::function<void(Call&, const std::vector<KeyState>&)> then) {
  std::vector<api::Command> looks;
  for (const Bytes& key : keys) {
    looks.emplace_back(call.About<api::Get>(key));
    looks.emplace_back(CounterOf(call, key));
    if (call.KnowsSizes()) continue;
    for (const api::Kind kind : CollectionsFor(call))
      looks.emplace_back(FirstElementOf(call, key, kind));
  }
  call.Ask(std::move(looks), [keys, then = std::move(then)](Call& asked) {
    std::vector<KeyState> states;
    for (std::size_t i = 0; i < keys.size(); ++i) {
      if (asked.KnowsSizes()) {
        states.push_back(StateInTransaction(asked, keys[i], &asked.answers[2 * i]));
        continue;
      }
      const std::size_t looks_of_a_key = asked.answers.size() / keys.size();
      const api::ClientAnswer* const about = &asked.answers[i * looks_of_a_key];
      if (std::any_of(about + 2, about + looks_of_a_key, IsUndecided)) {
        return asked.FailWith(
            {.status = api::Status::kTimeout,
             .message = "this key has too many deleted rows to be read in time; try again"});
      }
      states.push_back(StateIn(about, CollectionsFor(asked).first(looks_of_a_key - 2)));
    }
    then(asked, states);
  });
}

void AskUnlessOther(Call& call, const Bytes& key, Shape own, std::vector<api::Command> commands,
                    Call::Then then) {
  const std::size_t wanted = commands.size();
  bool shows_other = false;
  for (const api::Kind kind : CollectionsFor(call)) {
    if (types::ShapeOf(kind) == own) continue;
    if (call.KnowsSizes()) {
      shows_other = shows_other || call.transaction->Shows(key, kind);
    } else {
      commands.emplace_back(FirstElementOf(call, key, kind));
    }
  }
  const std::size_t lists = commands.size();
  if (own != Shape::kString) {
    commands.emplace_back(call.About<api::Get>(key));
    commands.emplace_back(CounterOf(call, key));
  }
  call.Ask(std::move(commands),
           [key, own, wanted, lists, shows_other, then = std::move(then)](Call& asked) {
             bool has_other = shows_other;
             for (std::size_t i = wanted; i < asked.answers.size(); ++i) {
               has_other |= i < lists ? HasElements(asked.answers[i]) : IsFound(asked.answers[i]);
             }
             asked.answers.resize(wanted);
             if (!has_other) return then(asked);
             LookAtOne(asked, key,
                       [own, then, answers = asked.answers](Call& looked, const KeyState& state) {
                         looked.answers = answers;
                         state.HasOnlyOther(own) ? looked.Fail(kWrongType) : then(looked);
                       });
           });
}

void LookAtOne(Call& call, const Bytes& key, std::function<void(Call&, const KeyState&)> then) {
  LookAt(call, {key}, [then = std::move(then)](Call& looked, const std::vector<KeyState>& states) {
    then(looked, states[0]);
  });
}

api::Expire ExpireOf(const Call& call, const Bytes& key, api::Kind kind, std::uint64_t in_ms) {
  return {call.About<api::OnKey>(key), in_ms,
          in_ms == 0 ? api::EndRule::kIfSome : api::EndRule::kAlways, kind};
}

api::Put PutOf(const Call& call, const Bytes& key, Bytes element, Bytes value) {
  return {call.About<api::OnKey>(key, std::move(element)), std::move(value), {}};
}

void ReplyWithAll(Call& call, const std::vector<Bytes>& texts, bool is_set) {
  is_set ? call.reply.Set(texts.size()) : call.reply.Array(texts.size());
  for (const Bytes& text : texts) call.reply.Text(text);
}

void ReplyWithText(Call& call, const std::optional<Bytes>& text) {
  text ? call.reply.Text(*text) : call.reply.Null();
}

void ForgetEndIfEmpty(Call& call, const Bytes& key, Shape own, Call::Then then) {
  if (call.answers.empty() || call.answers[0].expires_in_ms == 0) return then(call);
  api::Expire forget = ExpireOf(call, key, KindOf(own), 0);
  forget.if_empty = true;
  call.Ask({std::move(forget)}, std::move(then));
}

void ReadStrings(Call& call, std::vector<Bytes> keys, TextsThen then) {
  std::vector<api::Command> gets;
  for (const Bytes& key : keys) gets.emplace_back(call.About<api::Get>(key));
  call.Ask(std::move(gets), [keys = std::move(keys), then = std::move(then)](Call& asked) {
    Texts texts;
    std::vector<std::size_t> counted;
    std::vector<api::Command> counters;
    for (std::size_t i = 0; i < keys.size(); ++i) {
      texts.push_back(TextIn(asked.answers[i]));
      if (!types::AddsCounter(texts[i])) continue;
      counted.push_back(i);
      counters.emplace_back(CounterOf(asked, keys[i]));
    }
    asked.Ask(std::move(counters), [counted, texts, then](Call& all) mutable {
      for (std::size_t i = 0; i < counted.size(); ++i) {
        texts[counted[i]] = types::StringOf(texts[counted[i]], CountIn(all.answers[i]));
      }
      then(all, texts);
    });
  });
}

void ReadString(Call& call, const Bytes& key,
                std::function<void(Call&, const std::optional<Bytes>&)> then) {
  ReadStrings(call, {key}, [key, then = std::move(then)](Call& asked, const Texts& texts) {
    if (texts[0]) return then(asked, texts[0]);
    AskUnlessOther(asked, key, Shape::kString, {},
                   [then](Call& none) { then(none, std::nullopt); });
  });
}

api::List FieldIn(const Call& call, const Bytes& key, const Bytes& field, api::Kind kind) {
  api::List list = FirstElementOf(call, key, kind);
  list.from = field;
  list.to = field + '\0';
  return list;
}

std::optional<api::ListedElement> OnlyElementIn(const api::ClientAnswer& answer) {
  std::optional<api::ElementPage> page = ElementsIn(answer);
  if (!page || page->elements.empty()) return std::nullopt;
  return std::move(page->elements[0]);
}

std::optional<Bytes> TextOf(const api::ListedElement& field) {
  return types::StringOf(field.values.empty() ? std::nullopt : std::optional(field.values[0]),
                         field.count);
}

double ScoreOf(const api::ListedElement& member) {
  return member.values.empty() ? 0 : DoubleIn(member.values[0]).value_or(0);
}

void ReadFields(Call& call, const Bytes& key, const std::vector<Bytes>& fields, TextsThen then,
                Shape shape) {
  std::vector<api::Command> lists;
  for (const Bytes& field : fields) lists.emplace_back(FieldIn(call, key, field, KindOf(shape)));
  call.Ask(std::move(lists), [key, shape, then = std::move(then)](Call& asked) {
    Texts texts;
    for (const api::ClientAnswer& answer : asked.answers) {
      const std::optional<api::ListedElement> field = OnlyElementIn(answer);
      texts.push_back(field ? TextOf(*field) : std::nullopt);
    }
    const bool has_some = std::ranges::any_of(texts, [](const auto& text) { return !!text; });
    if (has_some) return then(asked, texts);
    AskUnlessOther(asked, key, shape, {}, [then, texts](Call& none) { then(none, texts); });
  });
}

void CollectPages(Call& call, const Bytes& key, Shape shape,
                  std::function<void(Call&, const Elements&)> then) {
  const auto all = std::make_shared<Elements>();
  const auto take = [all, bytes = std::size_t{0}](Call& read, api::ElementPage& page) mutable {
    for (api::ListedElement& element : page.elements) {
      bytes += SizeOf(element);
      all->push_back(std::move(element));
    }
    if (bytes <= kCollectedBytesMax) return true;
    read.Fail("ERR the key exceeds 64 MiB; read it in parts, with SSCAN, HSCAN or ZSCAN");
    return false;
  };
  ReadPages(call, WholeOf(call, key, shape), take, [=](Call& read) {
    if (!all->empty()) return then(read, *all);
    AskUnlessOther(read, key, shape, {}, [=](Call& none) { then(none, *all); });
  });
}

void CountPages(Call& call, const Bytes& key, Shape shape) {
  if (call.KnowsSizes()) {
    return AskUnlessOther(call, key, shape, {}, [key, shape](Call& asked) {
      asked.reply.Integer(static_cast<std::int64_t>(asked.transaction->SizeOf(key, KindOf(shape))));
    });
  }
  const auto count = std::make_shared<std::int64_t>(0);
  const auto take = [count](Call&, const api::ElementPage& page) {
    *count += static_cast<std::int64_t>(page.elements.size());
    return true;
  };
  ReadPages(call, WholeOf(call, key, shape), take, [=](Call& read) {
    if (*count != 0) return read.reply.Integer(*count);
    AskUnlessOther(read, key, shape, {}, [](Call& none) { none.reply.Integer(0); });
  });
}

void ReplyWithRemoved(Call& call, const Bytes& key, Shape own,
                      const std::vector<std::uint64_t>& removed) {
  const std::uint64_t sum = std::accumulate(removed.begin(), removed.end(), std::uint64_t{0});
  const auto reply = [sum](Call& done) { done.reply.Integer(static_cast<std::int64_t>(sum)); };
  sum != 0 ? ForgetEndIfEmpty(call, key, own, reply) : AskUnlessOther(call, key, own, {}, reply);
}

void ClearAll(Call& call, std::vector<api::Clear> clears, ClearedThen then,
              std::vector<api::Command> beside) {
  std::vector<std::size_t> places(clears.size());
  for (std::size_t i = 0; i < places.size(); ++i) places[i] = i;
  std::vector<std::uint64_t> removed(clears.size());
  ClearOn(call, std::move(clears), std::move(places), std::move(removed), std::move(then),
          std::move(beside));
}

api::Clear ClearOf(const Call& call, const Bytes& key, api::Kind kind, Bytes element) {
  api::Clear clear = call.About<api::Clear>(key, std::move(element));
  clear.kind = kind;
  clear.limit = api::kPageMax;
  return clear;
}

}  // namespace meridian::redis
