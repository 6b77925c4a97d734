#include "local/transfer/disk_check.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "base/big_endian.h"
#include "base/check.h"
#include "base/fail_stop.h"

namespace meridian::local {
namespace {

constexpr ByteView kMarkKey = "mark";
constexpr std::uint8_t kMarkVersion = 1;

using Remembered = std::pair<std::uint32_t, std::uint64_t>;  // incarnation, mark

Bytes KnownKey(NodeId node) {
  Bytes key = "known";
  AppendBigEndian(key, node.value);
  return key;
}

}  // namespace

DiskCheck::DiskCheck(const topology::Ring& ring, Turn& turn, Replica& replica,
                     DiskCheckOptions options, std::uint64_t nonce)
    : ring_(ring), turn_(turn), replica_(replica), options_(options), nonce_(nonce) {
  for (const NodeId node : ring_.Nodes()) {
    if (node.value != ring_.self().number) peers_[node] = {};
  }
}

void DiskCheck::Start(Moment now) {
  stored_incarnation_ = replica_.minter().latest();
  if (const auto stored = OrStop(turn_.Get(Column::kMeta, kMarkKey))) {
    stored_mark_ = OrStop(DecodeVersioned<std::uint64_t>(kMarkVersion, *stored));
  }
  for (auto& [node, peer] : peers_) {
    const auto stored = OrStop(turn_.Get(Column::kMeta, KnownKey(node)));
    if (!stored) continue;
    std::tie(peer.incarnation, peer.mark) =
        OrStop(DecodeVersioned<Remembered>(kMarkVersion, *stored));
  }
  judged_by_ = now.monotonic + options_.grace;
  next_ = now.monotonic + options_.ask_again;
  AskSilent();
  Judge(now);
}

// A node that has answered and left is not asked again if it returns. It would tell the marks that
// it was sent since, and this disk would seem to be an old one.
void DiskCheck::FollowView(Moment) {
  const std::vector<NodeId>& nodes = ring_.Nodes();
  const auto has_answered = [](const auto& peer) { return peer.second.answered; };
  const auto answers = std::ranges::count_if(peers_, has_answered);
  std::erase_if(peers_, [&](const auto& peer) {
    return !peer.second.answered && std::ranges::find(nodes, peer.first) == nodes.end();
  });
  for (const NodeId node : nodes) {
    if (node.value == ring_.self().number || peers_.contains(node)) continue;
    Peer peer;
    peer.is_new = peer.came_later = true;
    peers_.emplace(node, peer);
  }
  MERIDIAN_CHECK(std::ranges::count_if(peers_, has_answered) == answers);
}

void DiskCheck::Ask(NodeId peer) {
  const DiskRequest ask{nonce_, first_, begun_ ? replica_.minter().latest() : 0};
  turn_.Send(ring_.Process(peer), Pack(ask));
}

void DiskCheck::AskSilent() {
  for (const auto& [node, peer] : peers_) {
    if (!peer.answered) Ask(node);
  }
}

// Nobody answers a node outside the ring.
bool DiskCheck::Awaits(NodeId peer) const {
  const auto found = peers_.find(peer);
  if (found == peers_.end() || found->second.answered) return false;
  return std::ranges::binary_search(ring_.Nodes(), NodeId{ring_.self().number});
}

void DiskCheck::Heard(Moment now, NodeId peer, std::uint64_t mark) {
  const auto found = peers_.find(peer);
  if (found == peers_.end()) return;
  if (mark <= kMarkTold) found->second.heard_mark = std::max(found->second.heard_mark, mark);
  if (!begun_ || found->second.answered || !Awaits(peer)) return;
  Instant& prompt_from = found->second.prompt_from;
  if (now.monotonic < prompt_from) return;
  prompt_from = now.monotonic + options_.ask_again;
  Ask(peer);
}

void DiskCheck::Judge(Moment now) {
  const bool all = std::ranges::all_of(peers_, [](const auto& p) { return p.second.answered; });
  judged_ = judged_ || all || now.monotonic >= judged_by_;
}

bool DiskCheck::must_fill() const {
  if (known_mark_ > stored_mark_ || known_incarnation_ > stored_incarnation_) return true;
  const bool new_ring = std::ranges::all_of(peers_, [](const auto& p) { return p.second.is_new; });
  return !has_mark() && !new_ring;
}

void DiskCheck::Begin(Moment now) {
  fills_ = must_fill();
  contradicted_ = false;
  if (!std::exchange(begun_, true)) first_ = replica_.actor().incarnation();
  mark_ = std::max({mark_, stored_mark_, known_mark_});
  AdvanceMark();
  next_ = now.monotonic + options_.beat;
}

Bytes DiskCheck::NextMark(BatchId batch) {
  changes_marked_ = replica_.log().changes();
  mark_ = std::max(mark_, known_mark_) + 1;
  unsynced_marks_.emplace_back(batch, mark_);
  return EncodeVersioned(kMarkVersion, mark_);
}

void DiskCheck::AdvanceMark() {
  turn_.Put(Column::kMeta, Bytes(kMarkKey), NextMark(turn_.Open()));
}

// A mark that a crash could lose must not be told, or the disk would seem to be an old copy.
std::uint64_t DiskCheck::MarkAfter(BatchId batch) const {
  std::uint64_t mark = durable_mark_;
  for (const auto& [marked, number] : unsynced_marks_) {
    if (marked <= batch) mark = number;
  }
  return mark;
}

// A batch that asks for no sync holds only rows that a vote has made durable already.
void DiskCheck::Mark(Output& output, std::uint64_t votes) {
  while (!unsynced_marks_.empty() && unsynced_marks_.front().first <= turn_.durable()) {
    durable_mark_ = unsynced_marks_.front().second;
    unsynced_marks_.pop_front();
  }
  if (!begun_ || peers_.empty() || !ring_.Supports(Capability::kBatchMarks)) return;
  const bool has_news = votes != votes_marked_ || replica_.log().changes() != changes_marked_;
  if (has_news && !output.defers_sync && !output.writes.writes.empty()) {
    votes_marked_ = votes;
    output.writes.writes.push_back({Column::kMeta, Bytes(kMarkKey), NextMark(output.writes.id)});
  }
  for (Outgoing& outgoing : output.messages) {
    Message& message = outgoing.message;
    if (message.to.role != Role::kNode) continue;
    const auto peer = peers_.find({message.to.number});
    if (peer != peers_.end() && peer->second.answered) message.mark = MarkAfter(outgoing.after);
  }
}

// Of its dots that are seen here, too: a peer may have died before anybody heard its mark.
std::uint32_t DiskCheck::IncarnationSeen(NodeId node, const DiskRequest& ask,
                                         std::span<const Actor> unlogged) const {
  const auto is_news = [&](std::uint32_t number) {
    return number < ask.first || number > ask.last;
  };
  std::uint32_t highest = 0;
  const auto known = peers_.find(node);
  if (known != peers_.end() && is_news(known->second.incarnation)) {
    highest = known->second.incarnation;
  }
  const auto count = [&](Actor actor) {
    if (actor.region() != ring_.self().region || actor.node() != node) return;
    if (is_news(actor.incarnation())) highest = std::max(highest, actor.incarnation());
  };
  for (const crdt::PartitionKey key : replica_.log().partitions()) {
    for (const crdt::SeenVector::Entry& entry : replica_.log().Seen(key).entries()) {
      count(entry.actor);
    }
  }
  std::ranges::for_each(unlogged, count);
  return highest;
}

void DiskCheck::LookAtOwnDots() {
  const std::uint32_t latest = replica_.minter().latest();
  const std::uint32_t seen = IncarnationSeen({ring_.self().number}, {nonce_, 0, latest});
  known_incarnation_ = std::max(known_incarnation_, seen);
  contradicted_ = contradicted_ || seen > latest;
}

// An empty disk is known to lack its rows, so only a collision makes that node begin again.
void DiskCheck::OnUsed(std::uint32_t incarnation, bool may_be_own) {
  MERIDIAN_CHECK(begun_);
  if (may_be_own && incarnation >= first_ && incarnation <= replica_.minter().latest()) return;
  const bool shows_old_disk = has_mark() && !fills_ && incarnation > stored_incarnation_;
  if (!shows_old_disk && incarnation < replica_.actor().incarnation()) return;
  known_incarnation_ = std::max(known_incarnation_, incarnation);
  contradicted_ = true;
}

std::uint32_t DiskCheck::SharedIncarnationOf(NodeId node) const {
  std::uint32_t highest = 0;
  for (const crdt::PartitionKey key : replica_.log().partitions()) {
    const topology::Placement* const placement = ring_.topology().FindPlacement(key.placement);
    if (placement == nullptr || !placement->IsShared()) continue;
    highest =
        std::max(highest, HighestIncarnationIn(replica_.log().Seen(key), ring_.Process(node)));
  }
  return highest;
}

void DiskCheck::OnAsk(NodeId from, const DiskRequest& ask, std::span<const Actor> unlogged,
                      bool has_loaded) {
  const auto peer = peers_.find(from);
  if (peer == peers_.end()) return;
  DiskKnown known{ask.nonce, IncarnationSeen(from, ask, unlogged),
                  std::max(peer->second.mark, peer->second.heard_mark), true};
  known.has_loaded = {has_loaded};
  for (const crdt::PartitionKey key : replica_.log().partitions()) {
    known.empty = known.empty && replica_.log().Seen(key).empty();
  }
  turn_.Send(ring_.Process(from), Pack(known));
}

void DiskCheck::OnKnown(Moment now, NodeId from, const DiskKnown& known) {
  const auto peer = peers_.find(from);
  if (peer == peers_.end() || peer->second.answered || known.nonce != nonce_) return;
  peer->second.answered = true;
  if (!peer->second.came_later) {
    peer->second.is_new = known.incarnation == 0 && known.mark == 0 && known.empty;
  }
  known_mark_ = std::max(known_mark_, known.mark);
  // A request from before this node began may be answered after its first dots have spread.
  const std::uint32_t latest = replica_.minter().latest();
  const bool is_own = begun_ && known.incarnation >= first_ && known.incarnation <= latest;
  if (!is_own) known_incarnation_ = std::max(known_incarnation_, known.incarnation);
  if (!begun_) return Judge(now);
  // Dots could be minted twice, or what this disk has acknowledged is missing.
  contradicted_ = contradicted_ || known_incarnation_ > latest || (must_fill() && !fills_);
}

// Incarnation and mark may come from different starts, so each is kept at its highest.
void DiskCheck::OnIncarnationMark(NodeId from, const IncarnationMark& mark) {
  const auto found = peers_.find(from);
  if (found == peers_.end()) return;
  Peer& peer = found->second;
  if (mark.incarnation <= peer.incarnation && mark.mark <= peer.mark) return;
  peer.incarnation = std::max(peer.incarnation, mark.incarnation);
  peer.mark = std::max(peer.mark, mark.mark);
  turn_.Put(Column::kMeta, KnownKey(from),
            EncodeVersioned(kMarkVersion, Remembered(peer.incarnation, peer.mark)));
}

// Only changes of the log count: if what peers tell of themselves did, two idle nodes would keep
// each other writing for ever. A peer that has not answered yet is sent no mark of this start, or
// it could no longer tell what it remembered before.
void DiskCheck::Tick(Moment now) {
  if (now.monotonic < next_) return;
  AskSilent();
  Judge(now);
  next_ = now.monotonic + (begun_ ? options_.beat : options_.ask_again);
  if (!begun_) return;
  // A peer that answered late may remember a higher mark of an earlier start.
  const bool outdone = known_mark_ >= mark_;
  if (outdone || replica_.log().changes() != changes_marked_) AdvanceMark();
  if (turn_.Unless(told_after_) != BatchId{}) return;  // the last one has not left: a full disk
  const IncarnationMark mark{replica_.minter().latest(), mark_};
  std::vector<NodeId> answered;
  for (const auto& [node, peer] : peers_) {
    if (peer.answered && std::ranges::binary_search(ring_.Nodes(), node)) answered.push_back(node);
  }
  const bool is_new = mark.incarnation != told_.incarnation || mark.mark != told_.mark;
  for (const NodeId node : rotation_.Next(answered, is_new ? PeerRotation::kFewPeers : 1)) {
    turn_.Send(ring_.Process(node), Pack(mark), turn_.Barrier());
  }
  told_ = mark;
  told_after_ = turn_.Barrier();
}

}  // namespace meridian::local
