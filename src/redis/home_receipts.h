// The receipts of a home: one row for each lane of each node, about its last request that could
// write.
//
//     request 7 pops a job      the receipt has its result, and owes the job
//     7 comes again             it gets that result, and nothing is run
//     6 comes late              it is overtaken, and nothing is run
//     8 comes                   the job goes back to its list, unless 8 says that 7 was delivered
//
// Numbers ascend over restarts too, so a receipt never has to expire, and no clock decides whether
// a request runs twice. The sweeper puts back what has been owed for a minute.

#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "redis/program.h"
#include "types/home/home_slot.h"

namespace meridian::redis {

struct HomeReceipt {
  static constexpr std::uint64_t kOwedMsMax = 60'000;

  std::uint64_t number = 0;
  std::uint64_t start = 0;
  Bytes result{};  // This is empty once its pops have been put back.
  std::vector<types::HomeSlot::Command> owed{};
  std::uint64_t written_ms = 0;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(number, start, result, owed, written_ms);
  }
};

// A row that is absent gives the number 0, and a damaged one nothing.
std::optional<HomeReceipt> ReadReceipt(types::HomeSlot& slot, const Bytes& row);
void WriteReceipt(types::HomeSlot& slot, const Bytes& row, const HomeReceipt& receipt);

// Runs what the receipt owes as one unit, the last pop first. An element whose key has another type
// by now is dropped. Returns false if the unit was rolled back.
bool PutBack(types::HomeSlot& slot, Moment now, const HomeReceipt& receipt);
// Looks at some receipts from the cursor on. Returns the next cursor, which is 0 at the end.
std::uint64_t PutBackOverdue(types::HomeSlot& slot, Moment now, std::uint64_t cursor);

// Adds the keys that some receipts from the cursor on owe elements to. Returns the next cursor, or
// 0.
std::uint64_t ListOwedKeys(types::HomeSlot& slot, std::uint64_t cursor, std::vector<Bytes>& keys);

}  // namespace meridian::redis
