#include "sim/world/planted_programs.h"

#include <map>

#include "base/double_text.h"
#include "sim/world/sim_programs.h"

namespace meridian::sim {
namespace {

class PassingKey : public types::OpenKey {
 public:
  using Kind = crdt::Kind;

  explicit PassingKey(types::OpenKey& key) : key_(key) {}
  virtual ~PassingKey() = default;

  bool Shows(Kind kind) override { return key_.Shows(kind); }
  std::uint64_t TtlMsOf(Kind kind) override { return key_.TtlMsOf(kind); }
  std::uint64_t WrittenMsOf(Kind kind) override { return key_.WrittenMsOf(kind); }
  std::optional<types::Item> Find(Kind kind, ByteView name) override {
    return key_.Find(kind, name);
  }
  std::vector<types::Item> ReadAll(Kind kind) override { return key_.ReadAll(kind); }
  std::uint64_t SizeOf(Kind kind) override { return key_.SizeOf(kind); }
  std::optional<std::vector<Bytes>> Draw(Kind kind, std::int64_t count) override {
    return key_.Draw(kind, count);
  }
  Ranking RankingOf() override { return key_.RankingOf(); }
  void Put(Kind kind, ByteView name, ByteView value, std::uint64_t ttl_ms) override {
    key_.Put(kind, name, value, ttl_ms);
  }
  types::Incremented Add(Kind kind, ByteView name, const types::Increment& increment) override {
    return key_.Add(kind, name, increment);
  }
  void AddToScore(ByteView name, double by) override { key_.AddToScore(name, by); }
  std::uint64_t Remove(Kind kind, std::span<const Bytes> names) override {
    return key_.Remove(kind, names);
  }
  void Clear(Kind kind) override { key_.Clear(kind); }
  bool Expire(Kind kind, std::uint64_t ttl_ms, types::EndRule rule) override {
    return key_.Expire(kind, ttl_ms, rule);
  }
  void Replace(ByteView value, std::uint64_t ttl_ms) override { key_.Replace(value, ttl_ms); }
  void Erase() override { key_.Erase(); }
  void AddUpTo(Kind kind, ByteView name, ByteView sum) override { key_.AddUpTo(kind, name, sum); }
  void ExpireField(Kind kind, ByteView name, std::uint64_t ttl_ms) override {
    key_.ExpireField(kind, name, ttl_ms);
  }
  void PutScore(ByteView name, ByteView score, types::ScoreRule replaces) override {
    key_.PutScore(name, score, replaces);
  }

 private:
  types::OpenKey& key_;
};

class CopyingKey final : public PassingKey {
 public:
  using PassingKey::PassingKey;

  bool Expire(Kind kind, std::uint64_t ttl_ms, types::EndRule rule) override {
    const bool is_taken = PassingKey::Expire(kind, ttl_ms, rule);
    if (!is_taken || kind != Kind::kRegister) return is_taken;
    Put(kind, {}, Bytes(Find(kind, {}).value_or(types::Item{}).value.value_or("")), ttl_ms);
    return true;
  }
};

class ScoreSettingKey final : public PassingKey {
 public:
  using PassingKey::PassingKey;

  void AddToScore(ByteView name, double by) override {
    const double sum = Find(Kind::kSortedSet, name).value_or(types::Item{}).score + by;
    Put(Kind::kSortedSet, name, ShortestText(sum), 0);
  }
};

class ResultWritingKey final : public PassingKey {
 public:
  using PassingKey::PassingKey;

  void AddUpTo(Kind kind, ByteView name, ByteView sum) override { Put(kind, name, sum, 0); }
  void ExpireField(Kind kind, ByteView name, std::uint64_t ttl_ms) override {
    Put(kind, name, Bytes(Find(kind, name).value_or(types::Item{}).text()), ttl_ms);
  }
  void PutScore(ByteView name, ByteView score, types::ScoreRule) override {
    Put(Kind::kSortedSet, name, score, 0);
  }
};

class StaleRankingKey final : public PassingKey {
 public:
  using PassingKey::PassingKey;

  void Put(Kind kind, ByteView name, ByteView value, std::uint64_t ttl_ms) override {
    if (kind == Kind::kSortedSet) RankingOf();
    PassingKey::Put(kind, name, value, ttl_ms);
  }
  void PutScore(ByteView name, ByteView score, types::ScoreRule replaces) override {
    RankingOf();
    PassingKey::PutScore(name, score, replaces);
  }
  void AddToScore(ByteView name, double by) override {
    RankingOf();
    PassingKey::AddToScore(name, by);
  }
  std::uint64_t Remove(Kind kind, std::span<const Bytes> names) override {
    if (kind == Kind::kSortedSet) RankingOf();
    return PassingKey::Remove(kind, names);
  }

  Ranking RankingOf() override {
    if (!copy_) {
      copy_.emplace();
      for (const ScoredName& member : PassingKey::RankingOf().Slice(0, SIZE_MAX))
        copy_->Insert(member);
    }
    return Ranking(*copy_);
  }

 private:
  std::optional<ScoreIndex> copy_;
};

class HalfMergingKey final : public PassingKey {
 public:
  using PassingKey::PassingKey;

  // An item is computed only if it has merged several versions. This drops its upper half.
  std::optional<types::Item> Find(Kind kind, ByteView name) override {
    std::optional<types::Item> item = PassingKey::Find(kind, name);
    if (item && kind == Kind::kHyperLogLog) item->computed.resize(item->computed.size() / 2);
    return item;
  }
};

// It hands out each key wrapped in a `Planted`.
template <class Planted>
class PlantedSlot final : public types::OrderedSlot {
 public:
  explicit PlantedSlot(types::OrderedSlot& slot) : slot_(slot) {}

  types::OpenKey& Open(ByteView name) override {
    return keys_.try_emplace(Bytes(name), slot_.Open(name)).first->second;
  }
  std::uint64_t now_ms() const override { return slot_.now_ms(); }
  Random Dice() override { return slot_.Dice(); }
  bool IsSpoiled() const override { return slot_.IsSpoiled(); }
  bool Afford(std::size_t rows) override { return slot_.Afford(rows); }
  const CommandLimits& limits() const override { return slot_.limits(); }
  bool MayReturn(std::size_t bytes) override { return slot_.MayReturn(bytes); }
  types::CombinedSets& ResumeCombining() override { return slot_.ResumeCombining(); }
  bool Contains(ByteView name) const override { return slot_.Contains(name); }
  std::uint64_t DigestOf(ByteView name) override { return slot_.DigestOf(name); }
  bool LoadValue(ByteView name) override { return slot_.LoadValue(name); }
  std::optional<types::SlotRefusal> TakeRefusal() override { return slot_.TakeRefusal(); }
  void Abort() override { slot_.Abort(); }
  void Spend(Duration time) override { slot_.Spend(time); }

 private:
  types::OrderedSlot& slot_;
  std::map<Bytes, Planted> keys_;
};

template <class Planted>
api::ClientAnswer RunThrough(const api::Transact& step, Moment now, types::OrderedSlot& slot) {
  PlantedSlot<Planted> planted(slot);
  return RunSimProgram(step, now, planted);
}

}  // namespace

api::ClientAnswer RunWithCopiedValues(const api::Transact& step, Moment now,
                                      types::OrderedSlot& slot) {
  return RunThrough<CopyingKey>(step, now, slot);
}

api::ClientAnswer RunWithSetScores(const api::Transact& step, Moment now,
                                   types::OrderedSlot& slot) {
  return RunThrough<ScoreSettingKey>(step, now, slot);
}

api::ClientAnswer RunWithWrittenResults(const api::Transact& step, Moment now,
                                        types::OrderedSlot& slot) {
  return RunThrough<ResultWritingKey>(step, now, slot);
}

api::ClientAnswer RunWithStaleRankings(const api::Transact& step, Moment now,
                                       types::OrderedSlot& slot) {
  return RunThrough<StaleRankingKey>(step, now, slot);
}

api::ClientAnswer RunWithHalfMerges(const api::Transact& step, Moment now,
                                    types::OrderedSlot& slot) {
  return RunThrough<HalfMergingKey>(step, now, slot);
}

}  // namespace meridian::sim
