#include "io/http/request_parameters.h"

#include <algorithm>
#include <array>
#include <boost/beast/core/string.hpp>
#include <charconv>
#include <limits>

#include "io/url/url_decoding.h"

namespace meridian::io {
namespace {

namespace http = boost::beast::http;
using boost::beast::iequals;

constexpr std::array<std::string_view, 7> kParameters = {
    "R", "W", "Consistency", "Sloppy", "Timeout-Ms", "TTL", "X-Meridian-Session"};

// As it is written here, of the names that any path has and those that this one has.
std::optional<std::string_view> KnownAs(std::string_view name,
                                        std::span<const std::string_view> own) {
  for (const std::span<const std::string_view> names :
       {std::span<const std::string_view>(kParameters), own}) {
    const auto known = std::find_if(names.begin(), names.end(),
                                    [&](auto candidate) { return iequals(candidate, name); });
    if (known != names.end()) return *known;
  }
  return std::nullopt;
}

Failure UnknownParameter(const std::string& name, std::span<const std::string_view> own) {
  std::string known;
  for (const std::string_view candidate : own) known += std::string(candidate) + ", ";
  return Bad("unknown query parameter \"" + name + "\": known are " + known +
             "R, W, Consistency, Sloppy, Timeout-Ms and TTL");
}

Result<api::Level> ParseLevel(std::string_view text) {
  if (text == "one") return api::Level::kOne;
  if (text == "local_quorum") return api::Level::kLocalQuorum;
  if (text == "all") return api::Level::kAll;
  if (text == "each_quorum") return api::Level::kEachQuorum;
  if (text == "global_quorum") return api::Level::kGlobalQuorum;
  return Bad("Consistency must be one, local_quorum, all, global_quorum or each_quorum");
}

}  // namespace

Failure Bad(std::string message) {
  return Fail(ErrorCode::kInvalidArgument, std::move(message));
}

bool IsRead(http::verb method) {
  return method == http::verb::get || method == http::verb::head;
}

std::optional<std::string> HeaderList(const HttpRequest& request, std::string_view name) {
  auto [field, last] = request.equal_range(name);
  if (field == last) return std::nullopt;
  std::string list(field->value());
  while (++field != last) list += ',' + std::string(field->value());
  return list;
}

Result<Parameters> Parameters::Of(const HttpRequest& request, ByteView query,
                                  std::span<const std::string_view> own) {
  Result<QueryParameters> given = ParseQuery(query);
  if (!given) return given.failure();
  Parameters parameters(request);
  for (auto& [name, value] : *given) {
    const std::optional<std::string_view> known = KnownAs(name, own);
    if (!known) return UnknownParameter(name, own);
    if (parameters.InQuery(*known)) {
      return Bad(std::string(*known) + " is in the query twice: send one");
    }
    parameters.query_.emplace_back(*known, std::move(value));
  }
  return parameters;
}

std::optional<std::string> Parameters::Find(std::string_view name) const {
  if (auto value = InQuery(name)) return value;
  const auto field = request_.find(name);
  if (field == request_.end()) return std::nullopt;
  return std::string(field->value());
}

std::optional<std::string> Parameters::InQuery(std::string_view name) const {
  for (const auto& [known, value] : query_) {
    if (known == name) return value;
  }
  return std::nullopt;
}

Result<std::uint32_t> ParseNumber(std::string_view name, std::string_view text,
                                  std::uint32_t maximum) {
  std::uint32_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error != std::errc() || end != text.data() + text.size() || number < 1 || number > maximum) {
    return Bad(std::string(name) + " must be a whole number from 1 to " + std::to_string(maximum));
  }
  return number;
}

Result<api::RequestOptions> ReadOptions(const Parameters& parameters, std::uint32_t timeout_ms_max,
                                        bool read) {
  api::RequestOptions options;
  if (auto session = parameters.Find(kSessionHeader)) {
    if (session->empty()) return Bad("X-Meridian-Session is empty: begin a session with \"new\"");
    options.session = std::move(*session);
  }
  if (const auto text = parameters.Find("Timeout-Ms")) {
    const Result<std::uint32_t> timeout = ParseNumber("Timeout-Ms", *text, timeout_ms_max);
    if (!timeout) return timeout.failure();
    options.timeout_ms = *timeout;
  }
  if (const auto text = parameters.Find("Sloppy")) {
    if (*text != "true" && *text != "false") return Bad("Sloppy must be true or false");
    options.sloppy = *text == "true";
  }
  const auto level_text = parameters.Find("Consistency");
  if (level_text) {
    const Result<api::Level> level = ParseLevel(*level_text);
    if (!level) return level.failure();
    options.level = *level;
  }
  // A client may send both R and W with everything; only the one that fits counts.
  for (const std::string_view name : {"R", "W"}) {
    const auto text = parameters.Find(name);
    if (!text) continue;
    const Result<std::uint32_t> count =
        ParseNumber(name, *text, std::numeric_limits<std::uint8_t>::max());
    if (!count) return count.failure();
    if (read != (name == "R")) continue;
    if (level_text) return Bad("Consistency and " + std::string(name) + " exclude each other");
    options.replicas = static_cast<std::uint8_t>(*count);
  }
  return options;
}

Result<std::uint64_t> ReadExpiry(const Parameters& parameters) {
  const auto text = parameters.Find("TTL");
  if (!text) return std::uint64_t{0};
  const Result<std::uint32_t> seconds = ParseNumber("TTL", *text, kExpirySecondsMax);
  if (!seconds) return seconds.failure();
  return std::uint64_t{*seconds} * 1000;
}

Result<Done> RefuseExpiry(const Parameters& parameters) {
  if (!parameters.Find("TTL")) return Done{};
  return Bad("TTL belongs to a PUT of a value, a member or a field: nothing else expires");
}

}  // namespace meridian::io
