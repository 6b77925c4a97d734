#include "io/redis/redis_link.h"

#include <array>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/ssl.hpp>
#include <boost/asio/write.hpp>
#include <chrono>
#include <utility>

#include "base/host_port.h"
#include "io/tcp/connector.h"
#include "redis/reply.h"

namespace meridian::io::redis {

class RedisLink::Socket {
 public:
  using Code = boost::system::error_code;

  Code Connect(const RedisUrl& url) {
    Code code = ConnectWithin(context_, {url.host, url.port}, kConnectTime, tcp_);
    if (!code) tcp_.set_option(Tcp::no_delay(true), code);
    return code;
  }

  Code Configure(const RedisTls& tls) {
    Code code;
    SSL_CTX_set_min_proto_version(tls_.native_handle(), TLS1_2_VERSION);
    tls.authorities.empty()
        ? tls_.set_default_verify_paths(code)
        : tls_.add_certificate_authority(boost::asio::buffer(tls.authorities), code);
    if (code || tls.certificate_file.empty()) return code;
    tls_.use_certificate_chain_file(tls.certificate_file, code);
    if (!code) tls_.use_private_key_file(tls.key_file, boost::asio::ssl::context::pem, code);
    return code;
  }

  Code Handshake(const std::string& host, const std::string& other_name) {
    namespace ssl = boost::asio::ssl;
    stream_ = std::make_unique<ssl::stream<Tcp::socket&>>(tcp_, tls_);
    stream_->set_verify_mode(ssl::verify_peer);
    stream_->set_verify_callback([host, other_name](bool is_trusted, ssl::verify_context& chain) {
      return ssl::host_name_verification(host)(is_trusted, chain) ||
             (!other_name.empty() && ssl::host_name_verification(other_name)(is_trusted, chain));
    });
    std::string name = host;
    if (!IsAddress(host)) {
      SSL_ctrl(stream_->native_handle(), SSL_CTRL_SET_TLSEXT_HOSTNAME, TLSEXT_NAMETYPE_host_name,
               name.data());
    }
    return Await(kConnectTime,
                 [&](auto done) { stream_->async_handshake(ssl::stream_base::client, done); });
  }

  Code Write(const Bytes& bytes) {
    return Await(kReplyTime, [&](auto done) {
      stream_ ? boost::asio::async_write(*stream_, boost::asio::buffer(bytes), done)
              : boost::asio::async_write(tcp_, boost::asio::buffer(bytes), done);
    });
  }

  Code ReadInto(ReplyReader& reader) {
    return Await(kReplyTime, [&](auto done) {
      const auto feed = [this, &reader, done](Code code, std::size_t size) {
        reader.Feed({buffer_.data(), size});
        done(code);
      };
      stream_ ? stream_->async_read_some(boost::asio::buffer(buffer_), feed)
              : tcp_.async_read_some(boost::asio::buffer(buffer_), feed);
    });
  }

 private:
  using Tcp = boost::asio::ip::tcp;
  static constexpr std::chrono::seconds kConnectTime{5};
  static constexpr std::chrono::seconds kReplyTime{30};

  // Runs one operation to its end. One that takes too long closes the socket.
  template <class Start>
  Code Await(std::chrono::seconds patience, const Start& start) {
    std::optional<Code> outcome;
    start([&outcome](Code code, const auto&...) { outcome = code; });
    context_.restart();
    context_.run_for(patience);
    if (outcome) return *outcome;
    Code ignored;
    tcp_.close(ignored);
    context_.run();
    return boost::asio::error::timed_out;
  }

  boost::asio::io_context context_;
  Tcp::socket tcp_{context_};
  boost::asio::ssl::context tls_{boost::asio::ssl::context::tls_client};
  std::unique_ptr<boost::asio::ssl::stream<Tcp::socket&>> stream_;
  std::array<char, std::size_t{16} << 10> buffer_{};
};

RedisLink::RedisLink(const RedisUrl& url)
    : name_(ToString(url)), socket_(std::make_unique<Socket>()) {}
RedisLink::~RedisLink() = default;

Failure RedisLink::Broken(const std::string& why) const {
  return Fail(ErrorCode::kIo, name_ + ": " + why);
}

Result<std::unique_ptr<RedisLink>> RedisLink::Open(const RedisUrl& url, const RedisTls& tls) {
  std::unique_ptr<RedisLink> link(new RedisLink(url));
  Socket& socket = *link->socket_;
  if (const Socket::Code code = url.uses_tls ? socket.Configure(tls) : Socket::Code()) {
    return Fail(ErrorCode::kInvalidArgument,
                "a certificate or key cannot be used: " + code.message());
  }
  if (const Socket::Code code = socket.Connect(url)) return link->Broken(code.message());
  if (const Socket::Code code =
          url.uses_tls ? socket.Handshake(url.host, tls.other_name) : Socket::Code()) {
    const bool is_refusal = code.category() == boost::asio::error::get_ssl_category();
    return Fail(is_refusal ? ErrorCode::kInvalidArgument : ErrorCode::kIo,
                link->name_ + ": the TLS handshake failed: " + code.message());
  }
  if (const Result<Done> logged_in = link->LogIn(url); !logged_in) return logged_in.failure();
  return link;
}

// Without a password, a PING finds out whether one is needed.
Result<Done> RedisLink::LogIn(const RedisUrl& url) {
  CommandWords command = {"AUTH", url.user, url.password};
  if (url.user.empty()) command = {"AUTH", url.password};
  if (url.user.empty() && url.password.empty()) command = {"PING"};
  const Result<std::vector<ParsedReply>> replies = Ask({command});
  if (!replies) {
    return Fail(ErrorCode::kIo,
                replies.error().message + (url.uses_tls ? "; it may need a client certificate"
                                                        : "; if it uses TLS, write rediss://"));
  }
  const ParsedReply& reply = replies->front();
  const bool is_refused =
      command[0] == "AUTH" || reply.text.starts_with("NOAUTH") || reply.text.starts_with("DENIED");
  if (!reply.IsError() || !is_refused) return Done{};
  // A server that does not know AUTH repeats its arguments.
  const bool shows_password =
      !url.password.empty() && reply.text.find("unknown command") != Bytes::npos;
  return Fail(ErrorCode::kInvalidArgument,
              name_ + ": " + (shows_password ? "AUTH is unknown" : reply.text));
}

Result<Done> RedisLink::Send(std::span<const CommandWords> commands) {
  meridian::redis::Reply encoded;
  for (const CommandWords& command : commands) {
    encoded.Array(command.size());
    for (const Bytes& word : command) encoded.Text(word);
  }
  if (const Socket::Code code = socket_->Write(encoded.bytes())) {
    return Broken("the connection is lost: " + code.message());
  }
  return Done{};
}

Result<ParsedReply> RedisLink::Receive() {
  while (true) {
    Result<std::optional<ParsedReply>> reply = reader_.Next();
    if (!reply) return Broken(reply.error().message);
    if (*reply) return std::move(**reply);
    if (const Socket::Code code = socket_->ReadInto(reader_)) {
      return Broken("the connection is lost: " + code.message());
    }
  }
}

Result<std::vector<ParsedReply>> RedisLink::Ask(const std::vector<CommandWords>& commands) {
  if (const Result<Done> sent = Send(commands); !sent) return sent.failure();
  std::vector<ParsedReply> replies;
  while (replies.size() < commands.size()) {
    Result<ParsedReply> reply = Receive();
    if (!reply) return reply.failure();
    replies.push_back(std::move(*reply));
  }
  return replies;
}

}  // namespace meridian::io::redis
