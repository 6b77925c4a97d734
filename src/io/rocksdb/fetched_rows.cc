#include "io/rocksdb/fetched_rows.h"

#include <utility>

namespace meridian::io {

std::optional<Bytes> FetchedRows::Erase(Rows::iterator at) {
  std::optional<Bytes> value = std::move(at->second.value);
  bytes_ -= at->first.size() + (value ? value->size() : 0);
  by_ticket_.erase(at->second.ticket);
  rows_.erase(at);
  is_empty_ = rows_.empty();
  return value;
}

void FetchedRows::Trim() {
  while (rows_.size() > kRowsMax || bytes_ > kBytesMax) Erase(by_ticket_.begin()->second);
}

// Readers of one key share a ticket, since no write has come between them.
std::uint64_t FetchedRows::Expect(ByteView key) {
  const std::scoped_lock lock(mutex_);
  const auto [at, is_new] = rows_.try_emplace(Bytes(key));
  if (!is_new) return at->second.ticket;
  at->second.ticket = ++last_ticket_;
  by_ticket_.emplace_hint(by_ticket_.end(), last_ticket_, at);
  bytes_ += key.size();
  is_empty_ = false;
  Trim();
  return last_ticket_;
}

void FetchedRows::Put(ByteView key, std::uint64_t ticket, std::optional<Bytes> value) {
  const std::size_t bytes = value ? value->size() : 0;
  const std::scoped_lock lock(mutex_);
  const auto at = rows_.find(key);
  if (at == rows_.end() || at->second.ticket != ticket || at->second.has_come) return;
  if (bytes > kRowBytesMax) return void(Erase(at));
  at->second = {ticket, true, std::move(value)};
  bytes_ += bytes;
  Trim();
}

void FetchedRows::Forget(const WriteBatch& batch) {
  if (is_empty_) return;
  const std::scoped_lock lock(mutex_);
  for (const Write& write : batch.writes) {
    if (write.column != Column::kData) continue;
    if (const auto at = rows_.find(write.key); at != rows_.end()) Erase(at);
  }
}

bool FetchedRows::Take(ByteView key, std::optional<Bytes>& value) {
  if (is_empty_) return false;
  const std::scoped_lock lock(mutex_);
  const auto at = rows_.find(key);
  if (at == rows_.end() || !at->second.has_come) return false;
  value = Erase(at);
  return true;
}

}  // namespace meridian::io
