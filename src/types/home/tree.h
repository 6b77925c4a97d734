// The entries of a collection in a home: a B+ tree whose inner nodes count what is below them.
//
//     root, in the key's row     [ page 7: 64 entries | "m" page 9: 12 entries ]
//     page 7, a row              [ "ada" -> ..., "bob" -> ..., ... ]
//
// An entry is found by its rank, or by its name in a tree that is only filled by name. Either reads
// one row for each level, whatever was deleted before. A small collection is all in its root.
//
// Nodes are split when they are full and removed when they are empty, but never merged. A large
// entry ends up in a page of its own. Whole subtrees that are deleted are left to the sweeper.
//
// A page that cannot be read spoils the run. Reads then find empty entries, and writes do nothing.

#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <vector>

#include "base/bytes.h"
#include "base/codec.h"
#include "base/ports.h"

namespace meridian::types {

class PageStore {
 public:
  // Returns null, and spoils the run, if it cannot be read.
  virtual const Bytes* ReadPage(std::uint64_t page) = 0;
  virtual std::uint64_t NewPage() = 0;
  virtual void WritePage(std::uint64_t page, Bytes bytes) = 0;
  virtual void ErasePage(std::uint64_t page) = 0;
  // The page, and all below it, are to be erased later. A leaf has the height 0.
  virtual void AbandonPage(std::uint64_t page, std::uint8_t height) = 0;
  virtual void ReportDamage() = 0;
  // Counts so many entries as work. Returns false, and spoils the run, if that is too much.
  virtual bool Afford(std::size_t entries) = 0;

 protected:
  ~PageStore() = default;
};

struct TreeEntry {
  Bytes name{};
  Bytes value{};

  template <class Archive>
  void serialize(Archive& archive) {
    archive(name, value);
  }
};

struct TreeNode {
  struct Child {
    Bytes bound{};           // No name below it is lower. That of a first child means nothing.
    std::uint64_t page = 0;  // This is 0 until a new node is saved.
    std::uint64_t count = 0;
    std::unique_ptr<TreeNode> node{};

    template <class Archive>
    void serialize(Archive& archive) {
      archive(bound, page, count);
    }
  };

  std::uint64_t Count() const;

  std::uint8_t height = 0;
  std::vector<TreeEntry> entries{};  // A leaf has these, and any other node has children.
  std::vector<Child> children{};
  bool is_changed = false;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(height);
    height == 0 ? archive(entries) : archive(children);
    codec::Require(height == 0 || !children.empty(), "an inner node without children");
  }
};

// References to entries are valid until the tree is changed.
class Tree {
 public:
  // It returns whether it wants the next entry, and must not change the tree.
  using Visitor = std::function<bool(std::uint64_t rank, const TreeEntry&)>;

  static constexpr std::size_t kLeafEntriesMax = 64;
  static constexpr std::size_t kChildrenMax = 128;
  // With its frame, a full page stays below the size from which rows go to blob files.
  static constexpr std::size_t kPageBytes = 3584;
  // Without larger entries in its row, a key of any size is cheap to look at and to delete.
  static constexpr std::size_t kRootEntryBytesMax = 8192;

  // `pages` must outlive this object.
  explicit Tree(PageStore& pages) : pages_(&pages) {}

  std::uint64_t size() const { return root_.Count(); }
  bool empty() const { return root_.height == 0 && root_.entries.empty(); }

  // Returns an empty entry if the rank is not below the size.
  const TreeEntry& At(std::uint64_t rank);
  // Returns up to `count` entries from this rank on, or none if that is too much work.
  std::vector<const TreeEntry*> Slice(std::uint64_t rank, std::uint64_t count);
  // Visits the ranks from `from` on and before `to`. Only what is visited counts as work.
  void Visit(std::uint64_t from, std::uint64_t to, Direction direction, const Visitor& visit);
  // Requires a rank that is at most the size.
  void Insert(std::uint64_t rank, TreeEntry entry);
  void Replace(std::uint64_t rank, Bytes value);
  // Erases up to `count` entries from this rank on. It reads only the pages at the two ends.
  void Erase(std::uint64_t rank, std::uint64_t count);
  void Clear() { Erase(0, size()); }

  // Returns how many entries have a lower name.
  std::uint64_t RankOf(ByteView name);
  // Returns the entry's value, or null.
  const Bytes* Find(ByteView name);
  // These two return whether the name was there.
  bool Put(Bytes name, Bytes value);
  bool Remove(ByteView name);

  // Appends the entries of another tree, which may be of another database.
  void CopyFrom(Tree& other);
  // Writes the changed pages. The root is then ready to be encoded.
  void Save();
  TreeNode& root() { return root_; }

  // Erases an abandoned page, and abandons its children.
  static void Shred(PageStore& pages, std::uint64_t page, std::uint8_t height);

 private:
  struct Step {
    TreeNode* node;
    std::size_t place;
  };
  // It leads from the root to a place in a leaf, and is empty if a page is missing.
  struct Path {
    std::vector<Step> steps{};
    std::uint64_t rank = 0;
  };
  struct Walk;

  TreeNode* Load(const TreeNode& parent, TreeNode::Child& child);
  Path SeekRank(std::uint64_t rank);
  Path SeekName(ByteView name);
  static TreeEntry* EntryAt(const Path& path);
  bool Traverse(TreeNode& node, std::uint64_t first, Walk& walk);
  void InsertAt(const Path& path, TreeEntry entry);
  // Makes the root the only child of a new one.
  void Deepen();
  void ReplaceAt(const Path& path, Bytes value);
  // Splits what has become too full. `rank` is where the tree has grown.
  void Rebalance(const Path& path);
  void EraseIn(TreeNode& node, std::uint64_t from, std::uint64_t to);
  void Discard(TreeNode::Child& child, std::uint8_t height);
  void SaveBelow(TreeNode& node);

  PageStore* pages_;
  TreeNode root_;
};

}  // namespace meridian::types
