#include "redis/merge_refusals.h"

#include <algorithm>
#include <initializer_list>

#include "base/double_text.h"
#include "redis/text.h"

namespace meridian::redis {
namespace {

// Options follow the value of SET and the time of EXPIRE. In other commands they precede the items.
Words OptionWordsOf(const RedisCommand& command, Words words) {
  const Words rest = words.subspan(command.arity == -3 ? 3 : 2);
  const auto begins_items = [&](const Bytes& word) {
    return command.Has(kOptionsBeforeNumber) ? DoubleIn(word).has_value() : IsWord(word, "fields");
  };
  return {rest.begin(), std::ranges::find_if(rest, begins_items)};
}

bool HasAnyOption(Words options, std::initializer_list<ByteView> names) {
  return std::ranges::any_of(options, [&](const Bytes& word) {
    return std::ranges::any_of(names, [&](ByteView name) { return IsWord(word, name); });
  });
}

}  // namespace

// The best of several scores is the same in any order, but the best of several sums is not.
bool HasCondition(const RedisCommand& command, Words words) {
  if (!command.Has(kTakesConditions)) return false;
  const Words options = OptionWordsOf(command, words);
  const bool keeps_best = command.Has(kOptionsBeforeNumber) && !HasAnyOption(options, {"incr"});
  return HasAnyOption(options, {"nx", "xx", "fnx", "fxx", "get"}) ||
         (!keeps_best && HasAnyOption(options, {"gt", "lt"}));
}

std::string StrictMergeError(ByteView what) {
  return "ERR " + Bytes(what) +
         " needs one order of all writes, but several regions write this database under `merge: "
         "strict`; use a database with a `home`, or say `merge: loose` if each region may have its "
         "own winner";
}

std::string ObjectionOfMerging(const RedisCommand& command, Words words, const Database& database) {
  if (database.merge.lacks_choice && (command.use == Use::kReads || command.use == Use::kWrites)) {
    return "ERR several regions write namespace " + database.space +
           ", and the topology does not say how; use a placement with a `home`, or say `merge: "
           "strict` or `merge: loose`";
  }
  if (!database.merge.refuses_winners) return {};
  if (command.Has(kOneWinner) || command.Has(kStores)) return StrictMergeError(Upper(command.name));
  if (HasCondition(command, words))
    return StrictMergeError(Upper(command.name) + " with a condition");
  if (command.Has(kStoresByOption) && KeyPlacesOf(command, words).of_option != 0)
    return StrictMergeError(Upper(command.name) + " with STORE");
  return {};
}

}  // namespace meridian::redis
