// One way to one gateway of another region: dials it, again and again, and sends it our messages.
//
//     dial -> TLS -> hello -> welcome -> frames ... -> lost -> wait 50 ms .. 2 s -> dial
//
// What is queued leaves as one compressed frame; while that is being written the next one gathers.
// Frames follow the link's rate (io/wan/send_rate) or its cap (io/wan/byte_cap), so that a message
// never waits long behind others. Who has much to send asks for Room first and keeps the rest.
// The queue is bounded, and there is none while the peer is away: such messages are dropped and
// counted, for the machines resend. Only the welcome and pulses come back on this connection, and
// it is replaced when what it sends gets no pulse.
//
// Owned by a shared_ptr, for handlers under way keep it alive; Stop makes them do nothing.

#pragma once

#include <boost/asio/steady_timer.hpp>
#include <deque>
#include <memory>
#include <optional>
#include <string>

#include "base/ports.h"
#include "base/random.h"
#include "io/compression/zstd_stream.h"
#include "io/security/byte_stream.h"
#include "io/tcp/connector.h"
#include "io/tcp/tcp.h"
#include "io/wan/byte_cap.h"
#include "io/wan/compression_level.h"
#include "io/wan/send_rate.h"
#include "io/wan/wan_frame.h"
#include "io/wan/wan_security.h"

namespace meridian::io {

inline constexpr std::chrono::seconds kWanMuteAfter{10};

struct SendFigures {
  bool connected = false;
  Protocol protocol = 0;          // of the last connection
  std::uint64_t connects = 0;     // times that the peer welcomed us
  std::uint64_t messages = 0;     // handed to TCP; whether they arrived is not known
  std::uint64_t plain_bytes = 0;  // of those, before compression
  std::uint64_t bytes = 0;        // TCP payload, hello included
  int compression = 0;            // the level that it has now
  std::uint64_t drops = 0;        // messages given up before they were handed to TCP
  std::size_t queued_bytes = 0;
  std::uint64_t incompressible_bytes = 0;  // of `plain_bytes`, at zstd's cheapest setting
};

class WanDialer : public std::enable_shared_from_this<WanDialer> {
 public:
  struct Options {
    WanHello hello;
    Endpoint address;
    int compression = kDefaultCompression;  // to begin with
    std::size_t queue_bytes_max = std::size_t{32} << 20;
    std::shared_ptr<ByteCap> cap = std::make_shared<ByteCap>(0);  // with others to that region
    std::optional<WanSecurity> security = {};                     // nothing: in clear
    std::chrono::seconds mute_after = kWanMuteAfter;
  };

  WanDialer(asio::io_context& io, Options options, Random random, Log& log);

  void Start();
  void Stop();
  // From now on nothing is sent to a gateway that speaks less.
  void Require(Protocol oldest);
  void Send(Bytes body);
  void Flush();
  // Bytes of messages that would reach the wire soon; nothing while not connected.
  std::optional<std::size_t> Room() const;
  const SendFigures& figures() const { return figures_; }

 private:
  // One attempt and what comes of it. Handlers hold theirs, so buffers outlive every operation, and
  // they know themselves outdated when it is no longer `connection_`.
  struct Connection {
    Connection(asio::io_context& io, int level, TlsContext tls)
        : stream(tcp::socket(io), std::move(tls)), compressor(level), watch(io) {}

    Connector connector;
    ByteStream stream;
    Compressor compressor;
    Bytes hello;
    std::uint8_t answer = 0;
    Bytes other_system;
    // These two are what is still to be written of a frame. The compressor owns the second.
    Bytes length;
    ByteView compressed;
    std::size_t plain_bytes = 0;  // of that frame
    bool writing = false;
    SendRate rate;
    std::size_t unsent_max = 0;  // The kernel takes so much that it cannot send yet.
    std::chrono::steady_clock::time_point since;  // the welcome
    asio::steady_timer watch;
    bool awaits_pulse = false;  // A frame has begun to leave since the last one.
    // This counts turns of `watch`, so a stall of this process is not held against the peer.
    std::chrono::seconds unanswered_for{};
  };
  using ConnectionPtr = std::shared_ptr<Connection>;

  void Dial();
  void ShakeHands(const ConnectionPtr& connection);
  // What is wrong with who has answered; empty: nothing.
  std::string ObjectionToPeer(Connection& connection) const;
  void SayHello(const ConnectionPtr& connection);
  void AwaitVerdict(const ConnectionPtr& connection);
  void AskWhichSystem(const ConnectionPtr& connection);
  void AskWhichProtocol(const ConnectionPtr& connection);
  void BeginSending(const ConnectionPtr& connection);
  void ReadPulses(const ConnectionPtr& connection);
  void WatchPulses(const ConnectionPtr& connection);
  void WriteFrame();
  void WriteOn(const ConnectionPtr& connection);
  std::size_t RoomByRate() const;
  std::size_t FrameGoal() const;
  void FitUnsentToRate(Connection& connection) const;
  void Lose(const std::string& reason);
  void Retry();
  bool IsCurrent(const ConnectionPtr& connection) const { return connection == connection_; }

  asio::io_context& io_;
  const Options options_;
  Random random_;
  Log& log_;
  asio::steady_timer timer_;  // of the dial, then of the cap, then of the wait
  ConnectionPtr connection_;  // null while waiting, and once stopped
  bool stopped_ = false;
  std::chrono::milliseconds wait_;
  std::deque<Bytes> queue_;
  CompressionLevel level_;
  std::string last_loss_;  // so that a peer that stays away is not logged at each attempt
  Protocol oldest_ = kOldestProtocol;
  SendFigures figures_;
};

}  // namespace meridian::io
