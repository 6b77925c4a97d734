#include "wiring/security.h"

#include <utility>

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
  app.add_option("--trusted-network", options.trusted,
                 "Without credentials: allow plaintext in this network, such as 10.0.0.0/16. "
                 "Anyone in it can read and change everything")
      ->check([](const std::string& text) {
        return io::IsNetwork(text) ? "" : "'" + text + "' is not a network, such as 10.0.0.0/16";
      })
      ->excludes(credentials);
}

Result<Security> Security::Of(const KeyOptions& options, const std::string& system,
                              const std::string& process) {
  Security security;
  security.exposure.trusted = options.trusted;
  if (options.credentials.empty()) {
    if (options.secret.empty()) return security;
    auto signer = io::HmacSigner::FromFile(options.secret);
    if (!signer) return signer.failure();
    security.signer = std::move(*signer);
    return security;
  }
  auto credentials = io::LiveCredentials::Open(options.credentials);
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
  return security;
}

}  // namespace meridian::apps
