// What a process needs of the shards that run beside its own machine, on threads of their own. Call
// all but the functions that say otherwise on the process's loop.

#pragma once

#include <boost/asio/io_context.hpp>
#include <functional>
#include <map>
#include <string>
#include <vector>
#include <zmq.hpp>

#include "base/ports.h"
#include "io/history/thread_load.h"
#include "io/loop/transport.h"
#include "redis/client.h"

namespace meridian::apps {

struct RingPeerList {
  std::map<ProcessId, std::string> endpoints;
  std::map<ProcessId, std::string> names;
};

class OtherShards {
 public:
  virtual ~OtherShards() = default;

  // Hands a request to the shards that it concerns, the first included.
  virtual void Submit(std::shared_ptr<api::Exchange> exchange,
                      std::function<void(Bytes)> answered) = 0;
  // Returns the same for a connection loop, which reaches the process's loop by `to_home`.
  virtual io::ServeExchange ServeFrom(boost::asio::io_context& loop, io::ServeExchange to_home) = 0;

  // Any thread may call this one, also for the first shard.
  virtual void Pass(unsigned shard, Message message) = 0;
  virtual void Pass(unsigned shard, zmq::message_t frame, std::string user) = 0;
  virtual void SetPeers(const RingPeerList& peers) = 0;
  virtual void UseSecrets(const std::vector<Bytes>& of_ring, const std::vector<Bytes>& signing) = 0;

  // They refuse new requests, and end once the servers have closed and nothing is in flight.
  virtual void Drain(Instant deadline) = 0;
  virtual void OnServersClosed() = 0;
  virtual bool HaveEnded() const = 0;

  // Returns the load of each that serves.
  virtual std::vector<const io::ThreadLoad*> Loads() const = 0;
  // Any thread may call these two.
  virtual std::string WhyLoading() const = 0;
  virtual redis::EndedKeys CountEndedKeys() const = 0;
};

}  // namespace meridian::apps
