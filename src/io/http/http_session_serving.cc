// How a session has a routed request answered: by itself, by the machine, or by other processes.

#include <boost/asio/dispatch.hpp>
#include <boost/asio/post.hpp>

#include "api/admin_event.h"
#include "api/cut_off.h"
#include "api/exchange.h"
#include "api/request_rules.h"
#include "io/history/history.h"
#include "io/http/admin_log_routes.h"
#include "io/http/console_file.h"
#include "io/http/home_key_route.h"
#include "io/http/http_session.h"
#include "io/http/metrics_page.h"
#include "io/http/openapi_description.h"
#include "io/http/type_answers.h"
#include "io/loop/clocks.h"

namespace meridian::io {
namespace {

namespace asio = boost::asio;
namespace http = boost::beast::http;

HttpResponse NoNeighboursResponse() {
  return ErrorResponse(http::status::not_found, "not_found", "this process knows of no others");
}

HttpResponse HistoryResponse(const History* history, std::uint32_t last) {
  if (history != nullptr) return PageResponse("application/json", history->Json(Now().wall, last));
  return ErrorResponse(http::status::not_found, "not_found", "this process keeps no history");
}

HttpResponse SlowCommandsResponse(const HttpExtras& extras) {
  if (extras.slow_commands) return PageResponse("application/json", extras.slow_commands());
  return ErrorResponse(http::status::not_found, "not_found", "this process has no Redis port");
}

api::MetricSet ServerMetrics(const HttpShared& shared) {
  using api::MetricKind;
  const auto bodies = static_cast<std::int64_t>(shared.bodies.used());
  const auto open = static_cast<std::int64_t>(shared.connections);
  const auto running = static_cast<std::int64_t>(shared.requests);
  return {{
      {MetricKind::kGauge, "meridian_http_connections", "Open HTTP connections.", {}, open},
      {MetricKind::kGauge, "meridian_http_requests", "HTTP requests under way.", {}, running},
      {MetricKind::kGauge,
       "meridian_http_body_bytes",
       "Bytes of bodies being read or written.",
       {},
       bodies},
      {MetricKind::kCounter,
       "meridian_http_requests_total",
       "HTTP requests read.",
       {},
       shared.requests_total},
      {MetricKind::kCounter,
       "meridian_http_refused_total",
       "HTTP connections and requests refused because a limit was reached.",
       {},
       shared.refused_total},
      {MetricKind::kCounter,
       "meridian_http_forbidden_total",
       "HTTP requests refused because their access token is invalid or lacks the rights.",
       {},
       shared.forbidden_total},
      {MetricKind::kCounter,
       "meridian_http_unanswered_total",
       "HTTP requests given up because the state machine did not answer.",
       {},
       shared.unanswered_total},
  }};
}

// The watch may be a beat behind, and a region that hears others again is ready at once.
api::ClientAnswer UnlessCutOff(api::ClientAnswer answer, const HttpExtras& extras) {
  if (answer.status != api::Status::kOk || answer.values.empty() || !extras.why_cut_off ||
      api::StandingIn(answer.values[0]) != api::RegionStanding::kIsolated) {
    return answer;
  }
  std::string why = extras.why_cut_off();
  return why.empty() ? answer : api::Refused(api::Status::kUnavailable, std::move(why));
}

}  // namespace

void HttpSession::Ask(Route route, std::size_t bytes) {
  shape_ = route.shape;
  if (RefuseUngranted(route)) return;
  if (errand_) return AskNeighbours(*std::exchange(errand_, std::nullopt));
  if (shape_.page == Page::kHealth) {
    return Respond(PageResponse("application/json", "{\"status\":\"ok\"}\n"));
  }
  if (shape_.page == Page::kOpenApi) {
    return Respond(PageResponse("application/yaml", kOpenApiDescription));
  }
  if (shape_.page == Page::kConsole) return Respond(ConsoleResponse(*shape_.file));
  if (shape_.page == Page::kSystem) return AskSystem();
  if (shape_.page == Page::kSlow) return Respond(SlowCommandsResponse(shared_->extras));
  if (SteersClients(shape_.page)) return AskSteering();
  if (RefuseDrained(route.command)) return;
  const HttpOptions& options = shared_->options;
  if (shape_.page == Page::kHistory) {
    return Respond(HistoryResponse(options.history, shape_.intervals));
  }
  const auto* on_key = std::get_if<api::KeyCommand>(&route.command);
  const std::uint32_t timeout_ms = on_key ? api::OnKeyOf(*on_key).options.timeout_ms : 0;
  const auto timeout =
      timeout_ms == 0 ? options.timeout_max : std::chrono::milliseconds(timeout_ms);
  if (api::ActionOf(route.command)) {
    route.command = api::WithCaller(api::CallerOf(grant_, Remote()), route.command);
  }
  timer_ = RequestTimer(options.history, route.command);
  if (!BeginServing(timeout + options.answer_grace)) return;
  const std::shared_ptr<api::Exchange> exchange = api::ExchangeOf(std::move(route.command), bytes);
  loop_->serve(exchange,
               [weak = weak_from_this(), number = ++number_, exchange](const Bytes& body) {
                 if (const auto self = weak.lock())
                   self->OnAnswer(number, api::TakeAnswer(*exchange, body));
               });
}

bool HttpSession::BeginServing(std::chrono::milliseconds limit) {
  if (shared_->requests++ >= shared_->options.requests_max) {
    --shared_->requests;
    ++shared_->refused_total;
    Respond(BusyResponse("too many requests at once: try again later"));
    return false;
  }
  Enter(State::kServing, limit);
  return true;
}

void HttpSession::AskNeighbours(Errand errand) {
  if (!shared_->extras.neighbours) return Respond(NoNeighboursResponse());
  body_share_ = shared_->bodies.Take(kErrandBytesMax);
  if (!body_share_) {
    ++shared_->refused_total;
    return Respond(BusyResponse("too much is being read through this process: try again later"));
  }
  if (!BeginServing(shared_->options.timeout_max)) return;
  RunErrand(stream_.get_executor(), *shared_->extras.neighbours, std::move(errand),
            [weak = weak_from_this(), number = ++number_](HttpResponse response) {
              if (const auto self = weak.lock()) self->RespondTo(number, std::move(response));
            });
}

void HttpSession::AskSystem() {
  if (!shared_->extras.neighbours) return Respond(NoNeighboursResponse());
  if (!BeginServing(shared_->options.timeout_max)) return;
  const std::shared_ptr<HttpLoop> surveyor = shared_->surveyor.lock();
  if (!surveyor) return Close();
  auto told = [weak = weak_from_this(), &loop = loop_->context,
               number = ++number_](const std::string& page) {
    asio::dispatch(loop, [weak, number, page] {
      const auto self = weak.lock();
      if (self) self->RespondTo(number, PageResponse("application/json", page));
    });
  };
  asio::dispatch(surveyor->context, [surveyor, authorization = authorization_, told] {
    if (!surveyor->survey) {
      surveyor->survey = std::make_shared<SystemSurvey>(surveyor->context.get_executor(),
                                                        *surveyor->shared->extras.neighbours);
    }
    surveyor->survey->Ask(authorization, told);
  });
}

void HttpSession::AskSteering() {
  if (!shared_->extras.steering) {
    return Respond(ErrorResponse(http::status::bad_request, "bad_request",
                                 "this process has no clients; ask a node of the region"));
  }
  if (!BeginServing(shared_->options.timeout_max)) return;
  asio::post(shared_->home, [weak = weak_from_this(), shared = loop_->shared, number = ++number_,
                             &loop = loop_->context, page = shape_.page, query = shape_.query,
                             caller = (grant_ ? grant_->holder + " at " : "") + Remote()] {
    asio::post(loop, [weak, number, response = shared->extras.steering(page, query, caller)] {
      if (const auto self = weak.lock()) self->RespondTo(number, response);
    });
  });
}

// The connection ends too, so that a load balancer chooses anew.
bool HttpSession::RefuseDrained(const api::Command& command) {
  DrainGate* const gate = shared_->options.gate;
  if (gate == nullptr || !gate->is_drained() || !IsClientWrite(command)) return false;
  if (gate->Admit(Now().monotonic, {"HTTP", Remote(), "", grant_ ? grant_->holder : ""})) {
    return false;
  }
  keep_alive_ = false;
  Respond(RefusalResponse({.status = api::Status::kUnavailable, .message = DrainGate::kRefusal}));
  return true;
}

void HttpSession::RespondTo(std::uint64_t number, HttpResponse response) {
  if (state_ != State::kServing || number != number_) return;
  Respond(std::move(response));
}

void HttpSession::OnAnswer(std::uint64_t number, Result<api::ClientAnswer> answer) {
  if (state_ != State::kServing || number != number_) return;
  if (grant_ && shape_.shown == Shown::kChanges && RefuseBadToken()) return;
  if (!answer) {
    return Respond(ErrorResponse(http::status::internal_server_error, "internal",
                                 "the node's answer is damaged: " + answer.error().message));
  }
  if (shape_.page == Page::kStatus || shape_.page == Page::kMetrics) {
    return FetchProcessFacts(number, std::move(*answer));
  }
  if (shape_.fails_if_cut_off) *answer = UnlessCutOff(std::move(*answer), shared_->extras);
  RespondWith(std::move(*answer), {});
}

void HttpSession::FetchProcessFacts(std::uint64_t number, api::ClientAnswer answer) {
  auto respond = [weak = weak_from_this(), number,
                  answer = std::move(answer)](const ProcessFacts& facts) {
    const auto self = weak.lock();
    if (!self || self->state_ != State::kServing || self->number_ != number) return;
    self->RespondWith(answer, facts);
  };
  asio::post(shared_->home, [shared = loop_->shared, &loop = loop_->context, page = shape_.page,
                             respond = std::move(respond)] {
    const HttpExtras& extras = shared->extras;
    ProcessFacts facts;
    if (page == Page::kStatus && extras.status) facts.status = extras.status();
    if (page == Page::kMetrics && extras.metrics) facts.metrics = extras.metrics();
    asio::post(loop, [respond, facts = std::move(facts)] { respond(facts); });
  });
}

void HttpSession::RespondWith(api::ClientAnswer answer, const ProcessFacts& facts) {
  const std::string session = std::exchange(answer.session, {});
  HttpResponse response = ResponseOf(std::move(answer), facts);
  if (!session.empty()) response.set({kSessionHeader.data(), kSessionHeader.size()}, session);
  body_share_ = shared_->bodies.Take(response.body().size());
  if (!body_share_ && !shape_.write) {
    ++shared_->refused_total;
    response = BusyResponse("too much is being read from this process at once: try again later");
  }
  Respond(std::move(response));
}

HttpResponse HttpSession::ResponseOf(api::ClientAnswer answer, const ProcessFacts& facts) const {
  switch (shape_.page) {
    case Page::kReady:
    case Page::kNodeReady: return ReadyResponse(answer);
    case Page::kMetrics: return MetricsResponse(answer, facts);
    case Page::kStatus: return StatusResponse(answer, facts.status);
    case Page::kHomeKey: return HomeKeyResponse(answer);
    case Page::kEvents: return EventsResponse(answer);
    case Page::kRevocation:
    case Page::kAudit:
    case Page::kRepairOrder:
    case Page::kRepair:
    case Page::kRegionReady:
    case Page::kAdmit:
    case Page::kRescue:
    case Page::kFinalize:
    case Page::kRing:
    case Page::kConflicts:
    case Page::kTopology:
    case Page::kPlan:
    case Page::kHot:
    case Page::kSizes: return StatusResponse(answer, {});
    case Page::kEvidence:
    case Page::kBackup: return KeyResponse({.raw = true}, std::move(answer));
    case Page::kTypes: return TypeResponse(shape_, std::move(answer));
    case Page::kHistory:
    case Page::kSlow:
    case Page::kOpenApi:
    case Page::kConsole:
    case Page::kSystem:
    case Page::kRedisReady:
    case Page::kWriters:
    case Page::kDisconnect:
    case Page::kKey:
    case Page::kHealth: break;
  }
  return KeyResponse(shape_, std::move(answer));
}

HttpResponse HttpSession::MetricsResponse(const api::ClientAnswer& answer,
                                          const ProcessFacts& facts) const {
  if (answer.status != api::Status::kOk) return RefusalResponse(answer);
  std::vector<api::MetricSet> sets;
  for (const Bytes& value : answer.values) {
    Result<api::MetricSet> set = api::DecodeMetrics(value);
    if (!set) {
      return ErrorResponse(http::status::internal_server_error, "internal",
                           "the node's metrics are damaged: " + set.error().message);
    }
    sets.push_back(std::move(*set));
  }
  sets.push_back(facts.metrics);
  sets.push_back(ServerMetrics(*shared_));
  return PageResponse("text/plain; version=0.0.4; charset=utf-8",
                      MetricsPage(sets, ReadProcessFigures()));
}

}  // namespace meridian::io
