#include "io/redis/sentinel_driver.h"

#include <charconv>
#include <nlohmann/json.hpp>
#include <ranges>

#include "api/exchange.h"
#include "api/home_program.h"
#include "io/http/http_answers.h"
#include "io/http/http_fetch.h"
#include "io/loop/clocks.h"

namespace meridian::io::redis {
namespace {

using meridian::redis::MasterDirectory;
using meridian::redis::NodeStanding;
using meridian::redis::SentinelNode;
using meridian::redis::SentinelView;

constexpr Duration kBetweenSentinelTurns = std::chrono::milliseconds(250);
constexpr Duration kBetweenDormantTurns = std::chrono::seconds(1);
// From another continent, the handshakes alone take most of a second.
constexpr std::chrono::milliseconds kPeerReportTimeout{2000};
constexpr std::size_t kPeerReportBytesMax = 4096;
constexpr std::size_t kHostsInAProbe = 200;
constexpr std::string_view kSentIs = "sent=";
constexpr std::string_view kProofIs = "&proof=";
// Among the hosts, this says that a sentinel port is in use. All nodes then watch each other.
constexpr std::string_view kPortIsUsed = "sentinel";

// The secret signs other things too, and none of those begins like this.
std::string SignedTextOf(std::string_view hosts) {
  return "clients of Sentinel\n" + std::string(hosts);
}

bool IsTrueIn(const nlohmann::json& page, const char* name) {
  return page.is_object() && page.contains(name) && page[name] == true;
}

std::optional<NodeStanding> NodeStandingIn(const nlohmann::json& page) {
  if (!page.is_object() || !page.contains("unable")) return std::nullopt;
  NodeStanding standing{{IsTrueIn(page, "unable"), IsTrueIn(page, "uninvited"),
                         IsTrueIn(page, "home_is_silent"), IsTrueIn(page, "isolated")},
                        !IsTrueIn(page, "settling")};
  const auto returned = page.find("returned_ms");
  if (returned != page.end() && returned->is_number_unsigned())
    returned->get_to(standing.returned_ms);
  return standing;
}

std::string SwitchMessage(const std::string& name, const SentinelNode& from,
                          const SentinelNode& to) {
  return name + ' ' + from.host + ' ' + std::to_string(from.port) + ' ' + to.host + ' ' +
         std::to_string(to.port);
}

}  // namespace

SentinelDriver::SentinelDriver(Host host, std::vector<std::string> master_names)
    : host_(std::move(host)),
      desk_(host_.server.sentinel()),
      timer_(host_.loop),
      master_names_(std::move(master_names)) {}

void SentinelDriver::Follow(SentinelMap map) {
  map_ = std::move(map);
  watch_.SetSystem(map_.nodes, map_.homes);
  directory_.SetSystem(map_.regions, map_.self);
  for (const SentinelNode& node : map_.nodes) known_nodes_[node.name] = node;
  Refresh();
}

void SentinelDriver::Stop() {
  is_stopped_ = true;
  timer_.cancel();
}

void SentinelDriver::Schedule(Duration after) {
  if (is_stopped_) return;
  timer_.expires_after(after);
  timer_.async_wait([weak = weak_from_this()](const boost::system::error_code& error) {
    if (const auto self = weak.lock(); self && !error) self->AskMachine();
  });
}

void SentinelDriver::Ask(api::Command command, std::function<void(const api::ClientAnswer&)> then) {
  const std::shared_ptr<api::Exchange> exchange = api::ExchangeOf(std::move(command));
  host_.serve(exchange,
              [weak = weak_from_this(), exchange, then = std::move(then)](const Bytes& body) {
                const auto self = weak.lock();
                if (!self || self->is_stopped_) return;
                const Result<api::ClientAnswer> answer = api::TakeAnswer(*exchange, body);
                then(answer ? *answer : api::ClientAnswer{.status = api::Status::kUnavailable});
              });
}

// A region that invites clients may lack a few quorums, so /ready counts only where it does not.
void SentinelDriver::AskMachine() {
  Ask(api::GetNodeReadiness{}, [this](const api::ClientAnswer& node) {
    if (node.status != api::Status::kOk) return Act({.is_unable = true});
    Ask(api::GetRegionReadiness{}, [this](const api::ClientAnswer& region) {
      if (region.status == api::Status::kOk && !region.values.empty()) {
        const auto page = nlohmann::json::parse(region.values[0], nullptr, false);
        return Act({.is_isolated = IsTrueIn(page, "isolated")});
      }
      Ask(api::GetReadiness{}, [this](const api::ClientAnswer& ready) {
        Act({.is_unable = ready.status != api::Status::kOk, .is_uninvited = true});
      });
    });
  });
}

void SentinelDriver::Act(Handicap own) {
  const Instant now = Now().monotonic;
  own.is_unable = own.is_unable || host_.is_loading() || host_.gate.is_shut();
  watch_.OnOwn(own);
  if (desk_.is_used) watch_.NoteUse();
  for (const std::string& space : watch_.TakeHomeProbes(now)) {
    Ask(api::HomeStepOf(space, {}, false), [this, space](const api::ClientAnswer& answer) {
      watch_.OnHome(space, answer.status == api::Status::kOk);
    });
  }
  Decide();
  AskPeers(now);
  Schedule(watch_.IsDormant() ? kBetweenDormantTurns : kBetweenSentinelTurns);
}

void SentinelDriver::AskPeers(Instant now) {
  if (!desk_.is_used) return;
  std::set<std::string> watched = directory_.NodesToWatch();
  desk_.WithReferrals([&](SentinelDesk::Referrals& referrals) {
    referrals.Forget(now, *desk_.view.Get());
    for (const SentinelNode& node : watch_.nodes()) {
      if (referrals.HasHostsFor(node.name)) watched.insert(node.name);
    }
  });
  for (const std::string& node : watch_.TakePeerProbes(now, watched)) AskPeer(node);
}

void SentinelDriver::AskPeer(const std::string& node) {
  std::string hosts(kPortIsUsed);
  const auto take = [&](auto& referrals) { return referrals.TakeHostsFor(node, kHostsInAProbe); };
  for (const std::string& host : desk_.WithReferrals(take)) hosts += ',' + host;
  const std::string target = "/ready/redis?" + std::string(kSentIs) + hosts +
                             std::string(kProofIs) +
                             std::to_string(host_.signer.Sign(SignedTextOf(hosts)));
  FetchOrder order{map_.http.at(node), {map_.system, node}, host_.tls()};
  order.request = HttpRequest(boost::beast::http::verb::get, target, 11);
  order.timeout = kPeerReportTimeout;
  order.body_bytes_max = kPeerReportBytesMax;
  Fetch(host_.loop.get_executor(), std::move(order),
        [weak = weak_from_this(), node](const Result<HttpResponse>& reply) {
          const auto self = weak.lock();
          if (!self) return;
          const bool is_ok = reply && reply->result_int() == 200;
          const auto page = nlohmann::json::parse(is_ok ? reply->body() : "", nullptr, false);
          const std::optional<NodeStanding> standing = NodeStandingIn(page);
          self->watch_.OnReport(Now().monotonic, node, standing.has_value());
          self->directory_.OnReport(node, standing);
        });
}

// Clients must get the new answer when the message or the end of their connection makes them ask.
void SentinelDriver::Decide() {
  const Moment now = Now();
  const MasterDirectory::Changes changes =
      directory_.Decide(now, watch_.OwnHandicap(now.monotonic));
  const SentinelView view = ViewAt(now.monotonic);
  const std::shared_ptr<const SentinelView> before = desk_.view.Get();
  if (view != *before) {
    desk_.view.Set(view);
    host_.server.MoveFollowers();
    if (view.is_stranded && !before->is_stranded)
      host_.log.Write(Severity::kInfo, "Sentinel clients of homes are sent to other sentinels");
  }
  Announce(changes, view);
}

SentinelView SentinelDriver::ViewAt(Instant now) {
  SentinelView view{master_names_, watch_.nodes(), directory_.IsDisplaced()};
  view.is_stranded = watch_.IsStranded(now) && !view.is_displaced;
  if (host_.sentinel_server == nullptr || map_.regions.empty()) return view;
  view.first_region = map_.regions.front().name;
  for (const auto& [name, node] : directory_.Masters())
    view.masters[name] = node.empty() ? std::nullopt : std::optional(known_nodes_.at(node));
  return view;
}

void SentinelDriver::Announce(const MasterDirectory::Changes& changes, const SentinelView& view) {
  if (desk_.is_used && changes.sends_away_since != kNever)
    host_.server.SendFollowersAway(changes.sends_away_since);
  if (host_.sentinel_server == nullptr) return;
  for (const MasterDirectory::Switch& one : changes.switches) {
    std::set<std::string> names;
    if (one.name == view.first_region) {
      names = desk_.NotedNames();
      names.insert(view.master_names.begin(), view.master_names.end());
      std::erase_if(names, [&](const std::string& name) { return view.masters.contains(name); });
    }
    names.insert(one.name);
    for (const std::string& name : names) {
      host_.sentinel_server->TellOfSwitch(
          SwitchMessage(name, known_nodes_.at(one.from), known_nodes_.at(one.to)));
    }
    if (desk_.is_used)
      host_.log.Write(Severity::kInfo,
                      ("the Sentinel master " + one.name).append(" is now ").append(one.to));
  }
}

HttpResponse SentinelDriver::AnswerPeer(std::string_view query) {
  const Instant now = Now().monotonic;
  if (!query.empty()) {
    const std::size_t end = query.find(kProofIs);
    const bool is_whole = query.starts_with(kSentIs) && end != std::string_view::npos;
    const std::string_view hosts =
        is_whole ? query.substr(kSentIs.size(), end - kSentIs.size()) : "";
    std::uint64_t proof = 0;
    if (is_whole) std::from_chars(query.begin() + end + kProofIs.size(), query.end(), proof);
    if (!is_whole || !host_.signer.HasSigned(SignedTextOf(hosts), proof)) {
      return ErrorResponse(boost::beast::http::status::bad_request, "bad_request",
                           "only nodes of this system can give parameters here");
    }
    desk_.WithReferrals([&](SentinelDesk::Referrals& referrals) {
      for (const auto host : std::views::split(hosts, ',')) {
        referrals.OnReferred(now, std::string(host.begin(), host.end()));
      }
    });
    if (hosts.starts_with(kPortIsUsed)) desk_.is_used = true;
  }
  const Handicap own = watch_.OwnHandicap(now);
  const NodeStanding& standing = directory_.standing();
  const nlohmann::ordered_json page{{"unable", own.is_unable || is_stopped_},
                                    {"uninvited", own.is_uninvited},
                                    {"isolated", own.is_isolated},
                                    {"home_is_silent", standing.handicap.lacks_home},
                                    {"settling", !standing.is_settled},
                                    {"returned_ms", standing.returned_ms}};
  return PageResponse("application/json", page.dump() + '\n');
}

}  // namespace meridian::io::redis
