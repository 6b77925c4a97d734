#include "cli/backup/backup_store.h"

#include <algorithm>
#include <cstdlib>

namespace meridian::cli {

Result<std::vector<std::uint64_t>> NumberedDirectoriesOf(BackupStore& store) {
  const Result<std::vector<StoredFile>> entries = store.List("");
  if (!entries) return entries.failure();
  std::vector<std::uint64_t> numbers;
  for (const StoredFile& entry : *entries) {
    const std::uint64_t number = std::strtoull(entry.name.c_str(), nullptr, 10);
    if (number != 0 && std::to_string(number) == entry.name) numbers.push_back(number);
  }
  std::ranges::sort(numbers);
  numbers.erase(std::ranges::unique(numbers).begin(), numbers.end());
  return numbers;
}

}  // namespace meridian::cli
