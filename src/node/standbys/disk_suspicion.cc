#include "node/standbys/disk_suspicion.h"

#include <algorithm>
#include <utility>

#include "base/check.h"
#include "base/fail_stop.h"
#include "local/ordered/proposals.h"
#include "node/standbys/copy_rows.h"
#include "types/entry_reader.h"

namespace meridian::node {
namespace {

constexpr Duration kBetweenSuspicionCalls = std::chrono::milliseconds(200);
// A fellow that is silent for so many calls is taken for dead.
constexpr unsigned kUnansweredCallsMax = 10;

// The erasure of an earlier doubt can have a later timestamp, and then no step would see this one.
bool IsHiddenIn(const crdt::Row& row, crdt::Dot doubt) {
  return std::ranges::count(row.versions, doubt, &crdt::Version::dot) != 0 &&
         !types::ShownValueIn(crdt::Policy::kLww, row, 0);
}

// The row of the meta column that holds this node's answer to a fellow.
Bytes KeyOfAnswer(PlacementId home, NodeId fellow) {
  return "doubted_for" + std::to_string(home.value) + "/" + std::to_string(fellow.value);
}

}  // namespace

void DiskSuspicion::Begin(bool is_suspect) {
  is_stored_ = OrStop(turn_.Get(Column::kMeta, kKey)).has_value();
  is_suspect_ = is_suspect_ || is_suspect || is_stored_;
  ++nonce_;
  judged_.clear();
  inquiries_.clear();
  Store();
}

void DiskSuspicion::Store() {
  const bool matters =
      is_suspect_ && std::ranges::any_of(ring_.topology().placements, &topology::Placement::HasLog);
  if (matters == is_stored_ || replica_.IsReadOnly()) return;
  is_stored_ = matters;
  matters ? turn_.Put(Column::kMeta, Bytes(kKey), Bytes(1, '\1'))
          : turn_.Erase(Column::kMeta, Bytes(kKey));
}

bool DiskSuspicion::Abstains(PlacementId placement) const {
  if (!is_suspect_ || judged_.contains(placement)) return false;
  const topology::Placement* const home = ring_.topology().FindPlacement(placement);
  return home != nullptr && home->HasLog();
}

// A fellow is told that this node is sound only once that rests on a doubt, so both come to the
// same verdict.
void DiskSuspicion::OnCall(ProcessId from, const local::SuspicionCall& call) {
  const NodeId node{from.number};
  Inquiry& inquiry = inquiries_[call.home];
  if (call.is_answer) {
    if (!is_suspect_ || call.nonce != nonce_) return;
    inquiry.answers[node] = call;
    call.is_sound ? void(inquiry.sound.insert(node)) : void(inquiry.fellows.try_emplace(node, 0));
    return;
  }
  if (!inquiry.doubt && RepeatAnswer(from, call)) return;
  if (is_suspect_ && !inquiry.doubt &&
      std::exchange(inquiry.fellows[node], call.nonce) != call.nonce) {
    inquiry.answers.erase(node);
  }
  const auto fellow = inquiry.fellows.find(node);
  const bool is_fellow = fellow != inquiry.fellows.end() && fellow->second == call.nonce;
  const bool is_sound = !is_fellow || (inquiry.doubt && !inquiry.has_written);
  turn_.Send(from, Pack(local::SuspicionCall{call.nonce, true, is_sound, call.home,
                                             Abstains(call.home), inquiry.doubt}));
}

bool DiskSuspicion::RepeatAnswer(ProcessId to, const local::SuspicionCall& call) {
  if (is_suspect_) return false;
  turn_.prefetches().AllowBlocking();
  std::optional<Bytes> stored =
      OrStop(turn_.Get(Column::kMeta, KeyOfAnswer(call.home, {to.number})));
  const auto answer = stored ? UnpackIf<local::SuspicionCall>(*stored) : std::nullopt;
  if (!answer || answer->nonce != call.nonce) return false;
  turn_.Send(to, std::move(*stored));
  return true;
}

void DiskSuspicion::Tick(Moment now, bool is_in_doubt) {
  if ((!is_suspect_ && !is_stored_) || now.monotonic < asks_at_) return;
  asks_at_ = now.monotonic + kBetweenSuspicionCalls;
  if (is_suspect_ && replica_.HasStarted() && ring_.IsKnown()) {
    bool is_settled = !is_in_doubt;
    for (const topology::Placement& home : ring_.topology().placements) {
      if (!home.HasLog() || judged_.contains(home.id)) continue;
      Judge(now, home) ? void(judged_.insert(home.id)) : void(is_settled = false);
    }
    is_suspect_ = !is_settled;
  }
  Store();
}

// A peer that is sound may still lose its disk before this node has pulled from it.
bool DiskSuspicion::Judge(Moment now, const topology::Placement& home) {
  const crdt::PartitionKey partition{home.id, ring_.topology().PartitionOfHome(home.id)};
  if (!ring_.IsMine(partition)) return true;
  Inquiry& inquiry = inquiries_[home.id];
  if (replica_.Lacks(partition)) inquiry.sound.clear();
  std::size_t sound = 0;
  std::size_t open = 0;
  const std::vector<NodeId> replicas = ring_.ListOf(partition)->Primaries();
  for (const NodeId node : replicas) {
    if (ring_.Process(node) == ring_.self()) continue;
    const local::SuspicionCall answer = inquiry.AnswerOf(node);
    const bool is_lost = inquiry.fellows.contains(node) && !(answer.is_sound && answer.doubt);
    const bool vouches = !is_lost && inquiry.sound.contains(node) &&
                         (!answer.doubt || Holds(partition, *answer.doubt));
    if (!vouches)
      turn_.Send(ring_.Process(node), Pack(local::SuspicionCall{.nonce = nonce_, .home = home.id}));
    if (!is_lost) ++(vouches ? sound : open);
  }
  const std::size_t needed = (replicas.size() + 1) / 2;
  if (replica_.Lacks(partition)) return false;
  return sound >= needed || (sound + open < needed && HoldDoubt(now, home, partition));
}

bool DiskSuspicion::Holds(crdt::PartitionKey partition, crdt::Dot doubt) const {
  return replica_.log().Seen(partition).Contains(doubt);
}

local::SuspicionCall DiskSuspicion::Inquiry::AnswerOf(NodeId node) const {
  const auto answer = answers.find(node);
  return answer != answers.end() ? answer->second : local::SuspicionCall{.abstains = true};
}

bool DiskSuspicion::HoldDoubt(Moment now, const topology::Placement& home,
                              crdt::PartitionKey partition) {
  Inquiry& inquiry = inquiries_[home.id];
  std::optional<crdt::Dot> told;
  bool waits = false;
  bool has_heard_all = true;
  for (const NodeId node : ring_.ListOf(partition)->Primaries()) {
    const auto fellow = inquiry.fellows.find(node);
    if (fellow == inquiry.fellows.end()) continue;
    const local::SuspicionCall answer = inquiry.AnswerOf(node);
    if (answer.doubt && !answer.is_sound) told = answer.doubt;
    // A doubt can serve a fellow only if its nonce was known before.
    const bool goes_first = node.value < ring_.self().number || fellow->second == 0;
    waits = waits || (goes_first && answer.abstains);
    has_heard_all = has_heard_all && inquiry.answers.contains(node);
  }
  if (told ? !Holds(partition, *told) : waits) return false;
  if (!told && !has_heard_all && inquiry.unanswered_calls++ < kUnansweredCallsMax) return false;
  turn_.prefetches().AllowBlocking();
  const crdt::RowKey key = KeyOfHomeRow(ring_.topology(), home.id, homelog::DoubtRow());
  const std::optional<crdt::Row> held = replica_.TryRead(key, key.token());
  if (!held) return false;
  if (told && !IsHiddenIn(*held, *told)) {
    inquiry.doubt = told;
    return true;
  }
  local::Minter& minter = replica_.minter();
  if (replica_.IsReadOnly()) return false;
  minter.Ensure(partition, local::TermKind::kPrimary);
  if (minter.RenewIfOutrun(partition, held->context) || !minter.MayMint(partition)) return false;
  // One loss needs one doubt, so none is written while a fellow may yet write its own.
  MERIDIAN_CHECK(told || !waits);
  MERIDIAN_CHECK(Abstains(home.id) && !replica_.Lacks(partition));
  const crdt::Dot dot = minter.Mint(partition);
  WriteDoubt(now, home, key, *held, dot);
  inquiry.doubt = dot;
  inquiry.has_written = true;
  for (const auto& [fellow, nonce] : inquiry.fellows) {
    turn_.Put(Column::kMeta, KeyOfAnswer(home.id, fellow),
              Pack(local::SuspicionCall{
                  .nonce = nonce, .is_answer = true, .home = home.id, .doubt = dot}));
  }
  return true;
}

void DiskSuspicion::WriteDoubt(Moment now, const topology::Placement& home, const crdt::RowKey& key,
                               const crdt::Row& held, crdt::Dot dot) {
  crdt::HybridClock clock(local::OrderingOptions().clock_drift_max);
  const local::BatchWrite write{.value = Bytes(1, '\1')};
  const crdt::PartitionKey place = replica_.ring().PartitionOfToken(key.placement, key.token());
  replica_.Apply({key, MintRow(now, replica_, clock, place, key, held, write, dot).row});
  log_.Write(Severity::kWarning, "most replicas of home " + home.name +
                                     " in this region have started on empty or restored disks");
}

}  // namespace meridian::node
