#include "io/tcp/connector.h"

#include <algorithm>
#include <boost/asio/steady_timer.hpp>
#include <list>
#include <utility>

#include "base/check.h"
#include "io/tcp/name_lookup.h"

namespace meridian::io {

class Connector::Attempts : public std::enable_shared_from_this<Attempts> {
 public:
  using Code = boost::system::error_code;

  Attempts(const asio::any_io_executor& loop, Connected connected)
      : timer_(loop), connected_(std::move(connected)) {}

  void Resolve(const Endpoint& to) {
    Code is_name;
    const asio::ip::address address = asio::ip::make_address(to.host, is_name);
    if (!is_name) return Try({tcp::endpoint(address, to.port)});
    lookup_.Start(timer_.get_executor(), to, [self = shared_from_this()](NameLookup::Answer found) {
      if (found.error) return self->Finish(found.error, tcp::socket(self->timer_.get_executor()));
      self->Try(std::move(found.addresses));
    });
  }

  void Try(std::vector<tcp::endpoint> addresses) {
    MERIDIAN_CHECK(!addresses.empty());
    untried_ = std::move(addresses);
    TryNext();
  }

  void Cancel() {
    lookup_.Cancel();
    timer_.cancel();
    sockets_.clear();
    connected_ = nullptr;
  }

 private:
  static constexpr std::chrono::milliseconds kAttemptDelay{100};

  void TryNext() {
    if (!connected_ || untried_.empty()) return;
    auto next = std::ranges::find_if(
        untried_, [&](const tcp::endpoint& each) { return each.protocol().family() != family_; });
    if (next == untried_.end()) next = untried_.begin();
    family_ = next->protocol().family();
    const auto socket = sockets_.emplace(sockets_.end(), timer_.get_executor());
    socket->async_connect(*next, [self = shared_from_this(), socket](const Code& error) {
      if (self->connected_) self->OnAttempt(socket, error);
    });
    untried_.erase(next);
    timer_.expires_after(kAttemptDelay);
    timer_.async_wait([self = shared_from_this()](const Code& cancelled) {
      if (!cancelled) self->TryNext();
    });
  }

  void OnAttempt(std::list<tcp::socket>::iterator socket, const Code& error) {
    if (!error) return Finish(error, std::move(*socket));
    // A refusal tells more than an address family that this machine has no route for.
    if (error_ != asio::error::connection_refused) error_ = error;
    sockets_.erase(socket);
    TryNext();
    if (sockets_.empty()) Finish(error_, tcp::socket(timer_.get_executor()));
  }

  void Finish(const Code& error, tcp::socket socket) {
    const Connected connected = std::exchange(connected_, nullptr);
    Cancel();
    connected(error, std::move(socket));
  }

  NameLookup lookup_;
  asio::steady_timer timer_;
  Connected connected_;  // It is empty once finished or cancelled.
  std::vector<tcp::endpoint> untried_;
  std::list<tcp::socket> sockets_;
  int family_ = AF_UNSPEC;  // The latest attempt used this one.
  Code error_;
};

void Connector::Start(const asio::any_io_executor& loop, const Endpoint& to, Connected connected) {
  const auto attempts = std::make_shared<Attempts>(loop, std::move(connected));
  attempts_ = attempts;
  attempts->Resolve(to);
}

void Connector::Start(const asio::any_io_executor& loop,
                      const std::vector<tcp::endpoint>& addresses, Connected connected) {
  const auto attempts = std::make_shared<Attempts>(loop, std::move(connected));
  attempts_ = attempts;
  attempts->Try(addresses);
}

void Connector::Cancel() {
  if (const auto attempts = attempts_.lock()) attempts->Cancel();
}

boost::system::error_code ConnectWithin(asio::io_context& loop, const Endpoint& to,
                                        std::chrono::microseconds timeout, tcp::socket& socket) {
  boost::system::error_code outcome = asio::error::timed_out;
  Connector connector;
  connector.Start(loop.get_executor(), to,
                  [&](const boost::system::error_code& error, tcp::socket connected) {
                    outcome = error;
                    socket = std::move(connected);
                  });
  loop.restart();
  loop.run_for(timeout);
  connector.Cancel();
  return outcome;
}

}  // namespace meridian::io
