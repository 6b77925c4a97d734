#include "io/security/certificate.h"

#include <array>
#include <boost/asio/ip/address.hpp>
#include <ctime>

#include "base/name.h"
#include "io/security/openssl_objects.h"

namespace meridian::io {
namespace {

constexpr std::string_view kScheme = "meridian://";
// A clock that is a little behind must not take a new certificate for one of the future.
constexpr long kBackdatedSeconds = 3600;
constexpr int kSerialBits = 127;

struct SubjectNames {
  std::string common_name;
  std::string alternative;  // as OpenSSL's configuration has them: "URI:...,DNS:..."
};

Failure OpensslFailure(const std::string& what) {
  return Fail(ErrorCode::kIo, what + ": " + OpensslError());
}

bool SetName(X509_NAME* name, const std::string& system, const std::string& common_name) {
  const auto add = [&](const char* field, const std::string& value) {
    return X509_NAME_add_entry_by_txt(name, field, MBSTRING_UTF8,
                                      reinterpret_cast<const unsigned char*>(value.data()),
                                      static_cast<int>(value.size()), -1, 0) == 1;
  };
  return add("O", "Meridian " + system) && add("CN", common_name);
}

bool SetSerial(X509* certificate) {
  std::unique_ptr<BIGNUM, OpensslDeleter<&BN_free>> number(BN_new());
  return BN_rand(number.get(), kSerialBits, BN_RAND_TOP_ANY, BN_RAND_BOTTOM_ANY) == 1 &&
         BN_to_ASN1_INTEGER(number.get(), X509_get_serialNumber(certificate)) != nullptr;
}

bool AddExtension(X509* certificate, X509* issuer, int kind, const std::string& value) {
  X509V3_CTX context;
  X509V3_set_ctx_nodb(&context);
  X509V3_set_ctx(&context, issuer, certificate, nullptr, nullptr, 0);
  std::unique_ptr<X509_EXTENSION, OpensslDeleter<&X509_EXTENSION_free>> extension(
      X509V3_EXT_conf_nid(nullptr, &context, kind, value.c_str()));
  return extension != nullptr && X509_add_ext(certificate, extension.get(), -1) == 1;
}

bool SetTimes(X509* certificate, Days valid_for) {
  const auto days = static_cast<int>(valid_for.count());
  return X509_gmtime_adj(X509_getm_notBefore(certificate), -kBackdatedSeconds) != nullptr &&
         X509_time_adj_ex(X509_getm_notAfter(certificate), days, 0, nullptr) != nullptr;
}

// All that an authority and a process have in common.
X509Ptr Draft(EVP_PKEY* key, const std::string& system, const SubjectNames& names, Days valid_for) {
  X509Ptr certificate(X509_new());
  const bool done = X509_set_version(certificate.get(), 2) == 1 && SetSerial(certificate.get()) &&
                    SetTimes(certificate.get(), valid_for) &&
                    X509_set_pubkey(certificate.get(), key) == 1 &&
                    SetName(X509_get_subject_name(certificate.get()), system, names.common_name);
  return done ? std::move(certificate) : nullptr;
}

Result<KeyPair> Finish(X509* certificate, EVP_PKEY* key, EVP_PKEY* issuer_key) {
  if (X509_sign(certificate, issuer_key, EVP_sha256()) == 0) {
    return OpensslFailure("cannot sign a certificate");
  }
  return KeyPair{DerOf(certificate, &i2d_X509), PrivateDerOf(key)};
}

bool IsHostName(const std::string& host) {
  constexpr std::string_view kLetters =
      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789.-";
  return !host.empty() && host.size() <= 253 &&
         host.find_first_not_of(kLetters) == std::string::npos;
}

Result<SubjectNames> NamesOf(const CertificateSubject& subject) {
  SubjectNames names{subject.name,
                     "URI:" + std::string(kScheme) + subject.system + '/' + subject.name};
  for (const std::string& host : subject.hosts) {
    boost::system::error_code no_address;
    const auto address = boost::asio::ip::make_address(host, no_address);
    if (!no_address) {
      names.alternative += ",IP:" + address.to_string();
    } else if (IsHostName(host)) {
      names.alternative += ",DNS:" + host;
    } else {
      return Fail(ErrorCode::kInvalidArgument, "'" + host + "' is neither a name nor an address");
    }
  }
  return names;
}

std::chrono::sys_seconds TimeOf(const ASN1_TIME* time) {
  std::tm parts{};
  if (ASN1_TIME_to_tm(time, &parts) != 1) return {};
  return std::chrono::sys_seconds(std::chrono::seconds(::timegm(&parts)));
}

// The first URI of ours among the alternative names.
std::string UriOf(const X509* certificate) {
  std::unique_ptr<GENERAL_NAMES, OpensslDeleter<&GENERAL_NAMES_free>> names(
      static_cast<GENERAL_NAMES*>(
          X509_get_ext_d2i(certificate, NID_subject_alt_name, nullptr, nullptr)));
  for (int i = 0; names != nullptr && i < sk_GENERAL_NAME_num(names.get()); ++i) {
    const GENERAL_NAME* const name = sk_GENERAL_NAME_value(names.get(), i);
    if (name->type != GEN_URI) continue;
    const ASN1_IA5STRING* const text = name->d.uniformResourceIdentifier;
    std::string uri(reinterpret_cast<const char*>(ASN1_STRING_get0_data(text)),
                    static_cast<std::size_t>(ASN1_STRING_length(text)));
    if (uri.starts_with(kScheme)) return uri;
  }
  return {};
}

void ReadUri(const std::string& uri, CertificateFacts& facts) {
  if (uri.empty()) return;
  const std::string path = uri.substr(kScheme.size());
  const std::size_t slash = path.find('/');
  const std::string system = path.substr(0, slash);
  const std::string name = slash == std::string::npos ? "" : path.substr(slash + 1);
  if (!IsName(system) || !(name.empty() || IsName(name))) return;
  facts.system = system;
  facts.name = name;
}

std::string FingerprintOf(const X509* certificate) {
  std::array<unsigned char, EVP_MAX_MD_SIZE> digest;
  unsigned size = 0;
  if (X509_digest(certificate, EVP_sha256(), digest.data(), &size) != 1) return {};
  constexpr std::string_view kDigits = "0123456789abcdef";
  std::string text;
  for (unsigned i = 0; i < size; ++i) {
    text += {kDigits[digest[i] >> 4U], kDigits[digest[i] & 15U]};
  }
  return text;
}

}  // namespace

Result<KeyPair> MakeAuthority(const std::string& system, Days valid_for) {
  const KeyPtr key(EVP_EC_gen("P-256"));
  if (!key) return OpensslFailure("cannot make a key");
  const SubjectNames names{"authority", "URI:" + std::string(kScheme) + system + '/'};
  const X509Ptr draft = Draft(key.get(), system, names, valid_for);
  X509* const own = draft.get();
  const bool complete =
      own != nullptr && X509_set_issuer_name(own, X509_get_subject_name(own)) == 1 &&
      AddExtension(own, own, NID_basic_constraints, "critical,CA:TRUE,pathlen:0") &&
      AddExtension(own, own, NID_key_usage, "critical,keyCertSign,cRLSign") &&
      AddExtension(own, own, NID_subject_key_identifier, "hash") &&
      AddExtension(own, own, NID_subject_alt_name, names.alternative);
  if (!complete) return OpensslFailure("cannot make a certificate");
  return Finish(own, key.get(), key.get());
}

Result<KeyPair> IssueCertificate(const KeyPair& authority, const CertificateSubject& subject,
                                 Days valid_for) {
  const X509Ptr issuer = ParseX509(authority.certificate);
  const KeyPtr issuer_key = ParsePrivateKey(authority.private_key);
  if (!issuer || !issuer_key) {
    return Fail(ErrorCode::kInvalidArgument, "the CA's certificate or key is damaged");
  }
  const Result<SubjectNames> names = NamesOf(subject);
  if (!names) return names.failure();
  const KeyPtr key(EVP_EC_gen("P-256"));
  if (!key) return OpensslFailure("cannot make a key");
  const X509Ptr draft = Draft(key.get(), subject.system, *names, valid_for);
  X509* const own = draft.get();
  const bool complete =
      own != nullptr && X509_set_issuer_name(own, X509_get_subject_name(issuer.get())) == 1 &&
      AddExtension(own, issuer.get(), NID_basic_constraints, "critical,CA:FALSE") &&
      AddExtension(own, issuer.get(), NID_key_usage, "critical,digitalSignature") &&
      AddExtension(own, issuer.get(), NID_ext_key_usage, "serverAuth,clientAuth") &&
      AddExtension(own, issuer.get(), NID_subject_key_identifier, "hash") &&
      AddExtension(own, issuer.get(), NID_authority_key_identifier, "keyid") &&
      AddExtension(own, issuer.get(), NID_subject_alt_name, names->alternative);
  if (!complete) return OpensslFailure("cannot make a certificate");
  return Finish(own, key.get(), issuer_key.get());
}

Result<CertificateFacts> DescribeCertificate(ByteView certificate) {
  const X509Ptr parsed = ParseX509(certificate);
  if (!parsed) return Fail(ErrorCode::kCorrupt, "this is not a certificate: " + OpensslError());
  CertificateFacts facts;
  facts.is_authority = X509_check_ca(parsed.get()) == 1;
  facts.begins = TimeOf(X509_get0_notBefore(parsed.get()));
  facts.ends = TimeOf(X509_get0_notAfter(parsed.get()));
  facts.fingerprint = FingerprintOf(parsed.get());
  ReadUri(UriOf(parsed.get()), facts);
  return facts;
}

}  // namespace meridian::io
