// All keys of a home, as one request sees them at the sequencer.
//
//     slot.Begin(may_write);
//     handler(words, slot, reply);     any key may be opened
//     slot.Commit();                   or Rollback(), which undoes this unit alone
//
// A request is a sequence of such units, and ends as one batch of rows.

#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "types/home/database.h"

namespace meridian::types {

// A blocking command has found nothing.
struct Blocking {
  std::vector<Bytes> keys{};
  std::uint64_t timeout_ms = 0;  // With 0 it waits for ever.
  // Waiters of one group compete for elements. Those without any are all woken.
  std::optional<Bytes> group = Bytes();
  std::vector<Bytes> words{};  // If there are any, the command goes on with these.
};

struct HomeKeyPage {
  std::vector<HomeKey*> keys{};  // These exist.
  std::uint64_t cursor = 0;      // This is 0 at the end.
};

class HomeSlot final : public OrderedSlot {
 public:
  using Command = std::vector<Bytes>;

  struct UnitTerms {
    bool may_write = false;
    bool may_use_all = false;  // It may open other databases.
    bool may_block = false;    // It is a blocking command by itself.
    bool has_waited = false;
    bool is_owed = false;  // It puts popped elements back, which a full disk must not prevent.
    bool checks_routes = false;  // A client has named its keys.
  };

  // `source` must outlive this object.
  HomeSlot(HomeSource& source, HomeTerms terms)
      : source_(source), terms_(std::move(terms)), rows_(source, terms_.now, terms_.limits) {}

  HomeKey& Open(ByteView name) override { return database().Open(name); }
  std::uint64_t now_ms() const override { return EpochMilliseconds(terms_.now); }
  Random Dice() override;
  bool IsSpoiled() const override { return rows_.IsSpoiled(); }
  bool Afford(std::size_t rows) override { return rows_.Afford(rows); }
  bool MayReturn(std::size_t bytes) override;
  CombinedSets& ResumeCombining() override { return combined_ = {}; }
  HomeSlot* home() override { return this; }
  const CommandLimits& limits() const override { return terms_.limits; }
  bool Contains(ByteView) const override { return true; }
  std::uint64_t DigestOf(ByteView name) override { return Open(name).Digest(); }
  bool LoadValue(ByteView) override { return true; }
  std::optional<SlotRefusal> TakeRefusal() override { return rows_.TakeRefusal(); }
  void Abort() override { rows_.Refuse(SlotRefusal::Cause::kInvalid, "it was given up"); }
  void Spend(Duration time) override { spent_ += time; }

  // These are for commands.
  HomeDatabase& database() {
    return selected_ != nullptr ? *selected_ : DatabaseOf(terms_.database);
  }
  // These two choose the database for the rest of the unit. The commands that follow were meant for
  // it, so a number that is not of this home refuses the unit.
  void Select(std::uint64_t number);
  void Select(HomeDatabase& database) { selected_ = &database; }
  // Returns null unless that database is in this home.
  HomeDatabase* FindDatabase(std::uint64_t number);
  // Returns none unless all databases of the system are in this home.
  std::vector<HomeDatabase*> FindAllDatabases();
  // Returns about `count` keys from the cursor on, or fewer if it meets many deleted ones.
  HomeKeyPage ScanKeys(std::uint64_t cursor, std::uint64_t count);
  // Returns null if there is none.
  HomeKey* DrawKey();
  // A command replies as if its time were over, and then calls Block. That has no effect in a
  // script or transaction, where may_block is false.
  void Block(Blocking blocking);
  bool may_block() const { return unit_terms_.may_block; }
  // A command that has waited takes a key of another type for an empty one.
  bool has_waited() const { return unit_terms_.has_waited; }
  // Whether a command on all keys would miss some of the database's, or see copies.
  bool SeesPartOfDatabase();
  // A pop names the command that puts its elements back, in case its client never gets them.
  void Owe(Command command) { owed_.push_back(std::move(command)); }

  // These are for whoever runs the request.
  void Begin(UnitTerms terms);
  // Returns why the unit was rolled back instead, if it was.
  std::optional<SlotRefusal> Commit();
  void Rollback();
  // These six are about the open unit.
  bool has_changed() const { return unit_.value().has_changed; }
  HomeEffects& unit_effects() { return unit_.value().effects; }
  std::vector<HomeKey*> TakeChangedKeys() { return std::exchange(unit_.value().changed_keys, {}); }
  std::vector<Bytes> TakeFlushed() { return std::exchange(unit_.value().flushed, {}); }
  std::optional<Blocking> TakeBlocking() { return std::exchange(blocking_, std::nullopt); }
  std::vector<Command> TakeOwed() { return std::exchange(owed_, {}); }

  const HomeTerms& terms() const { return terms_; }
  HomeRows& rows() { return rows_; }
  HomeEffects& effects() { return effects_; }
  Duration spent() const { return spent_; }

 private:
  HomeDatabase& DatabaseOf(const HomeDatabaseInfo& info);
  void CloseDatabases();

  HomeSource& source_;
  const HomeTerms terms_;
  HomeRows rows_;
  UnitTerms unit_terms_;
  std::optional<HomeUnitState> unit_;
  // Units that only read share these, and so decode each control row once.
  std::map<NamespaceId, HomeDatabase> databases_;
  std::uint64_t writes_before_unit_ = 0;
  HomeDatabase* selected_ = nullptr;  // Null stands for that of the request.
  std::optional<Blocking> blocking_;
  std::vector<Command> owed_;
  CombinedSets combined_;
  HomeEffects effects_{.space = terms_.database.space};
  Duration spent_{};
  std::uint64_t seeds_ = 0;
};

// Names the keyspace event of the key's last change, as HomeKey::Note does. Only homes have events.
inline void NoteEvent(Slot& slot, ByteView key, ByteView event) {
  if (HomeSlot* const home = slot.home()) home->Open(key).Note(event);
}

}  // namespace meridian::types
