// The part of RedisSession that reads from its client, and decides when to stop reading.

#include <boost/asio/steady_timer.hpp>

#include "io/loop/clocks.h"
#include "io/redis/redis_session.h"

namespace meridian::io::redis {
namespace {

constexpr std::string_view kOverflow =
    "ERR too many commands were sent before their replies were read; this one and all after it "
    "were not run. Send shorter pipelines";
constexpr Duration kStalledAfter = std::chrono::milliseconds(100);
// No more writes than these could leave together.
constexpr std::size_t kCollectedBytesMax = meridian::redis::WriteWindow::kBytesAtFirst;

}  // namespace

// A client that reads its replies is slowed down instead, so it never gets the error.
bool RedisSession::WantsInput() const {
  if (has_overflowed_ || (backlog_.empty() && conversation_.MayRead())) return true;
  return !IsStranger() &&
         HasStalledFor(backlog_.HasRoom() ? kStalledAfter : shared_->options.overflow_after);
}

void RedisSession::WatchForStall() {
  if (writing_.empty() || std::exchange(is_watching_, true)) return;
  const auto timer = std::make_shared<asio::steady_timer>(stream_.get_executor(), kStalledAfter);
  timer->async_wait([self = shared_from_this(), timer](const Code&) {
    self->is_watching_ = false;
    self->Read();
  });
}

void RedisSession::TakeInput(ByteView bytes) {
  has_overflowed_ |= !backlog_.HasRoom() && HasStalledFor(shared_->options.overflow_after);
  if (has_overflowed_) return;
  if (!backlog_.empty() || !conversation_.MayRead()) return backlog_.Push(bytes);
  conversation_.Receive(Now(), bytes);
}

void RedisSession::ParseBacklog() {
  while (!backlog_.empty() && conversation_.MayRead()) {
    const Bytes bytes = backlog_.Pop();
    conversation_.Receive(Now(), bytes, !backlog_.empty());
  }
  if (has_overflowed_ && backlog_.empty()) conversation_.EndWith(Now(), kOverflow);
}

void RedisSession::Read() {
  if (is_reading_ || is_closed_ || is_lingering_) return;
  WantsInput() ? StartReading() : WatchForStall();
}

void RedisSession::StartReading() {
  is_reading_ = true;
  stream_.async_read_some(
      asio::buffer(buffer_),
      [self = shared_from_this()](Code error, std::size_t size) { self->OnRead(error, size); });
}

bool RedisSession::IsContinued(std::size_t size) const {
  Code ignored;
  return size == kReadBytes && backlog_.bytes() + size < kCollectedBytesMax && backlog_.HasRoom() &&
         !has_overflowed_ && !IsStranger() && conversation_.MayRead() &&
         stream_.socket().available(ignored) != 0;
}

void RedisSession::OnRead(Code error, std::size_t size) {
  is_reading_ = false;
  loop_->DisconnectKilled();  // Nothing that is sent after the reply to CLIENT KILL may run.
  if (is_closed_) return;
  loop_->activity.input_bytes.Add(size);
  // Commands say where they end, so one that was cut short without TLS's notice cannot run.
  const bool has_ended = error == asio::error::eof || error == asio::ssl::error::stream_truncated;
  if (error && (is_lingering_ || !has_ended)) return Close();
  if (error) {
    has_all_ = is_reading_ = true;
    return GoOn();
  }
  if (is_lingering_) return Linger();
  if (IsContinued(size)) {
    backlog_.Push({buffer_.data(), size});
    if (stream_.is_encrypted()) AskAgainSoon();  // Only a part of a record may have arrived.
    return StartReading();
  }
  TakeInput({buffer_.data(), size});
  GoOn();
}

}  // namespace meridian::io::redis
