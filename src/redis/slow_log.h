// The latest slow commands. It reuses its entries, so a node on which all commands are slow does
// not allocate for each of them.

#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "redis/call.h"

namespace meridian::redis {

struct SlowCommand {
  bool IsVisibleTo(const Client& viewer) const;

  std::uint64_t id = 0;
  WallTime ended;
  Duration took{};
  std::vector<Bytes> words;  // These are abridged and redacted (redis/shown_words.h).
  std::string address;
  Bytes client_name;
  std::string space;
  std::vector<std::string> token_spaces;
};

class SlowLog {
 public:
  static constexpr std::size_t kEntriesMax = 128;

  // Ids must rise.
  void Keep(std::uint64_t id, const Call& call, Duration took);
  // Removes what this client may see.
  void Forget(const Client& viewer);
  // Adds its entries to `newest`, which is left with the kEntriesMax newest, the newest first.
  void MergeInto(std::vector<SlowCommand>& newest) const;

 private:
  std::vector<SlowCommand> entries_;
  std::size_t oldest_ = 0;
};

}  // namespace meridian::redis
