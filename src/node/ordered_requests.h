// Requests that run in their partition's order: conditional writes, and transactions, which include
// the Redis commands. This class turns them into orders, and their outcomes into answers.

#pragma once

#include <cstdint>
#include <map>
#include <optional>

#include "local/ordered/ordering.h"
#include "node/requests/key_request.h"
#include "node/requests/machine_options.h"
#include "node/requests/write_condition.h"

namespace meridian::node {

class HomeService;

class OrderedRequests {
 public:
  // All of these must outlive this object.
  OrderedRequests(const RingNodeOptions& options, const topology::Ring& ring,
                  local::Ordering& ordering, HomeService& homes, const Signer& signer)
      : options_(options), ring_(ring), ordering_(ordering), homes_(homes), signer_(signer) {}

  // Returns a refusal, or nothing if an outcome with `id` as its ticket will follow. The request
  // must stay where it is until then.
  std::optional<api::ClientAnswer> Start(Moment now, std::uint64_t id, KeyRequest& request,
                                         Instant begin_by, Instant deadline,
                                         local::OrderTerms&& terms);
  // Call this once for each outcome. It makes the outcome's result the client's answer.
  void End(local::BatchOutcome& outcome);

 private:
  local::BatchOrder OrderOfStep(Moment now, api::Transact& step, const KeyRequest& request);
  local::BatchOrder OrderOfWrite(Moment now, std::uint64_t id, const KeyRequest& request);

  const RingNodeOptions& options_;
  const topology::Ring& ring_;
  local::Ordering& ordering_;
  HomeService& homes_;
  const Signer& signer_;
  std::map<std::uint64_t, ConditionalWrite> conditional_;  // These are keyed by request id.
};

}  // namespace meridian::node
