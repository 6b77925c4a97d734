#include "cli/backup/partition_files.h"

#include <utility>

#include "base/big_endian.h"
#include "io/process/files.h"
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

  Run(std::string path, std::uint64_t bytes, Part part)
      : path_(std::move(path)), bytes_left_(bytes), part_(part) {}

  Result<Done> Start() {
    auto input = io::ZstdFileReader::Open(path_);
    if (!input) return input.failure();
    input_ = std::move(*input);
    return Advance();
  }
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

PartitionReader::PartitionReader(std::string folder, const SavedPartition& saved)
    : folder_(std::move(folder)), partition_(saved.key), root_(saved.root) {}

PartitionReader::~PartitionReader() = default;

Result<std::unique_ptr<PartitionReader>> PartitionReader::Open(const BackupFolder& folder,
                                                               const SavedPartition& saved) {
  std::unique_ptr<PartitionReader> reader(new PartitionReader(folder.path(), saved));
  for (const BackupFile& file : saved.files) {
    const std::string path = folder.PathOf(file);
    if (!io::FileExists(path)) return MissingFile(path);
    const Result<std::uint64_t> checksum = io::HashOfFile(path);
    if (!checksum) return checksum.failure();
    if (*checksum != file.checksum) return DamagedFile(path);
    auto rest = std::make_unique<Run>(path, file.bytes, Run::Part::kRest);
    if (const auto started = rest->Start(); !started) return started.failure();
    reader->seen_ = rest->seen();
    if (rest->begins_with_gone()) {
      reader->runs_.push_back(std::make_unique<Run>(path, file.bytes, Run::Part::kLeadingGone));
      if (const auto started = reader->runs_.back()->Start(); !started) return started.failure();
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

Result<Done> ForWholeKeys(const BackupFolder& folder, const SavedPartition& saved,
                          const WholeKeysStep& step) {
  auto opened = PartitionReader::Open(folder, saved);
  if (!opened) return opened.failure();
  if (const auto verified = (*opened)->SkipRest(); !verified) return verified.failure();
  opened = PartitionReader::Open(folder, saved);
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
    : file_{backup, partition},
      path_(folder.PathOf(file_)),
      page_{partition, std::move(seen), {}, {}, {}} {}

Result<Done> PartitionWriter::Add(crdt::RowUpdate row) {
  has_rows_ = true;
  page_bytes_ += row.ApproximateBytes();
  page_.rows.push_back(std::move(row));
  return page_bytes_ < kFilePageBytes ? Done{} : WritePage();
}

Result<Done> PartitionWriter::WritePage() {
  if (!output_) {
    if (auto made = io::MakeDirectories(io::ParentOf(path_)); !made) return made;
    auto output = io::ZstdFileWriter::Create(path_);
    if (!output) return output.failure();
    output_ = std::move(*output);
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
  const Result<std::uint64_t> size = output_->Finish();
  if (!size) return size.failure();
  const Result<std::uint64_t> checksum = io::HashOfFile(path_);
  if (!checksum) return checksum.failure();
  file_.bytes = output_->content_bytes();
  file_.checksum = *checksum;
  return std::pair(file_, *size);
}

}  // namespace meridian::cli
