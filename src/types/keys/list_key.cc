#include "types/keys/list_key.h"

#include <algorithm>
#include <functional>

namespace meridian::types {
namespace {

// What was popped in one step must be little enough to be put back in one.
constexpr std::size_t kWorkOfAPop = 3;

}  // namespace

std::optional<List> List::Open(Slot& slot, ByteView name) {
  HomeSlot* const home = slot.home();
  if (home == nullptr) return std::nullopt;
  HomeKey& key = home->Open(name);
  if (key.HasOnlyOther(Shape::kList)) return std::nullopt;
  return List(*home, key);
}

std::uint64_t List::Size() const {
  return key_->SizeOf(Kind::kList);
}

std::vector<ByteView> List::Slice(std::uint64_t first, std::uint64_t count) {
  std::vector<ByteView> elements;
  for (const TreeEntry* const entry : key_->entries().Slice(first, count)) {
    elements.emplace_back(entry->value);
  }
  return elements;
}

std::vector<std::uint64_t> List::Search(ByteView element, ListEnd from, std::uint64_t searched,
                                        std::uint64_t skipped, std::uint64_t count) {
  std::vector<std::uint64_t> places;
  const auto look = [&](std::uint64_t place, const TreeEntry& entry) {
    if (entry.value != element) return true;
    skipped == 0 ? places.push_back(place) : void(--skipped);
    return places.size() < count;
  };
  const std::uint64_t size = Size();
  searched = std::min(searched, size);
  from == ListEnd::kLeft ? key_->entries().Visit(0, searched, Direction::kForward, look)
                         : key_->entries().Visit(size - searched, size, Direction::kBackward, look);
  return places;
}

void List::Push(ListEnd end, std::span<const Bytes> elements) {
  for (const Bytes& element : elements) {
    if (!key_->Grow(Kind::kList, element.size())) return;
    key_->entries().Insert(end == ListEnd::kLeft ? 0 : Size(), {{}, element});
  }
  key_->Note(end == ListEnd::kLeft ? "lpush" : "rpush");
}

std::vector<Bytes> List::Pop(ListEnd end, std::uint64_t count) {
  count = std::min(count, Size());
  if (count == 0 || !slot_->Afford(count * kWorkOfAPop)) return {};
  const std::uint64_t first = end == ListEnd::kLeft ? 0 : Size() - count;
  const std::vector<ByteView> popped = Slice(first, count);
  std::vector<Bytes> elements(popped.begin(), popped.end());
  if (end == ListEnd::kRight) std::ranges::reverse(elements);
  if (!key_->Change()) return elements;
  key_->entries().Erase(first, count);
  key_->Note(end == ListEnd::kLeft ? "lpop" : "rpop");
  return elements;
}

void List::Insert(std::uint64_t place, ByteView element) {
  if (!key_->Grow(Kind::kList, element.size())) return;
  key_->entries().Insert(place, {{}, Bytes(element)});
  key_->Note("linsert");
}

void List::Set(std::uint64_t place, ByteView element) {
  if (!key_->Grow(Kind::kList, element.size())) return;
  key_->entries().Replace(place, Bytes(element));
  key_->Note("lset");
}

void List::Remove(std::vector<std::uint64_t> places) {
  if (places.empty() || !key_->Change()) return;
  std::ranges::sort(places, std::greater());
  for (const std::uint64_t place : places) key_->entries().Erase(place, 1);
  key_->Note("lrem");
}

void List::Trim(std::uint64_t first, std::uint64_t count) {
  if (Size() == 0 || !key_->Change()) return;
  key_->entries().Erase(first + count, UINT64_MAX);
  key_->entries().Erase(0, first);
  key_->Note("ltrim");
}

}  // namespace meridian::types
