// The sizes of a store's files, noted when it is closed in order.
//
// After a crash, a log may end anywhere. After a clean stop it may not, but only something outside
// the log can tell where it ended. An inventory holds until the store is next opened. That begins a
// MANIFEST with a higher number, also under a release that knows no inventories.

#pragma once

#include <string>

#include "base/result.h"
#include "io/rocksdb/store_directory.h"

namespace meridian::io {

struct InventoryCheck {
  bool was_closed = false;  // Nobody has opened the store since, so no log can be torn.
  std::string damage{};     // This is for people, and empty if none was found.
};

// Requires that the store is closed, and that all of its files are synced.
Result<Done> WriteInventory(const StoreDirectory& directory);
Result<Done> RemoveInventory(const StoreDirectory& directory);

InventoryCheck CheckInventory(const StoreDirectory& directory);

}  // namespace meridian::io
