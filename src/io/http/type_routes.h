// Requests about counters, sets, maps, lists of keys and batches as commands.
//
//     POST /counter/visits          {"by": 5}  ->  Increment{visits, CounterElement(), 5}
//     PUT /set/cart/milk                       ->  Put{cart, MemberElement("milk")}
//     GET /map/user%2F1?limit=10               ->  List{user/1, kMap, 10}
//
// These paths are split at '/' before they are percent-decoded: a slash in a name is %2F. What
// /ns/{namespace} before them says is taken off by io/http/http_routes, which asks here.

#pragma once

#include <optional>
#include <span>

#include "io/http/http_routes.h"

namespace meridian::io {

enum class TypePage : std::uint8_t {
  kCounter,
  kSet,
  kMember,
  kMap,
  kField,
  kSortedSet,
  kScore,
  kKeys,
  kBatch,
  kChanges
};

struct TypePath {
  TypePage page = TypePage::kKeys;
  std::string space = "default";
  Bytes key;   // of none for kKeys and kBatch
  Bytes name;  // of the member or field
};

// Nothing when the path is about something else; kInvalidArgument when a name is missing or there
// are too many.
Result<std::optional<TypePath>> ParseTypePath(ByteView text);
std::span<const OfferedPath> OfferedTypePaths();
const char* MethodsOf(TypePage page);

// Requires a method that the page offers. Failures are kInvalidArgument.
Result<Route> RouteType(HttpRequest& request, TypePath path, ByteView query,
                        std::uint32_t timeout_ms_max);

}  // namespace meridian::io
