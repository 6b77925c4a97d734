#include "wan/shipping/piece_gatherer.h"

#include <algorithm>

#include "base/check.h"
#include "base/command_limits.h"

namespace meridian::wan {
namespace {

// A little more than a frame of the ring: whatever row has reached a gateway there finds room here.
// One that never did would keep its sender's window closed for ever.
constexpr std::size_t kGatheredBytesMax = kLargestMessageBytes + (std::size_t{1} << 20);
constexpr Duration kKeptFor = std::chrono::seconds(30);
constexpr Duration kBetweenQuestions = std::chrono::seconds(1);

}  // namespace

PieceGatherer::Outcome PieceGatherer::Take(Instant now, ProcessId from, const BatchPiece& piece) {
  const Name name{from, piece.boot_id, piece.number};
  auto at = batches_.find(name);
  if (at == batches_.end()) {
    if (piece.size > kGatheredBytesMax - bytes_) return {};
    at = batches_.emplace(name, Gathered{piece.size, {}, now}).first;
    bytes_ += piece.size;
  }
  Gathered& batch = at->second;
  const std::size_t known = batch.packed.size();
  batch.last_piece = now;
  if (piece.offset > known) {
    if (now < batch.next_question) return {};
    batch.next_question = now + kBetweenQuestions;
    return PiecesWanted{piece.boot_id, piece.number, known};
  }
  const std::size_t overlap = known - piece.offset;
  if (overlap >= piece.bytes.size() || piece.offset + piece.bytes.size() > batch.size) return {};
  batch.packed.append(piece.bytes, overlap);
  batch.next_question = {};
  if (batch.packed.size() < batch.size) return {};
  MERIDIAN_CHECK(batch.packed.size() == batch.size && bytes_ >= batch.size);
  Result<WanMessage> whole = UnpackWanMessage(batch.packed);
  bytes_ -= batch.size;
  batches_.erase(at);
  if (!whole || !whole->Is<Batch>()) return {};
  return std::move(whole->As<Batch>());
}

void PieceGatherer::Tick(Instant now) {
  std::erase_if(batches_, [&](const auto& batch) {
    const bool given_up = now >= batch.second.last_piece + kKeptFor;
    if (given_up) bytes_ -= batch.second.size;
    return given_up;
  });
}

}  // namespace meridian::wan
