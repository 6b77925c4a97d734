#include "node/transaction.h"

#include "api/request_rules.h"
#include "base/cluster_slot.h"
#include "base/fail_stop.h"
#include "base/hash.h"
#include "crdt/types/presence.h"
#include "node/element_lister.h"
#include "node/key_request.h"
#include "node/transaction_rows.h"
#include "node/write_condition.h"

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
    crdt::Presence presence(space_.policy, now_ms_);
    rows_.Scan({space_.placement, space_.id, key, {}}, "\xff",
               [&](ByteView element, const crdt::Row& row) {
                 digest =
                     HashOf(Encode(row.context), digest + (presence.Shows(element, row) ? 1 : 0));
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

  crdt::Life LifeOf(const crdt::RowKey& key, Kind kind) {
    return kind == Kind::kRegister ? crdt::Life{}
                                   : crdt::LifeOf(rows_.Find(key.With(crdt::LifeElement(kind))));
  }
  crdt::Life LifeOf(const crdt::RowKey& key) { return LifeOf(key, crdt::KindOf(key.element)); }
  std::uint64_t EndIn(std::uint64_t ms) const { return ms == 0 ? 0 : now_ms_ + ms; }
  crdt::Stamp StampFor(const crdt::RowKey& key) {
    return {
        std::max({crdt::Stamp::Of(now_), rows_.Find(key).MaxStamp(), LifeOf(key).Begin()}).packed +
        1};
  }
  void Write(const crdt::RowKey& key, std::optional<Bytes> value, std::uint64_t expires_ms = 0) {
    rows_.Write(key, {{}, StampFor(key), std::move(value), expires_ms});
  }
  void WriteCell(const crdt::RowKey& key, crdt::CellWrite write) {
    write.horizon_ms = LifeOf(key).HorizonAt(EpochMilliseconds(StampFor(key).wall()));
    Write(key, crdt::EncodeCell(crdt::CellAfter(rows_.Find(key), write)));
  }
  void WriteLife(const crdt::RowKey& key, Kind kind, std::uint64_t end_ms) {
    crdt::WriteRequest write = crdt::EndOfLife(LifeOf(key, kind), end_ms, now_ms_);
    Write(key.With(crdt::LifeElement(kind)), std::move(write.value), write.expires_ms);
  }
  // The rows that show something, of the key's element or else of its whole kind.
  void ScanShown(const crdt::RowKey& key, Kind kind, const TransactionRows::Visitor& visit) {
    crdt::Presence presence(space_.policy, now_ms_);
    presence.Shows(crdt::LifeElement(kind), rows_.Find(key.With(crdt::LifeElement(kind))));
    const bool is_whole = key.element.empty() || kind == Kind::kCounter;
    rows_.Scan(is_whole ? key.With(crdt::FirstOf(kind)) : key,
               is_whole ? crdt::EndOf(kind) : crdt::EndOfElement(key.element),
               [&](ByteView element, const crdt::Row& row) {
                 return !presence.Shows(element, row) || visit(element, row);
               });
  }
  api::ClientAnswer Showing(Bytes value, const crdt::Life& life) const {
    return {.values = {std::move(value)}, .expires_in_ms = life.LeftAt(now_ms_)};
  }

  api::ClientAnswer Do(const crdt::RowKey& key, const api::Get&) {
    const crdt::Row row = crdt::WithoutEnded(rows_.Find(key), LifeOf(key).HorizonAt(now_ms_));
    const crdt::Type type = crdt::TypeOf(space_.policy, key.element);
    api::ClientAnswer answer{.values = crdt::ValuesOf(type, row, now_ms_),
                             .expires_in_ms = crdt::ExpiresInMs(type, row, now_ms_)};
    if (answer.values.empty()) answer.status = api::Status::kNotFound;
    if (answer.values.size() > 1) answer.status = api::Status::kSiblings;
    return answer;
  }

  api::ClientAnswer Do(const crdt::RowKey& key, const api::List& list) {
    if (list.reverse) return NotOffered();
    const auto element_of = list.kind == Kind::kMap ? crdt::FieldElement : crdt::MemberElement;
    const crdt::Life life = LifeOf(key, list.kind);
    ElementLister lister({key, space_.policy, list.limit, false, now_ms_}, signer_);
    lister.SetLife(life);
    rows_.Scan(key.With(std::max(list.after, element_of(list.from))),
               list.to.empty() ? crdt::EndOf(list.kind) : element_of(list.to),
               [&](ByteView element, const crdt::Row& row) { return lister.Add(element, row); });
    lister.Close();
    return Showing(Encode(lister.TakePage()), life);
  }

  api::ClientAnswer Do(const crdt::RowKey& key, const api::GetCounter&) {
    const crdt::Life life = LifeOf(key);
    crdt::CounterSum sum;
    rows_.Scan(key.With(key.element + '\0'), key.element + '\xff',
               [&](ByteView element, const crdt::Row& row) {
                 sum.Add(element.substr(key.element.size()), row, life.HorizonAt(now_ms_));
                 return true;
               });
    if (sum.Value()) return Showing(std::to_string(*sum.Value()), life);
    return {.status = api::Status::kNotFound, .expires_in_ms = life.LeftAt(now_ms_)};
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
    const crdt::Fold fold =
        crdt::FoldOf(rows_.Find(key.With(key.element + Bytes(crdt::kFoldOwner))));
    // A young cell is open even if this region was restored, and has not heard of the last fold
    // yet.
    constexpr std::uint64_t kSecondsOfACell = 300;
    const std::uint64_t young = now_ms_ / 1000 / kSecondsOfACell * kSecondsOfACell;
    const Bytes owner = crdt::OwnerOf(ring_.self().region, std::max(fold.closed, young));
    WriteCell(key.With(key.element + owner), {increment.by, {}, false});
    return Do(key, api::GetCounter{});
  }

  void DeleteCell(const crdt::RowKey& key, const Bytes& owner) {
    const Bytes counter = key.element.substr(0, key.element.size() - owner.size());
    const crdt::RowKey fold_key = key.With(counter + Bytes(crdt::kFoldOwner));
    crdt::Fold fold = crdt::FoldOf(rows_.Find(fold_key));
    if (key != fold_key && !fold.Deletes(crdt::GenerationOf(owner))) {
      return WriteCell(key, {0, crdt::CellOf(rows_.Find(key)), true});
    }
    fold.Merge({.deleted = fold.complete});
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
    const bool is_whole = key.element.empty() || clear.kind == Kind::kCounter;
    if (is_whole && LifeOf(key, clear.kind).EndAt(now_ms_) != 0) WriteLife(key, clear.kind, 0);
    return Showing(Encode(api::Cleared{names.size(), {}}), LifeOf(key, clear.kind));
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
    if (is_empty != expire.if_empty) return {.status = api::Status::kNotFound};
    if (!end.Follows(LifeOf(key, expire.kind).EndAt(now_ms_))) return {};
    WriteLife(key, expire.kind, end.expires_ms);
    return Showing({}, {});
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
