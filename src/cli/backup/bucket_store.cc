#include "cli/backup/bucket_store.h"

#include <algorithm>
#include <cctype>
#include <utility>

#include "io/archive/s3_bucket.h"
#include "io/process/this_process.h"

namespace meridian::cli {
namespace {

constexpr std::string_view kBucketScheme = "s3://";
constexpr const char* kLatestRunFile = "lock";
constexpr std::size_t kRunIdBytes = 16;

class BucketStore final : public BackupStore {
 public:
  BucketStore(io::S3Settings settings, std::string bucket, std::string prefix, io::RateCap& cap)
      : bucket_(std::move(settings), std::move(bucket), cap), prefix_(std::move(prefix)) {}

  Result<std::vector<StoredFile>> List(const std::string& directory) override {
    const auto entries = bucket_.List(directory.empty() ? prefix_ : prefix_ + directory + '/');
    if (!entries) return entries.failure();
    std::vector<StoredFile> files;
    for (const io::S3Entry& entry : *entries) files.push_back({entry.name, entry.bytes});
    return files;
  }
  Result<io::SharedFile> Get(const std::string& name) override {
    return bucket_.Get(prefix_ + name);
  }
  Result<io::SharedFile> Draft(const std::string&) override { return io::OpenFile::Scratch(); }
  Result<Done> Put(const std::string& name, io::OpenFile& draft) override {
    return bucket_.Put(prefix_ + name, draft);
  }
  Result<Done> Remove(const std::vector<std::string>& names) override {
    for (const std::string& name : names) {
      if (auto removed = bucket_.Remove(prefix_ + name); !removed) return removed;
    }
    return Done{};
  }

  // If the last step succeeds, any later run has yet to list the directories, and sees this claim.
  Result<std::uint64_t> Claim(std::uint64_t least) override {
    const Result<Bytes> id = io::SecretRandomBytes(kRunIdBytes);
    if (!id) return id.failure();
    run_id_ = *id;
    if (const auto marked = Mark(kLatestRunFile); !marked) return marked.failure();
    const Result<std::vector<std::uint64_t>> taken = NumberedDirectoriesOf(*this);
    if (!taken) return taken.failure();
    const std::uint64_t number = taken->empty() ? least : std::max(least, taken->back() + 1);
    Result<Done> done = Mark(std::to_string(number) + '/' + kClaimFile);
    if (done) done = Confirm();
    if (!done) return done.failure();
    return number;
  }
  Result<Done> Confirm() override {
    const Result<io::SharedFile> file = Get(kLatestRunFile);
    if (!file) return file.failure();
    const Result<Bytes> latest = *file ? (*file)->ReadAt(0, kRunIdBytes) : Bytes();
    if (!latest) return latest.failure();
    if (*latest == run_id_) return Done{};
    return Fail(ErrorCode::kIo, "a later backup into the same place has begun, so this one ends");
  }

 private:
  Result<Done> Mark(const std::string& name) {
    const Result<io::SharedFile> file = Draft(name);
    if (!file) return file.failure();
    const Result<Done> written = (*file)->Append(run_id_);
    return written ? Put(name, **file) : written;
  }

  io::S3Bucket bucket_;
  const std::string prefix_;  // This is empty, or ends with a slash.
  Bytes run_id_;
};

bool IsBucketName(const std::string& name) {
  const auto is_plain = [](unsigned char letter) {
    return std::isalnum(letter) != 0 || letter == '-' || letter == '.' || letter == '_';
  };
  return !name.empty() && name.front() != '.' && std::ranges::all_of(name, is_plain);
}

}  // namespace

bool IsBucketUrl(const std::string& place) {
  return place.starts_with(kBucketScheme);
}

Result<std::unique_ptr<BackupStore>> MakeBucketStore(const std::string& url, io::RateCap& cap) {
  std::string path = url.substr(kBucketScheme.size());
  if (!path.ends_with('/')) path += '/';
  const std::string bucket = path.substr(0, path.find('/'));
  // Clients and services disagree about what such a path means.
  const auto is_in_path = [&](const char* part) { return path.find(part) != std::string::npos; };
  if (!IsBucketName(bucket) || std::ranges::any_of(std::array{"//", "/./", "/../"}, is_in_path)) {
    return Fail(ErrorCode::kInvalidArgument,
                url + " is not like s3://BUCKET/PREFIX; the host belongs in AWS_ENDPOINT_URL");
  }
  Result<io::S3Settings> settings = io::S3Settings::FromEnvironment();
  if (!settings) return settings.failure();
  return std::unique_ptr<BackupStore>(std::make_unique<BucketStore>(
      std::move(*settings), bucket, path.substr(bucket.size() + 1), cap));
}

}  // namespace meridian::cli
