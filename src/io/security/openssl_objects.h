// Objects of OpenSSL that free themselves, and its last error in words. For src/io/security only.

#pragma once

#include <openssl/bio.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/x509.h>
#include <openssl/x509v3.h>

#include <memory>
#include <string>

#include "base/bytes.h"

namespace meridian::io {

template <auto kFree>
struct OpensslDeleter {
  template <class T>
  void operator()(T* object) const {
    kFree(object);
  }
};

using X509Ptr = std::unique_ptr<X509, OpensslDeleter<&X509_free>>;
using KeyPtr = std::unique_ptr<EVP_PKEY, OpensslDeleter<&EVP_PKEY_free>>;
using BioPtr = std::unique_ptr<BIO, OpensslDeleter<&BIO_free_all>>;
using DigestPtr = std::unique_ptr<EVP_MD_CTX, OpensslDeleter<&EVP_MD_CTX_free>>;

inline X509Ptr ParseX509(ByteView der) {
  const auto* begin = reinterpret_cast<const unsigned char*>(der.data());
  return X509Ptr(d2i_X509(nullptr, &begin, static_cast<long>(der.size())));
}

inline KeyPtr ParsePrivateKey(ByteView der) {
  const auto* begin = reinterpret_cast<const unsigned char*>(der.data());
  return KeyPtr(d2i_AutoPrivateKey(nullptr, &begin, static_cast<long>(der.size())));
}

// What `encode` (one of OpenSSL's i2d functions) writes; empty when it fails.
template <class T, class Encode>
Bytes DerOf(T* object, Encode encode) {
  unsigned char* der = nullptr;
  const int size = encode(object, &der);
  if (size <= 0) return {};
  Bytes bytes(reinterpret_cast<const char*>(der), static_cast<std::size_t>(size));
  OPENSSL_free(der);
  return bytes;
}

// As "PRIVATE KEY" has it in PEM (PKCS #8).
inline Bytes PrivateDerOf(EVP_PKEY* key) {
  const std::unique_ptr<PKCS8_PRIV_KEY_INFO, OpensslDeleter<&PKCS8_PRIV_KEY_INFO_free>> info(
      EVP_PKEY2PKCS8(key));
  return info ? DerOf(info.get(), &i2d_PKCS8_PRIV_KEY_INFO) : Bytes();
}

// Of this thread; forgets it.
inline std::string OpensslError() {
  const unsigned long code = ERR_peek_last_error();
  ERR_clear_error();
  const char* const reason = ERR_reason_error_string(code);
  return reason == nullptr ? "OpenSSL does not say why" : reason;
}

}  // namespace meridian::io
