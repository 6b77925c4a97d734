// What one ZeroMQ message holds: many messages of one turn, behind one header.
//
//     peer frame     protocol | kind 1 | speaks | system | view | from | count |
//                    (length, body) ... | mark, unless it is 0
//     client frame   protocol | kind 2 (requests) or 3 (answers) | speaks | system | epoch |
//                    count | (request id, length, body) ...
//     the same with  kind 4 (requests) | speaks | system | access token | epoch | ...
//
// `protocol` is that of this frame, the oldest that can say it, and `speaks` the newest that its
// sender understands (base/protocol.h). Both and the kind are bytes. In a peer frame of protocol 2
// all that follows them is compressed. The upper four bits of a peer frame's kind are the shard
// that it is for.
//
// `system` is the name in the sender's topology: an address may lead to another system than meant.
// `from` is region, role, number; all else are varints and raw bytes (base/codec.h). docs/wire.md
// has the grammar. Decoding is bounded: a frame is at most kFrameBytesMax, also when it is
// compressed, and kFrameItemsMax; one of a newer protocol is kUnsupportedVersion.

#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "base/bytes.h"
#include "base/command_limits.h"
#include "base/ids.h"
#include "base/protocol.h"
#include "base/result.h"

namespace meridian::io {

inline constexpr std::size_t kFrameBytesMax = kLargestMessageBytes;
inline constexpr std::size_t kFrameItemsMax = std::size_t{1} << 16;
// More than any header and the lengths of one item take.
inline constexpr std::size_t kFrameOverheadMax = 112;

enum class FrameKind : std::uint8_t { kPeer = 1, kRequests = 2, kAnswers = 3, kTokenRequests = 4 };

// Who writes a frame, and for whom.
struct FrameProtocols {
  Protocol ours = kNewestProtocol;
  Protocol theirs = kOldestProtocol;  // as far as is known
};

struct PeerFrame {
  std::string system;
  std::uint64_t view = 0;  // the sender's (topology/view.h)
  ProcessId from;
  std::vector<Bytes> bodies;
  Protocol speaks = kNewestProtocol;  // its sender
  std::uint64_t mark = 0;             // See Message::mark.
  unsigned shard = 0;                 // It is for this one.
};

// A request or its answer; the id is the client's, unique among what it has in flight.
struct ClientItem {
  std::uint64_t id = 0;
  Bytes body;
};

struct ClientFrame {
  std::string system;
  std::string token;  // of requests; empty: they have none
  Epoch epoch;        // the sender's
  std::vector<ClientItem> items;
};

// How many of `items` from the front go into one frame of about `bytes`: at least one if any.
template <class Item, class SizeOf>
std::size_t ItemsForFrame(std::span<const Item> items, std::size_t bytes, SizeOf size_of) {
  std::size_t count = 0;
  for (std::size_t used = 0; count < items.size() && count < kFrameItemsMax; ++count) {
    used += size_of(items[count]) + 20;
    if (count > 0 && used > bytes) break;
  }
  return count;
}

// Require at most kFrameItemsMax items that fit kFrameBytesMax together with the header. Frames
// with a body of kCompressedFrom bytes or more are compressed for peers that understand it.
inline constexpr std::size_t kCompressedFrom = std::size_t{32} << 10;
Bytes EncodePeerFrame(const std::string& system, std::uint64_t view, ProcessId from,
                      std::span<const Bytes> bodies, FrameProtocols protocols = {},
                      std::uint64_t mark = 0, unsigned shard = 0);
Bytes EncodeClientFrame(FrameKind kind, const std::string& system, Epoch epoch,
                        std::span<const ClientItem> items);
// Requests with the access token of whom they are from (io/security/access_token).
Bytes EncodeTokenFrame(const std::string& system, const std::string& token, Epoch epoch,
                       std::span<const ClientItem> items);

// Returns the shard that a peer frame is for, without decoding or judging it.
unsigned ShardOfFrame(ByteView frame);
// `ours`: the newest protocol that the receiver understands.
Result<PeerFrame> DecodePeerFrame(ByteView frame, Protocol ours = kNewestProtocol);
// kCorrupt when the frame is not of `kind`. Requests may have a token or not.
Result<ClientFrame> DecodeClientFrame(FrameKind kind, ByteView frame);

}  // namespace meridian::io
