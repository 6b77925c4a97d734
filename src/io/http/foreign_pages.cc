#include "io/http/foreign_pages.h"

#include <algorithm>
#include <boost/algorithm/string/predicate.hpp>
#include <boost/asio/ip/address.hpp>
#include <string>

#include "io/http/bearer.h"

namespace meridian::io {
namespace {

std::string_view HeaderText(const HttpRequest& request, const char* name) {
  const auto value = request[name];
  return {value.data(), value.size()};
}

std::string_view AuthorityOfOrigin(std::string_view origin) {
  const std::size_t slashes = origin.find("//");
  return slashes == std::string_view::npos ? origin : origin.substr(slashes + 2);
}

// An IPv6 address keeps its brackets.
std::string_view HostOfAuthority(std::string_view authority) {
  if (authority.starts_with('[')) return authority.substr(0, authority.find(']') + 1);
  return authority.substr(0, authority.find(':'));
}

// Addresses, names without a dot and reserved domains are not to be had in the public DNS.
bool CannotBeRegistered(std::string_view host) {
  static constexpr std::string_view kDomains[] = {".localhost", ".internal", ".cluster.local"};
  if (host.starts_with('[') || host.find('.') == std::string_view::npos) return true;
  boost::system::error_code not_address;
  boost::asio::ip::make_address_v4(host, not_address);
  return !not_address || std::ranges::any_of(kDomains, [&](std::string_view domain) {
    return boost::iends_with(host, domain);
  });
}

bool IsOwnHost(std::string_view host, const KnownNames& names) {
  if (CannotBeRegistered(host) || names.is_in_topology(host)) return true;
  return std::ranges::any_of(names.cors(), [&](const std::string& origin) {
    return origin == "*" || boost::iequals(host, HostOfAuthority(AuthorityOfOrigin(origin)));
  });
}

// Every browser offers deflate, unless a range is asked for, and no page can change that header.
// A page can change or omit the others that would give it away.
bool MayBeBrowser(const HttpRequest& request) {
  return boost::icontains(HeaderText(request, "Accept-Encoding"), "deflate") ||
         !HeaderText(request, "Range").empty();
}

bool IsForMonitoring(const HttpRequest& request) {
  const std::string_view target(request.target().data(), request.target().size());
  const std::string_view path = target.substr(0, target.find('?'));
  return path == "/health" || path == "/ready" || path.starts_with("/ready/") ||
         (path == "/metrics" && !MayBeBrowser(request));
}

// Images and scripts are fetched without an Origin. So is a link that a person follows.
bool IsFromOtherOrigin(const HttpRequest& request) {
  const std::string_view site = HeaderText(request, "Sec-Fetch-Site");
  const std::string_view origin = HeaderText(request, "Origin");
  if (!origin.empty())
    return site != "same-origin" && AuthorityOfOrigin(origin) != HeaderText(request, "Host");
  return (site == "cross-site" || site == "same-site") &&
         HeaderText(request, "Sec-Fetch-Dest") != "document";
}

}  // namespace

bool MayBeRebound(const HttpRequest& request, const KnownNames& names) {
  return MayBeBrowser(request) && !IsOwnHost(HostOfAuthority(HeaderText(request, "Host")), names);
}

std::optional<HttpResponse> RefuseForeignPage(const HttpRequest& request, const KnownNames& names) {
  const std::string_view host = HostOfAuthority(HeaderText(request, "Host"));
  if (!IsForMonitoring(request) && !IsOwnHost(host, names)) {
    return ForbiddenResponse(
        "without credentials, this process does not answer to the name " + std::string(host) +
        ": use its address or its host in the topology, or list an origin with that name under "
        "\"cors\" in the topology file");
  }
  if (!IsFromOtherOrigin(request) || IsAllowedOrigin(HeaderText(request, "Origin"), names.cors()))
    return std::nullopt;
  return ForbiddenResponse(
      "this web page may not use this system: to allow it, list its origin under \"cors\" in the "
      "topology file");
}

}  // namespace meridian::io
