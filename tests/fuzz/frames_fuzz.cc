// Damaged bytes for what frames messages: ZeroMQ frames within a region, and hello, frames, zstd
// stream and batches between gateways.

#include "base/codec.h"
#include "fuzz/fuzzing.h"
#include "io/compression/zstd_stream.h"
#include "io/wan/wan_frame.h"
#include "io/zmq/frame.h"

namespace meridian::fuzz {
namespace {

using io::FrameKind;

constexpr std::size_t kUnzippedMax = std::size_t{1} << 20;

const std::vector<Bytes> kBodies = {"one", Bytes(300, 'x'), Bytes("\0\xff", 2)};

Result<io::PeerFrame> DecodePeers(ByteView bytes) {
  return io::DecodePeerFrame(bytes);
}

// Compressed, if one of the bodies is large.
Bytes EncodePeers(const io::PeerFrame& frame) {
  return io::EncodePeerFrame(frame.system, frame.view, frame.from, frame.bodies,
                             {frame.speaks, kNewestProtocol}, frame.mark, frame.shard);
}

template <FrameKind kKind>
Result<io::ClientFrame> DecodeItems(ByteView bytes) {
  return io::DecodeClientFrame(kKind, bytes);
}

template <FrameKind kKind>
Bytes EncodeItems(const io::ClientFrame& frame) {
  return frame.token.empty()
             ? io::EncodeClientFrame(kKind, frame.system, frame.epoch, frame.items)
             : io::EncodeTokenFrame(frame.system, frame.token, frame.epoch, frame.items);
}

// A hello that is not whole yet is refused here: the connection would wait for the rest.
Result<io::WanHello> DecodeHello(ByteView bytes) {
  const auto parsed = io::ParseHello(bytes);
  if (!parsed) return parsed.failure();
  if (!*parsed) return Fail(ErrorCode::kCorrupt, "not whole");
  if ((*parsed)->size > bytes.size()) Stop("DecodeHello", "took more than there is", bytes);
  return (*parsed)->value;
}

Result<std::vector<Bytes>> SplitBodies(ByteView plain) {
  const auto views = io::SplitBatch(plain);
  if (!views) return views.failure();
  return std::vector<Bytes>(views->begin(), views->end());
}

Bytes JoinBodies(const std::vector<Bytes>& bodies) {
  Bytes plain;
  for (const Bytes& body : bodies) plain.append(io::EncodeFrameLength(body.size())).append(body);
  return plain;
}

// All that a connection receives after the hello: frames, each a batch of one compressed stream.
Result<std::vector<Bytes>> ReadLink(ByteView received) {
  io::Decompressor unzip(kUnzippedMax);
  std::vector<Bytes> bodies;
  while (!received.empty()) {
    const auto frame = io::ParseFrame(received);
    if (!frame) return frame.failure();
    if (!*frame) return Fail(ErrorCode::kCorrupt, "not whole");
    if ((*frame)->size > received.size()) Stop("ReadLink", "took more than there is", received);
    const Result<ByteView> plain = unzip.Decompress((*frame)->value);
    if (!plain) return plain.failure();
    if (plain->size() > kUnzippedMax) Stop("ReadLink", "unzipped more than its limit", received);
    const auto split = SplitBodies(*plain);
    if (!split) return split.failure();
    bodies.insert(bodies.end(), split->begin(), split->end());
    received.remove_prefix((*frame)->size);
  }
  return bodies;
}

Bytes WriteLink(const std::vector<Bytes>& bodies) {
  io::Compressor zip;
  Bytes sent;
  for (const Bytes& body : bodies) {
    zip.Add(JoinBodies({body, "and more"}));
    const ByteView zipped = zip.EndBatch();
    sent.append(io::EncodeFrameLength(zipped.size())).append(zipped);
  }
  return sent;
}

// Each has a stream of its own, which takes a while to make.
Target CompressedPeers(ProcessId node) {
  const io::PeerFrame frame{"system", 7, node, {Bytes(io::kCompressedFrom, 'z')}};
  Target target = Of("Compressed frames", DecodePeers, EncodePeers, {frame});
  target.cost = 20;
  return target;
}

Target Link() {
  return {"ReadLink",
          {WriteLink(kBodies), WriteLink({Bytes(100'000, 'z')})},
          [](ByteView bytes) { return ReadLink(bytes).has_value(); },
          10};
}

}  // namespace

std::vector<Target> Targets() {
  const ProcessId node = NodeProcess({1}, {2});
  const io::ClientFrame items{"system", "", {7}, {{1, "one"}, {UINT64_MAX, Bytes(300, 'x')}}};
  io::ClientFrame proven = items;
  proven.token = "a.b.c";
  return {
      Of("DecodePeerFrame", DecodePeers, EncodePeers, {{"system", 7, node, kBodies}}),
      CompressedPeers(node),
      Of("DecodeRequests", DecodeItems<FrameKind::kRequests>, EncodeItems<FrameKind::kRequests>,
         {items, proven}),
      Of("DecodeAnswers", DecodeItems<FrameKind::kAnswers>, EncodeItems<FrameKind::kAnswers>,
         {items}),
      Of("DecodeHello", DecodeHello, io::EncodeHello, {{node, NodeProcess({2}, {1}), {7}}}),
      Of("SplitBatch", SplitBodies, JoinBodies, {kBodies}),
      Link(),
  };
}

}  // namespace meridian::fuzz
