#include "node/message_reads.h"

#include <type_traits>

#include "base/overloaded.h"

namespace meridian::node {
namespace {

template <class T, class... Others>
constexpr bool kIsOneOf = (std::is_same_v<T, Others> || ...);

template <class T>
DiskUse DiskUseOfBody(const T& message) {
  if constexpr (std::is_same_v<T, local::BarrierCall>) {
    if (message.kind == T::Kind::kPull) return DiskUse::kReads;
    return message.kind == T::Kind::kRows ? DiskUse::kApplies : DiskUse::kNone;
  } else if constexpr (kIsOneOf<T, local::ReadRow, local::ReadRange, local::CatchUpRequest,
                                local::AbridgedCatchUpRequest, local::LogRead, local::JournalRead,
                                local::FillRequest, local::FillElsewhere, local::AuditList,
                                local::AuditMend, local::CopyRead>) {
    return DiskUse::kReads;
  } else if constexpr (kIsOneOf<T, local::Replicate, local::KeepHint, local::CatchUpRows,
                                local::FillRows, local::FilledElsewhere>) {
    return DiskUse::kApplies;
  } else {
    return DiskUse::kNone;
  }
}

}  // namespace

DiskUse DiskUseOf(const local::RingMessage& message) {
  return std::visit([](const auto& body) { return DiskUseOfBody(body); }, message);
}

void RehearseRows(const local::RingMessage& message, const RowTakers& takers) {
  local::Replica& replica = takers.replica;
  const auto apply = [&](const std::vector<crdt::RowUpdate>& rows) {
    for (const crdt::RowUpdate& update : rows) replica.RehearseApply(update.key);
  };
  const auto keep = [&](const local::KeepHint& hint) {
    const topology::Ring& ring = replica.ring();
    for (const crdt::RowUpdate& update : hint.rows) {
      const crdt::RowKey& key = update.key;
      const bool is_mine = ring.IsMine(ring.PartitionOfToken(key.placement, key.token()));
      is_mine ? replica.RehearseApply(key) : takers.hints.Rehearse(key);
    }
  };
  const auto fill = [&](const local::FillRows& answer) {
    local::RehearseApplyAll(replica, answer.rows);
    takers.receiver.RehearsePage(answer);
    takers.refill.RehearsePage(answer);
  };
  std::visit(Overloaded{
                 [&](const local::Replicate& m) { apply(m.rows); },
                 [&](const local::CatchUpRows& m) { apply(m.rows); },
                 [&](const local::BarrierCall& m) { apply(m.rows); },
                 [&](const local::KeepHint& m) { keep(m); },
                 [&](const local::FillRows& m) { fill(m); },
                 [&](const local::FilledElsewhere& m) { fill(m.answer); },
                 [](const auto&) {},
             },
             message);
}

}  // namespace meridian::node
