#include "io/wan/wan_dialer.h"

#include <algorithm>
#include <array>
#include <bit>
#include <boost/asio/read.hpp>
#include <boost/asio/write.hpp>
#include <utility>

#include "base/name.h"
#include "io/loop/clocks.h"

namespace meridian::io {

namespace {

constexpr const char* kMustBeUpgraded =
    "the upgrade is finalized, and it must be upgraded to rejoin";

using boost::system::error_code;
using std::chrono::steady_clock;
using namespace std::chrono_literals;

constexpr auto kDialLimit = 5s;  // from the name's resolution to the welcome
constexpr auto kWaitMin = 50ms;
constexpr auto kWaitMax = 2000ms;
constexpr auto kStable = 2s;  // a connection that lasted so long was no failed attempt
constexpr std::size_t kSystemBytesMax = 32;
constexpr std::size_t kQueueOverhead = 48;  // of a short message, so that a bound in bytes is one
// How much is queued here and handed to the system, so that the wire is never idle and nothing
// waits long.
constexpr auto kMeasuredRoom = 100ms;
constexpr std::size_t kRoomBytesMin = std::size_t{32} << 10;
constexpr std::size_t kRoomBytes = std::size_t{512} << 10;
constexpr std::size_t kUnsentBytesMax = std::size_t{128} << 10;
constexpr auto kCappedRoom = 50ms;
constexpr auto kCappedFrame = 20ms;
constexpr std::size_t kCappedFrameMin = std::size_t{8} << 10;  // smaller ones compress badly

}  // namespace

WanDialer::WanDialer(asio::io_context& io, Options options, Random random, Log& log)
    : io_(io),
      options_(std::move(options)),
      random_(random),
      log_(log),
      timer_(io),
      wait_(kWaitMin),
      level_(options_.compression) {}

void WanDialer::Start() {
  Dial();
}

void WanDialer::Stop() {
  stopped_ = true;
  error_code ignored;
  if (connection_) connection_->connector.Cancel();
  if (connection_) connection_->watch.cancel();
  if (connection_) connection_->stream.socket().close(ignored);
  connection_.reset();
  timer_.cancel();
  figures_.connected = false;
}

void WanDialer::Send(Bytes body) {
  const std::size_t bytes = body.size() + kQueueOverhead;
  if (!figures_.connected || body.empty() || body.size() > kWanMessageBytesMax ||
      bytes > options_.queue_bytes_max - figures_.queued_bytes) {
    ++figures_.drops;
    return;
  }
  figures_.queued_bytes += bytes;
  queue_.push_back(std::move(body));
}

void WanDialer::Flush() {
  WriteFrame();
}

void WanDialer::Dial() {
  const auto connection = std::make_shared<Connection>(
      io_, level_.level(), options_.security ? options_.security->tls() : TlsContext());
  connection_ = connection;
  timer_.expires_after(kDialLimit);
  timer_.async_wait([this, self = shared_from_this(), connection](const error_code& error) {
    if (!error && IsCurrent(connection) && !figures_.connected) Lose("no answer");
  });
  connection->connector.Start(
      io_.get_executor(), options_.address,
      [this, self = shared_from_this(), connection](const error_code& error, tcp::socket socket) {
        if (!IsCurrent(connection)) return;
        if (error) return Lose(error.message());
        connection->stream.socket() = std::move(socket);
        ShakeHands(connection);
      });
}

void WanDialer::ShakeHands(const ConnectionPtr& connection) {
  Tune(connection->stream.socket());
  connection->stream.Handshake(ByteStream::Side::kDialled, [this, self = shared_from_this(),
                                                            connection](const std::string& why) {
    if (!IsCurrent(connection)) return;
    const std::string objection = why.empty() ? ObjectionToPeer(*connection) : why;
    if (!objection.empty()) return Lose(objection);
    SayHello(connection);
  });
}

std::string WanDialer::ObjectionToPeer(Connection& connection) const {
  if (!options_.security) return {};
  const auto shown = connection.stream.peer();
  const PeerName expected{options_.hello.system, options_.security->name_of(options_.hello.to)};
  if (shown == expected) return {};
  return "it shows the certificate of " +
         (shown ? shown->name + " of system \"" + shown->system + '"' : "nobody") +
         ", not that of " + expected.name;
}

void WanDialer::SayHello(const ConnectionPtr& connection) {
  connection->hello = EncodeHello(options_.hello);
  asio::async_write(
      connection->stream, asio::buffer(connection->hello),
      [this, self = shared_from_this(), connection](const error_code& error, std::size_t bytes) {
        figures_.bytes += bytes;
        if (!IsCurrent(connection)) return;
        if (error) return Lose(error.message());
        AwaitVerdict(connection);
      });
}

void WanDialer::AwaitVerdict(const ConnectionPtr& connection) {
  asio::async_read(
      connection->stream, asio::buffer(&connection->answer, 1),
      [this, self = shared_from_this(), connection](const error_code& error, std::size_t) {
        if (!IsCurrent(connection)) return;
        if (error) return Lose("handshake failed: " + error.message());
        if (connection->answer == static_cast<std::uint8_t>(WanVerdict::kOtherSystem)) {
          return AskWhichSystem(connection);
        }
        if (connection->answer != static_cast<std::uint8_t>(WanVerdict::kWelcome)) {
          return Lose(Describe(connection->answer));
        }
        AskWhichProtocol(connection);
      });
}

void WanDialer::AskWhichProtocol(const ConnectionPtr& connection) {
  asio::async_read(
      connection->stream, asio::buffer(&connection->answer, 1),
      [this, self = shared_from_this(), connection](const error_code& error, std::size_t) {
        if (!IsCurrent(connection)) return;
        if (error) return Lose("handshake failed: " + error.message());
        figures_.protocol = connection->answer;
        if (figures_.protocol < kOldestProtocol || figures_.protocol > options_.hello.speaks) {
          return Lose("it wants to speak protocol " + std::to_string(figures_.protocol));
        }
        if (figures_.protocol < oldest_) return Lose(kMustBeUpgraded);
        BeginSending(connection);
      });
}

void WanDialer::Require(Protocol oldest) {
  oldest_ = oldest;
  if (figures_.connected && figures_.protocol < oldest) Lose(kMustBeUpgraded);
}

// It follows the verdict, up to the end of the connection.
void WanDialer::AskWhichSystem(const ConnectionPtr& connection) {
  connection->other_system.resize(kSystemBytesMax);
  asio::async_read(
      connection->stream, asio::buffer(connection->other_system),
      [this, self = shared_from_this(), connection](const error_code&, std::size_t size) {
        if (!IsCurrent(connection)) return;
        const std::string theirs = connection->other_system.substr(0, size);
        Lose("it is of system \"" + (IsName(theirs) ? theirs : "?") + "\", and this is \"" +
             options_.hello.system + "\": the address is wrong");
      });
}

void WanDialer::BeginSending(const ConnectionPtr& connection) {
  timer_.cancel();
  connection->since = steady_clock::now();
  figures_.connected = true;
  ++figures_.connects;
  last_loss_.clear();
  log_.Write(Severity::kInfo, "wan link to " + ToString(options_.hello.to) + " at " +
                                  ToString(options_.address) + " is up, protocol " +
                                  std::to_string(figures_.protocol));
  ReadPulses(connection);
  if (figures_.protocol >= kFirstWithPulses) WatchPulses(connection);
}

// This also notices the connection's end while nothing is written.
void WanDialer::ReadPulses(const ConnectionPtr& connection) {
  asio::async_read(
      connection->stream, asio::buffer(&connection->answer, 1),
      [this, self = shared_from_this(), connection](const error_code& error, std::size_t) {
        if (!IsCurrent(connection)) return;
        if (error) return Lose(error.message());
        if (connection->answer != kWanPulse) return Lose("it sent unexpected data");
        connection->awaits_pulse = connection->writing;
        connection->unanswered_for = {};
        ReadPulses(connection);
      });
}

void WanDialer::WatchPulses(const ConnectionPtr& connection) {
  connection->watch.expires_after(1s);
  connection->watch.async_wait([this, self = shared_from_this(), connection](const error_code&) {
    if (!IsCurrent(connection)) return;
    if (connection->awaits_pulse) connection->unanswered_for += 1s;
    if (connection->unanswered_for < options_.mute_after) return WatchPulses(connection);
    Lose("it is open, but has confirmed nothing for " +
         std::to_string(options_.mute_after.count()) + " s");
  });
}

std::size_t WanDialer::RoomByRate() const {
  return std::clamp(connection_->rate.BytesIn(steady_clock::now(), kMeasuredRoom), kRoomBytesMin,
                    kRoomBytes);
}

// Plain bytes, of which so many leave the wire busy for a moment.
std::size_t WanDialer::FrameGoal() const {
  const std::size_t goal = std::min(RoomByRate(), kBatchBytesTarget);
  if (!options_.cap->is_set()) return goal;
  return std::clamp(options_.cap->BytesIn(kCappedFrame), kCappedFrameMin, goal);
}

void WanDialer::FitUnsentToRate(Connection& connection) const {
  const std::size_t most = std::min(std::bit_floor(RoomByRate()), kUnsentBytesMax);
  if (std::exchange(connection.unsent_max, most) != most)
    LimitUnsent(connection.stream.socket(), static_cast<int>(most));
}

std::optional<std::size_t> WanDialer::Room() const {
  if (!figures_.connected) return std::nullopt;
  std::size_t room = RoomByRate();
  if (options_.cap->is_set()) {
    // What compresses well leaves sooner.
    const std::uint64_t ratio = figures_.plain_bytes / std::max<std::uint64_t>(1, figures_.bytes);
    const std::size_t capped =
        options_.cap->BytesIn(kCappedRoom) * std::clamp<std::uint64_t>(ratio, 1, 8);
    room = std::clamp(capped, kCappedFrameMin, room);
  }
  return room - std::min(room, figures_.queued_bytes);
}

void WanDialer::WriteFrame() {
  const ConnectionPtr connection = connection_;
  if (!figures_.connected || connection->writing || queue_.empty()) return;
  const auto now = steady_clock::now();
  level_.Judge(now, ThreadTime());
  level_.OnBegin(now);
  figures_.compression = level_.level();
  connection->compressor.SetLevel(level_.Setting());
  std::size_t plain_bytes = 0;
  do {
    const Bytes& body = queue_.front();
    const Bytes length = EncodeFrameLength(body.size());
    connection->compressor.Add(length);
    connection->compressor.Add(body);
    plain_bytes += length.size() + body.size();
    figures_.queued_bytes -= body.size() + kQueueOverhead;
    ++figures_.messages;
    queue_.pop_front();
  } while (!queue_.empty() && plain_bytes + queue_.front().size() <= FrameGoal());
  connection->compressed = connection->compressor.EndBatch();
  connection->length = EncodeFrameLength(connection->compressed.size());
  figures_.plain_bytes += plain_bytes;
  if (level_.Setting() == kCheapestCompression) figures_.incompressible_bytes += plain_bytes;
  level_.OnCompressed(now, plain_bytes, connection->compressed.size());
  connection->plain_bytes = plain_bytes;
  connection->writing = connection->awaits_pulse = true;
  FitUnsentToRate(*connection);
  WriteOn(connection);
}

// What the cap allows of the frame now, and the rest when it does.
void WanDialer::WriteOn(const ConnectionPtr& connection) {
  const std::size_t left = connection->length.size() + connection->compressed.size();
  const std::size_t size = options_.cap->Take(steady_clock::now(), left);
  if (size == 0) {
    timer_.expires_at(options_.cap->ReadyAt());
    timer_.async_wait([this, self = shared_from_this(), connection](const error_code& error) {
      if (!error && IsCurrent(connection)) WriteOn(connection);
    });
    return;
  }
  const std::size_t of_length = std::min(size, connection->length.size());
  const std::array pieces{asio::const_buffer(connection->length.data(), of_length),
                          asio::const_buffer(connection->compressed.data(), size - of_length)};
  asio::async_write(connection->stream, pieces,
                    [this, self = shared_from_this(), connection, of_length](
                        const error_code& error, std::size_t bytes) {
                      figures_.bytes += bytes;
                      if (!IsCurrent(connection)) return;
                      if (error) return Lose(error.message());
                      connection->length.erase(0, of_length);
                      connection->compressed.remove_prefix(bytes - of_length);
                      if (!connection->compressed.empty()) return WriteOn(connection);
                      connection->writing = false;
                      level_.OnEnd(steady_clock::now());
                      connection->rate.OnSent(steady_clock::now(), connection->plain_bytes);
                      WriteFrame();
                    });
}

void WanDialer::Lose(const std::string& reason) {
  if (reason != last_loss_) {
    last_loss_ = reason;
    log_.Write(Severity::kWarning, "wan link to " + ToString(options_.hello.to) + " at " +
                                       ToString(options_.address) + " is down: " + reason);
  }
  if (figures_.connected && steady_clock::now() - connection_->since >= kStable) wait_ = kWaitMin;
  connection_->connector.Cancel();
  connection_->watch.cancel();
  Abort(connection_->stream.socket());
  connection_.reset();
  figures_.connected = false;
  figures_.drops += queue_.size();
  figures_.queued_bytes = 0;
  queue_.clear();
  Retry();
}

void WanDialer::Retry() {
  const auto most = static_cast<std::uint64_t>(wait_.count());
  timer_.expires_after(std::chrono::milliseconds(random_.Between(most / 2, most)));
  wait_ = std::min<std::chrono::milliseconds>(wait_ * 2, kWaitMax);
  timer_.async_wait([this, self = shared_from_this()](const error_code& error) {
    if (!error && !stopped_) Dial();
  });
}

}  // namespace meridian::io
