#include "cli/backup/home_backup.h"

#include <algorithm>
#include <utility>

#include "base/big_endian.h"
#include "cli/admin/utc_text.h"
#include "cli/backup/region_copies.h"
#include "cli/progress.h"
#include "cli/text.h"
#include "io/loop/clocks.h"

namespace meridian::cli {
namespace {

constexpr int kTriesOfASnapshot = 5;

// Unlike the other refusals of a read, this one would meet every further try.
Result<api::HomeBackupResult> ReadOpenHome(RegionCopies& nodes, const api::HomeBackupStep& step) {
  Result<api::HomeBackupResult> result = nodes.AskHome(step);
  const auto is_closed = [](const auto& database) { return database.second.is_being_restored; };
  if (!result || std::ranges::none_of(result->databases, is_closed)) return result;
  return Fail(ErrorCode::kIo, result->refusal +
                                  ", or has yet to be; if that was interrupted, run the restore "
                                  "again, and otherwise see `meridian home status`");
}

Result<SavedHome> SaveSnapshot(const BackupFolder& folder, const std::string& name,
                               RegionCopies& nodes, NamespaceId space,
                               const topology::Placement& home) {
  const Result<io::SharedFile> draft = folder.store().Draft(name);
  if (!draft) return draft.failure();
  io::ZstdFileWriter file(*draft);
  SavedHome saved{.placement = home.id};
  Progress progress("backup home " + home.name, kUnknownTotal);
  const auto take = [&](const std::vector<api::HomeRow>& rows) {
    progress.Update(io::Now().monotonic, saved.rows += rows.size());
    const Bytes encoded = EncodeVersioned(kBackupVersion, rows);
    Bytes length;
    AppendBigEndian(length, static_cast<std::uint32_t>(encoded.size()));
    return file.Append(length + encoded);
  };
  const auto ask = [&](const api::HomeBackupStep& step) { return ReadOpenHome(nodes, step); };
  const Result<api::HomeBackupResult> end = api::ReadHomeSnapshot(ask, space, take);
  progress.Finish(io::Now().monotonic, saved.rows);
  if (!end) return end.failure();
  if (const auto finished = file.Finish(); !finished) return finished.failure();
  const Result<std::uint64_t> checksum = folder.Keep(name, **draft);
  if (!checksum) return checksum.failure();
  saved.bytes = file.content_bytes();
  saved.stored_bytes = (*draft)->size();
  saved.checksum = *checksum;
  saved.at = end->at;
  saved.databases = end->databases;
  return saved;
}

}  // namespace

Result<SavedHome> BackUpHome(const BackupFolder& folder, std::uint64_t backup,
                             const topology::Topology& topology, const topology::Region& region,
                             const topology::Placement& home) {
  const NamespaceId space =
      std::ranges::find(topology.namespaces, home.id, &topology::Namespace::placement)->id;
  RegionCopies nodes(topology, region, &folder.cap());
  const std::string name = NameOfSnapshot(backup, home.id);
  for (int tries = 1;; ++tries) {
    Result<SavedHome> saved = SaveSnapshot(folder, name, nodes, space, home);
    if (saved) return saved;
    if (saved.error().code == ErrorCode::kOverloaded && tries < kTriesOfASnapshot) continue;
    return Fail(saved.error().code, "home " + home.name + ": " + saved.error().message +
                                        "\n--without-homes backs up the rest");
  }
}

Result<Done> ReadSavedHome(const BackupFolder& folder, std::uint64_t backup, const SavedHome& home,
                           const api::TakeHomeRows& take,
                           const std::function<Result<Done>()>& begin) {
  const std::string name = NameOfSnapshot(backup, home.placement);
  const Result<io::SharedFile> content = folder.Fetch(name, home.checksum);
  if (!content) return content.failure();
  if (auto begun = begin ? begin() : Done{}; !begun) return begun;
  io::ZstdFileReader file(*content);
  for (std::uint64_t read = 0; read < home.bytes;) {
    const Result<Bytes> length = file.Read(sizeof(std::uint32_t));
    const Result<Bytes> encoded =
        length ? file.Read(ReadBigEndian<std::uint32_t>(*length)) : length;
    if (!encoded) return encoded.failure();
    read += length->size() + encoded->size();
    auto rows = DecodeVersioned<std::vector<api::HomeRow>>(kBackupVersion, *encoded);
    if (!rows) return DamagedFile(folder.PathOf(name));
    if (auto taken = take(*std::move(rows)); !taken) return taken;
  }
  return Done{};
}

std::string DescribeSavedHome(const SavedHome& home) {
  std::uint64_t keys = 0;
  for (const auto& [space, state] : home.databases) keys += state.keys;
  std::string text = FormatCount(keys) + " keys as of " + UtcText(home.at.time_ms);
  if (home.at.index != 0) text += ", at entry " + FormatCount(home.at.index) + " of its log";
  return text;
}

}  // namespace meridian::cli
