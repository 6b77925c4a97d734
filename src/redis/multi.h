// What a connection has watched and queued, from WATCH or MULTI until EXEC.
//
//     WATCH a      MULTI      SET a 1      INCR {a}.n      EXEC
//     +OK          +OK        +QUEUED      +QUEUED         gets both, and what `a` was
//
// It sees commands as they are read, before earlier ones have ended; EXEC then waits for all that
// are at work on its keys (redis/jobs/multi_commands.cc).

#pragma once

#include "redis/command_table.h"

namespace meridian::redis {

struct WatchedKey {
  std::string space;
  Bytes key;
  std::optional<std::uint64_t> digest;  // none: WATCH has not been answered, or has failed
  std::uint32_t committed_moves = 0;    // After another move, the key counts as changed.
};

struct Queued {
  std::vector<std::shared_ptr<WatchedKey>> watched;
  std::vector<std::vector<Bytes>> commands;
  std::size_t bytes = 0;
  bool selects = false;
  std::uint32_t committed_moves = 0;  // Its first command was judged after so many.
  // If some commands have run before it was routed anew, these are their replies by their places.
  std::vector<Bytes> replies{};

  bool HasRun(std::size_t place) const { return place < replies.size() && !replies[place].empty(); }
  // These two leave out the commands that have run.
  std::vector<ByteView> Keys() const { return KeysBefore(commands.size()); }
  std::vector<ByteView> KeysBeforeSelect() const;
  std::vector<ByteView> KeysBefore(std::size_t end) const;
  // kAllKeys if one of the commands has to wait for all before it, else kWrites.
  Use use() const;
};

class Multi {
 public:
  // True when the call has its reply by this. WATCH and EXEC are given their `queued`.
  bool Admit(Call& call);
  // A command was refused: between MULTI and EXEC, all are.
  void Spoil() { is_spoiled_ = is_open_; }
  std::size_t bytes() const { return queued_.bytes; }
  bool is_watching() const { return !queued_.watched.empty(); }
  // Returns nothing outside of a transaction.
  std::optional<std::size_t> queued_commands() const {
    return is_open_ ? std::optional(queued_.commands.size()) : std::nullopt;
  }

 private:
  bool Watch(Call& call);
  bool Close(Call& call);
  void Queue(Call& call);
  // False, and the call is refused, when its words are more than is left.
  bool Count(Call& call);

  Queued queued_;
  bool is_open_ = false;
  bool is_spoiled_ = false;
};

}  // namespace meridian::redis
