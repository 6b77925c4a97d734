#include "io/compression/zstd_stream.h"

#include <gtest/gtest.h>
#include <zstd.h>

#include <set>

#include "base/random.h"

namespace meridian::io {
namespace {

Bytes RandomBytes(Random& random, std::size_t size) {
  Bytes bytes(size, '\0');
  for (char& byte : bytes) byte = static_cast<char>(random.Next());
  return bytes;
}

Bytes Zipped(Compressor& zip, ByteView batch) {
  zip.Add(batch);
  return Bytes(zip.EndBatch());
}

Bytes Unzipped(Decompressor& unzip, ByteView wire) {
  const Result<ByteView> batch = unzip.Decompress(wire);
  return batch ? Bytes(*batch) : batch.error().message;
}

Bytes CompressAlone(ByteView in, int window_log) {
  ZSTD_CCtx* context = ZSTD_createCCtx();
  ZSTD_CCtx_setParameter(context, ZSTD_c_windowLog, window_log);
  Bytes out(ZSTD_compressBound(in.size()), '\0');
  ZSTD_inBuffer input{in.data(), in.size(), 0};
  ZSTD_outBuffer output{out.data(), out.size(), 0};
  ZSTD_compressStream2(context, &output, &input, ZSTD_e_flush);
  ZSTD_freeCCtx(context);
  out.resize(output.pos);
  return out;
}

TEST(ZstdStreamTest, EachBatchCanBeReadAsSoonAsItIsThere) {
  Random random(1);
  for (const int level : {1, 3, 19}) {
    Compressor zip(level);
    Decompressor unzip;
    for (const std::size_t size : {1UL, 100UL, 5'000UL, 300'000UL, 3'000'000UL, 7UL}) {
      const Bytes batch = size % 2 == 0 ? RandomBytes(random, size) : Bytes(size, 'x');
      ASSERT_EQ(Unzipped(unzip, Zipped(zip, batch)), batch);
    }
  }
}

TEST(ZstdStreamTest, TheLevelChangesWhileTheStreamGoesOn) {
  Random random(1);
  Compressor zip;
  Decompressor unzip;
  for (const int level : {3, 9, 9, 1, kCheapestCompression, 19, 3}) {
    zip.SetLevel(level);
    for (const std::size_t size : {1UL, 300'000UL, 5'000UL}) {
      const Bytes batch = RandomBytes(random, size) + Bytes(size, 'x');
      ASSERT_EQ(Unzipped(unzip, Zipped(zip, batch)), batch);
    }
  }
}

TEST(ZstdStreamTest, ABatchProfitsFromTheOnesBefore) {
  Random random(2);
  const Bytes batch = RandomBytes(random, 10'000);
  Compressor zip;
  const Bytes first = Zipped(zip, batch);
  const Bytes again = Zipped(zip, batch);
  EXPECT_GT(first.size(), 10'000U);
  EXPECT_LT(again.size(), 100U);
}

TEST(ZstdStreamTest, RandomBytesCostHardlyMoreThanThemselves) {
  Random random(3);
  Compressor zip;
  Zipped(zip, "to begin the stream");
  EXPECT_LE(Zipped(zip, RandomBytes(random, 1000)).size(), 1004U);
}

TEST(ZstdStreamTest, PiecesMakeOneBatchAndBuffersAreUsedAgain) {
  Random random(4);
  Compressor zip;
  Decompressor unzip;
  std::set<const char*> buffers;
  for (const int pieces : {400, 1, 300, 64}) {
    Bytes batch;
    for (int i = 0; i < pieces; ++i) {
      const Bytes piece = RandomBytes(random, 1024);
      zip.Add(piece);
      batch += piece;
    }
    const ByteView wire = zip.EndBatch();
    const Result<ByteView> back = unzip.Decompress(wire);
    ASSERT_TRUE(back && *back == batch);
    buffers.insert({wire.data(), back->data()});
  }
  EXPECT_EQ(buffers.size(), 2U);
}

TEST(ZstdStreamTest, ABombIsRefused) {
  Compressor zip;
  const Bytes bomb = Zipped(zip, Bytes(std::size_t{65} << 20, '\0'));
  ASSERT_LT(bomb.size(), 100'000U);
  Decompressor unzip;
  const Result<ByteView> done = unzip.Decompress(bomb);
  ASSERT_FALSE(done);
  EXPECT_EQ(done.error().code, ErrorCode::kCorrupt);
}

TEST(ZstdStreamTest, ABatchOfExactlyTheBoundIsTaken) {
  Compressor zip;
  const Bytes wire = Zipped(zip, Bytes(1000, 'x'));
  EXPECT_TRUE(Decompressor(1000).Decompress(wire));
  EXPECT_FALSE(Decompressor(999).Decompress(wire));
}

TEST(ZstdStreamTest, TheSenderDoesNotChooseTheWindow) {
  EXPECT_TRUE(Decompressor().Decompress(CompressAlone("content", 22)));
  EXPECT_FALSE(Decompressor().Decompress(CompressAlone("content", 24)));
}

TEST(ZstdStreamTest, WhatIsNoStreamOrEndsIsCorrupt) {
  EXPECT_FALSE(Decompressor().Decompress("this is no zstd stream"));
  Bytes ended(100, '\0');
  ended.resize(ZSTD_compress(ended.data(), ended.size(), "content", 7, 3));
  EXPECT_FALSE(Decompressor().Decompress(ended));
}

TEST(ZstdStreamTest, SamplesTellWhetherAnyLargePartCompresses) {
  Random random(5);
  const Bytes noise = RandomBytes(random, 300'000);
  EXPECT_FALSE(LooksCompressible(""));
  EXPECT_FALSE(LooksCompressible(noise));
  EXPECT_TRUE(LooksCompressible(noise + Bytes(100'000, 'x')));
  EXPECT_TRUE(LooksCompressible(Bytes(100'000, 'x') + noise));
}

}  // namespace
}  // namespace meridian::io
