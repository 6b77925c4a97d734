// On which addresses a process may listen: on loopback always, beyond it only encrypted.
//
//     MayListen("127.0.0.1", {})                              yes
//     MayListen("10.0.0.7", {})                               no, and what to do
//     MayListen("10.0.0.7", {.is_encrypted = true})           yes
//     MayListen("10.0.0.7", {.trusted = {"10.0.0.0/16"}})     yes: somebody answers for that
//     network
//
// Every socket that binds asks here first.

#pragma once

#include <string>
#include <vector>

#include "base/result.h"

namespace meridian::io {

struct Exposure {
  bool is_encrypted = false;
  std::vector<std::string> trusted = {};  // networks in which nobody listens or lies
};

// kInvalidArgument for what is no address, or may not be listened on.
Result<Done> MayListen(const std::string& host, const Exposure& exposure);

// Whether this is a network, such as 10.0.0.0/16 or fd00::/8.
bool IsNetwork(const std::string& text);

}  // namespace meridian::io
