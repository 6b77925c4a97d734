#include "wiring/security.h"

#include <utility>

#include "api/token_id.h"

namespace meridian::apps {

void AddKeyOptions(CLI::App& app, KeyOptions& options) {
  CLI::Option* credentials = app.add_option(
      "--credentials", options.credentials,
      "This process's credentials, from `meridian credentials issue` (mode 600). "
      "All traffic is then encrypted and authenticated. The file is reloaded when it changes");
  app.add_option("--secret", options.secret,
                 "Without credentials, on loopback: file with the secret that all regions share "
                 "(mode 600)")
      ->excludes(credentials);
  app.add_option(
         "--trusted-network", options.trusted,
         "Without credentials: allow plaintext in this network, such as 10.0.0.0/16. "
         "Anyone in it can read and change everything, and connections from elsewhere are closed")
      ->check([](const std::string& text) {
        return io::IsNetwork(text) ? "" : "'" + text + "' is not a network, such as 10.0.0.0/16";
      })
      ->excludes(credentials);
}

void AddRedisLoginOptions(CLI::App& app, KeyOptions& options) {
  app.add_option_function<std::string>(
         "--redis-password-from",
         [&options](const std::string& source) { options.redis_password_source = source; },
         "With credentials: file:PATH (mode 600) or env:NAME with passwords, one on each line. "
         "Redis clients may give one instead of a token, and get the role write")
      ->type_name("SOURCE")
      ->envname("MERIDIAN_REDIS_PASSWORD_FROM");
  app.add_flag("--redis-password-strict")
      ->description("Has no effect: a password that looks like a comment is always refused")
      ->envname("MERIDIAN_REDIS_PASSWORD_STRICT");
  app.add_option_function<std::string>(
         "--redis-tls",
         [&options](const std::string& use) { options.is_redis_tls_optional = use == "optional"; },
         "With optional, Redis clients may connect without TLS. They still log in, but the "
         "network sees their password and data (default required)")
      ->check(CLI::IsMember({"required", "optional"}))
      ->needs("--credentials")
      ->envname("MERIDIAN_REDIS_TLS");
  CLI::Option* const key = app.add_option("--tls-key", options.external_certificate.key,
                                          "The key of --tls-certificate, in PEM (mode 600)")
                               ->type_name("FILE")
                               ->envname("MERIDIAN_TLS_KEY");
  key->needs(app.add_option("--tls-certificate", options.external_certificate.chain,
                            "A certificate of your own with its chain, in PEM, for HTTP and Redis "
                            "clients that ask for one of its names. It is reloaded when it changes")
                 ->type_name("FILE")
                 ->needs("--credentials")
                 ->needs(key)
                 ->envname("MERIDIAN_TLS_CERTIFICATE"));
  app.add_option("--revoke-token", options.revoked_at_start,
                 "Revoke the access token with this id before any client is served")
      ->type_name("ID")
      ->check([](const std::string& id) {
        return api::IsTokenId(id) ? "" : "give an id from `meridian credentials show`";
      })
      ->needs("--credentials");
}

Result<api::Grant> Security::CheckRedisLogin(std::string_view password) const {
  if (!redis_passwords.empty() && redis_passwords.Contains(password))
    return api::Grant{.holder = "default", .role = api::Role::kWrite};
  const bool is_held = *token_hold != api::TokenHold::kNone;
  Result<api::Grant> grant = credentials->Check(password);
  if (grant && is_held) return Fail(ErrorCode::kOverloaded, api::HeldTokenRefusal().message);
  if (grant || redis_passwords.empty() || io::ReadAccessToken(password)) return grant;
  return Fail(ErrorCode::kInvalidArgument, "the password is wrong");
}

Result<Security> Security::Of(const KeyOptions& options, const std::string& system,
                              const std::string& process) {
  Security security;
  security.exposure.trusted = options.trusted;
  if (options.credentials.empty()) {
    // The other ports are then open to everyone, so a password would protect nothing.
    if (options.redis_password_source)
      return Fail(ErrorCode::kInvalidArgument, "--redis-password-from requires --credentials");
    if (options.secret.empty()) return security;
    auto signer = io::HmacSigner::FromFile(options.secret);
    if (!signer) return signer.failure();
    security.signer = std::move(*signer);
    return security;
  }
  auto credentials = io::LiveCredentials::Open(options.credentials, options.external_certificate);
  if (!credentials) return credentials.failure();
  const io::Credentials& now = (*credentials)->now();
  if (now.name != process || now.system != system) {
    return Fail(ErrorCode::kInvalidArgument, options.credentials + " belongs to " + now.name +
                                                 " of system \"" + now.system + "\", and this is " +
                                                 process + " of \"" + system + '"');
  }
  security.signer = std::make_unique<io::HmacSigner>(now.signing_secrets.front());
  security.signer->Use(now.signing_secrets);
  security.credentials = std::move(*credentials);
  security.exposure.is_encrypted = true;
  security.is_redis_tls_optional = options.is_redis_tls_optional;
  security.revoked_at_start = options.revoked_at_start;
  if (options.redis_password_source) {
    auto passwords = io::Passwords::Load(*options.redis_password_source);
    if (!passwords)
      return Fail(passwords.error().code, "--redis-password-from: " + passwords.error().message);
    security.redis_passwords = std::move(*passwords);
  }
  return security;
}

}  // namespace meridian::apps
