// Puts batches together that came in pieces, each from one gateway and in order.
//
//     0 ... 64 K, 64 K ... 128 K, (lost), 192 K ... 256 K   ->   "send from 128 K on"
//
// Nobody makes this keep more than 161 MiB: room for a whole batch is set aside at its first piece,
// and one that finds none is left out; its sender tries again. What gets no piece for half a minute
// is forgotten.

#pragma once

#include <map>
#include <tuple>
#include <variant>

#include "base/time.h"
#include "wan/messages/messages.h"

namespace meridian::wan {

class PieceGatherer {
 public:
  // What a piece leads to: mostly nothing yet, in the end the batch, or a question to its sender.
  using Outcome = std::variant<std::monostate, Batch, PiecesWanted>;
  Outcome Take(Instant now, ProcessId from, const BatchPiece& piece);
  // Now and then: forgets what was given up.
  void Tick(Instant now);

  std::size_t bytes() const { return bytes_; }

 private:
  using Name = std::tuple<ProcessId, std::uint64_t, std::uint64_t>;  // sender, boot id, number
  struct Gathered {
    std::size_t size = 0;
    Bytes packed;
    Instant last_piece;
    Instant next_question{};  // a gap is asked about once, not for each piece behind it
  };
  std::map<Name, Gathered> batches_;
  std::size_t bytes_ = 0;  // that all of them will have
};

}  // namespace meridian::wan
