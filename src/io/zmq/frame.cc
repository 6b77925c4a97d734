#include "io/zmq/frame.h"

#include <algorithm>
#include <optional>

#include "base/codec.h"
#include "base/name.h"
#include "base/shards.h"
#include "io/compression/zstd_stream.h"

namespace meridian::io {
namespace {

// Protocol, kind and what the sender speaks.
constexpr std::size_t kFramePrefixBytes = 3;
constexpr int kQuickCompression = 1;
constexpr unsigned kKindBits = 4;
static_assert(kShardsMax << kKindBits <= 256);

char KindByteOf(FrameKind kind, unsigned shard) {
  return static_cast<char>(static_cast<unsigned>(kind) | shard << kKindBits);
}

Bytes Begin(FrameKind kind, const std::string& system, std::size_t body_bytes, std::size_t count) {
  MERIDIAN_CHECK(count <= kFrameItemsMax);
  Bytes frame;
  frame.reserve(kFrameOverheadMax + body_bytes + count * 20);
  frame.push_back(static_cast<char>(kOldestProtocol));
  frame.push_back(static_cast<char>(kind));
  // Protocol 3 has nothing new for clients. A peer frame gets its own number afterwards.
  frame.push_back(static_cast<char>(kCompressedFrames));
  EncodeTo(frame, system);
  return frame;
}

// The frame in protocol 2, if that is at least an eighth shorter.
Bytes CompressedIfShorter(Bytes frame) {
  const ByteView payload = ByteView(frame).substr(kFramePrefixBytes);
  if (!LooksCompressible(payload)) return frame;
  Compressor zip(kQuickCompression);
  zip.Add(payload);
  const ByteView zipped = zip.EndBatch();
  if (kFramePrefixBytes + zipped.size() > frame.size() - frame.size() / 8) return frame;
  Bytes compressed = frame.substr(0, kFramePrefixBytes);
  compressed += zipped;
  compressed[0] = static_cast<char>(kCompressedFrames);
  return compressed;
}

void AppendBody(codec::Writer& writer, const Bytes& body) {
  writer.Varint(body.size());
  writer.Raw(body.data(), body.size());
}

std::size_t BytesOf(std::span<const ClientItem> items) {
  std::size_t bytes = 0;
  for (const ClientItem& item : items) bytes += item.body.size();
  return bytes;
}

void AppendItems(Bytes& frame, Epoch epoch, std::span<const ClientItem> items) {
  codec::Writer writer(frame);
  writer(epoch);
  writer.Varint(items.size());
  for (const ClientItem& item : items) {
    writer.Varint(item.id);
    AppendBody(writer, item.body);
  }
  MERIDIAN_CHECK(frame.size() <= kFrameBytesMax);
}

// What follows the prefix. Refuses what cannot be a frame of `kind`, or is of a protocol that is
// not understood.
Result<ByteView> Payload(FrameKind kind, ByteView frame, Protocol ours) {
  if (frame.size() > kFrameBytesMax) return Fail(ErrorCode::kCorrupt, "frame too large");
  if (frame.size() < kFramePrefixBytes) return Fail(ErrorCode::kCorrupt, "frame cut short");
  const auto protocol = static_cast<Protocol>(frame[0]);
  if (protocol < kOldestProtocol || protocol > ours) {
    return Fail(ErrorCode::kUnsupportedVersion, "frame of protocol " + std::to_string(protocol) +
                                                    ", not of 1 to " + std::to_string(ours));
  }
  if (frame[1] != KindByteOf(kind, kind == FrameKind::kPeer ? ShardOfFrame(frame) : 0))
    return Fail(ErrorCode::kCorrupt, "frame of other kind");
  return frame.substr(kFramePrefixBytes);
}

// Tools that have no topology name none.
std::string SystemName(codec::Reader& reader) {
  std::string name;
  reader(name);
  codec::Require(name.empty() || IsName(name), "the system's name is none");
  return name;
}

// Reads the count; bounded, so that reserving for it costs at most a few MiB.
std::size_t ItemCount(codec::Reader& reader) {
  const std::uint64_t count = reader.Count();
  return count > kFrameItemsMax ? kFrameItemsMax + 1 : static_cast<std::size_t>(count);
}

}  // namespace

Bytes EncodePeerFrame(const std::string& system, std::uint64_t view, ProcessId from,
                      std::span<const Bytes> bodies, FrameProtocols protocols, std::uint64_t mark,
                      unsigned shard) {
  std::size_t body_bytes = 0;
  for (const Bytes& body : bodies) body_bytes += body.size();
  Bytes frame = Begin(FrameKind::kPeer, system, body_bytes, bodies.size());
  codec::Writer writer(frame);
  writer(view, from);
  writer.Varint(bodies.size());
  for (const Bytes& body : bodies) AppendBody(writer, body);
  if (mark != 0) writer.Varint(mark);
  MERIDIAN_CHECK(frame.size() <= kFrameBytesMax);
  frame[1] = KindByteOf(FrameKind::kPeer, shard);
  frame[kFramePrefixBytes - 1] = static_cast<char>(protocols.ours);
  const bool is_worth_it =
      std::ranges::any_of(bodies, [](const Bytes& body) { return body.size() >= kCompressedFrom; });
  const bool may = std::min(protocols.ours, protocols.theirs) >= kCompressedFrames;
  return may && is_worth_it ? CompressedIfShorter(std::move(frame)) : frame;
}

Bytes EncodeClientFrame(FrameKind kind, const std::string& system, Epoch epoch,
                        std::span<const ClientItem> items) {
  Bytes frame = Begin(kind, system, BytesOf(items), items.size());
  AppendItems(frame, epoch, items);
  return frame;
}

Bytes EncodeTokenFrame(const std::string& system, const std::string& token, Epoch epoch,
                       std::span<const ClientItem> items) {
  Bytes frame =
      Begin(FrameKind::kTokenRequests, system, BytesOf(items) + token.size(), items.size());
  EncodeTo(frame, token);
  AppendItems(frame, epoch, items);
  return frame;
}

unsigned ShardOfFrame(ByteView frame) {
  return frame.size() < 2 ? 0U : unsigned{static_cast<std::uint8_t>(frame[1])} >> kKindBits;
}

Result<PeerFrame> DecodePeerFrame(ByteView bytes, Protocol ours) {
  Result<ByteView> payload = Payload(FrameKind::kPeer, bytes, ours);
  if (!payload) return payload.failure();
  std::optional<Decompressor> unzip;  // It owns the plain payload.
  if (static_cast<Protocol>(bytes[0]) >= kCompressedFrames) {
    payload = unzip.emplace(kFrameBytesMax).Decompress(*payload);
    if (!payload) return payload.failure();
  }
  try {
    codec::Reader reader(*payload);
    PeerFrame frame;
    frame.speaks = static_cast<Protocol>(bytes[kFramePrefixBytes - 1]);
    frame.shard = ShardOfFrame(bytes);
    frame.system = SystemName(reader);
    reader(frame.view, frame.from);
    if (frame.from.role > Role::kGateway) return Fail(ErrorCode::kCorrupt, "unknown role");
    const std::size_t count = ItemCount(reader);
    if (count > kFrameItemsMax) return Fail(ErrorCode::kCorrupt, "too many items in a frame");
    frame.bodies.reserve(count);
    for (std::size_t i = 0; i < count; ++i) frame.bodies.emplace_back(reader.Raw(reader.Varint()));
    if (!reader.empty()) {
      frame.mark = reader.Varint();
      codec::Require(frame.mark != 0, "bytes left over");
    }
    if (!reader.empty()) return Fail(ErrorCode::kCorrupt, "bytes left over");
    return frame;
  } catch (const std::exception& corrupt) {
    return Fail(ErrorCode::kCorrupt, corrupt.what());
  }
}

Result<ClientFrame> DecodeClientFrame(FrameKind kind, ByteView bytes) {
  const bool has_token = kind == FrameKind::kRequests && bytes.size() > 1 &&
                         bytes[1] == static_cast<char>(FrameKind::kTokenRequests);
  const Result<ByteView> payload =
      Payload(has_token ? FrameKind::kTokenRequests : kind, bytes, kOldestProtocol);
  if (!payload) return payload.failure();
  try {
    codec::Reader reader(*payload);
    ClientFrame frame;
    frame.system = SystemName(reader);
    if (has_token) reader(frame.token);
    reader(frame.epoch);
    const std::size_t count = ItemCount(reader);
    if (count > kFrameItemsMax) return Fail(ErrorCode::kCorrupt, "too many items in a frame");
    frame.items.reserve(count);
    for (std::size_t i = 0; i < count; ++i) {
      const std::uint64_t id = reader.Varint();
      frame.items.push_back({id, Bytes(reader.Raw(reader.Varint()))});
    }
    if (!reader.empty()) return Fail(ErrorCode::kCorrupt, "bytes left over");
    return frame;
  } catch (const std::exception& corrupt) {
    return Fail(ErrorCode::kCorrupt, corrupt.what());
  }
}

}  // namespace meridian::io
