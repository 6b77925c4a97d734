// What the ports for clients agree on, and which certificate they present.

#include <gmock/gmock.h>

#include "io/process/files.h"
#include "io/scratch_directory.h"
#include "io/security/authority.h"
#include "io/security/live_credentials.h"
#include "io/security/openssl_objects.h"

namespace meridian::io {
namespace {

using SslPtr = std::unique_ptr<SSL, OpensslDeleter<&SSL_free>>;

struct ClientOffer {
  const char* name = nullptr;
  int newest = TLS1_3_VERSION;
  const char* ciphers = "ALL:@SECLEVEL=0";
};

// Returns the name in the certificate that the client gets, or "refused".
std::string ShownTo(const ClientOffer& offer, const TlsContext& tls) {
  boost::asio::ssl::context context(boost::asio::ssl::context::tls);
  const SslPtr client(SSL_new(context.native_handle()));
  const SslPtr server(SSL_new(tls->native_handle()));
  SSL_set_min_proto_version(client.get(), TLS1_VERSION);
  SSL_set_max_proto_version(client.get(), offer.newest);
  SSL_set_cipher_list(client.get(), offer.ciphers);
  if (offer.name != nullptr) SSL_set_tlsext_host_name(client.get(), offer.name);
  BIO* near = nullptr;
  BIO* far = nullptr;
  BIO_new_bio_pair(&near, 0, &far, 0);
  SSL_set_bio(client.get(), near, near);
  SSL_set_bio(server.get(), far, far);
  for (int flight = 0; flight < 4; ++flight) {
    if (SSL_connect(client.get()) == 1) return PeerOf(client.get()).value().name;
    SSL_accept(server.get());
  }
  ERR_clear_error();
  return "refused";
}

class ClientTlsTest : public testing::Test {
 protected:
  ClientTlsTest() {
    const Credentials node =
        own_.ForProcess("here", {"shop", "node", {"node.example.com"}}, Days(1)).value();
    EXPECT_TRUE(WriteFile(path_, FormatCredentials(node), 0600));
  }
  Credentials Issue(const std::string& name) {
    return other_
        .ForProcess("here", {"public", name, {"lb.example.com", "node.example.com"}}, Days(1))
        .value();
  }
  void WriteChain(const Credentials& issued) const {
    EXPECT_TRUE(WriteFile(external_.chain, PemOf({issued.certificate}), 0644));
  }
  void WriteKey(const Credentials& issued) const {
    EXPECT_TRUE(WriteFile(external_.key, FormatCredentials(issued), 0600));
  }

  Authority own_ = NewAuthority("shop", {"here"}).value();
  Authority other_ = NewAuthority("public", {"here"}).value();
  test::ScratchDirectory scratch_;
  std::string path_ = scratch_ / "node.keys";
  CertificatePaths external_{scratch_ / "chain.pem", scratch_ / "key.pem"};
};

TEST_F(ClientTlsTest, OnlyClientsMaySpeakTls12AndOnlyWithSoundCiphers) {
  const auto live = LiveCredentials::Open(path_);
  ASSERT_TRUE(live) << live.error().message;
  const TlsContext tls = (*live)->tls(TlsPeer::kClient);
  EXPECT_EQ(ShownTo({}, tls), "node");
  EXPECT_EQ(ShownTo({.newest = TLS1_2_VERSION}, tls), "node");
  EXPECT_EQ(ShownTo({.newest = TLS1_1_VERSION}, tls), "refused");
  EXPECT_EQ(ShownTo({.newest = TLS1_2_VERSION, .ciphers = "ECDHE+SHA1:ECDHE+SHA256"}, tls),
            "refused");
  EXPECT_EQ(SSL_CTX_get_min_proto_version((*live)->tls(TlsPeer::kGateway)->native_handle()),
            TLS1_3_VERSION);
}

TEST_F(ClientTlsTest, AnExternalCertificateIsPresentedForTheNamesThatOnlyItHas) {
  const Credentials issued = Issue("external");
  WriteChain(issued);
  WriteKey(issued);
  const auto live = LiveCredentials::Open(path_, external_);
  ASSERT_TRUE(live) << live.error().message;
  const TlsContext tls = (*live)->tls(TlsPeer::kClient);
  EXPECT_EQ(ShownTo({"lb.example.com"}, tls), "external");
  EXPECT_EQ(ShownTo({"lb.example.com", TLS1_2_VERSION}, tls), "external");
  EXPECT_EQ(ShownTo({"lb.example.com", TLS1_2_VERSION, "ECDHE+SHA1"}, tls), "refused");
  EXPECT_EQ(ShownTo({"node.example.com"}, tls), "node");
  EXPECT_EQ(ShownTo({"unknown.example.com"}, tls), "node");
  EXPECT_EQ(ShownTo({}, tls), "node");
}

TEST_F(ClientTlsTest, ARenewedCertificateIsTakenUpOnceItsKeyIsThereToo) {
  const Credentials first = Issue("first");
  WriteChain(first);
  WriteKey(first);
  const auto live = LiveCredentials::Open(path_, external_);
  ASSERT_TRUE(live) << live.error().message;
  const Credentials second = Issue("second");
  WriteChain(second);
  const Result<bool> halfway = (*live)->Refresh();
  ASSERT_FALSE(halfway);
  EXPECT_THAT(halfway.error().message, testing::HasSubstr("--tls-key is not the key"));
  EXPECT_EQ(ShownTo({"lb.example.com"}, (*live)->tls(TlsPeer::kClient)), "first");
  WriteKey(second);
  EXPECT_FALSE((*live)->Refresh().value());
  EXPECT_EQ(ShownTo({"lb.example.com"}, (*live)->tls(TlsPeer::kClient)), "second");
}

TEST_F(ClientTlsTest, AFileWithoutACertificateStartsNoNode) {
  EXPECT_TRUE(WriteFile(external_.chain, "no certificate", 0644));
  WriteKey(Issue("external"));
  const auto live = LiveCredentials::Open(path_, external_);
  ASSERT_FALSE(live);
  EXPECT_EQ(live.error().message, "--tls-certificate holds no PEM certificate");
}

}  // namespace
}  // namespace meridian::io
