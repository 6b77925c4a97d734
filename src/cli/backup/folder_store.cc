#include "cli/backup/folder_store.h"

#include <optional>
#include <set>
#include <utility>

#include "cli/text.h"
#include "io/process/file_lock.h"
#include "io/process/files.h"

namespace meridian::cli {
namespace {

class FolderStore final : public BackupStore {
 public:
  explicit FolderStore(std::string path) : path_(std::move(path)) {}

  Result<std::vector<StoredFile>> List(const std::string& directory) override {
    const Result<std::vector<std::string>> names = io::ListDirectory(PathOf(directory));
    if (!names) return names.failure();
    std::vector<StoredFile> files;
    for (const std::string& name : *names) {
      // A file that cannot be read is reported when it is needed.
      const Result<io::SharedFile> file = Get((directory + '/').append(name));
      files.push_back({name, file && *file ? (*file)->size() : 0});
    }
    return files;
  }
  Result<io::SharedFile> Get(const std::string& name) override {
    return io::OpenFile::ToRead(PathOf(name));
  }
  Result<io::SharedFile> Draft(const std::string& name) override {
    if (auto made = io::MakeDirectories(io::ParentOf(PathOf(name))); !made) return made.failure();
    return io::OpenFile::Draft(PathOf(name));
  }
  Result<Done> Put(const std::string&, io::OpenFile& draft) override { return draft.Publish(); }

  Result<Done> Remove(const std::vector<std::string>& names) override {
    std::set<std::string> directories;
    for (const std::string& name : names) {
      if (auto removed = io::Remove(PathOf(name)); !removed) return removed;
      directories.insert(io::ParentOf(PathOf(name)));
    }
    for (const std::string& directory : directories) {
      const Result<std::vector<std::string>> left = io::ListDirectory(directory);
      if (!left) return left.failure();
      if (!left->empty()) continue;
      if (auto removed = io::Remove(directory); !removed) return removed;
    }
    return names.empty() ? Done{} : io::SyncFiles(path_);
  }

  Result<Done> Lock() override {
    if (auto made = io::MakeDirectories(path_); !made) return made;
    Result<io::FileLock> lock = io::FileLock::Take(PathOf("lock"), [](io::Pid) {
      Complain("waiting for another backup into this directory");
    });
    if (!lock) return lock.failure();
    lock_.emplace(std::move(*lock));
    return Done{};
  }

 private:
  std::string PathOf(const std::string& name) const { return path_ + '/' + name; }

  const std::string path_;
  std::optional<io::FileLock> lock_;
};

}  // namespace

std::unique_ptr<BackupStore> MakeFolderStore(std::string path) {
  return std::make_unique<FolderStore>(std::move(path));
}

}  // namespace meridian::cli
