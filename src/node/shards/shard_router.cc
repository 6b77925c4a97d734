#include "node/shards/shard_router.h"

#include <algorithm>
#include <array>
#include <utility>

#include "api/home_backup.h"
#include "api/request_rules.h"
#include "base/check.h"
#include "base/overloaded.h"

namespace meridian::node {
namespace {

unsigned ShardOfCommand(const ShardMap& map, const api::KeyCommand& command) {
  const api::OnKey& on = api::OnKeyOf(command);
  return map.ShardOf(on.space, on.key);
}

api::ClientAnswer AnswerOfShare(api::Exchange& exchange, ByteView body) {
  Result<api::ClientAnswer> answer = api::TakeAnswer(exchange, body);
  MERIDIAN_CHECK(answer.has_value());
  return std::move(*answer);
}

// Returns the value that the bytes begin with. The shard that gets damaged ones refuses them.
template <class Value>
Value FirstFieldIn(ByteView bytes) {
  Value value{};
  try {
    codec::Reader reader(bytes);
    reader(value);
  } catch (const std::exception&) {
    return {};
  }
  return value;
}

}  // namespace

bool NeedsOneRouter(const api::Exchange& exchange) {
  const auto* const admin = std::get_if<api::AdminCommand>(&exchange.command);
  return admin != nullptr && !std::holds_alternative<api::SettlePops>(*admin);
}

void ShardRouter::Submit(const ShardMap& map, std::shared_ptr<api::Exchange> exchange,
                         Answered answered) {
  unsigned shard = 0;
  if (exchange->shard) {
    shard = *exchange->shard;
  } else if (!exchange->steps.empty()) {
    return SubmitSteps(map, std::move(exchange), std::move(answered));
  } else if (const auto* const on_key = std::get_if<api::KeyCommand>(&exchange->command)) {
    shard = ShardOfCommand(map, *on_key);
  } else if (std::holds_alternative<api::AdminCommand>(exchange->command)) {
    return SubmitAdmin(map, std::move(exchange), std::move(answered));
  } else if (std::holds_alternative<api::Batch>(
                 std::get<api::ManyKeysCommand>(exchange->command))) {
    return SubmitBatch(map, std::move(exchange), std::move(answered));
  }
  Send(shard, std::move(exchange), std::move(answered));
}

void ShardRouter::Send(unsigned shard, std::shared_ptr<api::Exchange> exchange, Answered answered) {
  exchange->shard = static_cast<std::uint8_t>(shard);
  serve_(shard, std::move(exchange), std::move(answered));
}

void ShardRouter::Scatter(std::vector<Share> shares, JoinShares join, Answered answered) {
  struct Pending {
    std::size_t awaited;
    std::vector<Share> shares;
    JoinShares join;
    Answered answered;
  };
  const auto pending = std::make_shared<Pending>(
      Pending{shares.size(), std::move(shares), std::move(join), std::move(answered)});
  for (Share& share : pending->shares) {
    Send(share.shard, share.exchange, [pending, &share](Bytes body) {
      share.body = std::move(body);
      if (--pending->awaited == 0) pending->answered(pending->join(pending->shares));
    });
  }
}

// A shard's refusal of its steps becomes the answer of each, because the others may have run.
void ShardRouter::SubmitSteps(const ShardMap& map, std::shared_ptr<api::Exchange> whole,
                              Answered answered) {
  std::vector<Share> shares;
  std::array<api::Exchange*, kShardsMax> groups{};
  for (const api::Step& step : whole->steps) {
    const unsigned shard = ShardOfCommand(map, *step.command);
    api::Exchange*& group = groups.at(shard);
    if (group == nullptr) {
      shares.push_back({shard, std::make_shared<api::Exchange>()});
      group = shares.back().exchange.get();
    }
    group->command_bytes += api::CarriedBytesOf(*step.command);
    group->steps.push_back(step);
  }
  if (shares.size() == 1) return Send(shares[0].shard, std::move(whole), std::move(answered));
  const auto join = [](std::vector<Share>& all) {
    for (const Share& share : all) {
      if (share.body.empty()) continue;
      for (const api::Step& step : share.exchange->steps) *step.body = share.body;
    }
    return Bytes();
  };
  Scatter(std::move(shares), join, std::move(answered));
}

// Writes go to their own shards, whose nearest reads have to know of them. All reads stay in one,
// which bounds the size of their answers.
void ShardRouter::SubmitBatch(const ShardMap& map, std::shared_ptr<api::Exchange> whole,
                              Answered answered) {
  auto& commands = std::get<api::Batch>(std::get<api::ManyKeysCommand>(whole->command)).commands;
  std::map<unsigned, std::vector<std::size_t>> places;
  std::optional<unsigned> of_reads;
  for (std::size_t place = 0; place < commands.size(); ++place) {
    const Result<api::Command> command = api::DecodeCommand(commands[place]);
    const auto* const on_key = command ? std::get_if<api::KeyCommand>(&*command) : nullptr;
    const unsigned shard = on_key == nullptr ? 0 : ShardOfCommand(map, *on_key);
    const bool writes = on_key != nullptr && api::IsWrite(*on_key);
    if (!writes && !of_reads) of_reads = shard;
    places[writes ? shard : *of_reads].push_back(place);
  }
  if (places.size() <= 1)
    return Send(places.empty() ? 0 : places.begin()->first, std::move(whole), std::move(answered));
  std::vector<Share> shares;
  for (const auto& [shard, own] : places) {
    api::Batch batch;
    std::size_t bytes = 0;
    for (const std::size_t place : own)
      bytes += batch.commands.emplace_back(std::move(commands[place])).size();
    shares.push_back({shard, api::ExchangeOf(api::ManyKeysCommand(std::move(batch)), bytes)});
  }
  auto join = [places = std::move(places), count = commands.size()](std::vector<Share>& all) {
    api::ClientAnswer joined{.values = std::vector<Bytes>(count)};
    for (Share& share : all) {
      api::ClientAnswer answer = AnswerOfShare(*share.exchange, share.body);
      const std::vector<std::size_t>& own = places.at(share.shard);
      if (answer.status != api::Status::kOk)
        answer.values = std::vector<Bytes>(own.size(), api::EncodeAnswer(answer));
      for (std::size_t i = 0; i < own.size(); ++i)
        joined.values[own[i]] = std::move(answer.values.at(i));
    }
    return api::EncodeAnswer(joined);
  };
  Scatter(std::move(shares), std::move(join), std::move(answered));
}

// Only the first shard that is asked logs the action.
void ShardRouter::SubmitAdmin(const ShardMap& map, std::shared_ptr<api::Exchange> whole,
                              Answered answered) {
  const auto* command = &std::get<api::AdminCommand>(whole->command);
  std::optional<api::Command> inner;
  if (const auto* const logged =
          std::get_if<api::Attributed>(std::get_if<api::AdminLogCommand>(command))) {
    Result<api::Command> decoded = api::DecodeCommand(logged->command);
    if (decoded && std::holds_alternative<api::AdminCommand>(*decoded))
      command = &std::get<api::AdminCommand>(inner.emplace(std::move(*decoded)));
  }
  const Route route = RouteOf(map, *command);
  if (route.shards == 1) return Send(route.shard, std::move(whole), std::move(answered));
  std::vector<Share> shares{{0, whole}};
  for (unsigned shard = 1; shard < route.shards; ++shard)
    shares.push_back({shard, api::ExchangeOf(api::Command(*command), whole->command_bytes)});
  const auto join = [route](std::vector<Share>& all) {
    std::vector<api::ClientAnswer> answers;
    answers.reserve(all.size());
    for (Share& share : all) {
      answers.push_back(AnswerOfShare(*share.exchange, share.body));
      if (share.shard >= route.without_gauges_from) answers.back() = WithoutGauges(answers.back());
    }
    return api::EncodeAnswer(JoinedAnswer(std::move(answers), route.join));
  };
  Scatter(std::move(shares), join, std::move(answered));
}

// A shard that is being filled, or that has left, says nothing about how the node serves.
ShardRouter::Route ShardRouter::RouteOf(const ShardMap& map, const api::AdminCommand& command) {
  const auto serving = [&](JoinAnswers join) { return Route{0, map.serving_shards(), join}; };
  const auto running = [&](JoinAnswers join) { return Route{0, map.running_shards(), join}; };
  const auto of_backup = [&](const api::ReadBackup& read) {
    return Route{map.ShardOf(read.partition.partition)};
  };
  return std::visit(
      Overloaded{
          [&](const api::GetStatus&) { return serving(JoinStatuses); },
          [&](const api::BeginAudit&) { return serving(JoinStatuses); },
          [&](const api::GetMetrics&) {
            return Route{0, map.started_shards(), JoinMetrics, map.serving_shards()};
          },
          [&](const api::GetHotKeys&) { return serving(JoinHotKeys); },
          [&](const api::GetPartitionSizes&) { return serving(JoinSizes); },
          [&](const api::GetEvidence&) { return serving(JoinEvidence); },
          [&](const api::GetReadiness&) { return serving(nullptr); },
          [&](const api::GetNodeReadiness&) { return serving(nullptr); },
          [&](const api::GetRegionReadiness&) { return serving(nullptr); },
          [&](const api::GetRegionReadinessWithin&) { return serving(nullptr); },
          [&](const api::GetTopology&) { return running(JoinTopologies); },
          [&](const api::AdmitClients&) { return running(nullptr); },
          [&](const api::GetCopy& m) { return Route{map.ShardOf(m.space, m.key)}; },
          [&](const api::OrderHome& m) { return Route{map.ShardOfHome(m.placement)}; },
          [&](const api::SettlePops& m) { return Route{m.shard}; },
          [&](const api::ReadBackup& m) { return of_backup(m); },
          [&](const api::ReadRootedBackup& m) { return of_backup(m); },
          [&](const api::RestoreBackup& m) {
            const auto key = FirstFieldIn<crdt::PartitionKey>(m.piece);
            return RouteOfPiece(m, {map.ShardOf(key.partition)});
          },
          [&](const api::RestoreHome& m) {
            using Kind = api::HomeBackupStep::Kind;
            const bool is_for_all = FirstFieldIn<Kind>(m.piece) == Kind::kAwait;
            return RouteOfPiece(m, is_for_all ? running(nullptr) : Route{});
          },
          [](const auto&) { return Route{}; },
      },
      command);
}

// The pieces of two pages may meet in one shard, which then refuses them by their checksums.
ShardRouter::Route ShardRouter::RouteOfPiece(const api::RestoreBackup& piece,
                                             Route of_first_piece) {
  if (piece.offset == 0) of_pieces_ = of_first_piece;
  return of_pieces_;
}

}  // namespace meridian::node
