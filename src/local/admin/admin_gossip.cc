#include "local/admin/admin_gossip.h"

#include "base/hash.h"

namespace meridian::local {
namespace {

constexpr Duration kRoundInterval = std::chrono::seconds(1);
// These bound the answer to one pull. All revocations fit into the first.
constexpr std::size_t kBytesInRegion = std::size_t{256} << 10;
constexpr std::size_t kBytesBetweenRegions = std::size_t{16} << 10;

}  // namespace

RecordSet& AdminGossip::Of(AdminSet set) {
  if (set == AdminSet::kHeldHomes) return held_homes_;
  return set == AdminSet::kEvents ? events_ : revocations_;
}

bool AdminGossip::Trusts(RegionId region) const {
  return region == ring_.self().region ||
         (ring_.topology().FindRegion(region) != nullptr && !ring_.topology().IsRemoved(region));
}

std::vector<ProcessId> AdminGossip::Peers(Role role) const {
  std::vector<ProcessId> peers;
  if (role == Role::kNode) {
    for (const NodeId node : ring_.Nodes()) peers.push_back(ring_.Process(node));
  } else {
    const bool crosses_regions = IsGateway() && ring_.removed() == Epoch{};
    for (const topology::Region& region : ring_.topology().regions) {
      const bool is_linked = crosses_regions && !ring_.topology().IsRemoved(region.id);
      if (region.id != ring_.self().region && !is_linked) continue;
      for (const auto& gateway : region.gateways) peers.push_back({region.id, role, gateway.id});
    }
  }
  std::erase(peers, ring_.self());
  return peers;
}

void AdminGossip::SendToAll(const Bytes& body) {
  if (!IsOn()) return;
  for (const Role role : {Role::kGateway, Role::kNode}) {
    for (const ProcessId peer : Peers(role)) turn_.Send(peer, body);
  }
}

std::uint64_t AdminGossip::Draw(Moment now) {
  return HashOf(ToString(ring_.self()), EpochMilliseconds(now.wall) + ++draws_);
}

void AdminGossip::Publish(AdminSet set, const Bytes& key, const Bytes& value) {
  if (Of(set).Merge(key, value)) SendToAll(Pack(AdminRecords{set, true, {{key, value}}}));
}

void AdminGossip::Greet(ProcessId peer) {
  if (!IsOn()) return;
  for (const AdminSet set : {AdminSet::kRevocations, AdminSet::kHeldHomes}) {
    if (Of(set).records().empty()) continue;
    turn_.Send(peer, Pack(AdminRecords{set, false, Of(set).Differing({}, 0, kBytesInRegion)}));
  }
}

StartRecords AdminGossip::StartRecordsFor(ProcessId peer) const {
  if (!Trusts(peer.region)) return {};
  return {{revocations_.records().begin(), revocations_.records().end()},
          {held_homes_.records().begin(), held_homes_.records().end()}};
}

// The others of the region may learn the format from a view, so the news goes ahead of that.
void AdminGossip::Learn(ProcessId from, const StartRecords& records) {
  if (!Trusts(from.region)) return;
  const auto learn = [this](AdminSet set, const std::vector<AdminRecord>& told) {
    AdminRecords news{set, false, {}};
    for (const auto& [key, value] : told) {
      if (Of(set).Merge(key, value)) news.records.emplace_back(key, value);
    }
    if (!news.records.empty()) SendToAll(Pack(news));
  };
  learn(AdminSet::kRevocations, records.revocations);
  learn(AdminSet::kHeldHomes, records.held_homes);
}

void AdminGossip::On(Moment, ProcessId from, const AdminDigests& digests) {
  for (const AdminSet set : kAdminSets) {
    if (digests.Of(set) != Of(set).digest())
      turn_.Send(from, Pack(AdminPull{set, Of(set).buckets()}));
  }
}

// The first bucket is drawn, or those in which the peer is ahead could use up every answer.
void AdminGossip::On(Moment now, ProcessId from, const AdminPull& pull) {
  const bool is_near = from.region == ring_.self().region;
  const AdminRecords answer{
      pull.set, false,
      Of(pull.set).Differing(pull.buckets, Draw(now),
                             is_near ? kBytesInRegion : kBytesBetweenRegions)};
  if (!answer.records.empty()) turn_.Send(from, Pack(answer));
}

void AdminGossip::On(Moment, ProcessId, const AdminRecords& received) {
  if (received.set > kAdminSets.back()) return;
  AdminRecords news{received.set, true, {}};
  for (const auto& [key, value] : received.records) {
    const bool is_new = Of(received.set).Merge(key, value);
    if (is_new && received.is_push && IsGateway()) news.records.emplace_back(key, value);
  }
  if (!news.records.empty()) SendToAll(Pack(news));
}

bool AdminGossip::Take(Moment now, const Message& message) {
  const auto take = [&](const auto& decoded) {
    if (Trusts(message.from.region)) On(now, message.from, decoded);
    return true;
  };
  if (const auto digests = UnpackIf<AdminDigests>(message.body)) return take(*digests);
  if (const auto pull = UnpackIf<AdminPull>(message.body)) return take(*pull);
  if (const auto records = UnpackIf<AdminRecords>(message.body)) return take(*records);
  return false;
}

// A node tells only one node and one gateway, so its cost does not grow with its region.
void AdminGossip::Tick(Moment now) {
  if (now.monotonic < NextDeadline()) return;
  next_round_ = now.monotonic + kRoundInterval;
  const Bytes digests =
      Pack(AdminDigests{revocations_.digest(), events_.digest(), {held_homes_.digest()}});
  if (IsGateway()) return SendToAll(digests);
  for (const Role role : {Role::kGateway, Role::kNode}) {
    const std::vector<ProcessId> peers = Peers(role);
    if (!peers.empty()) turn_.Send(peers[Draw(now) % peers.size()], digests);
  }
}

Instant AdminGossip::NextDeadline() const {
  const bool is_empty =
      revocations_.records().empty() && events_.records().empty() && held_homes_.records().empty();
  return is_empty || !IsOn() ? kNever : next_round_;
}

}  // namespace meridian::local
