#include "io/http/system_survey.h"

#include <nlohmann/json.hpp>
#include <utility>

#include "io/diagnosis/diagnosis.h"
#include "io/http/http_fetch.h"
#include "io/loop/clocks.h"

namespace meridian::io {
namespace {

using nlohmann::json;
namespace http = boost::beast::http;

constexpr std::size_t kAskedAtOnce = 64;
constexpr std::chrono::milliseconds kPatience{2'000};
constexpr std::chrono::milliseconds kGoodFor{1'000};
constexpr std::chrono::seconds kRatesAreOverAtMost{10};
constexpr std::size_t kStatusBytesMax = std::size_t{256} << 10;

// {"a":1} and "b":2 make {"a":1,"b":2}
std::string WithMembers(std::string object, const std::string& members) {
  object.pop_back();
  return object + (object.size() > 1 ? "," : "") + members + '}';
}

std::string MessageIn(const HttpResponse& reply) {
  const json body = json::parse(reply.body(), nullptr, false);
  const bool says_why = body.is_object() && body.contains("message") && body["message"].is_string();
  return says_why ? body["message"].get<std::string>()
                  : "HTTP status " + std::to_string(reply.result_int());
}

// What the page says of a process by what it has answered.
std::string MembersOf(const Result<HttpResponse>& reply) {
  if (!reply) return R"("silent":)" + json(reply.error().message).dump();
  const bool is_status = reply->result() == http::status::ok && json::accept(reply->body());
  if (is_status) return R"("status":)" + reply->body();
  return R"("refused":)" + json(MessageIn(*reply)).dump();
}

}  // namespace

void SystemSurvey::Ask(const std::string& authorization, Told told) {
  const bool is_fresh = !page_.empty() && std::chrono::steady_clock::now() - made_ < kGoodFor;
  if (is_fresh) return told(page_);
  waiting_.push_back(std::move(told));
  if (waiting_.size() > 1) return;
  authorization_ = authorization;
  map_ = neighbours_.map();
  told_.assign(map_.processes.size(), {});
  asked_ = 0;
  answered_ = 0;
  AskMore();
}

void SystemSurvey::AskMore() {
  while (asked_ < map_.processes.size() && asked_ - answered_ < kAskedAtOnce) {
    const std::size_t index = asked_++;
    const Neighbour& process = map_.processes[index];
    FetchOrder order{process.http, {map_.system, process.name}, neighbours_.tls()};
    order.timeout = kPatience;
    order.body_bytes_max = kStatusBytesMax;
    order.request = HttpRequest(http::verb::get, "/status", 11);
    if (!authorization_.empty()) order.request.set(http::field::authorization, authorization_);
    Fetch(loop_, std::move(order), [self = shared_from_this(), index](const auto& reply) {
      self->OnReply(index, MembersOf(reply));
    });
  }
}

void SystemSurvey::OnReply(std::size_t index, std::string told) {
  told_[index] = std::move(told);
  ++answered_;
  if (answered_ == map_.processes.size()) return Finish();
  AskMore();
}

void SystemSurvey::Finish() {
  std::string processes;
  for (std::size_t i = 0; i < told_.size(); ++i) {
    processes += (i == 0 ? "" : ",") + WithMembers(map_.processes[i].facts, told_[i]);
  }
  const std::string at = std::to_string(EpochMilliseconds(Now().wall));
  const std::string page =
      WithMembers(map_.facts, R"("at":)" + at + R"(,"processes":[)" + processes + ']');
  const bool is_recent = std::chrono::steady_clock::now() - made_ < kRatesAreOverAtMost;
  const json findings = DiagnosesJson(Diagnose(
      json::parse(page, nullptr, false), is_recent ? json::parse(page_, nullptr, false) : json()));
  page_ = WithMembers(page, R"("findings":)" + findings.dump()) + '\n';
  made_ = std::chrono::steady_clock::now();
  for (const Told& told : std::exchange(waiting_, {})) told(page_);
}

}  // namespace meridian::io
