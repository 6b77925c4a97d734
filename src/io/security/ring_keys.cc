#include "io/security/ring_keys.h"

#include <utility>

#include "base/check.h"

namespace meridian::io {

RingKeys::RingKeys(std::vector<Bytes> secrets, std::string self)
    : secrets_(std::move(secrets)), self_(std::move(self)) {
  Compute();
}

void RingKeys::SetProcesses(std::map<ProcessId, std::string> names) {
  if (names == names_) return;
  names_ = std::move(names);
  Compute();
}

void RingKeys::SetSecrets(std::vector<Bytes> secrets) {
  if (secrets == secrets_) return;
  secrets_ = std::move(secrets);
  Compute();
}

void RingKeys::Compute() {
  MERIDIAN_CHECK(!secrets_.empty());
  own_ = DeriveCurveKeys(secrets_.front(), self_);
  client_ports_ = DeriveCurveKeys(secrets_.front(), kClientPorts);
  keys_.clear();
  holders_.clear();
  for (const auto& [process, name] : names_) {
    for (const Bytes& secret : secrets_) {
      const std::string key = DeriveCurveKeys(secret, name).public_key;
      keys_[process].push_back(key);
      holders_[key] = process;
    }
  }
}

const std::vector<std::string>& RingKeys::KeysOf(ProcessId process) const {
  static const std::vector<std::string> kNone;
  const auto found = keys_.find(process);
  return found == keys_.end() ? kNone : found->second;
}

std::optional<ProcessId> RingKeys::WhoHas(const std::string& public_key) const {
  const auto found = holders_.find(public_key);
  return found == holders_.end() ? std::nullopt : std::optional(found->second);
}

}  // namespace meridian::io
