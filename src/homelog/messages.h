// What the regions of a home say to each other. Any message may be lost, late or repeated.
//
//     report     every second to all, and to the home after each append
//     append     from the home to each region that it hears, at least every second
//     poll       "would you vote for me?"     ──>  willing
//     ask        "vote for me in my term"     ──>  vote
//     mismatch   "your entries do not follow those that you sent me before"
//
// Each tells of its sender's state as of a transaction that is decided.

#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "base/health.h"
#include "homelog/copy.h"

namespace meridian::homelog {

struct Standing {
  CopyId copy{};
  std::uint64_t serial = 0;
  Condition condition = Condition::kBlank;
  bool has_rows = false;  // It is blank, and was a home without a log before.
  Term promised{};
  bool is_home = false;
  Position last{};
  std::uint64_t last_ms = 0;
  std::optional<Bytes> cursor{};

  template <class Archive>
  void serialize(Archive& archive) {
    archive(copy, serial, condition, has_rows, promised, is_home, last, last_ms, cursor);
    codec::Require(condition <= Condition::kComplete, "unknown condition of a copy");
  }
};

// These are all of the clients' rows between two places, as they were after one entry.
struct Page {
  CopyId copy{};  // It is for this copy alone.
  Bytes from{};
  Bytes until{};  // This is empty in the last page.
  EntryHeader after{};
  std::vector<Change> rows{};

  template <class Archive>
  void serialize(Archive& archive) {
    archive(copy, from, until, after, rows);
  }
};

struct Append {
  History history{};
  std::uint64_t floor = 0;
  std::uint64_t committed = 0;
  std::vector<Entry> entries{};  // Their indexes are consecutive.
  std::optional<Page> page{};

  template <class Archive>
  void serialize(Archive& archive) {
    archive(history, floor, committed, entries, page);
  }
};

// A moment on the clock of a standby's sequencer. Its home repeats it in appends, and so shows that
// they tell of a later state of the log.
struct Pulse {
  std::uint64_t reign = 0;
  std::uint64_t at_ms = 0;

  bool empty() const { return reign == 0; }
  template <class Archive>
  void serialize(Archive& archive) {
    archive(reign, at_ms);
  }
};

struct Echo {
  std::uint64_t index = 0;
  Pulse pulse{};

  bool empty() const { return index == 0 && pulse.empty(); }
  template <class Archive>
  void serialize(Archive& archive) {
    archive(index);
    codec::Trailing(archive, pulse);
  }
};

// What a region adds to its messages from format 5 on.
struct Notes {
  Fitness fitness = Fitness::kFit;
  // A blank copy tells of the databases that had keys in the backup that its region came from.
  std::vector<NamespaceId> awaited{};
  // A standby that lags has followed an append that its home sent when the log had this length.
  Echo echo{};

  bool empty() const { return fitness == Fitness::kFit && awaited.empty() && echo.empty(); }
  template <class Archive>
  void serialize(Archive& archive) {
    archive(fitness, awaited);
    codec::Require(fitness <= Fitness::kUnable, "unknown fitness of a region");
    codec::Trailing(archive, echo);
  }
};

struct Message {
  // kBusy, from format 5 on, only says that the home is at work on a long request.
  enum class Kind : std::uint8_t {
    kReport,
    kAppend,
    kPoll,
    kWilling,
    kAsk,
    kVote,
    kMismatch,
    kBusy
  };

  Kind kind = Kind::kReport;
  Standing from{};
  // These two repeat what the sender has last heard of the receiver, which shows how fresh it is.
  CopyId echoed_copy{};
  std::uint64_t echoed_index = 0;
  Append append{};
  Notes notes{};

  template <class Archive>
  void serialize(Archive& archive) {
    archive(kind, from, echoed_copy, echoed_index);
    codec::Require(kind <= Kind::kBusy, "unknown message of a home's log");
    if (kind == Kind::kAppend) archive(append);
    codec::Trailing(archive, notes);
  }
};

}  // namespace meridian::homelog
