#include "sim/world/planted_programs.h"

#include <bit>
#include <map>

#include "base/double_text.h"
#include "redis/lookups.h"
#include "sim/world/sim_programs.h"

namespace meridian::sim {
namespace {

class PassingTransaction : public api::Transaction {
 public:
  explicit PassingTransaction(api::Transaction& data) : data_(data) {}
  virtual ~PassingTransaction() = default;

  api::ClientAnswer Ask(const api::KeyCommand& command) override { return data_.Ask(command); }
  bool SharesSlot(ByteView key) const override { return data_.SharesSlot(key); }
  bool KnowsSizes() const override { return data_.KnowsSizes(); }
  bool Shows(const Bytes& key, api::Kind kind) override { return data_.Shows(key, kind); }
  bool Holds(const Bytes& key, api::Kind kind) override { return data_.Holds(key, kind); }
  std::uint64_t TtlMsOf(const Bytes& key, api::Kind kind) override {
    return data_.TtlMsOf(key, kind);
  }
  std::uint64_t SizeOf(const Bytes& key, api::Kind kind) override {
    return data_.SizeOf(key, kind);
  }
  std::optional<Bytes> DrawName(const Bytes& key, api::Kind kind, Random& random) override {
    return data_.DrawName(key, kind, random);
  }
  Ranking RankingOf(const Bytes& key) override { return data_.RankingOf(key); }
  bool Afford(std::size_t rows) override { return data_.Afford(rows); }
  std::uint64_t DigestOf(const Bytes& key) override { return data_.DigestOf(key); }
  std::uint64_t NextSeed() override { return data_.NextSeed(); }
  void Abort() override { data_.Abort(); }
  void Spend(Duration time) override { data_.Spend(time); }

 private:
  api::Transaction& data_;
};

class CopyingTransaction final : public PassingTransaction {
 public:
  using PassingTransaction::PassingTransaction;

  api::ClientAnswer Ask(const api::KeyCommand& command) override {
    api::ClientAnswer answer = PassingTransaction::Ask(command);
    const auto* const expire = api::WriteIn<api::Expire>(command);
    if (expire != nullptr && expire->kind == api::Kind::kRegister && !answer.values.empty()) {
      PassingTransaction::Ask(api::Put{*expire, answer.values.front(), {}, expire->expires_in_ms});
    }
    return answer;
  }
};

class ScoreSettingTransaction final : public PassingTransaction {
 public:
  using PassingTransaction::PassingTransaction;

  api::ClientAnswer Ask(const api::KeyCommand& command) override {
    const auto* const increment = api::WriteIn<api::Increment>(command);
    if (increment == nullptr || crdt::KindOf(increment->element) != api::Kind::kSortedSet) {
      return PassingTransaction::Ask(command);
    }
    const Bytes name = crdt::ParseElement(increment->element).value().name;
    const api::List read{
        {increment->space, increment->key}, api::Kind::kSortedSet, name, name + '\0', {}, 1};
    const auto member = redis::OnlyElementIn(PassingTransaction::Ask(read));
    const double sum =
        (member ? redis::ScoreOf(*member) : 0) + std::bit_cast<double>(increment->by);
    return PassingTransaction::Ask(api::Put{*increment, ShortestText(sum), {}});
  }
};

class StaleRankingTransaction final : public PassingTransaction {
 public:
  using PassingTransaction::PassingTransaction;

  api::ClientAnswer Ask(const api::KeyCommand& command) override {
    const api::OnKey& on = api::OnKeyOf(command);
    if (KnowsSizes() && crdt::KindOf(on.element) == api::Kind::kSortedSet) RankingOf(on.key);
    return PassingTransaction::Ask(command);
  }

  Ranking RankingOf(const Bytes& key) override {
    const auto [at, is_new] = copies_.try_emplace(key);
    if (is_new) {
      for (const ScoredName& member : PassingTransaction::RankingOf(key).Slice(0, SIZE_MAX))
        at->second.Insert(member);
    }
    return Ranking(at->second);
  }

 private:
  std::map<Bytes, ScoreIndex> copies_;
};

template <class Planted>
Bytes RunThrough(ByteView program, Moment now, api::Transaction& data) {
  Planted planted(data);
  return RunSimProgram(program, now, planted);
}

}  // namespace

Bytes RunWithCopiedValues(ByteView program, Moment now, api::Transaction& data) {
  return RunThrough<CopyingTransaction>(program, now, data);
}

Bytes RunWithSetScores(ByteView program, Moment now, api::Transaction& data) {
  return RunThrough<ScoreSettingTransaction>(program, now, data);
}

Bytes RunWithStaleRankings(ByteView program, Moment now, api::Transaction& data) {
  return RunThrough<StaleRankingTransaction>(program, now, data);
}

}  // namespace meridian::sim
