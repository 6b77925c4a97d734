#include "io/security/tls.h"

#include <openssl/x509v3.h>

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

// The health checks of some load balancers speak nothing later than 1.2.
void ChooseVersions(SSL_CTX* context, TlsPeer peer) {
  SSL_CTX_set_min_proto_version(context,
                                peer == TlsPeer::kClient ? TLS1_2_VERSION : TLS1_3_VERSION);
  SSL_CTX_set_cipher_list(context, "ECDHE+AESGCM:ECDHE+CHACHA20");
  SSL_CTX_set_options(context, SSL_OP_NO_RENEGOTIATION);
}

bool HasName(SSL_CTX* context, const char* name) {
  return X509_check_host(SSL_CTX_get0_certificate(context), name, 0, 0, nullptr) == 1;
}

int ChooseCertificate(SSL* connection, int*, void* external) {
  const char* const name = SSL_get_servername(connection, TLSEXT_NAMETYPE_host_name);
  auto* const other = static_cast<SSL_CTX*>(external);
  if (name != nullptr && HasName(other, name) && !HasName(SSL_get_SSL_CTX(connection), name))
    SSL_set_SSL_CTX(connection, other);
  return SSL_TLSEXT_ERR_OK;
}

}  // namespace

Result<TlsContext> MakeClientTls(const Credentials& credentials,
                                 const ExternalCertificate& external) {
  struct Both {
    TlsContext own;
    ssl::context other{ssl::context::tls};
  };
  Result<TlsContext> own = MakeTls(credentials, TlsPeer::kClient);
  if (!own) return own;
  const auto both = std::make_shared<Both>();
  both->own = std::move(*own);
  SSL_CTX* const other = both->other.native_handle();
  ChooseVersions(other, TlsPeer::kClient);
  // OpenSSL would otherwise ask the terminal for the password of an encrypted key.
  both->other.set_password_callback([](std::size_t, auto) { return std::string(); });
  boost::system::error_code error;
  both->other.use_certificate_chain(boost::asio::buffer(external.chain), error);
  if (error) return Fail(ErrorCode::kInvalidArgument, "--tls-certificate holds no PEM certificate");
  both->other.use_private_key(boost::asio::buffer(external.key), ssl::context::pem, error);
  if (error || SSL_CTX_check_private_key(other) != 1) {
    ERR_clear_error();
    return Fail(ErrorCode::kInvalidArgument,
                "--tls-key is not the key of --tls-certificate, in PEM and without a password");
  }
  SSL_CTX_set_tlsext_servername_callback(both->own->native_handle(), ChooseCertificate);
  SSL_CTX_set_tlsext_servername_arg(both->own->native_handle(), other);
  return TlsContext(both, both->own.get());
}

Result<TlsContext> MakeTls(const Credentials& credentials, TlsPeer peer) {
  auto tls = std::make_shared<ssl::context>(ssl::context::tls);
  SSL_CTX* const context = tls->native_handle();
  ChooseVersions(context, peer);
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
