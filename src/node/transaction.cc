#include "node/transaction.h"

#include "api/request_rules.h"
#include "base/cluster_slot.h"
#include "base/fail_stop.h"
#include "base/hash.h"
#include "node/element_lister.h"
#include "node/key_request.h"
#include "node/outcome_answer.h"
#include "node/transaction_keys.h"
#include "node/transaction_rows.h"
#include "node/transaction_writes.h"
#include "node/write_condition.h"
#include "types/collection.h"

namespace meridian::node {
namespace {

// So many entries of an index in memory take about as long as one stored row.
constexpr std::size_t kEntriesOfARowRead = 32;

api::ClientAnswer TooLargeForOneStep() {
  return Refused(api::Status::kTooLarge,
                 "an atomic transaction reads and writes at most 20,000 members or fields and 8 "
                 "MiB, in 500,000 accesses; nothing was written: do it in parts");
}

class TransactionRun final : public api::Transaction {
 public:
  using Kind = crdt::Kind;

  TransactionRun(WallTime now, const topology::Ring& ring, const Signer& signer,
                 local::Minter& minter, const crdt::RowKey& key, bool may_write, DiskRoom room,
                 TransactionRows& rows, bool has_waited)
      : now_ms_(EpochMilliseconds(now)),
        ring_(ring),
        signer_(signer),
        space_(*ring.topology().FindNamespace(key.space)),
        slot_(SlotOf(key.key)),
        may_write_(may_write),
        room_(room),
        rows_(rows),
        keys_(space_.policy, now_ms_, rows, has_waited),
        writes_(now, ring, minter, space_.policy, rows, keys_) {}

  api::ClientAnswer Ask(const api::KeyCommand& command) override {
    const api::OnKey& on = api::OnKeyOf(command);
    if (on.space != space_.name || SlotOf(on.key) != slot_) {
      return Refused(api::Status::kBadRequest, std::string(api::kOtherSlot));
    }
    if (api::IsWrite(command) && !may_write_)
      return Refused(api::Status::kForbidden, "this transaction is read-only");
    if (auto objection = api::ObjectionInTransaction(ring_, command)) return *std::move(objection);
    if (!no_room_) no_room_ = RoomObjection(ring_, room_, command);
    if (no_room_) return *no_room_;
    if (rows_.IsTooLarge()) return Refused(api::Status::kTooLarge, "too much at once");
    const crdt::RowKey key{space_.placement, space_.id, on.key, on.element};
    api::ClientAnswer answer = Visit([&](const auto& one) { return Do(key, one); }, command);
    return rows_.HasMissed() || keys_.waits() ? Refused(api::Status::kUnavailable, "not read yet")
                                              : answer;
  }

  bool SharesSlot(ByteView key) const override { return SlotOf(key) == slot_; }
  bool KnowsSizes() const override { return rows_.copy() != nullptr; }

  bool Shows(const Bytes& key, Kind kind) override {
    return IsOfSlot(key) && keys_.HasElements(RowOf(key)) &&
           keys_.GlanceAt(RowOf(key), kind).exists;
  }

  bool Holds(const Bytes& key, Kind kind) override {
    return IsOfSlot(key) && writes_.Holds(RowOf(key), kind);
  }

  std::uint64_t TtlMsOf(const Bytes& key, Kind kind) override {
    if (!IsOfSlot(key)) return 0;
    return types::KeyView({}, now_ms_).TtlMsUntil(keys_.ExtentOf(RowOf(key), kind).deadline_ms);
  }

  std::uint64_t SizeOf(const Bytes& key, Kind kind) override {
    return IsOfSlot(key) ? keys_.SizeOf(RowOf(key), kind) : 0;
  }

  std::optional<Bytes> DrawName(const Bytes& key, Kind kind, Random& random) override {
    const std::optional<Bytes> entry =
        IsOfSlot(key) ? keys_.Draw(RowOf(key), kind, random) : std::nullopt;
    return entry ? std::optional(crdt::ParseElement(*entry).value().name) : std::nullopt;
  }

  Ranking RankingOf(const Bytes& key) override {
    return IsOfSlot(key) ? keys_.RankingOf(RowOf(key)) : Ranking();
  }

  bool Afford(std::size_t rows) override {
    rows_.CountWork(rows);
    if (KnowsSizes()) rows_.copy()->CountRows(rows / kEntriesOfARowRead);
    return !rows_.IsTooLarge();
  }

  std::uint64_t DigestOf(const Bytes& key) override {
    std::uint64_t digest = 0;
    if (!IsOfSlot(key)) return digest;
    types::KeyView view(space_.policy, now_ms_);
    const auto add = [&](ByteView element, const crdt::Row& row) {
      digest = HashOf(Encode(row.context), digest + (view.Add(element, row) ? 1 : 0));
      return true;
    };
    rows_.Scan(RowOf(key), crdt::EndOf(Kind::kCounter), add);
    for (const Kind kind : crdt::kCollections) {
      const std::optional<std::uint64_t> print = keys_.PrintOfLarge(RowOf(key), kind);
      if (print) digest = HashOf(std::to_string(*print), digest);
      if (!print) rows_.Scan(RowOf(key).With(crdt::FirstOf(kind)), crdt::EndOf(kind), add);
    }
    return digest;
  }

  std::uint64_t NextSeed() override {
    return HashOf(std::to_string(++seeds_), KnowsSizes() ? rows_.copy()->rows_touched() : 0);
  }

  void Abort() override { may_write_ = false; }
  void Spend(Duration time) override { spent_ += time; }

  // Runs the program. One that is refused as a whole has the encoded refusal for its result.
  local::RangeDecision Decide(Moment now, const api::Interpreter& interpreter, ByteView program) {
    Bytes result = interpreter(program, now, *this);
    if (keys_.waits()) return {.spent = spent_, .waits = true};
    const bool fits = !rows_.IsTooLarge() && result.size() <= 2 * api::Transact::kBytesMax;
    const bool is_met = fits && !no_room_;
    local::RangeDecision decided = rows_.Decision(is_met && may_write_);
    decided.spent = spent_;
    decided.decision.is_met = is_met;
    decided.decision.only_reads = !may_write_;
    decided.decision.result =
        is_met ? std::move(result) : api::EncodeAnswer(no_room_.value_or(TooLargeForOneStep()));
    return decided;
  }

 private:
  bool IsOfSlot(const Bytes& key) const {
    return SlotOf(key) == slot_ && key.size() <= crdt::RowKey::kKeyBytesMax;
  }
  crdt::RowKey RowOf(const Bytes& key) const { return {space_.placement, space_.id, key, {}}; }
  std::uint64_t EndIn(std::uint64_t ms) const { return types::DeadlineAfter(now_ms_, ms); }

  static api::ClientAnswer Showing(Bytes value, std::uint64_t ttl_ms) {
    return {.values = {std::move(value)}, .expires_in_ms = ttl_ms};
  }

  // Notes when the row that the view has just been given was written, if it is visible.
  static void NoteWritten(const types::KeyView& view, api::ClientAnswer& answer) {
    for (const types::Content& content : view.contents()) {
      if (content.deadline_ms <= view.now_ms()) continue;
      answer.written_ms = std::max(answer.written_ms, EpochMilliseconds(content.stamp.wall()));
    }
  }

  api::ClientAnswer Do(const crdt::RowKey& key, const api::Get&) {
    const types::KeyView view = key.element.empty() ? types::KeyView(space_.policy, now_ms_)
                                                    : keys_.ViewOf(key, crdt::KindOf(key.element));
    return AnswerOfRead(types::ReadRegister(view, key.element, rows_.Find(key)));
  }

  api::ClientAnswer Do(const crdt::RowKey& key, const api::List& list) {
    if (list.reverse) return NotOffered();
    types::KeyView view = keys_.ViewOf(key, list.kind);
    ElementLister lister({key, list.limit}, signer_);
    types::ElementRange range = types::RowsBetween(list.kind, list.from, list.to);
    range.from = std::max(range.from, list.after);
    api::ClientAnswer answer;
    keys_.ScanVisible(key, list.kind, range, [&](ByteView element, const crdt::Row& row) {
      if (!lister.Add(view, element, row)) return false;
      if (view.Add(element, row)) NoteWritten(view, answer);
      return true;
    });
    lister.Close();
    answer.values = {Encode(lister.TakePage())};
    answer.expires_in_ms = view.TtlMsOf(list.kind);
    return answer;
  }

  api::ClientAnswer Do(const crdt::RowKey& key, const api::GetCounter&) {
    const Kind kind = crdt::KindOf(key.element);
    if (!keys_.HasElements(key)) return {.status = api::Status::kNotFound};
    types::KeyView view = keys_.ViewOf(key, kind);
    types::CounterValue sum;
    api::ClientAnswer answer;
    const types::ElementRange cells = types::CellsOf(key.element);
    rows_.Scan(key.With(cells.from), cells.to, [&](ByteView element, const crdt::Row& row) {
      sum.Add(view, element, row);
      if (view.Add(element, row)) NoteWritten(view, answer);
      return true;
    });
    if (sum.Value()) answer.values = {std::to_string(*sum.Value())};
    if (!sum.Value()) answer.status = api::Status::kNotFound;
    answer.expires_in_ms = view.TtlMsOf(kind);
    return answer;
  }

  api::ClientAnswer Do(const crdt::RowKey& key, const api::Put& put) {
    if (!put.context.empty()) return NotOffered();
    writes_.Put(key, put.value,
                EndIn(put.keeps_end ? Do(key, api::Get{}).expires_in_ms : put.expires_in_ms));
    return {};
  }

  api::ClientAnswer Do(const crdt::RowKey& key, const api::Delete& erase) {
    if (!erase.context.empty()) return NotOffered();
    writes_.Delete(key);
    return {};
  }

  api::ClientAnswer Do(const crdt::RowKey& key, const api::Increment& increment) {
    if (!increment.contributor.empty()) return NotOffered();
    writes_.Increment(key, increment.by);
    const bool is_score = crdt::KindOf(key.element) == Kind::kSortedSet;
    return is_score ? api::ClientAnswer{} : Do(key, api::GetCounter{});
  }

  // The answer has the TTL that would be left if the set or map were empty now.
  api::ClientAnswer Do(const crdt::RowKey& key, const api::Clear& clear) {
    const std::uint64_t removed = writes_.Clear(key, clear.kind);
    return Showing(Encode(api::Cleared{removed, {}}),
                   keys_.ViewOf(key, clear.kind).TtlMsOfEmpty(clear.kind));
  }

  api::ClientAnswer Do(const crdt::RowKey& key, const api::Expire& expire) {
    const crdt::NewEnd end{EndIn(expire.expires_in_ms), expire.rule};
    switch (writes_.Expire(key, expire.kind, end, expire.if_empty)) {
      case types::ExpiryChange::kNoKey: return {.status = api::Status::kNotFound};
      case types::ExpiryChange::kRuleNotMet: return {};
      case types::ExpiryChange::kChanged: break;
    }
    if (expire.kind != Kind::kRegister) return Showing({}, 0);
    std::vector<Bytes> values = Do(key, api::Get{}).values;
    return Showing(values.empty() ? Bytes() : std::move(values.front()), 0);
  }

  static api::ClientAnswer NotOffered() {
    return Refused(api::Status::kBadRequest, "this cannot be part of a transaction");
  }
  static api::ClientAnswer Do(const crdt::RowKey&, const api::GetConflicts&) {
    return NotOffered();
  }
  static api::ClientAnswer Do(const crdt::RowKey&, const api::WriteIf&) { return NotOffered(); }
  static api::ClientAnswer Do(const crdt::RowKey&, const api::Transact&) { return NotOffered(); }

  std::uint64_t now_ms_;
  const topology::Ring& ring_;
  const Signer& signer_;
  const topology::Namespace& space_;
  std::uint16_t slot_;
  bool may_write_;
  DiskRoom room_;
  std::optional<api::ClientAnswer> no_room_;
  Duration spent_{};
  std::uint64_t seeds_ = 0;
  TransactionRows& rows_;
  TransactionKeys keys_;
  TransactionWrites writes_;
};

}  // namespace

local::BatchOrder OrderOf(api::Transact transact, const crdt::RowKey& key,
                          const topology::Ring& ring, const Signer& signer,
                          const RingNodeOptions& options, local::Minter& minter) {
  local::BatchOrder order;
  order.keys = {key.With(crdt::CounterElement())};  // no row has this name
  order.may_write = transact.writes;
  order.decide_locally = [&ring, &signer, &options, &minter, key, writes = transact.writes,
                          program = std::move(transact.program)](Moment now, local::LocalRows& copy,
                                                                 bool has_waited) {
    TransactionRows rows(copy);
    return TransactionRun(now.wall, ring, signer, minter, key, writes, options.Room(), rows,
                          has_waited)
        .Decide(now, options.interpreter, program);
  };
  return order;
}

api::ClientAnswer AnswerOfTransaction(const local::BatchOutcome& outcome) {
  if (outcome.status == local::BatchStatus::kDone) return {.values = {outcome.result}};
  if (outcome.status != local::BatchStatus::kNotMet) return FailureOf(outcome);
  return OrStop(api::DecodeAnswer(outcome.result));
}

}  // namespace meridian::node
