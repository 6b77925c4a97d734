#include "cli/backup/sealed_store.h"

#include <utility>

#include <ranges>
#include "cli/backup/backup_folder.h"

namespace meridian::cli {
namespace {

class SealedStore final : public BackupStore {
 public:
  SealedStore(std::unique_ptr<BackupStore> inner, io::SealingKey key, std::string place)
      : inner_(std::move(inner)), key_(std::move(key)), place_(std::move(place)) {}

  Result<io::SharedFile> Get(const std::string& name) override {
    Result<io::SharedFile> sealed = inner_->Get(name);
    if (!sealed || !*sealed) return sealed;
    Result<io::SharedFile> plain = io::OpenFile::Scratch();
    if (!plain) return plain;
    const Result<Done> opened = key_.Unseal(name, **sealed, **plain);
    if (opened) return plain;
    const Error& error = opened.error();
    if (error.code == ErrorCode::kCorrupt) return DamagedFile(place_ + '/' + name);
    if (error.code != ErrorCode::kInvalidArgument) return opened.failure();
    const Result<bool> is_key_right = IsKeyOfPlace();
    if (!is_key_right) return is_key_right.failure();
    if (*is_key_right) return DamagedFile(place_ + '/' + name);
    return Fail(error.code, place_ + '/' + name + ' ' + error.message +
                                "; all backups in one place have the same --encryption-key");
  }
  Result<io::SharedFile> Draft(const std::string&) override { return io::OpenFile::Scratch(); }
  Result<Done> Put(const std::string& name, io::OpenFile& draft) override {
    const Result<io::SharedFile> sealed = inner_->Draft(name);
    if (!sealed) return sealed.failure();
    const Result<Done> written = key_.Seal(name, draft, **sealed);
    return written ? inner_->Put(name, **sealed) : written;
  }

  Result<std::vector<StoredFile>> List(const std::string& directory) override {
    return inner_->List(directory);
  }
  Result<Done> Remove(const std::vector<std::string>& names) override {
    return inner_->Remove(names);
  }
  Result<Done> Lock() override { return inner_->Lock(); }
  Result<std::uint64_t> Claim(std::uint64_t least) override { return inner_->Claim(least); }
  Result<Done> Confirm() override { return inner_->Confirm(); }

 private:
  // A damaged header looks like another key, or none, so the newest backups' small files decide.
  Result<bool> IsKeyOfPlace() {
    static constexpr int kFilesAsked = 6;
    const Result<std::vector<std::uint64_t>> numbers = NumberedDirectoriesOf(*inner_);
    if (!numbers) return numbers.failure();
    int asked = 0;
    for (const std::uint64_t number : std::views::reverse(*numbers)) {
      for (const char* const name : {kManifestFile, kDescriptionFile}) {
        const Result<io::SharedFile> file = inner_->Get(NameIn(number, name));
        if (!file) return file.failure();
        if (!*file) continue;
        Result<bool> is_named = key_.IsNamedIn(**file);
        if (!is_named || *is_named || ++asked == kFilesAsked) return is_named;
      }
    }
    return false;
  }

  const std::unique_ptr<BackupStore> inner_;
  const io::SealingKey key_;
  const std::string place_;
};

}  // namespace

std::unique_ptr<BackupStore> MakeSealedStore(std::unique_ptr<BackupStore> inner, io::SealingKey key,
                                             std::string place) {
  return std::make_unique<SealedStore>(std::move(inner), std::move(key), std::move(place));
}

}  // namespace meridian::cli
