#include "redis/jobs/collection_copy.h"

#include <algorithm>
#include <array>
#include <map>
#include <utility>

namespace meridian::redis {
namespace {

constexpr std::size_t kEntriesOfACopiedPageMax = 8192;
constexpr std::size_t kEntriesOfACopiedWrite = 512;
constexpr std::size_t kComparedBytesMax = std::size_t{32} << 20;
constexpr std::size_t kBytesBesideACopiedEntry = 144;

struct CopiedType {
  ByteView name;
  const char* scan;
  const char* add;
  const char* remove;
};
constexpr std::array<CopiedType, 3> kCopiedTypes{{{"hash", "hscan", "hset", "hdel"},
                                                  {"set", "sscan", "sadd", "srem"},
                                                  {"zset", "zscan", "zadd", "zrem"}}};

// A field that has no deadline has -1, and one that has expired since its page -2.
struct CopiedEntry {
  friend bool operator==(const CopiedEntry&, const CopiedEntry&) = default;

  Bytes value{};
  std::int64_t deadline_ms = -1;
};

class CollectionCopy final : public KeyCopy {
 public:
  CollectionCopy(CopyJob& job, const Bytes& key, const CopiedType& type, std::int64_t deadline_ms)
      : KeyCopy(job, key), type_(type), deadline_ms_(deadline_ms) {}
  CollectionCopy(const CollectionCopy&) = delete;
  CollectionCopy& operator=(const CollectionCopy&) = delete;
  ~CollectionCopy() override { job_.compared_bytes -= earlier_bytes_; }

 private:
  enum class Stage : std::uint8_t { kPage, kFieldDeadlines, kTargetDeadline, kEnded };
  using Page = std::vector<std::pair<Bytes, CopiedEntry>>;

  Round NextReads() override {
    if (stage_ == Stage::kEnded) return {};
    if (stage_ == Stage::kTargetDeadline) return {{{"pexpiretime", key_}}, true};
    if (stage_ == Stage::kPage)
      return {{{type_.scan, key_, cursor_, "count", std::to_string(count_)}}, reads_target_, true};
    resp::CommandWords words{"hpexpiretime", key_, "fields", std::to_string(page_.size())};
    for (const auto& [name, entry] : page_) words.push_back(name);
    return {{std::move(words)}, reads_target_};
  }

  std::string TakeReads(ReplyViews replies) override {
    const ReplyView& reply = replies[0];
    if (IsWrongType(reply)) {
      // A source that has changed its type is copied again anyway.
      if (!reads_target_) stage_ = Stage::kEnded;
      if (reads_target_) ReadSource(false);
    } else if (reply.IsError()) {
      if (stage_ != Stage::kPage || count_ == 1) return std::string(reply.text);
      count_max_ = count_ = std::max<std::size_t>(count_ / 16, 1);
    } else if (stage_ == Stage::kTargetDeadline) {
      // A copy with an earlier deadline could expire in a region that hears late of the new one.
      reads_target_ = reply.Integer() == deadline_ms_;
      stage_ = Stage::kPage;
    } else if (stage_ == Stage::kPage) {
      TakePage(reply);
    } else {
      for (std::size_t i = 0; i < page_.size(); ++i)
        page_[i].second.deadline_ms = reply.elements.at(i).Integer();
      EndPage();
    }
    return {};
  }

  void TakePage(const ReplyView& reply) {
    cursor_ = reply.elements.at(0).text;
    const std::vector<ReplyView>& words = reply.elements.at(1).elements;
    const std::size_t width = type_.name == "set" ? 1 : 2;
    page_.clear();
    for (std::size_t i = 0; i < words.size(); i += width)
      page_.emplace_back(words[i].text, CopiedEntry{Bytes(width == 1 ? "" : words[i + 1].text)});
    count_ = std::clamp<std::size_t>(job_.page_bytes * page_.size() / reply.raw.size(),
                                     std::min(count_, kEntriesOfAFirstPage), count_max_);
    if (job_.has_merged_target && cursor_ != "0" && !std::exchange(has_compared_, true)) {
      cursor_ = "0";
      stage_ = Stage::kTargetDeadline;
    } else if (type_.name == "hash" && !page_.empty()) {
      stage_ = Stage::kFieldDeadlines;
    } else {
      EndPage();
    }
  }

  void EndPage() {
    stage_ = Stage::kPage;
    if (reads_target_) return KeepEarlierPage();
    if (!std::exchange(has_begun_, true)) AddWrite({"del", key_});
    std::erase_if(page_, [this](const auto& entry) {
      const auto earlier = earlier_.extract(entry.first);
      return !earlier.empty() && earlier.mapped() == entry.second;
    });
    WritePage();
    if (cursor_ != "0") return;
    stage_ = Stage::kEnded;
    resp::CommandWords removal;
    for (const auto& [name, entry] : earlier_) AddToCommand(removal, type_.remove, {name});
    if (!removal.empty()) AddWrite(std::move(removal));
    // This also notices a copy that was evicted, if nothing else is to be written.
    if (is_in_target_) AddWrite({"exists", key_});
    AddDeadline(deadline_ms_);
  }

  void KeepEarlierPage() {
    for (auto& [name, entry] : page_) {
      const std::size_t bytes = name.size() + entry.value.size() + kBytesBesideACopiedEntry;
      earlier_bytes_ += bytes;
      job_.compared_bytes += bytes;
      earlier_[std::move(name)] = std::move(entry);
    }
    if (job_.compared_bytes > kComparedBytesMax) return ReadSource(false);
    if (cursor_ == "0") ReadSource(!earlier_.empty());
  }

  void ReadSource(bool keeps_earlier) {
    is_in_target_ = has_begun_ = keeps_earlier;
    reads_target_ = false;
    cursor_ = "0";
    stage_ = Stage::kPage;
    if (keeps_earlier) return;
    earlier_.clear();
    job_.compared_bytes -= std::exchange(earlier_bytes_, 0);
  }

  void WritePage() {
    resp::CommandWords words;
    for (const auto& [name, entry] : page_) {
      if (type_.name == "set") AddToCommand(words, type_.add, {name});
      if (type_.name == "hash") AddToCommand(words, type_.add, {name, entry.value});
      if (type_.name == "zset") AddToCommand(words, type_.add, {entry.value, name});
    }
    if (!words.empty()) AddWrite(std::move(words));
    for (const auto& [name, entry] : page_) {
      if (entry.deadline_ms == -1) continue;
      AddWrite({"hpexpireat", key_, std::to_string(std::max<std::int64_t>(entry.deadline_ms, 1)),
                "fields", "1", name});
    }
  }

  // A command that is full is written, and `words` is empty again.
  void AddToCommand(resp::CommandWords& words, const char* command,
                    std::initializer_list<ByteView> entry) {
    if (words.empty()) words = {command, key_};
    for (const ByteView word : entry) words.emplace_back(word);
    if (words.size() > kEntriesOfACopiedWrite * entry.size()) AddWrite(std::exchange(words, {}));
  }

  const CopiedType& type_;
  const std::int64_t deadline_ms_;
  Stage stage_ = Stage::kPage;
  bool reads_target_ = false;
  bool has_compared_ = false;
  bool has_begun_ = false;  // What the target had before needs no further DEL.
  Bytes cursor_ = "0";
  std::size_t count_ = kEntriesOfAFirstPage;
  std::size_t count_max_ = kEntriesOfACopiedPageMax;
  Page page_;
  std::map<Bytes, CopiedEntry>
      earlier_;  // The target has these, and the source has not shown them.
  std::size_t earlier_bytes_ = 0;
};

}  // namespace

std::unique_ptr<KeyCopy> BeginCollectionCopy(CopyJob& job, const Bytes& key, ByteView type,
                                             std::int64_t deadline_ms) {
  const auto* const known = std::ranges::find(kCopiedTypes, type, &CopiedType::name);
  return known == kCopiedTypes.end()
             ? nullptr
             : std::make_unique<CollectionCopy>(job, key, *known, deadline_ms);
}

}  // namespace meridian::redis
