// What one turn of a machine gathers: writes, messages and answers, and the barriers between them.
//
//     turn.Put(Column::kData, key, row);
//     turn.Send(peer, ack, turn.Barrier());     leaves when the row above is durable
//     Output output = turn.Take();              at the end of the turn
//
// Batches are numbered here, one a turn that writes. Reads see the writes of the turn that is still
// open, so two requests for one row in one turn follow each other; so does a Scan of rows. A Scan
// of any other column sees earlier turns only.

#pragma once

#include <set>

#include "base/miss_predictor.h"
#include "base/overlaid_scan.h"
#include "base/ports.h"
#include "base/prefetches.h"
#include "base/staging.h"

namespace meridian {

class Turn final : public Storage {
 public:
  // While one lives, no read of the turn waits for the disk. What is not in memory seems to be
  // absent, or ends its scan, and is noted as a miss. After a miss nothing that was read may be
  // kept, and what has been sent in the rehearsal is taken back. Nothing may be written at all.
  class Rehearsal {
   public:
    // `is_first` says that nothing has been fetched for this work yet.
    Rehearsal(Turn& turn, std::size_t rows_ahead, bool is_first = false)
        : turn_(turn),
          outer_(std::exchange(turn.rehearsal_, this)),
          rows_ahead_(rows_ahead),
          is_first_(is_first),
          messages_(turn.output_.messages.size()),
          replies_(turn.output_.replies.size()) {}
    ~Rehearsal() { turn_.rehearsal_ = outer_; }
    Rehearsal(const Rehearsal&) = delete;
    Rehearsal& operator=(const Rehearsal&) = delete;

    // Call this once, at the end of a rehearsal that has missed.
    std::vector<ReadAhead> TakeMisses();

   private:
    friend Turn;
    void Miss(ReadAhead read);

    Turn& turn_;
    Rehearsal* outer_;
    std::size_t rows_ahead_;
    bool is_first_;
    std::size_t messages_;
    std::size_t replies_;
    std::set<ReadAhead> misses_;
    std::size_t rows_scanned_ = 0;
    std::size_t bytes_scanned_ = 0;
  };

  // Small writes that are made while one lives ask for no sync. They share the next one, which
  // comes at the latest when somebody calls Barrier or Unless about them.
  class LazyWrites {
   public:
    explicit LazyWrites(Turn& turn) : turn_(turn), was_lazy_(std::exchange(turn.is_lazy_, true)) {}
    ~LazyWrites() { turn_.is_lazy_ = was_lazy_; }
    LazyWrites(const LazyWrites&) = delete;
    LazyWrites& operator=(const LazyWrites&) = delete;

   private:
    Turn& turn_;
    bool was_lazy_;
  };

  // While one lives, a first rehearsal does not look for rows that are probably not in memory. It
  // is meant for the values that clients read, which one predictor can judge together.
  class PredictedReads {
   public:
    explicit PredictedReads(Turn& turn)
        : turn_(turn), was_predicting_(std::exchange(turn.is_predicting_, true)) {}
    ~PredictedReads() { turn_.is_predicting_ = was_predicting_; }
    PredictedReads(const PredictedReads&) = delete;
    PredictedReads& operator=(const PredictedReads&) = delete;

   private:
    Turn& turn_;
    bool was_predicting_;
  };

  // `disk` outlives this.
  Turn(ProcessId self, const Storage& disk) : self_(self), disk_(disk) {}
  Turn(const Turn&) = delete;
  Turn& operator=(const Turn&) = delete;

  void Put(Column column, Bytes key, Bytes value) {
    Stage(column, std::move(key), std::move(value));
  }
  void Erase(Column column, Bytes key) { Stage(column, std::move(key), std::nullopt); }
  void Send(ProcessId to, Bytes body, BatchId after = {});
  // For a message that nobody waits for (Message::may_wait).
  void SendUnhurried(ProcessId to, Bytes body) {
    Send(to, std::move(body));
    output_.messages.back().message.may_wait = true;
  }
  // What messages bear from now on.
  void SetView(std::uint64_t number) { view_ = number; }
  void Reply(RequestTag tag, Bytes body, BatchId after = {}) {
    Reply({tag, std::move(body), after});
  }
  void Reply(Answer answer);
  void Tell(Notice notice) { output_.notices.push_back(std::move(notice)); }

  // The batch that the open turn's writes will be.
  BatchId Open() const { return {last_taken_.value + 1}; }
  // When this batch is durable, so is everything written up to now. 0 when all of it is already.
  BatchId Barrier() const;
  // `batch` if there is still something to wait for, else 0.
  BatchId Unless(BatchId batch) const {
    wants_sync_ = wants_sync_ || batch > sync_asked_;
    return batch > durable_ ? batch : BatchId{};
  }
  // Whether a batch was taken for which no sync has been asked.
  bool HasDeferredSync() const { return last_taken_ > std::max(sync_asked_, durable_); }
  bool AwaitsSync() const { return sync_asked_ > durable_; }
  void MarkDurable(BatchId up_to) { durable_ = std::max(durable_, up_to); }
  BatchId durable() const { return durable_; }
  // Whether Scan sees all that was written.
  bool IsClean() const { return output_.writes.writes.empty(); }
  const std::vector<Write>& OpenWrites() const { return output_.writes.writes; }

  bool IsRehearsing() const { return rehearsal_ != nullptr; }
  bool HasMissed() const { return IsRehearsing() && !rehearsal_->misses_.empty(); }
  Prefetches& prefetches() { return prefetches_; }
  const Prefetches& prefetches() const { return prefetches_; }

  Output Take();

  Result<std::optional<Bytes>> Get(Column column, ByteView key) const override;
  Result<std::vector<std::optional<Bytes>>> MultiGet(Column column,
                                                     const std::vector<Bytes>& keys) const override;
  Result<Done> Scan(Column column, ByteView from, ByteView to,
                    const std::function<bool(const Entry&)>& visit) const override;
  Result<Done> ScanBack(Column column, ByteView from, ByteView to,
                        const std::function<bool(const Entry&)>& visit) const override;

 private:
  void Stage(Column column, Bytes key, std::optional<Bytes> value);
  const Write* Staged(Column column, ByteView key) const;

  bool Probe(Column column, ByteView key, std::optional<Bytes>& value) const;
  std::optional<Bytes> RehearseGet(Column column, ByteView key) const;
  Done RehearseScan(Column column, ByteView from, ByteView to, Direction direction,
                    const std::function<bool(const Entry&)>& visit) const;

  ProcessId self_;
  const Storage& disk_;
  Output output_;
  // Where in output_.writes a row or a hint of this turn is; only these are read back within one.
  static bool IsReadBack(Column column) {
    return column == Column::kData || column == Column::kHint;
  }
  Staging staged_rows_{output_.writes.writes};
  Staging staged_hints_{output_.writes.writes};
  BatchId last_taken_;
  BatchId durable_;
  BatchId sync_asked_;
  mutable bool wants_sync_ = false;
  bool is_lazy_ = false;
  bool is_predicting_ = false;
  mutable MissPredictor predictor_;
  std::uint64_t view_ = 1;
  Prefetches prefetches_;
  Rehearsal* rehearsal_ = nullptr;
};

}  // namespace meridian
