#include "redis/replacing.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "base/codec.h"
#include "redis/deleting.h"
#include "redis/lookups.h"
#include "redis/text.h"

namespace meridian::redis {
namespace {

template <class Look>
Look InOneCopy(Look look) {
  look.options.replicas = 1;
  return look;
}

api::Command WriteOf(const Call& call, const Bytes& key, const Bytes& value, const Expiry& expiry) {
  if (expiry.in_ms && *expiry.in_ms <= 0) return call.About<api::Delete>(key);
  api::Put put = call.About<api::Put>(key);
  put.value = value;
  put.expires_in_ms = static_cast<std::uint64_t>(expiry.in_ms.value_or(0));
  return put;
}

api::Clear ClearOfCounter(const Call& call, const Bytes& key) {
  return ClearOf(call, key, api::Kind::kCounter, api::CounterElement());
}

// Of a counter that was looked at, or deleted as far as there was time.
bool IsLeft(const api::ClientAnswer& answer, bool was_deleted) {
  if (!was_deleted) return IsFound(answer);
  const auto cleared = Decode<api::Cleared>(answer.values.empty() ? Bytes() : answer.values[0]);
  return cleared && !cleared->next.empty();
}

}  // namespace

void ReplaceStrings(Call& call, const NewStrings& strings, const Expiry& expiry, Call::Then then) {
  std::vector<api::Command> commands;
  if (call.KnowsSizes()) {
    std::vector<api::Clear> clears;
    for (const auto& [key, value] : strings) {
      commands.push_back(WriteOf(call, key, value, expiry));
      std::ranges::move(ClearsOfHeld(call, key), std::back_inserter(clears));
    }
    if (clears.empty()) return call.Ask(std::move(commands), std::move(then));
    return ClearAll(
        call, std::move(clears), [then = std::move(then)](Call& done, const auto&) { then(done); },
        std::move(commands));
  }
  std::vector<std::pair<Bytes, bool>> keys;  // and whether a number is set
  for (const auto& [key, value] : strings) {
    keys.emplace_back(key, IntegerIn(value).has_value());
    commands.push_back(WriteOf(call, key, value, expiry));
    if (keys.back().second) {
      commands.emplace_back(ClearOfCounter(call, key));
    } else {
      commands.emplace_back(InOneCopy(CounterOf(call, key)));
    }
    for (const api::Kind kind : CollectionsFor(call)) {
      commands.emplace_back(InOneCopy(FirstElementOf(call, key, kind)));
    }
  }
  call.Ask(std::move(commands), [keys = std::move(keys), then = std::move(then)](Call& written) {
    std::vector<api::Clear> clears;
    for (std::size_t i = 0; i < keys.size(); ++i) {
      const auto& [key, is_number] = keys[i];
      // The answers are about the write, the counter and each collection.
      const std::span<const api::Kind> collections = CollectionsFor(written);
      const api::ClientAnswer* const about = &written.answers[i * (2 + collections.size())];
      if (IsLeft(about[1], is_number)) clears.push_back(ClearOfCounter(written, key));
      for (std::size_t j = 0; j < collections.size(); ++j) {
        if (HasElements(about[2 + j])) clears.push_back(ClearOf(written, key, collections[j]));
      }
    }
    ClearAll(written, std::move(clears), [then](Call& done, const auto&) { then(done); });
  });
}

Expiry EndOf(const KeyState& state) {
  return state.expires_in_ms == 0 ? Expiry{} : Expiry{.in_ms = state.expires_in_ms};
}

}  // namespace meridian::redis
