#include "cli/backup/partition_files.h"

#include <utility>

#include "base/big_endian.h"
#include "types/format2_rows.h"

namespace meridian::cli {
namespace {

constexpr std::size_t kFilePageBytes = 64 << 10;  // A page ends with the row that fills it.
constexpr std::size_t kWholeKeysBytes = 1 << 20;
constexpr std::size_t kPageLengthBytes = sizeof(std::uint32_t);

bool IsGone(const crdt::RowUpdate& update) {
  return update.row.context.empty();
}

}  // namespace

// Ascending rows of one file: the gone ones that it begins with, or all after those.
class PartitionReader::Run {
 public:
  enum class Part { kLeadingGone, kRest };

  // It stands on no row until it has advanced.
  Run(std::string path, io::SharedFile file, std::uint64_t bytes, Part part)
      : path_(std::move(path)),
        bytes_left_(bytes),
        part_(part),
        input_(std::make_unique<io::ZstdFileReader>(std::move(file))) {}

  const crdt::SeenVector& seen() const { return page_.seen; }
  bool begins_with_gone() const { return has_skipped_; }
  std::optional<SavedRow>& row() { return row_; }

  Result<Done> Advance() {
    row_.reset();
    while (next_ < page_.rows.size() || bytes_left_ > 0) {
      if (next_ == page_.rows.size()) {
        if (auto read = ReadPage(); !read) return read;
        continue;
      }
      crdt::RowUpdate& update = page_.rows[next_++];
      if (!types::UnwrapFromFormat2(update.row)) return DamagedFile(path_);
      if (part_ == Part::kLeadingGone && !IsGone(update)) break;
      if (part_ == Part::kRest && IsGone(update) && last_key_.empty()) {
        has_skipped_ = true;
        continue;
      }
      Bytes storage_key = StorageKey(update.key);
      if (storage_key <= last_key_) return DamagedFile(path_);
      last_key_ = storage_key;
      row_ = {std::move(storage_key), std::move(update)};
      break;
    }
    return Done{};
  }

 private:
  Result<Bytes> Read(std::size_t size) {
    if (size > bytes_left_) return DamagedFile(path_);
    bytes_left_ -= size;
    Result<Bytes> bytes = input_->Read(size);
    if (bytes_left_ == 0) input_.reset();
    if (!bytes && bytes.error().code == ErrorCode::kCorrupt) return DamagedFile(path_);
    return bytes;
  }
  Result<Done> ReadPage() {
    const Result<Bytes> length = Read(kPageLengthBytes);
    if (!length) return length.failure();
    const Result<Bytes> encoded = Read(ReadBigEndian<std::uint32_t>(*length));
    if (!encoded) return encoded.failure();
    auto page = DecodeVersioned<api::BackupPage>(kBackupVersion, *encoded);
    if (!page) return DamagedFile(path_);
    page_ = std::move(*page);
    next_ = 0;
    return Done{};
  }

  const std::string path_;
  std::uint64_t bytes_left_;
  const Part part_;
  std::unique_ptr<io::ZstdFileReader> input_;
  api::BackupPage page_;
  std::size_t next_ = 0;
  Bytes last_key_;
  bool has_skipped_ = false;
  std::optional<SavedRow> row_;
};

Result<io::SharedFile> FetchedFiles::Of(const BackupFile& file) {
  if (by_backup_.contains(file.backup)) return by_backup_.at(file.backup);
  Result<io::SharedFile> fetched = folder_.Fetch(NameOfFile(file), file.checksum);
  if (fetched) by_backup_.emplace(file.backup, *fetched);
  return fetched;
}

PartitionReader::PartitionReader(std::string folder, const SavedPartition& saved)
    : folder_(std::move(folder)), partition_(saved.key), root_(saved.root) {}

PartitionReader::~PartitionReader() = default;

Result<std::unique_ptr<PartitionReader>> PartitionReader::Open(FetchedFiles& files,
                                                               const SavedPartition& saved) {
  std::unique_ptr<PartitionReader> reader(new PartitionReader(files.folder().path(), saved));
  for (const BackupFile& file : saved.files) {
    const std::string path = files.folder().PathOf(NameOfFile(file));
    const Result<io::SharedFile> content = files.Of(file);
    if (!content) return content.failure();
    auto rest = std::make_unique<Run>(path, *content, file.bytes, Run::Part::kRest);
    if (const auto started = rest->Advance(); !started) return started.failure();
    reader->seen_ = rest->seen();
    if (rest->begins_with_gone()) {
      reader->runs_.push_back(
          std::make_unique<Run>(path, *content, file.bytes, Run::Part::kLeadingGone));
      if (const auto started = reader->runs_.back()->Advance(); !started) return started.failure();
    }
    if (rest->row()) reader->runs_.push_back(std::move(rest));
  }
  if (const auto first = reader->Advance(); !first) return first.failure();
  return reader;
}

Result<Done> PartitionReader::Advance() {
  row_.reset();
  while (!runs_.empty()) {
    Run* newest = runs_.front().get();
    for (const auto& run : runs_) {
      if (run->row()->storage_key <= newest->row()->storage_key) newest = run.get();
    }
    SavedRow next = std::move(*newest->row());
    for (const auto& run : runs_) {
      if (run.get() != newest && run->row()->storage_key != next.storage_key) continue;
      if (auto advanced = run->Advance(); !advanced) return advanced;
    }
    std::erase_if(runs_, [](const auto& run) { return !run->row(); });
    if (IsGone(next.update)) continue;
    sum_ += api::RootShareOf(next.storage_key, next.update.row);
    row_ = std::move(next);
    return Done{};
  }
  if (!root_ || *root_ == sum_) return Done{};
  return Fail(ErrorCode::kCorrupt,
              "the rows of partition " + std::to_string(partition_.placement.value) + '-' +
                  std::to_string(partition_.partition.value) + " in " + folder_ +
                  " do not match its Merkle root; use an earlier backup, or make one with --full");
}

Result<std::uint64_t> PartitionReader::SkipRest() {
  std::uint64_t rows = 0;
  for (; row_; ++rows) {
    if (const auto advanced = Advance(); !advanced) return advanced.failure();
  }
  return rows;
}

Result<crdt::SeenVector> SeenByChain(FetchedFiles& files, const SavedPartition& saved) {
  SavedPartition last{saved.key, {}, {}};
  if (!saved.files.empty()) last.files = {saved.files.back()};
  const auto reader = PartitionReader::Open(files, last);
  if (!reader) return reader.failure();
  return (*reader)->seen();
}

Result<Done> ForWholeKeys(const BackupFolder& folder, const SavedPartition& saved,
                          const WholeKeysStep& step) {
  FetchedFiles files(folder);
  auto opened = PartitionReader::Open(files, saved);
  if (!opened) return opened.failure();
  if (const auto verified = (*opened)->SkipRest(); !verified) return verified.failure();
  opened = PartitionReader::Open(files, saved);
  if (!opened) return opened.failure();
  PartitionReader& reader = **opened;
  while (reader.row() != nullptr) {
    WholeKeys rows;
    crdt::RowKey last;
    for (std::size_t bytes = 0; const SavedRow* const row = reader.row();) {
      crdt::RowKey key = row->update.key.With({});
      if (bytes >= kWholeKeysBytes && key != last) break;
      last = std::move(key);
      bytes += row->update.ApproximateBytes();
      rows.emplace_hint(rows.end(), row->storage_key, row->update.row);
      if (auto advanced = reader.Advance(); !advanced) return advanced;
    }
    if (auto stepped = step(reader.seen(), rows); !stepped) return stepped;
  }
  return Done{};
}

PartitionWriter::PartitionWriter(const BackupFolder& folder, std::uint64_t backup,
                                 crdt::PartitionKey partition, crdt::SeenVector seen)
    : file_{backup, partition}, folder_(folder), page_{partition, std::move(seen), {}, {}, {}} {}

Result<Done> PartitionWriter::Add(crdt::RowUpdate row) {
  has_rows_ = true;
  page_bytes_ += row.ApproximateBytes();
  page_.rows.push_back(std::move(row));
  return page_bytes_ < kFilePageBytes ? Done{} : WritePage();
}

Result<Done> PartitionWriter::WritePage() {
  if (!output_) {
    const Result<io::SharedFile> draft = folder_.store().Draft(NameOfFile(file_));
    if (!draft) return draft.failure();
    draft_ = *draft;
    output_ = std::make_unique<io::ZstdFileWriter>(draft_);
  }
  const Bytes encoded = EncodeVersioned(kBackupVersion, page_);
  page_.rows.clear();
  page_bytes_ = 0;
  Bytes length;
  AppendBigEndian(length, static_cast<std::uint32_t>(encoded.size()));
  return output_->Append(length + encoded);
}

Result<std::pair<BackupFile, std::uint64_t>> PartitionWriter::Finish() {
  if (const auto written = WritePage(); !written) return written.failure();
  if (const auto finished = output_->Finish(); !finished) return finished.failure();
  const Result<std::uint64_t> checksum = folder_.Keep(NameOfFile(file_), *draft_);
  if (!checksum) return checksum.failure();
  file_.bytes = output_->content_bytes();
  file_.checksum = *checksum;
  return std::pair(file_, draft_->size());
}

}  // namespace meridian::cli
