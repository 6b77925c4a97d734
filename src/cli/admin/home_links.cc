#include "cli/admin/home_links.h"

#include <algorithm>
#include <optional>
#include <string>

#include "io/loop/clocks.h"
#include "io/process/this_process.h"
#include "io/security/environment_credentials.h"
#include "topology/topology_text.h"

namespace meridian::cli {
namespace {

// From another continent, the handshakes alone take most of a second.
constexpr Duration kHomeAnswersWithin = std::chrono::seconds(3);
constexpr Duration kSilentNodeIsGiven = std::chrono::milliseconds(300);
constexpr Duration kBetweenHomeOrders = std::chrono::milliseconds(200);

Result<std::optional<io::ClientAccess>> AccessToNodesOf(const std::string& region) {
  const io::Credentials* const credentials = io::EnvironmentCredentials();
  if (credentials == nullptr) return std::optional<io::ClientAccess>();
  io::ClientAccess access{credentials->token, {}};
  for (const io::RegionKey& key : credentials->region_keys) {
    if (key.region == region) access.server_keys.push_back(io::Z85Of(key.key));
  }
  if (!access.server_keys.empty()) return std::optional(std::move(access));
  return Fail(ErrorCode::kInvalidArgument,
              "the credentials are not for region " + region +
                  ": make them again with `meridian credentials token`");
}

api::ClientAnswer LocalHomeAnswer(api::Status status, std::string why) {
  api::ClientAnswer answer;
  answer.status = status;
  answer.message = std::move(why);
  return answer;
}

// The reason of the node that obeys is worth more than the others' saying that they do not.
int WorthOfHomeAnswer(const api::ClientAnswer& answer) {
  switch (answer.status) {
    case api::Status::kTimeout: return 0;
    case api::Status::kOverloaded:
    case api::Status::kUnavailable: return answer.message.starts_with("this node is not") ? 1 : 2;
    case api::Status::kOk:
    case api::Status::kConflict: return 4;
    default: return 3;
  }
}

}  // namespace

Result<io::ClientLink*> HomeLinks::LinkTo(const topology::Region& region) {
  if (const auto open = links_.find(region.id); open != links_.end()) return open->second.get();
  auto access = AccessToNodesOf(region.name);
  if (!access) return access.failure();
  std::map<NodeId, std::string> endpoints;
  for (const topology::Node& node : region.nodes) {
    endpoints[node.id] = "tcp://" + ToString(node.client);
  }
  auto link = io::ClientLink::Open(
      loop_.context(), topology_.system.empty() ? topology::kDefaultSystem : topology_.system,
      topology_.epoch, endpoints,
      [this, at = region.id](NodeId node, std::uint64_t id, ByteView body) {
        Take({at, node}, id, body);
      },
      [this, at = region.id](NodeId node) { silent_.emplace(at, node); }, [] {},
      std::move(*access));
  if (!link) return link.failure();
  return (links_[region.id] = std::move(*link)).get();
}

void HomeLinks::Take(Place from, std::uint64_t id, ByteView body) {
  silent_.erase(from);
  if (id != round_ || awaited_.erase(from) == 0) return;
  Result<api::ClientAnswer> answer = api::DecodeAnswer(body);
  api::ClientAnswer& best = answers_.at(from.first);
  if (!answer || WorthOfHomeAnswer(*answer) <= WorthOfHomeAnswer(best)) return;
  best = std::move(*answer);
  if (best.status == api::Status::kOk || best.status == api::Status::kConflict) {
    sequencers_[from.first] = from.second;
    std::erase_if(awaited_, [&](const Place& place) { return place.first == from.first; });
  }
}

void HomeLinks::AwaitAnswers() {
  const Instant began = io::Now().monotonic;
  const auto keeps_running = io::asio::make_work_guard(loop_.context());
  loop_.context().restart();
  while (!awaited_.empty()) {
    const bool has_hope = !std::ranges::includes(silent_, awaited_);
    const Duration left =
        began + (has_hope ? kHomeAnswersWithin : kSilentNodeIsGiven) - io::Now().monotonic;
    if (left <= Duration::zero()) return;
    loop_.context().run_one_for(left);
  }
}

std::map<RegionId, api::ClientAnswer> HomeLinks::Ask(const std::vector<RegionId>& regions,
                                                     const api::OrderHome& order) {
  if (order.order == api::HomeOrder::kReport) return Exchange(regions, order);
  std::vector<RegionId> known = regions;
  std::vector<RegionId> unknown = regions;
  std::erase_if(unknown, [&](RegionId region) { return sequencers_.contains(region); });
  std::map<RegionId, api::ClientAnswer> answers = Exchange(unknown, {order.placement});
  // A region without a sequencer gets no order, so it cannot have obeyed one.
  for (auto& [region, answer] : answers) answer.maybe = false;
  std::erase_if(known, [&](RegionId region) { return !sequencers_.contains(region); });
  for (auto& [region, answer] : Exchange(known, order)) answers[region] = std::move(answer);
  return answers;
}

std::map<RegionId, api::ClientAnswer> HomeLinks::Exchange(const std::vector<RegionId>& regions,
                                                          const api::OrderHome& order) {
  ++round_;
  const Bytes body = api::EncodeCommand(api::AdminCommand(order));
  for (const RegionId id : regions) {
    const topology::Region& region = *topology_.FindRegion(id);
    const auto sequencer = sequencers_.extract(id);
    const Result<io::ClientLink*> link = LinkTo(region);
    if (!link) {
      const bool is_wrong = link.error().code == ErrorCode::kInvalidArgument;
      answers_[id] = LocalHomeAnswer(is_wrong ? api::Status::kForbidden : api::Status::kTimeout,
                                     link.error().message);
      continue;
    }
    answers_[id] = LocalHomeAnswer(api::Status::kTimeout, "no node answers on its client port");
    for (const topology::Node& node : region.nodes) {
      if (order.order != api::HomeOrder::kReport && node.id != sequencer.mapped()) continue;
      (*link)->Send(node.id, round_, body, kNever);
      awaited_.emplace(id, node.id);
    }
    (*link)->Flush();
  }
  AwaitAnswers();
  silent_.insert(awaited_.begin(), awaited_.end());
  // An order that has not left by now must not leave with a later one.
  for (const auto& [region, link] : links_) {
    for (const io::ClientLink::Unsent& unsent : link->Expired(kNever)) {
      awaited_.erase({region, unsent.to});
    }
  }
  for (const Place& place : std::exchange(awaited_, {})) answers_.at(place.first).maybe = true;
  return std::exchange(answers_, {});
}

api::ClientAnswer HomeLinks::AskOne(RegionId region, const api::OrderHome& order) {
  return std::move(Ask({region}, order).at(region));
}

std::map<RegionId, api::ClientAnswer> HomeLinks::Insist(std::vector<RegionId> regions,
                                                        const api::OrderHome& order) {
  Instant deadline = kNever;
  std::map<RegionId, api::ClientAnswer> all;
  for (;; io::SleepFor(kBetweenHomeOrders)) {
    for (auto& [region, answer] : Ask(regions, order)) {
      if (answer.status != api::Status::kUnavailable) std::erase(regions, region);
      all[region] = std::move(answer);
    }
    // The first round may have spent all of that time on a silent region.
    deadline = std::min(deadline, io::Now().monotonic + kHomeAnswersWithin);
    if (regions.empty() || io::Now().monotonic >= deadline) return all;
  }
}

HomeSurvey HomeLinks::Survey(const topology::Placement& home) {
  HomeSurvey survey{&topology_, &home};
  const std::map<RegionId, api::ClientAnswer> answers = Insist(RegionsOfHome(home), {home.name});
  for (const auto& [region, answer] : answers) {
    Result<api::HomeReport> report = HomeReportIn(answer);
    if (report) {
      survey.reports[region] = std::move(*report);
    } else {
      survey.silences[region] = report.error().message;
      survey.is_forbidden = survey.is_forbidden || answer.status == api::Status::kForbidden;
    }
  }
  if (!survey.Serves()) return survey;
  const std::vector<Bytes>& values = answers.at(survey.Where()).values;
  if (values.size() < 4) return survey;
  survey.hindrance = values[1];
  if (const auto full = Decode<std::vector<RegionId>>(values[2])) survey.out_of_space = *full;
  if (const auto unfit = Decode<std::vector<RegionId>>(values[3])) survey.unfit = *unfit;
  return survey;
}

Result<api::HomeReport> HomeReportIn(const api::ClientAnswer& answer) {
  if (answer.status == api::Status::kOk && !answer.values.empty()) {
    return Decode<api::HomeReport>(answer.values.front());
  }
  if (WorthOfHomeAnswer(answer) != 1) return Fail(ErrorCode::kIo, answer.message);
  return Fail(ErrorCode::kIo,
              "no node there runs the home's log: it lacks a quorum or disk space (see `meridian "
              "status`), or is loading, which `meridian region undrain --force` ends");
}

std::vector<Answer> AskNodesOf(const topology::Region& region) {
  std::vector<topology::Address> nodes;
  nodes.reserve(region.nodes.size());
  for (const topology::Node& node : region.nodes) nodes.push_back(node.http);
  return AskAll(nodes);
}

std::string HindranceIn(const std::vector<Answer>& answers, const std::string& home) {
  for (const Answer& answer : answers) {
    if (!answer.status) continue;
    const nlohmann::json problems = answer.status->value("problems", nlohmann::json());
    for (const std::string& subject : {"home " + home, "log of " + home, std::string("loading")}) {
      if (problems.contains(subject)) return problems.value(subject, "");
    }
  }
  return {};
}

HomeSurveys SurveyHomesFor(const topology::Topology& topology, RegionId region) {
  HomeLinks links(topology);
  HomeSurveys surveys;
  for (const topology::Placement& placement : topology.placements) {
    if (HasStandbys(placement) && topology.MayEnter(placement.id, region)) {
      surveys[placement.id] = links.Survey(placement);
    } else if (placement.IsHome() && topology.MayEnter(placement.id, region)) {
      surveys[placement.id] = {
          .topology = &topology,
          .placement = &placement,
          .hindrance =
              HindranceIn(AskNodesOf(*topology.FindRegion(placement.home)), placement.name)};
    }
  }
  return surveys;
}

}  // namespace meridian::cli
