#include "io/security/refusal_log.h"

#include <utility>

namespace meridian::io {
namespace {

constexpr std::chrono::minutes kForgetAfter{1};
constexpr std::size_t kToldMax = 64;

}  // namespace

void RefusalLog::Tell(const std::string& door, const std::string& who, const std::string& why) {
  const std::scoped_lock lock(mutex_);
  const auto now = Clock::now();
  if (now - since_ > kForgetAfter) {
    since_ = now;
    told_.clear();
    if (const auto untold = std::exchange(untold_, 0); untold != 0) {
      log_.Write(Severity::kWarning,
                 std::to_string(untold) + " more were refused in the minute before");
    }
  }
  const std::string host = who.substr(0, who.rfind(':'));
  if (told_.size() == kToldMax || !told_.insert(door + ' ' + host + ' ' + why).second) {
    ++untold_;
    return;
  }
  log_.Write(Severity::kWarning, door + ": " + who + " refused: " + why);
}

}  // namespace meridian::io
