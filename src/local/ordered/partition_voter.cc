#include "local/ordered/partition_voter.h"

#include <algorithm>

#include "base/big_endian.h"
#include "base/check.h"
#include "base/fail_stop.h"
#include "crdt/types/header.h"
#include "local/ordered/proposals.h"

namespace meridian::local {
namespace {

constexpr ByteView kPartitionVotePrefix = "ballot";
constexpr ByteView kAfterPartitionVotes = "ballou";
constexpr std::uint8_t kPartitionVoteVersion = 1;
constexpr std::size_t kPulledBytesMax = std::size_t{256} << 10;
constexpr std::size_t kVoteBytesInMemory = std::size_t{16} << 10;

Bytes PartitionVoteKey(crdt::PartitionKey partition) {
  Bytes key(kPartitionVotePrefix);
  AppendBigEndian(key, partition.placement.value);
  AppendBigEndian(key, partition.partition.value);
  return key;
}

struct StoredVote {
  PartitionVote vote;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(vote);
    codec::Trailing(archive, vote.chain);
  }
};

PartitionVote DecodeVote(ByteView stored) {
  return OrStop(DecodeVersioned<StoredVote>(kPartitionVoteVersion, stored)).vote;
}

crdt::SeenVector DotsOfVote(const PartitionVote& vote) {
  crdt::SeenVector dots;
  for (const crdt::EncodedRow row : vote.rows) {
    for (const crdt::StampedDot& one : row.dots()) dots.Add(one.dot);
  }
  return dots;
}

std::map<crdt::RowKey, crdt::SeenVector> MarksOfVote(const PartitionVote& vote) {
  std::map<crdt::RowKey, crdt::SeenVector> marks;
  for (const crdt::EncodedRow row : vote.rows) {
    if (!row.has_element()) continue;
    const std::optional<crdt::Kind> kind = crdt::KindOfLife(row.ReadName().element);
    if (!kind || !crdt::HasFields(*kind)) continue;
    const crdt::RowUpdate update = row.Decode();
    crdt::SeenVector deleted = crdt::HeaderOf(update.row).deleted;
    if (!deleted.empty()) marks.emplace(update.key, std::move(deleted));
  }
  return marks;
}

// Whatever verdict is remembered, an offer gets a vote only from a start that it names, and only if
// its batch has seen all that this copy holds of its slots.
void CheckOffer(const OfferCheck& check, Actor self, const crdt::SeenVector& own_dots) {
  MERIDIAN_CHECK(std::ranges::count(check.voters, self) != 0);
  MERIDIAN_CHECK(check.seen.Covers(own_dots));
}

}  // namespace

void PartitionVoter::Load(Moment now) {
  const auto load = [&](const Entry& entry) {
    const ByteView place = entry.key.substr(kPartitionVotePrefix.size());
    const crdt::PartitionKey partition{{ReadBigEndian<std::uint16_t>(place)},
                                       {ReadBigEndian<std::uint16_t>(place.substr(2))}};
    Record& record = records_.FindOrAdd(partition);
    record.vote = DecodeVote(entry.value);
    Index(now, partition, record);
    if (entry.value.size() > kVoteBytesInMemory) ShedRows(record);
    return true;
  };
  OrStop(turn_.Scan(Column::kMeta, kPartitionVotePrefix, kAfterPartitionVotes, load));
}

void PartitionVoter::Store(crdt::PartitionKey partition, Record& record) {
  if (record.has_rows_on_disk) record.vote = WholeVote(partition, record);
  record.has_rows_on_disk = false;
  record.stored_in = turn_.Open();
  ++changes_;
  Bytes stored;
  stored.reserve(kUsualBytes + record.vote.rows.bytes().size());
  stored.push_back(static_cast<char>(kPartitionVoteVersion));
  EncodeTo(stored, record.vote);
  if (!record.vote.chain.empty()) EncodeTo(stored, record.vote.chain);
  if (stored.size() > kVoteBytesInMemory) large_votes_.emplace_back(record.stored_in, partition);
  turn_.Put(Column::kMeta, PartitionVoteKey(partition), std::move(stored));
}

void PartitionVoter::ShedRows(Record& record) {
  record.has_rows_on_disk = true;
  record.vote.rows = {};
}

// Until then, a read of the disk could return the vote before.
void PartitionVoter::OnDurable(BatchId up_to) {
  for (; !large_votes_.empty() && large_votes_.front().first <= up_to; large_votes_.pop_front()) {
    Record* const record = records_.Find(large_votes_.front().second);
    if (record != nullptr && record->stored_in <= up_to) ShedRows(*record);
  }
}

// The rows are wanted only by a takeover, by a node that has lost its votes, or after a lost
// notice.
PartitionVote PartitionVoter::WholeVote(crdt::PartitionKey partition, const Record& record) const {
  PartitionVote vote = record.vote;
  if (!record.has_rows_on_disk) return vote;
  turn_.prefetches().AllowBlocking();
  const Bytes stored = OrStop(turn_.Get(Column::kMeta, PartitionVoteKey(partition))).value_or("");
  PartitionVote whole = DecodeVote(stored);
  MERIDIAN_CHECK(whole.accepted == vote.accepted && whole.number == vote.number);
  vote.rows = std::move(whole.rows);
  return vote;
}

bool PartitionVoter::HasVoted(crdt::PartitionKey partition) const {
  const Record* const record = records_.Find(partition);
  return record != nullptr && record->vote.IsCast();
}

OrderBallot PartitionVoter::Promised(crdt::PartitionKey partition) const {
  const Record* const record = records_.Find(partition);
  return record == nullptr ? OrderBallot{} : record->vote.promised;
}

bool PartitionVoter::HasVotedToMark(const crdt::RowKey& key, const crdt::Dot& dot) const {
  const Record* const record = records_.Find(ring_.PartitionOfToken(key.placement, key.token()));
  if (record == nullptr || record->marks.empty()) return false;
  const auto mark = record->marks.find(key.With(crdt::LifeElement(crdt::KindOf(key.element))));
  return mark != record->marks.end() && mark->second.Contains(dot);
}

void PartitionVoter::NoteOwnOffer(const VoteCall& offer) {
  for (const auto& [header, deleted] : MarksOfVote(offer.vote)) {
    records_.FindOrAdd(offer.partition).marks[header].Merge(deleted);
  }
}

std::vector<Actor> PartitionVoter::Actors() const {
  std::vector<Actor> actors;
  for (const auto& [partition, record] : records_) {
    actors.push_back(record.vote.promised.proposer);
    actors.push_back(record.vote.accepted.proposer);
    for (const crdt::SeenVector::Entry& entry : record.dots.entries())
      actors.push_back(entry.actor);
  }
  return actors;
}

bool PartitionVoter::MustApply(crdt::PartitionKey partition, const Record& record,
                               const PartitionVote& next) const {
  const std::optional<crdt::Dot>& name = record.vote.chain.name;
  return name && next.chain.decided.Covers(*name) &&
         replica_.open_votes().DotsOf(partition) != nullptr;
}

void PartitionVoter::Rehearse(const VoteCall& call) {
  const Record* const record = records_.Find(call.partition);
  if (record == nullptr || !MustApply(call.partition, *record, call.vote)) return;
  replica_.RehearseApply(record->vote.rows);
}

// A row that cannot be applied is damaged here, and the audit brings it.
void PartitionVoter::Cast(Moment now, crdt::PartitionKey partition, Record& record,
                          PartitionVote vote) {
  MERIDIAN_CHECK(vote.IsAfter(record.vote));
  if (!record.vote.IsCast()) slots_.EraseVotes(partition);
  const PartitionLog& log = replica_.log();
  const OpenVotes& open = replica_.open_votes();
  const std::optional<crdt::Dot> name = record.vote.chain.name;
  const std::uint64_t changes = log.changes();
  bool is_kept = true;
  if (MustApply(partition, record, vote)) {
    for (const crdt::EncodedRow row : WholeVote(partition, record).rows) {
      const bool is_inside = ring_.PartitionOfToken(row.placement(), row.token()) == partition;
      is_kept = replica_.Apply(row) && is_inside && is_kept;
    }
  }
  // The vote that is replaced lives on as rows if it has won, and leaves no trace otherwise.
  if (name && vote.chain.decided.Covers(*name)) {
    MERIDIAN_CHECK(!is_kept || open.DotsOf(partition) == nullptr ||
                   log.Seen(partition).Covers(record.dots));
  } else {
    MERIDIAN_CHECK(log.changes() == changes);
  }
  const bool is_cast_again = name && name == vote.chain.name;
  const std::size_t older = is_cast_again ? open.CastBefore(now.monotonic).size() : 0;
  vote.promised = std::max(vote.promised, record.vote.promised);
  record.vote = std::move(vote);
  record.has_rows_on_disk = false;
  Index(now, partition, record);
  // To the reads that wait for it, a vote that a takeover casts again is still the earlier one.
  MERIDIAN_CHECK(!is_cast_again || open.CastBefore(now.monotonic).size() >= older);
}

void PartitionVoter::Index(Moment now, crdt::PartitionKey partition, Record& record) {
  const PartitionVote& vote = record.vote;
  record.dots = DotsOfVote(vote);
  record.marks = MarksOfVote(vote);
  // A large vote counts as a later one, so that it is not taken for an orphan while it is decided.
  record.cast_at =
      now.monotonic + ExtraTimeForBatch(vote.rows.size(), vote.rows.ApproximateBytes());
  if (!vote.chain.name) return replica_.open_votes().Close(partition);
  replica_.open_votes().Open(now.monotonic, partition, *vote.chain.name, record.dots, vote.rows);
  PartitionLog& log = replica_.log();
  if (log.Holds(partition)) log.SetOrderedActor(partition, vote.chain.name->actor);
}

// The sequencer mints the dots of a declined offer again, so no copy of it may ever get a vote.
// Therefore each start judges an offer once, and only a start that it names can pass it.
bool PartitionVoter::Declines(Moment now, Record& record, const VoteCall& offer) {
  const OfferCheck& check = offer.check;
  const bool is_named = std::ranges::count(check.voters, replica_.actor()) != 0;
  const bool is_outbid = offer.ballot < record.vote.promised;
  const std::pair vote(offer.ballot, offer.vote.number);
  Verdict& verdict = record.verdicts[offer.ballot.proposer.node()];
  if (vote < verdict.vote) return true;  // Nobody waits for this answer any more.
  if (vote != verdict.vote) {
    const crdt::SeenVector& held = reports_.AllDotsFor(now.monotonic, offer.partition, check.slots);
    verdict = {vote, is_named && !is_outbid && check.seen.Covers(held)};
  }
  if (is_named || verdict.has_passed) return !verdict.has_passed;
  // An earlier start may have voted for it. Only while its ballot stands does the record tell.
  return !is_outbid && offer.vote.IsAfter(record.vote);
}

std::optional<VoteCall> PartitionVoter::Answer(Moment now, VoteCall call) {
  using Kind = VoteCall::Kind;
  VoteCall answer{Kind::kTold, call.partition, call.ballot, call.round};
  if (call.kind == Kind::kTell) {
    const Record* const record = records_.Find(call.partition);
    if (record != nullptr) answer.vote = WholeVote(call.partition, *record);
    return answer;
  }
  if (!MayVote(call.partition)) return std::nullopt;
  // A vote under another ballot than its call's would pass the promise by.
  if (call.kind != Kind::kPrepare && call.vote.accepted != call.ballot) return std::nullopt;
  Record& record = records_.FindOrAdd(call.partition);
  const OrderBallot promised = record.vote.promised;
  const bool declines = call.kind == Kind::kOffer && Declines(now, record, call);
  if (declines || call.ballot < record.vote.promised) {
    answer.kind = declines ? Kind::kDeclined : Kind::kRefuse;
    answer.vote.promised = record.vote.promised;
    return answer;
  }
  bool has_changed = std::exchange(record.vote.promised, call.ballot) != call.ballot;
  if (call.kind == Kind::kPrepare) {
    answer.kind = Kind::kPromise;
    answer.vote = WholeVote(call.partition, record);
    if (!record.vote.IsCast()) answer.slot_votes = slots_.VotesOf(call.partition);
  } else {
    answer.kind = Kind::kAccepted;
    // Otherwise it is a repeat, or its sequencer has written it and gone on.
    if (call.vote.IsAfter(record.vote)) {
      if (call.kind == Kind::kOffer) {
        CheckOffer(call.check, replica_.actor(),
                   reports_.AllDotsFor(now.monotonic, call.partition, call.check.slots));
      }
      Cast(now, call.partition, record, std::move(call.vote));
      MERIDIAN_CHECK(record.vote.accepted >= promised);
      has_changed = true;
    }
  }
  // A promise never falls, and is stored before it is told.
  MERIDIAN_CHECK(record.vote.promised >= promised && record.vote.promised >= call.ballot);
  MERIDIAN_CHECK(has_changed || record.vote.promised == promised);
  if (has_changed) Store(call.partition, record);
  return answer;
}

bool PartitionVoter::NeedsSync(const VoteCall& call) const {
  const bool is_batch = call.kind == VoteCall::Kind::kOffer ||
                        (call.kind == VoteCall::Kind::kAccept && call.vote.number != 0);
  if (!is_batch || call.vote.rows.empty()) return true;
  return std::ranges::any_of(
      call.vote.rows, [&](crdt::EncodedRow row) { return ring_.topology().Syncs(row.space()); });
}

std::optional<BarrierCall> PartitionVoter::Answer(Moment now, const BarrierCall& call) {
  if (!MayVote(call.partition)) return std::nullopt;
  const PartitionLog& log = replica_.log();
  BarrierCall answer{BarrierCall::Kind::kConfirmed, call.partition, call.ballot, call.round};
  if (call.kind == BarrierCall::Kind::kConfirm) {
    answer.promised = Promised(call.partition);
    if (!call.scope.slots.empty()) {
      answer.dots = reports_.DotsFor(now.monotonic, call.partition, call.scope.slots);
      return answer;
    }
    if (call.digest.value != log.Digest(call.partition)) answer.dots = log.Seen(call.partition);
    answer.scope.has_earlier_vote = replica_.open_votes().DotsOf(call.partition) != nullptr &&
                                    records_.Find(call.partition)->vote.accepted < call.ballot;
    return answer;
  }
  PartitionLog::Slice slice;
  log.Read(call.partition, call.dots, kPulledBytesMax, slice);
  answer.kind = BarrierCall::Kind::kRows;
  answer.rows = std::move(slice.rows);
  answer.more = slice.more;
  return answer;
}

std::optional<ReplicaReport> PartitionVoter::ReportOn(Moment now, crdt::PartitionKey partition,
                                                      std::uint16_t slot) {
  if (!MayVote(partition)) return std::nullopt;
  return ReplicaReport{Promised(partition), reports_.DotsFor(now.monotonic, partition, {&slot, 1})};
}

void PartitionVoter::Learn(Moment now, crdt::PartitionKey partition, PartitionVote told) {
  const bool promises_more = told.promised > Promised(partition);
  if (!promises_more && !told.IsCast()) return;
  Record& record = records_.FindOrAdd(partition);
  if (promises_more) record.vote.promised = told.promised;
  if (told.IsAfter(record.vote)) {
    if (MustApply(partition, record, told)) turn_.prefetches().AllowBlocking();
    Cast(now, partition, record, std::move(told));
  } else if (!promises_more) {
    return;
  }
  Store(partition, record);
}

std::vector<crdt::PartitionKey> PartitionVoter::UnappliedSince(Instant before) const {
  std::vector<crdt::PartitionKey> partitions;
  for (const OrderSlot slot : slots_.OpenSince(before)) {
    partitions.push_back(slots_.PartitionOf(slot));
  }
  for (const auto& [partition, record] : records_) {
    if (record.dots.empty() || record.cast_at > before) continue;
    if (ring_.ListOf(partition) == nullptr || !MayVote(partition)) continue;
    if (!replica_.log().Seen(partition).Covers(record.dots)) partitions.push_back(partition);
  }
  return partitions;
}

// Marks stay until the next vote, because some may be those of an offer that is under way.
void PartitionVoter::Collect() {
  const PartitionLog& log = replica_.log();
  const NodeId self{ring_.self().number};
  const bool is_stable = ring_.IsKnown() && ring_.stage() == topology::Stage::kStable;
  records_.EraseIf([&](const auto& record) {
    const crdt::PartitionKey partition = record.first;
    const bool has_moved = is_stable && !log.Holds(partition) && !ring_.IsWritten(partition, self);
    if (!has_moved && !ring_.WasReleased(partition.placement)) return false;
    turn_.Erase(Column::kMeta, PartitionVoteKey(partition));
    replica_.open_votes().Close(partition);
    return true;
  });
  for (auto& [partition, record] : records_) {
    if (record.dots.empty() || !log.Holds(partition)) continue;
    if (!log.Cut(partition).Covers(record.dots)) continue;
    record.vote.rows = {};
    record.has_rows_on_disk = false;
    record.dots = {};
    Store(partition, record);
  }
}

}  // namespace meridian::local
