#include "io/process/output_filter.h"

#include <algorithm>

#include "base/check.h"
#include "base/printable.h"

namespace meridian::io {
namespace {

thread_local bool is_filter_bypassed = false;

}  // namespace

OutputFilter::OutputFilter(std::FILE*& stream) : stream_(stream), original_(stream) {
  cookie_io_functions_t functions{};
  functions.write = [](void* self, const char* data, std::size_t size) -> ssize_t {
    return static_cast<OutputFilter*>(self)->Write({data, size}) ? static_cast<ssize_t>(size) : 0;
  };
  std::FILE* const filtered = ::fopencookie(this, "w", functions);
  MERIDIAN_CHECK(filtered != nullptr);
  std::setvbuf(filtered, nullptr, _IONBF, 0);
  stream_ = filtered;
}

OutputFilter::~OutputFilter() {
  std::fclose(stream_);
  stream_ = original_;
  std::fputs(Printable(pending_, TextLayout::kDocument).c_str(), original_);
}

bool OutputFilter::Write(ByteView bytes) {
  auto end = pending_.end();
  if (!is_filter_bypassed) {
    pending_ += bytes;
    const auto is_complete = [](char c) { return (c & 0x80) == 0 && c != '\r'; };
    end = std::find_if(pending_.rbegin(), pending_.rend(), is_complete).base();
  }
  std::string text = Printable(ByteView(pending_.begin(), end), TextLayout::kDocument);
  pending_.erase(pending_.begin(), end);
  if (is_filter_bypassed) text += bytes;
  return std::fwrite(text.data(), 1, text.size(), original_) == text.size() &&
         std::fflush(original_) == 0;
}

void WriteUnfiltered(std::FILE* stream, ByteView bytes) {
  is_filter_bypassed = true;
  std::fwrite(bytes.data(), 1, bytes.size(), stream);
  is_filter_bypassed = false;
}

}  // namespace meridian::io
