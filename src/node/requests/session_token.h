// What a client carries from one region to another so that a user who moves is shown nothing older
// than before: where the session was served, and what its answers may have been made of.
//
//     us-east   { us-east until 12:00:03.120,  eu-west until 12:00:01.004 }
//     ap-south  { ... }                        one entry for each region that served it lately
//
// An entry goes once the region that serves the session holds all of that
// (node/requests/sessions.h), so a token stays small however long the session is: some 60 bytes for
// three regions. Signed with the secret that all regions share, so that nobody makes regions wait
// for a moment that never comes.

#pragma once

#include <map>
#include <vector>

#include "base/ports.h"
#include "base/result.h"

namespace meridian::node {

struct SessionToken {
  struct Served {
    RegionId in;
    // Of each region whose writes an answer may have shown: up to when, by its clock, in
    // milliseconds since 1970.
    std::map<RegionId, std::uint64_t> until;

    friend bool operator==(const Served&, const Served&) = default;
    template <class Archive>
    void serialize(Archive& archive) {
      archive(in, until);
    }
  };
  std::vector<Served> served;  // ascending region

  friend bool operator==(const SessionToken&, const SessionToken&) = default;
  template <class Archive>
  void serialize(Archive& archive) {
    archive(served);
  }
};

// Of requests that ran beside each other, a client has several: it sends them all, with commas
// between them, and what they say counts together.
Bytes SealSession(const SessionToken& token, const Signer& signer);

// kInvalidArgument, with a sentence for the client, when no region has given it out.
Result<SessionToken> OpenSession(ByteView text, const Signer& signer);

}  // namespace meridian::node
