#include "io/redis/redis_server.h"

#include <sys/utsname.h>
#include <unistd.h>
#include <algorithm>
#include <filesystem>

#include "api/notices.h"
#include "base/codec.h"
#include "base/printable.h"
#include "io/loop/clocks.h"
#include "io/redis/subscriber_feed.h"

namespace meridian::io::redis {
namespace {

constexpr std::size_t kNameShown = 128;

// The clients of this loop are shown as they are, in the middle of a pipeline too.
std::vector<Client> AllClients(const RedisLoop& loop) {
  std::vector<Client> clients;
  for (const auto& session : loop.sessions.all()) clients.push_back(session->client());
  for (const ClientList& list : loop.shared->client_lists) {
    if (&list != &loop.client_list) list.AddTo(clients);
  }
  std::ranges::sort(clients, {}, &Client::id);
  return clients;
}

using WeakRedisLoops = std::vector<std::weak_ptr<RedisLoop>>;

void DisconnectEverywhere(const RedisLoop& own, const WeakRedisLoops& loops,
                          const std::set<std::uint64_t>& ids) {
  own.Disconnect(ids);
  for (const std::weak_ptr<RedisLoop>& weak : loops) {
    const std::shared_ptr<RedisLoop> loop = weak.lock();
    if (!loop || loop.get() == &own) continue;
    loop->client_list.Kill(ids);
    asio::post(loop->context, [loop] { loop->DisconnectKilled(); });
  }
}

void AddSteering(RedisShared& shared, Surroundings& around) {
  SentinelDesk& desk = shared.sentinel;
  around.is_sentinel = shared.options.is_sentinel;
  around.sentinel = [&desk] {
    desk.is_used = true;
    return desk.view.Get();
  };
  around.refer = [&desk](const meridian::redis::SentinelView& view, const std::string& name,
                         const meridian::redis::SentinelNode& node, const Client& client,
                         meridian::redis::SentinelRole role) {
    if (!view.masters.contains(name)) desk.NoteName(name);
    desk.WithReferrals(
        [&](auto& referrals) { referrals.Refer(Now().monotonic, node, HostOf(client), role); });
  };
  around.is_turned_away = [&desk](const meridian::redis::SentinelView& view, const Client& client) {
    return desk.WithReferrals(
        [&](auto& referrals) { return referrals.TurnsAway(view, HostOf(client)); });
  };
  around.may_want_replica = [&desk](const Client& client) {
    return desk.is_used && desk.WithReferrals([&](auto& referrals) {
      return referrals.ExplainsAsReplica(Now().monotonic, HostOf(client), client.since);
    });
  };
  DrainGate* const gate = shared.options.gate;
  if (gate == nullptr) return;
  around.why_read_only = [gate](const Client& client) -> std::string_view {
    if (!gate->is_drained()) return {};
    const std::string user = client.grant ? client.grant->holder : "";
    const DrainedWriter writer{"Redis", client.address, client.name.substr(0, kNameShown), user};
    return gate->Admit(Now().monotonic, writer) ? "" : DrainGate::kRefusal;
  };
}

std::vector<std::pair<std::string, std::string>> FactsOfProcess() {
  utsname system{};
  ::uname(&system);
  std::error_code unknown;
  return {
      {"os", std::string(system.sysname) + ' ' + system.release + ' ' + system.machine},
      {"multiplexing_api", "epoll"},
      {"process_id", std::to_string(::getpid())},
      {"executable", std::filesystem::read_symlink("/proc/self/exe", unknown).string()},
      {"total_system_memory", std::to_string(::sysconf(_SC_PHYS_PAGES) * ::sysconf(_SC_PAGESIZE))}};
}

// Subscriptions stay for long, so in the budget of replies they would slow every pipeline down.
Subscriptions::Memory MemoryOfSubscriptions(RedisShared& shared) {
  return {[&shared](std::size_t more) {
            return shared.backlogs.used() + more <= shared.options.all_backlogs_bytes_max;
          },
          [&shared, share = std::make_shared<SharedByteBudget::Share>()](std::size_t all) {
            *share = {};
            *share = shared.backlogs.Charge(all);
          }};
}

void CloseIfSubscribed(RedisSession& session) {
  const Client& client = session.client();
  if (client.channels + client.patterns + client.shard_channels > 0) session.Close();
}

Surroundings SurroundingsOf(RedisLoop& loop, RedisServer::Databases databases, Instant started) {
  RedisShared& shared = *loop.shared;
  Surroundings around;
  around.databases = std::move(databases);
  around.places = &shared.places;
  around.scripts = &shared.scripts;
  around.subscriptions = &loop.subscriptions;
  around.node = shared.options.node;
  around.process_facts = FactsOfProcess();
  around.started = started;
  around.activity = &loop.activity;
  around.clients_max = shared.options.connections_max;
  around.clients = [&loop] { return AllClients(loop); };
  around.client_count = [&shared] { return shared.connections.load(); };
  around.blocked_count = [&shared] { return shared.blocked.load(); };
  if (History* history = shared.options.history) {
    around.on_reply = std::bind_front(&History::AddRequest, history);
  }
  around.limits = shared.options.limits;
  around.on_over_limit = [&shared](const Client& client, std::string_view error) {
    static constexpr std::size_t kLoggedBytesMax = 400;
    ++shared.over_limit_total;
    if (shared.options.on_over_limit)
      shared.options.on_over_limit(client.address, Printable(error.substr(0, kLoggedBytesMax)));
  };
  around.on_fallback = [&shared](meridian::redis::Fallback why) {
    const bool is_large = why == meridian::redis::Fallback::kTooLarge;
    ++(is_large ? shared.large_fallbacks_total : shared.fallbacks_total);
  };
  around.on_cross_slot_write = [&shared](std::string_view command) {
    const std::scoped_lock lock(shared.cross_slot_mutex);
    ++shared.cross_slot_writes[std::string(command)];
  };
  AddSteering(shared, around);
  if (!shared.security) return around;
  around.check = shared.security->check;
  around.refused = shared.security->refused;
  return around;
}

void AnswerNotice(const ServeExchange& serve, std::uint64_t id, const Bytes& answer) {
  serve(api::ExchangeOf(api::AnswerNotice{id, answer}, answer.size()), [](const Bytes&) {});
}

// A question that every loop is asked. Only the home loop touches what they have found.
struct Poll {
  const ServeExchange serve;
  const std::uint64_t notice;
  const Question question;
  std::size_t awaited;
  Finding all;

  void Add(const Finding& finding) {
    meridian::redis::Merge(finding, all);
    if (--awaited == 0) AnswerNotice(serve, notice, Encode(all));
  }
};

}  // namespace

RedisServer::RedisServer(ConnectionLoops& loops, RedisOptions options, ServeExchange serve,
                         const Databases& databases, std::optional<ServerAccess> security)
    : home_(loops.home()),
      serve_(std::move(serve)),
      shared_(std::make_shared<RedisShared>(std::move(options), std::move(security), Now())),
      server_(loops, shared_, serve_) {
  const Instant started = Now().monotonic;
  const WeakRedisLoops all(server_.loops().begin(), server_.loops().end());
  for (const auto& loop : server_.loops()) {
    loop->around = SurroundingsOf(*loop, databases, started);
    loop->subscriptions.Use(MemoryOfSubscriptions(*shared_));
    if (!shared_->options.is_sentinel) FeedSubscribersOf(loop);
    loop->around.disconnect = std::bind_front(DisconnectEverywhere, std::cref(*loop), all);
  }
}

RedisServer::RedisServer(asio::io_context& context, RedisOptions options, ServeExchange serve,
                         const Databases& databases, std::optional<ServerAccess> security)
    : RedisServer(ConnectionLoops(context, 0), std::move(options), std::move(serve), databases,
                  std::move(security)) {}

RedisServer::~RedisServer() = default;

void RedisServer::UseEndedKeys(const std::function<meridian::redis::EndedKeys()>& count) {
  for (const auto& loop : server_.loops()) loop->around.ended_keys = count;
}

void RedisServer::UseShards(const std::function<std::shared_ptr<const api::ClusterMap>()>& map) {
  for (const auto& loop : server_.loops()) loop->around.shards = map;
}

void RedisServer::UseLoading(const std::function<std::string()>& why) {
  for (const auto& loop : server_.loops()) loop->around.why_loading = why;
}

void RedisServer::UseCluster(const std::function<bool()>& is_cluster) {
  for (const auto& loop : server_.loops()) loop->around.is_cluster = is_cluster;
}

void RedisServer::UseHomeAdvice(const std::function<std::string()>& advice) {
  for (const auto& loop : server_.loops()) loop->around.home_advice = advice;
}

Result<Done> RedisServer::Start() {
  if (Result<Done> listening = server_.Listen(); !listening) {
    return Fail(listening.error().code, "redis: " + listening.error().message);
  }
  for (const auto& loop : server_.loops()) loop->around.port = server_.port();
  return Done{};
}

void RedisServer::ForEachSession(const std::function<void(RedisSession&)>& act) {
  for (const auto& loop : server_.loops()) {
    asio::dispatch(loop->context, [loop, act] {
      const auto& all = loop->sessions.all();
      for (const auto& session : std::vector(all.begin(), all.end())) act(*session);
    });
  }
}

void RedisServer::MoveFollowers() {
  ForEachSession(&RedisSession::FollowSentinel);
}

void RedisServer::SendFollowersAway(Instant since) {
  ForEachSession([since](RedisSession& session) {
    session.FollowSentinel();
    if (session.is_follower() && session.since() >= since) session.SendAway();
  });
}

void RedisServer::SendAllAway() {
  ForEachSession(&RedisSession::SendAway);
}

void RedisServer::TellOfSwitch(const std::string& message) {
  static constexpr ByteView kChannel = meridian::redis::kSwitchMasterChannel;
  for (const auto& loop : server_.loops()) {
    asio::dispatch(loop->context, [loop, message] {
      loop->subscriptions.Tell(meridian::redis::Topic::kChannel, kChannel, message);
    });
  }
}

void RedisServer::OnNotice(const Notice& notice) {
  if (notice.body == api::kMissedNotice) return ForEachSession(&RedisSession::OnMissedMessages);
  if (notice.body == api::kLostNotice) return ForEachSession(CloseIfSubscribed);
  if (const auto place = shared_->places.AnswerTo(notice.body)) {
    return AnswerNotice(serve_, notice.id, *place);
  }
  Result<Question> question = Decode<Question>(notice.body);
  if (!question) return AnswerNotice(serve_, notice.id, Encode(Finding()));
  const auto poll = std::make_shared<Poll>(
      Poll{serve_, notice.id, std::move(*question), server_.loops().size(), {}});
  for (const auto& loop : server_.loops()) {
    asio::dispatch(loop->context, [loop, poll, &home = home_] {
      Finding found = Find(loop->subscriptions, poll->question);
      if (poll->notice == api::kUnansweredNotice) return;
      asio::dispatch(home, [poll, finding = std::move(found)] { poll->Add(finding); });
    });
  }
}

void RedisServer::Stop(std::function<void()> drained) {
  server_.Drain(std::move(drained));
}

std::string RedisServer::SlowCommands() const {
  return SlowCommandsJson(shared_->activity.loops.front());
}

void RedisServer::AddMetrics(api::MetricSet& set) const {
  using api::MetricKind;
  const auto open = static_cast<std::int64_t>(shared_->connections);
  const auto bytes = static_cast<std::int64_t>(shared_->bytes.used());
  const auto add = [&](MetricKind kind, const char* name, const char* help, std::int64_t value) {
    set.metrics.push_back({kind, name, help, {}, value});
  };
  add(MetricKind::kGauge, "meridian_redis_connections", "Open connections of Redis clients.", open);
  add(MetricKind::kGauge, "meridian_redis_blocked_clients",
      "Redis clients that wait in a blocking command.",
      static_cast<std::int64_t>(shared_->blocked));
  add(MetricKind::kGauge, "meridian_redis_bytes",
      "Bytes of commands and replies of Redis clients that wait.", bytes);
  add(MetricKind::kCounter, "meridian_redis_commands_total", "Redis commands read.",
      shared_->commands_total);
  add(MetricKind::kCounter, "meridian_redis_fallbacks_total",
      "Reads that left the order because their sequencer had no majority.",
      shared_->fallbacks_total);
  add(MetricKind::kCounter, "meridian_redis_large_fallbacks_total",
      "Commands that were too large for one atomic transaction, and ran in parts.",
      shared_->large_fallbacks_total);
  add(MetricKind::kCounter, "meridian_redis_over_limit_total",
      "Redis commands that were refused, and clients that were disconnected, for their size.",
      shared_->over_limit_total);
  add(MetricKind::kCounter, "meridian_redis_refused_total",
      "Connections of Redis clients refused or closed because a limit was reached.",
      shared_->refused_total);
  const std::scoped_lock lock(shared_->cross_slot_mutex);
  for (const auto& [command, count] : shared_->cross_slot_writes) {
    set.metrics.push_back({MetricKind::kCounter,
                           "meridian_redis_cross_slot_writes_total",
                           "Commands that will be refused once the upgrade is finalized.",
                           {{"command", command}},
                           count});
  }
}

}  // namespace meridian::io::redis
