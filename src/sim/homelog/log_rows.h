// The rows of one region in a run of the log alone, and a transaction on them.

#pragma once

#include <map>
#include <optional>

#include "base/random.h"
#include "homelog/copy.h"

namespace meridian::sim {

// These are keyed by place, and all have values.
using LogDisk = std::map<Bytes, homelog::Change>;

class LogTransaction final : public homelog::Rows {
 public:
  // Both must outlive this object. With `misses`, some reads find nothing, as on a cold disk.
  LogTransaction(const LogDisk& disk, Random& random, bool misses = false)
      : disk_(disk), random_(random), misses_(misses) {}

  std::optional<Bytes> Read(const homelog::RowName& row) override;
  void Write(const homelog::RowName& row, std::optional<Bytes> value) override;
  // Lists only a few rows, so that a copy takes many pages.
  Listing List(const Bytes& from, const Bytes& to, std::size_t rows_max) override;
  Bytes PlaceOf(const homelog::RowName& row) const override;

  void CommitTo(LogDisk& disk) const;

 private:
  const LogDisk& disk_;
  Random& random_;
  const bool misses_;
  std::map<Bytes, homelog::Change> written_;
};

homelog::State StateOn(const LogDisk& disk);
bool IsDoubted(const LogDisk& disk);
// Returns the values of the clients' rows by their keys.
std::map<Bytes, Bytes> ClientRowsOn(const LogDisk& disk);

}  // namespace meridian::sim
