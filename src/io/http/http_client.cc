#include "io/http/http_client.h"

#include <curl/curl.h>
#include <nlohmann/json.hpp>

#include <boost/beast/core/string.hpp>

#include "io/http/access_refusal.h"
#include "io/security/environment_credentials.h"
#include "io/url/url_encoding.h"

namespace meridian::io {
namespace {

// More than any answer of ours; a stranger on the port must not fill our memory.
constexpr std::size_t kReplyMax = std::size_t{256} << 20;

struct ListDeleter {
  void operator()(curl_slist* list) const { curl_slist_free_all(list); }
};
using CurlHeaders = std::unique_ptr<curl_slist, ListDeleter>;

void Append(CurlHeaders& list, const std::string& line) {
  curl_slist* longer = curl_slist_append(list.get(), line.c_str());
  MERIDIAN_CHECK(longer != nullptr);  // out of memory
  (void)list.release();
  list.reset(longer);
}

std::size_t OnBody(const char* data, std::size_t, std::size_t size, void* user) {
  Bytes& body = static_cast<HttpReply*>(user)->body;
  if (body.size() + size > kReplyMax) return 0;
  body.append(data, size);
  return size;
}

std::size_t OnHeader(const char* data, std::size_t, std::size_t size, void* user) {
  constexpr std::string_view kName = "X-Meridian-Context:";
  std::string_view line(data, size);
  if (line.size() < kName.size() || !boost::beast::iequals(line.substr(0, kName.size()), kName)) {
    return size;
  }
  line.remove_prefix(kName.size());
  while (line.starts_with(' ')) line.remove_prefix(1);
  while (line.ends_with('\n') || line.ends_with('\r')) line.remove_suffix(1);
  static_cast<HttpReply*>(user)->context = line;
  return size;
}

// libcurl adds the machine's directory of authorities to a blob, unless that is turned off too.
bool TrustOnly(CURL* curl, std::string authorities) {
  curl_blob blob{authorities.data(), authorities.size(), CURL_BLOB_COPY};
  const char* const none = nullptr;
  // A TLS backend that lacks this option has no such directory.
  const CURLcode directory = curl_easy_setopt(curl, CURLOPT_CAPATH, none);
  return !authorities.empty() && (directory == CURLE_OK || directory == CURLE_NOT_BUILT_IN) &&
         curl_easy_setopt(curl, CURLOPT_CAINFO, none) == CURLE_OK &&
         curl_easy_setopt(curl, CURLOPT_CAINFO_BLOB, &blob) == CURLE_OK;
}

void SetMethodAndBody(CURL* curl, const HttpCall& call) {
  if (call.method == "HEAD") {
    curl_easy_setopt(curl, CURLOPT_NOBODY, 1L);
  } else if (call.method == "PUT" || !call.body.empty()) {
    curl_easy_setopt(curl, CURLOPT_POSTFIELDSIZE_LARGE, static_cast<curl_off_t>(call.body.size()));
    curl_easy_setopt(curl, CURLOPT_POSTFIELDS, call.body.data());
  }
  curl_easy_setopt(curl, CURLOPT_CUSTOMREQUEST, call.method.c_str());
}

void NoteAccessRefusal(CURLcode code, long status, const Bytes& body) {
  if (code == CURLE_PEER_FAILED_VERIFICATION) {
    LastAccessRefusal().Set(
        "a server's certificate failed verification; it may have expired or name another host, or "
        "the credentials file may be older than the last rotation");
  }
  if (status != 401 && status != 403) return;
  const auto error = nlohmann::json::parse(body, nullptr, false);
  if (!error.contains("message") || !error["message"].is_string()) return;
  LastAccessRefusal().Set("access was denied: " + error["message"].get<std::string>());
}

}  // namespace

struct HttpClient::Handle {
  Handle() : curl(curl_easy_init()) { MERIDIAN_CHECK(curl != nullptr); }
  ~Handle() { curl_easy_cleanup(curl); }
  Handle(const Handle&) = delete;
  Handle& operator=(const Handle&) = delete;

  CURL* curl;
};

HttpClient::HttpClient(std::string base_url, std::chrono::milliseconds timeout)
    : handle_(std::make_unique<Handle>()), base_url_(std::move(base_url)), timeout_(timeout) {}
HttpClient::~HttpClient() = default;
HttpClient::HttpClient(HttpClient&&) noexcept = default;
HttpClient& HttpClient::operator=(HttpClient&&) noexcept = default;

Result<HttpReply> HttpClient::Fetch(const HttpCall& call) {
  CURL* curl = handle_->curl;
  HttpReply reply;
  char cause[CURL_ERROR_SIZE] = "";
  const std::string url = base_url_ + call.path;
  CurlHeaders headers;
  Append(headers, "Expect:");  // no round trip before the body
  for (const std::string& line : call.headers) Append(headers, line);
  was_sent_ = was_cut_off_ = false;
  const bool is_encrypted = url.starts_with("https:");
  if (is_encrypted) {
    const Credentials* const own = EnvironmentCredentials();
    if (own == nullptr || !TrustOnly(curl, PemOf(own->authorities))) {
      return Fail(ErrorCode::kIo,
                  call.method + ' ' + url + ": no CA to trust; see " + kCredentialsVariable);
    }
    Append(headers, "Authorization: Bearer " + own->token);
  }

  curl_easy_setopt(curl, CURLOPT_URL, url.c_str());
  curl_easy_setopt(curl, CURLOPT_PROTOCOLS_STR, is_encrypted ? "https" : "http");
  curl_easy_setopt(curl, CURLOPT_PATH_AS_IS, 1L);  // a key may be ".."
  curl_easy_setopt(curl, CURLOPT_NOPROXY, "*");
  curl_easy_setopt(curl, CURLOPT_NOSIGNAL, 1L);
  // Otherwise a timeout waits for the lookup of a name to end.
  curl_easy_setopt(curl, CURLOPT_QUICK_EXIT, 1L);
  curl_easy_setopt(curl, CURLOPT_TIMEOUT_MS, static_cast<long>(timeout_.count()));
  curl_easy_setopt(curl, CURLOPT_ERRORBUFFER, cause);
  curl_easy_setopt(curl, CURLOPT_HTTPHEADER, headers.get());
  curl_easy_setopt(curl, CURLOPT_WRITEFUNCTION, &OnBody);
  curl_easy_setopt(curl, CURLOPT_WRITEDATA, &reply);
  curl_easy_setopt(curl, CURLOPT_HEADERFUNCTION, &OnHeader);
  curl_easy_setopt(curl, CURLOPT_HEADERDATA, &reply);
  SetMethodAndBody(curl, call);

  const CURLcode code = curl_easy_perform(curl);
  long status = 0;
  curl_easy_getinfo(curl, CURLINFO_RESPONSE_CODE, &status);
  // A token for some namespaces is denied the topology, and commands on data then do without it.
  if (status != 403 || call.path != "/topology") NoteAccessRefusal(code, status, reply.body);
  curl_off_t retry_after = 0;
  curl_easy_getinfo(curl, CURLINFO_RETRY_AFTER, &retry_after);
  long request_bytes = 0;
  curl_easy_getinfo(curl, CURLINFO_REQUEST_SIZE, &request_bytes);
  was_sent_ = request_bytes > 0;
  was_cut_off_ = code == CURLE_SSL_CONNECT_ERROR || code == CURLE_GOT_NOTHING ||
                 code == CURLE_SEND_ERROR || code == CURLE_RECV_ERROR;
  curl_easy_reset(curl);  // forgets the options, which point into this frame; keeps connections
  if (code != CURLE_OK) {
    return Fail(ErrorCode::kIo, call.method + ' ' + url + ": " +
                                    (cause[0] != '\0' ? cause : curl_easy_strerror(code)));
  }
  reply.status = static_cast<int>(status);
  reply.retry_after_s = static_cast<long>(retry_after);
  return reply;
}

std::string KeyPath(std::string_view space, ByteView key) {
  return "/ns/" + PercentEncoded(space) + "/kv/" + PercentEncoded(key);
}

}  // namespace meridian::io
