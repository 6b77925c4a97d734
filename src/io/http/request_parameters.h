// What a request asks for besides its body: query parameters, and headers of the same names.
//
//     GET /kv/a?R=2          Timeout-Ms: 100
//
//     const auto parameters = Parameters::Of(request, "R=2");
//     ReadOptions(*parameters, 60'000, true);      // {replicas = 2, timeout_ms = 100}
//
// Names may be written in any case; the query wins. Some paths have parameters of their own, which
// are in the query only. One that is not known is refused. Every failure is kInvalidArgument, with
// a message for the client.

#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "io/http/http_routes.h"

namespace meridian::io {

inline constexpr std::uint32_t kExpirySecondsMax = 10 * 365 * 24 * 3600;

class Parameters {
 public:
  // `own` are those of the path. The request outlives this.
  static Result<Parameters> Of(const HttpRequest& request, ByteView query,
                               std::span<const std::string_view> own = {});

  // From the query, else from the header.
  std::optional<std::string> Find(std::string_view name) const;
  std::optional<std::string> InQuery(std::string_view name) const;

 private:
  explicit Parameters(const HttpRequest& request) : request_(request) {}

  const HttpRequest& request_;
  std::vector<std::pair<std::string_view, std::string>> query_;
};

Failure Bad(std::string message);
// GET or HEAD.
bool IsRead(boost::beast::http::verb method);
// Joins all header lines of this name with commas. Returns nothing if there are none.
std::optional<std::string> HeaderList(const HttpRequest& request, std::string_view name);

// A whole number from 1 to `maximum`.
Result<std::uint32_t> ParseNumber(std::string_view name, std::string_view text,
                                  std::uint32_t maximum);
Result<api::RequestOptions> ReadOptions(const Parameters& parameters, std::uint32_t timeout_ms_max,
                                        bool read);
// TTL, in milliseconds; 0 when it is not there.
Result<std::uint64_t> ReadExpiry(const Parameters& parameters);
// For what does not expire.
Result<Done> RefuseExpiry(const Parameters& parameters);

}  // namespace meridian::io
