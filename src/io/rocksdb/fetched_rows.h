// Hands the rows that reader threads have fetched to the machine, which then need not look them up
// again (docs/adr/0042-no-waiting-for-the-disk.md).
//
//     reader    ticket = Expect(key), read the store, Put(key, ticket, value)
//     writer    write the store, Forget(batch)
//     machine   Take(key, value)
//
// A write that the reader may have missed comes after Expect, and so its Forget ends the ticket.
// Any thread may call any of these. Only the latest rows are kept, and no large ones.

#pragma once

#include <atomic>
#include <cstdint>
#include <map>
#include <mutex>
#include <optional>

#include "base/ports.h"

namespace meridian::io {

class FetchedRows {
 public:
  static constexpr std::size_t kRowsMax = 1024;
  static constexpr std::size_t kBytesMax = std::size_t{2} << 20;
  static constexpr std::size_t kRowBytesMax = kBytesMax / 16;

  std::uint64_t Expect(ByteView key);
  void Put(ByteView key, std::uint64_t ticket, std::optional<Bytes> value);
  void Forget(const WriteBatch& batch);
  // Returns false if the row is not here. Each is taken once.
  bool Take(ByteView key, std::optional<Bytes>& value);

 private:
  struct Row {
    std::uint64_t ticket = 0;
    bool has_come = false;
    std::optional<Bytes> value{};
  };
  using Rows = std::map<Bytes, Row, std::less<>>;

  // These two require the mutex.
  std::optional<Bytes> Erase(Rows::iterator at);
  void Trim();

  std::atomic<bool> is_empty_ = true;
  std::mutex mutex_;  // It guards all below.
  Rows rows_;
  std::map<std::uint64_t, Rows::iterator> by_ticket_;
  std::uint64_t last_ticket_ = 0;
  std::size_t bytes_ = 0;
};

}  // namespace meridian::io
