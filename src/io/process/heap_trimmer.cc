#include "io/process/heap_trimmer.h"

#include <malloc.h>

namespace meridian::io {

HeapTrimmer::HeapTrimmer(boost::asio::io_context& loop, std::chrono::milliseconds interval)
    : timer_(loop), interval_(interval) {
  Schedule();
}

void HeapTrimmer::Schedule() {
  timer_.expires_after(interval_);
  timer_.async_wait([this](const boost::system::error_code& error) {
    if (error) return;
    ::malloc_trim(0);
    Schedule();
  });
}

}  // namespace meridian::io
