// Operations of the type classes (types/keys) that need their key's order, for callers that are not
// Redis clients: the HTTP routes of sorted sets, and restores.
//
//     const Transact step = AddToScoreStep(on, "ada", "5");
//     StandingIn(answer)                                      the score afterwards
//
// Between processes such a step is a program of Redis commands (api/program.h), because every
// release's sequencer can run that. Only this file knows which commands and replies those are.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "api/answer.h"
#include "api/command.h"

namespace meridian::api {

struct StepFailure {
  enum class Cause : std::uint8_t { kDamaged, kWrongType, kRefused };

  Cause cause = Cause::kDamaged;
  std::string message{};  // This says why it was refused.
};

// The functions that return this require the answer of a step that was done.
template <class Value>
using StepResult = std::variant<Value, StepFailure>;

// Bounds and scores are given as the text of a double.
struct ScoreWindow {
  Bytes min;
  Bytes max;
  bool is_reversed = false;
  std::uint32_t offset = 0;
  std::uint32_t limit = 0;
};

struct RankedMembers {
  std::vector<std::pair<Bytes, double>> members{};
  std::int64_t size = 0;  // These two are of the whole sorted set.
  std::uint64_t ttl_ms = 0;
};

Transact ReadRankingStep(const OnKey& on, const ScoreWindow& window);
StepResult<RankedMembers> RankedMembersIn(const ClientAnswer& answer);

struct Standing {
  std::optional<double> score{};  // There is none if the member is absent.
  std::int64_t rank = 0;          // Only a read tells these two.
  std::int64_t reverse_rank = 0;
};

Transact ReadScoreStep(const OnKey& on, const Bytes& member);
// Unlike a plain put, this also deletes the increments of the present score.
Transact SetScoreStep(const OnKey& on, const Bytes& member, const Bytes& score);
Transact AddToScoreStep(const OnKey& on, const Bytes& member, const Bytes& by);
// `writes` is that of the step.
StepResult<Standing> StandingIn(const ClientAnswer& answer, bool writes);

// Its number is how many members were removed.
Transact RemoveScoreStep(const OnKey& on, const Bytes& member);
// Unlike a plain increment, this takes any amount of 64 bits. Its number is the sum.
Transact LargeIncrementStep(const Increment& increment);
StepResult<std::int64_t> NumberOfStep(const ClientAnswer& answer);

}  // namespace meridian::api
