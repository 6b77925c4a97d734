// The connections that a server has open on one loop: who waits too long is swept away, and all end
// what they have begun when the server stops.
//
//     Sessions<HttpSession> sessions(context, 1s, open);
//     sessions.Add(session);                     swept each second while there are any
//     sessions.Remove(session);                  by each session, when it closes
//     sessions.Drain([] { ... });                called from the loop once the last one has closed
//
// A session has Sweep, which closes it if it has waited too long; Drain, which closes it once what
// it has begun is answered; and Close. Owned by what the sessions of that loop share.

#pragma once

#include <atomic>
#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <functional>
#include <memory>
#include <set>
#include <utility>
#include <vector>

namespace meridian::io {

template <class Session>
class Sessions {
 public:
  using All = std::set<std::shared_ptr<Session>>;

  // `open` counts the sessions of all loops of the server.
  Sessions(boost::asio::io_context& context, std::chrono::milliseconds between_sweeps,
           std::atomic<std::size_t>& open)
      : context_(context), timer_(context), between_sweeps_(between_sweeps), open_(open) {}

  const All& all() const { return all_; }
  bool are_draining() const { return are_draining_; }

  // Returns how many the server had before.
  std::size_t Add(std::shared_ptr<Session> session) {
    all_.insert(std::move(session));
    ScheduleSweep();
    return open_++;
  }
  void Remove(const std::shared_ptr<Session>& session) {
    open_ -= all_.erase(session);
    if (are_draining_) EndIfEmpty();
  }
  void Drain(std::function<void()> drained) {
    are_draining_ = true;
    drained_ = std::move(drained);
    ForEach([](Session& session) { session.Drain(); });
    EndIfEmpty();
  }
  // At once, and nobody is told.
  void CloseAll() {
    drained_ = nullptr;
    ForEach([](Session& session) { session.Close(); });
    timer_.cancel();
  }

 private:
  // A session that closes leaves the set meanwhile.
  template <class Act>
  void ForEach(Act act) {
    const std::vector<std::shared_ptr<Session>> now(all_.begin(), all_.end());
    for (const auto& session : now) act(*session);
  }
  // The timer runs only while there are sessions: idle costs nothing.
  void ScheduleSweep() {
    if (is_sweeping_ || all_.empty()) return;
    is_sweeping_ = true;
    timer_.expires_after(between_sweeps_);
    timer_.async_wait([this, alive = std::weak_ptr<bool>(alive_)](const auto& error) {
      if (alive.expired()) return;
      is_sweeping_ = false;
      if (error) return;
      ForEach([](Session& session) { session.Sweep(); });
      ScheduleSweep();
    });
  }
  void EndIfEmpty() {
    if (!all_.empty()) return;
    timer_.cancel();
    if (auto drained = std::exchange(drained_, nullptr)) boost::asio::post(context_, drained);
  }

  boost::asio::io_context& context_;
  boost::asio::steady_timer timer_;
  const std::chrono::milliseconds between_sweeps_;
  std::atomic<std::size_t>& open_;
  All all_;
  bool is_sweeping_ = false;
  bool are_draining_ = false;
  std::function<void()> drained_;
  const std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);  // handlers may outlive this
};

}  // namespace meridian::io
