#include "base/database_routing.h"

#include <algorithm>

#include "base/check.h"
#include "base/namespace_refusals.h"
#include "base/printable.h"

namespace meridian {
namespace {

constexpr ByteView kWrongNamespace = "wrong namespace: ";
constexpr std::size_t kQuotedKeyBytes = 64;

}  // namespace

PrefixMap::PrefixMap(const std::map<Bytes, NamespaceId>& owners) {
  MERIDIAN_CHECK(owners.contains({}));
  for (const auto& [prefix, space] : owners) {
    std::size_t parent = std::max<std::size_t>(prefixes_.size(), 1) - 1;
    while (parent != 0 && !prefix.starts_with(prefixes_[parent].prefix))
      parent = prefixes_[parent].parent;
    prefixes_.push_back({prefix, space, parent});
  }
}

// Every prefix of the key is also one of the last entry that does not come after the key. The
// entries between two bounds begin with what the key shares with both, so those bytes are not
// compared again.
NamespaceId PrefixMap::Find(ByteView key) const {
  const Owned* const all = prefixes_.data();
  std::size_t low = 0;
  std::size_t high = prefixes_.size();
  std::size_t shared_with_low = 0;
  std::size_t shared_with_high = 0;
  while (high - low > 1) {
    const std::size_t middle = (low + high) / 2;
    const ByteView prefix = all[middle].prefix;
    const std::size_t shorter = std::min(key.size(), prefix.size());
    std::size_t shared = std::min(shared_with_low, shared_with_high);
    while (shared < shorter && key[shared] == prefix[shared]) ++shared;
    if (shared < shorter ? Bytes::traits_type::lt(key[shared], prefix[shared])
                         : shared < prefix.size()) {
      high = middle;
      shared_with_high = shared;
    } else {
      low = middle;
      shared_with_low = shared;
    }
  }
  while (all[low].prefix.size() > shared_with_low) low = all[low].parent;
  return all[low].space;
}

bool PrefixMap::HasAnyOf(NamespaceId space, ByteView beginning) const {
  return Find(beginning) == space || std::ranges::any_of(prefixes_, [&](const Owned& owned) {
           return owned.space == space && owned.prefix.starts_with(beginning);
         });
}

std::string DatabaseRouting::WhyNotIn(NamespaceId space, ByteView key) const {
  if (is_held && IsMoving(key)) return std::string(kHeldForMove);
  const NamespaceId server = ServerOf(key);
  if (server == space) return {};
  return std::string(kWrongNamespace) + "key " + QuotedKey(key) + " belongs to namespace '" +
         names.at(server) + "', and not to '" + names.at(space) + "'";
}

Misrouting MisroutingIn(ByteView refusal) {
  if (refusal.starts_with(kHeldForMove)) return Misrouting::kHeld;
  const bool is_gone = refusal.starts_with(kNoSuchNamespace) || refusal.starts_with(kNoSuchHome);
  return is_gone || refusal.starts_with(kWrongNamespace) ? Misrouting::kElsewhere
                                                         : Misrouting::kNone;
}

std::string QuotedKey(ByteView key) {
  return '\'' + Printable(key.substr(0, kQuotedKeyBytes)) +
         (key.size() > kQuotedKeyBytes ? "...'" : "'");
}

}  // namespace meridian
