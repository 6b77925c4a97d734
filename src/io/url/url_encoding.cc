#include "io/url/url_encoding.h"

#include <curl/curl.h>

#include <memory>

#include "base/check.h"

namespace meridian::io {

std::string PercentEncoded(ByteView bytes) {
  if (bytes.empty()) return {};  // libcurl takes a length of 0 as an order to look for the end.
  const std::unique_ptr<char, void (*)(void*)> text(
      curl_easy_escape(nullptr, bytes.data(), static_cast<int>(bytes.size())), curl_free);
  MERIDIAN_CHECK(text != nullptr);
  return text.get();
}

}  // namespace meridian::io
