#include "node/message_reads.h"

#include <type_traits>

#include "base/check.h"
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
  } else if constexpr (std::is_same_v<T, local::VoteCall>) {
    return message.vote.chain.decided.empty() ? DiskUse::kNone : DiskUse::kSettles;
  } else if constexpr (std::is_same_v<T, local::FillRows>) {
    return message.id == 0 ? DiskUse::kApplies : DiskUse::kNone;
  } else if constexpr (kIsOneOf<T, local::ReadRow, local::ReadRange, local::CatchUpRequest,
                                local::AbridgedCatchUpRequest, local::LogRead, local::JournalRead,
                                local::AuditList, local::AuditMend, local::CopyRead>) {
    return DiskUse::kReads;
  } else if constexpr (kIsOneOf<T, local::Replicate, local::Decided, local::KeepHint,
                                local::CatchUpRows>) {
    return DiskUse::kApplies;
  } else {
    return DiskUse::kNone;
  }
}

}  // namespace

DiskUse DiskUseOf(const local::RingMessage& message) {
  return message.Visit([](const auto& body) { return DiskUseOfBody(body); });
}

bool MayAnswer(Instant now, const local::RingMessage& message, local::Replica& replica,
               ReadGate& gate) {
  using TokenRange = local::OpenVotes::TokenRange;
  local::OpenVotes& votes = replica.open_votes();
  if (const auto* const read = message.If<local::ReadRow>()) {
    const Token token = read->key.token();
    const auto partition = replica.ring().PartitionOfToken(read->key.placement, token);
    return votes.Admits(gate, partition, {token, token});
  }
  if (const auto* const range = message.If<local::ReadRange>()) {
    return votes.Admits(gate, range->partition, TokenRange::Between(range->from, range->to));
  }
  // Whoever gains a partition takes this answer as proof that it has all acknowledged writes.
  if (const auto* const ask = message.If<local::RootDigestRequest>()) {
    const bool is_admitted = votes.Admits(gate, ask->key, TokenRange::All());
    // Only a request that has waited can pass an open vote, which is then a later one.
    MERIDIAN_CHECK(!is_admitted || gate.id() != 0 || votes.DotsOf(ask->key) == nullptr);
    return is_admitted;
  }
  return !message.Is<local::FeedOrder>() || votes.AdmitsAll(gate, now - kReportPatience);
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
  message.Visit(Overloaded{
      [&](const local::Replicate& m) { replica.RehearseApply(m.rows); },
      [&](const local::Decided& m) { replica.RehearseApply(m.rows); },
      [&](const local::VoteCall& m) { takers.ordering.Rehearse(m); },
      [&](const local::CatchUpRows& m) { apply(m.rows); },
      [&](const local::BarrierCall& m) { apply(m.rows); },
      [&](const local::KeepHint& m) { keep(m); },
      [&](const local::FillRows& m) { apply(m.rows); },
      [](const auto&) {},
  });
}

}  // namespace meridian::node
