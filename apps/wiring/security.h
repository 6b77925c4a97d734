// What a process of the system proves and asks of others: keys, or an unencrypted life on loopback.
//
//     KeyOptions given;                     --credentials FILE | --secret FILE, --trusted-network
//     AddKeyOptions(app, given);
//     auto security = Security::Of(given, topology.system, "us-east-1");

#pragma once

#include <CLI/CLI.hpp>
#include <atomic>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "api/token_hold.h"
#include "io/security/exposure.h"
#include "io/security/hmac_signer.h"
#include "io/security/live_credentials.h"
#include "io/security/passwords.h"

namespace meridian::apps {

struct KeyOptions {
  std::string credentials;
  io::CertificatePaths external_certificate;
  std::string secret;
  std::vector<std::string> trusted;
  std::optional<std::string> redis_password_source;
  bool is_redis_tls_optional = false;
  std::vector<std::string> revoked_at_start;
};

void AddKeyOptions(CLI::App& app, KeyOptions& options);
// Only nodes have these, and add them after the others.
void AddRedisLoginOptions(CLI::App& app, KeyOptions& options);

struct Security {
  std::unique_ptr<io::LiveCredentials> credentials;  // null: all is in clear
  std::unique_ptr<io::HmacSigner> signer;            // null: a gateway without a secret
  io::Exposure exposure;
  io::Passwords redis_passwords;
  bool is_redis_tls_optional = false;
  std::vector<std::string> revoked_at_start;  // These are ids of tokens.
  // Any thread may read this, and does so before it checks a token.
  std::unique_ptr<std::atomic<api::TokenHold>> token_hold =
      std::make_unique<std::atomic<api::TokenHold>>(api::TokenHold::kAll);

  // Returns what a chosen password or an access token grants. It needs `credentials`. The error is
  // kOverloaded if the client should try again.
  Result<api::Grant> CheckRedisLogin(std::string_view password) const;

  // kInvalidArgument when they are not those of this process.
  static Result<Security> Of(const KeyOptions& options, const std::string& system,
                             const std::string& process);
};

}  // namespace meridian::apps
