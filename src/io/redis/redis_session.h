// One connection of the server for clients of Redis: a socket around a Conversation.
//
//     shaking hands, if it is encrypted
//     reading and writing at the same time: what arrives is one turn, its replies are one write
//        `- QUIT, bad bytes, the process ends -> the last reply -> lingering -> closed
//
// Lingering: our end is shut, and what the client still sends is thrown away for a moment; closing
// at once would reset the connection and could take the reply with it. All on one connection loop.

#pragma once

#include <array>
#include <atomic>
#include <boost/asio/ip/tcp.hpp>
#include <deque>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>

#include "api/metrics.h"
#include "io/drain/drain_gate.h"
#include "io/history/history.h"
#include "io/loop/connection_loops.h"
#include "io/loop/transport.h"
#include "io/redis/command_backlog.h"
#include "io/redis/loop_activity.h"
#include "io/redis/sentinel_desk.h"
#include "io/redis/shared_tables.h"
#include "io/security/byte_stream.h"
#include "io/security/exposure.h"
#include "io/security/server_access.h"
#include "io/tcp/sessions.h"
#include "redis/conversation.h"
#include "redis/subscriptions.h"

namespace meridian::io::redis {

using meridian::redis::Client;
using meridian::redis::Conversation;
using meridian::redis::Database;
using meridian::redis::Finding;
using meridian::redis::Heard;
using meridian::redis::MemoryShare;
using meridian::redis::Question;
using meridian::redis::ReplyQueue;
using meridian::redis::ReplyRoom;
using meridian::redis::RespLimits;
using meridian::redis::Subscriber;
using meridian::redis::Subscriptions;
using meridian::redis::Surroundings;

struct RedisOptions {
  std::string host = "127.0.0.1";
  std::uint16_t port = 0;  // 0: any free one
  std::string node;        // its name
  // Any connection loop may call these two. The second one logs a refusal at a limit.
  std::function<CommandLimits()> limits = [] { return CommandLimits(); };
  std::function<void(const std::string& who, const std::string& why)> on_over_limit{};
  std::size_t connections_max = 10'000;
  std::size_t requests_max = 4096;  // at the machine, of all connections; the others wait
  // Of all words and replies together that wait for something.
  std::size_t bytes_max = std::size_t{256} << 20;
  std::size_t large_requests_bytes_max = std::size_t{32} << 20;  // at the machine; the others wait
  // These limit the commands that wait until their clients read replies (command_backlog.h).
  std::size_t backlog_bytes_max = std::size_t{128} << 20;
  std::size_t all_backlogs_bytes_max = std::size_t{256} << 20;
  // A client that reads nothing for this long while its backlog is full gets an error.
  Duration overflow_after = std::chrono::seconds(10);
  // One that reads nothing for this long is disconnected, unless it subscribes or monitors.
  Duration stall_max = std::chrono::minutes(5);
  std::chrono::seconds login_timeout{10};  // to shake hands and to log in, where there are keys
  std::chrono::seconds linger{2};
  Exposure exposure = {};
  History* history = nullptr;    // It outlives the server.
  DrainGate* gate = nullptr;     // So does this.
  bool is_tls_optional = false;  // A client without TLS must still log in.
  bool is_sentinel = false;
  // A node's Redis port and its sentinel port share this.
  std::shared_ptr<SentinelDesk> desk = std::make_shared<SentinelDesk>();
};

class RedisSession;

// Returns the address of the client without its port.
std::string HostOf(const Client& client);

// What the sessions of one server share.
struct RedisShared {
  static constexpr std::size_t kSmall = ReplyRoom::kAlwaysGranted;  // This much is not counted.

  RedisShared(RedisOptions given, std::optional<ServerAccess> access, Moment now)
      : options(std::move(given)),
        security(std::move(access)),
        bytes(options.bytes_max, kSmall),
        large_requests(options.large_requests_bytes_max),
        backlogs(options.all_backlogs_bytes_max),
        places(now.wall),
        activity(bytes, Conversation::kUnheardMax) {}

  const RedisOptions options;
  const std::optional<ServerAccess> security;  // nothing: in clear, for everybody
  SharedByteBudget bytes;
  SharedByteBudget large_requests;
  SharedByteBudget backlogs;
  SharedPlaces places;
  SharedScripts scripts;
  SentinelDesk& sentinel = *options.desk;
  NodeActivity activity;
  std::deque<ClientList> client_lists;  // There is one for each loop.

  std::atomic<std::size_t> connections = 0;
  std::atomic<std::size_t> requests = 0;  // So many of all connections are at the machine.
  std::atomic<std::size_t> blocked = 0;
  std::atomic<std::uint64_t> last_id = 0;

  std::atomic<std::int64_t> commands_total = 0;
  std::atomic<std::int64_t> fallbacks_total = 0;        // for want of a majority
  std::atomic<std::int64_t> large_fallbacks_total = 0;  // for the size of a key or a command
  std::atomic<std::int64_t> refused_total = 0;          // connections over the limits
  std::atomic<std::int64_t> over_limit_total = 0;       // commands
  std::mutex cross_slot_mutex;
  std::map<std::string, std::int64_t> cross_slot_writes;  // These are counted by command.
};

// What the sessions of one connection loop share.
struct RedisLoop {
  static constexpr std::chrono::milliseconds kBetweenSweeps{1'000};

  RedisLoop(boost::asio::io_context& loop, std::shared_ptr<RedisShared> server, ServeExchange given)
      : context(loop),
        shared(std::move(server)),
        serve(std::move(given)),
        client_list(shared->client_lists.emplace_back()),
        activity(shared->activity.loops.emplace_back(shared->activity)),
        sessions(loop, kBetweenSweeps, shared->connections) {}

  // Closes those of these clients that belong to this loop.
  void Disconnect(const std::set<std::uint64_t>& ids) const;
  // Closes the clients that CLIENT KILL has chosen on another loop.
  void DisconnectKilled() const;

  boost::asio::io_context& context;
  const std::shared_ptr<RedisShared> shared;
  const ServeExchange serve;
  ClientList& client_list;
  LoopActivity& activity;
  Subscriptions subscriptions;
  Surroundings around;
  Sessions<RedisSession> sessions;
};

class RedisSession final : public Subscriber, public std::enable_shared_from_this<RedisSession> {
 public:
  using Loop = RedisLoop;
  using Shared = RedisShared;

  RedisSession(boost::asio::ip::tcp::socket socket, std::shared_ptr<RedisLoop> loop);

  void Start();
  // Instead of Start: there are too many connections.
  void RefuseAsOneTooMany();
  Instant since() const { return client().since; }
  const Client& client() const { return conversation_.client(); }
  // Whether it has never shown a good access token where one is needed.
  bool IsStranger() const { return conversation_.IsStranger(); }
  // Closes what has waited too long.
  void Sweep();
  // Closes once all that has begun is answered.
  void Drain();
  void Close();
  // Messages of another region were lost, and a subscriber could not know that.
  void OnMissedMessages();
  // Sends the client away if it came by way of Sentinel, and that now names another node.
  void FollowSentinel();
  bool is_follower() const { return is_follower_; }
  // Drains, and closes a second later at the latest.
  void SendAway();

  std::uint64_t id() const override { return conversation_.client().id; }
  void Hear(const Heard& heard) override;

 private:
  static constexpr std::size_t kReadBytes = 16 * 1024;
  using Code = boost::system::error_code;

  void OnHandshake(const std::string& why);
  void Read();
  void StartReading();
  bool WantsInput() const;
  // Whether more bytes have arrived with the `size` that were read, and should leave with them.
  bool IsContinued(std::size_t size) const;
  // Whether replies wait, and the client has taken none of their bytes for this long.
  bool HasStalledFor(Duration time) const;
  // Tries to read again in a moment, for the client may have stalled by then.
  void WatchForStall();
  void TakeInput(ByteView bytes);
  void ParseBacklog();
  void OnRead(Code error, std::size_t size);
  void OnAnswer(std::uint64_t call, std::size_t place, ByteView answer);
  // Once for all answers of a turn.
  void GoOnSoon();
  void GoOn();
  void Ask();
  // Returns how many requests this connection may have at the machine.
  std::size_t ShareOfRequests();
  void CountRequests(std::size_t requests);
  void Submit(Conversation::Request request);
  void Submit(Conversation::Batch batch);
  void AskHome(Conversation::Request request);
  void Write();
  // Requires that no reply is being written.
  void ConfirmPops();
  void SayLast(std::string_view line);
  void Linger();
  // Lets the other loops see what CLIENT LIST shows of this connection.
  void ShowClient();
  void CountBytes();
  void SetBlocked(bool is_blocked);
  void SetMonitoring(bool is_monitoring);
  void TakeMonitorLines();
  // Tells the conversation what the other connections leave it.
  void ShareMemory();
  // Goes on in a moment, for others may have given memory back by then.
  void AskAgainSoon();
  // Whether it has to be closed, because it keeps too much and cannot be made to wait.
  bool TakesTooMuch() const;
  void CloseForLimit();

  ByteStream stream_;
  const std::shared_ptr<RedisLoop> loop_;
  RedisShared* const shared_;
  Conversation conversation_;
  std::array<char, kReadBytes> buffer_;
  CommandBacklog backlog_;
  Bytes writing_;
  Instant written_at_;  // The last write began or made progress then.
  SharedByteBudget::Share share_;
  SharedByteBudget::Share requests_share_;
  std::uint64_t commands_ = 0;  // that were counted
  std::size_t requests_ = 0;    // So many are counted as being at the machine.
  std::uint64_t sweeps_ = 0;
  Instant deadline_ = kNever;
  Instant gone_by_ = kNever;  // This is set once it has been sent away.
  bool is_follower_ = false;  // It came by way of Sentinel.
  bool has_used_home_ = false;
  bool is_reading_ = false;
  bool has_all_ = false;         // the client sends no more, and may still want to read
  bool has_overflowed_ = false;  // All further input is thrown away.
  bool is_watching_ = false;
  bool is_blocked_ = false;
  bool is_monitoring_ = false;
  bool is_draining_ = false;
  bool asks_again_ = false;
  bool is_asking_ = false;
  bool goes_on_ = false;  // soon
  bool is_lingering_ = false;
  bool is_closed_ = false;
};

}  // namespace meridian::io::redis
