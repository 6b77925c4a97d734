// What goes over a connection between gateways, as bytes. docs/wire.md has the grammar.
//
//     both, where there are certificates: TLS 1.3, and all of this within it
//     dialer   -> acceptor   hello, once, plain:     "MRDN" speaks length Encode(WanHello)
//     acceptor -> dialer     one byte, once:         WanVerdict; after kWelcome the protocol of all
//                                                    that follows, after kOtherSystem its own name
//     dialer   -> acceptor   frames, for ever:       varint(length) bytes of one compressed batch
//     acceptor -> dialer     from protocol 6 on:     kWanPulse, each second in which bytes came
//     plain content of a batch:                      (varint(length) body)*
//
// All batches of a connection are one compressed stream (io/compression/zstd_stream). Lengths from
// outside are checked before anything is kept for them.

#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/bytes.h"
#include "base/ids.h"
#include "base/protocol.h"
#include "base/result.h"

namespace meridian::io {

inline constexpr std::size_t kWanFrameBytesMax = std::size_t{16} << 20;   // compressed
inline constexpr std::size_t kWanMessageBytesMax = std::size_t{8} << 20;  // so it fits a frame
inline constexpr std::size_t kBatchBytesTarget = std::size_t{256} << 10;  // plain, if divisible
inline constexpr std::size_t kBatchBytesMax = std::size_t{16} << 20;      // plain

// This tells a dialer that its bytes still arrive. A proxy's kernel acknowledges them in any case.
inline constexpr std::uint8_t kWanPulse = 0;
inline constexpr Protocol kFirstWithPulses = 6;

struct WanHello {
  ProcessId from;
  ProcessId to;
  Epoch epoch;
  std::string system = {};            // the name in the dialer's topology
  Protocol speaks = kNewestProtocol;  // before the fields, whose form never changes

  friend bool operator==(const WanHello&, const WanHello&) = default;
  template <class Archive>
  void serialize(Archive& archive) {
    archive(from, to, epoch, system);
  }
};

enum class WanVerdict : std::uint8_t {
  kWelcome = 0,
  kOtherVersion = 1,  // the dialer speaks a version that the acceptor does not
  kNotMe = 2,         // the acceptor is not the process that the dialer wants
  kUnknown = 3,       // the acceptor knows no such gateway of another region
  kOtherSystem = 4,   // they are of different systems: an address is wrong
  kOtherName = 5,     // the dialer's certificate is that of another process
};

// "it knows no such gateway"; for logs.
const char* Describe(std::uint8_t verdict);

// Something at the front of what was received, and how many bytes of it that took.
template <class T>
struct Parsed {
  T value;
  std::size_t size = 0;
};

Bytes EncodeHello(const WanHello& hello);
// Nothing: more bytes are needed. kCorrupt, or kUnsupportedVersion, as soon as that can be told.
Result<std::optional<Parsed<WanHello>>> ParseHello(ByteView received);

// What precedes the compressed bytes of a frame, and each body within a batch.
Bytes EncodeFrameLength(std::size_t length);
// The compressed bytes of the first frame. Nothing: more bytes are needed.
Result<std::optional<Parsed<ByteView>>> ParseFrame(ByteView received);

// The bodies, as views into `plain`.
Result<std::vector<ByteView>> SplitBatch(ByteView plain);

}  // namespace meridian::io
