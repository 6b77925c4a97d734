// On which addresses a process may listen, and whom it serves: loopback always, and beyond it only
// with encryption, or within the networks that an operator trusts.
//
//     MayListen("127.0.0.1", {})                              yes
//     MayListen("10.0.0.7", {})                               no, and what to do
//     MayListen("10.0.0.7", {.is_encrypted = true})           yes
//     MayListen("10.0.0.7", {.trusted = {"10.0.0.0/16"}})     yes
//     MayConnect("10.9.0.1", {.trusted = {"10.0.0.0/16"}})    no
//
// Every socket that binds asks here first, and again for each connection.

#pragma once

#include <functional>
#include <string>
#include <vector>

#include "base/result.h"

namespace meridian::io {

struct Exposure {
  bool is_encrypted = false;
  std::vector<std::string> trusted = {};  // networks in which nobody listens or lies
  // Any thread may call this with the address of a peer that was refused. It may be empty.
  std::function<void(const std::string& peer)> refused = {};
};

// kInvalidArgument for what is no address, or may not be listened on.
Result<Done> MayListen(const std::string& host, const Exposure& exposure);

// Whether a connection from this address is served. An IPv4 address must not be mapped to IPv6.
bool MayConnect(const std::string& peer, const Exposure& exposure);

// Returns the same rule as networks, for a listener on that host which cannot ask MayConnect. They
// are of the host's family, with IPv4 mapped to IPv6. There are none if everybody may connect.
std::vector<std::string> AcceptedNetworks(const std::string& host, const Exposure& exposure);

// Whether this is a network, such as 10.0.0.0/16 or fd00::/8.
bool IsNetwork(const std::string& text);

}  // namespace meridian::io
