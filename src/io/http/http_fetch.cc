#include "io/http/http_fetch.h"

#include <boost/asio/steady_timer.hpp>
#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/http/parser.hpp>
#include <boost/beast/http/read.hpp>
#include <boost/beast/http/write.hpp>
#include <memory>
#include <utility>

#include "io/security/byte_stream.h"
#include "io/tcp/connector.h"

namespace meridian::io {
namespace {

namespace http = boost::beast::http;

// Connect, shake hands, write, read. Whatever ends first has the word; the handlers of the rest
// find that it is over.
class Exchange : public std::enable_shared_from_this<Exchange> {
 public:
  using Code = boost::system::error_code;
  using Done = std::function<void(Result<HttpResponse>)>;

  Exchange(const asio::any_io_executor& loop, FetchOrder order, Done done)
      : order_(std::move(order)),
        done_(std::move(done)),
        timer_(loop),
        stream_(tcp::socket(loop), order_.tls) {
    parser_.body_limit(order_.body_bytes_max);
  }

  void Start() {
    timer_.expires_after(order_.timeout);
    timer_.async_wait([self = shared_from_this()](Code error) {
      if (!error) self->GiveUp("no answer in time");
    });
    connector_.Start(timer_.get_executor(), order_.to,
                     [self = shared_from_this()](Code error, tcp::socket socket) {
                       self->OnConnected(error, std::move(socket));
                     });
  }

 private:
  void OnConnected(Code error, tcp::socket socket) {
    const bool is_unknown = error.category() == asio::error::get_netdb_category();
    if (Failed(error, is_unknown ? "unknown host name" : "host unreachable")) return;
    stream_.socket() = std::move(socket);
    ShakeHands();
  }

  void ShakeHands() {
    stream_.Handshake(
        ByteStream::Side::kDialled, [self = shared_from_this()](const std::string& why) {
          if (!why.empty()) return self->GiveUp(why);
          const bool is_other =
              self->stream_.is_encrypted() && self->stream_.peer() != self->order_.peer;
          if (is_other) return self->GiveUp("another process answers there");
          self->Write();
        });
  }

  void Write() {
    if (!done_) return;
    http::async_write(stream_, order_.request,
                      [self = shared_from_this()](Code error, std::size_t) {
                        if (self->Failed(error, "connection closed")) return;
                        self->Read();
                      });
  }

  void Read() {
    http::async_read(stream_, buffer_, parser_,
                     [self = shared_from_this()](Code error, std::size_t) {
                       if (self->Failed(error, "connection closed")) return;
                       self->End(self->parser_.release());
                     });
  }

  // Also when it is over already.
  bool Failed(const Code& error, const char* what) {
    if (error) GiveUp(error == asio::error::connection_refused ? "nobody listens there" : what);
    return !done_;
  }

  void GiveUp(std::string why) { End(Fail(ErrorCode::kIo, std::move(why))); }

  void End(Result<HttpResponse> result) {
    if (!done_) return;
    timer_.cancel();
    connector_.Cancel();
    Code ignored;
    stream_.socket().close(ignored);
    std::exchange(done_, nullptr)(std::move(result));
  }

  FetchOrder order_;
  Done done_;  // empty: it is over
  Connector connector_;
  asio::steady_timer timer_;
  ByteStream stream_;
  boost::beast::flat_buffer buffer_;
  http::response_parser<http::string_body> parser_;
};

}  // namespace

void Fetch(const asio::any_io_executor& loop, FetchOrder order,
           std::function<void(Result<HttpResponse>)> done) {
  order.request.set(http::field::host, ToString(order.to));
  order.request.keep_alive(false);
  order.request.prepare_payload();
  std::make_shared<Exchange>(loop, std::move(order), std::move(done))->Start();
}

}  // namespace meridian::io
