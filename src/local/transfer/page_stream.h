// The asker's end of one pass: gives credit for pages, and takes them in their order.
//
//     open (7) ─>   credit (8) ─>   credit (9) ─>        <─ 7   <─ 9   <─ 8
//
// The source's cursor may be lost, and so may any message. The stream is then opened again behind
// the last page that was taken. That request keeps its id, so that a slow answer still counts.

#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>

#include "local/transfer/fill_pass.h"
#include "local/transfer/fill_window.h"

namespace meridian::local {

class PageStream {
 public:
  // A complete copy skips equal leaves, and leaves the newest writes to the logs. An incomplete one
  // cannot trust its tree, and goes on until it lacks nothing.
  enum class Copy : std::uint8_t { kComplete, kIncomplete };

  // `last_id` is the highest id that any stream has used. It and the replica must outlive this
  // object.
  PageStream(Replica& replica, crdt::PartitionKey key, std::uint64_t& last_id,
             Copy copy = Copy::kComplete);

  std::size_t under_way() const { return granted_.size(); }
  // Whether more credit would probably be used. `usual_pages` is the size of other partitions.
  bool WantsCredit(std::size_t usual_pages) const;
  // Returns the request for one more answer.
  FillRequest Grant(Instant now, FillWindow& window);
  // Takes back all credit but for the next answer, and returns its request.
  FillRequest Repeat(Instant now);
  // When the next answer was last asked for. Both require that one is under way.
  Instant asked_at() const { return granted_.front().sent_at; }
  // Awaits no answer any more. The next request opens the stream again.
  void Close();

  // Returns false, with the answer untouched, unless it is awaited.
  bool Receive(FillRows& answer);
  bool HasNext() const { return arrived_.contains(next_id_); }
  const FillRows& next() const { return arrived_.at(next_id_); }
  bool IsReady() const { return HasNext() && !gate_.IsWaiting(replica_.turn()); }
  // Takes the next answer, and returns its bytes. It returns nothing if it waits for the disk.
  std::optional<std::size_t> TakeNext(Instant now, FillWindow& window);

  bool has_ended() const { return has_ended_; }
  std::size_t pages() const { return pages_; }
  const FillPass& pass() const { return pass_; }

 private:
  FillRequest Open(Instant now);

  Replica& replica_;
  crdt::PartitionKey key_;
  std::uint64_t& last_id_;
  Copy copy_;
  FillPass pass_;
  ReadGate gate_;
  std::uint64_t next_id_ = 0;
  std::uint64_t highest_id_ = 0;             // No later one has been asked for.
  std::deque<FillWindow::Request> granted_;  // Their ids rise from the next one.
  std::map<std::uint64_t, FillRows> arrived_;
  std::uint64_t number_ = 0;  // It is 0 unless the source is believed to have a cursor.
  Instant last_request_at_{};
  std::size_t pages_ = 0;
  std::size_t pages_of_slot_ = 0;  // So many in a row have ended in the same hash slot.
  bool is_from_log_ = false;
  bool has_ended_ = false;
};

}  // namespace meridian::local
