#include "io/url/url_decoding.h"

#include <algorithm>
#include <charconv>
#include <cstdint>

namespace meridian::io {

Result<Bytes> PercentDecode(ByteView text) {
  Bytes bytes;
  bytes.reserve(text.size());
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text[i] != '%') {
      bytes.push_back(text[i]);
      continue;
    }
    const ByteView digits = text.substr(i + 1, 2);
    std::uint8_t byte = 0;
    const auto [end, error] = std::from_chars(digits.begin(), digits.end(), byte, 16);
    if (digits.size() != 2 || error != std::errc() || end != digits.end()) {
      return Fail(ErrorCode::kInvalidArgument,
                  "the URL has a '%' without two hex digits: write % as %25");
    }
    bytes.push_back(static_cast<char>(byte));
    i += 2;
  }
  return bytes;
}

Result<QueryParameters> ParseQuery(ByteView query) {
  QueryParameters parameters;
  while (!query.empty()) {
    const ByteView pair = query.substr(0, query.find('&'));
    query.remove_prefix(std::min(query.size(), pair.size() + 1));
    if (pair.empty()) continue;
    const std::size_t equals = std::min(pair.size(), pair.find('='));
    Result<Bytes> name = PercentDecode(pair.substr(0, equals));
    Result<Bytes> value = PercentDecode(pair.substr(std::min(pair.size(), equals + 1)));
    if (!name) return name.failure();
    if (!value) return value.failure();
    parameters.emplace_back(std::move(*name), std::move(*value));
  }
  return parameters;
}

Result<Named> ParseNamed(ByteView query, std::initializer_list<std::string_view> known) {
  Result<QueryParameters> parameters = ParseQuery(query);
  if (!parameters) return parameters.failure();
  Named named;
  for (auto& [name, value] : *parameters) {
    if (std::ranges::find(known, name) == known.end()) {
      std::string message = "unknown query parameter \"" + name + "\": known are";
      for (const std::string_view one : known) message.append(" ").append(one);
      return Fail(ErrorCode::kInvalidArgument, std::move(message));
    }
    if (!named.emplace(name, std::move(value)).second) {
      return Fail(ErrorCode::kInvalidArgument, name + " is in the query twice: send one");
    }
  }
  return named;
}

}  // namespace meridian::io
