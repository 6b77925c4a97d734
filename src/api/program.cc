#include "api/program.h"

#include <algorithm>
#include <utility>

namespace meridian::api {

ProgramResult ResultIn(const ClientAnswer& answer) {
  auto result = Decode<ProgramResult>(answer.values.empty() ? ByteView() : answer.values[0]);
  if (!result) return {};
  const auto messages = std::ranges::partition_point(result->replies, [](const Bytes& one) {
    return !one.starts_with(ProgramResult::kMessageMark);
  });
  for (auto at = messages; at != result->replies.end(); ++at)
    result->messages.push_back(at->substr(1));
  result->replies.erase(messages, result->replies.end());
  return std::move(*result);
}

}  // namespace meridian::api
