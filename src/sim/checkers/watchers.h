// Shows everything that happens to all checkers that watch a run.

#pragma once

#include "sim/checkers/audit_checker.h"
#include "sim/checkers/collection_checker.h"
#include "sim/checkers/dot_checker.h"
#include "sim/checkers/epoch_checker.h"
#include "sim/checkers/hole_checker.h"
#include "sim/checkers/lost_copies.h"
#include "sim/checkers/turn_checker.h"
#include "sim/checkers/twin_checker.h"

namespace meridian::sim {

class Watchers final : public Observer {
 public:
  // All of these must outlive this object.
  Watchers(DotChecker& dots, HoleChecker& holes, AuditChecker& audits, Violations& violations)
      : dots_(dots), holes_(holes), audits_(audits), violations_(violations), epochs_(violations) {}

  void OnSent(const Message& message) override {
    dots_.OnSent(message);
    audits_.OnSent(message);
    twins_.OnSent(message);
  }
  void OnApplied(ProcessId process, const WriteBatch& batch) override {
    dots_.OnApplied(process, batch);
    epochs_.OnApplied(process, batch);
    collection_.OnApplied(process, batch);
    twins_.OnApplied(batch);
  }
  void OnRead(ProcessId process, Step step, std::uint64_t rows) override {
    CheckRowsRead(process, step, rows, violations_);
  }
  void OnBlocked(ProcessId process, Step step, const std::string& entry) override {
    ReportBlockingRead(process, step, entry, violations_);
  }
  void OnDiskGone(ProcessId process, const SimStorage& disk) override {
    lost_.OnDiskGone(process, disk);
  }
  void OnDiskReplaced(ProcessId process, const SimStorage& disk) override {
    holes_.OnDiskReplaced(process, disk);
    epochs_.OnRestart(process, disk);
    collection_.OnRestart(process, disk);
  }
  void OnCrashed(ProcessId node, Actor actor, const SimStorage& disk) override {
    holes_.OnCrashed(node, actor, disk);
    epochs_.OnRestart(node, disk);
    collection_.OnRestart(node, disk);
  }

  const LostCopies& lost() const { return lost_; }
  const EpochChecker& epochs() const { return epochs_; }
  TwinChecker& twins() { return twins_; }
  const TwinChecker& twins() const { return twins_; }
  CollectionChecker& collection() { return collection_; }
  const CollectionChecker& collection() const { return collection_; }

 private:
  DotChecker& dots_;
  HoleChecker& holes_;
  AuditChecker& audits_;
  Violations& violations_;
  EpochChecker epochs_;
  LostCopies lost_;
  CollectionChecker collection_;
  TwinChecker twins_;
};

}  // namespace meridian::sim
