// The CURVE keys of all processes of a region, computed from the secret that they share.
//
//     RingKeys keys({secret}, "us-east-1");
//     keys.SetProcesses({{us_east_2, "us-east-2"}, ...});
//     keys.own()                  to prove who this process is
//     keys.KeysOf(us_east_2)      what it will prove
//     keys.WhoHas(public_key)     us_east_2, or nobody
//
// While the secret is being replaced there are two: the first is used, and both are believed.

#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/bytes.h"
#include "base/ids.h"
#include "io/security/curve_keys.h"

namespace meridian::io {

class RingKeys {
 public:
  // Requires a secret.
  RingKeys(std::vector<Bytes> secrets, std::string self);

  // Those that may speak in the ring; names as in the topology.
  void SetProcesses(std::map<ProcessId, std::string> names);
  // Other secrets from now on; the same processes.
  void SetSecrets(std::vector<Bytes> secrets);

  const CurveKeys& own() const { return own_; }
  const CurveKeys& client_ports() const { return client_ports_; }
  // Public keys, one a secret, the first first. Empty: it may not speak here.
  const std::vector<std::string>& KeysOf(ProcessId process) const;
  std::optional<ProcessId> WhoHas(const std::string& public_key) const;

 private:
  void Compute();

  std::vector<Bytes> secrets_;
  const std::string self_;
  std::map<ProcessId, std::string> names_;
  CurveKeys own_;
  CurveKeys client_ports_;
  std::map<ProcessId, std::vector<std::string>> keys_;
  std::map<std::string, ProcessId> holders_;
};

}  // namespace meridian::io
