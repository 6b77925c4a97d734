// The way in from gateways of other regions: accepts their connections, hands on their messages.
//
//     accept -> TLS and hello within 5 s -> welcome -> frames ...
//
// Where there are certificates, that of the dialer has to have the name of whom its hello says it
// is. Whoever is not a known gateway with something to say to this process is told why, logged and
// closed; he will try again, which is not logged again. So is one whose frames cannot be read. A
// gateway that connects again replaces its own earlier connection, which is dead or about to be.
// Nobody makes us keep more than a frame's bytes that he has sent. At most 64 connections wait to
// be welcomed: one more displaces another (io/tcp/eviction.h).
//
// Owned by a shared_ptr, for handlers under way keep it alive; Stop makes them do nothing.

#pragma once

#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include "base/ports.h"
#include "io/loop/transport.h"
#include "io/security/byte_stream.h"
#include "io/tcp/accept_loop.h"
#include "io/tcp/tcp.h"
#include "io/wan/wan_frame.h"
#include "io/wan/wan_security.h"

namespace meridian::io {

struct ReceiveFigures {
  bool connected = false;
  std::uint64_t messages = 0;
  std::uint64_t plain_bytes = 0;  // after decompression
  std::uint64_t bytes = 0;        // TCP payload, hello included
  std::uint64_t corrupt = 0;      // connections closed because of what they brought
};

class WanListener : public std::enable_shared_from_this<WanListener> {
 public:
  struct Options {
    std::string system;
    ProcessId self;
    Endpoint listen;
    Exposure exposure = {};
    std::optional<WanSecurity> security = {};  // nothing: in clear
    Protocol speaks = kNewestProtocol;
  };

  WanListener(asio::io_context& io, Options options, Inbox inbox, Log& log);

  // The gateways of other regions. Who is not among them any more is closed when it speaks.
  void SetKnown(std::set<ProcessId> known) { known_ = std::move(known); }
  // Gateways that speak less are refused, and closed when they next send anything.
  void Require(Protocol oldest) {
    oldest_ = oldest;
    options_.speaks = std::max(options_.speaks, oldest);
  }
  Result<Done> Start();
  void Stop();
  std::uint16_t port() const { return accept_loop_->port(); }
  // By peer; what never said a good hello is in `refused`.
  const std::map<ProcessId, ReceiveFigures>& figures() const { return figures_; }
  std::uint64_t refused() const { return refused_; }

 private:
  class Accepted;

  void Take(tcp::socket socket);
  // What `hello` is to be answered. `shown`: whose certificate its sender has.
  WanVerdict Judge(const WanHello& hello, const std::optional<PeerName>& shown) const;
  void LogRefusal(const std::string& who, const std::string& reason);
  void DropStranger();

  asio::io_context& io_;
  Options options_;
  Protocol oldest_ = kOldestProtocol;
  const Inbox inbox_;
  std::set<ProcessId> known_;
  Log& log_;
  const std::shared_ptr<AcceptLoop> accept_loop_;
  std::set<std::shared_ptr<Accepted>> connections_;
  std::uint64_t accepted_ = 0;
  std::map<ProcessId, ReceiveFigures> figures_;
  std::uint64_t refused_ = 0;
  std::set<std::string> refusals_;  // why, as logged since the last welcome
};

}  // namespace meridian::io
