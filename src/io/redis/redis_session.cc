#include "io/redis/redis_session.h"

#include <algorithm>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/write.hpp>

#include "base/host_port.h"
#include "io/loop/clocks.h"
#include "io/redis/pop_delivery.h"
#include "io/tcp/tcp.h"

namespace meridian::io::redis {
namespace {

constexpr std::string_view kTooMany = "-ERR max number of clients reached\r\n";
// To a client that speaks no TLS where it is spoken.
constexpr std::string_view kEncrypted =
    "-ERR this port is encrypted: connect with TLS (rediss://), or start the node with "
    "MERIDIAN_REDIS_TLS=optional\r\n";
constexpr Duration kAskAgainAfter = std::chrono::milliseconds(5);
constexpr Duration kSubscriberStalledAfter = std::chrono::seconds(1);
constexpr Duration kLeaveWithin = std::chrono::seconds(1);
constexpr std::size_t kUnauthenticatedBytesMax = 32 * 1024;
// An idle connection can do nothing with a revoked token, but it should not keep its place.
constexpr std::uint64_t kSweepsPerIdleCheck = 30;
constexpr std::size_t kRequestsLeast = 4;  // that a connection may always have at the node

std::size_t LeftOf(std::size_t most, std::size_t used) {
  return most - std::min(most, used);
}

std::string ClientAddressOf(const tcp::endpoint& end, const boost::system::error_code& gone) {
  return gone ? "?" : JoinHostPort(UnmappedHost(end.address().to_string()), end.port());
}

Client NewClient(const tcp::socket& socket, std::uint64_t id, Subscriber& subscriber) {
  Client client;
  client.subscriber = &subscriber;
  client.id = id;
  boost::system::error_code gone;
  client.address = ClientAddressOf(socket.remote_endpoint(gone), gone);
  client.local_address = ClientAddressOf(socket.local_endpoint(gone), gone);
  client.since = Now().monotonic;
  return client;
}

bool IsForHome(const api::Command& command) {
  const auto* const on_key = std::get_if<api::KeyCommand>(&command);
  const auto* const step = on_key == nullptr ? nullptr : api::WriteIn<api::Transact>(*on_key);
  return step != nullptr && step->home_use != api::HomeUse::kNone;
}

void SetCounted(bool& flag, bool value, std::atomic<std::size_t>& count) {
  if (std::exchange(flag, value) != value) value ? ++count : --count;
}

}  // namespace

std::string HostOf(const Client& client) {
  const std::optional<HostPort> split = SplitHostPort(client.address);
  return split ? split->host : client.address;
}

void RedisLoop::Disconnect(const std::set<std::uint64_t>& ids) const {
  for (const auto& session : std::vector(sessions.all().begin(), sessions.all().end())) {
    if (ids.contains(session->id())) session->Close();
  }
}

void RedisLoop::DisconnectKilled() const {
  if (client_list.has_killed()) Disconnect(client_list.TakeKilled());
}

RedisSession::RedisSession(tcp::socket socket, std::shared_ptr<RedisLoop> loop)
    : stream_(std::move(socket),
              loop->shared->security ? loop->shared->security->tls() : TlsContext()),
      loop_(std::move(loop)),
      shared_(loop_->shared.get()),
      conversation_(loop_->around, NewClient(stream_.socket(), ++shared_->last_id, *this), {}),
      backlog_(shared_->backlogs, shared_->options.backlog_bytes_max) {}

void RedisSession::ShowClient() {
  if (shared_->client_lists.size() > 1) loop_->client_list.Show(client());
}

void RedisSession::Start() {
  TuneForClient(stream_.socket());
  loop_->activity.connections.Add(1);
  ShowClient();
  if (shared_->security) deadline_ = Now().monotonic + shared_->options.login_timeout;
  auto done = [self = shared_from_this()](const std::string& why) {
    if (!self->is_closed_) self->OnHandshake(why);
  };
  if (shared_->options.is_tls_optional) return stream_.AcceptTlsOrPlaintext(std::move(done));
  stream_.Handshake(ByteStream::Side::kAccepted, std::move(done));
}

void RedisSession::OnHandshake(const std::string& why) {
  if (why.empty()) return Read();
  shared_->security->refused(client().address, why);
  SayLast(kEncrypted);
}

void RedisSession::RefuseAsOneTooMany() {
  loop_->activity.rejected_connections.Add(1);
  if (shared_->security) shared_->security->refused(client().address, "too many connections");
  // Shaking hands with everybody who is too much would be the most that a flood could cost.
  if (stream_.is_encrypted() && !shared_->options.is_tls_optional) return Close();
  SayLast(kTooMany);
}

// In clear, past TLS.
void RedisSession::SayLast(std::string_view line) {
  asio::async_write(stream_.socket(), asio::buffer(line),
                    [self = shared_from_this()](const Code&, std::size_t) { self->Close(); });
}

bool RedisSession::HasStalledFor(Duration time) const {
  return !writing_.empty() && Now().monotonic - written_at_ >= time;
}

void RedisSession::GoOnSoon() {
  if (std::exchange(goes_on_, true)) return;
  asio::post(stream_.get_executor(), [self = shared_from_this()] {
    self->goes_on_ = false;
    self->GoOn();
  });
}

void RedisSession::GoOn() {
  if (is_closed_ || is_lingering_) return;
  if (conversation_.HasMissed()) return CloseForLimit();
  if (conversation_.IsBlocked() && (has_all_ || is_draining_)) return Close();
  ShareMemory();
  ParseBacklog();
  if (!IsStranger()) deadline_ = kNever;
  Ask();
  if (is_closed_) return;
  if (conversation_.commands() != commands_ || client().is_blocked != is_blocked_) ShowClient();
  SetBlocked(client().is_blocked);
  SetMonitoring(client().is_monitor);
  if (conversation_.commands() != commands_) {
    shared_->commands_total += static_cast<std::int64_t>(conversation_.commands() - commands_);
    commands_ = conversation_.commands();
  }
  CountBytes();
  if (TakesTooMuch()) return CloseForLimit();
  if (conversation_.AwaitsMemory() || conversation_.NextDeadline() != kNever) AskAgainSoon();
  Write();
  Read();
}

void RedisSession::CountRequests(std::size_t requests) {
  if (requests != requests_) shared_->requests += requests - std::exchange(requests_, requests);
}

// An equal share is always there. But most connections of a pool are idle, so any may take more
// until half of the places are in use.
std::size_t RedisSession::ShareOfRequests() {
  CountRequests(conversation_.requests_at_node());
  const std::size_t most = shared_->options.requests_max;
  const std::size_t with_spare = requests_ + LeftOf(most / 2, shared_->requests);
  return std::clamp(std::max(most / shared_->connections, with_spare), kRequestsLeast,
                    Conversation::kRequestsMax);
}

// What is refused at once is answered within the call.
void RedisSession::Ask() {
  if (std::exchange(is_asking_, true)) return;
  const std::size_t share = ShareOfRequests();
  for (auto requests = conversation_.TakeBatches(share); !requests.empty();
       requests = conversation_.TakeBatches(share)) {
    for (Conversation::Outgoing& one : requests)
      std::visit([this](auto& request) { Submit(std::move(request)); }, one);
  }
  CountRequests(is_closed_ ? 0 : conversation_.requests_at_node());
  is_asking_ = false;
}

void RedisSession::Submit(Conversation::Request request) {
  if (IsForHome(request.exchange->command)) return AskHome(std::move(request));
  loop_->serve(std::move(request.exchange), [weak = weak_from_this(), call = request.call,
                                             place = request.place](const Bytes& answer) {
    if (const auto self = weak.lock()) self->OnAnswer(call, place, answer);
  });
}

void RedisSession::Submit(Conversation::Batch batch) {
  std::shared_ptr<api::Exchange> exchange = batch.exchange;
  loop_->serve(std::move(exchange),
               [weak = weak_from_this(), batch = std::move(batch)](const Bytes& body) {
                 const auto self = weak.lock();
                 if (!self || self->is_closed_) return;
                 self->conversation_.OnAnswer(Now(), batch, body);
                 self->GoOnSoon();
               });
}

void RedisSession::AskHome(Conversation::Request request) {
  has_used_home_ = true;
  loop_->serve(request.exchange, [weak = weak_from_this(), loop = std::weak_ptr(loop_),
                                  request](const Bytes& answer) {
    const auto self = weak.lock();
    self && !self->is_closed_
        ? self->OnAnswer(request.call, request.place, answer)
        : ReturnPopsOf(loop.lock(), answer, request.exchange->shard.value_or(0));
  });
}

void RedisSession::SetBlocked(bool is_blocked) {
  SetCounted(is_blocked_, is_blocked, shared_->blocked);
}

void RedisSession::SetMonitoring(bool is_monitoring) {
  if (std::exchange(is_monitoring_, is_monitoring) == is_monitoring) return;
  MonitorFeeds& feeds = shared_->activity.monitors;
  if (!is_monitoring) return feeds.Remove(id());
  feeds.Add(id(), [weak = weak_from_this(), &context = loop_->context] {
    asio::post(context, [weak] {
      if (const auto self = weak.lock()) self->TakeMonitorLines();
    });
  });
}

void RedisSession::TakeMonitorLines() {
  std::optional<Bytes> lines = shared_->activity.monitors.Take(id());
  if (is_closed_ || is_lingering_) return;
  !lines || TakesTooMuch() ? conversation_.Miss() : conversation_.Overhear(std::move(*lines));
  GoOn();
}

void RedisSession::FollowSentinel() {
  if (is_closed_) return;
  SentinelDesk& desk = shared_->sentinel;
  if (shared_->options.is_sentinel) {
    if (conversation_.IsFed()) desk.is_used = true;
    return;
  }
  if (!desk.is_used) return;
  const Instant now = Now().monotonic;
  const auto was_referred = [&](const SentinelDesk::Referrals& referrals) {
    return referrals.Explains(now, HostOf(client()), since());
  };
  const bool is_young = now <= since() + SentinelDesk::Referrals::kWindow;
  is_follower_ =
      is_follower_ || client().has_asked_role || (is_young && desk.WithReferrals(was_referred));
  if (!is_follower_) return;
  const auto view = desk.view.Get();
  const bool is_stranded = view->is_stranded && has_used_home_;
  if (is_stranded) {
    desk.WithReferrals([&](auto& referrals) { referrals.NoteHomeClient(HostOf(client())); });
  }
  if (is_stranded || view->is_displaced) SendAway();
}

void RedisSession::SendAway() {
  if (gone_by_ != kNever) return;
  gone_by_ = Now().monotonic + kLeaveWithin;
  Drain();
}

void RedisSession::OnMissedMessages() {
  if (conversation_.ListensEverywhere()) Close();
}

void RedisSession::OnAnswer(std::uint64_t call, std::size_t place, ByteView answer) {
  if (is_closed_) return;
  conversation_.OnAnswer(Now(), call, place, answer);
  GoOnSoon();
}

void RedisSession::CountBytes() {
  share_ = shared_->bytes.Charge(conversation_.bytes() + writing_.size());
  requests_share_ = shared_->large_requests.Charge(conversation_.large_request_bytes());
}

// Connections run ahead only while little memory is in use, so those whose clients read late hold
// one reply each. The last eighth is for commands that arrive, and for subscribers.
void RedisSession::ShareMemory() {
  CountBytes();
  const RedisOptions& options = shared_->options;
  const std::size_t used = shared_->bytes.used();
  MemoryShare share;
  if (used > options.bytes_max / 16) share.ahead_bytes = RedisShared::kSmall;
  share.free_bytes = LeftOf(options.bytes_max / 8 * 7, used);
  share.sendable_bytes = LeftOf(options.large_requests_bytes_max, shared_->large_requests.used());
  share.unwritten_bytes = writing_.size();
  share.command_bytes_max = std::min(share.command_bytes_max, options.bytes_max / 4);
  conversation_.Allow(share);
}

void RedisSession::AskAgainSoon() {
  if (std::exchange(asks_again_, true)) return;
  const auto timer = std::make_shared<asio::steady_timer>(stream_.get_executor(), kAskAgainAfter);
  timer->async_wait([self = shared_from_this(), timer](const Code&) {
    self->asks_again_ = false;
    self->conversation_.Tick(Now());
    self->GoOn();
  });
}

bool RedisSession::TakesTooMuch() const {
  const std::size_t bytes = conversation_.bytes() + writing_.size();
  if (deadline_ != kNever && IsStranger()) return bytes > kUnauthenticatedBytesMax;
  if (bytes <= RedisShared::kSmall) return false;
  const std::size_t used = shared_->bytes.used();
  const std::size_t most = shared_->options.bytes_max;
  if (!conversation_.IsFed())
    return used > most && conversation_.input_bytes() > RedisShared::kSmall;
  return used > most || (used > most / 2 && HasStalledFor(kSubscriberStalledAfter));
}

void RedisSession::CloseForLimit() {
  ++shared_->refused_total;
  loop_->around.on_over_limit(client(),
                              "it was disconnected, because too much waits for it or for the node");
  Close();
}

// A client that sends no more may still read, or may have gone. Only a reset tells them apart.
void RedisSession::ConfirmPops() {
  std::vector<api::SettlePops> written = conversation_.TakeDelivered();
  if (has_all_ && !written.empty())
    return TellOfPopsUnlessReset(loop_, stream_.socket(), std::move(written));
  for (const api::SettlePops& pops : written) TellOfPops(loop_, pops);
}

void RedisSession::Write() {
  if (!writing_.empty()) return;
  ConfirmPops();
  writing_ = conversation_.TakeReplies(ReplyQueue::kPieceBytes);
  if (writing_.empty()) {
    if (conversation_.IsOver()) return Linger();
    if (has_all_ && !conversation_.IsBusy()) Close();
    return;
  }
  written_at_ = Now().monotonic;
  const auto note_progress = [this](Code error, std::size_t written) {
    if (written != 0) written_at_ = Now().monotonic;
    return asio::transfer_all()(error, written);
  };
  asio::async_write(stream_, asio::buffer(writing_), note_progress,
                    [self = shared_from_this()](Code error, std::size_t written) {
                      self->loop_->activity.output_bytes.Add(written);
                      if (self->is_closed_) return;
                      if (error) return self->Close();
                      Bytes().swap(self->writing_);  // This frees its memory.
                      self->ConfirmPops();
                      self->ShareMemory();
                      self->conversation_.Receive(Now(), {});  // more may be begun now
                      self->GoOn();
                    });
}

void RedisSession::Linger() {
  if (!std::exchange(is_lingering_, true)) {
    deadline_ = Now().monotonic + shared_->options.linger;
    Code ignored;
    stream_.socket().shutdown(tcp::socket::shutdown_send, ignored);
  }
  if (!is_reading_) StartReading();
}

// A token that has ended, or was replaced, keeps nobody listening.
void RedisSession::Sweep() {
  if (conversation_.IsBusy() || (++sweeps_ + id()) % kSweepsPerIdleCheck == 0) {
    conversation_.RenewGrant();
  }
  if (IsStranger() && deadline_ == kNever)
    deadline_ = Now().monotonic + shared_->options.login_timeout;
  const bool is_stuck = HasStalledFor(shared_->options.stall_max) && !conversation_.IsFed();
  const bool is_late = Now().monotonic > std::min(deadline_, gone_by_);
  if (is_late || is_stuck || conversation_.ListensUnasked()) return Close();
  if (conversation_.IsFed() && TakesTooMuch()) return CloseForLimit();
  FollowSentinel();
}

void RedisSession::Hear(const Heard& heard) {
  if (is_closed_ || is_lingering_) return;
  // A message for many subscribers is copied only as far as there is memory.
  TakesTooMuch() ? conversation_.Miss() : conversation_.Hear(heard);
  CountBytes();
  GoOnSoon();
}

void RedisSession::Drain() {
  if (is_lingering_) return;
  if (conversation_.IsIdle() && writing_.empty()) return Close();
  is_draining_ = true;
  conversation_.Leave();
  GoOn();
}

void RedisSession::Close() {
  if (std::exchange(is_closed_, true)) return;
  Code ignored;
  stream_.socket().close(ignored);
  SetBlocked(false);
  SetMonitoring(false);
  for (const api::SettlePops& pops : conversation_.TakeUndelivered()) TellOfPops(loop_, pops);
  CountRequests(0);
  share_ = {};
  requests_share_ = {};
  backlog_.Clear();
  loop_->client_list.Remove(id());
  loop_->subscriptions.Drop(*this);
  loop_->sessions.Remove(shared_from_this());
}

}  // namespace meridian::io::redis
