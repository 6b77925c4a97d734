#include "wan/shipping/remote_region.h"

#include <algorithm>

#include "base/check.h"

namespace meridian::wan {
namespace {

constexpr Duration kAliveFor = std::chrono::seconds(3);
constexpr Duration kReadTimeout = std::chrono::seconds(2);
constexpr Duration kSilentFor = std::chrono::seconds(20);
constexpr Duration kTakesOverFor = std::chrono::seconds(3);
// So often it is looked how far the watermark has come, while anything happens.
constexpr Duration kMarkEvery = std::chrono::milliseconds(250);
// Who joins says each second by whom it is filled, and has so long to say it first.
constexpr Duration kFilledElsewhereFor = std::chrono::seconds(4);
constexpr Duration kSlowPageWait = std::chrono::seconds(5);

}  // namespace

RemoteRegion::RemoteRegion(const topology::Ring& ring, RegionId id, ReplicaProgress& view,
                           Turn& turn, std::uint64_t boot_id, OutboxOptions options)
    : ring_(ring),
      id_(id),
      view_(view),
      turn_(turn),
      outbox_(boot_id, options),
      // The ids of one gateway's reads, for all its remote regions, must differ.
      last_read_id_(boot_id + (std::uint64_t{id.value} << 48)),
      watermark_(view, outbox_) {
  MERIDIAN_CHECK(id != ring.self().region);
}

bool RemoteRegion::Concerns(crdt::PartitionKey key) const {
  const topology::Placement* placement = ring_.topology().FindPlacement(key.placement);
  return placement != nullptr && placement->IsSharedWith(id_);
}

std::size_t RemoteRegion::GatewaysAlive(Moment now) const {
  const auto alive = std::ranges::count_if(
      heard_, [&](const auto& gateway) { return now.monotonic - gateway.second < kAliveFor; });
  return static_cast<std::size_t>(alive);
}

// After a silence it is believed nothing until it has said what it holds: it may have lost what it
// had acknowledged.
void RemoteRegion::OnHeard(Moment now, ProcessId gateway) {
  MERIDIAN_CHECK(gateway.region == id_);
  const bool returns = !Alive(now);
  heard_[gateway] = now.monotonic;
  if (!returns) return;
  outbox_.OnReturn();
  outbox_.ForgetHeldDots();
  Send(now, HeldDotsRequest{ring_.self().region});
}

// The region's gateways that are alive; all of them when none is known to be.
std::vector<ProcessId> RemoteRegion::Listening(Moment now) const {
  std::vector<ProcessId> all;
  for (const topology::Gateway& gateway : region().gateways) {
    all.push_back({id_, Role::kGateway, gateway.id});
  }
  std::vector<ProcessId> alive = all;
  std::erase_if(alive, [&](ProcessId process) {
    const auto heard = heard_.find(process);
    return heard == heard_.end() || now.monotonic - heard->second >= kAliveFor;
  });
  return alive.empty() ? all : alive;
}

void RemoteRegion::Send(Moment now, const WanMessage& message) {
  const std::vector<ProcessId> targets = Listening(now);
  if (!targets.empty()) turn_.Send(targets[rotation_++ % targets.size()], Pack(message));
}

void RemoteRegion::TellInOrder(Moment now, const WanMessage& message) {
  const std::vector<ProcessId> targets = Listening(now);
  if (!targets.empty()) turn_.Send(targets.front(), Pack(message));
}

// One gateway there, so that pieces meet; those of all regions spread over those of each.
std::optional<ProcessId> RemoteRegion::WayForRows(Moment now, const LinkGauge* links) const {
  std::vector<ProcessId> targets = Listening(now);
  if (links != nullptr) {
    std::erase_if(targets, [&](ProcessId process) { return !links->RoomTo(process); });
  }
  if (targets.empty()) return std::nullopt;
  return targets[(ring_.self().region.value + ring_.self().number) % targets.size()];
}

void RemoteRegion::SendRows(Moment now, const LinkGauge* links) {
  const std::optional<ProcessId> way = WayForRows(now, links);
  // What is in flight may have been lost with the connection, or with the gateway there.
  if (way && way != way_) outbox_.SendAllAgain();
  way_ = way;
  if (way_ && credits_.contains(*way_)) outbox_.SetCredit(credits_.at(*way_));
  std::size_t room = way_ ? SIZE_MAX : 0;
  if (way_ && links != nullptr) room = *links->RoomTo(*way_);
  while (auto parcel = outbox_.Next(now.monotonic, room)) {
    MERIDIAN_CHECK(way_.has_value() && way_->region == id_ && !is_paused_);
    turn_.Send(*way_, Pack(parcel->message));
    room -= std::min(room, parcel->bytes);
  }
}

void RemoteRegion::OfferPage(RegionFillRows page) {
  if (is_paused_) return;
  outbox_.OfferPage(std::move(page), from_log_);
}

void RemoteRegion::SendToAll(const WanMessage& message) {
  const Bytes body = Pack(message);
  for (const topology::Gateway& gateway : region().gateways) {
    turn_.Send({id_, Role::kGateway, gateway.id}, body);
  }
}

void RemoteRegion::SetShare(Moment now, std::size_t index, std::size_t count) {
  MERIDIAN_CHECK(index < count);
  if (index == share_index_ && count == share_count_) return;
  share_index_ = index;
  share_count_ = count;
  takes_over_until_ = now.monotonic + kTakesOverFor;
  // Otherwise it has been asked already, and its answer is about all partitions.
  if (outbox_.knows_held_dots()) Send(now, HeldDotsRequest{ring_.self().region});
  outbox_.ForgetHeldDots();
  measured_at_ = UINT64_MAX;
}

void RemoteRegion::DropReleased(Moment now) {
  for (const topology::Placement& placement : ring_.topology().placements) {
    if (!placement.HasReleased(id_) && !placement.HasReleased(ring_.self().region)) continue;
    outbox_.Withdraw(placement.id);
    for (std::uint32_t p = 0; p < ring_.topology().partitions(); ++p) {
      const crdt::PartitionKey key{placement.id, {static_cast<std::uint16_t>(p)}};
      log_ages_.Update(now.wall, key, {});
      owed_.erase(key);
    }
  }
}

bool RemoteRegion::IsMyShare(crdt::PartitionKey key) const {
  return key.partition.value % share_count_ == share_index_;
}

bool RemoteRegion::IsOwn(Actor actor) const {
  return actor.region() == ring_.self().region;
}

// This region's own origin at any time; of others only what was lacking when the region last asked:
// what they mint since comes from them.
crdt::SeenVector RemoteRegion::Wanted(crdt::PartitionKey key) const {
  crdt::SeenVector wanted = view_.Settled(key).Only([this](Actor actor) { return IsOwn(actor); });
  if (const auto owed = owed_.find(key); owed != owed_.end()) wanted.Merge(owed->second);
  return wanted;
}

// A partition whose source here has gone is offered again, by another node.
void RemoteRegion::OnRefills(const std::vector<local::RefillsFrom>& refills) {
  for (const auto& [source, partitions] : refills) {
    for (const crdt::PartitionKey key : partitions) {
      if (source.region != ring_.self().region || view_.Offers({source.number}, key)) {
        offers_.OnUnderWay(pumped_at_, key);
      }
    }
  }
}

void RemoteRegion::OnHeldDots(const HeldDots& held_dots) {
  OnRefills(held_dots.refills);
  const auto named = [&](Actor actor) {
    return std::ranges::find(held_dots.origins, actor.region()) != held_dots.origins.end();
  };
  const bool asks_for_others = std::ranges::any_of(
      held_dots.origins, [&](RegionId origin) { return origin != ring_.self().region; });
  std::map<crdt::PartitionKey, const crdt::SeenVector*> theirs;
  for (const crdt::PartitionSeen& partition : held_dots.partitions) {
    theirs[partition.key] = &partition.seen;
  }
  for (const crdt::PartitionKey key : view_.partitions()) {
    const auto at = theirs.find(key);
    const crdt::SeenVector held = at == theirs.end() ? crdt::SeenVector{} : *at->second;
    // What is settled here and not in their word is lacking there, whatever was acked before.
    const crdt::SeenVector lacking = view_.Settled(key).Only(named).Without(held);
    if (outbox_.NotHeld(key, lacking) != lacking) watermark_.Doubt(key);
    outbox_.Believe(key, held, lacking);
    if (!asks_for_others || offers_.IsOpen(key)) continue;
    owed_[key] = lacking.Only([this](Actor actor) { return !IsOwn(actor); });
  }
  if (named(Actor::Of(ring_.self().region, {}, 0))) outbox_.HeldDotsKnown();
  look_ = true;
  measured_at_ = UINT64_MAX;
}

void RemoteRegion::SendHeldDots(std::vector<RegionId> origins, std::optional<ProcessId> to) {
  HeldDots held_dots{std::move(origins), {}, view_.Refills()};
  for (const crdt::PartitionKey key : view_.partitions()) {
    if (!Concerns(key)) continue;
    crdt::SeenVector held = view_.HeldInBothLayouts(key, held_dots.origins);
    if (!held.empty()) held_dots.partitions.push_back({key, std::move(held)});
  }
  if (to) {
    turn_.Send(*to, Pack(held_dots));
  } else {
    SendToAll(held_dots);
  }
}

void RemoteRegion::Beat(Moment now) {
  if (!outbox_.knows_held_dots() || offers_.HasOpen()) {
    Send(now, HeldDotsRequest{ring_.self().region});
  }
  // On a very slow link the receivers believe that they are stuck, and would begin again elsewhere.
  if (!outbox_.HasPageOlderThan(now.monotonic - kSlowPageWait)) offers_.Beat(now.monotonic);
  look_ = true;
  Measure(now);
  wan::Heartbeat beat;
  beat.mutations = backlog_.mutations;
  beat.bytes = backlog_.bytes;
  if (backlog_.oldest) {
    beat.oldest_ms = static_cast<std::uint64_t>(Milliseconds(backlog_.oldest->time_since_epoch()));
  }
  beat.digest = {view_.SettledDigest(id_)};
  beat.epoch = ring_.topology().epoch.value;
  // Who does not know what either side holds has no word on how far they are apart.
  const bool knows = view_.ready() && outbox_.knows_held_dots();
  // In a region that is away, one node outside the quorum may still show what was collected.
  const bool is_away = ring_.topology().IsAway(id_);
  if (const auto complete = CompleteFor(now); knows && complete && !is_away) {
    beat.complete_until_ms = EpochMilliseconds(now.wall - *complete);
  }
  beat.share = knows ? static_cast<std::uint32_t>(share_index_) : 0;
  beat.shares = knows ? static_cast<std::uint32_t>(share_count_) : 0;
  // To all of them: each tells its operators how far its region is behind.
  SendToAll(beat);
}

// Of the partitions that this gateway ships: what the others ship, only they know of. What was fed
// here may be on its way before a node reports it; what is reported may not have been fed.
void RemoteRegion::Measure(Moment now) {
  UpdateWatermark();
  const bool nothing_waits = backlog_.mutations == 0 && outbox_.idle();
  if (measured_at_ == view_.changes() && nothing_waits) return;
  measured_at_ = view_.changes();
  const auto own = [this](Actor actor) { return IsOwn(actor); };
  // Rows that were refused go back to the logs, and are no younger for that.
  const WallTime refused_since = std::exchange(backlog_, {}).oldest.value_or(now.wall);
  std::uint64_t in_logs = 0;
  for (const crdt::PartitionKey key : view_.partitions()) {
    crdt::SeenVector waiting;
    if (Concerns(key) && IsMyShare(key)) {
      crdt::SeenVector minted = view_.OwnUnion(key);
      minted.Merge(outbox_.OnWay(key).Only(own));
      const crdt::SeenVector behind = outbox_.NotHeld(key, minted);
      backlog_.mutations += behind.Count();
      waiting = outbox_.Missing(key, behind);
    }
    in_logs += waiting.Count();
    // The rest is fresh, and will be fed in a moment.
    log_ages_.Update(outbox_.Rests(key) ? refused_since : now.wall, key,
                     waiting.Common(view_.Settled(key)));
  }
  if (backlog_.mutations == 0) return;
  backlog_.bytes = outbox_.waiting_bytes() + in_logs * outbox_.usual_row_bytes();
  const auto oldest_stamp = outbox_.OldestStamp(ring_.self().region);
  backlog_.oldest = std::min({now.wall, log_ages_.Oldest().value_or(now.wall),
                              oldest_stamp ? oldest_stamp->wall() : now.wall});
  backlog_.age = now.wall - *backlog_.oldest;
}

void RemoteRegion::UpdateWatermark() {
  watermark_.Update([this](crdt::PartitionKey key) { return Concerns(key) && IsMyShare(key); });
}

std::optional<Duration> RemoteRegion::CompleteFor(Moment now) const {
  const std::optional<Instant> reached = watermark_.Lowest();
  if (!reached || !outbox_.knows_held_dots()) return std::nullopt;
  return std::max<Duration>(now.monotonic - *reached, {});
}

void RemoteRegion::SetBootstraps(Moment now, bool bootstraps) {
  if (bootstraps == this->bootstraps()) return;
  from_log_ = bootstraps ? Priority::kBootstrap : Priority::kCatchUp;
  waits_until_ = bootstraps ? now.monotonic + kFilledElsewhereFor : Instant{};
}

void RemoteRegion::OnFillNotice(Moment now, const FillNotice& notice) {
  const bool is_mine = notice.source == ring_.self().region;
  waits_until_ = is_mine ? Instant{} : now.monotonic + kFilledElsewhereFor;
}

// What was queued before the wait, or was believed missing then, would arrive a second time.
void RemoteRegion::FollowFillSource(Moment now) {
  // The region chooses its source anew after a silence.
  if (bootstraps() && !Alive(now)) waits_until_ = now.monotonic + kFilledElsewhereFor;
  const bool waits = bootstraps() && now.monotonic < waits_until_;
  if (std::exchange(is_waiting_, waits) == waits) return;
  if (waits) {
    outbox_.WithdrawBacklog();
    owed_.clear();
    read_id_ = 0;
    read_deadline_ = kNever;
  } else {
    outbox_.ForgetHeldDots();
    Send(now, HeldDotsRequest{ring_.self().region});
  }
}

// In turn, so that a dot whose row is gone on one node is asked of the next.
std::optional<NodeId> RemoteRegion::HolderOf(Moment now, crdt::PartitionKey key,
                                             const crdt::SeenVector& missing) const {
  std::vector<NodeId> holders = view_.HoldersOf(key, missing);
  std::erase_if(holders, [&](NodeId node) {
    const auto silent = silent_until_.find(node);
    return silent != silent_until_.end() && now.monotonic < silent->second;
  });
  if (holders.empty()) return std::nullopt;
  const auto reads = reads_of_.find(key);
  return holders[reads == reads_of_.end() ? 0 : reads->second % holders.size()];
}

// What is not settled yet was in the hands of another gateway when the share was taken over from
// it.
crdt::SeenVector RemoteRegion::Fresh(crdt::PartitionKey key) const {
  return view_.OwnUnion(key).Without(view_.Settled(key));
}

void RemoteRegion::LookForMissing(Moment now) {
  const bool takes_over = now.monotonic < takes_over_until_;
  if (takes_over && Read(now, Priority::kLive)) return;
  if (bootstraps() && !MayFill()) return;
  if (outbox_.HasRoom(from_log_)) Read(now, from_log_);
}

// One node is asked for all that it has of what is missing. Which one, the first partition says; so
// each look begins behind the one that said so last, or a partition whose rows nobody can give
// would keep the others waiting.
bool RemoteRegion::Read(Moment now, Priority priority) {
  // One read is under way at a time, and none before the region has said what it holds.
  MERIDIAN_CHECK(read_id_ == 0 && outbox_.knows_held_dots());
  look_ = false;
  local::LogRead read{last_read_id_ + 1, {}};
  const bool has_pages = priority != Priority::kLive;
  std::optional<NodeId> from;
  const auto& keys = view_.partitions();
  const auto first = std::ranges::upper_bound(keys, look_after_) - keys.begin();
  for (std::size_t i = 0; i < keys.size(); ++i) {
    const auto key = keys[(static_cast<std::size_t>(first) + i) % keys.size()];
    if (!Concerns(key) || !IsMyShare(key) || outbox_.Rests(key)) continue;
    if (priority != Priority::kLive && offers_.IsOpen(key)) continue;
    crdt::SeenVector missing =
        outbox_.Missing(key, priority == Priority::kLive ? Fresh(key) : Wanted(key));
    if (missing.empty()) continue;
    const std::optional<NodeId> holder = HolderOf(now, key, missing);
    if (!holder || (from && *from != *holder)) continue;
    if (!from) look_after_ = key;
    from = holder;
    read.wanted.push_back({key, std::move(missing)});
    ++reads_of_[key];
    if (has_pages && offers_.MayOffer(key)) read.pageable.push_back(key);
  }
  if (!from) return false;
  std::ranges::sort(read.pageable);
  read_id_ = ++last_read_id_;
  read_at_ = now.monotonic;
  read_from_ = *from;
  read_as_ = priority;
  read_deadline_ = now.monotonic + kReadTimeout;
  turn_.Send(ring_.Process(*from), local::Pack(read));
  return true;
}

// What is of other origins the region names again if it still lacks it.
void RemoteRegion::OnTrimmed(Moment now, const local::Trimmed& trimmed) {
  if (read_id_ == 0 || trimmed.id != read_id_) return;
  Send(now, RegionTrimmed{trimmed.partitions, read_from_});
  for (const crdt::PartitionSeen& one : trimmed.partitions) {
    offers_.OnOffered(now.monotonic, one.key);
    owed_.erase(one.key);
  }
  if (read_as_ != Priority::kLive) offered_in_ = read_id_;
}

void RemoteRegion::OnLogRows(const local::LogRows& rows) {
  if (read_id_ == 0 || rows.id != read_id_) return;
  read_id_ = 0;
  read_deadline_ = kNever;
  silent_until_.erase(read_from_);
  bool taken = false;
  for (const crdt::EncodedRow row : rows.rows) {
    const auto key = ring_.PartitionOfToken(row.placement(), row.token());
    if (!Concerns(key) || !outbox_.Offer({key, row}, read_as_)) continue;
    taken = true;
    for (const crdt::StampedDot& version : row.versions()) {
      if (IsOwn(version.dot.actor)) log_ages_.OnRead(key, version.dot, version.stamp.wall());
    }
  }
  // Nothing but orphans, or no room: asking again at once would bring the same.
  look_ = taken || offered_in_ == rows.id;
  Pace(read_at_, rows.rows.ApproximateBytes());
}

void RemoteRegion::Pace(Instant since, std::size_t bytes) {
  if (!bootstraps()) return;
  const std::chrono::duration<double> takes(static_cast<double>(bytes) /
                                            static_cast<double>(fill_rate_));
  fills_after_ = std::max(fills_after_, since) + std::chrono::duration_cast<Duration>(takes);
}

bool IsPausedTowards(const topology::Ring& ring, RegionId other) {
  return ring.removed() == Epoch{} && ring.topology().LinkBetween(ring.self().region, other).paused;
}

void RemoteRegion::Pump(Moment now, const LinkGauge* links) {
  pumped_at_ = now.monotonic;
  FollowFillSource(now);
  if (now.monotonic >= next_mark_) {
    next_mark_ = now.monotonic + kMarkEvery;
    UpdateWatermark();
  }
  if (now.monotonic >= read_deadline_) {
    silent_until_[read_from_] = now.monotonic + kSilentFor;
    read_id_ = 0;
    read_deadline_ = kNever;
    look_ = true;
  }
  is_paused_ = IsPausedTowards(ring_, id_);
  if (is_paused_) return outbox_.WithdrawAll();
  if (look_ && read_id_ == 0 && outbox_.knows_held_dots() && view_.ready()) LookForMissing(now);
  SendRows(now, links);
}

Instant RemoteRegion::NextDeadline() const {
  // Without a way there is nothing to wait for; a heartbeat or the next beat looks again.
  const bool is_paced = look_ && bootstraps() && read_id_ == 0 && fills_after_ > pumped_at_;
  if (way_ && is_paced) return std::min(fills_after_, outbox_.NextDeadline());
  return way_ ? std::min(outbox_.NextDeadline(), read_deadline_) : read_deadline_;
}

}  // namespace meridian::wan
