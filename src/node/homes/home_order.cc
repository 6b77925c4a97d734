#include "node/homes/home_order.h"

#include <algorithm>
#include <map>
#include <utility>

#include "api/home_program.h"
#include "api/perhaps_done.h"
#include "api/request_rules.h"
#include "base/big_endian.h"
#include "base/check.h"
#include "local/replica/local_rows.h"
#include "node/home_backups/backup_run.h"
#include "node/homes/watched_keys.h"
#include "node/moves/change_tracker.h"
#include "node/requests/key_request.h"
#include "node/requests/key_routes.h"
#include "node/standbys/copy_rows.h"
#include "node/standbys/logged_request.h"
#include "topology/databases.h"
#include "types/entry_reader.h"
#include "types/home/home_slot.h"

namespace meridian::node {
namespace {

using types::PositionRange;

// A standby waits so long for its client's own writes, which have left the home with their answers.
constexpr Duration kStandbyWaitsForWrites = std::chrono::milliseconds(50);

std::uint64_t PositionOfRow(ByteView storage_key) {
  return ReadBigEndian<std::uint64_t>(storage_key.substr(sizeof(PlacementId))) >>
         PositionRange::kShift;
}

// Rows of a home have no TTL of their own, so the time does not matter.
std::optional<ByteView> ValueOfHomeRow(const crdt::Row& row) {
  return types::ShownValueIn(crdt::Policy::kLww, row, 0);
}

// Only notifications need the number, and finding it takes a pass over all namespaces.
types::HomeDatabaseInfo InfoOfDatabase(const topology::Ring& ring,
                                       const topology::Namespace& space) {
  const topology::Topology& topology = ring.topology();
  types::HomeDatabaseInfo info{space.id, 0, space.keyspace_events, space.name, space.allow_flush};
  info.routing = ring.routing().Of(space.id);
  if (!space.keyspace_events.empty())
    info.number = space.database ? *space.database : DatabaseNumbersOf(topology)[space.id];
  return info;
}

class SequencersCopy final : public types::HomeSource {
 public:
  SequencersCopy(local::LocalRows& rows, WatchedKeys& watched, const topology::Ring& ring,
                 PlacementId placement)
      : rows_(rows), watched_(watched), ring_(ring), placement_(placement) {}

  types::StoredValue Read(NamespaceId space, const Bytes& row) override {
    const crdt::Row& stored = rows_.Look(crdt::StorageKeyOfValue(placement_, space, row));
    const std::optional<ByteView> value = ValueOfHomeRow(stored);
    return {value ? std::optional(Bytes(*value)) : std::nullopt, stored.MaxStamp().packed};
  }

  types::RowListing List(NamespaceId space, PositionRange range, std::size_t rows_max) override {
    std::map<Bytes, crdt::Row> read;
    const Bytes to = Behind(range.to - 1);
    const Bytes until =
        rows_.Read({Before(range.from), to, static_cast<std::uint32_t>(rows_max)}, read);
    types::RowListing listing;
    listing.until = until == to ? range.to : std::max(PositionOfRow(until), range.from + 1);
    for (const auto& [storage_key, row] : read) {
      Result<crdt::RowKey> key = crdt::ParseStorageKey(storage_key);
      if (!key || key->space != space || PositionOfRow(storage_key) >= listing.until) continue;
      if (ValueOfHomeRow(row)) listing.rows.push_back(std::move(key->key));
    }
    return listing;
  }

  std::optional<types::HomeDatabaseInfo> FindDatabase(std::uint64_t number) override {
    const std::vector<const topology::Namespace*> databases = DatabasesOf(ring_.topology());
    const topology::Namespace* const space =
        number < databases.size() ? databases[number] : nullptr;
    if (space == nullptr || space->placement != placement_) return std::nullopt;
    return InfoOfDatabase(ring_, *space);
  }

  std::vector<std::uint64_t> NumbersOfAllDatabases() override {
    const std::vector<const topology::Namespace*> databases = DatabasesOf(ring_.topology());
    std::vector<std::uint64_t> numbers;
    if (!ring_.routing().databases().empty()) return numbers;
    for (std::size_t number = 0; number < databases.size(); ++number) {
      if (databases[number] == nullptr) continue;
      if (databases[number]->placement != placement_) return {};
      numbers.push_back(number);
    }
    return numbers;
  }

  void OnWatched(NamespaceId space, const Bytes& row, std::uint64_t last_id) override {
    if (!rows_.HasMissed()) watched_.Add({space, row}, last_id);
  }
  void OnCreated(NamespaceId space, const Bytes& row) override { watched_.Remove({space, row}); }
  bool IsAbsentSince(NamespaceId space, const Bytes& row, std::uint64_t last_id) override {
    return watched_.IsAbsentSince({space, row}, last_id);
  }

  void MoveWritesTo(types::HomeRows& written, local::RangeDecision& decided) {
    for (auto& [name, row] : written.cached()) {
      if (!row.is_written) continue;
      decided.decision.writes.push_back(
          {decided.keys.size(), std::move(row.value), 0, crdt::Stamp{row.stamp}});
      decided.keys.push_back({placement_, name.first, name.second, {}});
      decided.before.push_back(WithEmptyValues(rows_.Find(decided.keys.back())));
    }
  }

 private:
  // These two return storage keys around all those of a position.
  Bytes Before(std::uint64_t position) const {
    Bytes key;
    AppendBigEndian(key, placement_.value);
    AppendBigEndian(key, position << PositionRange::kShift);
    return key;
  }
  Bytes Behind(std::uint64_t position) const {
    Bytes key = Before(position);
    key.resize(key.size() - PositionRange::kShift / 8);
    return key.append(sizeof(Token), '\xff');
  }

  local::LocalRows& rows_;
  WatchedKeys& watched_;
  const topology::Ring& ring_;
  const PlacementId placement_;
};

types::HomeLayout LayoutOfHome(const topology::Topology& topology, PlacementId placement) {
  return {topology.PartitionOfHome(placement), topology.partition_bits};
}

types::HomeTerms TermsOfHome(Moment now, const topology::Namespace& space,
                             const topology::Ring& ring, std::uint64_t budget_bytes) {
  return {.layout = LayoutOfHome(ring.topology(), space.placement),
          .database = InfoOfDatabase(ring, space),
          .now = now.wall,
          .limits = api::LimitsIn(ring, budget_bytes)};
}

api::ClientAnswer RunBackupStep(const api::Transact& transact, const topology::Topology& topology,
                                PlacementId placement, local::LocalRows& rows,
                                types::HomeSlot& slot, const HomeOrderTerms& given) {
  const Result<api::HomeBackupStep> step = api::HomeBackupStepIn(transact);
  if (!step || step->Writes() != transact.writes ||
      step->kind == api::HomeBackupStep::Kind::kAwait) {
    return Refused(api::Status::kBadRequest, "the step of the backup is damaged");
  }
  slot.effects().is_restore = transact.writes;
  slot.rows().SetIndispensable(true);
  api::ClientAnswer answer =
      HomeBackupRun(*step, topology, placement, rows, slot, given.awaited).Run(given.journal.get());
  // Sweeps find out which databases are closed, and effects that name one say that it is open.
  if (step->kind == api::HomeBackupStep::Kind::kBegin) slot.effects().littered = step->spaces;
  if (ObjectionOfRestore(slot, given.awaited)) slot.effects().space = {};
  return answer;
}

}  // namespace

std::string WhyHomeHasNoRoom(Instant now, const topology::Ring& ring, local::Shortage shortage,
                             const homelog::Member* member) {
  if (shortage.room != DiskRoom::kPlenty)
    return RoomObjection(ring, shortage, api::Put{}).value().message;
  const RegionId full = member == nullptr ? RegionId{} : member->memory().StandbyOutOfSpace(now);
  if (full == RegionId{}) return {};
  return "the disks of its standby " + member->memory().settings.NameOf(full) +
         " are nearly full: new values are refused, reads and deletes continue";
}

namespace {

struct HomeRunTerms {
  const topology::Ring& ring;
  const RingNodeOptions& options;
  const HomeOrderTerms& given;
  local::LocalRows& rows;
};

local::RangeDecision RunAtHome(Moment now, const api::Transact& step,
                               const topology::Namespace& own, const HomeRunTerms& run) {
  using Showing = LoggedRequest::Showing;
  const auto& [ring, options, given, rows] = run;
  const topology::Topology& topology = ring.topology();
  local::RangeDecision decided;
  decided.decision.only_reads = !step.writes;
  std::optional<LoggedRequest> logged;
  if (given.member) logged.emplace(*given.member, rows, topology, own.placement);
  const Showing showing = logged ? logged->ShowingFor(now, step) : Showing::kNever;
  decided.waits =
      showing == Showing::kSoon && now.monotonic < given.arrived_at + kStandbyWaitsForWrites;
  if (decided.waits) return decided;
  const bool is_standby = showing == Showing::kNow;
  std::optional<api::ClientAnswer> refusal =
      logged && !is_standby ? logged->Refusal(now) : std::nullopt;
  // The home may have got a log while this order waited.
  if (!logged && topology.HomeOf(own)->HasLog()) refusal = api::HomeRedirect({}, "it has a log");
  if (!refusal && step.writes) refusal = ObjectionToMoveTerm(ring, step.options);
  if (refusal) {
    decided.decision.result = *std::move(refusal);
    return decided;
  }
  types::HomeTerms terms =
      TermsOfHome(now, own, ring, api::IsHomeBackupStep(step) ? UINT64_MAX : options.memory_bytes);
  terms.notes_writes = logged.has_value();
  terms.is_of_move = step.options.move_term != 0;
  if (topology.key_move) terms.on_change = std::bind_front(&ChangeTracker::Note, &given.changes);
  terms.why_no_room = WhyHomeHasNoRoom(now.monotonic, ring, given.shortage, given.member.get());
  SequencersCopy copy(rows, given.watched, ring, own.placement);
  types::HomeSlot slot(copy, std::move(terms));
  if (api::IsHomeBackupStep(step)) {
    decided.decision.result = RunBackupStep(step, topology, own.placement, rows, slot, given);
  } else if (auto objection = ObjectionOfRestore(slot, given.awaited)) {
    // It names this region, so that no other replica takes the home over to say the same.
    decided.decision.result = is_standby
                                  ? logged->Refusal(now).value()
                                  : api::HomeRedirect(ring.self().region, objection->message);
  } else {
    decided.decision.result = options.interpreter(step, now, slot);
  }
  decided.spent = slot.spent();
  rows.CountRows(slot.rows().work() / types::Tree::kLeafEntriesMax);
  if (is_standby || api::HasFailed(decided.decision.result.status)) return decided;
  if (logged) {
    logged->Log(now, own.name, slot, step, decided);
  } else if (step.writes) {
    copy.MoveWritesTo(slot.rows(), decided);
  }
  decided.decision.effects = std::make_shared<types::HomeEffects>(std::move(slot.effects()));
  return decided;
}

}  // namespace

local::BatchOrder OrderOfHomeStep(const api::Transact& step, const topology::Namespace& space,
                                  const topology::Ring& ring, const RingNodeOptions& options,
                                  HomeOrderTerms given) {
  MERIDIAN_CHECK(ring.topology().FindPlacement(space.placement)->IsHome());
  local::BatchOrder order;
  // Requests with different first keys do not wait for each other's reads from the disk.
  order.place =
      local::OrderPlace::Of({space.placement,
                             space.id,
                             LayoutOfHome(ring.topology(), space.placement).KeyRow(step.key),
                             {}});
  order.may_write = step.writes;
  order.spans_partition = true;
  order.decide = [&ring, &options, id = space.id, &step, given = std::move(given)](
                     Moment now, local::LocalRows& rows, bool) {
    return RunAtHome(now, step, *ring.topology().FindNamespace(id), {ring, options, given, rows});
  };
  return order;
}

}  // namespace meridian::node
