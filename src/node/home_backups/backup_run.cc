#include "node/home_backups/backup_run.h"

#include <algorithm>

#include "api/perhaps_done.h"
#include "api/request_rules.h"
#include "node/standbys/copy_rows.h"
#include "types/entry_reader.h"

namespace meridian::node {
namespace {

constexpr const char* kClosedForRestore =
    "it is being restored from a backup, or has yet to be; see `meridian home status`";

bool IsClosed(types::HomeSlot& slot, NamespaceId space, const AwaitedDatabases& awaited) {
  const types::HomeLayout& layout = slot.terms().layout;
  const std::optional<Bytes>& control = slot.rows().Read(space, layout.ControlRow()).value;
  if (control) return *control == kControlOfARestore;
  return awaited.Has(space) && !slot.rows().Read(space, layout.RestoreRow()).value;
}

}  // namespace

std::optional<api::ClientAnswer> ObjectionOfRestore(types::HomeSlot& slot,
                                                    const AwaitedDatabases& awaited) {
  if (!IsClosed(slot, slot.terms().database.space, awaited)) return std::nullopt;
  return Refused(api::Status::kUnavailable, kClosedForRestore);
}

// A node that has forwarded the request twice marks every failure as perhaps done.
bool IsObjectionOfRestore(const api::ClientAnswer& answer) {
  return answer.status == api::Status::kUnavailable &&
         api::CauseIn(answer.message) == api::CauseIn(kClosedForRestore);
}

api::ClientAnswer RefusalOfClosed(const std::string& space) {
  return Refused(api::Status::kUnavailable,
                 "namespace '" + space + "' is closed: " + kClosedForRestore);
}

std::optional<api::HomeDatabaseState> StateOfDatabase(const std::optional<Bytes>& control) {
  if (!control) return api::HomeDatabaseState{};
  if (*control == kControlOfARestore) return api::HomeDatabaseState{.is_being_restored = true};
  const auto decoded = DecodeVersioned<types::HomeControl>(types::kControlVersion, *control);
  if (!decoded) return std::nullopt;
  return api::HomeDatabaseState{decoded->keys, decoded->birth};
}

api::ClientAnswer HomeBackupRun::Run(const RowJournal* journal) && {
  using Kind = api::HomeBackupStep::Kind;
  const auto is_here = [&](NamespaceId id) {
    const topology::Namespace* const space = topology_.FindNamespace(id);
    return space != nullptr && space->placement == placement_;
  };
  if (!std::ranges::all_of(step_.spaces, is_here)) {
    result_.refusal = "a namespace is no longer in this home";
  } else if (step_.kind == Kind::kRead) {
    Read(*journal);
  } else if (step_.kind == Kind::kLook) {
    Look();
  } else {
    step_.kind == Kind::kBegin ? Begin() : GoOn();
  }
  if (const auto refusal = slot_.rows().TakeRefusal()) result_.refusal = refusal->message;
  result_.refusal.empty() ? slot_.rows().Commit() : slot_.rows().Rollback();
  return {.values = {Encode(result_)}};
}

// Only Find notices a row that cannot be decoded.
std::optional<Bytes> HomeBackupRun::Stored(const crdt::RowKey& key) {
  rows_.Find(key);
  const crdt::Row row = rows_.FindStored(key);
  const std::optional<ByteView> value = types::ShownValueIn(crdt::Policy::kLww, row, 0);
  return value ? std::optional(Bytes(*value)) : std::nullopt;
}

void HomeBackupRun::DescribeStored() {
  result_.at.time_ms = slot_.now_ms();
  const std::optional<Bytes> log = Stored(KeyOfHomeRow(topology_, placement_, homelog::StateRow()));
  if (const std::optional<homelog::State> state = log ? homelog::StateIn(*log) : std::nullopt) {
    const homelog::Position& at = state->last.at;
    result_.at = {at.term.generation.number, at.term.round, at.index, at.term.home.region,
                  slot_.now_ms()};
  }
  for (const topology::Namespace& space : topology_.namespaces) {
    if (space.placement != placement_) continue;
    auto state = StateOfDatabase(Stored({placement_, space.id, layout_.ControlRow(), {}}));
    if (state && awaited_.Has(space.id))
      state->is_being_restored |= IsClosed(slot_, space.id, awaited_);
    // A restore may replace a database whose control row is damaged.
    result_.databases.emplace_back(space.id, state.value_or(api::HomeDatabaseState{.keys = 1}));
    if (step_.kind != api::HomeBackupStep::Kind::kRead) continue;
    if (!state) result_.refusal = "a row of " + space.name + " is damaged; run `meridian audit`";
    if (state && state->is_being_restored) result_.refusal = space.name + " is being restored";
  }
}

}  // namespace meridian::node
