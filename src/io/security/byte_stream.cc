#include "io/security/byte_stream.h"

#include <boost/asio/post.hpp>

#include "io/security/certificate.h"
#include "io/security/openssl_objects.h"

namespace meridian::io {
namespace {

namespace ssl = boost::asio::ssl;

// "the certificate of us-east-gw-1 (shop): certificate has expired"
std::string ObjectionOf(X509_STORE_CTX* verification) {
  X509* const shown = X509_STORE_CTX_get0_cert(verification);
  const auto facts = DescribeCertificate(shown == nullptr ? Bytes() : DerOf(shown, &i2d_X509));
  const std::string name =
      facts && !facts->name.empty() ? facts->name + " (" + facts->system + ")" : "an unknown peer";
  return "the certificate of " + name + ": " +
         X509_verify_cert_error_string(X509_STORE_CTX_get_error(verification));
}

}  // namespace

ByteStream::ByteStream(Socket socket, TlsContext tls)
    : socket_(std::move(socket)), context_(std::move(tls)) {
  if (context_) tls_.emplace(socket_, *context_);
}

void ByteStream::Handshake(Side side, std::function<void(const std::string& why)> done) {
  if (!tls_) return done({});
  boost::system::error_code ignored;
  tls_->set_verify_callback(
      [this](bool is_good, ssl::verify_context& verification) {
        if (!is_good) objection_ = ObjectionOf(verification.native_handle());
        return is_good;
      },
      ignored);
  const auto type = side == Side::kDialled ? ssl::stream_base::client : ssl::stream_base::server;
  tls_->async_handshake(type, [this, done = std::move(done)](boost::system::error_code error) {
    if (!error) return done({});
    done(objection_.empty() ? DescribeHandshake(error) : objection_);
  });
}

void ByteStream::AcceptTlsOrPlaintext(std::function<void(const std::string& why)> done) {
  const auto first = std::make_shared<unsigned char>(0);
  // After an error the byte is still 0, and the caller's first read finds the connection closed.
  socket_.async_receive(
      boost::asio::buffer(first.get(), 1), Socket::message_peek,
      [this, first, done = std::move(done)](boost::system::error_code, std::size_t) mutable {
        if (*first != SSL3_RT_HANDSHAKE) tls_.reset();
        Handshake(Side::kAccepted, std::move(done));
      });
}

std::optional<PeerName> ByteStream::peer() {
  return tls_ ? PeerOf(tls_->native_handle()) : std::nullopt;
}

}  // namespace meridian::io
