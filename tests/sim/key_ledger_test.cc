// Random commands on one key whose TTLs pass during the run, judged by models that know neither
// eras nor timers. One client is compared with Redis' rules. Three regions with skewed clocks and
// changing cuts are compared with a ledger of what was acknowledged, deleted and promised.

#include <cstdlib>

#include "api/pages.h"
#include "sim/checkers/redis_model.h"
#include "sim/redis_mix.h"
#include "support/redis_regions.h"

namespace meridian::sim {
namespace {

using crdt::Kind;
using crdt::kNoDeadline;
using std::chrono::milliseconds;

std::uint64_t LedgerSeeds() {
  const char* const seeds = std::getenv("MERIDIAN_LEDGER_SEEDS");
  return seeds == nullptr ? 150 : std::strtoull(seeds, nullptr, 10);
}

ClusterOptions LedgerOptions(Random& random, std::uint16_t regions) {
  ClusterOptions options = RedisRegions::OptionsOf(regions, 1);
  if (random.OneIn(2)) options.summaries = {random.Between(0, 2), random.Between(1, 3), 1};
  options.cut_interval = milliseconds(500);
  options.line_beat = milliseconds(100);
  return options;
}

// Each command runs on a half second, and each TTL is an odd number of quarters.
void RunOneClient(std::uint64_t seed) {
  Random random(seed);
  RedisRegions regions(LedgerOptions(random, 1));
  RedisMix mix(random.Fork());
  RedisState state;
  std::map<Bytes, std::uint64_t> deadlines_ms;
  std::uint64_t now_ms = regions.NowMs(1) + 500;
  for (int step = 0; step < 80; ++step) {
    now_ms += 500 * random.Between(1, 3);
    regions.s.RunFor(milliseconds(now_ms - regions.NowMs(1)));
    std::erase_if(state, [&](const auto& key) {
      return key.second.has_ttl && deadlines_ms[key.first] < now_ms;
    });
    RedisWords words = mix.Draw("t");
    const Bytes expected = RunInModel(words, state);
    if (words[0] == "EXPIRE" || (words[0] == "SET" && words.size() == 5)) {
      const std::uint64_t ttl_ms = 250 + 500 * random.Below(12);
      (words[0] == "EXPIRE" ? words[0] : words[3]) = words[0] == "EXPIRE" ? "PEXPIRE" : "PX";
      words.back() = std::to_string(ttl_ms);
      deadlines_ms[words[1]] = now_ms + ttl_ms;
    }
    const Bytes reply = regions.Send(RedisRegions::NodeOf(1), {words});
    ASSERT_EQ(InModelTerms(words, reply), expected)
        << "step " << step << ": " << words[0] << ' ' << words[1];
  }
}

TEST(KeyLedgerTest, OneClientSeesWhatRedisWouldShowWhileKeysExpire) {
  for (std::uint64_t seed = 1; seed <= LedgerSeeds() && !HasFailure(); ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    RunOneClient(seed);
  }
}

// Each write is a token: one digit of a number in base 4, so a sum tells which writes it has.
class LedgerRun {
 public:
  // If `is_mortal`, whoever creates the key gives it a TTL.
  LedgerRun(std::uint64_t seed, bool is_mortal)
      : random_(seed), regions_(LedgerOptions(random_, 3)), is_mortal_(is_mortal) {
    kinds_ = {Kind::kCounter, Kind::kSet, Kind::kMap};
    random_.Shuffle(kinds_);
    if (!random_.OneIn(3)) kinds_.resize(1);
    for (std::uint16_t region = 1; region <= 3; ++region) {
      const int skew_ms = random_.Pick(std::vector{0, 0, -2500, 700, 6000});
      regions_.s.StepClock(RedisRegions::NodeOf(region), milliseconds(skew_ms));
    }
  }

  void Run() {
    for (int step = 0; step < 40 && writes_.size() < kWritesMax && !testing::Test::HasFailure();
         ++step) {
      regions_.s.RunFor(milliseconds(random_.Pick(std::vector{2, 500, 2000})));
      if (random_.OneIn(3)) ChangeLinks();
      Act(static_cast<std::uint16_t>(random_.Between(1, 3)), random_.Pick(kinds_));
      if (random_.OneIn(12)) Judge();
    }
    Judge();
    if (!is_mortal_) regions_.Say(1, "DEL k");
    regions_.s.RunFor(std::chrono::seconds(50));
    EXPECT_EQ(regions_.AwaitNoRows(), "") << story_;
  }

 private:
  static constexpr std::size_t kWritesMax = 26;
  static constexpr std::uint64_t kSlackMs = 200;  // A command takes some time.

  struct Write {
    Kind kind;
    bool may_lose = false;  // A later value may hide it.
    std::uint64_t at_ms = 0;
    std::uint64_t told_ms = kNoDeadline;
    std::optional<crdt::SeenVector> created_after{};
    bool is_removed = false;
    std::uint16_t counted_in = 0;  // This is the region, if it is an increment.
    // That region knew only this when it last added to the existing count.
    std::optional<crdt::SeenVector> counted_on_after{};
  };
  struct Expiry {
    Kind kind;
    std::uint64_t deadline_ms;
    std::uint64_t at_ms;
    crdt::SeenVector knew;
    crdt::SeenVector with_itself;
  };

  void ChangeLinks() {
    regions_.s.Heal();
    for (const ProcessId from : regions_.s.cluster().gateways()) {
      for (const ProcessId to : regions_.s.cluster().gateways()) {
        if (from != to && random_.OneIn(2)) regions_.s.Cut(from, to);
      }
    }
  }

  crdt::SeenVector SeenIn(std::uint16_t region) {
    return regions_.s.cluster()
        .ring_node(RedisRegions::NodeOf(region))
        .replica()
        .log()
        .Seen({{1}, {0}});
  }

  // Stamps are pulled ahead by those of faster clocks.
  std::uint64_t LatestMs(std::uint16_t region) {
    std::uint64_t latest_ms = regions_.NowMs(region);
    for (const auto& [element, row] : regions_.RowsAt(RedisRegions::NodeOf(region))) {
      latest_ms = std::max(latest_ms, EpochMilliseconds(row.MaxStamp().wall()));
    }
    return latest_ms;
  }

  // Notes as removed what the region stores of this kind and name, whether it has expired or not.
  void NoteRemoved(std::uint16_t region, std::optional<Kind> kind, const Bytes& name = {}) {
    for (const auto& [element, row] : regions_.RowsAt(RedisRegions::NodeOf(region))) {
      const std::optional<crdt::Element> parsed = crdt::ParseElement(element);
      if (!parsed || (kind && parsed->kind != kind) || (!name.empty() && parsed->name != name))
        continue;
      std::int64_t tokens = parsed->IsCell() ? crdt::CellOf(row).Value() : 0;
      for (const crdt::Version& version : row.versions) {
        if (parsed->IsCell() || !version.HasClientValue()) continue;
        tokens |= std::stoll(parsed->kind == Kind::kSet ? parsed->name : *version.value);
      }
      for (std::size_t i = 0; i < writes_.size(); ++i)
        writes_[i].is_removed |= ((tokens >> (2 * i)) & 3) != 0;
    }
  }

  api::ClientAnswer Read(std::uint16_t region, Kind kind) {
    if (kind == Kind::kRegister) return regions_.Ask(region, api::Get{RedisRegions::On()});
    if (kind != Kind::kCounter) return regions_.Ask(region, api::List{RedisRegions::On(), kind});
    return regions_.Ask(region, api::GetCounter{RedisRegions::On(crdt::CounterElement())});
  }

  std::int64_t TokensShown(std::uint16_t region, Kind kind) {
    const api::ClientAnswer answer = Read(region, kind);
    if (answer.values.empty()) return 0;
    if (kind == Kind::kRegister || kind == Kind::kCounter) return std::stoll(answer.values[0]);
    std::int64_t tokens = 0;
    for (const api::ListedElement& one :
         OrStop(Decode<api::ElementPage>(answer.values[0])).elements) {
      tokens += one.count.value_or(0);
      if (kind == Kind::kSet || !one.values.empty())
        tokens += std::stoll(kind == Kind::kSet ? one.name : one.values[0]);
    }
    return tokens;
  }

  void Act(std::uint16_t region, Kind kind) {
    const bool exists = regions_.Say(region, "EXISTS k") == "1";
    const std::string type = regions_.Say(region, "TYPE k");
    const bool fits = !exists || type == (kind == Kind::kSet   ? "set"
                                          : kind == Kind::kMap ? "hash"
                                                               : "string");
    std::uint64_t ttl_ms = random_.Pick(std::vector<std::uint64_t>{1100, 3100, 9100, 40'100});
    const std::uint64_t choice = random_.Below(10);
    story_ += "\n" + std::to_string(regions_.NowMs(region) % 1'000'000) + " region " +
              std::to_string(region) + ": ";
    if (choice == 0) return Delete(region, kind);
    if (choice <= 2 && exists) return SetTtl(region, random_.OneIn(4) && !is_mortal_ ? 0 : ttl_ms);
    if (!fits) return;
    if (choice == 3 && kind != Kind::kCounter) return Remove(region, kind);
    if (choice == 4 && !is_mortal_) return AddPlainly(region, kind);
    const bool sets = kind == Kind::kCounter && choice == 5;
    if (!(is_mortal_ && (sets || !exists)) && !random_.OneIn(3)) ttl_ms = 0;
    Add(region, kind, sets, sets || !exists, ttl_ms);
  }

  std::string Say(std::uint16_t region, const std::string& text) {
    std::string reply = regions_.Say(region, text);
    story_ += text + " -> " + reply;
    return reply;
  }

  void Delete(std::uint16_t region, Kind kind) {
    if (random_.OneIn(3)) {
      NoteRemoved(region, kind);
      story_ += "a plain delete";
      return void(regions_.Ask(region, api::Clear{RedisRegions::On(), kind}));
    }
    NoteRemoved(region, std::nullopt);
    Say(region, "DEL k");
  }

  void Remove(std::uint16_t region, Kind kind) {
    const Bytes name =
        kind == Kind::kMap
            ? "a"
            : std::to_string(std::int64_t{1} << (2 * random_.Below(writes_.size() + 1)));
    NoteRemoved(region, kind, name);
    Say(region, (kind == Kind::kMap ? "HDEL k " : "SREM k ") + name);
  }

  void NoteExpiry(std::uint16_t region, std::uint64_t deadline_ms, const crdt::SeenVector& knew) {
    for (const Kind kind : kinds_)
      expiries_.push_back({kind, deadline_ms, LatestMs(region), knew, SeenIn(region)});
  }

  // The last write is an increment. A plain one cannot tell whether it has created the key.
  void NoteIncrement(std::uint16_t region, const crdt::SeenVector& knew) {
    writes_.back().counted_in = region;
    if (writes_.back().created_after || writes_.back().told_ms != kNoDeadline) return;
    for (Write& write : writes_) {
      if (write.counted_in == region && write.kind == writes_.back().kind &&
          !write.counted_on_after && !write.created_after)
        write.counted_on_after = knew;
    }
  }

  void SetTtl(std::uint16_t region, std::uint64_t ttl_ms) {
    const crdt::SeenVector knew = SeenIn(region);
    const std::uint64_t now_ms = regions_.NowMs(region);
    const std::string reply = Say(
        region, (ttl_ms == 0 ? "PERSIST k" : "PEXPIRE k " + std::to_string(ttl_ms)) + ", PTTL k");
    if (!reply.starts_with("1 ")) return;
    // A version that is stamped ahead may come back, with a deadline of its own.
    if (LatestMs(region) <= regions_.NowMs(region)) {
      EXPECT_EQ(reply, ttl_ms == 0 ? "1 -1" : "1 " + std::to_string(ttl_ms)) << story_;
    }
    if (ttl_ms != 0) NoteExpiry(region, now_ms + ttl_ms, knew);
  }

  std::string NextToken() const { return std::to_string(std::int64_t{1} << (2 * writes_.size())); }

  void AddPlainly(std::uint16_t region, Kind kind) {
    const std::string token = NextToken();
    const std::uint64_t ttl_ms = Read(region, kind).expires_in_ms;
    const std::uint64_t told_ms = ttl_ms == 0 ? kNoDeadline : regions_.NowMs(region) + ttl_ms;
    const Bytes element = kind == Kind::kSet   ? crdt::MemberElement(token)
                          : kind == Kind::kMap ? crdt::FieldElement("b")
                                               : crdt::CounterElement();
    api::KeyCommand command = api::Increment{RedisRegions::On(element), std::stoll(token)};
    if (kind == Kind::kSet) command = api::Put{RedisRegions::On(element), {}, {}};
    const crdt::SeenVector knew = SeenIn(region);
    ASSERT_EQ(regions_.Ask(region, command).status, api::Status::kOk);
    story_ += "a plain write of " + token;
    writes_.push_back({kind, false, regions_.NowMs(region), told_ms});
    if (kind != Kind::kSet) NoteIncrement(region, knew);
  }

  void Add(std::uint16_t region, Kind kind, bool sets, bool creates, std::uint64_t ttl_ms) {
    const std::string token = NextToken();
    const bool puts_field = kind == Kind::kMap && random_.OneIn(3);
    std::string text = sets                     ? "SET k " + token
                       : kind == Kind::kCounter ? "INCRBY k " + token
                       : kind == Kind::kSet     ? "SADD k " + token
                       : puts_field             ? "HSET k a " + token
                                    : "HINCRBY k " + Bytes(random_.OneIn(2) ? "a " : "b ") + token;
    if (sets) NoteRemoved(region, std::nullopt);
    if (puts_field) NoteRemoved(region, kind, "a");
    const crdt::SeenVector knew = SeenIn(region);
    if (ttl_ms != 0) text += (sets ? " PX " : ", PEXPIRE k ") + std::to_string(ttl_ms);
    const std::uint64_t now_ms = regions_.NowMs(region);
    const std::string reply = Say(region, text + ", PTTL k");
    ASSERT_THAT(reply, testing::Not(testing::HasSubstr("ERR"))) << story_;
    const std::int64_t left_ms = std::stoll(reply.substr(reply.rfind(' ')));
    Write write{kind, sets || puts_field, now_ms,
                left_ms < 0 ? kNoDeadline : now_ms + static_cast<std::uint64_t>(left_ms)};
    if (creates) write.created_after = knew;
    writes_.push_back(write);
    if (kind != Kind::kSet && !write.may_lose) NoteIncrement(region, knew);
    if (ttl_ms != 0 && !sets) NoteExpiry(region, now_ms + ttl_ms, SeenIn(region));
  }

  // A write must stay until the deadline that it was told, or that of an EXPIRE which can reach it.
  // An EXPIRE that knew no more than the key's creator is one of an earlier key. A count ends
  // with a TTL of which its region has not heard, however late it was added to.
  std::uint64_t PromisedUntil(const Write& write) const {
    std::uint64_t until_ms = write.told_ms;
    for (const Expiry& expiry : expiries_) {
      const bool is_earlier = write.created_after && write.created_after->Covers(expiry.knew);
      const bool is_unheard =
          write.counted_on_after && !write.counted_on_after->Covers(expiry.with_itself);
      const bool is_late =
          !is_unheard && write.at_ms > std::max(expiry.deadline_ms, expiry.at_ms) + kSlackMs;
      if (expiry.kind == write.kind && !is_earlier && !is_late)
        until_ms = std::min(until_ms, expiry.deadline_ms);
    }
    return until_ms;
  }

  void Judge() {
    regions_.Sync();
    regions_.s.RunFor(milliseconds(300));  // A delete may have to be written into a cell.
    story_ += "\nsync";
    for (std::uint16_t region = 1; region <= 3; ++region) {
      std::int64_t tokens = 0;
      for (const Kind kind : {Kind::kRegister, Kind::kSet, Kind::kMap})
        tokens += TokensShown(region, kind);
      if (is_mortal_) {
        ASSERT_NE(regions_.Say(region, "TTL k"), "-1") << "immortal" << story_;
      }
      const std::uint64_t now_ms =
          std::max({regions_.NowMs(1), regions_.NowMs(2), regions_.NowMs(3)});
      for (std::size_t i = 0; i < writes_.size(); ++i) {
        const Write& write = writes_[i];
        const std::int64_t times = (tokens >> (2 * i)) & 3;
        const bool must_stay =
            !write.is_removed && !write.may_lose && now_ms + kSlackMs < PromisedUntil(write);
        ASSERT_LE(times, write.is_removed ? 0 : 1)
            << (std::int64_t{1} << (2 * i)) << " is back" << story_;
        ASSERT_GE(times, must_stay ? 1 : 0) << (std::int64_t{1} << (2 * i)) << " is gone" << story_;
      }
    }
  }

  Random random_;
  RedisRegions regions_;
  bool is_mortal_;
  std::vector<Kind> kinds_;
  std::vector<Write> writes_;
  std::vector<Expiry> expiries_;
  std::string story_;
};

TEST(KeyLedgerTest, RegionsKeepWhatWasPromisedAndNothingThatWasDeleted) {
  for (std::uint64_t seed = 1; seed <= LedgerSeeds() && !HasFailure(); ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    LedgerRun(seed, false).Run();
  }
}

TEST(KeyLedgerTest, AKeyThatIsAlwaysCreatedWithATtlNeverBecomesPermanent) {
  for (std::uint64_t seed = 1; seed <= LedgerSeeds() && !HasFailure(); ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    LedgerRun(seed, true).Run();
  }
}

}  // namespace
}  // namespace meridian::sim
