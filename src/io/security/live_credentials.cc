#include "io/security/live_credentials.h"

#include <algorithm>

#include "io/process/files.h"
#include "io/security/certificate.h"
#include "io/security/secret_file.h"

namespace meridian::io {
namespace {

constexpr std::size_t kExternalKeyBytesMax = std::size_t{1} << 20;

std::chrono::sys_seconds FirstEnd(const Credentials& credentials) {
  auto first = std::chrono::sys_seconds::max();
  std::vector<Bytes> all = credentials.authorities;
  all.push_back(credentials.certificate);
  for (const Bytes& certificate : all) {
    if (const auto facts = DescribeCertificate(certificate)) first = std::min(first, facts->ends);
  }
  return first;
}

}  // namespace

Result<std::unique_ptr<LiveCredentials>> LiveCredentials::Open(const std::string& path,
                                                               CertificatePaths external) {
  Result<Credentials> credentials = ReadCredentials(path);
  if (!credentials) return credentials.failure();
  if (!credentials->IsOfProcess()) {
    return Fail(ErrorCode::kInvalidArgument,
                path +
                    " is for a client; a process has one of its own, made by `meridian "
                    "credentials issue`");
  }
  std::unique_ptr<LiveCredentials> live(new LiveCredentials(path, std::move(external)));
  if (const auto used = live->Use(std::move(*credentials), {}); !used) return used.failure();
  if (const auto used = live->RefreshExternal(); !used) return used.failure();
  return live;
}

Result<Done> LiveCredentials::RefreshExternal() {
  if (external_paths_.chain.empty()) return Done{};
  Result<Bytes> chain = ReadFile(external_paths_.chain);
  if (!chain) return chain.failure();
  Result<Bytes> key = ReadSecretFile(external_paths_.key, kExternalKeyBytesMax);
  if (!key) return key.failure();
  ExternalCertificate read{std::move(*chain), std::move(*key)};
  if (read == external_) return Done{};
  return Use(now_, std::move(read));
}

Result<Done> LiveCredentials::Use(Credentials credentials,
                                  std::optional<ExternalCertificate> external) {
  const Result<TlsContext> gateway = MakeTls(credentials, TlsPeer::kGateway);
  if (!gateway) return Fail(gateway.error().code, path_ + ": " + gateway.error().message);
  const Result<TlsContext> client =
      external ? MakeClientTls(credentials, *external) : MakeTls(credentials, TlsPeer::kClient);
  if (!client) return client.failure();
  in_use_.Set({*gateway, *client,
               std::make_unique<TokenChecker>(credentials.system, credentials.token_keys)});
  ends_at_ = FirstEnd(credentials);
  now_ = std::move(credentials);
  external_ = std::move(external);
  return Done{};
}

Result<api::Grant> LiveCredentials::Check(std::string_view token) {
  if (token.empty()) {
    return Fail(ErrorCode::kInvalidArgument,
                "no access token was sent; `meridian credentials token` creates one");
  }
  const auto now = std::chrono::system_clock::now().time_since_epoch();
  Result<api::Grant> grant = in_use_.Get()->tokens->Check(
      token, std::chrono::duration_cast<std::chrono::seconds>(now).count());
  if (!grant || !revoked_.Get()->contains(grant->token_id)) return grant;
  return Fail(ErrorCode::kInvalidArgument,
              "the access token " + grant->token_id + " of \"" + grant->holder + "\" was revoked");
}

Result<bool> LiveCredentials::Refresh() {
  Result<Credentials> credentials = ReadCredentials(path_);
  if (!credentials) return credentials.failure();
  if (*credentials == now_) {
    if (const auto used = RefreshExternal(); !used) return used.failure();
    return false;
  }
  if (credentials->name != now_.name || credentials->system != now_.system) {
    return Fail(ErrorCode::kInvalidArgument, path_ + " now belongs to " + credentials->name);
  }
  if (const auto used = Use(std::move(*credentials), external_); !used) return used.failure();
  return true;
}

}  // namespace meridian::io
