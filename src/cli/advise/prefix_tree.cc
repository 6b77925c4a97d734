#include "cli/advise/prefix_tree.h"

#include "cli/advise/key_segments.h"

namespace meridian::cli {

PrefixNode* PrefixTree::ChildOf(PrefixNode& parent, ByteView segment) {
  if (const auto known = parent.children.find(segment); known != parent.children.end())
    return &known->second;
  const std::size_t children_max = parent.prefix.empty() ? kTopPrefixesMax : kChildrenMax;
  if (size_ == kNodesMax || parent.children.size() == children_max) return nullptr;
  ++size_;
  PrefixNode& child = parent.children[Bytes(segment)];
  child.prefix = parent.prefix + Bytes(segment);
  return &child;
}

PrefixNode& PrefixTree::Add(std::uint32_t database, ByteView key) {
  PrefixNode* node = &roots_[database];
  const std::vector<ByteView> segments = SegmentsOf(key);
  for (const ByteView segment : segments) {
    PrefixNode* const child = ChildOf(*node, segment);
    if (child == nullptr) break;
    node = child;
  }
  const ByteView rest = key.substr(node->prefix.size());
  const bool is_name = rest.empty() || LooksLikeName(rest);
  if (PrefixNode* const whole =
          segments.empty() && is_name && !key.empty() ? ChildOf(*node, key) : nullptr) {
    node = whole;
    node->is_whole_key = true;
  }
  node->own.NoteKey(key, !is_name);
  return *node;
}

PrefixNode* PrefixTree::Find(std::uint32_t database, ByteView text) {
  const auto root = roots_.find(database);
  if (root == roots_.end()) return nullptr;
  PrefixNode* node = &root->second;
  for (const ByteView segment : SegmentsOf(text)) {
    const auto child = node->children.find(segment);
    if (child == node->children.end()) break;
    node = &child->second;
  }
  return node->prefix.empty() ? nullptr : node;
}

}  // namespace meridian::cli
