// Erases what a set, map or counter hides because it has expired or was deleted, and then its
// header (crdt/types/header.h).
//
//     line: every clock has passed the deadline, and whoever lengthened it in time is known
//     erase what is hidden, both under the header before the line and under the present one
//     line: everybody has erased it, and nothing of it is on its way
//     erase the header, if it has changed nothing in both passes
//
// The cell of an id stays for as long as that id works, or a retry would count again. So long the
// header stays, too, if it hides that cell.

#pragma once

#include <functional>
#include "local/collection/sweep.h"
#include "types/key_view.h"

namespace meridian::local {

class LifeSweep final : public Sweep {
 public:
  // Whether every node held this dot before the last line ended.
  using IsEverywhere = std::function<bool(const crdt::Dot&)>;

  LifeSweep(crdt::Kind kind, IsEverywhere is_everywhere)
      : kind_(kind), is_everywhere_(std::move(is_everywhere)) {}

  void Begin(Line line, const Held& held) override;
  void Resume(const Held& held) override { now_.SetHeader(kind_, held.life); }
  void OnRow(ByteView element, const crdt::Row& row, Writes& writes) override;
  bool End(const Held& held, Writes& writes) override;
  void Await(const Held& held) override { expected_ = held.life; }
  bool MustRest() const override { return pass_.must_rest; }

 private:
  struct Pass {
    bool must_rest = false;     // Something hidden cannot go for a long time.
    bool is_unsettled = false;  // Something was hidden only while the line was drawn.
    bool has_written = false;
    bool is_needed = false;  // The header says something about what stays.
  };

  // Whether it is hidden for good. If not, notes why it stays.
  bool IsGarbage(const crdt::Version& version);
  bool IsSettled(const crdt::Row& row) const;
  void NoteKept(crdt::Stamp stamp, crdt::Lineage lineage);
  void OnFold(ByteView element, const crdt::Row& row, Writes& writes);
  void OnCell(ByteView element, ByteView owner, const crdt::Row& row, Writes& writes);
  void Cover(ByteView element, const crdt::Cell& covered, Writes& writes);

  crdt::Kind kind_;
  IsEverywhere is_everywhere_;
  crdt::Row expected_;     // This is the header before the line began.
  types::KeyView before_;  // Both views are of the instant that every clock has passed.
  types::KeyView now_;
  Pass pass_;
  bool was_unneeded_ = false;
};

}  // namespace meridian::local
