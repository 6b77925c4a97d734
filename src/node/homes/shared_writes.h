// Lets the small writes of several connections share one request to their home, and with it one
// receipt and one entry of the log (docs/adr/0079-shared-writes.md).
//
//     connection 1   SET a 1           ─┐                               ┌─  OK
//     connection 2   INCR n, INCR m     ├─  SET, INCR, INCR, LPUSH  ──> ┼─  7, 3
//     connection 3   LPUSH q x         ─┘                               └─  not run, so sent alone
//
// To the home this is a pipeline like any other: it runs the first units, each of them atomically.

#pragma once

#include <cstddef>
#include <map>
#include <vector>

#include "api/answer.h"
#include "api/command.h"
#include "base/ports.h"

namespace meridian::node {

struct ClientStep {
  RequestTag tag;
  api::Transact step;
};

// Decides which writes travel together, and when they leave.
class SharedWrites {
 public:
  // Writes wait for a request that is under way to their database, until it is this old.
  static constexpr Duration kLinger = std::chrono::milliseconds(2);
  // The room of one connection holds the small answers of so many.
  static constexpr std::size_t kStepsMax = 48;
  static constexpr std::size_t kBytesMax = std::size_t{64} << 10;

  struct Group {
    NamespaceId space;
    std::vector<ClientStep> members;
  };

  static bool MayShare(const api::Transact& step);

  // Requires MayShare, and a call of TakeDue later in the same turn.
  void Add(NamespaceId space, ClientStep write);
  // The home has stopped before this write. It leaves at once, so it is held up only once.
  void AddAlone(NamespaceId space, ClientStep write);
  // OnEnded has to follow for each group.
  std::vector<Group> TakeDue(Instant now);
  void OnEnded(NamespaceId space);

  Instant NextDeadline() const { return next_due_; }
  std::size_t waiting() const;

 private:
  struct Database {
    std::vector<ClientStep> waiting;
    std::size_t under_way = 0;
    Instant sent_at{};
  };

  void FormGroups(NamespaceId space, Database& database);

  std::map<NamespaceId, Database> databases_;  // Each has something waiting or under way.
  std::vector<Group> due_;
  Instant next_due_ = kNever;
};

// Requires the members of a group.
api::Transact JoinSteps(const std::vector<ClientStep>& members);
// Splits the home's successful answer to the joined step. The members behind the last of the
// returned answers have not run.
std::vector<api::ClientAnswer> SplitAnswer(const api::ClientAnswer& whole,
                                           const std::vector<ClientStep>& members);

}  // namespace meridian::node
