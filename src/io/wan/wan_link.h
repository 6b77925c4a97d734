// The transport between regions: one gateway's connections to all gateways of other regions.
//
//     us-east.gw1 == dialed by us-east ==> eu-west.gw1      a WanDialer a peer: all that goes out
//     us-east.gw1 <== dialed by eu-west == eu-west.gw1      one WanListener: all that comes in
//
// So each connection carries one direction, in one compressed stream. A turn's messages for a peer
// leave in one compressed flush. io/wan/wan_frame has the bytes.
//
// All connections to one region share its cap, and so do the gateways of this region, each with an
// equal part. As a LinkGauge it tells the machine how much a link takes now.

#pragma once

#include <map>
#include <memory>
#include <set>
#include <vector>

#include "base/link_gauge.h"
#include "base/ports.h"
#include "base/random.h"
#include "io/loop/transport.h"
#include "io/tcp/tcp.h"
#include "io/wan/wan_dialer.h"
#include "io/wan/wan_listener.h"

namespace meridian::io {

// What one peer was sent and what came from it. Counters are since the start of this process.
struct LinkFigures {
  ProcessId peer;
  bool connected = false;  // our connection to it, not its connection to us
  Protocol protocol = 0;   // of that; 0: it never was
  std::uint64_t reconnects = 0;
  std::uint64_t bytes_sent = 0;  // TCP payload
  std::uint64_t plain_bytes_sent = 0;
  std::uint64_t messages_sent = 0;
  int compression = 0;                          // the level of zstd it has now
  std::uint64_t incompressible_bytes_sent = 0;  // plain bytes that no effort was spent on
  std::uint64_t drops = 0;                      // messages never sent
  std::size_t queued_bytes = 0;
  std::uint64_t cap_bits_per_second = 0;  // to its region, of all gateways here; 0: none
  bool heard = false;                     // its connection to us
  std::uint64_t bytes_received = 0;
  std::uint64_t plain_bytes_received = 0;
  std::uint64_t messages_received = 0;
  std::uint64_t corrupt = 0;  // its connections closed because of what they brought
};

class WanLink : public Transport, public LinkGauge {
 public:
  struct Options {
    std::string system = {};  // processes of others are refused
    ProcessId self;
    Epoch epoch;
    Endpoint listen;
    std::map<ProcessId, Endpoint> peers;  // every gateway of every other region, and where to dial
    int compression = kDefaultCompression;
    std::size_t queue_bytes_max = std::size_t{32} << 20;  // a peer
    std::uint64_t cap_bits_per_second = 0;                // to each region; 0: none
    std::optional<WanSecurity> security = {};             // nothing: in clear
    Exposure exposure = {};
    Protocol speaks = kNewestProtocol;
    std::chrono::seconds mute_after = kWanMuteAfter;
  };

  // `io` is run by the machine's thread; `inbox` and `log` must outlive this object only.
  WanLink(asio::io_context& io, Options options, Inbox inbox, Random random, Log& log);
  ~WanLink() override;
  WanLink(const WanLink&) = delete;
  WanLink& operator=(const WanLink&) = delete;

  // Listens, and begins to dial.
  Result<Done> Start();
  // Who there is from now on: connections to others end, and to those who came begin.
  void SetPeers(const std::map<ProcessId, Endpoint>& peers);
  // From now on this end speaks at least this protocol, and refuses gateways that do not.
  void Require(Protocol oldest);
  std::uint16_t port() const { return listener_->port(); }

  void Send(Message message) override;
  void Flush() override;

  std::optional<std::size_t> RoomTo(ProcessId peer) const override;
  // Caps what goes to that region from now on. With 0, the cap of the options holds again.
  void SetCap(RegionId region, std::uint64_t bits_per_second);
  // So many gateways of this region send to the others.
  void SetSharing(std::size_t gateways);

  std::vector<LinkFigures> Figures() const;                       // in the order of peers
  std::uint64_t refused() const { return listener_->refused(); }  // connections of strangers
  std::uint64_t unroutable() const { return unroutable_; }        // messages to strangers

 private:
  const std::shared_ptr<ByteCap>& CapTo(RegionId region);

  asio::io_context& io_;
  Options options_;  // with the peers of now
  Random random_;
  Log& log_;
  Protocol oldest_ = kOldestProtocol;
  bool started_ = false;
  std::map<ProcessId, std::shared_ptr<WanDialer>> dialers_;
  std::map<RegionId, std::shared_ptr<ByteCap>> caps_;
  std::shared_ptr<WanListener> listener_;
  std::uint64_t unroutable_ = 0;
};

}  // namespace meridian::io
