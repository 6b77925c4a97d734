// What the servers for HTTP and for Redis have in common: it listens, deals the connections out to
// the connection loops, keeps their number within a limit, and drains them.
//
// A Session is made from a socket and its Session::Loop, which holds `sessions` and `shared`.
// Besides what io/tcp/sessions.h asks for, it has Start, RefuseAsOneTooMany, IsStranger and since.
// Session::Shared belongs to all loops, and has `options`, `connections` and `refused_total`.
//
// Call this from the home loop. Destroy it once the other loops have stopped.

#pragma once

#include <unistd.h>
#include <boost/asio/dispatch.hpp>
#include <boost/asio/post.hpp>
#include <memory>
#include <utility>
#include <vector>

#include "io/loop/connection_loops.h"
#include "io/tcp/accept_loop.h"

namespace meridian::io {

template <class Session>
class SessionServer {
 public:
  using Loop = typename Session::Loop;
  using Shared = typename Session::Shared;

  SessionServer(ConnectionLoops& loops, std::shared_ptr<Shared> shared, const ServeExchange& serve)
      : home_(loops.home()), shared_(std::move(shared)) {
    for (std::size_t i = 0; i < loops.size(); ++i) {
      loops_.push_back(std::make_shared<Loop>(loops.at(i), shared_, loops.ServeFrom(i, serve)));
    }
  }
  ~SessionServer() {
    if (listener_) listener_->Stop();
    for (const auto& loop : loops_) loop->sessions.CloseAll();
  }
  SessionServer(const SessionServer&) = delete;
  SessionServer& operator=(const SessionServer&) = delete;

  const std::vector<std::shared_ptr<Loop>>& loops() const { return loops_; }
  std::uint16_t port() const { return listener_ ? listener_->port() : 0; }

  // Call this before the loops' threads start.
  Result<Done> Listen() {
    const auto& options = shared_->options;
    const auto deal = [this](tcp::socket socket) {
      Offer(std::move(socket), 0, next_++ % loops_.size(), loops_.size() - 1);
    };
    listener_ = std::make_shared<AcceptLoop>(
        loops_[0]->context, Endpoint{options.host, options.port}, deal, options.exposure);
    return listener_->Start();
  }

  // Calls `drained` on the home loop, once the last connection has closed.
  void Drain(std::function<void()> drained) {
    const auto left = std::make_shared<std::size_t>(loops_.size());
    const std::function<void()> count = [left, drained = std::move(drained)] {
      if (--*left == 0 && drained) drained();
    };
    for (const auto& loop : loops_) {
      const auto listener = loop == loops_[0] ? listener_ : nullptr;
      asio::dispatch(loop->context, [loop, listener, count, &home = home_] {
        if (listener) listener->Stop();
        loop->sessions.Drain([count, &home] { asio::post(home, count); });
      });
    }
  }

 private:
  // So many connections over the limit may be open for as long as it takes to tell them so.
  static constexpr std::size_t kRefusalsMax = 64;

  // Moves a socket between loops. If there is no room there, it may try `others` more of them.
  void Offer(tcp::socket socket, std::size_t from, std::size_t to, std::size_t others) {
    if (from == to) return Admit(std::move(socket), to, others);
    boost::system::error_code error;
    const tcp protocol = socket.local_endpoint(error).protocol();
    if (error) return;
    tcp::socket moved(loops_[to]->context);
    const int file = socket.release(error);
    if (error) return;
    if (moved.assign(protocol, file, error); error) return static_cast<void>(::close(file));
    asio::post(loops_[to]->context, [this, moved = std::move(moved), to, others]() mutable {
      Admit(std::move(moved), to, others);
    });
  }

  void Admit(tcp::socket socket, std::size_t index, std::size_t others) {
    const std::shared_ptr<Loop>& loop = loops_[index];
    if (loop->sessions.are_draining()) return;
    const std::size_t limit = shared_->options.connections_max;
    if (shared_->connections >= limit && !DropStranger(*loop) && others > 0) {
      return Offer(std::move(socket), index, (index + 1) % loops_.size(), others - 1);
    }
    if (shared_->connections >= limit + kRefusalsMax) {
      ++shared_->refused_total;
      return;
    }
    const auto session = std::make_shared<Session>(std::move(socket), loop);
    if (loop->sessions.Add(session) < limit) return session->Start();
    ++shared_->refused_total;
    session->RefuseAsOneTooMany();
  }

  // Silent connections of strangers must not keep those out who have a token.
  bool DropStranger(Loop& loop) {
    std::shared_ptr<Session> oldest;
    for (const auto& each : loop.sessions.all()) {
      if (each->IsStranger() && (!oldest || each->since() < oldest->since())) oldest = each;
    }
    if (!oldest) return false;
    ++shared_->refused_total;
    oldest->Close();
    return true;
  }

  asio::io_context& home_;
  const std::shared_ptr<Shared> shared_;
  std::vector<std::shared_ptr<Loop>> loops_;
  std::shared_ptr<AcceptLoop> listener_;  // It runs on the first loop.
  std::size_t next_ = 0;
};

}  // namespace meridian::io
