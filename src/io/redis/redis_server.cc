#include "io/redis/redis_server.h"

#include <algorithm>

#include "base/codec.h"
#include "io/loop/clocks.h"

namespace meridian::io::redis {
namespace {

// Connections over the limit that may be open for as long as it takes to tell them so.
constexpr std::size_t kOverfullMax = 64;

}  // namespace

RedisServer::RedisServer(asio::io_context& context, RedisOptions options, Serve serve,
                         Databases databases, std::optional<ServerAccess> security)
    : context_(context),
      shared_(std::make_shared<RedisShared>(context, std::move(options), Now())) {
  shared_->serve = std::move(serve);
  shared_->security = std::move(security);
  Surroundings& around = shared_->around;
  around.databases = std::move(databases);
  around.places = &shared_->places;
  around.scripts = &shared_->scripts;
  around.subscriptions = &shared_->subscriptions;
  around.node = shared_->options.node;
  around.started = Now().monotonic;
  around.clients = [shared = shared_.get()] {
    std::vector<Client> clients;
    for (const auto& session : shared->sessions.all()) clients.push_back(session->client());
    return clients;
  };
  around.on_fallback = [shared = shared_.get()](meridian::redis::Fallback why) {
    const bool is_large = why == meridian::redis::Fallback::kTooLarge;
    ++(is_large ? shared->large_fallbacks_total : shared->fallbacks_total);
  };
  if (!shared_->security) return;
  around.check = shared_->security->check;
  around.refused = shared_->security->refused;
}

RedisServer::~RedisServer() {
  if (listener_) listener_->Stop();
  shared_->sessions.CloseAll();
}

Result<Done> RedisServer::Start() {
  const RedisOptions& options = shared_->options;
  listener_ = std::make_shared<AcceptLoop>(
      context_, Endpoint{options.host, options.port},
      [this](tcp::socket socket) { Admit(std::move(socket)); }, options.exposure);
  if (Result<Done> listening = listener_->Start(); !listening) {
    return Fail(listening.error().code, "redis: " + listening.error().message);
  }
  shared_->around.port = listener_->port();
  return Done{};
}

void RedisServer::Admit(tcp::socket socket) {
  Tune(socket);
  const std::size_t limit = shared_->options.connections_max;
  if (shared_->sessions.size() >= limit) DropStranger();
  const std::size_t open = shared_->sessions.size();
  if (open >= limit) ++shared_->refused_total;
  if (open >= limit + kOverfullMax) return;
  const auto session = std::make_shared<RedisSession>(std::move(socket), shared_);
  shared_->sessions.Add(session);
  open >= limit ? session->Refuse() : session->Start();
}

// Silent connections of strangers must not keep those out who have a token.
void RedisServer::DropStranger() {
  const auto stranger = std::ranges::find_if(
      shared_->sessions.all(), [](const auto& session) { return session->IsStranger(); });
  if (stranger == shared_->sessions.all().end()) return;
  ++shared_->refused_total;
  const std::shared_ptr<RedisSession> dropped = *stranger;
  dropped->Close();
}

void RedisServer::OnNotice(const Notice& notice) {
  const Result<Question> question = Decode<Question>(notice.body);
  const Finding finding = question ? Find(shared_->subscriptions, *question) : Finding();
  const Bytes answer = shared_->places.AnswerTo(notice.body).value_or(Encode(finding));
  shared_->serve(api::EncodeCommand(api::AnswerNotice{notice.id, answer}), [](const Bytes&) {});
}

void RedisServer::Stop(std::function<void()> drained) {
  listener_->Stop();
  shared_->sessions.Drain(std::move(drained));
}

void RedisServer::AddMetrics(api::MetricSet& set) const {
  using api::MetricKind;
  const auto open = static_cast<std::int64_t>(shared_->sessions.size());
  const auto bytes = static_cast<std::int64_t>(shared_->bytes.used());
  const auto add = [&](MetricKind kind, const char* name, const char* help, std::int64_t value) {
    set.metrics.push_back({kind, name, help, {}, value});
  };
  add(MetricKind::kGauge, "meridian_redis_connections", "Open connections of clients of Redis.",
      open);
  add(MetricKind::kGauge, "meridian_redis_bytes",
      "Bytes of commands and replies of clients of Redis that wait.", bytes);
  add(MetricKind::kCounter, "meridian_redis_commands_total", "Commands of Redis read.",
      shared_->commands_total);
  add(MetricKind::kCounter, "meridian_redis_fallbacks_total",
      "Reads and plain SETs that left the order because their sequencer had no majority.",
      shared_->fallbacks_total);
  add(MetricKind::kCounter, "meridian_redis_large_fallbacks_total",
      "Commands that were too large for one atomic step, and ran in parts.",
      shared_->large_fallbacks_total);
  add(MetricKind::kCounter, "meridian_redis_refused_total",
      "Connections of clients of Redis refused or closed because a limit was reached.",
      shared_->refused_total);
}

}  // namespace meridian::io::redis
