#include "base/host_port.h"

#include <algorithm>
#include <charconv>

namespace meridian {

bool IsAddress(ByteView host) {
  if (host.find(':') != ByteView::npos) return true;
  return host.find_first_not_of("0123456789.") == ByteView::npos &&
         std::count(host.begin(), host.end(), '.') == 3;
}

std::string JoinHostPort(const std::string& host, std::uint16_t port) {
  const bool is_v6 = host.find(':') != std::string::npos;
  return (is_v6 ? '[' + host + ']' : host) + ':' + std::to_string(port);
}

std::optional<HostPort> SplitHostPort(ByteView text) {
  const std::size_t colon = text.rfind(':');
  if (colon == ByteView::npos) return std::nullopt;
  ByteView host = text.substr(0, colon);
  const ByteView number = text.substr(colon + 1);
  const bool has_brackets = host.starts_with('[') && host.ends_with(']');
  if (has_brackets) host = host.substr(1, host.size() - 2);
  const bool is_v6 = host.find(':') != ByteView::npos;
  if (host.empty() || is_v6 != has_brackets) return std::nullopt;
  HostPort address{std::string(host)};
  const char* const end = number.data() + number.size();
  const auto [stopped, error] = std::from_chars(number.data(), end, address.port);
  if (error != std::errc() || stopped != end || address.port == 0) return std::nullopt;
  return address;
}

}  // namespace meridian
