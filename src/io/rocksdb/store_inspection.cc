#include "io/rocksdb/store_inspection.h"

#include <rocksdb/db.h>

#include "base/ports.h"
#include "io/process/files.h"
#include "io/rocksdb/damage_status.h"
#include "io/rocksdb/record_log.h"
#include "io/rocksdb/store_inventory.h"

namespace meridian::io {
namespace {

// Other failures, such as a lack of permission, are left to RocksDB to report.
std::string DamageOfUnreadable(const Error& error) {
  const bool is_damage =
      NamesBadSector(error.message) || error.message.ends_with("No such file or directory");
  return is_damage ? error.message : "";
}

std::string DamageAt(const std::string& path, const LogReading& reading) {
  return "the record at byte " + std::to_string(reading.intact_bytes) + " of " + path +
         " is not intact";
}

// A crash may interrupt the very first start at any point, and leaves nothing to lose.
bool WasUsed(const StoreDirectory& directory) {
  return directory.StoreBytes() != 0;
}

}  // namespace

std::string DamageOfManifest(const StoreDirectory& directory) {
  const Result<Bytes> current = ReadFile(directory.path() + "/CURRENT");
  if (!current) return DamageOfUnreadable(current.error());
  const ByteView prefix = "MANIFEST-";
  const bool names_one =
      current->starts_with(prefix) && current->ends_with('\n') &&
      current->find_first_not_of("0123456789", prefix.size()) == current->size() - 1;
  if (!names_one) return directory.path() + "/CURRENT names no MANIFEST";
  const std::string path = directory.path() + '/' + current->substr(0, current->size() - 1);
  const Result<Bytes> manifest = ReadFile(path);
  if (!manifest) return DamageOfUnreadable(manifest.error());
  const LogReading reading = ReadRecordLog(*manifest, [](ByteView) {});
  return reading.state == LogState::kWhole ? "" : DamageAt(path, reading);
}

std::string DamageOfFamilies(const StoreDirectory& directory) {
  std::vector<std::string> families;
  if (!WasUsed(directory) ||
      !rocksdb::DB::ListColumnFamilies({}, directory.path(), &families).ok()) {
    return "";
  }
  return families.size() > kColumnCount ? "" : "its MANIFEST lacks column families";
}

StoreInspection InspectStore(const StoreDirectory& directory) {
  const InventoryCheck inventory = CheckInventory(directory);
  if (!inventory.damage.empty()) return {inventory.damage, {}};
  if (!WasUsed(directory) && !FileExists(directory.OwnerPath())) return {};
  StoreInspection found;
  // Without CURRENT and without rows, it was emptied on purpose.
  if (!WasUsed(directory) && !FileExists(directory.path() + "/CURRENT")) return found;
  found.damage = DamageOfManifest(directory);
  const std::vector<std::string> logs = directory.Logs();
  if (logs.empty() && found.damage.empty()) found.damage = "its write-ahead log is missing";
  for (const std::string& path : logs) {
    if (!found.damage.empty()) break;
    const Result<Bytes> log = ReadFile(path);
    if (!log) {
      found.damage = DamageOfUnreadable(log.error());
      continue;
    }
    const LogReading reading = ReadRecordLog(*log, [](ByteView) {});
    if (reading.state == LogState::kDamaged ||
        (reading.state == LogState::kTorn && inventory.was_closed)) {
      found.damage = DamageAt(path, reading);
    } else if (reading.intact_bytes != 0 && !found.torn.empty()) {
      found.damage = found.torn.front().path + " is cut short, and a later log has records";
    } else if (reading.state == LogState::kTorn) {
      found.torn.push_back({path, reading.intact_bytes});
    }
  }
  return found;
}

}  // namespace meridian::io
