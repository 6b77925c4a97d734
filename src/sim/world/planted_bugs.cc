#include "sim/world/planted_bugs.h"

#include <algorithm>

#include "api/command.h"
#include "base/codec.h"
#include "base/fail_stop.h"
#include "base/hash.h"
#include "crdt/context_token.h"
#include "crdt/row.h"
#include "local/messages/collection_messages.h"
#include "local/messages/copy_messages.h"
#include "local/messages/disk_messages.h"
#include "local/messages/each_quorum_messages.h"
#include "local/messages/feed_messages.h"
#include "local/messages/fill_messages.h"
#include "local/messages/forward_messages.h"
#include "local/messages/journal_messages.h"
#include "local/messages/loading_messages.h"
#include "local/messages/order_messages.h"
#include "local/messages/replica_messages.h"
#include "local/messages/sequencer_messages.h"
#include "local/messages/view_messages.h"
#include "local/replica/tree_journal.h"
#include "types/counter.h"
#include "wan/messages/messages.h"

namespace meridian::sim {

Bytes ListWhatTheContextCovers(const Bytes& body) {
  std::optional<local::Replicate> replicate = UnpackIf<local::Replicate>(body);
  if (!replicate) return body;
  std::vector<crdt::RowUpdate> rows = replicate->rows.Decode();
  for (crdt::RowUpdate& update : rows) {
    for (const crdt::Dot& entry : update.row.context.entries()) {
      if (crdt::IsClosing(entry)) continue;
      for (std::uint64_t sequence = 1; sequence <= entry.sequence; ++sequence) {
        const crdt::Dot dot{entry.actor, sequence};
        if (!update.row.Has(dot)) update.listed.push_back(dot);
      }
    }
  }
  replicate->rows = crdt::EncodedRows(rows);
  return local::Pack(*replicate);
}

Bytes LoseRows(const Bytes& body) {
  std::optional<local::Replicate> replicate = UnpackIf<local::Replicate>(body);
  if (!replicate || replicate->id == 0) return body;
  replicate->rows = {};
  return local::Pack(*replicate);
}

Bytes DropVersions(const Bytes& body) {
  std::optional<local::Replicate> replicate = UnpackIf<local::Replicate>(body);
  if (!replicate || HashOf(body) % 8 != 0) return body;
  std::vector<crdt::RowUpdate> rows = replicate->rows.Decode();
  for (crdt::RowUpdate& update : rows) {
    for (const crdt::Version& version : update.row.versions) update.listed.push_back(version.dot);
    update.row.versions.clear();
  }
  replicate->rows = crdt::EncodedRows(rows);
  return local::Pack(*replicate);
}

Bytes HideRows(const Bytes& body) {
  std::optional<local::RowRead> read = UnpackIf<local::RowRead>(body);
  if (!read) return body;
  read->row = {};
  return local::Pack(*read);
}

Bytes SeeTheFuture(const Bytes& body) {
  std::optional<local::CopyTold> told = UnpackIf<local::CopyTold>(body);
  if (!told || told->seen.empty()) return body;
  for (local::ListedSeen& partition : told->seen) {
    const std::vector<crdt::SeenVector::Entry> entries = partition.seen.entries();
    for (const crdt::SeenVector::Entry& entry : entries) {
      partition.seen.Add(entry.actor, crdt::IntervalSet({1, entry.sequences.Max() + 1000}));
    }
  }
  return local::Pack(*told);
}

Bytes AckAll(const Bytes& body) {
  Result<wan::WanMessage> message = wan::UnpackWanMessage(body);
  auto* const ack = message ? message->If<wan::BatchAck>() : nullptr;
  if (ack == nullptr || ack->parts.empty()) return body;
  for (const wan::BatchPart& part : ack->parts) ack->numbers.push_back(part.number);
  ack->parts.clear();
  return wan::Pack(*ack);
}

Bytes DropWhatMoves(const Message& message, const topology::Ring& ring) {
  std::optional<local::Replicate> replicate = UnpackIf<local::Replicate>(message.body);
  if (!replicate || replicate->id == 0 || !ring.IsKnown()) return message.body;
  replicate->rows = replicate->rows.Only([&](crdt::EncodedRow row) {
    return !ring.GainsPartition(ring.PartitionOfToken(row.placement(), row.token()),
                                {message.to.number});
  });
  return local::Pack(*replicate);
}

Bytes CallItTheCut(const Bytes& body) {
  std::optional<local::CutQuestion> question = UnpackIf<local::CutQuestion>(body);
  if (!question) return body;
  question->is_cut = true;
  return local::Pack(*question);
}

Bytes CloseInOneRound(const Bytes& body) {
  std::optional<local::LineCall> call = UnpackIf<local::LineCall>(body);
  if (!call) return body;
  for (crdt::PartitionSeen& partition : call->partitions) partition.seen = {};
  return local::Pack(*call);
}

Bytes ClearEverybody(const Bytes& body) {
  constexpr std::uint32_t kNodeNumbers = 64;
  std::optional<local::ClearedNodes> cleared = UnpackIf<local::ClearedNodes>(body);
  if (!cleared) return body;
  cleared->nodes.clear();
  for (std::uint32_t number = 1; number <= kNodeNumbers; ++number)
    cleared->nodes.push_back({number});
  return local::Pack(*cleared);
}

Bytes AddPages(const Bytes& body) {
  std::optional<local::FillRows> rows = UnpackIf<local::FillRows>(body);
  if (!rows || !rows->page) return body;
  rows->page->seen = {};
  return local::Pack(*rows);
}

Bytes KeepDeleted(const Bytes& body, const SimStorage& disk) {
  std::optional<local::FilledElsewhere> filled = UnpackIf<local::FilledElsewhere>(body);
  if (!filled || !filled->answer.page) return body;
  OrStop(disk.Scan(Column::kData, {}, {}, [&](const Entry& entry) {
    local::KnownRow known{{HashOf(entry.key)}, {}};
    const crdt::Row row = OrStop(crdt::DecodeRow(entry.value));
    for (const crdt::Version& version : row.versions) known.shown.push_back(version.dot);
    filled->answer.page->known.push_back(std::move(known));
    return true;
  }));
  return local::Pack(*filled);
}

Bytes TakeFloorFirst(const Bytes& body) {
  std::optional<local::FillRows> rows = UnpackIf<local::FillRows>(body);
  if (!rows || !rows->page) return body;
  for (crdt::RowUpdate& update : rows->rows) {
    std::erase_if(update.row.versions, [&](const crdt::Version& version) {
      return rows->page->floor.Contains(version.dot);
    });
  }
  return local::Pack(*rows);
}

Bytes SkipChangedLeaves(const Bytes& body) {
  std::optional<local::FilledElsewhere> filled = UnpackIf<local::FilledElsewhere>(body);
  if (!filled || filled->answer.streamed.skipped.empty()) return body;
  filled->answer.streamed.skipped.Add({1, crdt::MerkleTree::kLeaves});
  return local::Pack(*filled);
}

Bytes SkipTombstones(const Bytes& body) {
  std::optional<local::FilledElsewhere> filled = UnpackIf<local::FilledElsewhere>(body);
  if (!filled || filled->answer.streamed.skipped.empty()) return body;
  std::erase_if(filled->answer.rows, [](const crdt::RowUpdate& update) {
    return crdt::SumsOf(crdt::StorageKey(update.key), update.row) == crdt::Sums{};
  });
  return local::Pack(*filled);
}

Bytes SpliceStreams(const Bytes& body) {
  std::optional<local::FilledElsewhere> filled = UnpackIf<local::FilledElsewhere>(body);
  if (!filled || filled->answer.streamed.after.empty() || filled->answer.rows.empty()) return body;
  filled->answer.rows.erase(filled->answer.rows.begin());
  return local::Pack(*filled);
}

Bytes HideVotes(const Bytes& body) {
  if (std::optional<local::VoteCall> vote = UnpackIf<local::VoteCall>(body)) {
    if (vote->kind != local::VoteCall::Kind::kPromise) return body;
    return local::Pack(local::VoteCall{vote->kind, vote->partition, vote->ballot, vote->round});
  }
  std::optional<local::OrderCall> call = UnpackIf<local::OrderCall>(body);
  if (!call || call->kind != local::OrderCallKind::kPromise) return body;
  call->votes = {{call->slot.slot, call->ballot, {}, false, {}}};
  return local::Pack(*call);
}

Bytes HideReceipts(const Bytes& body) {
  std::optional<local::VoteCall> call = UnpackIf<local::VoteCall>(body);
  if (!call) return body;
  call->vote.chain.receipts.clear();
  return local::Pack(*call);
}

Bytes HideOpenVotes(const Bytes& body) {
  if (const auto notice = UnpackIf<local::Decided>(body)) {
    return local::Pack(local::Decided{notice->partition, notice->minter});
  }
  std::optional<local::VoteCall> call = UnpackIf<local::VoteCall>(body);
  if (!call) return body;
  call->vote.chain.name.reset();
  return local::Pack(*call);
}

Bytes DenyVotes(const Bytes& body) {
  std::optional<local::VoteCall> call = UnpackIf<local::VoteCall>(body);
  if (!call || call->kind != local::VoteCall::Kind::kChecked) return body;
  call->kind = local::VoteCall::Kind::kDeclined;
  return local::Pack(*call);
}

Bytes HidePromises(const Bytes& body) {
  if (auto forward = UnpackIf<local::Forward>(body); forward && forward->for_sequencer.report) {
    forward->for_sequencer.report->promised = {};
    return local::Pack(*forward);
  }
  std::optional<local::BarrierCall> call = UnpackIf<local::BarrierCall>(body);
  if (!call || call->kind != local::BarrierCall::Kind::kConfirmed) return body;
  call->promised = std::min(call->promised, call->ballot);
  return local::Pack(*call);
}

Bytes HideSeen(const Bytes& body) {
  if (auto forward = UnpackIf<local::Forward>(body); forward && forward->for_sequencer.report) {
    forward->for_sequencer.report->dots = {};
    return local::Pack(*forward);
  }
  std::optional<local::BarrierCall> call = UnpackIf<local::BarrierCall>(body);
  if (!call || call->kind != local::BarrierCall::Kind::kConfirmed) return body;
  call->dots = {};
  return local::Pack(*call);
}

void SumAsNewCells(const Bytes& body, const local::Replica& replica) {
  const std::optional<local::Replicate> replicate = UnpackIf<local::Replicate>(body);
  if (!replicate) return;
  for (const crdt::RowUpdate& update : replicate->rows.Decode()) {
    const_cast<local::CounterSums&>(replica.sums())
        .OnChange(crdt::StorageKey(update.key), {}, update.row);
  }
}

void UnlistFirstCells(const local::Replica& replica) {
  replica.sums().VisitLists([](const Bytes& counter, const local::LiveCells& live) {
    if (live.listed() == 0) return;
    const Bytes first = live.Next(types::FoldElementOf(crdt::ElementOf(counter)) + '\0');
    const_cast<local::LiveCells&>(live).Erase(first);
  });
}

void CountAsNewKeys(const Bytes& body, const local::Replica& replica) {
  const std::optional<local::Replicate> replicate = UnpackIf<local::Replicate>(body);
  if (!replicate) return;
  for (const crdt::RowUpdate& update : replicate->rows.Decode()) {
    const_cast<local::KeyIndex&>(replica.keys())
        .OnChange(crdt::StorageKey(update.key), {}, update.row);
  }
}

Bytes HideMembers(const Bytes& body) {
  std::optional<local::JournalPage> page = UnpackIf<local::JournalPage>(body);
  if (!page) return body;
  std::erase_if(page->rows,
                [](const api::ChangedRow& row) { return row.kind == crdt::Kind::kSet; });
  return local::Pack(*page);
}

Bytes OpenAtOnce(const Bytes& body, const topology::Ring& ring) {
  const bool is_standing =
      UnpackIf<local::RegionReturn>(body) || UnpackIf<local::RegionStanding>(body);
  if (!is_standing || !ring.IsKnown() || !ring.IsJoining()) return body;
  return local::Pack(local::AllHeld{ring.view()});
}

Bytes ReleaseAtOnce(const Bytes& body, const topology::Ring& ring) {
  if (!UnpackIf<local::RegionStanding>(body)) return body;
  for (const topology::Placement& placement : ring.topology().placements) {
    if (placement.leaving == RegionId{}) continue;
    return local::Pack(local::HandedOver{placement.leaving, ring.topology().epoch, placement.id});
  }
  return body;
}

Bytes AskForNoDots(const Bytes& body) {
  std::optional<local::MajorityRequest> request = UnpackIf<local::MajorityRequest>(body);
  if (!request) return body;
  request->dots = {};
  return local::Pack(*request);
}

Bytes HideRemoteRows(const Bytes& body) {
  std::optional<local::RowElsewhere> read = UnpackIf<local::RowElsewhere>(body);
  if (!read) return body;
  read->row = {};
  return local::Pack(*read);
}

void ForgetGoals(api::Evidence& evidence) {
  for (api::PartitionEvidence& one : evidence.partitions) one.acknowledged.emplace();
}

void FreshenWatermarks(api::Evidence& evidence) {
  for (api::LinkEvidence& link : evidence.links) link.delivered_ms_ago = 0;
}

Bytes AlterViews(const Bytes& body) {
  std::optional<local::ViewTold> told = UnpackIf<local::ViewTold>(body);
  if (!told) return body;
  told->view.layout.text.push_back('#');
  return local::Pack(*told);
}

Bytes ForgetEnds(const Bytes& body) {
  std::optional<local::Forward> forward = UnpackIf<local::Forward>(body);
  if (!forward) return body;
  Result<api::Command> command = api::DecodeCommand(forward->request);
  auto* const on_key = command ? std::get_if<api::KeyCommand>(&*command) : nullptr;
  if (on_key == nullptr) return body;
  api::OnKeyOf(*on_key).options.begin_by_us = 0;
  forward->request = api::EncodeKeyCommand(*on_key);
  return local::Pack(*forward);
}

namespace {

// Null when the command is another one.
template <class Write>
Write* WriteIn(api::Command& command) {
  auto* const on_key = std::get_if<api::KeyCommand>(&command);
  auto* const write = on_key != nullptr ? std::get_if<api::WriteCommand>(on_key) : nullptr;
  return write != nullptr ? std::get_if<Write>(write) : nullptr;
}

}  // namespace

Duration RacingCpuClock() {
  static thread_local Duration used{};
  return used += std::chrono::minutes(1);
}

api::Command WithoutId(api::Command command) {
  if (auto* const increment = WriteIn<api::Increment>(command)) increment->contributor.clear();
  return command;
}

bool RemovesMember(const api::Command& command) {
  api::Command copy = command;
  const auto* const erase = WriteIn<api::Delete>(copy);
  return erase != nullptr && !erase->element.empty();
}

api::Command WithoutEnd(api::Command command) {
  api::OnKeyOf(std::get<api::KeyCommand>(command)).options.begin_by_us = 0;
  return command;
}

api::Command DeleteWhatTheCopyHas(api::Command command, const topology::Topology& topology,
                                  const SimStorage& disk, const Signer& signer) {
  auto* const unread = WriteIn<api::Delete>(command);
  if (unread == nullptr || !unread->context.empty() || !unread->element.empty()) return command;
  const topology::Namespace* const space = topology.FindNamespace(unread->space);
  const crdt::RowKey key{space->placement, space->id, unread->key, {}};
  const auto stored = OrStop(disk.Get(Column::kData, crdt::StorageKey(key, key.token())));
  const crdt::Row row = stored ? OrStop(crdt::DecodeRow(*stored)) : crdt::Row{};
  unread->context = crdt::SealToken({row.context, row.MaxStamp(), std::nullopt}, key, signer);
  return command;
}

Bytes ForgetDisks(const Bytes& body) {
  if (std::optional<local::FeedOrder> order = UnpackIf<local::FeedOrder>(body)) {
    order->incarnation = 0;
    return local::Pack(*order);
  }
  if (std::optional<local::LoadingAnswer> answer = UnpackIf<local::LoadingAnswer>(body)) {
    answer->details.incarnation = 0;
    return local::Pack(*answer);
  }
  const std::optional<local::DiskKnown> known = UnpackIf<local::DiskKnown>(body);
  if (!known) return body;
  return local::Pack(local::DiskKnown{known->nonce, 0, 0, known->empty});
}

namespace {

constexpr std::uint8_t kVersion = 1;
const Bytes kIncarnation = "incarnation";

void Store(SimStorage& disk, std::uint32_t incarnation) {
  const WriteBatch batch{{1},
                         {{Column::kMeta, kIncarnation, EncodeVersioned(kVersion, incarnation)}}};
  OrStop(disk.Apply(batch));
  disk.Sync({1});
  disk.Crash();  // nothing is lost; ids of batches begin anew
}

}  // namespace

void ForgetIncarnation(SimStorage& disk) {
  const auto stored = OrStop(disk.Get(Column::kMeta, kIncarnation));
  if (stored) Store(disk, OrStop(DecodeVersioned<std::uint32_t>(kVersion, *stored)) - 1);
}

void ForgetTreeChanges(SimStorage& disk) {
  const Bytes prefix(local::kTreeJournalPrefix);
  Bytes last;
  OrStop(disk.ScanBack(Column::kTree, prefix, prefix + '\xff', [&](const Entry& entry) {
    last = entry.key;
    return false;
  }));
  if (last.empty()) return;
  disk.Rot(Column::kTree, last,
           [](const Bytes&) { return EncodeVersioned(1, std::vector<local::LeafChange>()); });
}

void DrawAboveTheClock(SimStorage& disk) {
  constexpr std::uint32_t kAboveAnyClock = 4'000'000'000;
  Store(disk, kAboveAnyClock);
}

}  // namespace meridian::sim
