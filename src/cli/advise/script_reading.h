// Finds out from its text what a Lua script can do, on any of its paths.
//
//     redis.call('incr', KEYS[1])                  counts in a declared key
//     redis.call('get', 'user:' .. ARGV[1])        roams
//     local call = redis.call                      roams, and may write
//
// It follows only the plainest ways to name a command and a key, and assumes the worst of others.

#pragma once

#include <set>
#include <string>

#include "cli/advise/command_meaning.h"

namespace meridian::cli {

struct ScriptEffects {
  void Add(const CommandMeaning& command);
  // Whether all its writes serve a count. A lock deletes, or does not count.
  bool OnlyCounts() const { return counts && !writes_otherwise; }

  std::set<std::string> writes{};  // These are the labels of commands.
  std::string needs_home{};        // So is this.
  bool counts = false;
  bool sets_ttl = false;
  bool writes_otherwise = false;
  bool roams = false;          // It may use keys that its caller does not declare.
  std::set<Bytes> prefixes{};  // Strings in its text begin with these.
};

void ReadScript(ByteView text, ScriptEffects& effects);

}  // namespace meridian::cli
