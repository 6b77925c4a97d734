// Decides whether a node may promise an order, after a start on a disk that may lack what the node
// has acknowledged: an empty, salvaged, copied or outdated one.
//
//     the node is in doubt, durably, until
//       its peers vouch: every write quorum of its partitions has a node that is not in doubt
//       or a gateway finds that the region holds what all others had after this start
//       or there is no other region to ask, or the region has joined, or an operator forces it
//     and until the system's format is in force here
//
// Meanwhile the node refuses ordered requests, and confirms no sequencer's barrier. So one lost
// disk costs a round trip within the region, and only the loss of a quorum needs the other regions.
//
// Peers of release 0.3 cannot be asked. Its nodes always vouch, and its gateways are believed when
// they say that the region has returned.

#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "api/answer.h"
#include "api/command.h"
#include "base/turn.h"
#include "local/messages/loading_messages.h"
#include "local/messages/view_messages.h"
#include "local/part.h"
#include "local/upgrade/format_gossip.h"
#include "node/requests/loading_options.h"
#include "topology/ring.h"

namespace meridian::node {

class RegionLoading final : public local::Part {
 public:
  // The references must outlive this object. `nonce` differs at every start.
  RegionLoading(const topology::Ring& ring, Turn& turn, Log& log, local::FormatGossip& formats,
                LoadingOptions options, std::uint64_t nonce)
      : ring_(ring), turn_(turn), log_(log), formats_(formats), options_(options), nonce_(nonce) {}

  // The node is held for this reason (local/upgrade/upgrade.h), which outranks any other.
  void Hold(const std::string& why);
  // Call this once, when the view and the disk's format are known.
  void Start(Moment now, bool has_mark);
  // The peers have judged the disk. A late answer may lead to a second call.
  void Begin(Moment now, bool is_outdated);

  // Call this with every message.
  void Heard(ProcessId from, Protocol speaks) {
    if (doubt_ != Doubt::kNone || !has_begun_) Meet(from, speaks);
  }
  void OnQuestion(Moment now, ProcessId from, const local::LoadingQuestion& question);
  // Returns false if the answer is for another start.
  bool OnAnswer(ProcessId from, const local::LoadingAnswer& answer);
  // Whether a node that was asked has yet to answer, in the first moments of this start.
  bool AwaitsAnswers(Moment now) const;
  void OnReturn(ProcessId gateway, const local::RegionReturn& told);
  // An operator lets the region go on alone. The reply waits for that, but at most a second.
  void Force(Moment now, RequestTag tag);

  // While this is true, call Settle at the end of each turn.
  bool HasWork() const { return doubt_ != Doubt::kNone || stored_ != doubt_ || !forcing_.empty(); }
  // `is_filled` says that the node has pulled all of its partitions from its peers. Returns true
  // when the doubt has just ended.
  bool Settle(Moment now, bool is_filled, bool may_write);

  // Whether its disk may lack what it has acknowledged, and whether it did at any time of this
  // start.
  bool IsInDoubt() const { return doubt_ != Doubt::kNone; }
  bool has_doubted() const { return has_doubted_; }

  // These three are about the node as a whole, as of the last turn.
  bool IsLoading() const { return !why_.empty(); }
  const std::string& why() const { return why_; }
  api::ClientAnswer Refusal() const;

  // Whether this node is sure that a quorum read of the partition finds all acknowledged writes.
  bool Knows(crdt::PartitionKey key) const;
  // Returns the refusal of an ordered request whose partition is loading.
  std::optional<api::ClientAnswer> ObjectionTo(const api::KeyCommand& command) const;

  void FollowView(Moment now) override;
  void Tick(Moment now) override;
  Instant NextDeadline() const override;
  void Describe(Moment now, api::Report& report) const override;

 private:
  // These numbers are stored.
  enum class Doubt : std::uint8_t { kNone = 0, kRows = 1, kFormat = 2 };
  struct Peer {
    bool can_be_asked = false;
    bool vouches = false;
    bool has_answered = false;
  };

  void Enter(Moment now);
  void Prove();
  void Store();
  void Meet(ProcessId from, Protocol speaks);
  void Ask(ProcessId peer);
  void AskAll(Role role);
  bool HasFormat() const;
  bool IsVouchedFor(crdt::PartitionKey key) const;
  bool HasLoadingQuorum(crdt::PartitionKey key) const;
  void JudgeVouchers();
  std::string Reason() const;
  std::string ReasonOfRows() const;
  std::string ReasonOfFormat() const;
  std::string Advice() const;

  const topology::Ring& ring_;
  Turn& turn_;
  Log& log_;
  local::FormatGossip& formats_;
  const LoadingOptions options_;
  const std::uint64_t nonce_;
  Doubt doubt_ = Doubt::kNone;
  Doubt stored_ = Doubt::kNone;
  bool has_begun_ = false;
  bool has_doubted_ = false;  // This start has been in doubt of its rows already.
  bool is_joining_ = false;
  bool needs_nobody_ = false;
  bool is_vouched_for_ = false;
  bool are_vouchers_judged_ = false;
  std::map<ProcessId, Peer> peers_;
  std::optional<local::LoadingAnswer> of_gateway_;
  std::map<NodeId, Instant> loading_peers_;  // This is when each last said so.
  std::string why_;
  std::vector<RequestTag> forcing_;
  Instant started_at_{};
  Instant awaits_until_{};
  Instant forcing_until_{};
  Instant next_step_{};
  std::uint64_t steps_ = 0;
};

}  // namespace meridian::node
