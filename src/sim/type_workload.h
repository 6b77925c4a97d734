// Clients of counters, sets and maps: one in each region that has the namespace, on two keys, one
// for all regions and one for its own, whose judgements are stricter.
//
//     increment   without an id, and never again; or under one, at other nodes until it is done,
//                 and at times once more when it is
//     put, delete of members and fields; of the whole counter, set or map now and then
//
// Their keys begin with "types"; on "types-kept" nothing is deleted. Runs beside the workload of
// registers, and draws from the seed apart from it.

#pragma once

#include <map>
#include <vector>

#include "api/command.h"
#include "base/random.h"
#include "sim/checkers/type_history.h"
#include "sim/world/sim_cluster.h"

namespace meridian::sim {

class TypeWorkload {
 public:
  // `cluster` outlives this.
  TypeWorkload(SimCluster& cluster, Random random);

  void Start();
  // Nodes may disagree for a moment on who is a primary: any request may be forwarded.
  void ExpectRepeats() { repeats_ = true; }
  // Requires that no clock steps: sets, maps and counters of "types-ending" are given an end, once.
  void GiveEnds() { gives_ends_ = true; }
  // No new operations; those that run come to their end.
  void Stop() { stopped_ = true; }
  bool idle() const { return busy_ == 0 && cluster_.queue().now() >= last_end_; }

  const TypeHistory& history() const { return history_; }

 private:
  // Of one counter, all increments of a client that name a place.
  struct Contribution {
    std::uint64_t nth = 0;
    std::int64_t total = 0;
    Bytes name{};
  };
  struct Client {
    RegionId region;
    std::map<std::pair<KeyName, Bytes>, Contribution> contributions;
  };
  // One try of an operation; answers to others are ignored.
  struct Try {
    std::size_t client = 0;
    std::size_t op = 0;
    std::size_t number = 0;  // of all tries of the operation
    std::size_t times = 0;   // that this command was sent; each page of a deletion is one
    api::KeyCommand command;
  };

  void Think(std::size_t client);
  void Begin(std::size_t client);
  void DrawWhat(TypeOp& op);
  void DrawEnd(TypeOp& op);
  void DrawContributor(std::size_t client, TypeOp& op);
  api::RequestOptions DrawOptions();
  std::size_t ReplicasIn(RegionId region) const;
  bool MayBePassedOn(ProcessId node, const KeyName& key) const;
  void NoteUnheardTtl(TypeOp& op) const;
  void Send(Try attempt);
  // Nobody waits for the answer.
  void SendOnceMore(Try attempt);
  ProcessId AnyNode(const TypeOp& op);
  void Deliver(const Try& attempt, ProcessId node, SimCluster::Answered answered);
  void OnAnswer(Try attempt, const api::ClientAnswer& answer);
  void OnFailure(const Try& attempt, bool maybe, std::string message);
  bool MayTryAgain(const Try& attempt) const;
  void Finish(const Try& attempt);
  bool IsCurrent(const Try& attempt) const { return tries_[attempt.op] == attempt.number; }

  SimCluster& cluster_;
  Random random_;
  std::string space_;
  double loss_ = 0;   // of a request or of an answer, on the client's link
  double again_ = 0;  // how often what is done is sent once more
  TypeHistory history_;
  std::vector<Client> clients_;
  std::vector<std::size_t> tries_;  // by op: the number of the try that counts
  std::size_t busy_ = 0;
  bool gives_ends_ = false;
  std::set<crdt::Kind> ended_;
  Instant last_end_{};
  bool stopped_ = false;
  bool repeats_ = false;
};

}  // namespace meridian::sim
