#include "redis/jobs/quorum_reads.h"

#include <algorithm>
#include <utility>

#include "api/kind_traits.h"
#include "base/codec.h"
#include "base/double_text.h"

namespace meridian::redis {

bool IsFound(const api::ClientAnswer& answer) {
  return answer.status != api::Status::kNotFound && !answer.values.empty();
}

api::ElementPage ElementsIn(const api::ClientAnswer& answer) {
  if (answer.values.empty()) return {};
  Result<api::ElementPage> page = Decode<api::ElementPage>(answer.values[0]);
  return page ? std::move(*page) : api::ElementPage{};
}

std::uint64_t TtlMsLeft(std::uint64_t ttl_ms, std::uint64_t told_ms, std::uint64_t now_ms) {
  if (ttl_ms == 0 || now_ms < told_ms) return ttl_ms;
  return ttl_ms - std::min(ttl_ms - 1, now_ms - told_ms);
}

std::optional<types::Item> ItemOf(api::Kind kind, const api::ListedElement& element) {
  std::optional<ByteView> value;
  if (!element.values.empty()) value = element.values[0];
  if (!api::HasScores(kind)) {
    return types::Item::Of(crdt::HasFields(kind) ? value : ByteView(), element.count,
                           element.expires_in_ms);
  }
  types::Item member = types::Item::OfScore(DoubleIn(value.value_or("0")).value_or(0));
  member.count = element.count;
  return member;
}

std::vector<types::Item> ItemsOf(api::Kind kind, std::span<const api::ListedElement> elements) {
  std::vector<types::Item> items;
  items.reserve(elements.size());
  for (const api::ListedElement& element : elements) {
    if (std::optional<types::Item> item = ItemOf(kind, element))
      items.emplace_back(*std::move(item)).name = element.name;
  }
  return items;
}

}  // namespace meridian::redis
