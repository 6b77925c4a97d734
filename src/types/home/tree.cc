#include "types/home/tree.h"

#include <algorithm>
#include <iterator>
#include <ranges>
#include <utility>

namespace meridian::types {
namespace {

constexpr std::uint8_t kPageVersion = 1;
// A search that meets missing pages orders so many of them at once.
constexpr std::size_t kMissedPagesOfASearch = 16;
// An entry that is only looked at costs far less than one that is returned.
constexpr std::size_t kVisitsOfOneWork = 16;
constexpr std::size_t kSplitChildrenLeast = 4;

// Where a full node is split. A queue grows at one end, and so leaves full pages behind.
enum class Growth : std::uint8_t { kFront, kMiddle, kBack };

const TreeEntry& NoEntry() {
  static const TreeEntry kNone;
  return kNone;
}

std::size_t WidthOf(const TreeNode& node) {
  return node.height == 0 ? node.entries.size() : node.children.size();
}

bool IsOverfull(const TreeNode& node) {
  const std::size_t width = WidthOf(node);
  if (width > (node.height == 0 ? Tree::kLeafEntriesMax : Tree::kChildrenMax)) return true;
  std::size_t bytes = 0;
  for (const TreeEntry& entry : node.entries) bytes += entry.name.size() + entry.value.size();
  for (const TreeNode::Child& child : node.children) bytes += child.bound.size();
  return bytes > Tree::kPageBytes && width >= (node.height == 0 ? 2 : kSplitChildrenLeast);
}

bool IsOneLargeEntry(const TreeNode& node) {
  return node.entries.size() == 1 &&
         node.entries[0].name.size() + node.entries[0].value.size() > Tree::kRootEntryBytesMax;
}

// Returns the shortest name that is above `lower` and not above `upper`.
Bytes BoundBetween(ByteView lower, ByteView upper) {
  const auto shared = std::ranges::mismatch(lower, upper).in2 - upper.begin();
  return Bytes(upper.substr(0, static_cast<std::size_t>(shared) + 1));
}

template <class Item>
void MoveTail(std::vector<Item>& from, std::size_t place, std::vector<Item>& to) {
  const auto tail = from.begin() + static_cast<std::ptrdiff_t>(place);
  to.assign(std::make_move_iterator(tail), std::make_move_iterator(from.end()));
  from.erase(tail, from.end());
}

// Splits the child at this place until none of its pieces is too full.
void SplitChild(TreeNode& parent, std::size_t place, Growth growth) {
  TreeNode& left = *parent.children[place].node;
  if (!IsOverfull(left)) return;
  const std::size_t width = WidthOf(left);
  const std::size_t cut = growth == Growth::kFront  ? 1
                          : growth == Growth::kBack ? width - 1
                                                    : width / 2;
  TreeNode::Child right{.node = std::make_unique<TreeNode>()};
  right.node->height = left.height;
  right.node->is_changed = true;
  if (left.height == 0) {
    right.bound = BoundBetween(left.entries[cut - 1].name, left.entries[cut].name);
    MoveTail(left.entries, cut, right.node->entries);
  } else {
    right.bound = left.children[cut].bound;
    MoveTail(left.children, cut, right.node->children);
  }
  right.count = right.node->Count();
  parent.children[place].count -= right.count;
  parent.is_changed = true;
  parent.children.insert(parent.children.begin() + static_cast<std::ptrdiff_t>(place) + 1,
                         std::move(right));
  SplitChild(parent, place + 1, Growth::kMiddle);
  SplitChild(parent, place, Growth::kMiddle);
}

// Gives the entry a leaf beside that of a large one, whose page then need not be written again.
void AddLeafBeside(TreeNode& parent, std::size_t place, bool is_behind, TreeEntry entry) {
  TreeNode::Child& large = parent.children[place];
  const Bytes& name = large.node->entries[0].name;
  TreeNode::Child added{.count = 1, .node = std::make_unique<TreeNode>()};
  added.bound = is_behind ? BoundBetween(name, entry.name)
                          : std::exchange(large.bound, BoundBetween(entry.name, name));
  added.node->entries.push_back(std::move(entry));
  added.node->is_changed = true;
  large.count = 1;
  parent.children.insert(
      parent.children.begin() + static_cast<std::ptrdiff_t>(place) + (is_behind ? 1 : 0),
      std::move(added));
}

std::unique_ptr<TreeNode> ReadNode(PageStore& pages, std::uint64_t page, std::uint8_t height) {
  const Bytes* const bytes = pages.ReadPage(page);
  if (bytes == nullptr) return nullptr;
  Result<TreeNode> node = DecodeVersioned<TreeNode>(kPageVersion, *bytes);
  if (node && node->height == height) return std::make_unique<TreeNode>(std::move(*node));
  pages.ReportDamage();
  return nullptr;
}

std::uint8_t HeightBelow(const TreeNode& node) {
  return static_cast<std::uint8_t>(node.height - 1);
}

}  // namespace

struct Tree::Walk {
  std::uint64_t from;
  std::uint64_t to;
  Direction direction;
  const Visitor& visit;
  std::size_t misses_left;
};

std::uint64_t TreeNode::Count() const {
  std::uint64_t count = entries.size();
  for (const Child& child : children) count += child.count;
  return count;
}

TreeNode* Tree::Load(const TreeNode& parent, TreeNode::Child& child) {
  if (child.node) return child.node.get();
  child.node = ReadNode(*pages_, child.page, HeightBelow(parent));
  if (child.node && child.node->Count() != child.count) {
    pages_->ReportDamage();
    child.node.reset();
  }
  return child.node.get();
}

Tree::Path Tree::SeekRank(std::uint64_t rank) {
  Path path{.rank = rank};
  path.steps.reserve(root_.height + 1U);
  TreeNode* node = &root_;
  while (node->height != 0) {
    std::size_t place = 0;
    for (; place + 1 < node->children.size() && rank >= node->children[place].count; ++place) {
      rank -= node->children[place].count;
    }
    path.steps.push_back({node, place});
    node = Load(*node, node->children[place]);
    if (node == nullptr) return {};
  }
  path.steps.push_back({node, std::min<std::size_t>(rank, node->entries.size())});
  return path;
}

Tree::Path Tree::SeekName(ByteView name) {
  Path path;
  path.steps.reserve(root_.height + 1U);
  TreeNode* node = &root_;
  while (node->height != 0) {
    std::vector<TreeNode::Child>& children = node->children;
    const auto child = std::prev(std::partition_point(
        children.begin() + 1, children.end(), [&](const auto& one) { return one.bound <= name; }));
    for (auto before = children.begin(); before != child; ++before) path.rank += before->count;
    path.steps.push_back({node, static_cast<std::size_t>(child - children.begin())});
    node = Load(*node, *child);
    if (node == nullptr) return {};
  }
  const auto entry = std::ranges::partition_point(
      node->entries, [&](const TreeEntry& one) { return one.name < name; });
  path.steps.push_back({node, static_cast<std::size_t>(entry - node->entries.begin())});
  path.rank += path.steps.back().place;
  return path;
}

TreeEntry* Tree::EntryAt(const Path& path) {
  if (path.steps.empty()) return nullptr;
  const auto [leaf, place] = path.steps.back();
  return place < leaf->entries.size() ? &leaf->entries[place] : nullptr;
}

const TreeEntry& Tree::At(std::uint64_t rank) {
  const TreeEntry* const entry = EntryAt(SeekRank(rank));
  return entry == nullptr ? NoEntry() : *entry;
}

// `first` is the rank of the node's first entry. Returns false once the walk has ended.
bool Tree::Traverse(TreeNode& node, std::uint64_t first, Walk& walk) {
  const bool is_forward = walk.direction == Direction::kForward;
  const std::size_t width = WidthOf(node);
  std::uint64_t edge = is_forward ? first : first + node.Count();
  for (std::size_t i = 0; i < width; ++i) {
    const std::size_t place = is_forward ? i : width - 1 - i;
    const std::uint64_t count = node.height == 0 ? 1 : node.children[place].count;
    const std::uint64_t begin = is_forward ? edge : edge - count;
    edge = is_forward ? edge + count : begin;
    if (begin >= walk.to || begin + count <= walk.from) continue;
    if (node.height == 0) {
      if (!walk.visit(begin, node.entries[place])) return false;
      continue;
    }
    TreeNode* const child = Load(node, node.children[place]);
    if (child == nullptr ? --walk.misses_left == 0 : !Traverse(*child, begin, walk)) return false;
  }
  return true;
}

std::vector<const TreeEntry*> Tree::Slice(std::uint64_t rank, std::uint64_t count) {
  count = std::min(count, size() - std::min(rank, size()));
  if (!pages_->Afford(count)) return {};
  std::vector<const TreeEntry*> entries(count, &NoEntry());
  const Visitor take = [&](std::uint64_t at, const TreeEntry& entry) {
    entries[at - rank] = &entry;
    return true;
  };
  Walk walk{rank, rank + count, Direction::kForward, take, SIZE_MAX};
  if (count != 0) Traverse(root_, 0, walk);
  return entries;
}

void Tree::Visit(std::uint64_t from, std::uint64_t to, Direction direction, const Visitor& visit) {
  std::size_t visited = 0;
  const Visitor counted = [&](std::uint64_t rank, const TreeEntry& entry) {
    return (visited++ % kVisitsOfOneWork != 0 || pages_->Afford(1)) && visit(rank, entry);
  };
  Walk walk{from, to, direction, counted, kMissedPagesOfASearch};
  if (from < to) Traverse(root_, 0, walk);
}

void Tree::Rebalance(const Path& path) {
  const Growth growth = path.rank + 1 == size() ? Growth::kBack
                        : path.rank == 0        ? Growth::kFront
                                                : Growth::kMiddle;
  for (const Step& step : path.steps | std::views::reverse | std::views::drop(1)) {
    SplitChild(*step.node, step.place, growth);
  }
  while (IsOverfull(root_)) {
    Deepen();
    SplitChild(root_, 0, growth);
  }
}

void Tree::Deepen() {
  TreeNode::Child only{.count = size(), .node = std::make_unique<TreeNode>(std::move(root_))};
  only.node->is_changed = true;
  root_ = {.height = static_cast<std::uint8_t>(only.node->height + 1)};
  root_.children.push_back(std::move(only));
}

void Tree::InsertAt(const Path& path, TreeEntry entry) {
  if (path.steps.empty()) return;
  for (const auto [node, place] : path.steps) {
    if (node->height == 0) break;
    node->is_changed = true;
    ++node->children[place].count;
  }
  const auto [leaf, place] = path.steps.back();
  if (leaf != &root_ && IsOneLargeEntry(*leaf)) {
    const Step& above = path.steps[path.steps.size() - 2];
    AddLeafBeside(*above.node, above.place, place != 0, std::move(entry));
  } else {
    leaf->is_changed = true;
    leaf->entries.insert(leaf->entries.begin() + static_cast<std::ptrdiff_t>(place),
                         std::move(entry));
  }
  Rebalance(path);
}

void Tree::ReplaceAt(const Path& path, Bytes value) {
  TreeEntry* const entry = EntryAt(path);
  if (entry == nullptr) return;
  const bool grows = value.size() > entry->value.size();
  entry->value = std::move(value);
  path.steps.back().node->is_changed = true;
  if (grows) Rebalance(path);
}

void Tree::Insert(std::uint64_t rank, TreeEntry entry) {
  InsertAt(SeekRank(rank), std::move(entry));
}

void Tree::Replace(std::uint64_t rank, Bytes value) {
  ReplaceAt(SeekRank(rank), std::move(value));
}

// The pages that were read may have children that are not saved yet, so they go at once.
void Tree::Discard(TreeNode::Child& child, std::uint8_t height) {
  if (!child.node) return pages_->AbandonPage(child.page, height);
  for (TreeNode::Child& below : child.node->children) Discard(below, HeightBelow(*child.node));
  if (child.page != 0) pages_->ErasePage(child.page);
}

void Tree::EraseIn(TreeNode& node, std::uint64_t from, std::uint64_t to) {
  node.is_changed = true;
  if (node.height == 0) {
    node.entries.erase(node.entries.begin() + static_cast<std::ptrdiff_t>(from),
                       node.entries.begin() + static_cast<std::ptrdiff_t>(to));
    return;
  }
  std::uint64_t end = 0;
  for (TreeNode::Child& child : node.children) {
    const std::uint64_t begin = std::exchange(end, end + child.count);
    if (begin >= to || end <= from) continue;
    if (from <= begin && end <= to) {
      Discard(child, HeightBelow(node));
      child.count = 0;
    } else if (TreeNode* const below = Load(node, child)) {
      EraseIn(*below, std::max(from, begin) - begin, std::min(to, end) - begin);
      child.count = below->Count();
    }
  }
  std::erase_if(node.children, [](const TreeNode::Child& child) { return child.count == 0; });
}

void Tree::Erase(std::uint64_t rank, std::uint64_t count) {
  count = std::min(count, size() - std::min(rank, size()));
  if (count == 0) return;
  EraseIn(root_, rank, rank + count);
  while (root_.children.size() == 1 && Load(root_, root_.children.front()) != nullptr) {
    if (IsOneLargeEntry(*root_.children.front().node)) break;
    const TreeNode::Child only = std::move(root_.children.front());
    if (only.page != 0) pages_->ErasePage(only.page);
    root_ = std::move(*only.node);
  }
  if (root_.children.empty() && root_.entries.empty()) root_ = {};
}

std::uint64_t Tree::RankOf(ByteView name) {
  return SeekName(name).rank;
}

const Bytes* Tree::Find(ByteView name) {
  const TreeEntry* const entry = EntryAt(SeekName(name));
  return entry != nullptr && entry->name == name ? &entry->value : nullptr;
}

bool Tree::Put(Bytes name, Bytes value) {
  const Path path = SeekName(name);
  const TreeEntry* const entry = EntryAt(path);
  const bool is_there = entry != nullptr && entry->name == name;
  is_there ? ReplaceAt(path, std::move(value))
           : InsertAt(path, {std::move(name), std::move(value)});
  return is_there;
}

bool Tree::Remove(ByteView name) {
  const Path path = SeekName(name);
  const TreeEntry* const entry = EntryAt(path);
  if (entry == nullptr || entry->name != name) return false;
  Erase(path.rank, 1);
  return true;
}

void Tree::CopyFrom(Tree& other) {
  for (const TreeEntry* const entry : other.Slice(0, other.size())) Insert(size(), *entry);
}

void Tree::SaveBelow(TreeNode& node) {
  for (TreeNode::Child& child : node.children) {
    if (!child.node) continue;
    SaveBelow(*child.node);
    if (!std::exchange(child.node->is_changed, false)) continue;
    if (child.page == 0) child.page = pages_->NewPage();
    pages_->WritePage(child.page, EncodeVersioned(kPageVersion, *child.node));
  }
}

void Tree::Save() {
  if (IsOneLargeEntry(root_)) Deepen();
  SaveBelow(root_);
}

void Tree::Shred(PageStore& pages, std::uint64_t page, std::uint8_t height) {
  const std::unique_ptr<TreeNode> node = height == 0 ? nullptr : ReadNode(pages, page, height);
  for (std::size_t i = 0; node && i < node->children.size(); ++i) {
    pages.AbandonPage(node->children[i].page, HeightBelow(*node));
  }
  pages.ErasePage(page);
}

}  // namespace meridian::types
