#include "types/keys/collection_key.h"

#include <numeric>
#include <utility>

namespace meridian::types {

std::optional<Collection> Collection::Open(Slot& slot, ByteView name, Shape shape) {
  OpenKey& key = slot.Open(name);
  if (key.HasOnlyOther(shape)) return std::nullopt;
  return Collection(slot, key, KindOf(shape));
}

Sample Collection::Draw(std::int64_t count) {
  Sample sample;
  if (std::optional<std::vector<Bytes>> names = key().Draw(kind_, count)) {
    std::size_t bytes = 0;
    for (Bytes& name : *names) {
      sample.order.push_back(sample.entries.size());
      Item& entry = sample.entries.emplace_back(Find(name).value_or(Item{}));
      entry.name = std::move(name);
      bytes += entry.text().size();
      if (!slot().MayReturn(bytes)) break;
    }
    return sample;
  }
  sample.entries = ReadAll();
  const std::size_t size = sample.entries.size();
  Random dice = slot().Dice();
  if (count < 0) {
    while (size != 0 && count++ < 0) sample.order.push_back(dice.Below(size));
    return sample;
  }
  sample.order.resize(size);
  std::iota(sample.order.begin(), sample.order.end(), std::size_t{0});
  dice.Shuffle(sample.order);
  sample.order.resize(std::min(size, static_cast<std::size_t>(count)));
  return sample;
}

std::uint64_t Collection::Remove(std::vector<Bytes> names) {
  return key().Remove(kind_, Distinct(std::move(names)));
}

}  // namespace meridian::types
