// Erases a set, map or counter whose life has ended (crdt/types/life.h), and then the life's own
// row.
//
//     line: every clock has passed the end, and whoever put it off in time is known
//     erase what is stamped before it
//     line: everybody has erased it, and nothing of it is on its way
//     erase the life
//
// The cell of an id stays for as long as that id works, or a retry would count again. So long the
// life stays, too, for it hides that cell.

#pragma once

#include "crdt/element.h"
#include "local/collection/sweep.h"

namespace meridian::local {

class LifeSweep final : public Sweep {
 public:
  explicit LifeSweep(crdt::Kind kind) : kind_(kind) {}

  void Begin(Line line, const Held& held) override;
  void OnRow(ByteView element, const crdt::Row& row, Writes& writes) override;
  bool End(const Held& held, Writes& writes) override;
  void Await(const Held& held) override { expected_ = held.life.versions; }
  bool MustRest() const override { return pass_.has_id_in_use; }

 private:
  struct Pass {
    std::uint64_t passed_ms = 0;
    std::uint64_t horizon_ms = 0;
    bool is_last_life = false;  // no end is still to come
    bool has_id_in_use = false;
    bool has_written = false;
    bool is_needed = false;  // the life hides something that stays
  };
  void OnFold(ByteView element, const crdt::Fold& fold, Writes& writes);
  void OnCell(ByteView element, ByteView owner, const crdt::Row& row, Writes& writes);

  crdt::Kind kind_;
  std::vector<crdt::Version> expected_;  // of the life, before the line began
  Pass pass_;
};

}  // namespace meridian::local
