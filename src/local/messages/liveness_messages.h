// What nodes of a region tell each other about who is alive (local/membership/failure_detector.h).
//
//     LiveGossip {2: term 5, beat 90, alive} {3: term 1, beat 7, suspect}
//     Ping ─> PingAck                      "are you there?"
//     PingFor 3 ─> PingForDone reached     "ask node 3 for me": a way around a broken link
//
// A term orders what is said of a node: a later one overrides, also "down". Only the node itself
// begins a term: at its start (incarnation << 20), and to refute what is said of it.

#pragma once

#include <cstdint>
#include <vector>

#include "base/codec.h"
#include "base/health.h"
#include "base/ids.h"
#include "local/messages/message.h"

namespace meridian::local {

enum class PeerState : std::uint8_t {
  kAlive,
  kSuspect,  // silent for longer than is usual; may still refute it
  kDown,     // convicted: nobody who asked it for us was answered
  kLeft,     // said goodbye
};

// "alive", "suspect", "down", "left".
inline const char* NameOf(PeerState state) {
  constexpr const char* kNames[] = {"alive", "suspect", "down", "left"};
  return kNames[static_cast<std::size_t>(state)];
}

inline constexpr unsigned kTermBits = 20;

struct LiveEntry {
  NodeId node;
  std::uint64_t term = 0;  // 0: nothing was ever heard from it
  std::uint64_t beat = 0;  // counts up within a term while the node runs
  std::uint32_t incarnation = 0;
  std::uint32_t load = 0;  // requests that wait there
  PeerState state = PeerState::kAlive;
  bool accused = false;  // the sender itself has found it silent
  // Only compact entries have more of this than the level of its room.
  Health health{};

  template <class Archive>
  void serialize(Archive& archive) {
    std::uint8_t level = LevelOf(health.room);
    archive(node, term, beat, incarnation, load, state, accused, level);
    if constexpr (Archive::is_loading::value) {
      codec::Require(state <= PeerState::kLeft, "unknown state of a peer");
      health.room = RoomAt(level, false);
    }
  }

  // The same in less than half the bytes. `before` is the incarnation of the entry before.
  template <class Archive>
  void SerializeCompactly(Archive& archive, std::uint32_t before) {
    constexpr unsigned kAccused = 4;
    constexpr unsigned kRoom = 8;
    constexpr unsigned kStarved = 32;  // This came with format 4, and the rest with format 5.
    constexpr unsigned kDiskSlow = 64;
    constexpr unsigned kDiskHung = 128;
    constexpr unsigned kUnfilled = 256;
    constexpr unsigned kScarce = 512;
    std::int64_t later = std::int64_t{incarnation} - before;
    std::uint64_t refutations = term - (std::uint64_t{incarnation} << kTermBits);
    unsigned flags = static_cast<unsigned>(state) + (accused ? kAccused : 0) +
                     kRoom * LevelOf(health.room) + (health.is_starved ? kStarved : 0) +
                     (health.is_disk_slow ? kDiskSlow : 0) + (health.is_disk_hung ? kDiskHung : 0) +
                     (health.is_unfilled ? kUnfilled : 0) +
                     (health.room == DiskRoom::kScarce ? kScarce : 0);
    archive(node, later, refutations, beat, load, flags);
    if constexpr (Archive::is_loading::value) {
      codec::Require(later >= -std::int64_t{before} && later <= UINT32_MAX - before,
                     "no such start");
      codec::Require(flags < 2 * kScarce, "unknown health of a peer");
      const auto has = [flags](unsigned flag) { return (flags & flag) != 0; };
      incarnation = static_cast<std::uint32_t>(before + later);
      term = (std::uint64_t{incarnation} << kTermBits) + refutations;
      state = static_cast<PeerState>(flags % kAccused);
      accused = has(kAccused);
      health = {RoomAt(flags % kStarved / kRoom, has(kScarce)), has(kStarved), has(kDiskSlow),
                has(kDiskHung), has(kUnfilled)};
    }
  }

  static DiskRoom RoomAt(unsigned level, bool is_scarce) {
    constexpr unsigned kLast = LevelOf(DiskRoom::kNone);
    codec::Require(is_scarce ? level == kLast : level <= kLast, "unknown room of a disk");
    return level == kLast && !is_scarce ? DiskRoom::kNone : static_cast<DiskRoom>(level);
  }
};

inline constexpr std::size_t kLiveEntriesMax = 128;  // of one message

struct LiveGossip {
  static constexpr std::uint8_t kNumber = 19;
  static constexpr Needs kNeeds{};

  bool wants_answer = false;  // with what the sender does not know yet
  std::vector<LiveEntry> entries;
  bool is_compact = false;  // This is set from format 3 on.

  // The two flags share a byte, so that format 2 keeps its bytes.
  template <class Archive>
  void serialize(Archive& archive) {
    unsigned flags = (wants_answer ? 1U : 0U) + (is_compact ? 2U : 0U);
    std::uint64_t count = entries.size();
    archive(flags, count);
    if constexpr (Archive::is_loading::value) {
      codec::Require(flags < 4, "unknown kind of gossip");
      codec::Require(count <= kLiveEntriesMax, "too many peers in one message");
      wants_answer = flags % 2 != 0;
      is_compact = flags / 2 != 0;
      entries.resize(count);
    }
    std::uint32_t before = 0;
    for (LiveEntry& entry : entries) {
      if (is_compact) {
        entry.SerializeCompactly(archive, before);
      } else {
        archive(entry);
      }
      before = entry.incarnation;
    }
  }
};

struct Ping {
  static constexpr std::uint8_t kNumber = 20;
  static constexpr Needs kNeeds{};

  std::uint64_t id = 0;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(id);
  }
};
struct PingAck {
  static constexpr std::uint8_t kNumber = 21;
  static constexpr Needs kNeeds{};

  std::uint64_t id = 0;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(id);
  }
};
struct PingFor {
  static constexpr std::uint8_t kNumber = 22;
  static constexpr Needs kNeeds{};

  std::uint64_t id = 0;
  NodeId target;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(id, target);
  }
};
// Also sent when the target did not answer: silence then tells of the asker's own links.
struct PingForDone {
  static constexpr std::uint8_t kNumber = 23;
  static constexpr Needs kNeeds{};

  std::uint64_t id = 0;
  bool reached = false;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(id, reached);
  }
};

}  // namespace meridian::local
