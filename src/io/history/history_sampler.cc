#include "io/history/history_sampler.h"

#include <nlohmann/json.hpp>

#include "api/answer.h"
#include "api/command.h"
#include "io/loop/clocks.h"

namespace meridian::io {
namespace {

constexpr Duration kBetweenTicks = std::chrono::seconds(2);

// A gateway knows the lag only once it has heard from its nodes and from the target region.
void AddLagFromStatus(ByteView encoded, History& history) {
  const Result<api::ClientAnswer> answer = api::DecodeAnswer(encoded);
  if (!answer || answer->values.empty()) return;
  const nlohmann::json status = nlohmann::json::parse(answer->values[0]);
  if (!status.at("ready").get<bool>()) return;
  for (const nlohmann::json& link : status.at("outbound")) {
    if (!link.at("knows_extent").get<bool>()) continue;
    const std::chrono::duration<double> lag(link.at("behind_seconds").get<double>());
    history.AddLag(Now().wall, link.at("target").get<std::string>(),
                   std::chrono::round<Duration>(lag));
  }
}

}  // namespace

HistorySampler::HistorySampler(boost::asio::io_context& loop, History& history)
    : history_(history), timer_(loop) {
  ScheduleTick();
}

void HistorySampler::ScheduleTick() {
  timer_.expires_after(kBetweenTicks);
  timer_.async_wait([this](const boost::system::error_code& error) {
    if (error) return;
    ScheduleTick();
    const Moment now = Now();
    history_.Tick(now);
    load_.Sample(now.monotonic, std::chrono::floor<Duration>(ThreadTime()));
    if (!gateway_) return;
    gateway_(api::EncodeCommand(api::GetStatus{}),
             [&history = history_](const Bytes& answer) { AddLagFromStatus(answer, history); });
  });
}

}  // namespace meridian::io
