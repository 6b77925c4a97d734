// Which rows have changed on this node, in their order, for namespaces that have a feed
// (`changes`).
//
//     meta   "change" | namespace (2)                  ->  its id, up to where it is trimmed
//            "change" | namespace (2) | position (8)   ->  key, kind, name
//
// An entry is written in the batch of its row, whoever brought that. A position is the clock in
// microseconds, or one more than the last. Journals are trimmed by age alone, so no reader holds up
// the collection of logs and deletes. Namespaces without a feed cost nothing.

#pragma once

#include <map>

#include "base/random.h"
#include "local/messages/journal_messages.h"
#include "local/part.h"
#include "local/replica/hidden_changes.h"
#include "local/replica/replica.h"

namespace meridian::local {

// Nothing for a row that clients do not see.
std::optional<api::ChangedRow> ChangedRowOf(const crdt::RowKey& key);

class ChangeJournal final : public Part {
 public:
  // Both must outlive this object. `chance` differs at every start.
  ChangeJournal(Turn& turn, Replica& replica, std::uint64_t chance)
      : turn_(turn), replica_(replica), chance_(chance) {}

  // Once, before any row is applied.
  void Load(Moment now);
  // This disk is an old one: who has read its journals is told of a gap.
  void Renew();
  // To be told once all that is written is durable. Nothing: the namespace has no journal here.
  std::optional<JournalPage> Read(const JournalRead& read) const;

  void FollowView(Moment now) override;
  void Tick(Moment now) override;
  Instant NextDeadline() const override;

 private:
  struct Journal {
    JournalPlace trimmed;  // without an id: it has ended, and is being erased
    std::uint64_t last = 0;
  };
  // Returns null if the row's namespace has no feed.
  std::pair<const NamespaceId, Journal>* JournalOf(ByteView storage_key);
  void Note(const Bytes& storage_key);
  void Store(NamespaceId space);
  // True when there is more to be trimmed.
  bool Trim(NamespaceId space, Journal& journal);
  std::uint64_t KeptSeconds(NamespaceId space) const;

  Turn& turn_;
  ReadGate gate_;
  Replica& replica_;
  HiddenChanges hidden_{turn_, replica_};
  Random chance_;
  std::map<NamespaceId, Journal> journals_;
  std::uint64_t clock_us_ = 0;
  Instant next_{};
};

}  // namespace meridian::local
