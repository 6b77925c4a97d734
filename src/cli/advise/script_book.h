// The scripts of a sample, with what each can do.
//
// Redis shows the commands that a script calls, but only on the paths that it takes. Meridian shows
// none. A script's text tells all, and may become known only after the sample.

#pragma once

#include <cstddef>
#include <map>
#include <vector>

#include "cli/advise/prefix_tree.h"
#include "cli/advise/script_reading.h"

namespace meridian::cli {

class ScriptBook {
 public:
  static constexpr std::size_t kScriptsMax = 1'000;
  // This number stands for all scripts that cannot be told apart. Nothing is ever known of it.
  static constexpr std::size_t kUnknown = 0;

  std::size_t NumberOfDigest(ByteView digest);
  std::size_t NumberOfText(ByteView text);
  void OnRun(std::size_t number, std::size_t declared_keys);
  // `command` is null if it is not offered.
  void OnCall(std::size_t number, const CommandMeaning* command, bool uses_undeclared_keys);

  // Returns the digests of those whose text is not known.
  std::vector<Bytes> Unread() const;
  // Returns how many were neither read nor seen at work.
  std::size_t UnknownCount() const;
  bool Counts(std::size_t number) const { return scripts_[number].effects.counts; }
  // Adds the findings about each script to the prefixes that it uses or may use.
  void Judge(PrefixTree& tree) const;

 private:
  struct Script {
    bool IsUnknown() const { return !is_read && !is_traced; }
    bool MayRoam() const { return effects.roams || IsUnknown(); }

    ScriptEffects effects{};
    bool is_read = false;
    bool is_traced = false;
    bool has_run = false;
    bool has_several_keys = false;
  };

  void JudgeNode(PrefixNode& node) const;
  static void JudgeUse(const Script& script, PrefixNode& node);

  std::vector<Script> scripts_ = std::vector<Script>(1);
  std::map<Bytes, std::size_t> numbers_;  // These are keyed by digest.
};

}  // namespace meridian::cli
