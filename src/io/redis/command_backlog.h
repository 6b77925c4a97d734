// The bytes that a client has sent while it reads no replies, and that are not parsed yet.
//
// Blocking clients send a whole pipeline before they read. If the node stopped reading as well,
// both would wait forever. The pieces of a pipeline that has arrived at once are collected here
// too.

#pragma once

#include <list>
#include <utility>

#include "base/bytes.h"
#include "io/loop/connection_loops.h"

namespace meridian::io::redis {

class CommandBacklog {
 public:
  // `budget` is shared with the other connections, and must outlive this object.
  CommandBacklog(SharedByteBudget& budget, std::size_t bytes_max)
      : budget_(&budget), bytes_max_(bytes_max) {}

  bool empty() const { return chunks_.empty(); }
  std::size_t bytes() const { return bytes_; }
  bool HasRoom() const { return bytes_ < bytes_max_ && (empty() || chunks_.back().share); }

  // This keeps the bytes even if there is no room.
  void Push(ByteView bytes) {
    chunks_.push_back({Bytes(bytes), budget_->Take(bytes.size() + kChunkOverhead)});
    bytes_ += bytes.size();
  }
  Bytes Pop() {
    Bytes bytes = std::move(chunks_.front().bytes);
    chunks_.pop_front();
    bytes_ -= bytes.size();
    return bytes;
  }
  void Clear() {
    chunks_.clear();
    bytes_ = 0;
  }

 private:
  static constexpr std::size_t kChunkOverhead = 96;

  struct Chunk {
    Bytes bytes;
    SharedByteBudget::Share share;
  };

  SharedByteBudget* budget_;
  std::size_t bytes_max_;
  std::list<Chunk> chunks_;
  std::size_t bytes_ = 0;
};

}  // namespace meridian::io::redis
