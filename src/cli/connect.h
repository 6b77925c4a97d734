// How tools reach the processes of a system: in clear, or encrypted and with an access token.
//
//     io::HttpClient client(UrlOf(node.http), timeout);       http://... or https://...
//
// Encrypted it is when there are credentials: those of --credentials, else of the sandbox, if it is
// what is spoken to, else of the environment.

#pragma once

#include <string>

#include "base/result.h"
#include "cli/home.h"
#include "client/client.h"
#include "topology/topology.h"

namespace meridian::cli {

std::string UrlOf(const topology::Address& http);
// For the client library.
client::ClientSettings ClientSettingsFor(RegionId region);

// Makes the credentials of the command line, or else of the sandbox, those of this process. To be
// called before anything is asked of a server. kInvalidArgument when their file is not right.
Result<Done> UseCredentials(const CommonOptions& common);

}  // namespace meridian::cli
