#include "sim/workload.h"

#include <algorithm>

#include "base/peer_clock.h"

namespace meridian::sim {
namespace {

using std::chrono::milliseconds;

constexpr std::size_t kTriesMax = 3;
// What a client waits longer than it told the node.
constexpr Duration kPatience = milliseconds(300);
// How long a node that was away may lack what was written meanwhile, roughly.
constexpr Duration kOutOfDate = milliseconds(1500);

Duration DrawDuration(Random& random, Duration most) {
  return Duration(
      static_cast<Duration::rep>(random.Below(static_cast<std::uint64_t>(most.count()) + 1)));
}

Duration LinkDelay(Random& random) {
  return milliseconds(0) + DrawDuration(random, milliseconds(1));
}

api::KeyCommand CommandOf(const Op& op, api::OnKey on, Bytes context) {
  switch (op.kind) {
    case OpKind::kGet: break;
    case OpKind::kPut: return api::Put{std::move(on), op.value, std::move(context)};
    case OpKind::kDelete: return api::Delete{std::move(on), std::move(context)};
  }
  return api::Get{std::move(on)};
}

}  // namespace

WorkloadOptions DrawWorkload(Random& random) {
  WorkloadOptions options;
  options.clients = random.Between(2, 4);
  options.keys = random.Between(1, 5);
  options.think_max = milliseconds(static_cast<std::int64_t>(random.Between(150, 900)));
  options.loss = random.OneIn(2) ? 0.05 * random.NextUnit() : 0;
  options.gets = random.Between(20, 60);
  options.deletes = random.OneIn(3) ? 0 : random.Between(1, 30);
  return options;
}

Workload::Workload(SimCluster& cluster, const DotChecker& dots, WorkloadOptions options,
                   Random random)
    : cluster_(cluster), dots_(dots), options_(options), random_(random) {
  for (const topology::Region& region : cluster_.topology().regions) {
    for (std::size_t i = 0; i < options_.clients; ++i) clients_.push_back({region.id, {}});
  }
}

void Workload::Start() {
  for (std::size_t client = 0; client < clients_.size(); ++client) Think(client);
}

void Workload::Think(std::size_t client) {
  if (stopped_) return;
  cluster_.queue().After(DrawDuration(random_, options_.think_max), [this, client] {
    if (!stopped_) Begin(client);
  });
}

void Workload::Begin(std::size_t client) {
  Try attempt;
  attempt.client = client;
  attempt.op = history_.size();
  Op& op = history_.emplace_back();
  op.id = attempt.op;
  op.region = clients_[client].region;
  op.kind = DrawKind();
  api::OnKey on = DrawOnKey(client, op.kind);
  op.copies = CopiesOf(on, op.region);
  op.sloppy = on.options.sloppy;
  op.everywhere = on.options.level == api::Level::kEachQuorum && on.options.replicas == 0;
  op.global = on.options.level == api::Level::kGlobalQuorum;
  if (op.global) op.sloppy = false;
  op.key = {on.space, on.key};
  if (op.kind == OpKind::kPut) op.value = "v" + std::to_string(op.id);
  if (op.writes()) op.token_from = DrawToken(clients_[client], op.key);
  attempt.command =
      CommandOf(op, std::move(on), op.token_from ? history_[*op.token_from].context : Bytes());
  op.invoked = cluster_.queue().now();
  tries_.push_back(0);
  ++busy_;
  Send(std::move(attempt));
}

OpKind Workload::DrawKind() {
  const std::uint64_t kind = random_.Below(100);
  if (kind < options_.gets) return OpKind::kGet;
  return kind < options_.gets + options_.deletes ? OpKind::kDelete : OpKind::kPut;
}

api::OnKey Workload::DrawOnKey(std::size_t client, OpKind kind) {
  api::OnKey on;
  const std::vector<topology::Namespace>& spaces = cluster_.topology().namespaces;
  do {
    on.space = random_.Pick(spaces).name;
  } while (ReplicasOf(clients_[client].region, on.space) == 0);
  on.key = "k" + std::to_string(random_.Below(options_.keys));
  on.options.timeout_ms = static_cast<std::uint32_t>(random_.Between(200, 1500));
  // What a strict get must show can be told, so there are more of these.
  on.options.sloppy = !random_.OneIn(kind == OpKind::kGet ? 2 : 4);
  DrawLevel(on.options);
  if (on.options.replicas != 0) {
    const std::size_t n = ReplicasOf(clients_[client].region, on.space);
    on.options.replicas = static_cast<std::uint8_t>(random_.Between(1, n));
  }
  return on;
}

void Workload::DrawLevel(api::RequestOptions& options) {
  const std::uint64_t kind = random_.Below(10);
  if (kind < 2) {
    options.level = api::Level::kOne;
  } else if (kind == 2) {
    options.level = api::Level::kAll;
  } else if (kind == 3) {
    options.level = api::Level::kEachQuorum;
  } else if (kind == 4) {
    options.replicas = 1;  // some number
  } else if (kind < 7) {
    options.level = api::Level::kGlobalQuorum;
  }
}

std::size_t Workload::ReplicasOf(RegionId region, const std::string& space) const {
  const topology::Topology& topology = cluster_.topology();
  const topology::Placement& placement =
      *topology.FindPlacement(topology.FindNamespace(space)->placement);
  const auto at = placement.replicas.find(region);
  // A home refuses plain requests.
  return at == placement.replicas.end() || placement.IsHome() ? 0 : at->second;
}

std::size_t Workload::CopiesOf(const api::OnKey& on, RegionId region) const {
  const std::size_t n = ReplicasOf(region, on.space);
  if (on.options.replicas != 0) return on.options.replicas;
  if (on.options.level == api::Level::kOne) return 1;
  return on.options.level == api::Level::kAll ? n : n / 2 + 1;
}

std::optional<std::size_t> Workload::DrawToken(const Client& client, const KeyName& key) {
  const auto own = client.last_token.find(key);
  const auto pool = tokens_.find(key);
  const std::uint64_t kind = random_.Below(100);
  if (kind < 40 && own != client.last_token.end()) return own->second;
  if (pool == tokens_.end()) return std::nullopt;
  if (kind < 60) return pool->second.back();
  if (kind < 75) return random_.Pick(pool->second);
  return std::nullopt;
}

NodeId Workload::DrawNodeOf(const topology::Region& region, const Op& op) {
  if (op.deletes_unread()) {
    std::vector<NodeId> returned =
        cluster_.ReturnedSince(region.id, cluster_.queue().now() - kOutOfDate);
    std::erase_if(returned,
                  [&](NodeId node) { return !cluster_.IsUp(NodeProcess(region.id, node)); });
    if (!returned.empty() && !random_.OneIn(4)) return random_.Pick(returned);
  }
  return random_.Pick(region.nodes).id;
}

ProcessId Workload::DrawNode(Op& op, const KeyName& key) {
  const topology::Topology& topology = cluster_.topology();
  const topology::Region* region = topology.FindRegion(op.region);
  const NodeId node = DrawNodeOf(*region, op);
  const topology::Namespace* space = topology.FindNamespace(key.first);
  const topology::Ring& ring = cluster_.ring(op.region);
  const auto partition = ring.PartitionOfToken(space->placement, TokenOf(space->id, key.second));
  if (repeats_ || !ring.ListOf(partition)->IsPrimary(node)) op.may_repeat = true;
  return NodeProcess(op.region, node);
}

// A primary that is being filled passes it on, or may find out before its turn that it is.
void Workload::NoteIfPassedOn(Op& op, ProcessId node) const {
  if (!cluster_.IsUp(node)) return;
  const topology::Namespace* space = cluster_.topology().FindNamespace(op.key.first);
  const local::Replica& replica = cluster_.ring_node(node).replica();
  const auto partition = cluster_.ring(op.region).PartitionOfToken(
      space->placement, TokenOf(space->id, op.key.second));
  op.may_repeat |=
      !replica.HasStarted() || replica.log().IsIncomplete(partition) || cluster_.WasReplaced(node);
}

bool Workload::IsCurrent(const Try& attempt) const {
  return tries_[attempt.op] == attempt.number;
}

void Workload::Send(Try attempt) {
  attempt.number = ++tries_[attempt.op];
  Op& op = history_[attempt.op];
  if (attempt.number > 1) op.may_repeat = op.was_retried = true;
  const ProcessId node = DrawNode(op, op.key);
  cluster_.trace().Add(cluster_.queue().now(), "client " + std::to_string(attempt.client) +
                                                   " asks " + ToString(node) + ": " + ToString(op));
  api::RequestOptions& options = api::OnKeyOf(attempt.command).options;
  const Duration patience = milliseconds(options.timeout_ms) + kPatience;
  options.begin_by_us =
      PeerClock::Told(cluster_.at(node).ClockAt(cluster_.queue().now() + patience));
  cluster_.queue().After(patience, [this, attempt] {
    if (IsCurrent(attempt)) OnSilence(attempt);
  });
  if (random_.Chance(options_.loss)) return;
  cluster_.queue().After(LinkDelay(random_), [this, attempt, node] {
    NoteIfPassedOn(history_[attempt.op], node);
    cluster_.Ask(node, attempt.command, [this, attempt](const api::ClientAnswer& answer) {
      if (random_.Chance(options_.loss)) return;
      cluster_.queue().After(LinkDelay(random_), [this, attempt, answer] {
        if (IsCurrent(attempt)) OnAnswer(attempt, answer);
      });
    });
  });
}

void Workload::OnSilence(const Try& attempt) {
  Op& op = history_[attempt.op];
  op.fate = Fate::kMaybe;
  op.message = "no answer";
  if (attempt.number < kTriesMax && random_.OneIn(2)) return Send(attempt);
  Finish(attempt);
}

void Workload::OnAnswer(const Try& attempt, const api::ClientAnswer& answer) {
  using api::Status;
  Op& op = history_[attempt.op];
  op.status = answer.status;
  op.message = answer.message;
  const bool done = answer.status == Status::kOk || answer.status == Status::kSiblings ||
                    answer.status == Status::kNotFound;
  if (!done) {
    // What one try may have done is not taken back by the next one's failure.
    if (answer.maybe || op.fate == Fate::kMaybe) {
      op.fate = Fate::kMaybe;
    } else {
      op.fate = Fate::kFailed;
    }
    if (attempt.number < kTriesMax && random_.OneIn(2)) return Send(attempt);
    return Finish(attempt);
  }
  op.fate = Fate::kAcked;
  op.values = answer.values;
  op.context = answer.context;
  if (on_ack_) on_ack_(op);
  if (!op.context.empty()) {
    clients_[attempt.client].last_token[op.key] = op.id;
    tokens_[op.key].push_back(op.id);
  }
  Finish(attempt);
}

void Workload::Finish(const Try& attempt) {
  ++tries_[attempt.op];  // whatever still comes is too late
  Op& op = history_[attempt.op];
  op.ended = cluster_.queue().now();
  op.dots_when_told = dots_.DotsKnown();
  cluster_.trace().Add(op.ended,
                       "client " + std::to_string(attempt.client) + " ends " + ToString(op));
  --busy_;
  Think(attempt.client);
}

}  // namespace meridian::sim
