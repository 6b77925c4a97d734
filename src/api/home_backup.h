// The steps in which a home is backed up and restored (docs/adr/0070-home-backups.md).
//
//     backup    read, read, ..., read            pages of rows, and the rows that changed meanwhile
//     restore   look, begin, erase ..., write ..., end     clients are refused from begin to end
//     await     the node that is asked keeps these databases closed while they have no rows at all
//
// Any node takes a step to the home, as it does its clients' requests. Each step may be repeated.

#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "api/command.h"
#include "api/home_report.h"
#include "base/result.h"

namespace meridian::api {

// A row replaces an earlier one of the same name.
struct HomeRow {
  NamespaceId space{};
  Bytes key{};
  std::optional<Bytes> value{};  // Without one, the row is gone.

  template <class Archive>
  void serialize(Archive& archive) {
    archive(space, key, value);
  }
};

// The stored keys of a home depend on these two.
struct HomePlace {
  PartitionId partition{};
  std::uint8_t partition_bits = 0;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(partition, partition_bits);
    codec::Require(partition_bits <= 12 && partition.value >> partition_bits == 0,
                   "no home can be in this partition");
  }
};

// This is how far a backup has come.
struct HomeReading {
  std::uint64_t journal = 0;  // The sequencer's list of changed rows has this id. 0 begins anew.
  std::uint64_t changes = 0;  // It has the changes up to this number.
  std::optional<Bytes> place = Bytes();  // The next page begins here, unless all have been read.

  template <class Archive>
  void serialize(Archive& archive) {
    archive(journal, changes, place);
  }
};

// A later restore has a higher serial, and so ends an earlier one.
struct HomeRestoreId {
  std::uint64_t serial = 0;
  std::uint64_t chance = 0;

  friend bool operator==(const HomeRestoreId&, const HomeRestoreId&) = default;
  template <class Archive>
  void serialize(Archive& archive) {
    archive(serial, chance);
  }
};

struct HomeBackupStep {
  enum class Kind : std::uint8_t { kRead, kLook, kBegin, kErase, kWrite, kEnd, kAwait };

  Kind kind = Kind::kRead;
  std::vector<NamespaceId> spaces{};  // These are of one home. A read names any one of them.
  HomeReading reading{};
  HomeRestoreId restore{};
  std::uint64_t number = 0;  // The steps after the beginning count from 1.
  bool replaces = false;     // It may begin although a database has keys.
  HomePlace saved_in{};
  std::vector<HomeRow> rows{};

  bool Writes() const { return kind > Kind::kLook; }
  template <class Archive>
  void serialize(Archive& archive) {
    archive(kind, spaces, reading, restore, number, replaces, saved_in, rows);
    codec::Require(kind <= Kind::kAwait && !spaces.empty(), "unknown step of a home's backup");
  }
};

struct HomeDatabaseState {
  std::uint64_t keys = 0;
  std::uint64_t birth = 0;  // This is the time of its first write, which a restore keeps.
  bool is_being_restored = false;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(keys, birth, is_being_restored);
  }
};

struct HomeBackupResult {
  std::string refusal{};  // The whole backup or restore has to begin again, or cannot be done.
  std::vector<HomeRow> rows{};
  HomeReading reading{};
  bool is_done = false;  // The snapshot is whole, or all rows are erased.
  // A look and the end of a snapshot have these two. Without a log, only the time is set.
  LogEnd at{};
  std::vector<std::pair<NamespaceId, HomeDatabaseState>> databases{};
  std::uint64_t serial = 0;  // This is that of the last restore.

  template <class Archive>
  void serialize(Archive& archive) {
    archive(refusal, rows, reading, is_done, at, databases, serial);
  }
};

// `space` is the name of the step's first namespace.
Transact HomeStepOf(const std::string& space, const HomeBackupStep& step);
bool IsHomeBackupStep(const Transact& step);
Result<HomeBackupStep> HomeBackupStepIn(const Transact& step);

// Returns what the home has answered, after as many tries as its caller cares for.
using AskHome = std::function<Result<HomeBackupResult>(const HomeBackupStep&)>;
using TakeHomeRows = std::function<Result<Done>(std::vector<HomeRow>)>;

// The rows that `take` gets, applied in their order, are the home at one moment of the call.
// Returns the last result. After kOverloaded it may be called again, for all rows.
Result<HomeBackupResult> ReadHomeSnapshot(const AskHome& ask, NamespaceId any_space,
                                          const TakeHomeRows& take);

// Replaces some databases of a home by the rows of a snapshot. A refusal is kInvalidArgument.
class HomeRestore {
 public:
  HomeRestore(AskHome ask, std::vector<NamespaceId> spaces, HomePlace saved_in)
      : ask_(std::move(ask)), step_{.spaces = std::move(spaces), .saved_in = saved_in} {}

  Result<HomeBackupResult> Look();
  // Requires a look. When it returns, the databases are empty and refuse their clients.
  Result<Done> Begin(std::uint64_t chance, bool replaces);
  // The rows are of those databases.
  Result<Done> Write(std::vector<HomeRow> rows);
  Result<Done> End();

 private:
  Result<HomeBackupResult> Take(HomeBackupStep::Kind kind);
  Result<Done> Flush();

  AskHome ask_;
  HomeBackupStep step_;
  std::size_t bytes_ = 0;  // The step's rows have so many.
};

}  // namespace meridian::api
