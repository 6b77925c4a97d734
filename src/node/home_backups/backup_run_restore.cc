// The steps of a restore. They are ordinary writes of the home, so its standbys follow them.
//
// Each database records the last step, which keeps a late or repeated one from taking effect. Its
// saved control row is held back in that record, and opens the database at the end.

#include <algorithm>

#include "node/home_backups/backup_run.h"

namespace meridian::node {
namespace {

constexpr std::uint8_t kRestoreRecordVersion = 1;
constexpr std::size_t kRowsOfAnErasure = 2000;

}  // namespace

struct HomeBackupRun::Progress {
  api::HomeRestoreId restore{};
  std::uint64_t number = 0;
  std::optional<std::uint64_t> erases_from{};  // This is a position, while old rows may be left.
  std::optional<Bytes> control{};

  template <class Archive>
  void serialize(Archive& archive) {
    archive(restore, number, erases_from, control);
  }
};

HomeBackupRun::Progress HomeBackupRun::ProgressOf(NamespaceId space) {
  const std::optional<Bytes>& stored = slot_.rows().Read(space, layout_.RestoreRow()).value;
  if (!stored) return {};
  Result<Progress> progress = DecodeVersioned<Progress>(kRestoreRecordVersion, *stored);
  return progress ? std::move(*progress) : Progress{};
}

void HomeBackupRun::Save(NamespaceId space, const Progress& progress) {
  slot_.rows().Write(space, layout_.RestoreRow(), EncodeVersioned(kRestoreRecordVersion, progress));
}

void HomeBackupRun::Look() {
  DescribeStored();
  for (const NamespaceId space : step_.spaces) {
    result_.serial = std::max(result_.serial, ProgressOf(space).restore.serial);
  }
}

void HomeBackupRun::Begin() {
  result_.is_done = true;
  for (const NamespaceId space : step_.spaces) {
    Progress progress = ProgressOf(space);
    if (progress.restore != step_.restore) {
      const std::optional<Bytes>& control = slot_.rows().Read(space, layout_.ControlRow()).value;
      const std::optional<api::HomeDatabaseState> state = StateOfDatabase(control);
      if (progress.restore.serial >= step_.restore.serial) {
        result_.refusal = "another restore has begun meanwhile";
      } else if (!step_.replaces && (!state || state->keys != 0)) {
        result_.refusal = topology_.FindNamespace(space)->name + " has keys; --replace erases them";
      }
      // A database without a control row has never had a key.
      progress = {step_.restore, 0,
                  control ? std::optional(layout_.Receipts().from) : std::nullopt};
      Save(space, progress);
      slot_.rows().Write(space, layout_.ControlRow(), Bytes(kControlOfARestore));
    }
    result_.is_done = result_.is_done && !progress.erases_from;
  }
}

void HomeBackupRun::GoOn() {
  using Kind = api::HomeBackupStep::Kind;
  std::vector<Progress> all;
  all.reserve(step_.spaces.size());
  for (const NamespaceId space : step_.spaces) all.push_back(ProgressOf(space));
  const auto is_erased = [&] {
    return std::ranges::none_of(all,
                                [](const Progress& one) { return one.erases_from.has_value(); });
  };
  const std::uint64_t last = all.front().number;
  if (std::ranges::any_of(all, [&](const Progress& one) { return one.restore != step_.restore; })) {
    result_.refusal = "another restore has begun meanwhile, or the home has lost this one";
  } else if (step_.number > last + 1 || (step_.kind != Kind::kErase && !is_erased())) {
    result_.refusal = "the home has lost a part of this restore in a failover";
  } else if (step_.number == last + 1) {
    if (step_.kind == Kind::kErase) Erase(all);
    if (step_.kind == Kind::kWrite) Write(all);
    for (std::size_t i = 0; i < all.size(); ++i) {
      if (step_.kind == Kind::kEnd) {
        slot_.rows().Write(step_.spaces[i], layout_.ControlRow(),
                           std::exchange(all[i].control, {}));
      }
      all[i].number = step_.number;
      Save(step_.spaces[i], all[i]);
    }
  }
  result_.is_done = is_erased();
}

// Receipts go too, or the pops that they owe would come back into the restored keys.
void HomeBackupRun::Erase(std::vector<Progress>& all) {
  const auto left =
      std::ranges::find_if(all, [](const Progress& one) { return one.erases_from.has_value(); });
  if (left == all.end()) return;
  const NamespaceId space = step_.spaces[static_cast<std::size_t>(left - all.begin())];
  const types::PositionRange range{left->erases_from.value_or(0), layout_.Keys().to};
  const types::RowListing listing = slot_.rows().List(space, range, kRowsOfAnErasure);
  for (const Bytes& row : listing.rows) {
    if (row != layout_.ControlRow() && row != layout_.RestoreRow())
      slot_.rows().Write(space, row, std::nullopt);
  }
  left->erases_from = listing.until < range.to ? std::optional(listing.until) : std::nullopt;
}

void HomeBackupRun::Write(std::vector<Progress>& all) {
  result_.refusal = slot_.terms().why_no_room;
  const types::HomeLayout saved(step_.saved_in.partition, step_.saved_in.partition_bits);
  for (const api::HomeRow& row : step_.rows) {
    const auto space = std::ranges::find(step_.spaces, row.space);
    const std::optional<Bytes> key = layout_.RowFrom(saved, row.key);
    if (space == step_.spaces.end() || !key || !IsSaved(*key)) {
      result_.refusal = "a row of the backup does not belong to these databases";
    } else if (*key == layout_.ControlRow()) {
      all[static_cast<std::size_t>(space - step_.spaces.begin())].control = row.value;
    } else {
      slot_.rows().Write(row.space, *key, row.value);
    }
  }
}

}  // namespace meridian::node
