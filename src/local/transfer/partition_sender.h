// Sends whole partitions to nodes that lack them: the answering side of
// page_stream.h.
//
//     FillRequest ──> much is missing, or what was trimmed: pages of rows in key order
//                     little is:  the rows of the logged dots that the asker lacks
//
// A stream has a cursor here, which may be lost at any time: its asker then opens it again.
// Everything that was seen is sent, even if it is not settled yet, because the receiver counts for
// no read and need not wait. A node that gains the partition by a change of the ring is in no
// hurry, and gets it in small pieces.

#pragma once

#include <deque>
#include <map>
#include <optional>
#include <utility>

#include "local/messages/fill_messages.h"
#include "local/part.h"
#include "local/replica/replica.h"
#include "local/transfer/page_reader.h"

namespace meridian::local {

class PartitionSender final : public Part {
 public:
  // All of these must outlive this object.
  PartitionSender(const topology::Ring& ring, Turn& turn, Replica& replica,
                  std::size_t bytes_per_answer)
      : ring_(ring), turn_(turn), replica_(replica), bytes_per_answer_(bytes_per_answer) {}

  // `sound` says that this node is not being filled with that partition itself.
  void OnAsk(ProcessId from, const FillRequest& ask, bool sound);
  // For a node of another region. Answered only from a whole copy, once what it tells is durable.
  void OnAsk(ProcessId gateway, const FillElsewhere& ask);

  void FollowView(Moment) override;
  // Each call of this or of OnAsk reads at most one answer.
  void Tick(Moment now) override;
  Instant NextDeadline() const override;
  void Describe(Moment now, api::Report& report) const override;

  std::uint64_t rows_sent() const { return rows_sent_; }
  std::uint64_t dangling() const { return dangling_; }

 private:
  struct Asker {
    ProcessId process;
    crdt::PartitionKey key;
    bool is_refill = false;

    friend auto operator<=>(const Asker&, const Asker&) = default;
  };
  struct Cursor {
    bool IsDue() const { return ask && ask->id <= last_id; }

    std::uint64_t stream = 0;  // It is 0 for a single request.
    ReadGate gate = {};
    std::uint64_t last_id = 0;
    bool was_opened = false;              // Credit may overtake the request that opens its stream.
    std::optional<FillRequest> ask = {};  // This is for the next answer, until the last has left.
    std::optional<ProcessId> gateway = {};
    bool sound = false;
    LeafSkipper skipper = {};
    Bytes unverified = {};  // See PageReading.
    bool is_idle = false;   // Nothing was asked since the last sweep.
  };
  void Accept(ProcessId asker, std::optional<ProcessId> gateway, const FillRequest& ask,
              bool sound);
  bool IsReady(const Cursor& cursor) const;
  void AnswerNext();
  void Answer(ProcessId asker, Cursor& cursor);
  void Send(ProcessId asker, Cursor& cursor, FillRows answer);
  bool ReadLog(const FillRequest& ask, PageSize size, FillRows& answer, PageReading& reading) const;
  void PollVerifier();
  void Sweep();

  const topology::Ring& ring_;
  Turn& turn_;
  Replica& replica_;
  const std::size_t bytes_per_answer_;
  std::map<Asker, Cursor> cursors_;
  std::deque<Asker> due_;  // They take turns.
  Instant next_poll_{};
  Instant next_sweep_{};
  std::uint64_t rows_sent_ = 0;
  std::uint64_t rows_read_ = 0;
  std::uint64_t dangling_ = 0;
};

}  // namespace meridian::local
