#include "redis/home_receipts.h"

#include <algorithm>
#include <ranges>
#include <utility>

#include "redis/command_table.h"

namespace meridian::redis {
namespace {

constexpr std::uint8_t kReceiptVersion = 1;
constexpr std::size_t kReceiptsOfAStep = 200;
constexpr std::size_t kReceiptsListedAtOnce = 2000;

}  // namespace

std::optional<HomeReceipt> ReadReceipt(types::HomeSlot& slot, const Bytes& row) {
  const types::StoredValue& stored = slot.rows().Read(slot.terms().database.space, row);
  if (!stored.value) return HomeReceipt{};
  Result<HomeReceipt> receipt = DecodeVersioned<HomeReceipt>(kReceiptVersion, *stored.value);
  return receipt ? std::optional(std::move(*receipt)) : std::nullopt;
}

void WriteReceipt(types::HomeSlot& slot, const Bytes& row, const HomeReceipt& receipt) {
  slot.rows().Write(slot.terms().database.space, row, EncodeVersioned(kReceiptVersion, receipt));
  slot.rows().Commit();
}

bool PutBack(types::HomeSlot& slot, Moment now, const HomeReceipt& receipt) {
  slot.Begin({.may_write = true, .is_owed = true});
  ProgramRun run{slot, now};
  for (const types::HomeSlot::Command& words : receipt.owed | std::views::reverse) {
    if (!words.empty()) RunInside(run, FindCommand(words[0]), words, Resp::k2);
  }
  if (run.refusal.empty()) return !slot.Commit();
  slot.Rollback();
  return false;
}

std::uint64_t PutBackOverdue(types::HomeSlot& slot, Moment now, std::uint64_t cursor) {
  types::PositionRange range = slot.terms().layout.Receipts();
  range.from = std::clamp(cursor, range.from, range.to - 1);
  const types::RowListing listing =
      slot.rows().List(slot.terms().database.space, range, kReceiptsOfAStep);
  bool has_written = false;
  for (const Bytes& row : listing.rows) {
    if (has_written && slot.rows().IsFull()) return range.from;
    if (!types::HomeLayout::IsReceipt(row)) continue;
    std::optional<HomeReceipt> receipt = ReadReceipt(slot, row);
    if (!receipt || receipt->owed.empty()) continue;
    // After a clock was ahead, the minute begins anew.
    if (receipt->written_ms > slot.now_ms()) {
      receipt->written_ms = slot.now_ms();
      WriteReceipt(slot, row, *receipt);
      has_written = true;
    }
    if (slot.now_ms() < receipt->written_ms + HomeReceipt::kOwedMsMax) continue;
    if (!PutBack(slot, now, *receipt)) continue;
    WriteReceipt(slot, row, {receipt->number, receipt->start});
    has_written = true;
  }
  return listing.until < range.to ? listing.until : 0;
}

std::uint64_t ListOwedKeys(types::HomeSlot& slot, std::uint64_t cursor, std::vector<Bytes>& keys) {
  types::PositionRange range = slot.terms().layout.Receipts();
  range.from = std::clamp(cursor, range.from, range.to - 1);
  const types::RowListing listing =
      slot.rows().List(slot.terms().database.space, range, kReceiptsListedAtOnce);
  for (const Bytes& row : listing.rows) {
    if (!types::HomeLayout::IsReceipt(row)) continue;
    const HomeReceipt receipt = ReadReceipt(slot, row).value_or(HomeReceipt{});
    for (const types::HomeSlot::Command& words : receipt.owed) {
      if (words.size() > 1) keys.push_back(words[1]);
    }
  }
  return listing.until < range.to ? listing.until : 0;
}

}  // namespace meridian::redis
