#include "client/blocking_client.h"

#include <future>

namespace meridian::client {

Result<std::unique_ptr<BlockingClient>> BlockingClient::Open(const topology::Topology& topology,
                                                             const ClientSettings& settings) {
  std::unique_ptr<BlockingClient> blocking(new BlockingClient(settings.max_in_flight));
  std::promise<Result<Done>> opened;
  blocking->thread_.Post([&] {
    auto client = Client::Open(blocking->thread_.context(), topology, settings);
    if (client) blocking->client_ = std::move(*client);
    opened.set_value(client ? Result<Done>(Done{}) : Result<Done>(client.failure()));
  });
  if (Result<Done> result = opened.get_future().get(); !result) return result.failure();
  return blocking;
}

BlockingClient::~BlockingClient() {
  std::promise<void> closed;
  thread_.Post([&] {
    client_.reset();
    closed.set_value();
  });
  closed.get_future().wait();
}

api::ClientAnswer BlockingClient::Await(const std::function<void(Client&, Callback)>& start) {
  std::promise<api::ClientAnswer> promise;
  thread_.Post([&] {
    start(*client_, [&promise](api::ClientAnswer answer, CallFigures) {
      promise.set_value(std::move(answer));
    });
  });
  return promise.get_future().get();
}

api::ClientAnswer BlockingClient::Put(const std::string& space, const Bytes& key,
                                      const Bytes& value, const Options& options) {
  return Await([&](Client& client, Callback callback) {
    client.Put(space, key, value, options, std::move(callback));
  });
}

api::ClientAnswer BlockingClient::Get(const std::string& space, const Bytes& key,
                                      const Options& options) {
  return Await([&](Client& client, Callback callback) {
    client.Get(space, key, options, std::move(callback));
  });
}

api::ClientAnswer BlockingClient::Delete(const std::string& space, const Bytes& key,
                                         const Options& options) {
  return Await([&](Client& client, Callback callback) {
    client.Delete(space, key, options, std::move(callback));
  });
}

api::ClientAnswer BlockingClient::Increment(const std::string& space, const Bytes& key,
                                            std::int64_t by, const Options& options) {
  return Await([&](Client& client, Callback callback) {
    client.Increment(space, key, by, options, std::move(callback));
  });
}

api::ClientAnswer BlockingClient::Do(const CallCommand& command, Duration timeout) {
  return Await(
      [&](Client& client, Callback callback) { client.Do(command, timeout, std::move(callback)); });
}

std::vector<api::ClientAnswer> BlockingClient::DoAll(const std::vector<CallCommand>& commands,
                                                     Duration timeout) {
  std::vector<api::ClientAnswer> answers(commands.size());
  if (commands.empty()) return answers;
  std::size_t begun = 0;
  std::size_t done = 0;
  std::promise<void> ended;
  // One in any case, whatever other threads have in flight: its end begins the next.
  const std::function<void()> begin = [&] {
    while (begun < commands.size() && (begun == done || client_->in_flight() < max_in_flight_)) {
      const std::size_t i = begun++;
      client_->Do(commands[i], timeout, [&, i](api::ClientAnswer answer, CallFigures) {
        answers[i] = std::move(answer);
        if (++done == commands.size()) return ended.set_value();
        begin();
      });
    }
  };
  thread_.Post([&] { begin(); });
  ended.get_future().wait();
  return answers;
}

ClientFigures BlockingClient::Figures() {
  std::promise<ClientFigures> promise;
  thread_.Post([&] { promise.set_value(client_->figures()); });
  return promise.get_future().get();
}

}  // namespace meridian::client
