// Clients that write under conditions: two or three in each region, on two keys of their region's.
//
//     create, if there is nothing             set or delete, whatever there is
//     swap or delete, if what the client saw last is still there
//
// All ask for what was there before. Requests and answers are lost; nothing is tried again. Each
// write that is done is read back by a plain get. Runs beside the other workloads, and draws from
// the seed apart from them.

#pragma once

#include <map>
#include <vector>

#include "base/random.h"
#include "sim/checkers/order_history.h"
#include "sim/world/sim_cluster.h"

namespace meridian::sim {

class OrderWorkload {
 public:
  // `cluster` outlives this.
  OrderWorkload(SimCluster& cluster, Random random);

  void Start();
  // No new operations; those that run come to their end.
  void Stop() { stopped_ = true; }
  bool idle() const { return busy_ == 0; }

  const OrderHistory& history() const { return history_; }

 private:
  struct Known {
    Bytes value;
    Bytes context;
  };
  struct Client {
    RegionId region;
    std::map<Bytes, Known> known;  // by key: what it saw last
  };

  void Think(std::size_t client);
  void Begin(std::size_t client);
  api::WriteIf Draw(const Client& client, OrderOp& op);
  void Send(std::size_t client, std::size_t op, const api::WriteIf& command);
  void ReadBack(RegionId region, const Bytes& key);
  void End(std::size_t client, std::size_t op, const api::ClientAnswer* answer);

  SimCluster& cluster_;
  Random random_;
  double loss_ = 0;  // of a request or of an answer, on the client's link
  std::uint64_t think_ms_ = 0;
  OrderHistory history_;
  std::vector<Client> clients_;
  std::size_t busy_ = 0;
  bool stopped_ = false;
};

}  // namespace meridian::sim
