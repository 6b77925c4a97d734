#include "sim/homelog/log_rows.h"

#include "base/big_endian.h"
#include "base/hash.h"

namespace meridian::sim {

std::optional<Bytes> LogTransaction::Read(const homelog::RowName& row) {
  const Bytes place = PlaceOf(row);
  if (const auto own = written_.find(place); own != written_.end()) return own->second.value;
  const auto stored = disk_.find(place);
  if (stored == disk_.end() || (misses_ && random_.OneIn(3))) return std::nullopt;
  return stored->second.value;
}

void LogTransaction::Write(const homelog::RowName& row, std::optional<Bytes> value) {
  written_[PlaceOf(row)] = {row, std::move(value)};
}

homelog::Rows::Listing LogTransaction::List(const Bytes& from, const Bytes& to, std::size_t) {
  Listing listing{.until = to};
  const std::uint64_t most = random_.Between(2, 12);
  const auto end = to.empty() ? disk_.end() : disk_.lower_bound(to);
  for (auto at = disk_.lower_bound(from); at != end && listing.until == to; ++at) {
    if (at->second.row.space == NamespaceId{}) continue;
    listing.rows.size() < most ? listing.rows.push_back(at->second)
                               : void(listing.until = at->first);
  }
  return listing;
}

Bytes LogTransaction::PlaceOf(const homelog::RowName& row) const {
  Bytes place;
  AppendBigEndian(place, HashOf(row.key, row.space.value));
  return place + row.key;
}

void LogTransaction::CommitTo(LogDisk& disk) const {
  for (const auto& [place, change] : written_) {
    change.value ? void(disk[place] = change) : void(disk.erase(place));
  }
}

homelog::State StateOn(const LogDisk& disk) {
  Random unused(0);
  LogTransaction rows(disk, unused);
  return homelog::Copy(rows).state();
}

bool IsDoubted(const LogDisk& disk) {
  Random unused(0);
  return LogTransaction(disk, unused).Read(homelog::DoubtRow()).has_value();
}

std::map<Bytes, Bytes> ClientRowsOn(const LogDisk& disk) {
  std::map<Bytes, Bytes> rows;
  for (const auto& [place, change] : disk) {
    if (change.row.space != NamespaceId{}) rows.emplace(change.row.key, change.value.value());
  }
  return rows;
}

}  // namespace meridian::sim
