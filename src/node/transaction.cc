#include "node/transaction.h"

#include "api/request_rules.h"
#include "base/cluster_slot.h"
#include "base/fail_stop.h"
#include "base/hash.h"
#include "node/element_lister.h"
#include "node/key_request.h"
#include "node/outcome_answer.h"
#include "node/transaction_rows.h"
#include "node/write_condition.h"
#include "types/collection.h"

namespace meridian::node {
namespace {

constexpr std::uint32_t kRowsAtFirst = 64;  // of each key

api::ClientAnswer TooLargeForOneStep() {
  return Refused(api::Status::kTooLarge,
                 "one step reads and writes at most 20,000 members or fields and 8 MiB; nothing "
                 "was written: do it in parts");
}

class TransactionRun final : public api::Transaction {
 public:
  TransactionRun(WallTime now, const topology::Ring& ring, const Signer& signer,
                 const crdt::RowKey& key, bool may_write, DiskRoom room, TransactionRows& rows)
      : now_(now),
        now_ms_(EpochMilliseconds(now)),
        ring_(ring),
        signer_(signer),
        space_(*ring.topology().FindNamespace(key.space)),
        slot_(SlotOf(key.key)),
        may_write_(may_write),
        room_(room),
        rows_(rows) {}

  api::ClientAnswer Ask(const api::KeyCommand& command) override {
    const api::OnKey& on = api::OnKeyOf(command);
    if (on.space != space_.name || SlotOf(on.key) != slot_) {
      return Refused(api::Status::kBadRequest,
                     "this key is of another slot than those that were named; name all keys, and "
                     "give them one {tag}");
    }
    if (api::IsWrite(command) && !may_write_)
      return Refused(api::Status::kForbidden, "this may only read");
    if (auto objection = api::Objection(ring_, command)) return *std::move(objection);
    if (!no_room_) no_room_ = RoomObjection(ring_, room_, command);
    if (no_room_) return *no_room_;
    if (rows_.IsTooLarge()) return Refused(api::Status::kTooLarge, "too much at once");
    const crdt::RowKey key{space_.placement, space_.id, on.key, on.element};
    api::ClientAnswer answer = Visit([&](const auto& one) { return Do(key, one); }, command);
    answer.written_ms = EpochMilliseconds(rows_.TakeLatest().wall());
    return rows_.HasMissed() ? Refused(api::Status::kUnavailable, "not read yet") : answer;
  }

  std::uint64_t DigestOf(const Bytes& key) override {
    std::uint64_t digest = 0;
    if (SlotOf(key) != slot_ || key.size() > crdt::RowKey::kKeyBytesMax) return digest;
    types::KeyView view(space_.policy, now_ms_);
    rows_.Scan({space_.placement, space_.id, key, {}}, "\xff",
               [&](ByteView element, const crdt::Row& row) {
                 digest = HashOf(Encode(row.context), digest + (view.Add(element, row) ? 1 : 0));
                 return true;
               });
    return digest;
  }

  void Abort() override { may_write_ = false; }
  void Spend(Duration time) override { spent_ += time; }

  // Runs the program. One that is refused as a whole has the encoded refusal for its result.
  local::RangeDecision Decide(Moment now, const api::Interpreter& interpreter, ByteView program,
                              bool reads_ahead) {
    Bytes result = interpreter(program, now, *this);
    const bool fits = !rows_.IsTooLarge() && result.size() <= 2 * api::Transact::kBytesMax;
    const bool is_met = fits && !no_room_;
    local::RangeDecision decided = rows_.Decision(is_met && may_write_, reads_ahead);
    decided.spent = spent_;
    decided.decision.is_met = is_met;
    decided.decision.result =
        is_met ? std::move(result) : api::EncodeAnswer(no_room_.value_or(TooLargeForOneStep()));
    return decided;
  }

 private:
  using Kind = crdt::Kind;

  // The view holds the life as it is now, after this run's own writes.
  types::KeyView ViewOf(const crdt::RowKey& key, Kind kind) {
    types::KeyView view(space_.policy, now_ms_);
    if (kind != Kind::kRegister) view.SetLife(kind, rows_.Find(key.With(crdt::LifeElement(kind))));
    return view;
  }
  std::uint64_t EndIn(std::uint64_t ms) const { return types::DeadlineAfter(now_ms_, ms); }
  crdt::Stamp StampFor(const crdt::RowKey& key) {
    const Kind kind = crdt::KindOf(key.element);
    const crdt::Stamp floor = std::max(
        {crdt::Stamp::Of(now_), rows_.Find(key).MaxStamp(), ViewOf(key, kind).StampFloorOf(kind)});
    return {floor.packed + 1};
  }
  void Write(const crdt::RowKey& key, std::optional<Bytes> value, std::uint64_t expires_ms = 0) {
    rows_.Write(key, {{}, StampFor(key), std::move(value), expires_ms});
  }
  void WriteCell(const crdt::RowKey& key, crdt::CellWrite write) {
    const Kind kind = crdt::KindOf(key.element);
    write.horizon_ms = ViewOf(key, kind).HorizonOfWrite(kind, StampFor(key));
    Write(key, crdt::EncodeCell(crdt::CellAfter(rows_.Find(key), write)));
  }
  void WriteLife(const crdt::RowKey& key, Kind kind, std::uint64_t end_ms) {
    crdt::WriteRequest write = ViewOf(key, kind).LifeUntil(kind, end_ms);
    Write(key.With(crdt::LifeElement(kind)), std::move(write.value), write.expires_ms);
  }
  void Scan(const crdt::RowKey& key, const types::ElementRange& range,
            const TransactionRows::Visitor& visit) {
    rows_.Scan(key.With(range.from), range.to, visit);
  }
  // The rows that show something, of the key's element or else of its whole kind.
  void ScanShown(const crdt::RowKey& key, Kind kind, const TransactionRows::Visitor& visit) {
    types::KeyView view = ViewOf(key, kind);
    Scan(key, types::RowsOf(kind, key.element), [&](ByteView element, const crdt::Row& row) {
      return !view.Add(element, row) || visit(element, row);
    });
  }
  static api::ClientAnswer Showing(Bytes value, std::uint64_t ttl_ms) {
    return {.values = {std::move(value)}, .expires_in_ms = ttl_ms};
  }

  api::ClientAnswer Do(const crdt::RowKey& key, const api::Get&) {
    const types::KeyView view = ViewOf(key, crdt::KindOf(key.element));
    return AnswerOfRead(types::ReadRegister(view, key.element, rows_.Find(key)));
  }

  api::ClientAnswer Do(const crdt::RowKey& key, const api::List& list) {
    if (list.reverse) return NotOffered();
    const types::KeyView view = ViewOf(key, list.kind);
    ElementLister lister({key, list.limit}, signer_);
    types::ElementRange range = types::RowsBetween(list.kind, list.from, list.to);
    range.from = std::max(range.from, list.after);
    Scan(key, range,
         [&](ByteView element, const crdt::Row& row) { return lister.Add(view, element, row); });
    lister.Close();
    return Showing(Encode(lister.TakePage()), view.TtlMsOf(list.kind));
  }

  api::ClientAnswer Do(const crdt::RowKey& key, const api::GetCounter&) {
    const Kind kind = crdt::KindOf(key.element);
    const types::KeyView view = ViewOf(key, kind);
    types::CounterValue sum;
    Scan(key, types::CellsOf(key.element), [&](ByteView element, const crdt::Row& row) {
      sum.Add(view, element, row);
      return true;
    });
    if (sum.Value()) return Showing(std::to_string(*sum.Value()), view.TtlMsOf(kind));
    return {.status = api::Status::kNotFound, .expires_in_ms = view.TtlMsOf(kind)};
  }

  api::ClientAnswer Do(const crdt::RowKey& key, const api::Put& put) {
    if (!put.context.empty()) return NotOffered();
    Write(key, put.value,
          EndIn(put.keeps_end ? Do(key, api::Get{}).expires_in_ms : put.expires_in_ms));
    return {};
  }

  api::ClientAnswer Do(const crdt::RowKey& key, const api::Delete& erase) {
    if (!erase.context.empty()) return NotOffered();
    if (!Do(key, api::Get{}).values.empty()) Write(key, std::nullopt);
    return {};
  }

  api::ClientAnswer Do(const crdt::RowKey& key, const api::Increment& increment) {
    if (!increment.contributor.empty()) return NotOffered();
    const crdt::Fold fold = crdt::FoldOf(rows_.Find(key.With(types::FoldElementOf(key.element))));
    // A young cell is open even if this region was restored, and has not heard of the last fold
    // yet.
    constexpr std::uint64_t kSecondsOfACell = 300;
    const std::uint64_t young = now_ms_ / 1000 / kSecondsOfACell * kSecondsOfACell;
    const Bytes owner = crdt::OwnerOf(ring_.self().region, std::max(fold.closed, young));
    WriteCell(key.With(key.element + owner), {increment.by, {}, false});
    return Do(key, api::GetCounter{});
  }

  void DeleteCell(const crdt::RowKey& key, const Bytes& owner) {
    const crdt::RowKey fold_key =
        key.With(types::FoldElementOf(types::CounterOf(key.element, owner)));
    crdt::Fold fold = crdt::FoldOf(rows_.Find(fold_key));
    const std::optional<crdt::Fold> deleted = types::DeleteInFold(fold, owner);
    if (!deleted) return WriteCell(key, {0, crdt::CellOf(rows_.Find(key)), true});
    fold.Merge(*deleted);
    Write(fold_key, Encode(fold));
  }

  api::ClientAnswer Do(const crdt::RowKey& key, const api::Clear& clear) {
    std::set<Bytes> names;
    ScanShown(key, clear.kind, [&](ByteView element, const crdt::Row&) {
      const crdt::Element name = crdt::ParseElement(element).value();
      names.insert(name.name);
      const crdt::RowKey row = key.With(Bytes(element));
      name.IsCell() ? DeleteCell(row, name.owner) : Write(row, std::nullopt);
      return true;
    });
    const auto ttl_ms = [&] { return ViewOf(key, clear.kind).TtlMsOf(clear.kind); };
    if (types::IsWhole(clear.kind, key.element) && ttl_ms() != 0) WriteLife(key, clear.kind, 0);
    return Showing(Encode(api::Cleared{names.size(), {}}), ttl_ms());
  }

  // The value keeps its stamp (crdt/types/new_end.h).
  api::ClientAnswer ExpireValue(const crdt::RowKey& key, const crdt::NewEnd& end) {
    const crdt::Row row = rows_.Find(key);
    const crdt::Version* const shown = crdt::LastWriteIn(row, now_ms_);
    if (shown == nullptr) return {.status = api::Status::kNotFound};
    if (!end.Suits(*shown)) return {};
    rows_.Write(key, {{}, shown->stamp, shown->value, end.expires_ms});
    return {.values = {*shown->value}};
  }

  api::ClientAnswer Do(const crdt::RowKey& key, const api::Expire& expire) {
    const crdt::NewEnd end{EndIn(expire.expires_in_ms), expire.rule};
    if (expire.kind == Kind::kRegister) return ExpireValue(key, end);
    bool is_empty = true;
    ScanShown(key, expire.kind, [&](ByteView, const crdt::Row&) { return is_empty = false; });
    switch (ViewOf(key, expire.kind).JudgeExpiry(expire.kind, end, is_empty, expire.if_empty)) {
      case types::ExpiryChange::kNoKey: return {.status = api::Status::kNotFound};
      case types::ExpiryChange::kRuleNotMet: return {};
      case types::ExpiryChange::kChanged: break;
    }
    WriteLife(key, expire.kind, end.expires_ms);
    return Showing({}, 0);
  }

  static api::ClientAnswer NotOffered() {
    return Refused(api::Status::kBadRequest, "this cannot be part of a transaction");
  }
  static api::ClientAnswer Do(const crdt::RowKey&, const api::GetConflicts&) {
    return NotOffered();
  }
  static api::ClientAnswer Do(const crdt::RowKey&, const api::WriteIf&) { return NotOffered(); }
  static api::ClientAnswer Do(const crdt::RowKey&, const api::Transact&) { return NotOffered(); }

  WallTime now_;
  std::uint64_t now_ms_;
  const topology::Ring& ring_;
  const Signer& signer_;
  const topology::Namespace& space_;
  std::uint16_t slot_;
  bool may_write_;
  DiskRoom room_;
  std::optional<api::ClientAnswer> no_room_;
  Duration spent_{};
  TransactionRows& rows_;
};

}  // namespace

local::BatchOrder OrderOf(api::Transact transact, const crdt::RowKey& key,
                          const topology::Ring& ring, const Signer& signer,
                          const RingNodeOptions& options) {
  local::BatchOrder order;
  order.keys = {key.With(crdt::CounterElement())};  // no row has this name
  order.may_write = transact.writes;
  auto decide = [&ring, &signer, &options, key, writes = transact.writes,
                 program = std::move(transact.program)](Moment now, TransactionRows rows,
                                                        bool reads_ahead) {
    return TransactionRun(now.wall, ring, signer, key, writes, options.Room(), rows)
        .Decide(now, options.interpreter, program, reads_ahead);
  };
  if (ring.format() < kNewestFormat) {
    transact.more_keys.push_back(key.key);
    for (const Bytes& name : transact.more_keys) {
      if (name.size() > crdt::RowKey::kKeyBytesMax || SlotOf(name) != SlotOf(key.key)) continue;
      const Bytes start = crdt::StorageKey({key.placement, key.space, name, {}});
      order.ranges.push_back({start, start + '\xff', kRowsAtFirst});
    }
    order.decide_ranges = [decide, runs = 0](Moment now, const local::RangeRows& told) mutable {
      return decide(now, TransactionRows(told), ++runs > 3);
    };
  }
  order.decide_locally = [decide = std::move(decide)](Moment now, local::LocalRows& copy) {
    return decide(now, TransactionRows(copy), false);
  };
  return order;
}

api::ClientAnswer AnswerOfTransaction(const local::BatchOutcome& outcome) {
  if (outcome.status == local::BatchStatus::kDone) return {.values = {outcome.result}};
  if (outcome.status != local::BatchStatus::kNotMet) return FailureOf(outcome);
  return OrStop(api::DecodeAnswer(outcome.result));
}

}  // namespace meridian::node
