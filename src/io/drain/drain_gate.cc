#include "io/drain/drain_gate.h"

#include <algorithm>

#include "base/host_port.h"

namespace meridian::io {

void DrainGate::SetDrained(bool is_drained) {
  if (is_drained != this->is_drained()) state_ = is_drained ? State::kDrained : State::kServing;
}

bool DrainGate::Shut() {
  State drained = State::kDrained;
  return state_.compare_exchange_strong(drained, State::kShut) || is_shut();
}

void DrainGate::ForgetBefore(Instant when) {
  std::erase_if(writers_, [&](const auto& entry) { return entry.second.first < when; });
}

bool DrainGate::Admit(Instant now, DrainedWriter writer) {
  if (is_shut()) return false;
  const std::optional<HostPort> split = SplitHostPort(writer.address);
  Identity identity{writer.protocol, split ? split->host : writer.address, writer.name,
                    writer.user};
  const std::scoped_lock lock(mutex_);
  if (!writers_.contains(identity)) {
    ForgetBefore(now - kRemembers);
    if (writers_.size() >= kWritersMax) return true;
  }
  writers_[std::move(identity)] = {now, std::move(writer)};
  return true;
}

std::vector<DrainedWriter> DrainGate::Writers(Instant now) {
  const std::scoped_lock lock(mutex_);
  ForgetBefore(now - kRemembers);
  std::vector<DrainedWriter> writers;
  writers.reserve(writers_.size());
  for (const auto& [identity, seen] : writers_) writers.push_back(seen.second);
  return writers;
}

bool IsClientWrite(const api::Command& command) {
  const auto writes = [](const api::Command& one) {
    const auto* const on_key = std::get_if<api::KeyCommand>(&one);
    return on_key != nullptr && api::CanChangeData(*on_key);
  };
  const auto* const batch = std::get_if<api::Batch>(std::get_if<api::ManyKeysCommand>(&command));
  if (batch == nullptr) return writes(command);
  return std::ranges::any_of(batch->commands, [&](const Bytes& encoded) {
    const Result<api::Command> one = api::DecodeCommand(encoded);
    return one && writes(*one);
  });
}

}  // namespace meridian::io
