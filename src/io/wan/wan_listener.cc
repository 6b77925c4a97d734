#include "io/wan/wan_listener.h"

#include <algorithm>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/write.hpp>
#include <optional>
#include <utility>
#include <vector>

#include "io/compression/zstd_stream.h"
#include "io/tcp/eviction.h"

namespace meridian::io {

namespace {

using boost::system::error_code;
using namespace std::chrono_literals;

constexpr std::size_t kStrangersMax = 64;
constexpr std::size_t kRefusalsRemembered = 64;
constexpr auto kHelloLimit = 5s;
constexpr auto kBetweenPulses = 1s;
constexpr std::size_t kReadBytes = std::size_t{64} << 10;

}  // namespace

// One accepted connection. Closed, it touches nothing of its listener any more.
class WanListener::Accepted : public std::enable_shared_from_this<Accepted> {
 public:
  Accepted(std::shared_ptr<WanListener> listener, tcp::socket socket, std::uint64_t number)
      : listener_(std::move(listener)),
        number_(number),
        stream_(std::move(socket), TlsOf(listener_->options_)),
        timer_(listener_->io_) {}

  void Start();
  void Close(const std::string& reason);
  // Whether this is a welcomed connection of `peer`.
  bool IsOf(ProcessId peer) const { return peer_ == peer; }
  bool IsWelcome() const { return peer_.has_value(); }
  std::uint64_t number() const { return number_; }  // in the order of their coming
  const std::string& host() const { return host_; }

 private:
  static TlsContext TlsOf(const Options& options) {
    return options.security ? options.security->tls() : TlsContext();
  }
  void ShakeHands();
  void Read();
  // Takes one hello or frame off `received_`; false when there is none, or the end has come.
  bool Take();
  ByteView Untaken() const { return {received_.data() + taken_, filled_ - taken_}; }
  bool TakeHello();
  bool TakeFrame();
  void Welcome(const WanHello& hello);
  void AwaitPulse();
  void Refuse(WanVerdict verdict, const std::string& reason);
  void CloseCorrupt(const std::string& reason);
  std::string Name() const;
  ReceiveFigures& figures() { return listener_->figures_[*peer_]; }

  std::shared_ptr<WanListener> listener_;
  const std::uint64_t number_;
  std::string host_;
  ByteStream stream_;
  asio::steady_timer timer_;  // until the hello, and then until the next pulse
  bool has_read_ = false;     // Bytes have come since the last pulse.
  bool closed_ = false;
  bool refused_ = false;
  std::optional<ProcessId> peer_;  // once welcomed
  Protocol speaks_ = 0;            // as its hello said
  Bytes answer_;                   // to the hello
  Bytes received_;                 // The socket reads into it, and it never shrinks.
  std::size_t taken_ = 0;
  std::size_t filled_ = 0;
  Decompressor decompressor_{kBatchBytesMax};
};

void WanListener::Accepted::Start() {
  error_code gone;
  host_ = UnmappedHost(stream_.socket().remote_endpoint(gone).address().to_string());
  Tune(stream_.socket());
  timer_.expires_after(kHelloLimit);
  timer_.async_wait([this, self = shared_from_this()](const error_code& error) {
    if (!error && !closed_ && !peer_) Close("no hello in time");
  });
  ShakeHands();
}

void WanListener::Accepted::ShakeHands() {
  stream_.Handshake(ByteStream::Side::kAccepted,
                    [this, self = shared_from_this()](const std::string& why) {
                      if (closed_) return;
                      if (why.empty()) return Read();
                      refused_ = true;
                      listener_->LogRefusal("wan connection from " + Name() + " refused: ", why);
                      Close(why);
                    });
}

void WanListener::Accepted::Close(const std::string& reason) {
  if (closed_) return;
  closed_ = true;
  const auto self = shared_from_this();
  if (peer_) {
    listener_->log_.Write(Severity::kInfo, "wan connection from " + Name() + " closed: " + reason);
  } else if (!refused_) {
    listener_->LogRefusal("wan connection from " + Name() + " closed: ", reason);
  }
  if (peer_) {
    figures().connected = false;
  } else {
    ++listener_->refused_;
  }
  timer_.cancel();
  error_code ignored;
  stream_.socket().close(ignored);
  listener_->connections_.erase(self);
  listener_.reset();
}

std::string WanListener::Accepted::Name() const {
  if (peer_) return ToString(*peer_);
  error_code error;
  const tcp::endpoint remote = stream_.socket().remote_endpoint(error);
  return error ? "a peer that is gone" : ToString({host_, remote.port()});
}

void WanListener::Accepted::Read() {
  if (received_.size() < filled_ + kReadBytes) received_.resize(filled_ + kReadBytes);
  const auto room = asio::buffer(received_.data() + filled_, kReadBytes);
  stream_.async_read_some(
      room, [this, self = shared_from_this()](const error_code& error, std::size_t bytes) {
        if (closed_ || refused_) return;
        if (error) return Close(error.message());
        filled_ += bytes;
        has_read_ = true;
        if (peer_) figures().bytes += bytes;
        while (Take()) {
        }
        if (closed_ || refused_) return;
        if (taken_ != 0) std::ranges::copy(Untaken(), received_.data());
        filled_ -= std::exchange(taken_, 0);
        Read();
      });
}

bool WanListener::Accepted::Take() {
  return peer_ ? TakeFrame() : TakeHello();
}

bool WanListener::Accepted::TakeHello() {
  const auto hello = ParseHello(Untaken());
  if (!hello) {
    if (hello.error().code == ErrorCode::kUnsupportedVersion) {
      Refuse(WanVerdict::kOtherVersion, hello.error().message);
    } else {
      Close(hello.error().message);
    }
    return false;
  }
  if (!*hello) return false;
  const auto& [said, size] = **hello;
  taken_ += size;
  const auto shown = stream_.peer();
  const WanVerdict verdict = listener_->Judge(said, shown);
  if (verdict == WanVerdict::kWelcome) {
    Welcome(said);
    return true;
  }
  if (verdict == WanVerdict::kOtherSystem) {
    Refuse(verdict, ToString(said.from) + " is of system \"" + said.system + "\", and this is \"" +
                        listener_->options_.system + '"');
    return false;
  }
  if (verdict == WanVerdict::kOtherVersion) {
    Refuse(verdict,
           ToString(said.from) + " speaks protocol " + std::to_string(said.speaks) +
               ", which is older than the system's format; its region must be upgraded to rejoin");
    return false;
  }
  if (verdict == WanVerdict::kOtherName) {
    Refuse(verdict, "it says that it is " + ToString(said.from) +
                        ", and its certificate is that of " +
                        (shown ? shown->name + " of system \"" + shown->system + '"' : "nobody"));
    return false;
  }
  Refuse(verdict, "its hello was from " + ToString(said.from) + " to " + ToString(said.to) +
                      ", and this is " + ToString(listener_->options_.self));
  return false;
}

void WanListener::Accepted::Welcome(const WanHello& hello) {
  timer_.cancel();
  std::vector<std::shared_ptr<Accepted>> replaced;
  for (const auto& other : listener_->connections_) {
    if (other->IsOf(hello.from)) replaced.push_back(other);
  }
  for (const auto& other : replaced) other->Close("it connected again");
  peer_ = hello.from;
  speaks_ = hello.speaks;
  figures().connected = true;
  figures().bytes += filled_;
  const Protocol protocol = std::min(hello.speaks, listener_->options_.speaks);
  listener_->log_.Write(Severity::kInfo, "wan connection from " + ToString(hello.from) +
                                             " welcomed, epoch " +
                                             std::to_string(hello.epoch.value) + ", protocol " +
                                             std::to_string(protocol));
  listener_->refusals_.clear();
  answer_ = {static_cast<char>(WanVerdict::kWelcome), static_cast<char>(protocol)};
  asio::async_write(stream_, asio::buffer(answer_),
                    [self = shared_from_this(), protocol](const error_code& error, std::size_t) {
                      if (!error && protocol >= kFirstWithPulses) self->AwaitPulse();
                    });
}

void WanListener::Accepted::AwaitPulse() {
  if (closed_) return;
  timer_.expires_after(kBetweenPulses);
  timer_.async_wait([this, self = shared_from_this()](const error_code& error) {
    if (error || closed_) return;
    if (!std::exchange(has_read_, false)) return AwaitPulse();
    asio::async_write(stream_, asio::buffer(&kWanPulse, 1),
                      [self](const error_code& failure, std::size_t) {
                        if (!failure) self->AwaitPulse();
                      });
  });
}

void WanListener::Accepted::Refuse(WanVerdict verdict, const std::string& reason) {
  refused_ = true;
  listener_->LogRefusal("wan connection from " + Name() + " refused: ", reason);
  answer_.assign(1, static_cast<char>(verdict));
  if (verdict == WanVerdict::kOtherSystem) answer_ += listener_->options_.system;
  asio::async_write(
      stream_, asio::buffer(answer_),
      [this, self = shared_from_this(), reason](const error_code&, std::size_t) { Close(reason); });
}

bool WanListener::Accepted::TakeFrame() {
  const auto frame = ParseFrame(Untaken());
  if (!frame) {
    CloseCorrupt(frame.error().message);
    return false;
  }
  if (!*frame) return false;
  if (!listener_->known_.contains(*peer_)) {
    Close("it is no longer in the topology");
    return false;
  }
  if (speaks_ < listener_->oldest_) {
    Close("its protocol is too old for the system's format");
    return false;
  }
  const auto& [compressed, size] = **frame;
  const Result<ByteView> plain = decompressor_.Decompress(compressed);
  if (!plain) {
    CloseCorrupt(plain.error().message);
    return false;
  }
  taken_ += size;
  const auto bodies = SplitBatch(*plain);
  if (!bodies) {
    CloseCorrupt(bodies.error().message);
    return false;
  }
  figures().messages += bodies->size();
  figures().plain_bytes += plain->size();
  for (const ByteView body : *bodies) {
    if (closed_) return false;  // the inbox stopped us
    listener_->inbox_(Message{*peer_, listener_->options_.self, Bytes(body), 1, speaks_});
  }
  return !closed_;
}

void WanListener::Accepted::CloseCorrupt(const std::string& reason) {
  ++figures().corrupt;
  listener_->log_.Write(Severity::kError, "wan connection from " + Name() + " brought " + reason);
  Close("it sent corrupt data");
}

WanListener::WanListener(asio::io_context& io, Options options, Inbox inbox, Log& log)
    : io_(io),
      options_(std::move(options)),
      inbox_(std::move(inbox)),
      log_(log),
      accept_loop_(std::make_shared<AcceptLoop>(
          io, options_.listen, [this](tcp::socket socket) { Take(std::move(socket)); },
          options_.exposure)) {}

Result<Done> WanListener::Start() {
  return accept_loop_->Start();
}

void WanListener::Stop() {
  accept_loop_->Stop();
  while (!connections_.empty()) {
    const std::shared_ptr<Accepted> connection = *connections_.begin();
    connection->Close("this process stops");
  }
}

void WanListener::Take(tcp::socket socket) {
  DropStranger();
  const auto connection =
      std::make_shared<Accepted>(shared_from_this(), std::move(socket), ++accepted_);
  connections_.insert(connection);
  connection->Start();
}

void WanListener::DropStranger() {
  std::vector<std::shared_ptr<Accepted>> waiting;
  std::vector<EvictionCandidate> candidates;
  for (const auto& connection : connections_) {
    if (connection->IsWelcome()) continue;
    waiting.push_back(connection);
    candidates.push_back({connection->host(), connection->number()});
  }
  if (waiting.size() < kStrangersMax) return;
  waiting[ChooseEviction(candidates)]->Close("too many unauthenticated connections");
}

void WanListener::LogRefusal(const std::string& who, const std::string& reason) {
  if (refusals_.size() == kRefusalsRemembered) refusals_.clear();
  if (refusals_.insert(reason).second) log_.Write(Severity::kWarning, who + reason);
}

WanVerdict WanListener::Judge(const WanHello& hello, const std::optional<PeerName>& shown) const {
  if (hello.system != options_.system) return WanVerdict::kOtherSystem;
  if (hello.to != options_.self) return WanVerdict::kNotMe;
  if (!known_.contains(hello.from)) return WanVerdict::kUnknown;
  const bool is_proven =
      !options_.security || shown == PeerName{hello.system, options_.security->name_of(hello.from)};
  if (!is_proven) return WanVerdict::kOtherName;
  return hello.speaks < oldest_ ? WanVerdict::kOtherVersion : WanVerdict::kWelcome;
}

}  // namespace meridian::io
