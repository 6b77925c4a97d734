#include "redis/jobs/key_copier.h"

#include <algorithm>
#include <deque>
#include <functional>
#include <iterator>
#include <list>
#include <span>
#include <utility>

#include "base/check.h"
#include "redis/conversation.h"
#include "redis/jobs/copied_sequence.h"
#include "redis/reply_view.h"
#include "redis/scan_places.h"

namespace meridian::redis {
namespace {

constexpr std::size_t kSmallStringBytes = 8192;
constexpr std::size_t kEntriesOfACopiedPage = 256;
constexpr std::size_t kBytesOfACopiedRound = std::size_t{8} << 20;
constexpr std::size_t kBytesOfASequencePage = std::size_t{2} << 20;
constexpr std::size_t kKeysOfARoundMax = 512;
constexpr std::size_t kKeysOfAFirstRound = 32;

using resp::CommandWords;
using ReplyViews = std::span<const ReplyView>;

// A key that takes further rounds.
struct PagedKey {
  bool IsOf(ByteView name) const { return type == name; }

  CommandWords NextRead() const {
    if (IsOf("string")) return {"get", key};
    const char* const scan = IsOf("hash") ? "hscan" : IsOf("set") ? "sscan" : "zscan";
    return {scan, key, std::to_string(cursor), "count", std::to_string(count)};
  }

  Bytes key;
  Bytes type;
  std::int64_t deadline_ms = -1;
  std::uint64_t cursor = 0;
  std::size_t count = kEntriesOfACopiedPage;
  bool is_begun = false;  // The target has a part of it.
  // These two are of the page that was read last.
  std::vector<Bytes> entries{};
  bool is_last = false;
};

CommandWords SetCommandFor(const Bytes& key, ByteView value, std::int64_t deadline_ms) {
  CommandWords words{"set", key, Bytes(value)};
  if (deadline_ms > 0) words.insert(words.end(), {"pxat", std::to_string(deadline_ms)});
  return words;
}

class ConversingCopier final : public api::KeyCopier {
 public:
  ConversingCopier(Moment now, Terms terms)
      : places_(now.wall), conversation_(around_, {}, RespLimits::Of(terms.limits)) {
    std::vector<Database> databases;
    databases.reserve(terms.spaces.size());
    for (Space& space : terms.spaces) {
      databases.push_back({.space = std::move(space.name),
                           .placement = space.placement,
                           .is_linearizable = space.is_home,
                           .partition_bits = terms.partition_bits,
                           .is_home = space.is_home});
    }
    around_.databases = [databases = std::move(databases)] { return databases; };
    around_.limits = [limits = terms.limits] { return limits; };
    around_.places = &places_;
  }

  void List(Moment now, std::size_t space, std::uint64_t cursor) override {
    Begin(now, space, space);
    Send(space, {{"scan", std::to_string(cursor), "count", "1000"}}, [this](ReplyViews replies) {
      const std::vector<ReplyView>& page = replies[0].elements;
      if (page.size() != 2) return Fail(replies[0].text, {});
      result_.cursor = static_cast<std::uint64_t>(page[0].Integer());
      for (const ReplyView& key : page[1].elements) result_.keys.emplace_back(key.text);
      GoOn();
    });
    Pump();
  }

  void Copy(Moment now, std::size_t from, std::size_t to, std::vector<Bytes> keys) override {
    Begin(now, from, to);
    std::vector<CommandWords> reads;
    for (const Bytes& key : keys) {
      // In this order a key that expires meanwhile is found to be gone.
      reads.push_back({"getrange", key, "0", std::to_string(kSmallStringBytes - 1)});
      reads.push_back({"pexpiretime", key});
      reads.push_back({"type", key});
    }
    Send(from, reads,
         [this, keys = std::move(keys)](ReplyViews replies) { OnKeys(keys, replies); });
    Pump();
  }

  void Erase(Moment now, std::size_t space, std::vector<Bytes> keys) override {
    Begin(now, space, space);
    std::vector<CommandWords> deletes;
    deletes.reserve(keys.size());
    for (Bytes& key : keys) deletes.push_back({"del", std::move(key)});
    Write(deletes);
    Pump();
  }

  std::optional<Outcome> TakeOutcome() override { return std::exchange(outcome_, std::nullopt); }

  std::vector<Request> TakeRequests() override {
    std::vector<Request> requests;
    // Taking them may end a command, and so begin further ones.
    for (std::size_t before = SIZE_MAX; before != requests.size() + rounds_;) {
      before = requests.size() + rounds_;
      for (Conversation::Request& one : conversation_.TakeRequests())
        requests.push_back({one.call, one.place, std::move(one.exchange)});
      Pump();
    }
    return requests;
  }

  void OnAnswer(Moment now, const Request& request, ByteView body) override {
    conversation_.OnAnswer(now_ = now, request.call, request.place, body);
    Pump();
  }

  void Tick(Moment now) override {
    conversation_.Tick(now_ = now);
    Pump();
  }
  Instant NextDeadline() const override { return conversation_.NextDeadline(); }

 private:
  using Then = std::function<void(ReplyViews)>;

  void Begin(Moment now, std::size_t from, std::size_t to) {
    MERIDIAN_CHECK(!then_ && !outcome_);
    now_ = now;
    from_ = from;
    to_ = to;
    result_ = {};
    paged_.clear();
    sequences_.clear();
  }

  void Send(std::size_t space, const std::vector<CommandWords>& commands, Then then) {
    Reply wire;
    const auto add = [&wire](const CommandWords& words) {
      wire.Array(words.size());
      for (const Bytes& word : words) wire.Text(word);
    };
    add({"select", std::to_string(space)});
    std::ranges::for_each(commands, add);
    awaited_ = 1 + commands.size();
    then_ = std::move(then);
    conversation_.Receive(now_, wire.Take());
  }

  // The conversation reads on only while its replies are taken.
  void Pump() {
    for (Bytes more = conversation_.TakeReplies(); !more.empty();
         more = conversation_.TakeReplies()) {
      received_ += more;
      ++rounds_;
      ByteView rest = ByteView(received_).substr(counted_);
      while (ReplyView::Take(rest)) --awaited_;
      counted_ = received_.size() - rest.size();
      awaited_ == 0 ? Deliver() : conversation_.Receive(now_, {});
    }
  }

  void Deliver() {
    const Bytes bytes = std::exchange(received_, {});
    counted_ = 0;
    std::vector<ReplyView> replies;
    ByteView rest = bytes;
    while (std::optional<ReplyView> reply = ReplyView::Take(rest))
      replies.push_back(*std::move(reply));
    std::exchange(then_, nullptr)(ReplyViews(replies).subspan(1));
  }

  void Fail(ByteView why, const Bytes& key) {
    outcome_ = {.error = std::string(why)};
    if (!key.empty()) outcome_->keys = {key};
  }

  static bool IsWrongType(const ReplyView& reply) { return reply.raw.starts_with("-WRONGTYPE"); }

  void OnKeys(const std::vector<Bytes>& keys, ReplyViews replies) {
    std::vector<CommandWords> writes;
    for (const Bytes& key : keys) {
      const ReplyView& value = replies[0];
      const ReplyView& deadline = replies[1];
      const ReplyView& type = replies[2];
      for (const ReplyView& reply : replies.first(3)) {
        if (reply.IsError() && !IsWrongType(reply)) return Fail(reply.text, key);
      }
      replies = replies.subspan(3);
      if (type.text == "none") {
        writes.push_back({"del", key});
      } else if (type.text == "string" && !value.IsError() &&
                 value.text.size() < kSmallStringBytes) {
        writes.push_back(SetCommandFor(key, value.text, deadline.Integer()));
      } else if (type.text == "list" || type.text == "stream") {
        sequences_.emplace_back(key, type.text, deadline.Integer(), now_, page_bytes_);
      } else {
        paged_.push_back({key, Bytes(type.text), deadline.Integer()});
      }
    }
    Write(writes);
  }

  void CountBytes(const CommandWords& words) {
    for (const Bytes& word : std::span(words).subspan(1)) result_.bytes += word.size();
  }

  // EXISTS finds out whether a cache has evicted the first part of a key.
  void Write(const std::vector<CommandWords>& writes) {
    std::vector<std::pair<Bytes, bool>> keys;
    for (const CommandWords& words : writes) {
      keys.emplace_back(words[1], words[0] == "exists");
      CountBytes(words);
    }
    Send(to_, writes, [this, keys = std::move(keys)](ReplyViews replies) {
      for (std::size_t i = 0; i < keys.size(); ++i) {
        if (replies[i].IsError()) return Fail(replies[i].text, keys[i].first);
        if (keys[i].second && replies[i].Integer() == 0)
          return Fail("a key has left its target before it was whole", keys[i].first);
      }
      GoOn();
    });
  }

  void GoOn() {
    if (paged_.empty()) return ReadSequences();
    std::vector<CommandWords> reads;
    for (const PagedKey& key : paged_) {
      if (reads.size() < width_) reads.push_back(key.NextRead());
    }
    Send(from_, reads, [this](ReplyViews replies) { OnPages(replies); });
  }

  // A key that has changed its type is copied again anyway.
  void OnPages(ReplyViews replies) {
    std::vector<PagedKey> read;
    std::size_t bytes = 1;
    for (const ReplyView& reply : replies) {
      PagedKey key = std::move(paged_.front());
      paged_.pop_front();
      bytes += reply.raw.size();
      if (IsWrongType(reply)) continue;
      if (reply.IsError() && key.count == 1) return Fail(reply.text, key.key);
      if (reply.IsError()) {
        key.count = std::max<std::size_t>(key.count / 16, 1);
        paged_.push_back(std::move(key));
      } else {
        TakePage(reply, read.emplace_back(std::move(key)));
      }
    }
    SizeNextRound(replies.size(), bytes);
    ReadFieldDeadlines(std::move(read));
  }

  void SizeNextRound(std::size_t keys, std::size_t bytes) {
    width_ = std::clamp<std::size_t>(kBytesOfACopiedRound * keys / bytes, 1, kKeysOfARoundMax);
  }

  static void TakePage(const ReplyView& reply, PagedKey& key) {
    key.entries.clear();
    key.is_last = true;
    if (key.IsOf("string")) {
      if (!reply.IsNull()) key.entries.emplace_back(reply.text);
      return;
    }
    for (const ReplyView& entry : reply.elements.at(1).elements)
      key.entries.emplace_back(entry.text);
    key.cursor = static_cast<std::uint64_t>(reply.elements[0].Integer());
    key.is_last = key.cursor == 0;
  }

  static bool HasFields(const PagedKey& key) { return key.IsOf("hash") && !key.entries.empty(); }

  void ReadFieldDeadlines(std::vector<PagedKey> keys) {
    std::vector<CommandWords> reads;
    for (const PagedKey& key : keys) {
      if (!HasFields(key)) continue;
      CommandWords& words = reads.emplace_back(
          CommandWords{"hpexpiretime", key.key, "fields", std::to_string(key.entries.size() / 2)});
      for (std::size_t i = 0; i < key.entries.size(); i += 2) words.push_back(key.entries[i]);
    }
    Send(from_, reads, [this, keys = std::move(keys)](ReplyViews replies) mutable {
      std::vector<CommandWords> writes;
      for (PagedKey& key : keys) {
        const ReplyView* const deadlines = HasFields(key) ? replies.data() : nullptr;
        if (deadlines != nullptr) replies = replies.subspan(1);
        if (deadlines != nullptr && deadlines->IsError() && !IsWrongType(*deadlines))
          return Fail(deadlines->text, key.key);
        AddWrites(key, deadlines, writes);
        if (!key.is_last) paged_.push_front(std::move(key));
      }
      Write(writes);
    });
  }

  // A field that has no deadline says -1, and one that has expired since its page -2.
  static void AddWrites(PagedKey& key, const ReplyView* deadlines,
                        std::vector<CommandWords>& writes) {
    if (key.IsOf("string") && !key.entries.empty())
      return writes.push_back(SetCommandFor(key.key, key.entries[0], key.deadline_ms));
    if (!key.is_begun) writes.push_back({"del", key.key});
    if (key.is_begun) writes.push_back({"exists", key.key});
    if (key.IsOf("zset")) {
      for (std::size_t i = 0; i < key.entries.size(); i += 2)
        key.entries[i].swap(key.entries[i + 1]);
    }
    const char* const add = key.IsOf("hash") ? "hset" : key.IsOf("set") ? "sadd" : "zadd";
    if (!key.entries.empty()) {
      CommandWords& words = writes.emplace_back(CommandWords{add, key.key});
      words.insert(words.end(), key.entries.begin(), key.entries.end());
      key.is_begun = true;
    }
    for (std::size_t i = 0; deadlines != nullptr && i < deadlines->elements.size(); ++i) {
      const std::int64_t deadline_ms = deadlines->elements[i].Integer();
      if (deadline_ms == -1) continue;
      writes.push_back({"hpexpireat", key.key,
                        std::to_string(std::max<std::int64_t>(deadline_ms, 1)), "fields", "1",
                        key.entries[2 * i]});
    }
    if (key.is_last && key.deadline_ms > 0)
      writes.push_back({"pexpireat", key.key, std::to_string(key.deadline_ms)});
  }

  void ReadSequences() {
    std::vector<CopiedSequence*> busy;
    std::vector<CommandWords> reads;
    for (auto next = sequences_.begin(); next != sequences_.end() && busy.size() < width_;) {
      if (!next->Step()) {
        next = sequences_.erase(next);
        continue;
      }
      std::ranges::move(next->TakeReads(), std::back_inserter(reads));
      busy.push_back(&*next++);
    }
    if (busy.empty()) {
      outcome_ = std::move(result_);
      return;
    }
    page_bytes_ = std::min(kBytesOfACopiedRound / busy.size(), kBytesOfASequencePage);
    Send(from_, reads, [this, busy](ReplyViews replies) { WriteSequences(busy, replies); });
  }

  void WriteSequences(const std::vector<CopiedSequence*>& busy, ReplyViews replies) {
    std::vector<CommandWords> writes;
    std::vector<CopiedSequence*> writers;
    std::size_t bytes = 1;
    const auto pages = std::ranges::count_if(busy, &CopiedSequence::awaits_page);
    for (CopiedSequence* const sequence : busy) {
      for (; sequence->unanswered() != 0; replies = replies.subspan(1)) {
        if (!sequence->OnRead(replies[0])) return Fail(replies[0].text, sequence->key());
        bytes += replies[0].raw.size();
      }
      std::ranges::move(sequence->TakeWrites(), std::back_inserter(writes));
      writers.resize(writes.size(), sequence);
    }
    if (pages != 0) SizeNextRound(static_cast<std::size_t>(pages), bytes);
    for (const CommandWords& words : writes) CountBytes(words);
    Send(to_, writes, [this, writers = std::move(writers)](ReplyViews written) {
      for (std::size_t i = 0; i < writers.size(); ++i) {
        if (!writers[i]->OnWritten(written[i])) return Fail(written[i].text, writers[i]->key());
      }
      ReadSequences();
    });
  }

  ScanPlaces places_;
  Surroundings around_;
  Conversation conversation_;
  Moment now_;
  Then then_;
  std::size_t awaited_ = 0;
  std::size_t rounds_ = 0;  // So often it has taken replies.
  Bytes received_;
  std::size_t counted_ = 0;  // So many of those bytes are of whole replies.
  std::size_t from_ = 0;
  std::size_t to_ = 0;
  std::deque<PagedKey> paged_;
  std::list<CopiedSequence> sequences_;
  std::size_t page_bytes_ = 0;
  std::size_t width_ = kKeysOfAFirstRound;
  Outcome result_;
  std::optional<Outcome> outcome_;
};

}  // namespace

std::unique_ptr<api::KeyCopier> MakeKeyCopier(Moment now, api::KeyCopier::Terms terms) {
  return std::make_unique<ConversingCopier>(now, std::move(terms));
}

}  // namespace meridian::redis
