#include "cli/admin/order.h"

#include <chrono>
#include <cstdio>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>

#include "cli/connect.h"
#include "cli/exit_codes.h"
#include "cli/text.h"
#include "io/process/this_process.h"

namespace meridian::cli {
namespace {

using nlohmann::json;

constexpr std::chrono::milliseconds kDecisionTimeout = std::chrono::seconds(15);
constexpr Duration kBetweenRounds = std::chrono::milliseconds(250);

std::string MessageIn(const Bytes& body) {
  const json answer = json::parse(body, nullptr, false);
  return answer.is_object() ? answer.value("message", body) : body;
}

int TellDecided(const Bytes& body) {
  const json answer = json::parse(body, nullptr, false);
  const json epoch = answer.is_object() ? answer.value("epoch", json()) : json();
  std::printf("epoch %s is decided\n", epoch.dump().c_str());
  return kExitOk;
}

// This is what became of an order when each node was asked at most once.
struct Round {
  std::optional<Bytes> decided;
  std::string complaint;
  bool is_refused = false;
  bool is_put_off = false;  // A node did nothing, and may take the order later.
  bool is_unknown = false;  // A node got the order and did not say that it failed.
};

Round AskInTurn(const topology::Region& region, const io::HttpCall& call) {
  Round round;
  round.complaint = "no node of " + region.name + " answers";
  for (const topology::Node& node : region.nodes) {
    io::HttpClient client(UrlOf(node.http), kDecisionTimeout);
    const Result<io::HttpReply> reply = client.Fetch(call);
    if (!reply) {
      round.is_unknown |= client.was_sent();
      continue;
    }
    if (reply->status == 200) {
      round.decided = reply->body;
      break;
    }
    round.complaint = MessageIn(reply->body);
    round.is_put_off = reply->status == 503;
    if (round.is_put_off) continue;
    round.is_unknown |= reply->status >= 500;
    round.is_refused = true;
    break;
  }
  return round;
}

}  // namespace

int GiveOrder(const topology::Region& region, const io::HttpCall& call, int repeats) {
  Round round = AskInTurn(region, call);
  for (; repeats > 0 && round.is_put_off && !round.decided && !round.is_unknown; --repeats) {
    io::SleepFor(kBetweenRounds);
    round = AskInTurn(region, call);
  }
  if (round.decided) return TellDecided(*round.decided);
  Complain(round.complaint);
  if (!round.is_unknown) return round.is_refused ? kExitNo : kExitUnavailable;
  Complain("perhaps done: see `meridian topology status` before you repeat it");
  return kExitMaybe;
}

io::HttpCall ApplyCall(std::uint64_t epoch, Bytes file) {
  return {.method = "PUT",
          .path = "/topology?version=" + std::to_string(epoch),
          .headers = {"Content-Type: application/yaml"},
          .body = std::move(file)};
}

}  // namespace meridian::cli
