#include "io/redis/pop_delivery.h"

#include <fcntl.h>
#include <linux/sockios.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <unistd.h>

#include <boost/asio/steady_timer.hpp>
#include <utility>

#include "api/home_program.h"
#include "io/tcp/tcp.h"

namespace meridian::io::redis {
namespace {

constexpr Duration kTellAgainAfter = std::chrono::milliseconds(5);
constexpr Duration kResetAwaitedFor = std::chrono::milliseconds(300);

// The connection has ended before the client's machine has acknowledged all that was written.
bool WasReset(int socket) {
  int unacknowledged = 0;
  sockaddr_storage peer{};
  socklen_t size = sizeof peer;
  return ioctl(socket, SIOCOUTQ, &unacknowledged) == 0 && unacknowledged != 0 &&
         getpeername(socket, reinterpret_cast<sockaddr*>(&peer), &size) != 0;
}

}  // namespace

// A node that is overloaded is told again, or a job that was delivered would be put back.
void TellOfPops(const std::shared_ptr<RedisLoop>& loop, api::SettlePops pops) {
  const std::shared_ptr<api::Exchange> exchange = api::ExchangeOf(pops);
  loop->serve(exchange, [weak = std::weak_ptr(loop), pops](const Bytes& answer) {
    const std::shared_ptr<RedisLoop> alive = weak.lock();
    if (!alive || answer.empty() || api::StatusIn(answer) != api::Status::kOverloaded) return;
    const auto timer = std::make_shared<asio::steady_timer>(alive->context, kTellAgainAfter);
    timer->async_wait([weak, pops, timer](const boost::system::error_code&) {
      if (const auto still = weak.lock()) TellOfPops(still, pops);
    });
  });
}

// It looks at a duplicate of the socket, because the session may have closed its own by then.
void TellOfPopsUnlessReset(const std::shared_ptr<RedisLoop>& loop, tcp::socket& socket,
                           std::vector<api::SettlePops> written) {
  const std::shared_ptr<const int> duplicate(
      new int(fcntl(socket.native_handle(), F_DUPFD_CLOEXEC, 0)), [](const int* descriptor) {
        if (*descriptor >= 0) close(*descriptor);
        delete descriptor;
      });
  const auto timer = std::make_shared<asio::steady_timer>(loop->context, kResetAwaitedFor);
  timer->async_wait([weak = std::weak_ptr(loop), duplicate, timer,
                     written = std::move(written)](const boost::system::error_code&) {
    const std::shared_ptr<RedisLoop> alive = weak.lock();
    if (!alive) return;
    const bool is_delivered = !WasReset(*duplicate);
    for (const api::SettlePops& pops : written)
      TellOfPops(alive, {pops.number, is_delivered, pops.shard});
  });
}

void ReturnPopsOf(const std::shared_ptr<RedisLoop>& loop, const Bytes& body, std::uint8_t shard) {
  const Result<api::ClientAnswer> answer = api::DecodeAnswer(body);
  const std::uint64_t owed = answer ? api::HomeNoteIn(*answer).owed : 0;
  if (loop && owed != 0) TellOfPops(loop, {owed, false, shard});
}

}  // namespace meridian::io::redis
