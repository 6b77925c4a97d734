#include "io/http/outside_watch.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <utility>

#include "api/answer.h"
#include "io/http/http_fetch.h"
#include "io/loop/clocks.h"

namespace meridian::io {
namespace {

constexpr std::size_t kReadinessBytesMax = 4096;

}  // namespace

OutsideWatch::OutsideWatch(const asio::any_io_executor& loop, AskMachine machine,
                           Witnesses witnesses, Neighbours neighbours)
    : timer_(loop),
      machine_(std::move(machine)),
      witnesses_(std::move(witnesses)),
      neighbours_(std::move(neighbours)) {}

void OutsideWatch::Start() {
  timer_.expires_after(api::CutOffWatch::kBeat);
  timer_.async_wait([weak = weak_from_this()](const boost::system::error_code& error) {
    const auto self = weak.lock();
    if (error || !self) return;
    self->Start();
    if (self->witnesses_().empty()) return self->OnOwnStanding(api::RegionStanding::kAlone);
    self->machine_(api::EncodeCommand(api::GetRegionReadiness{}), [weak](const Bytes& answer) {
      if (const auto watch = weak.lock()) watch->OnOwnAnswer(answer);
    });
  });
}

void OutsideWatch::OnOwnAnswer(ByteView encoded) {
  const Result<api::ClientAnswer> answer = api::DecodeAnswer(encoded);
  if (!answer || answer->status != api::Status::kOk || answer->values.empty())
    return OnOwnStanding(api::RegionStanding::kNotReady);
  const Bytes& body = answer->values[0];
  OnOwnStanding(api::StandingIn(body),
                nlohmann::json::parse(body).value("unheard_by", std::vector<std::string>()));
}

void OutsideWatch::OnOwnStanding(api::RegionStanding own,
                                 const std::vector<std::string>& unheard_by) {
  std::unique_lock lock(mutex_);
  const auto questions = watch_.Beat(Now().monotonic, own, witnesses_(), unheard_by);
  lock.unlock();
  if (questions.empty()) return;
  const SystemMap map = neighbours_.map();
  for (const api::CutOffWatch::Question& question : questions) Ask(map, question);
}

void OutsideWatch::Ask(const SystemMap& map, const api::CutOffWatch::Question& question) {
  const auto node = std::ranges::find(map.processes, question.node, &Neighbour::name);
  if (node == map.processes.end()) return;
  FetchOrder order{node->http, {map.system, node->name}, neighbours_.tls()};
  order.body_bytes_max = kReadinessBytesMax;
  order.request = HttpRequest(boost::beast::http::verb::get, "/ready/region", 11);
  const auto done = [weak = weak_from_this(), question](const Result<HttpResponse>& reply) {
    const auto self = weak.lock();
    if (!self || !reply) return;
    const bool is_ready = reply->result() == boost::beast::http::status::ok;
    const std::lock_guard lock(self->mutex_);
    self->watch_.OnAnswer(
        question, is_ready ? api::StandingIn(reply->body()) : api::RegionStanding::kNotReady);
  };
  Fetch(timer_.get_executor(), std::move(order), done);
}

std::string OutsideWatch::WhyCutOff() const {
  const std::lock_guard lock(mutex_);
  return watch_.WhyCutOff(Now().monotonic);
}

}  // namespace meridian::io
