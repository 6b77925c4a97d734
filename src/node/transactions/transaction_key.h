// A key as one run of a transaction has opened it, on the sequencer's copy (types/slot.h).
//
// Operations mean what the requests of api/command.h mean outside, and have the same limits.

#pragma once

#include "node/transactions/transaction_writes.h"
#include "types/slot.h"

namespace meridian::node {

class TransactionKey final : public types::OpenKey {
 public:
  using Kind = crdt::Kind;

  // `run` outlives this. A key that it may not read is refused, and seems empty.
  TransactionKey(TransactionRun& run, ByteView name) : run_(run), rows_(run, name) {}
  TransactionKey(const TransactionKey&) = delete;
  TransactionKey& operator=(const TransactionKey&) = delete;

  bool Shows(Kind kind) override;
  std::uint64_t TtlMsOf(Kind kind) override;
  std::uint64_t WrittenMsOf(Kind kind) override;
  std::optional<types::Item> Find(Kind kind, ByteView name) override;
  std::vector<types::Item> ReadAll(Kind kind) override;
  std::uint64_t SizeOf(Kind kind) override { return tallies_.SizeOf(kind); }
  std::optional<std::vector<Bytes>> Draw(Kind kind, std::int64_t count) override;
  Ranking RankingOf() override { return tallies_.RankingOf(); }

  void Put(Kind kind, ByteView name, ByteView value, std::uint64_t ttl_ms) override;
  types::Incremented Add(Kind kind, ByteView name, const types::Increment& increment) override;
  void AddToScore(ByteView name, double by) override;
  std::uint64_t Remove(Kind kind, std::span<const Bytes> names) override;
  void Clear(Kind kind) override;
  bool Expire(Kind kind, std::uint64_t ttl_ms, types::EndRule rule) override;
  void Replace(ByteView value, std::uint64_t ttl_ms) override;
  void Erase() override;
  Bytes EraseSlice(ByteView from, ByteView to, std::size_t rows) override;

  // These are in transaction_key_updates.cc.
  void AddUpTo(Kind kind, ByteView name, ByteView sum) override;
  void ExpireField(Kind kind, ByteView name, std::uint64_t ttl_ms) override;
  void PutScore(ByteView name, ByteView score, types::ScoreRule replaces) override;
  // Deletes the increments beside the value of the key or of a field, which `element` names.
  void DeleteIncrements(ByteView element);

  const Bytes& name() const { return rows_.key().key; }
  void Reopen() { rows_.Reopen(); }
  void LoadValue() { rows_.LoadValue(); }
  std::uint64_t Digest();
  void MoveWritesTo(local::RangeDecision& decided) { rows_.MoveWritesTo(decided); }

 private:
  api::OnKey OnElement(Bytes element = {}) const {
    return {run_.space.name, rows_.key().key, {}, std::move(element)};
  }
  std::optional<crdt::Amount> Count();
  bool MergesUpdates() const { return run_.ring.Supports(Capability::kCommutingUpdates); }
  bool MayTimeField(ByteView field) const;
  // Sees to it that an increment of the field gets the field's TTL. Returns false if it cannot.
  bool PrepareField(Kind kind, ByteView name, const Bytes& field);
  // Writes the increment, or else `sum` as a value if the increment does not lead there.
  void AddOrPut(Kind kind, ByteView name, crdt::Amount by, ByteView sum);
  // Writes a sum that no increment leads to, or refuses if that could drop another region's.
  void PutSum(Kind kind, ByteView name, ByteView sum);
  // Deletes the counter and the collections, where that has anything to write.
  void ClearHeld();
  void ForgetTtlIfEmpty(Kind kind);

  TransactionRun& run_;
  TransactionRows rows_;
  TransactionTallies tallies_{rows_};
  TransactionWrites writes_{rows_, tallies_};
};

}  // namespace meridian::node
