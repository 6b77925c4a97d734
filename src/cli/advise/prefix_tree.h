// The prefixes of a sample's keys, each with the evidence of the keys that no longer one has.
//
// The tree is bounded. A key for whose prefix there is no room counts for a shorter one. No node is
// ever removed, so a node and those below it have seen every key that begins with its prefix.

#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>

#include "cli/advise/evidence.h"

namespace meridian::cli {

struct PrefixNode {
  Bytes prefix{};
  bool is_whole_key = false;  // It is a name without a separator, such as "celery".
  Evidence own{};
  std::map<Bytes, PrefixNode, std::less<>> children{};  // These are keyed by their last segment.
  // A script is judged only at the end. These have used its keys, or had them as arguments.
  std::set<std::size_t> scripts{};
  std::set<std::size_t> mentioning_scripts{};
  std::size_t checked_keys = 0;
  bool has_unchecked_keys = false;  // There was no room to check a key of a counter or a script.
};

class PrefixTree {
 public:
  static constexpr std::size_t kNodesMax = 10'000;
  static constexpr std::size_t kTopPrefixesMax = 2'000;
  static constexpr std::size_t kChildrenMax = 64;

  // Notes the key, and returns its node.
  PrefixNode& Add(std::uint32_t database, ByteView key);
  // Returns the node of the longest known prefix of the text, or null if there is none.
  PrefixNode* Find(std::uint32_t database, ByteView text);

  std::map<std::uint32_t, PrefixNode>& roots() { return roots_; }
  const std::map<std::uint32_t, PrefixNode>& roots() const { return roots_; }
  std::size_t size() const { return size_; }

 private:
  PrefixNode* ChildOf(PrefixNode& parent, ByteView segment);

  std::map<std::uint32_t, PrefixNode> roots_;  // These are keyed by database.
  std::size_t size_ = 0;
};

}  // namespace meridian::cli
