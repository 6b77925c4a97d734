#include "sim/type_workload.h"

#include "api/pages.h"
#include "api/request_rules.h"
#include "base/fail_stop.h"
#include "base/peer_clock.h"
#include "sim/world/sim_programs.h"
#include "types/key_view.h"
#include "types/summary.h"

namespace meridian::sim {
namespace {

using std::chrono::milliseconds;

constexpr std::size_t kTypeTriesMax = 4;
constexpr std::uint64_t kThinkMostMs = 1400;
// What a client waits longer than it told the node.
constexpr Duration kPatienceBeyond = milliseconds(300);
constexpr std::int64_t kByMost = 50;

Duration DrawMilliseconds(Random& random, std::uint64_t most) {
  return Duration(static_cast<Duration::rep>(random.Below(most * 1000 + 1)));
}

constexpr ByteView kEnding = "types-ending";
constexpr ByteView kOfClient = ".client-";
// Clocks that never step are less apart.
constexpr Duration kClocksApart = std::chrono::seconds(1);

api::KeyCommand CommandOf(const TypeOp& op, api::OnKey on, std::uint32_t page, bool returns) {
  switch (op.kind) {
    case TypeOpKind::kPut:
      return api::Put{std::move(on), op.of == crdt::Kind::kMap ? op.field_value() : Bytes(), {}};
    case TypeOpKind::kDelete:
      if (op.ttl != Duration{}) {
        return api::Expire{{on.space, on.key, on.options},
                           static_cast<std::uint64_t>(Milliseconds(op.ttl)),
                           api::EndRule::kAlways,
                           op.of};
      }
      if (op.of == crdt::Kind::kSet && !op.element.empty()) return api::Delete{std::move(on), {}};
      return api::Clear{std::move(on), op.of, {}, page};
    case TypeOpKind::kIncrement: break;
  }
  return api::Increment{std::move(on), op.by, op.contributor, op.nth, op.total, returns};
}

}  // namespace

TypeWorkload::TypeWorkload(SimCluster& cluster, Random random)
    : cluster_(cluster), random_(random) {
  const topology::Topology& topology = cluster_.topology();
  do {
    space_ = random_.Pick(topology.namespaces).name;
  } while (topology.HomeOf(*topology.FindNamespace(space_)) != nullptr);
  loss_ = random_.OneIn(2) ? 0.1 * random_.NextUnit() : 0;
  again_ = 0.05 + 0.45 * random_.NextUnit();
  for (const topology::Region& region : topology.regions) {
    if (ReplicasIn(region.id) != 0) clients_.push_back({region.id, {}});
  }
}

void TypeWorkload::Start() {
  for (std::size_t client = 0; client < clients_.size(); ++client) Think(client);
}

void TypeWorkload::Think(std::size_t client) {
  if (stopped_) return;
  cluster_.queue().After(DrawMilliseconds(random_, kThinkMostMs), [this, client] {
    if (!stopped_) Begin(client);
  });
}

std::size_t TypeWorkload::ReplicasIn(RegionId region) const {
  const topology::Topology& topology = cluster_.topology();
  const auto& replicas =
      topology.FindPlacement(topology.FindNamespace(space_)->placement)->replicas;
  const auto at = replicas.find(region);
  return at == replicas.end() ? 0 : at->second;
}

void TypeWorkload::Begin(std::size_t client) {
  Try attempt;
  attempt.client = client;
  attempt.op = history_.size();
  TypeOp& op = history_.emplace_back();
  op.id = attempt.op;
  op.region = clients_[client].region;
  DrawWhat(op);
  if (gives_ends_ && random_.OneIn(3)) DrawEnd(op);
  if (op.kind == TypeOpKind::kIncrement) DrawContributor(client, op);
  const api::RequestOptions options = DrawOptions();
  op.copies = api::ReplicasAsked(options, ReplicasIn(op.region));
  op.sloppy = options.sloppy;
  const auto page = static_cast<std::uint32_t>(random_.Between(1, 3));
  attempt.command =
      CommandOf(op, {op.key.first, op.key.second, options, op.element}, page, random_.OneIn(2));
  if (op.contributor.empty() && options.level == api::Level::kLocalQuorum && random_.OneIn(4)) {
    attempt.command = InTransaction(attempt.command);
  }
  op.invoked = cluster_.queue().now();
  tries_.push_back(0);
  ++busy_;
  Send(std::move(attempt));
}

void TypeWorkload::DrawWhat(TypeOp& op) {
  const std::uint64_t place = random_.Below(10);
  const std::string own = "types-" + std::to_string(op.region.value);
  op.key = {space_, place < 3 ? "types-kept" : place < 7 ? "types" : own};
  const bool is_kept = place < 3;
  const std::uint64_t what = random_.Below(10);
  if (what < 5) {  // a counter
    const bool is_field = random_.OneIn(4);
    op.of = is_field ? crdt::Kind::kMap : crdt::Kind::kCounter;
    op.element = is_field ? api::FieldElement("visits") : api::CounterElement();
    op.by = static_cast<std::int64_t>(random_.Between(1, kByMost));
    if (random_.OneIn(4)) op.by = -op.by;
    if (!is_kept && random_.OneIn(8)) op.kind = TypeOpKind::kDelete;
    return;
  }
  const bool is_member = what < 8;
  const std::string name(1, static_cast<char>('a' + random_.Below(3)));
  op.of = is_member ? crdt::Kind::kSet : crdt::Kind::kMap;
  op.element = is_member ? api::MemberElement(name) : api::FieldElement(name);
  op.kind = !is_kept && random_.OneIn(3) ? TypeOpKind::kDelete : TypeOpKind::kPut;
  if (op.kind == TypeOpKind::kDelete && random_.OneIn(4)) op.element.clear();
}

void TypeWorkload::DrawEnd(TypeOp& op) {
  if (op.kind == TypeOpKind::kDelete) return;
  op.key.second = kEnding;
  if (!random_.OneIn(3) || !ended_.insert(op.of).second) return;
  op.kind = TypeOpKind::kDelete;
  op.element.clear();
  op.ttl = kClocksApart + DrawMilliseconds(random_, 2000);
}

void TypeWorkload::DrawContributor(std::size_t client, TypeOp& op) {
  const std::uint64_t kind = random_.Below(4);
  if (kind == 0) return;
  const WallTime clock = cluster_.at(AnyNode(op)).Now().wall;
  const Bytes generation = std::to_string(random_.OneIn(4) ? 0 : EpochMilliseconds(clock) / 1000);
  if (kind == 1) {  // an id for this one alone
    op.contributor = generation + ".op-" + std::to_string(op.id);
    op.nth = 1;
    op.total = op.by;
    return;
  }
  Contribution& before = clients_[client].contributions[{op.key, op.element}];
  if (before.name.empty() || random_.OneIn(4)) {
    before = {0, 0, generation + Bytes(kOfClient) + std::to_string(op.id)};
  }
  op.contributor = before.name;
  op.nth = before.nth + 1;
  op.total = before.total + op.by;
}

api::RequestOptions TypeWorkload::DrawOptions() {
  api::RequestOptions options;
  options.timeout_ms = static_cast<std::uint32_t>(random_.Between(200, 1500));
  options.sloppy = random_.OneIn(2);
  const std::uint64_t level = random_.Below(10);
  if (level == 0) options.level = api::Level::kOne;
  if (level == 1) options.level = api::Level::kAll;
  if (level == 2) options.level = api::Level::kEachQuorum;
  if (level == 3) options.level = api::Level::kGlobalQuorum;
  return options;
}

ProcessId TypeWorkload::AnyNode(const TypeOp& op) {
  return NodeProcess(op.region, random_.Pick(cluster_.topology().FindRegion(op.region)->nodes).id);
}

// Who is no primary passes it on, and so does one that is being filled.
bool TypeWorkload::MayBePassedOn(ProcessId node, const KeyName& key) const {
  if (repeats_) return true;
  if (!cluster_.IsUp(node)) return false;
  const topology::Namespace* space = cluster_.topology().FindNamespace(key.first);
  const topology::Ring& ring = cluster_.ring(node.region);
  const auto partition = ring.PartitionOfToken(space->placement, TokenOf(space->id, key.second));
  const local::Replica& replica = cluster_.ring_node(node).replica();
  return !ring.ListOf(partition)->IsPrimary({node.number}) || !replica.HasStarted() ||
         replica.log().IsIncomplete(partition) || cluster_.WasReplaced(node);
}

void TypeWorkload::NoteUnheardTtl(TypeOp& op) const {
  if (op.kind != TypeOpKind::kIncrement || !ended_.contains(op.of) || op.key.second != kEnding)
    return;
  const topology::Namespace& space = *cluster_.topology().FindNamespace(space_);
  const Bytes start = crdt::StorageKey({space.placement, space.id, op.key.second, {}});
  for (const ProcessId node : cluster_.nodes()) {
    if (node.region != op.region || !cluster_.IsUp(node)) continue;
    const WallTime now = cluster_.at(node).Now().wall;
    types::KeyView view(space.policy, EpochMilliseconds(now));
    OrStop(
        cluster_.at(node).disk().Scan(Column::kData, start, start + '\xff', [&](const Entry& one) {
          const ByteView element = crdt::ElementOf(one.key);
          if (!view.Add(element, OrStop(crdt::DecodeRow(one.value)))) return true;
          if (crdt::KindOf(element) != op.of || !view.HeaderOf(op.of).timers.empty()) return true;
          for (const types::Content& content : view.contents()) {
            const WallTime began =
                types::Bounds::Of(content.stamp, content.lineage).lowest_stamp.wall();
            op.unheard_since = std::min(op.unheard_since, cluster_.now() - (now - began));
          }
          return true;
        }));
  }
}

void TypeWorkload::Deliver(const Try& attempt, ProcessId node, SimCluster::Answered answered) {
  if (random_.Chance(loss_)) return;
  cluster_.queue().After(DrawMilliseconds(random_, 1), [this, attempt, node, answered] {
    TypeOp& op = history_[attempt.op];
    op.may_repeat |= MayBePassedOn(node, op.key);
    NoteUnheardTtl(op);
    cluster_.Ask(node, attempt.command, answered);
  });
}

void TypeWorkload::Send(Try attempt) {
  attempt.number = ++tries_[attempt.op];
  ++attempt.times;
  TypeOp& op = history_[attempt.op];
  const ProcessId node = AnyNode(op);
  cluster_.trace().Add(cluster_.queue().now(),
                       "client of types asks " + ToString(node) + ": " + ToString(op));
  api::RequestOptions& options = api::OnKeyOf(attempt.command).options;
  const Duration patience = milliseconds(options.timeout_ms) + kPatienceBeyond;
  options.begin_by_us =
      PeerClock::Told(cluster_.at(node).ClockAt(cluster_.queue().now() + patience));
  cluster_.queue().After(patience, [this, attempt] {
    if (IsCurrent(attempt)) OnFailure(attempt, true, "no answer");
  });
  Deliver(attempt, node, [this, attempt](const api::ClientAnswer& answer) {
    if (random_.Chance(loss_)) return;
    cluster_.queue().After(DrawMilliseconds(random_, 1), [this, attempt, answer] {
      const bool is_inside = api::WriteIn<api::Transact>(attempt.command) != nullptr;
      if (IsCurrent(attempt)) OnAnswer(attempt, is_inside ? AnswerInside(answer) : answer);
    });
  });
}

void TypeWorkload::SendOnceMore(Try attempt) {
  const ProcessId node = AnyNode(history_[attempt.op]);
  api::OnKeyOf(attempt.command).options.begin_by_us = 0;
  Deliver(attempt, node, [](const api::ClientAnswer&) {});
}

// Only what cannot undo what others did meanwhile.
bool TypeWorkload::MayTryAgain(const Try& attempt) const {
  return attempt.times < kTypeTriesMax && !api::IsOnce(attempt.command);
}

void TypeWorkload::OnFailure(const Try& attempt, bool maybe, std::string message) {
  TypeOp& op = history_[attempt.op];
  op.message = std::move(message);
  // What one try may have done is not taken back by the next one's failure.
  op.fate = maybe || op.fate == Fate::kMaybe ? Fate::kMaybe : Fate::kFailed;
  if (!MayTryAgain(attempt) || random_.OneIn(4)) return Finish(attempt);
  op.may_repeat = true;
  Send(attempt);
}

void TypeWorkload::OnAnswer(Try attempt, const api::ClientAnswer& answer) {
  if (answer.status != api::Status::kOk && answer.status != api::Status::kNotFound) {
    return OnFailure(attempt, answer.maybe, answer.message);
  }
  TypeOp& op = history_[attempt.op];
  if (auto* const write = std::get_if<api::WriteCommand>(&attempt.command)) {
    if (auto* const clear = std::get_if<api::Clear>(write)) {
      clear->after = OrStop(Decode<api::Cleared>(answer.values.front())).next;
      op.fate = Fate::kMaybe;  // until the last page is gone
      if (!clear->after.empty()) {
        attempt.times = 0;
        return Send(std::move(attempt));
      }
    }
  }
  op.fate = Fate::kAcked;
  op.message.clear();
  if (op.ttl != Duration{} && answer.status == api::Status::kNotFound) {
    op.fate = Fate::kFailed;
    ended_.erase(op.of);
  }
  if (!op.contributor.empty() && random_.Chance(again_)) SendOnceMore(attempt);
  Finish(attempt);
}

void TypeWorkload::Finish(const Try& attempt) {
  ++tries_[attempt.op];  // whatever still comes is too late
  TypeOp& op = history_[attempt.op];
  op.ended = cluster_.queue().now();
  NoteUnheardTtl(op);
  if (op.contributor.find(kOfClient) != Bytes::npos && op.may_be_done()) {
    clients_[attempt.client].contributions[{op.key, op.element}] = {op.nth, op.total,
                                                                    op.contributor};
  }
  cluster_.trace().Add(op.ended, "client of types ends " + ToString(op));
  if (op.ttl != Duration{}) op.ended += op.ttl + kClocksApart;
  last_end_ = std::max(last_end_, op.ended);
  --busy_;
  Think(attempt.client);
}

}  // namespace meridian::sim
