#include "io/archive/sealed_file.h"

#include <openssl/evp.h>
#include <openssl/hmac.h>

#include <boost/algorithm/hex.hpp>
#include <memory>

#include "base/big_endian.h"
#include "io/process/this_process.h"
#include "io/security/secret_file.h"

namespace meridian::io {
namespace {

constexpr std::string_view kSealMagic = "MRDSEAL1";
constexpr std::size_t kSealKeyBytes = 32;
constexpr std::size_t kSealIdBytes = 8;
constexpr std::size_t kSealSaltBytes = 32;
constexpr std::size_t kSealHeaderBytes = kSealMagic.size() + kSealIdBytes + kSealSaltBytes;
constexpr std::size_t kSealPieceBytes = 64 << 10;
constexpr std::size_t kSealTagBytes = 16;

unsigned char* UnsignedBytesOf(Bytes& bytes) {
  return reinterpret_cast<unsigned char*>(bytes.data());
}

// The pieces of one file, in their order. Each is changed in place.
class PieceCipher {
 public:
  explicit PieceCipher(Bytes key) : key_(std::move(key)) { MERIDIAN_CHECK(context_ != nullptr); }

  void Encrypt(Bytes& piece) {
    Bytes tag(kSealTagBytes, '\0');
    Run(piece, 1);
    const bool is_done = End() && Exchange(EVP_CTRL_GCM_GET_TAG, tag);
    MERIDIAN_CHECK(is_done);
    piece += tag;
  }
  bool Decrypt(Bytes& piece) {
    if (piece.size() < kSealTagBytes) return false;
    Bytes tag = piece.substr(piece.size() - kSealTagBytes);
    piece.resize(piece.size() - kSealTagBytes);
    Run(piece, 0);
    return Exchange(EVP_CTRL_GCM_SET_TAG, tag) && End();
  }

 private:
  void Run(Bytes& piece, int encrypts) {
    Bytes nonce(sizeof(std::uint32_t), '\0');
    AppendBigEndian(nonce, pieces_++);
    int size = 0;
    const bool has_run =
        EVP_CipherInit_ex(context_.get(), EVP_aes_256_gcm(), nullptr, UnsignedBytesOf(key_),
                          UnsignedBytesOf(nonce), encrypts) == 1 &&
        EVP_CipherUpdate(context_.get(), UnsignedBytesOf(piece), &size, UnsignedBytesOf(piece),
                         static_cast<int>(piece.size())) == 1;
    MERIDIAN_CHECK(has_run);
  }
  bool End() {
    unsigned char nothing = 0;
    int size = 0;
    return EVP_CipherFinal_ex(context_.get(), &nothing, &size) == 1;
  }
  bool Exchange(int order, Bytes& tag) {
    return EVP_CIPHER_CTX_ctrl(context_.get(), order, kSealTagBytes, tag.data()) == 1;
  }

  Bytes key_;
  std::unique_ptr<EVP_CIPHER_CTX, decltype(&EVP_CIPHER_CTX_free)> context_{EVP_CIPHER_CTX_new(),
                                                                           EVP_CIPHER_CTX_free};
  std::uint64_t pieces_ = 0;
};

bool IsKeyText(ByteView text) {
  return text.size() == 2 * kSealKeyBytes &&
         text.find_first_not_of("0123456789abcdefABCDEF") == ByteView::npos;
}

}  // namespace

Result<SealingKey> SealingKey::Read(const std::string& path) {
  Result<Bytes> digits = ReadSecretFile(path, 1024);
  if (!digits && IsKeyText(path))
    return Fail(ErrorCode::kInvalidArgument, "give the name of a file with the key, not the key");
  if (!digits) return Fail(ErrorCode::kInvalidArgument, digits.error().message);
  *digits = Bytes(WithoutByteOrderMark(*digits));
  digits->erase(digits->find_last_not_of(" \t\r\n") + 1);
  digits->erase(0, digits->find_first_not_of(" \t\r\n"));
  if (!IsKeyText(*digits)) {
    return Fail(ErrorCode::kInvalidArgument,
                path + " is not a key of 64 hex digits; `openssl rand -hex 32` makes one");
  }
  return SealingKey(boost::algorithm::unhex(*digits));
}

Bytes SealingKey::Derive(const std::string& purpose) const {
  Bytes derived(kSealKeyBytes, '\0');
  const unsigned char* const made =
      HMAC(EVP_sha256(), secret_.data(), static_cast<int>(secret_.size()),
           reinterpret_cast<const unsigned char*>(purpose.data()), purpose.size(),
           UnsignedBytesOf(derived), nullptr);
  MERIDIAN_CHECK(made != nullptr);
  return derived;
}

Bytes SealingKey::Id() const {
  return Derive("id").substr(0, kSealIdBytes);
}

Result<Done> SealingKey::Seal(const std::string& name, const OpenFile& plain,
                              OpenFile& sealed) const {
  const Result<Bytes> salt = SecretRandomBytes(kSealSaltBytes);
  if (!salt) return salt.failure();
  const Bytes header = Bytes(kSealMagic) + Id() + *salt;
  if (auto written = sealed.Append(header); !written) return written;
  PieceCipher cipher(Derive(header + name));
  for (std::uint64_t at = 0; at <= plain.size(); at += kSealPieceBytes) {
    Result<Bytes> piece = plain.ReadAt(at, kSealPieceBytes);
    if (!piece) return piece.failure();
    cipher.Encrypt(*piece);
    if (auto written = sealed.Append(*piece); !written) return written;
  }
  return Done{};
}

Result<Done> SealingKey::Unseal(const std::string& name, const OpenFile& sealed,
                                OpenFile& plain) const {
  const Result<Bytes> header = sealed.ReadAt(0, kSealHeaderBytes);
  if (!header) return header.failure();
  if (!kSealMagic.starts_with(header->substr(0, kSealMagic.size())))
    return Fail(ErrorCode::kInvalidArgument, "is not encrypted");
  if (header->size() < kSealHeaderBytes) return Fail(ErrorCode::kCorrupt, "is damaged");
  if (header->substr(kSealMagic.size(), kSealIdBytes) != Id())
    return Fail(ErrorCode::kInvalidArgument, "is encrypted with another key");
  PieceCipher cipher(Derive(*header + name));
  const std::size_t stored_bytes = kSealPieceBytes + kSealTagBytes;
  for (std::uint64_t at = kSealHeaderBytes; at <= sealed.size(); at += stored_bytes) {
    Result<Bytes> piece = sealed.ReadAt(at, stored_bytes);
    if (!piece) return piece.failure();
    if (!cipher.Decrypt(*piece)) return Fail(ErrorCode::kCorrupt, "is damaged");
    if (auto written = plain.Append(*piece); !written) return written;
  }
  return Done{};
}

Result<bool> SealingKey::IsNamedIn(const OpenFile& sealed) const {
  const Result<Bytes> head = sealed.ReadAt(0, kSealMagic.size() + kSealIdBytes);
  if (!head) return head.failure();
  return *head == Bytes(kSealMagic) + Id();
}

bool IsSealed(ByteView content) {
  return content.starts_with(kSealMagic);
}

}  // namespace meridian::io
