// The requests by which Redis commands learn what a key holds. What the answers mean is decided in
// types/key_state.h and types/string.h.

#pragma once

#include <functional>
#include <optional>
#include <vector>

#include <span>

#include "api/pages.h"
#include "redis/call.h"
#include "types/key_state.h"
#include "types/string.h"

namespace meridian::redis {

inline constexpr ByteView kWrongType =
    "WRONGTYPE Operation against a key holding the wrong kind of value";
inline constexpr ByteView kNoInteger = "ERR value is not an integer or out of range";
inline constexpr ByteView kSyntax = "ERR syntax error";

inline constexpr ByteView kOverflow = "ERR increment or decrement would overflow";
inline constexpr ByteView kOneWins =
    "one client wins in a region; clients in two regions may both win";
inline constexpr ByteView kStepByStep = "not atomic across slots or for large keys; see Large keys";

using types::KeyState;
using types::KindOf;
using types::Shape;
using types::Sum;

// Returns the collections that a key can have in the system's format.
std::span<const api::Kind> CollectionsFor(const Call& call);

void LookAt(Call& call, const std::vector<Bytes>& keys,
            std::function<void(Call&, const std::vector<KeyState>&)> then);

void LookAtOne(Call& call, const Bytes& key, std::function<void(Call&, const KeyState&)> then);

api::Expire ExpireOf(const Call& call, const Bytes& key, api::Kind kind, std::uint64_t in_ms);
api::Put PutOf(const Call& call, const Bytes& key, Bytes element, Bytes value = {});
// As an array, or as a set.
void ReplyWithAll(Call& call, const std::vector<Bytes>& texts, bool is_set);
void ReplyWithText(Call& call, const std::optional<Bytes>& text);

// Asks these, and goes on unless the key has only something of another shape: that is answered with
// WRONGTYPE.
void AskUnlessOther(Call& call, const Bytes& key, Shape own, std::vector<api::Command> commands,
                    Call::Then then);

// The first member of a set or field of a map, and whether its answer has one.
api::List FirstElementOf(const Call& call, const Bytes& key, api::Kind kind);
bool HasElements(const api::ClientAnswer& answer);
api::GetCounter CounterOf(const Call& call, const Bytes& key);
// Whether a register or counter is there.
bool IsFound(const api::ClientAnswer& answer);

using Texts = std::vector<std::optional<Bytes>>;
using TextsThen = std::function<void(Call&, const Texts&)>;
// The values of strings; nothing for a key that has none, whatever else it has.
void ReadStrings(Call& call, std::vector<Bytes> keys, TextsThen then);
// Of one, with WRONGTYPE if it has none and something else.
void ReadString(Call& call, const Bytes& key,
                std::function<void(Call&, const std::optional<Bytes>&)> then);
// The values of fields of a hash; nothing for those that are not there.
void ReadFields(Call& call, const Bytes& key, const std::vector<Bytes>& fields, TextsThen then,
                Shape shape = Shape::kHash);
// A list of one field alone, and what is in its answer.
api::List FieldIn(const Call& call, const Bytes& key, const Bytes& field,
                  api::Kind kind = api::Kind::kMap);
std::optional<api::ListedElement> OnlyElementIn(const api::ClientAnswer& answer);
// Nothing when the field is not there.
std::optional<Bytes> TextOf(const api::ListedElement& field);
// Requires a member of a sorted set.
double ScoreOf(const api::ListedElement& member);

using Elements = std::vector<api::ListedElement>;
// All members of a set or fields of a hash. WRONGTYPE if there are none and the key has something
// else; an error if they have more than 64 MiB.
void CollectPages(Call& call, const Bytes& key, Shape shape,
                  std::function<void(Call&, const Elements&)> then);
// Replies with their number.
void CountPages(Call& call, const Bytes& key, Shape shape);

// Deletes all that these name, page after page; `then` gets how many each has removed. `beside` is
// asked together with the first pages.
using ClearedThen = std::function<void(Call&, const std::vector<std::uint64_t>&)>;
void ClearAll(Call& call, std::vector<api::Clear> clears, ClearedThen then,
              std::vector<api::Command> beside = {});
api::Clear ClearOf(const Call& call, const Bytes& key, api::Kind kind, Bytes element = {});
// Right after ClearAll of members or fields: a set or hash that has become empty has no end.
void ForgetEndIfEmpty(Call& call, const Bytes& key, Shape own, Call::Then then);
// With the sum of these; WRONGTYPE if that is 0 and the key has something of another shape.
void ReplyWithRemoved(Call& call, const Bytes& key, Shape own,
                      const std::vector<std::uint64_t>& removed);

// Whether the answer to an increment shows this sum. It does not if the counter has outgrown 64
// bits, which it can although the sum fits. The sum must then be written as a value.
bool ShowsSum(const api::ClientAnswer& increased, ByteView base, std::int64_t sum);
// After an increment whose answer is the counter: what it is with the register beside it.
void ReplyWithSum(Call& call, ByteView base);

}  // namespace meridian::redis
