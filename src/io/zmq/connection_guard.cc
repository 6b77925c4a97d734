#include "io/zmq/connection_guard.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "io/tcp/eviction.h"
#include "io/tcp/resolve.h"

namespace meridian::io {
namespace {

constexpr std::chrono::milliseconds kGuardInterval{20};

int SourceDescriptor(zmq::message_t& part) {
  return zmq_msg_get(part.handle(), ZMQ_SRCFD);
}

}  // namespace

Result<std::unique_ptr<ConnectionGuard>> ConnectionGuard::Open(
    asio::io_context& loop, zmq::context_t& context, ZmqSocket& router, const std::string& endpoint,
    UnauthenticatedLimits limits, std::function<void()> drain, Refused refused) {
  const Result<HostPort> address = ParseTcpEndpoint(endpoint);
  if (!address) return address.failure();
  std::unique_ptr<ConnectionGuard> guard(new ConnectionGuard(loop));
  guard->port_ = address->port;
  guard->limits_ = limits;
  guard->drain_ = std::move(drain);
  guard->refused_ = std::move(refused);
  auto monitor =
      ZmqMonitor::Open(loop, context, router.handle(), ZMQ_EVENT_ACCEPTED | ZMQ_EVENT_DISCONNECTED,
                       [raw = guard.get()](int event, int descriptor) {
                         // ZeroMQ reports a disconnection before it frees the descriptor.
                         raw->unauthenticated_.erase(descriptor);
                         if (event == ZMQ_EVENT_ACCEPTED) raw->OnAccepted(descriptor);
                       });
  if (!monitor) return monitor.failure();
  guard->monitor_ = std::move(*monitor);
  return guard;
}

// A message can outlive its connection, and another host may have the descriptor by then.
ConnectionGuard::Connections::iterator ConnectionGuard::Find(zmq::message_t& part) {
  const auto none = unauthenticated_.end();
  if (unauthenticated_.empty()) return none;
  const auto found = unauthenticated_.find(SourceDescriptor(part));
  return found != none && found->second.socket.host() == AddressOf(part) ? found : none;
}

void ConnectionGuard::Authenticate(zmq::message_t& part) {
  if (const auto found = Find(part); found != unauthenticated_.end()) unauthenticated_.erase(found);
}

void ConnectionGuard::CountReply(zmq::message_t& part, std::size_t bytes) {
  const auto found = Find(part);
  if (found == unauthenticated_.end()) return;
  found->second.replied += bytes;
  EnforceBytes();
}

void ConnectionGuard::Disconnect(zmq::message_t& part, const std::string& why) {
  const auto socket = BorrowedSocket::Of(SourceDescriptor(part), port_);
  if (!socket || socket->host() != AddressOf(part)) return;
  socket->Shutdown();
  refused_(socket->host(), why);
}

void ConnectionGuard::OnAccepted(int descriptor) {
  std::optional<BorrowedSocket> socket = BorrowedSocket::Of(descriptor, port_);
  if (!socket) return;
  const auto deadline = std::chrono::steady_clock::now() + limits_.time;
  unauthenticated_.emplace(descriptor, Connection{std::move(*socket), ++accepted_, deadline});
  ScheduleSweep();
  if (unauthenticated_.size() <= limits_.connections) return;
  std::vector<EvictionCandidate> candidates;
  candidates.reserve(unauthenticated_.size());
  for (const auto& [key, each] : unauthenticated_) {
    candidates.push_back({each.socket.host(), each.number});
  }
  const auto chosen = static_cast<std::ptrdiff_t>(ChooseEviction(candidates));
  Close(std::next(unauthenticated_.begin(), chosen), "too many unauthenticated connections");
}

void ConnectionGuard::ScheduleSweep() {
  if (unauthenticated_.empty() || std::exchange(is_sweep_due_, true)) return;
  timer_.expires_after(kGuardInterval);
  timer_.async_wait(
      [this, alive = std::weak_ptr<bool>(alive_)](const boost::system::error_code& cancelled) {
        if (cancelled || alive.expired()) return;
        is_sweep_due_ = false;
        Sweep();
        ScheduleSweep();
      });
}

void ConnectionGuard::Sweep() {
  const auto now = std::chrono::steady_clock::now();
  drain_();  // If this thread was held up, the proof may be waiting already.
  for (auto next = unauthenticated_.begin(); next != unauthenticated_.end();) {
    const auto each = next++;
    const std::optional<std::uint64_t> received = each->second.socket.BytesReceived();
    if (!received) {
      unauthenticated_.erase(each);
    } else if (now > each->second.deadline) {
      Close(each, "it did not authenticate in time");
    } else {
      each->second.received = *received;
    }
  }
  EnforceBytes();
}

void ConnectionGuard::EnforceBytes() {
  const auto bytes_of = [](const Connections::value_type& each) {
    return each.second.received + each.second.replied;
  };
  std::uint64_t total = 0;
  for (const auto& each : unauthenticated_) total += bytes_of(each);
  while (total > limits_.bytes) {
    const auto largest = std::ranges::max_element(unauthenticated_, {}, bytes_of);
    total -= bytes_of(*largest);
    Close(largest, "it sent too much without authenticating");
  }
}

void ConnectionGuard::Close(Connections::iterator connection, const std::string& why) {
  connection->second.socket.Shutdown();
  refused_(connection->second.socket.host(), why);
  unauthenticated_.erase(connection);
}

}  // namespace meridian::io
