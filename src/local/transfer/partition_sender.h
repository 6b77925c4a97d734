// Sends whole partitions to nodes that lack them: the answering side of
// local/transfer/partition_receiver.
//
//     FillRequest ──> much is missing, or what was trimmed: pages of rows in key order
//                     little is:  the rows of the logged dots that the asker lacks
//
// No state is kept between two requests, so a restart of either side costs one request. Everything
// that was seen is sent, even if it is not settled yet, because the receiver counts for no read and
// need not wait. A node that gains the partition by a change of the ring is in no hurry, and gets
// it in small pieces.

#pragma once

#include "local/messages/fill_messages.h"
#include "local/part.h"
#include "local/replica/replica.h"

namespace meridian::local {

class PartitionSender final : public Part {
 public:
  // All of these must outlive this object.
  PartitionSender(const topology::Ring& ring, Turn& turn, const Replica& replica,
                  std::size_t bytes_per_answer)
      : ring_(ring), turn_(turn), replica_(replica), bytes_per_answer_(bytes_per_answer) {}

  // `sound` says that this node is not being filled with that partition itself.
  void OnAsk(ProcessId from, const FillRequest& ask, bool sound);
  // For a node of another region. Answered only from a whole copy, once what it tells is durable.
  void OnAsk(ProcessId gateway, const FillElsewhere& ask);

  void Describe(Moment now, api::Report& report) const override;

  std::uint64_t rows_sent() const { return rows_sent_; }
  std::uint64_t dangling() const { return dangling_; }

 private:
  struct Piece {
    std::size_t bytes;
    std::size_t rows_looked_at;
  };
  FillRows AnswerTo(const FillRequest& ask, bool sound, bool gently);
  bool HasLostRows(crdt::PartitionKey key, const Bytes& after, const Bytes& to) const;
  void FillFromData(const FillRequest& ask, const Piece& piece, FillRows& answer);
  bool FillFromLog(const FillRequest& ask, const Piece& piece, FillRows& answer);

  const topology::Ring& ring_;
  Turn& turn_;
  const Replica& replica_;
  const std::size_t bytes_per_answer_;
  std::uint64_t rows_sent_ = 0;
  std::uint64_t dangling_ = 0;
};

}  // namespace meridian::local
