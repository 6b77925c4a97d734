// One step of a region in its home's protocol, which is one transaction at its sequencer.
//
//     what has arrived, memory, rows  ──>  Step  ──>  writes, and a StepResult
//
// A step changes no memory and sends nothing, because it may be run again or never be decided. Its
// result takes effect once it is decided. So the region acts as one member of Raft that loses
// nothing, whichever of its nodes fail.

#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/check.h"
#include "homelog/memory.h"

namespace meridian::homelog {

// A log that begins empty, and without the word of any other region, yields to all others. Their
// data would else be erased.
inline constexpr std::uint64_t kGenerationOfNothing = 0;

struct Order {
  enum class Kind : std::uint8_t { kReport, kDiscards, kStand, kMove, kForce, kOutrank };

  std::uint64_t id = 0;
  Kind kind = Kind::kReport;
  RegionId region{};       // A move goes there.
  std::uint64_t from = 0;  // This is the first discard to list, or the generation to outrank.
};

struct OrderResult {
  Order order{};
  std::string refusal{};
  bool may_be_repeated = false;  // Its refusal will pass within seconds.
  std::vector<Discard> discards{};
  std::optional<std::uint64_t> next{};  // More discards begin with this number.
};

struct StepInput {
  std::uint64_t chance = 0;  // This differs from that of any other step, and is never 0.
  std::vector<Message> messages{};
  std::vector<Order> orders{};
};

struct StepResult {
  Instant ran_at{};
  State state{};
  bool has_rows = false;
  bool is_new_reign = false;
  bool is_beat = false;
  bool resumes = false;             // It has found the home's log standing still.
  bool has_more = false;            // Its budget was spent, and the next step is due at once.
  std::vector<std::size_t> kept{};  // The messages at these places are for a later step.
  std::vector<std::pair<RegionId, Message::Kind>> replies{};
  Position followed{};  // The home's log ends here, by the newest append that it has followed.
  bool polls = false;
  bool asks = false;
  bool has_voted = false;
  std::optional<Entry> written{};
  std::map<RegionId, std::vector<Entry>> entries{};  // These were read for standbys that lag.
  std::map<RegionId, Page> pages{};
  std::vector<OrderResult> orders{};
  std::vector<std::string> events{};  // These are sentences for the node's log.
  std::string failover{};  // If this region has taken the home over, this says from where and how.
};

// Returns when a copy in this state may next poll for an election, or kNever.
Instant PollsAt(const Memory& memory, const State& own, Instant now);

class Step {
 public:
  // All of these must outlive this object. Requires a readable copy.
  Step(Moment now, const Memory& memory, const StepInput& input, Copy& copy)
      : now_(now.monotonic),
        now_ms_(EpochMilliseconds(now.wall)),
        memory_(memory),
        settings_(memory.settings),
        input_(input),
        copy_(copy),
        own_(copy.state()) {
    MERIDIAN_CHECK(copy.is_readable());
  }

  StepResult Run() &&;

 private:
  void TakeNewId();
  void Doubt(const std::string& why);
  void Trim(std::uint64_t bound, std::uint64_t bound_in_need);
  void Note(std::string event) { result_.events.push_back(std::move(event)); }
  OrderResult Obey(const Order& order);
  void ListDiscards(OrderResult& result);

  // These are in step_home.cc.
  void BeginLog();
  void CloseAwaitedDatabases();
  void BecomeHome(const Term& term, std::optional<Voters> voters, const std::string& how);
  bool HasLostEntries() const;
  void Lead();
  bool ListensForStandby();
  void Write(EntryHeader header);
  void Supply(RegionId region, const Progress& progress);
  std::string ObjectionToMove(RegionId region) const;

  // These are in step_standby.cc.
  void Follow();
  // Whether this was a home without a log, and that term's log has begun without its rows.
  bool Outweighs(const Term& term) const;
  void Promise(const Term& term);
  // These three return false if the next step has to go on with it.
  bool Align(const Append& home);
  bool UndoBehind(std::uint64_t index);
  bool Clear();
  void BeginCopy(const std::string& why);
  // These two return whether something of it is left for later.
  bool TakePage(const Append& append);
  bool TakeEntries(const std::vector<Entry>& entries);

  // These are in step_election.cc.
  bool IsFree() const;
  void AnswerCandidate(const Message& message);
  void Stand();
  void JudgeForce(OrderResult& result) const;
  std::uint64_t NumberOfForcedGeneration() const;
  void Outrank(OrderResult& result);
  void GoOnAlone(std::uint64_t generation);

  const Instant now_;
  const std::uint64_t now_ms_;
  const Memory& memory_;
  const Settings& settings_;
  const StepInput& input_;
  Copy& copy_;
  State& own_;
  Budget budget_;  // This is for entries that are applied or undone.
  // A step takes one page beside that budget, so that a stream of pages holds no entries up.
  bool has_taken_page_ = false;
  StepResult result_;
};

}  // namespace meridian::homelog
