// One run of a step of a home's backup or restore (api/home_backup.h), at the home's sequencer.

#pragma once

#include "api/answer.h"
#include "api/home_backup.h"
#include "local/replica/local_rows.h"
#include "node/home_backups/row_journals.h"
#include "node/standbys/awaited_databases.h"
#include "types/home/home_slot.h"

namespace meridian::node {

// Returns the refusal of a client's request while its database is closed for a restore.
std::optional<api::ClientAnswer> ObjectionOfRestore(types::HomeSlot& slot,
                                                    const AwaitedDatabases& awaited);
bool IsObjectionOfRestore(const api::ClientAnswer& answer);
// Returns what the client is told after that objection.
api::ClientAnswer RefusalOfClosed(const std::string& space);

class HomeBackupRun {
 public:
  // All of these must outlive this object. The run writes to the slot's rows.
  HomeBackupRun(const api::HomeBackupStep& step, const topology::Topology& topology,
                PlacementId placement, local::LocalRows& rows, types::HomeSlot& slot,
                const AwaitedDatabases& awaited)
      : step_(step),
        topology_(topology),
        placement_(placement),
        rows_(rows),
        slot_(slot),
        awaited_(awaited),
        layout_(slot.terms().layout) {}

  // `journal` is null if the step writes.
  api::ClientAnswer Run(const RowJournal* journal) &&;

 private:
  struct Progress;

  // These two show the rows as they were before this batch.
  std::optional<Bytes> Stored(const crdt::RowKey& key);
  void DescribeStored();

  // These are in backup_run_read.cc.
  void Read(const RowJournal& journal);
  void ReadPage(const Bytes& place);
  bool ReadChanges(const RowJournal& journal);
  bool IsSaved(ByteView row) const;

  // These are in backup_run_restore.cc.
  void Look();
  void Begin();
  void GoOn();
  void Erase(std::vector<Progress>& all);
  void Write(std::vector<Progress>& all);
  Progress ProgressOf(NamespaceId space);
  void Save(NamespaceId space, const Progress& progress);

  const api::HomeBackupStep& step_;
  const topology::Topology& topology_;
  const PlacementId placement_;
  local::LocalRows& rows_;
  types::HomeSlot& slot_;
  const AwaitedDatabases& awaited_;
  const types::HomeLayout& layout_;
  api::HomeBackupResult result_;
};

// Returns nothing if the control row is damaged.
std::optional<api::HomeDatabaseState> StateOfDatabase(const std::optional<Bytes>& control);

}  // namespace meridian::node
