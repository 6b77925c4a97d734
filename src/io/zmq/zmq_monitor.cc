#include "io/zmq/zmq_monitor.h"

#include <boost/asio/post.hpp>
#include <cstdint>
#include <cstring>
#include <string>
#include <utility>
#include <vector>

namespace meridian::io {

Result<std::unique_ptr<ZmqMonitor>> ZmqMonitor::Open(boost::asio::io_context& loop,
                                                     zmq::context_t& context, void* watched,
                                                     int wanted, Told told) {
  try {
    const std::string endpoint =
        "inproc://monitor-" + std::to_string(reinterpret_cast<std::uintptr_t>(watched));
    if (zmq_socket_monitor(watched, endpoint.c_str(), wanted) != 0) {
      throw zmq::error_t();
    }
    zmq::socket_t events(context, ZMQ_PAIR);
    events.set(zmq::sockopt::linger, 0);
    events.set(zmq::sockopt::rcvhwm, 0);  // A full queue would block ZeroMQ's I/O thread.
    events.connect(endpoint);
    const int descriptor = events.get(zmq::sockopt::fd);
    std::unique_ptr<ZmqMonitor> monitor(
        new ZmqMonitor(loop, watched, std::move(events), descriptor, std::move(told)));
    // Nothing wakes who has not once found nothing.
    boost::asio::post(loop, [self = std::weak_ptr<ZmqMonitor*>(monitor->self_)] {
      if (const auto alive = self.lock()) (*alive)->Drain();
    });
    return monitor;
  } catch (const zmq::error_t& error) {
    return Fail(ErrorCode::kIo, std::string("cannot watch a connection: ") + error.what());
  } catch (const boost::system::system_error& error) {
    return Fail(ErrorCode::kIo, std::string("cannot watch a connection: ") + error.what());
  }
}

ZmqMonitor::ZmqMonitor(boost::asio::io_context& loop, void* watched, zmq::socket_t events,
                       int descriptor, Told told)
    : watched_(watched),
      events_(std::move(events)),
      descriptor_(loop, descriptor),
      told_(std::move(told)),
      self_(std::make_shared<ZmqMonitor*>(this)) {}

// The descriptor is ZeroMQ's to close.
ZmqMonitor::~ZmqMonitor() {
  *self_ = nullptr;
  descriptor_.release();
  zmq_socket_monitor(watched_, nullptr, 0);
}

void ZmqMonitor::Wait() {
  descriptor_.async_wait(
      boost::asio::posix::stream_descriptor::wait_read,
      [self = std::weak_ptr<ZmqMonitor*>(self_)](const boost::system::error_code& error) {
        const auto alive = self.lock();
        if (alive && !error) (*alive)->Drain();
      });
}

// An event is two parts: its number, in two bytes, with a value, and the endpoint. All must be read
// before the next wait: the descriptor wakes on an edge.
void ZmqMonitor::Drain() {
  std::vector<std::pair<int, int>> news;
  zmq::message_t part;
  while (zmq_msg_recv(part.handle(), events_.handle(), ZMQ_DONTWAIT) >= 0) {
    std::uint16_t event = 0;
    std::int32_t value = 0;
    if (!part.more() || part.size() < sizeof event + sizeof value) continue;
    std::memcpy(&event, part.data(), sizeof event);
    std::memcpy(&value, part.data<char>() + sizeof event, sizeof value);
    news.emplace_back(event, value);
  }
  Wait();
  // The handler may destroy this monitor.
  const std::shared_ptr<ZmqMonitor*> self = self_;
  const Told told = told_;
  for (const auto& [event, value] : news) {
    if (*self != nullptr) told(event, value);
  }
}

}  // namespace meridian::io
