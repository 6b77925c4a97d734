#include "redis/jobs/key_copier.h"

#include <algorithm>
#include <functional>
#include <iterator>
#include <list>
#include <utility>

#include "base/check.h"
#include "redis/conversation.h"
#include "redis/jobs/collection_copy.h"
#include "redis/jobs/sequence_copy.h"
#include "redis/scan_places.h"

namespace meridian::redis {
namespace {

constexpr std::size_t kSmallStringBytes = 8192;
constexpr std::size_t kBytesOfACopiedRound = std::size_t{8} << 20;
constexpr std::size_t kBytesOfACopiedPage = std::size_t{4} << 20;
constexpr std::size_t kKeysOfARoundMax = 512;
constexpr std::size_t kKeysOfAFirstRound = 32;

using resp::CommandWords;

CommandWords SetCommandFor(const Bytes& key, ByteView value, std::int64_t deadline_ms) {
  CommandWords words{"set", key, Bytes(value)};
  if (deadline_ms > 0) words.insert(words.end(), {"pxat", std::to_string(deadline_ms)});
  return words;
}

class LargeStringCopy final : public KeyCopy {
 public:
  LargeStringCopy(CopyJob& job, const Bytes& key, std::int64_t deadline_ms)
      : KeyCopy(job, key), deadline_ms_(deadline_ms) {}

 private:
  Round NextReads() override {
    if (std::exchange(is_read_, true)) return {};
    return {.commands = {{"get", key_}}, .reads_page = true};
  }

  // A key that has changed its type is copied again anyway.
  std::string TakeReads(ReplyViews replies) override {
    const ReplyView& value = replies[0];
    if (value.IsError()) return std::string(IsWrongType(value) ? "" : value.text);
    AddWrite(value.IsNull() ? CommandWords{"del", key_}
                            : SetCommandFor(key_, value.text, deadline_ms_));
    return {};
  }

  const std::int64_t deadline_ms_;
  bool is_read_ = false;
};

class ConversingCopier final : public api::KeyCopier {
 public:
  ConversingCopier(Moment now, Terms terms)
      : places_(now.wall), conversation_(around_, {}, RespLimits::Of(terms.limits)) {
    std::vector<Database> databases;
    databases.reserve(terms.spaces.size());
    for (Space& space : terms.spaces) {
      are_homes_.push_back(space.is_home);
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
    Send({SelectOf(space), {"scan", std::to_string(cursor), "count", "1000"}},
         [this](ReplyViews replies) {
           const std::vector<ReplyView>& page = replies[1].elements;
           if (page.size() != 2) return Fail(replies[1].text, {});
           result_.cursor = static_cast<std::uint64_t>(page[0].Integer());
           for (const ReplyView& key : page[1].elements) result_.keys.emplace_back(key.text);
           GoOn();
         });
    Pump();
  }

  void Copy(Moment now, std::size_t from, std::size_t to, std::vector<Bytes> keys) override {
    Begin(now, from, to);
    std::vector<CommandWords> reads{SelectOf(from)};
    for (const Bytes& key : keys) {
      // In this order a key that expires meanwhile is found to be gone.
      reads.push_back({"getrange", key, "0", std::to_string(kSmallStringBytes - 1)});
      reads.push_back({"pexpiretime", key});
      reads.push_back({"type", key});
    }
    Send(reads,
         [this, keys = std::move(keys)](ReplyViews replies) { OnKeys(keys, replies.subspan(1)); });
    Pump();
  }

  void Erase(Moment now, std::size_t space, std::vector<Bytes> keys) override {
    Begin(now, space, space);
    for (const Bytes& key : keys) AddPlainWrite({"del", key});
    GoOn();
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
    conversation_.OnAnswer(job_.now = now, request.call, request.place, body);
    Pump();
  }

  void Tick(Moment now) override {
    conversation_.Tick(job_.now = now);
    Pump();
  }
  Instant NextDeadline() const override { return conversation_.NextDeadline(); }

 private:
  using Then = std::function<void(ReplyViews)>;
  struct SentRound {
    KeyCopy* copy = nullptr;
    std::size_t first = 0;  // This is the place of its first command.
    std::size_t count = 0;
    bool reads_page = false;
  };

  void Begin(Moment now, std::size_t from, std::size_t to) {
    MERIDIAN_CHECK(!then_ && !outcome_);
    job_.now = now;
    from_ = from;
    to_ = to;
    result_ = {};
    copies_.clear();
    plain_writes_ = 0;
    job_.has_merged_target = !are_homes_.at(to);
  }

  static CommandWords SelectOf(std::size_t space) { return {"select", std::to_string(space)}; }

  void Send(const std::vector<CommandWords>& commands, Then then) {
    Reply wire;
    for (const CommandWords& words : commands) {
      wire.Array(words.size());
      for (const Bytes& word : words) wire.Text(word);
    }
    awaited_ = commands.size();
    then_ = std::move(then);
    conversation_.Receive(job_.now, wire.Take());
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
      awaited_ == 0 ? Deliver() : conversation_.Receive(job_.now, {});
    }
  }

  void Deliver() {
    const Bytes bytes = std::exchange(received_, {});
    counted_ = 0;
    std::vector<ReplyView> replies;
    ByteView rest = bytes;
    while (std::optional<ReplyView> reply = ReplyView::Take(rest))
      replies.push_back(*std::move(reply));
    std::exchange(then_, nullptr)(replies);
  }

  void Fail(ByteView why, const Bytes& key) {
    outcome_ = {.error = std::string(why)};
    if (!key.empty()) outcome_->keys = {key};
  }

  // These go first, and all at once.
  void AddPlainWrite(CommandWords words) {
    copies_.push_front(std::make_unique<KeyCopy>(job_, words[1]));
    copies_.front()->AddWrite(std::move(words));
    ++plain_writes_;
  }

  void OnKeys(const std::vector<Bytes>& keys, ReplyViews replies) {
    for (const Bytes& key : keys) {
      for (const ReplyView& reply : replies.first(3)) {
        if (reply.IsError() && !IsWrongType(reply)) return Fail(reply.text, key);
      }
      const ReplyView& value = replies[0];
      const std::int64_t deadline_ms = replies[1].Integer();
      const ByteView type = replies[2].text;
      replies = replies.subspan(3);
      if (type == "none") {
        AddPlainWrite({"del", key});
      } else if (type == "string" && !value.IsError() && value.text.size() < kSmallStringBytes) {
        AddPlainWrite(SetCommandFor(key, value.text, deadline_ms));
      } else if (type == "string") {
        copies_.push_back(std::make_unique<LargeStringCopy>(job_, key, deadline_ms));
      } else if (type == "list" || type == "stream") {
        if (job_.has_merged_target)
          return Fail("a " + Bytes(type) + " cannot be merged; delete it, or take the move back",
                      key);
        copies_.push_back(BeginSequenceCopy(job_, key, type, deadline_ms));
      } else {
        copies_.push_back(BeginCollectionCopy(job_, key, type, deadline_ms));
        if (!copies_.back()) return Fail("a key is of an unknown type", key);
      }
    }
    GoOn();
  }

  // The next rounds of many keys travel together.
  void GoOn() {
    const std::size_t plain = std::exchange(plain_writes_, 0);
    std::vector<std::pair<KeyCopy*, KeyCopy::Round>> rounds;
    for (auto next = copies_.begin(); next != copies_.end() && rounds.size() < plain + width_;) {
      KeyCopy::Round round = (*next)->Next();
      if (round.commands.empty()) {
        result_.bytes += (*next)->written_bytes();
        next = copies_.erase(next);
      } else {
        rounds.emplace_back(next++->get(), std::move(round));
      }
    }
    if (rounds.empty()) {
      outcome_ = std::move(result_);
      return;
    }
    job_.page_bytes =
        std::min(kBytesOfACopiedRound / std::max<std::size_t>(rounds.size() - plain, 1),
                 kBytesOfACopiedPage);
    std::vector<CommandWords> commands;
    std::vector<SentRound> sent;
    for (const bool is_of_target : {false, true}) {
      commands.push_back(SelectOf(is_of_target ? to_ : from_));
      for (auto& [copy, round] : rounds) {
        if (round.is_of_target != is_of_target) continue;
        sent.push_back({copy, commands.size(), round.commands.size(), round.reads_page});
        std::ranges::move(round.commands, std::back_inserter(commands));
      }
    }
    Send(commands, [this, sent = std::move(sent)](ReplyViews replies) { OnRounds(sent, replies); });
  }

  void OnRounds(const std::vector<SentRound>& sent, ReplyViews replies) {
    std::size_t pages = 0;
    std::size_t bytes = 1;
    for (const SentRound& round : sent) {
      const ReplyViews own = replies.subspan(round.first, round.count);
      if (const std::string error = round.copy->Take(own); !error.empty())
        return Fail(error, round.copy->key());
      if (!round.reads_page) continue;
      ++pages;
      bytes += own.back().raw.size();
    }
    if (pages != 0)
      width_ = std::clamp<std::size_t>(kBytesOfACopiedRound * pages / bytes, 1, kKeysOfARoundMax);
    GoOn();
  }

  ScanPlaces places_;
  Surroundings around_;
  Conversation conversation_;
  std::vector<bool> are_homes_;
  CopyJob job_{.page_bytes = kBytesOfACopiedPage};
  Then then_;
  std::size_t awaited_ = 0;
  std::size_t rounds_ = 0;  // So often it has taken replies.
  Bytes received_;
  std::size_t counted_ = 0;  // So many of those bytes are of whole replies.
  std::size_t from_ = 0;
  std::size_t to_ = 0;
  std::list<std::unique_ptr<KeyCopy>> copies_;
  std::size_t plain_writes_ = 0;
  std::size_t width_ = kKeysOfAFirstRound;
  Outcome result_;
  std::optional<Outcome> outcome_;
};

}  // namespace

std::unique_ptr<api::KeyCopier> MakeKeyCopier(Moment now, api::KeyCopier::Terms terms) {
  return std::make_unique<ConversingCopier>(now, std::move(terms));
}

}  // namespace meridian::redis
