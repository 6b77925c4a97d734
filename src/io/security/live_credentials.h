// The credentials of this process as they are now: its file is read again while it runs.
//
//     auto live = LiveCredentials::Open("us-east-1.keys");
//     live->tls(TlsPeer::kClient)       for the next connection
//     live->Check(token)                what a client may do
//     if (live->Refresh()) ...          the file has changed, and what is in it is good
//
// Connections that stand keep what they were made with. A file that cannot be read, or is another
// process's, changes nothing. Any thread may call `tls` and `Check`; the rest belongs to one.

#pragma once

#include <chrono>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "io/loop/published.h"
#include "io/security/access_token.h"
#include "io/security/credentials.h"
#include "io/security/tls.h"

namespace meridian::io {

// The files of an ExternalCertificate. Both are empty if there is none.
struct CertificatePaths {
  std::string chain{};
  std::string key{};
};

class LiveCredentials {
 public:
  // kInvalidArgument when the file is not that of a process.
  static Result<std::unique_ptr<LiveCredentials>> Open(const std::string& path,
                                                       CertificatePaths external = {});

  const Credentials& now() const { return now_; }
  TlsContext tls(TlsPeer peer) const {
    const auto in_use = in_use_.Get();
    return peer == TlsPeer::kGateway ? in_use->gateway_tls : in_use->client_tls;
  }
  Result<api::Grant> Check(std::string_view token);
  void SetRevoked(std::set<std::string> token_ids) { revoked_.Set(std::move(token_ids)); }
  // When the first of its certificates ends.
  std::chrono::sys_seconds ends_at() const { return ends_at_; }

  // Whether others are in force now. An error, with the file's name, leaves all as it was. A new
  // external certificate is taken up too, but concerns nobody else.
  Result<bool> Refresh();

 private:
  struct InUse {
    TlsContext gateway_tls;
    TlsContext client_tls;
    std::unique_ptr<TokenChecker> tokens;
  };

  LiveCredentials(std::string path, CertificatePaths external)
      : path_(std::move(path)), external_paths_(std::move(external)) {}
  Result<Done> RefreshExternal();
  Result<Done> Use(Credentials credentials, std::optional<ExternalCertificate> external);

  const std::string path_;
  const CertificatePaths external_paths_;
  std::optional<ExternalCertificate> external_;
  Credentials now_;
  Published<InUse> in_use_;
  Published<std::set<std::string>> revoked_;
  std::chrono::sys_seconds ends_at_;
};

}  // namespace meridian::io
