// The scripts that a node knows by their SHA-1.
//
//     cache.Resolve({"EVAL", "return 1", "0"})           remembers it
//     cache.Resolve({"EVALSHA", "e0e1f9...", "0"})       becomes the line above
//
// It keeps 16 MiB and forgets the oldest first. Clients send a script again when told NOSCRIPT.
// Read tokens have 4 MiB of their own, so that they cannot evict the scripts of writers.

#pragma once

#include <deque>
#include <map>
#include <vector>

#include "base/bytes.h"

namespace meridian::redis {

// 40 digits, in lower case.
Bytes Sha1Of(ByteView text);

class ScriptCache {
 public:
  virtual ~ScriptCache() = default;

  // Returns its SHA-1.
  Bytes Add(const Bytes& script, bool is_reader = false);
  bool Has(ByteView sha) const;
  // Requires at least two words. Leaves other commands, and unknown scripts, as they are.
  void Resolve(std::vector<Bytes>& words, bool is_reader = false);

  // Only these three touch the scripts, so that a server with several threads can lock them.
  virtual void Clear();

 protected:
  virtual void Keep(const Bytes& sha, const Bytes& script, bool is_reader);
  // Also copies the script to `script`, unless that is null.
  virtual bool Find(const Bytes& sha, Bytes* script) const;

 private:
  struct Pool {
    std::map<Bytes, Bytes> scripts;
    std::deque<Bytes> order;
    std::size_t bytes = 0;
  };

  Pool of_writers_;
  Pool of_readers_;
};

}  // namespace meridian::redis
