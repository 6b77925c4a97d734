// The client library for code that waits: the same calls, each returning its answer.
//
//     auto client = BlockingClient::Open(topology, {.region = us_east});
//     const api::ClientAnswer answer = (*client)->Get("default", "cart");
//     (*client)->Put("default", "cart", "milk, eggs", {.context = answer.context});
//
// May be shared by threads; each waits for its own call. The work is done by one thread inside.

#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "client/client.h"

namespace meridian::client {

class BlockingClient {
 public:
  static Result<std::unique_ptr<BlockingClient>> Open(const topology::Topology& topology,
                                                      const ClientSettings& settings);
  ~BlockingClient();

  api::ClientAnswer Put(const std::string& space, const Bytes& key, const Bytes& value,
                        const Options& options = {});
  api::ClientAnswer Get(const std::string& space, const Bytes& key, const Options& options = {});
  api::ClientAnswer Delete(const std::string& space, const Bytes& key, const Options& options = {});
  api::ClientAnswer Increment(const std::string& space, const Bytes& key, std::int64_t by,
                              const Options& options = {});
  api::ClientAnswer Do(const CallCommand& command, Duration timeout = Options().timeout);
  // A batch: an answer for each, in their order. They are begun together, as many at a time as may
  // be in flight, travel in as few frames as there are nodes, and are each tried again for
  // themselves. `timeout` is for each, from its beginning.
  std::vector<api::ClientAnswer> DoAll(const std::vector<CallCommand>& commands,
                                       Duration timeout = Options().timeout);
  ClientFigures Figures();

 private:
  explicit BlockingClient(std::size_t max_in_flight) : max_in_flight_(max_in_flight) {}
  // Runs `start` on the thread inside, with a callback, and waits for that.
  api::ClientAnswer Await(const std::function<void(Client&, Callback)>& start);

  const std::size_t max_in_flight_;
  io::LoopThread thread_;
  std::unique_ptr<Client> client_;  // belongs to thread_
};

}  // namespace meridian::client
