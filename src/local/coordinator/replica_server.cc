#include "local/coordinator/replica_server.h"

#include <algorithm>
#include <utility>

#include "local/coordinator/increments_beside.h"
#include "local/coordinator/range_page.h"
#include "local/replica/row_digest.h"

namespace meridian::local {

// The ack waits until every row is durable, also those that came before and are being synced.
void ReplicaServer::OnReplicate(ProcessId from, const Replicate& message) {
  BatchId after;
  for (const crdt::EncodedRow row : message.rows) {
    // An ack would count this copy, so a row that is not ours must go without one.
    if (!replica_.Apply(row)) return;
    if (ring_.topology().Syncs(row.space()))
      after = std::max(after, replica_.DurabilityOf(row.Hash()));
  }
  if (message.id != 0) acks_.Add(from, message.id, after);
}

// A row whose primary this node has become is applied; the coordinator sees no difference.
void ReplicaServer::OnKeepHint(Moment now, ProcessId from, const KeepHint& message) {
  BatchId after;
  for (const crdt::RowUpdate& update : message.rows) {
    const Token token = update.key.token();
    const bool mine = ring_.IsMine(ring_.PartitionOfToken(update.key.placement, token));
    if (mine) {
      if (!replica_.Apply(update)) return;  // no ack: its copy cannot be read
    } else if (!hints_.Keep(now, update, message.needed, message.absent)) {
      return turn_.Send(from, Pack(HintRefused{message.id}));
    }
    if (!ring_.topology().Syncs(update.key.space)) continue;
    after = std::max(after, mine ? replica_.DurabilityOf(crdt::RowHash(update.key, token))
                                 : hints_.DurabilityOf(token));
  }
  acks_.Add(from, message.id, after);
}

void ReplicaServer::OnReadRow(ProcessId from, const ReadRow& read, bool has_begun) {
  const Token token = read.key.token();
  const crdt::PartitionKey key = ring_.PartitionOfToken(read.key.placement, token);
  if (!ring_.IsMine(key)) {
    if (replica_.WaitsForRoom(hints_.DurabilityOf(token))) return;
    std::optional<Hint> hint = hints_.Find(read.key, token);
    const HintRead answer{read.id, hint ? std::move(hint->row) : crdt::Row{}};
    return turn_.Send(from, Pack(answer), hints_.DurabilityOf(token));
  }
  const BatchId after = replica_.DurabilityOf(crdt::RowHash(read.key, token));
  if (!has_begun || replica_.Lacks(key) || replica_.WaitsForRoom(after)) {
    return turn_.Send(from, Pack(ReadRefused{read.id}));
  }
  std::optional<crdt::Row> row = replica_.TryRead(read.key, token);
  if (!row) return;  // the asker turns to others; the audit mends this copy
  const TrailingFlag has_increments{read.asks_increments.is_set &&
                                    MayHoldIncrements(replica_, read.key)};
  turn_.Send(from,
             read.digest ? Pack(RowDigest{read.id, {DigestOf(*row)}, has_increments})
                         : Pack(RowRead{read.id, std::move(*row), has_increments}),
             after);
}

void ReplicaServer::OnReadRange(ProcessId from, const ReadRange& range, bool has_begun) {
  std::optional<RangePage> page;
  if (has_begun && ring_.IsMine(range.partition) && !replica_.Lacks(range.partition)) {
    page = ReadPage(ring_, turn_, replica_, range);
  }
  if (!page || replica_.WaitsForRoom(page->after)) {
    return turn_.Send(from, Pack(ReadRefused{range.id}));
  }
  turn_.Send(from, Pack(page->read), page->after);
}

}  // namespace meridian::local
