// One database of a home during one atomic unit: its open keys, its control row and its garbage.
// Nothing reaches the rows before Save.

#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>

#include "types/home/effects.h"
#include "types/home/home_key.h"
#include "types/home/rows.h"
#include "types/home/tree.h"

namespace meridian::types {

// What a request may do in a home.
struct HomeTerms {
  HomeLayout layout;
  HomeDatabaseInfo database{};
  WallTime now{};
  CommandLimits limits{};
  std::string why_no_room{};  // If this is set, keys may only shrink.
  bool notes_writes = false;  // The effects list the commands that have changed something.
  bool is_of_move = false;  // The request sees all copies of keys, and writes none that is served.
  // While keys move, this is called for each key that changes, and without one for a flush.
  std::function<void(NamespaceId, std::optional<ByteView> key)> on_change{};
};

inline constexpr std::uint8_t kControlVersion = 1;

struct HomeControl {
  std::uint64_t generation = 0;  // A flush begins a new one, and so hides all keys at once.
  std::uint64_t last_id = 0;     // This is the last id of a page or a key.
  std::uint64_t keys = 0;
  std::uint64_t timed_keys = 0;    // These keys, or fields of them, have a TTL.
  std::uint64_t flushed_keys = 0;  // These rows are of earlier generations.
  std::uint64_t birth = 0;  // This is the time of the first write, so a lost database gets another.

  template <class Archive>
  void serialize(Archive& archive) {
    archive(generation, last_id, keys, timed_keys, flushed_keys, birth);
  }
};

// What the databases of one unit share.
struct HomeUnitState {
  HomeRows& rows;
  const HomeTerms& terms;
  bool may_write = false;
  bool is_owed = false;  // It puts popped elements back, whatever the limits and the disk are.
  bool checks_routes = false;  // It is refused if it opens a key that is not served there.
  bool has_changed = false;    // A key was changed.
  HomeEffects effects{};
  std::vector<HomeKey*> changed_keys{};  // These have something to notify, in the order of changes.
  std::vector<Bytes> flushed{};          // These are names of databases, for the audit log.

  // Returns whether a change may follow. It refuses the unit if that is read-only.
  bool AdmitChange();
  // Refuses the unit if new data of these sizes exceeds the topology's limits.
  void AdmitSizes(std::size_t key_bytes, std::size_t value_bytes);
};

class HomeDatabase final : public PageStore {
 public:
  // `unit` must outlive this object.
  HomeDatabase(HomeUnitState& unit, HomeDatabaseInfo info) : unit_(unit), info_(std::move(info)) {}
  HomeDatabase(const HomeDatabase&) = delete;
  HomeDatabase& operator=(const HomeDatabase&) = delete;

  HomeUnitState& unit() const { return unit_; }
  const HomeDatabaseInfo& info() const { return info_; }
  std::uint64_t now_ms() const { return EpochMilliseconds(unit_.terms.now); }

  HomeKey& Open(ByteView name);
  const HomeControl& control();
  // Only a flush changes this part of the control row.
  std::uint64_t generation() { return LoadControl().generation; }
  HomeControl& ChangeControl();
  // Returns the control row with the open keys counted in.
  const HomeControl& Count();
  // Returns the names of some keys that have a row, which need not exist.
  RowListing ListKeys(PositionRange range, std::size_t rows_max);
  void Flush();
  // Erases up to so many abandoned pages. Returns whether more are left.
  bool CollectGarbage(std::size_t pages_max);
  void Save();
  // Lets the next unit go on with this object. Requires that nothing was written since it was made.
  void CloseKeys() { keys_.clear(); }

  const Bytes* ReadPage(std::uint64_t page) override;
  std::uint64_t NewPage() override { return ++ChangeControl().last_id; }
  void WritePage(std::uint64_t page, Bytes bytes) override;
  void ErasePage(std::uint64_t page) override;
  void AbandonPage(std::uint64_t page, std::uint8_t height) override;
  void ReportDamage() override;
  bool Afford(std::size_t entries) override { return unit_.rows.Afford(entries); }

 private:
  const HomeControl& LoadControl();
  Tree& garbage();
  void SaveKeys();
  void NoteLitter();

  HomeUnitState& unit_;
  const HomeDatabaseInfo info_;
  std::map<Bytes, HomeKey, std::less<>> keys_;
  std::optional<HomeControl> control_;
  bool is_control_changed_ = false;
  std::optional<Tree> garbage_;  // It is a queue of abandoned pages.
  bool is_garbage_changed_ = false;
};

}  // namespace meridian::types
