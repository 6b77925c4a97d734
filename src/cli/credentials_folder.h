// The folder in which an operator keeps what the authority of a system made.
//
//     credentials/authority.keys     the authority itself; it belongs on no server
//     credentials/us-east-1.keys     of each process, to be copied to its machine
//     credentials/admin.keys         of who operates the system
//
// All files have mode 600.

#pragma once

#include <string>
#include <vector>

#include "cli/home.h"
#include "io/security/authority.h"
#include "topology/topology.h"

namespace meridian::cli {

class CredentialsFolder {
 public:
  explicit CredentialsFolder(std::string path) : path_(std::move(path)) {}

  std::string FileOf(const std::string& name) const { return path_ + '/' + name + ".keys"; }
  bool HasAuthority() const;
  Result<io::Authority> LoadAuthority() const;
  Result<Done> Save(const io::Authority& authority) const;

  // Writes the files of these processes, or of all if there are no names; tells which.
  Result<std::vector<std::string>> Issue(io::Authority& authority,
                                         const topology::Topology& topology,
                                         const std::vector<std::string>& names,
                                         io::Days valid_for) const;
  // Gives the clients that have a file here what the authority has by now, such as the key of a new
  // region. Their tokens end when they did; that of who operates the system is good for longer.
  Result<Done> ReissueClients(const io::Authority& authority, io::Days valid_for) const;
  // Whether the files of processes that are here have all that the authority has. Not so when
  // writing them was cut short.
  bool IsWhole(const io::Authority& authority, const topology::Topology& topology) const;
  // Writes the file of a client; its access token.
  Result<std::string> IssueClient(const io::Authority& authority, api::Grant grant,
                                  io::Days valid_for) const;

 private:
  Result<std::string> WriteClient(const io::Authority& authority, const api::Grant& grant) const;

  std::string path_;
};

// Where the authority is if nobody says: in `credentials` here, else in the sandbox.
std::string AuthorityFolder(const CommonOptions& common);

// A new authority in the folder, with files for all processes and for who operates the system.
Result<Done> InitCredentials(const CredentialsFolder& folder, const topology::Topology& topology,
                             io::Days valid_for);

}  // namespace meridian::cli
