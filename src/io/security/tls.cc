#include "io/security/tls.h"

#include "io/security/certificate.h"
#include "io/security/openssl_objects.h"

namespace meridian::io {
namespace {

namespace ssl = boost::asio::ssl;

bool Trust(SSL_CTX* context, const std::vector<Bytes>& authorities) {
  for (const Bytes& authority : authorities) {
    const X509Ptr certificate = ParseX509(authority);
    if (!certificate) return false;
    if (X509_STORE_add_cert(SSL_CTX_get_cert_store(context), certificate.get()) != 1) return false;
  }
  return true;
}

bool Present(SSL_CTX* context, const Credentials& credentials) {
  const X509Ptr certificate = ParseX509(credentials.certificate);
  const KeyPtr key = ParsePrivateKey(credentials.private_key);
  return certificate && key && SSL_CTX_use_certificate(context, certificate.get()) == 1 &&
         SSL_CTX_use_PrivateKey(context, key.get()) == 1 && SSL_CTX_check_private_key(context) == 1;
}

}  // namespace

Result<TlsContext> MakeTls(const Credentials& credentials, TlsPeer peer) {
  auto tls = std::make_shared<ssl::context>(ssl::context::tls);
  SSL_CTX* const context = tls->native_handle();
  SSL_CTX_set_min_proto_version(context, TLS1_3_VERSION);
  if (!Trust(context, credentials.authorities) || !Present(context, credentials)) {
    return Fail(ErrorCode::kInvalidArgument,
                "its certificate, key or CA cannot be used: " + OpensslError());
  }
  boost::system::error_code ignored;
  if (peer == TlsPeer::kGateway) {
    // A connection lasts for days: nothing is to be gained by resuming one, and a ticket would be
    // the only thing that a listener ever has to say after its welcome.
    SSL_CTX_set_num_tickets(context, 0);
    tls->set_verify_mode(ssl::verify_peer | ssl::verify_fail_if_no_peer_cert, ignored);
  }
  return tls;
}

std::optional<PeerName> PeerOf(SSL* connection) {
  const X509Ptr certificate(SSL_get1_peer_certificate(connection));
  if (!certificate) return std::nullopt;
  const auto facts = DescribeCertificate(DerOf(certificate.get(), &i2d_X509));
  if (!facts || facts->is_authority || facts->name.empty()) return std::nullopt;
  return PeerName{facts->system, facts->name};
}

std::string DescribeHandshake(const boost::system::error_code& error) {
  if (error.category() != boost::asio::error::get_ssl_category()) {
    return "it ended the TLS handshake: " + error.message();
  }
  switch (ERR_GET_REASON(static_cast<unsigned long>(error.value()))) {
    case SSL_R_PEER_DID_NOT_RETURN_A_CERTIFICATE: return "it shows no certificate";
    case SSL_R_HTTP_REQUEST:
    case SSL_R_WRONG_VERSION_NUMBER: return "it does not speak TLS";
    case SSL_R_SSLV3_ALERT_CERTIFICATE_EXPIRED:
    case SSL_R_TLSV1_ALERT_UNKNOWN_CA:
    case SSL_R_SSLV3_ALERT_BAD_CERTIFICATE: return "it refuses the certificate of this process";
    default: return "the TLS handshake failed: " + error.message();
  }
}

}  // namespace meridian::io
