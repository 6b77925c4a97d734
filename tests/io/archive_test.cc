// Encrypted files, and the cap on a tool's traffic. tests/buckets has the S3 client.

#include <gtest/gtest.h>

#include "base/fail_stop.h"
#include "io/archive/rate_cap.h"
#include "io/archive/sealed_file.h"
#include "io/process/files.h"
#include "io/scratch_directory.h"

namespace meridian::io {
namespace {

class SealedFileTest : public testing::Test {
 protected:
  static constexpr std::size_t kHeader = 48;
  static constexpr std::size_t kPiece = 64 << 10;
  static constexpr std::size_t kStored = kPiece + 16;

  Result<SealingKey> KeyOf(const std::string& text) const {
    OrStop(WriteFile(directory_ / "key", text, 0600));
    return SealingKey::Read(directory_ / "key");
  }
  static SharedFile FileWith(ByteView content) {
    SharedFile file = OrStop(OpenFile::Scratch());
    OrStop(file->Append(content));
    return file;
  }
  Bytes Sealed(const Bytes& plain) const {
    const SharedFile sealed = FileWith("");
    OrStop(key_.Seal("1/a", *FileWith(plain), *sealed));
    return OrStop(sealed->ReadAt(0, sealed->size()));
  }
  Result<Bytes> Opened(const Bytes& sealed, const std::string& name = "1/a") const {
    const SharedFile plain = FileWith("");
    if (const auto done = key_.Unseal(name, *FileWith(sealed), *plain); !done)
      return done.failure();
    return plain->ReadAt(0, plain->size());
  }

  test::ScratchDirectory directory_;
  SealingKey key_ = OrStop(KeyOf(Bytes(64, 'a') + '\n'));
};

TEST_F(SealedFileTest, EverySizeComesBackAndNoTwoFilesAreAlike) {
  for (const std::size_t size : {0UL, 1UL, kPiece - 1, kPiece, kPiece + 1, 2 * kPiece}) {
    const Bytes plain(size, 'x');
    EXPECT_EQ(OrStop(Opened(Sealed(plain))), plain) << size;
    EXPECT_NE(Sealed(plain).substr(kHeader), Sealed(plain).substr(kHeader));
    EXPECT_EQ(Sealed(plain).find("xxxxxxxx"), Bytes::npos);
  }
}

TEST_F(SealedFileTest, EveryChangedByteAndEveryCutIsNoticed) {
  const Bytes sealed = Sealed("a short file");
  for (std::size_t at = 0; at < sealed.size(); ++at) {
    Bytes changed = sealed;
    changed[at] ^= 1;
    EXPECT_FALSE(Opened(changed)) << at;
    EXPECT_EQ(Opened(sealed.substr(0, at)).error().code, ErrorCode::kCorrupt) << at;
  }
  EXPECT_FALSE(Opened(sealed + '\0'));
  EXPECT_FALSE(Opened(sealed, "2/a"));
}

TEST_F(SealedFileTest, WholePiecesCannotBeDroppedOrSwapped) {
  const Bytes sealed = Sealed(Bytes(2 * kPiece, 'x'));
  const Bytes header = sealed.substr(0, kHeader);
  const Bytes first = sealed.substr(kHeader, kStored);
  const Bytes second = sealed.substr(kHeader + kStored, kStored);
  const Bytes last = sealed.substr(kHeader + 2 * kStored);
  ASSERT_TRUE(Opened(header + first + second + last));
  EXPECT_FALSE(Opened(header + first + second));
  EXPECT_FALSE(Opened(header + first + last));
  EXPECT_FALSE(Opened(header + second + first + last));
}

TEST_F(SealedFileTest, AnotherKeyIsToldFromDamage) {
  const Bytes sealed = Sealed("rows");
  key_ = OrStop(KeyOf(Bytes(64, 'B')));
  EXPECT_EQ(Opened(sealed).error().message, "is encrypted with another key");
  EXPECT_EQ(Opened("rows").error().message, "is not encrypted");
}

TEST_F(SealedFileTest, AKeyIsTheSameHoweverItsFileWasSaved) {
  const Bytes sealed = Sealed("rows");
  key_ = OrStop(KeyOf("\xEF\xBB\xBF " + Bytes(64, 'A') + "\t\r\n"));
  EXPECT_EQ(OrStop(Opened(sealed)), "rows");
}

TEST_F(SealedFileTest, OnlyAPrivateFileOf64DigitsIsAKey) {
  for (const Bytes& text : {Bytes(), Bytes(63, 'a'), Bytes(66, 'a'), Bytes(64, 'g')})
    EXPECT_FALSE(KeyOf(text)) << text;
  ASSERT_TRUE(KeyOf(Bytes(64, 'a')));
  std::filesystem::permissions(directory_ / "key", std::filesystem::perms::others_read,
                               std::filesystem::perm_options::add);
  EXPECT_FALSE(SealingKey::Read(directory_ / "key"));
  const std::string digits(64, 'a');
  EXPECT_EQ(SealingKey::Read(digits).error().message.find(digits), std::string::npos);
}

TEST(RateCapTest, WaitsAddUpAndAPauseSavesNothing) {
  using std::chrono::milliseconds;
  const Instant start(std::chrono::hours(1));
  RateCap cap(1000);
  EXPECT_EQ(cap.Charge(start, 500), milliseconds(500));
  EXPECT_EQ(cap.Charge(start + milliseconds(100), 500), milliseconds(900));
  EXPECT_EQ(cap.Charge(start + std::chrono::minutes(1), 250), milliseconds(250));
  EXPECT_EQ(RateCap().Charge(start, 1 << 30), Duration{});
}

}  // namespace
}  // namespace meridian::io
