#include "io/zmq/zap_handler.h"

#include <vector>

#include "io/security/curve_keys.h"

namespace meridian::io {
namespace {

constexpr const char* kEndpoint = "inproc://zeromq.zap.01";
constexpr const char* kZapVersion = "1.0";
// Version, id of the request, domain, address, routing id, mechanism, key.
constexpr std::size_t kParts = 7;

using Parts = std::vector<std::string>;

// All parts of the next request; empty when there is none now.
Parts ReceiveParts(zmq::socket_t& requests) {
  Parts parts;
  zmq::message_t part;
  do {
    if (zmq_msg_recv(part.handle(), requests.handle(), ZMQ_DONTWAIT) < 0) return {};
    parts.emplace_back(part.data<char>(), part.size());
  } while (part.more());
  return parts;
}

// Of a mechanism that we do not offer: nobody is let in.
std::optional<ZapRequest> RequestIn(const Parts& parts) {
  const bool is_curve = parts.size() == kParts && parts[0] == kZapVersion && parts[5] == "CURVE" &&
                        parts[6].size() == 32;
  if (!is_curve) return std::nullopt;
  return ZapRequest{parts[2], parts[3], Z85Of(parts[6])};
}

// A ZMTP property is a name with a one-byte length, then a value with a four-byte length.
std::string KeyProperty(const std::string& key) {
  const std::string name = kPeerKeyProperty;
  return static_cast<char>(name.size()) + name + std::string(3, '\0') +
         static_cast<char>(key.size()) + key;
}

void SendReply(zmq::socket_t& requests, const std::string& id,
               const std::optional<std::string>& name, const std::string& key) {
  const Parts reply = {kZapVersion,          id,
                       name ? "200" : "400", name ? "OK" : "not known here",
                       name.value_or(""),    KeyProperty(key)};
  for (std::size_t i = 0; i < reply.size(); ++i) {
    const int more = i + 1 < reply.size() ? ZMQ_SNDMORE : 0;
    zmq_send(requests.handle(), reply[i].data(), reply[i].size(), ZMQ_DONTWAIT | more);
  }
}

}  // namespace

Result<std::unique_ptr<ZapHandler>> ZapHandler::Open(boost::asio::io_context& loop,
                                                     zmq::context_t& context, Identify identify) {
  try {
    zmq::socket_t requests(context, ZMQ_REP);
    requests.set(zmq::sockopt::linger, 0);
    requests.bind(kEndpoint);
    const int descriptor = requests.get(zmq::sockopt::fd);
    std::unique_ptr<ZapHandler> handler(
        new ZapHandler(loop, std::move(requests), descriptor, std::move(identify)));
    handler->Drain();  // nothing wakes who has not once found nothing
    return handler;
  } catch (const zmq::error_t& error) {
    return Fail(ErrorCode::kIo, std::string("cannot authenticate connections: ") + error.what());
  } catch (const boost::system::system_error& error) {
    return Fail(ErrorCode::kIo, std::string("cannot authenticate connections: ") + error.what());
  }
}

ZapHandler::ZapHandler(boost::asio::io_context& loop, zmq::socket_t requests, int descriptor,
                       Identify identify)
    : requests_(std::move(requests)),
      descriptor_(loop, descriptor),
      identify_(std::move(identify)),
      self_(std::make_shared<ZapHandler*>(this)) {}

// The descriptor is ZeroMQ's to close.
ZapHandler::~ZapHandler() {
  descriptor_.release();
}

void ZapHandler::Wait() {
  descriptor_.async_wait(
      boost::asio::posix::stream_descriptor::wait_read,
      [self = std::weak_ptr<ZapHandler*>(self_)](const boost::system::error_code& error) {
        const auto alive = self.lock();
        if (alive && !error) (*alive)->Drain();
      });
}

void ZapHandler::Drain() {
  for (Parts parts = ReceiveParts(requests_); !parts.empty(); parts = ReceiveParts(requests_)) {
    const auto request = RequestIn(parts);
    SendReply(requests_, parts.size() > 1 ? parts[1] : "",
              request ? identify_(*request) : std::nullopt, request ? request->key : "");
  }
  Wait();
}

}  // namespace meridian::io
