// What a region says about a home that has a log, in answer to api::OrderHome.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/bytes.h"
#include "base/codec.h"
#include "base/ids.h"

namespace meridian::api {

enum class CopyCondition : std::uint8_t {
  kBlank,     // It has never had a log.
  kDoubtful,  // It was complete, and then too many of its replicas lost their disks.
  kCopying,
  kComplete,
};

// "blank", "doubtful", "copying", "complete".
constexpr const char* NameOf(CopyCondition condition) {
  constexpr const char* names[] = {"blank", "doubtful", "copying", "complete"};
  return names[static_cast<std::size_t>(condition)];
}

// The later of two logs ends at the higher generation, round and index, in that order.
struct LogEnd {
  std::uint64_t generation = 0;
  std::uint64_t round = 0;
  std::uint64_t index = 0;
  RegionId written_by{};
  std::uint64_t time_ms = 0;  // This is by the clock of that region.

  template <class Archive>
  void serialize(Archive& archive) {
    archive(generation, round, index, written_by, time_ms);
  }
};

// This is another region of the home, as the reporting one knows it.
struct HomePeerReport {
  RegionId region{};
  bool is_heard = false;
  std::optional<CopyCondition> condition{};  // This is unknown until it has been heard once.
  bool is_voter = false;
  // Only the home knows these two, of a standby that follows it.
  std::optional<std::uint64_t> behind_entries{};
  std::optional<std::uint64_t> behind_ms{};

  template <class Archive>
  void serialize(Archive& archive) {
    archive(region, is_heard, condition, is_voter, behind_entries, behind_ms);
    codec::Require(condition <= CopyCondition::kComplete, "unknown condition of a copy");
  }
};

struct HomeReport {
  RegionId region{};
  CopyCondition condition = CopyCondition::kBlank;
  bool is_voter = false;
  // Of two regions that both say this, the one whose log ends later is right.
  bool is_home = false;
  RegionId follows{};             // A standby hears this region as the home.
  std::string why_not_serving{};  // This is empty if it is the home and runs commands.
  LogEnd last{};
  std::uint64_t committed = 0;
  std::vector<RegionId> voters{};
  std::uint64_t log_bytes = 0;
  // When it last became the home, its log ended with an entry of that region and time.
  RegionId inherited_from{};
  std::uint64_t inherited_ms = 0;
  std::uint64_t discarded = 0;  // So many undone requests are kept here.
  std::vector<HomePeerReport> peers{};

  template <class Archive>
  void serialize(Archive& archive) {
    archive(region, condition, is_voter, is_home, follows, why_not_serving, last, committed, voters,
            log_bytes, inherited_from, inherited_ms, discarded, peers);
    codec::Require(condition <= CopyCondition::kComplete, "unknown condition of a copy");
  }
};

// These are the commands of one request that have changed something.
struct WrittenCommands {
  static constexpr std::size_t kBytesMax = std::size_t{1} << 20;

  std::string space{};
  std::vector<std::vector<Bytes>> commands{};
  bool is_cut = false;  // It had more than kBytesMax, and its last word here is incomplete.

  template <class Archive>
  void serialize(Archive& archive) {
    archive(space, commands, is_cut);
  }
};

struct DiscardedWrite {
  std::uint64_t time_ms = 0;
  std::uint64_t index = 0;
  std::uint64_t undone_ms = 0;
  // Without these, it stands for writes up to that time which the region can no longer list.
  std::optional<WrittenCommands> written{};

  template <class Archive>
  void serialize(Archive& archive) {
    archive(time_ms, index, undone_ms, written);
  }
};

// The writes are in the order in which they were undone, which is the newest first each time.
struct DiscardedPage {
  std::vector<DiscardedWrite> writes{};
  std::optional<std::uint64_t> next{};  // This is OrderHome::from for the next page.

  template <class Archive>
  void serialize(Archive& archive) {
    archive(writes, next);
  }
};

}  // namespace meridian::api
