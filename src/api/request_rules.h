// What a client request must satisfy before anything is done about it, and how many replicas it
// asks for. Pure.

#pragma once

#include <optional>

#include "api/answer.h"
#include "api/command.h"
#include "base/command_limits.h"
#include "topology/ring.h"

namespace meridian::api {

// The compiler moves what leads to a refusal out of the way of the requests that are served.
[[gnu::cold]] ClientAnswer Refused(Status status, std::string message);

// Returns the limits of a node with this memory budget.
CommandLimits LimitsIn(const topology::Ring& ring, std::uint64_t budget_bytes);
// Returns the size of its value or its program.
std::size_t CarriedBytesOf(const KeyCommand& command);

// Each says what is wrong, as the answer; nothing when all is well.
//
// With the sizes of key and value. The topology's limits bind only what stores new data, because
// they may have been lowered. Anything else may name a key of the largest size.
std::optional<ClientAnswer> SizeObjection(const topology::Limits& limits,
                                          const KeyCommand& command);
// With an empty key, which only Redis clients may use.
std::optional<ClientAnswer> EmptyKeyObjection(const Bytes& key);
// With what it carries, for a node with these limits.
std::optional<ClientAnswer> BudgetObjection(const CommandLimits& limits, const KeyCommand& command);
// With a key and its namespace, which has to be held in this region.
std::optional<ClientAnswer> KeyObjection(const topology::Ring& ring, const std::string& space,
                                         const Bytes& key);
// With a namespace, which has to be held in this region.
std::optional<ClientAnswer> SpaceObjection(const topology::Ring& ring, const std::string& space);
// With reading that key at the usual level.
std::optional<ClientAnswer> ReadObjection(const topology::Ring& ring,
                                          const topology::Namespace& space, ByteView key);
// With a page of so many entries.
std::optional<ClientAnswer> PageObjection(std::uint32_t limit);
// With anything in a read or a write.
std::optional<ClientAnswer> Objection(const topology::Ring& ring, const KeyCommand& command);
// The same for a command within a transaction, which may do more with counters and scores.
std::optional<ClientAnswer> ObjectionInTransaction(const topology::Ring& ring,
                                                   const KeyCommand& command);

// The steps of a batch differ in little but their keys, so Objection judges only the first of them.
// Keep this no longer than the ring stays as it is.
class AcceptedStep {
 public:
  // Requires a command to which nothing is objected, and its namespace.
  void Remember(const KeyCommand& command, const topology::Namespace& space);
  // Returns the command's namespace if nothing can be objected to it either, and else null.
  const topology::Namespace* SpaceOfLike(const KeyCommand& command) const;

 private:
  const topology::Namespace* space_ = nullptr;
  Level level_ = Level::kLocalQuorum;
  bool writes_ = false;
};

// R or W: the number given, or what the level means for N primaries.
std::size_t ReplicasAsked(const RequestOptions& options, std::size_t primaries);

}  // namespace meridian::api
