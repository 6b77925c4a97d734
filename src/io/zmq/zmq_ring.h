// The transport between the processes of one region, over ZeroMQ.
//
//     us-east-1                          us-east-2
//     DEALER to us-east-2  ──frames──▶   ROUTER, bound on its ring address
//     ROUTER, bound        ◀──frames──   DEALER to us-east-1
//
// Each direction has its own connection, made when the first message is sent, and remade by ZeroMQ
// for ever. Send queues a message, Flush makes one frame a peer of what is queued. While a peer
// cannot be reached, or does not read what it was sent, its queue is kept up to `queue_bytes_max`;
// when more comes the whole queue is dropped and counted, for its oldest messages are of the least
// use. Nothing ever blocks.
//
// A frame costs both sides two wake-ups. So a message that may wait leaves with the next frame for
// its peer, or after `wait_max`.
//
// What arrives is believed as far as the frame goes: protocol and form, and that `from` is a
// process of the topology, which CURVE proves where the ring has keys. The rest is the machine's to
// judge. What is of another system is dropped, and the first message of each such system is told
// of.
//
// A peer that cannot be reached for a while is dialled anew: its name may stand for another address
// by now, and its key may have been replaced.
//
// Each shard of a node has one of these objects, with one connection to each other process. Only
// that of the first shard binds, and it hands the frames for the others over as they are. Messages
// between the shards of one node touch no socket.

#pragma once

#include <array>
#include <boost/asio/steady_timer.hpp>
#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/shards.h"
#include "io/loop/transport.h"
#include "io/security/ring_keys.h"
#include "io/zmq/connection_guard.h"
#include "io/zmq/frame.h"
#include "io/zmq/retired_socket.h"
#include "io/zmq/zmq_dial.h"
#include "io/zmq/zmq_socket.h"

namespace meridian::io {

// Of the ring's sockets, for the ZapHandler. What it calls a peer is ToString of its ProcessId.
inline constexpr const char* kRingDomain = "ring";

class ZmqRing final : public Transport {
 public:
  // That messages of `system` come here, the first of them from `from`.
  using MetForeign = std::function<void(const std::string& system, ProcessId from)>;
  struct Options {
    ProcessId self;
    std::string bind;                        // "tcp://127.0.0.1:7111"; only the first shard has one
    std::map<ProcessId, std::string> peers;  // the others of the region
    std::size_t queue_bytes_max = std::size_t{16} << 20;  // a peer
    std::string system = {};                              // whose processes these are
    MetForeign met_foreign = [](const std::string&, ProcessId) {};
    std::shared_ptr<const RingKeys> keys = nullptr;  // null: in clear
    Exposure exposure = {};
    Protocol speaks = kNewestProtocol;
    UnauthenticatedLimits unauthenticated = {};
    int frames_received_max = 256;  // This many wait for the machine's thread, of each peer.
    ConnectionGuard::Refused refused = [](const std::string&, const std::string&) {};
    std::chrono::milliseconds wait_max{2};
    unsigned shard = 0;  // This is that of `self`.
    // These two take what is for another shard of this node. The first is called within Send.
    std::function<void(unsigned shard, Message)> pass_message = nullptr;
    std::function<void(unsigned shard, zmq::message_t frame, std::string user)> pass_frame =
        nullptr;
  };
  struct Counters {
    std::uint64_t frames_sent = 0;
    std::uint64_t frames_received = 0;
    std::uint64_t messages_sent = 0;
    std::uint64_t messages_received = 0;
    std::uint64_t messages_dropped = 0;  // their peer could not be reached, or is not known
    std::uint64_t frames_corrupt = 0;    // dropped
    std::uint64_t frames_unknown = 0;    // dropped: from no peer of ours, or of a newer protocol
    std::uint64_t frames_foreign = 0;    // dropped: of another system
    std::uint64_t frames_forged = 0;     // dropped: `from` is not who proved to have sent them
  };

  // kInvalidArgument or kIo when the address cannot be bound.
  static Result<std::unique_ptr<ZmqRing>> Open(asio::io_context& loop, zmq::context_t& context,
                                               Options options, Inbox inbox);

  void Send(Message message) override;
  void Flush() override;
  // Call this after the keys have changed. It listens with the new key, and replaces connections
  // that were made with outdated ones. No message is lost.
  Result<Done> Rebind();
  // From now on these are the others; who is new is connected when there is something to say.
  void SetPeers(const std::map<ProcessId, std::string>& peers);
  // Takes a frame that has arrived for this shard. `user` is who has proved to have sent it.
  void TakeFrame(ByteView bytes, const std::string& user);
  void Speak(Protocol protocol) { options_.speaks = protocol; }

  const Counters& counters() const { return counters_; }

 private:
  struct Peer {
    ProcessId process;
    std::string endpoint;
    // None before the first message, and while it is dialled.
    std::unique_ptr<ZmqSocket> dealer;
    std::shared_ptr<ZmqDial> dial;
    RetiredSocket retired;
    std::vector<Bytes> queue;
    std::vector<std::uint8_t> shards;  // Each message of the queue is for that one.
    std::size_t queue_bytes = 0;
    std::uint64_t view = 0;                         // of all that is queued; a frame has one
    std::array<std::uint64_t, kShardsMax> marks{};  // Each is the highest of any message for it.
    Protocol speaks = kOldestProtocol;  // as its last frame said; it may be another release by now
    bool blocked = false;               // waits for the dealer to be there and writable, since:
    std::chrono::steady_clock::time_point blocked_at;
    bool congested = false;  // too much is unsent: tried again at the next flush
    bool listed = false;     // in dirty_
  };

  ZmqRing(asio::io_context& loop, zmq::context_t& context, Options options, Inbox inbox);
  void Dial(Peer& peer, const std::string& endpoint);
  void OnDialled(Peer& peer, std::unique_ptr<ZmqSocket> dealer);
  bool HasOutdatedKeys(const Peer& peer) const;
  bool Authenticate(zmq::message_t& part);
  void Block(Peer& peer);
  // Whether there may be another way to it than the one that was tried for a while.
  bool IsLost(const Peer& peer) const;
  void List(Peer& peer);
  void FlushLater();
  void FlushPeer(Peer& peer);
  void OnWritable(Peer& peer);
  void DropQueue(Peer& peer);
  void Drain();
  // Returns the process that runs the member, and its shard there.
  std::pair<ProcessId, unsigned> PlaceOf(ProcessId member) const;
  void RefuseForeign(const PeerFrame& frame);

  asio::io_context& loop_;
  zmq::context_t& context_;
  Options options_;
  const Inbox inbox_;
  const ProcessId own_process_;             // It runs this shard.
  std::set<std::string> foreign_;           // systems that were told of
  std::unique_ptr<ZmqSocket> router_;       // Only the first shard has one.
  std::unique_ptr<ConnectionGuard> guard_;  // A plaintext ring has none.
  std::map<ProcessId, Peer> peers_;
  std::vector<Peer*> dirty_;
  bool drain_posted_ = false;
  asio::steady_timer flush_timer_{loop_};
  bool is_flush_armed_ = false;
  Counters counters_;
  std::shared_ptr<ZmqRing*> self_;  // for what is posted and may outlive the ring
};

}  // namespace meridian::io
