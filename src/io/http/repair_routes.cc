#include "io/http/repair_routes.h"

#include <charconv>

#include "io/http/request_parameters.h"
#include "io/url/url_decoding.h"

namespace meridian::io {

Result<std::uint64_t> NumberOf(const std::string& what, ByteView text) {
  std::uint64_t number = 0;
  const auto parsed = std::from_chars(text.data(), text.data() + text.size(), number);
  if (parsed.ec == std::errc() && parsed.ptr == text.data() + text.size()) return number;
  return Bad(what + " must be a whole number");
}

Result<api::Command> ReadRepairOrder(ByteView query) {
  Result<Named> named =
      ParseNamed(query, {"region", "namespace", "prefix", "mend", "bytes_per_second"});
  if (!named) return named.failure();
  api::BeginComparison order;
  order.region = (*named)["region"];
  order.space = (*named)["namespace"];
  order.prefix = (*named)["prefix"];
  if (order.region.empty()) return Bad("which region? Use /repair?region=eu-west");
  const Bytes mend = (*named)["mend"];
  if (!mend.empty() && mend != "true" && mend != "false") return Bad("mend must be true or false");
  order.mends = mend == "true";
  if (const Bytes& rate = (*named)["bytes_per_second"]; !rate.empty()) {
    const Result<std::uint64_t> number = NumberOf("bytes_per_second", rate);
    if (!number) return number.failure();
    order.bytes_per_second = *number;
  }
  return api::Command(order);
}

Result<api::Command> ReadRepairQuestion(ByteView id, ByteView query) {
  Result<Named> named = ParseNamed(query, {"from"});
  if (!named) return named.failure();
  const Result<std::uint64_t> number = NumberOf("what follows /repair/", id);
  if (!number) return number.failure();
  const Bytes from = (*named)["from"];
  const Result<std::uint64_t> first =
      NumberOf("from", from.empty() ? ByteView("0") : ByteView(from));
  if (!first) return first.failure();
  return api::Command(api::GetComparison{*number, *first});
}

}  // namespace meridian::io
