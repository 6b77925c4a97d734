#include "io/archive/s3_link.h"

#include <curl/curl.h>
#include <openssl/evp.h>

#include <algorithm>
#include <array>
#include <boost/algorithm/hex.hpp>
#include <cstdio>
#include <optional>
#include <utility>

#include "base/base64url.h"
#include "io/archive/s3_signature.h"
#include "io/archive/s3_xml.h"
#include "io/loop/clocks.h"
#include "io/process/this_process.h"

namespace meridian::io {
namespace {

constexpr std::size_t kS3TextBytesMax = 8 << 20;  // A page of a listing has a tenth of this.
constexpr std::size_t kS3PieceBytes = 64 << 10;
constexpr long kS3ConnectSeconds = 10;
constexpr long kS3SilenceSeconds = 60;
constexpr Duration kS3FirstPause = std::chrono::milliseconds(100);
constexpr Duration kS3LongestPause = std::chrono::seconds(8);

struct BucketAddress {
  std::string origin;  // This is the URL without its path.
  std::string host;    // This is the value of the Host header.
  std::string path;    // This is decoded, and ends with a slash.
};

Result<BucketAddress> ParseBucketAddress(const std::string& url) {
  const std::unique_ptr<CURLU, decltype(&curl_url_cleanup)> parsed(curl_url(), curl_url_cleanup);
  MERIDIAN_CHECK(parsed != nullptr);
  CURLUcode code = curl_url_set(parsed.get(), CURLUPART_URL, url.c_str(), 0);
  const auto part_of = [&](CURLUPart part, unsigned flags) {
    char* text = nullptr;
    if (code == CURLUE_OK) code = curl_url_get(parsed.get(), part, &text, flags);
    const std::unique_ptr<char, decltype(&curl_free)> owned(text, curl_free);
    return std::string(owned ? text : "");
  };
  const std::size_t host_at = url.find_first_not_of('/', url.find('/'));
  BucketAddress address{.origin = url.substr(0, url.find('/', host_at)),
                        .host = part_of(CURLUPART_HOST, CURLU_PUNYCODE),
                        .path = part_of(CURLUPART_PATH, CURLU_URLDECODE)};
  const std::string port = part_of(CURLUPART_PORT, CURLU_NO_DEFAULT_PORT);
  if (!port.empty()) address.host += ':' + port;
  if (code == CURLUE_OK || code == CURLUE_NO_PORT) return address;
  return Fail(ErrorCode::kInvalidArgument,
              std::string(curl_url_strerror(code)) + "; check AWS_ENDPOINT_URL");
}

std::uint64_t BodySizeOf(const S3Request& request) {
  return request.from != nullptr ? request.bytes : request.text.size();
}

Result<Bytes> PieceOfBody(const S3Request& request, std::uint64_t at, std::size_t most) {
  const std::size_t size = std::min<std::uint64_t>(most, BodySizeOf(request) - at);
  if (request.from == nullptr) return request.text.substr(at, size);
  return request.from->ReadAt(request.offset + at, size);
}

// Returns no bytes if OpenSSL does not offer the algorithm.
Result<Bytes> DigestOfBody(const S3Request& request, const EVP_MD* algorithm) {
  const std::unique_ptr<EVP_MD_CTX, decltype(&EVP_MD_CTX_free)> context(EVP_MD_CTX_new(),
                                                                        EVP_MD_CTX_free);
  bool is_hashed = context && EVP_DigestInit_ex(context.get(), algorithm, nullptr) == 1;
  for (std::uint64_t at = 0; is_hashed && at < BodySizeOf(request); at += kS3PieceBytes) {
    const Result<Bytes> piece = PieceOfBody(request, at, kS3PieceBytes);
    if (!piece) return piece.failure();
    is_hashed = EVP_DigestUpdate(context.get(), piece->data(), piece->size()) == 1;
  }
  std::array<unsigned char, EVP_MAX_MD_SIZE> hash{};
  unsigned size = 0;
  is_hashed = is_hashed && EVP_DigestFinal_ex(context.get(), hash.data(), &size) == 1;
  return is_hashed ? Bytes(hash.begin(), hash.begin() + size) : Bytes();
}

struct BodyDigests {
  std::string sha256_hex;
  std::string md5_base64;  // A bucket with Object Lock requires this of each upload.
};

Result<BodyDigests> DigestsOfBody(const S3Request& request) {
  const Result<Bytes> sha256 = DigestOfBody(request, EVP_sha256());
  if (!sha256) return sha256.failure();
  MERIDIAN_CHECK(!sha256->empty());
  const Result<Bytes> md5 = request.method == "PUT" ? DigestOfBody(request, EVP_md5()) : Bytes();
  if (!md5) return md5.failure();
  return BodyDigests{boost::algorithm::hex_lower(*sha256), ToBase64(*md5)};
}

// How one try of a request has ended.
struct S3Outcome {
  Result<S3Reply> result;
  bool may_pass = false;
};

S3Outcome OutcomeOfRefusal(long status, const XmlTree& body) {
  const std::string code = body.get("Error.Code", "");
  std::string why = "HTTP status " + std::to_string(status);
  if (!code.empty()) why = code + ": " + body.get("Error.Message", why);
  // MinIO calls it an internal error if its disk fills during an upload.
  if (status == 507 || code.ends_with("QuotaExceeded") ||
      why.find("no space left on device") != std::string::npos) {
    return {Fail(ErrorCode::kIo, "the bucket is full (" + why + ')')};
  }
  // A multipart upload that fails at its end says so after a status of 200.
  if (status >= 500 || status == 200 || status == 408 || status == 429 ||
      code == "RequestTimeout" || code == "IncompleteBody" || code == "BadDigest" ||
      code == "XAmzContentSHA256Mismatch") {
    return {Fail(ErrorCode::kIo, why), true};
  }
  if (status / 100 == 3) why += "; check AWS_ENDPOINT_URL and AWS_REGION";
  return {Fail(ErrorCode::kInvalidArgument, why)};
}

S3Outcome OutcomeOfSilence(CURLcode code, const std::string& why) {
  if (code == CURLE_PEER_FAILED_VERIFICATION || code == CURLE_SSL_CACERT_BADFILE)
    return {Fail(ErrorCode::kInvalidArgument, why + "; AWS_CA_BUNDLE names the CAs to trust")};
  if (code == CURLE_URL_MALFORMAT)
    return {Fail(ErrorCode::kInvalidArgument, why + "; check AWS_ENDPOINT_URL")};
  return {Fail(ErrorCode::kIo, why), true};
}

}  // namespace

// A handle of libcurl, and the try that it is running.
class S3Link::Transfer {
 public:
  explicit Transfer(S3Link& link) : link_(link) { MERIDIAN_CHECK(curl_ != nullptr); }

  S3Outcome Try(const S3Request& request, const BodyDigests& digests) {
    request_ = &request;
    sent_ = received_ = 0;
    resumed_at_ = request.into != nullptr ? request.into->size() : 0;
    text_.clear();
    failure_.reset();
    cause_.front() = '\0';
    curl_easy_reset(curl_.get());
    Configure();
    if (const auto done = AddressAndSign(digests); !done) return {done.failure()};
    Wire();
    const CURLcode code = curl_easy_perform(curl_.get());
    if (failure_) return {*failure_};
    if (code != CURLE_OK)
      return OutcomeOfSilence(code, cause_[0] != '\0' ? cause_.data() : curl_easy_strerror(code));
    const XmlTree body = IsSuccess() && request.method != "POST" ? XmlTree() : ParseS3Xml(text_);
    if (IsSuccess() && body.count("Error") == 0) return {S3Reply{std::move(text_), Etag()}};
    if (!request.absent_code.empty() && body.get("Error.Code", "") == request.absent_code)
      return {S3Reply{{}, {}, true}};
    return OutcomeOfRefusal(Status(), body);
  }

 private:
  template <class Value>
  void Set(CURLoption option, Value value) {
    if (curl_easy_setopt(curl_.get(), option, value) != CURLE_OK)
      failure_ = Fail(ErrorCode::kInvalidArgument, "libcurl refuses one of its options");
  }
  void AddHeader(const std::string& line) {
    headers_.reset(curl_slist_append(headers_.release(), line.c_str()));
    MERIDIAN_CHECK(headers_ != nullptr);
  }
  long Status() const {
    long status = 0;
    curl_easy_getinfo(curl_.get(), CURLINFO_RESPONSE_CODE, &status);
    return status;
  }
  bool IsSuccess() const { return Status() / 100 == 2; }
  std::string Etag() const {
    curl_header* header = nullptr;
    const CURLHcode code = curl_easy_header(curl_.get(), "ETag", 0, CURLH_HEADER, -1, &header);
    return code == CURLHE_OK ? header->value : "";
  }

  void Configure() {
    const S3Settings& settings = link_.settings_;
    Set(CURLOPT_CUSTOMREQUEST, request_->method.c_str());
    Set(CURLOPT_PROTOCOLS_STR, "http,https");
    Set(CURLOPT_NOSIGNAL, 1L);
    Set(CURLOPT_QUICK_EXIT, 1L);
    Set(CURLOPT_CONNECTTIMEOUT, kS3ConnectSeconds);
    Set(CURLOPT_LOW_SPEED_LIMIT, 1L);
    Set(CURLOPT_LOW_SPEED_TIME, kS3SilenceSeconds);
    if (resumed_at_ != 0) Set(CURLOPT_RANGE, (std::to_string(resumed_at_) + '-').c_str());
    if (!settings.authorities.empty()) Set(CURLOPT_CAINFO, settings.authorities.c_str());
  }
  Result<Done> AddressAndSign(const BodyDigests& digests) {
    const Result<BucketAddress> bucket = ParseBucketAddress(link_.settings_.UrlOf(link_.bucket_));
    if (!bucket) return bucket.failure();
    const SignedS3Request sent =
        SignS3Request({request_->method, bucket->host, bucket->path + request_->key,
                       request_->query, digests.sha256_hex, digests.md5_base64},
                      link_.settings_, Now().wall);
    headers_.reset();
    for (const std::string& line : sent.headers) AddHeader(line);
    Set(CURLOPT_HTTPHEADER, headers_.get());
    Set(CURLOPT_URL, (bucket->origin + sent.target).c_str());
    Set(CURLOPT_PATH_AS_IS, 1L);
    return Done{};
  }
  void Wire() {
    Set(CURLOPT_ERRORBUFFER, cause_.data());
    Set(CURLOPT_WRITEFUNCTION, &OnReceived);
    Set(CURLOPT_WRITEDATA, this);
    if (request_->method != "PUT" && request_->method != "POST") return;
    Set(CURLOPT_UPLOAD, 1L);
    Set(CURLOPT_INFILESIZE_LARGE, static_cast<curl_off_t>(BodySizeOf(*request_)));
    Set(CURLOPT_READFUNCTION, &OnRoomToSend);
    Set(CURLOPT_READDATA, this);
    Set(CURLOPT_SEEKFUNCTION, &OnRewind);
    Set(CURLOPT_SEEKDATA, this);
  }

  static std::size_t OnRoomToSend(char* room, std::size_t, std::size_t size, void* user) {
    Transfer& self = *static_cast<Transfer*>(user);
    const Result<Bytes> piece = PieceOfBody(*self.request_, self.sent_, size);
    if (!piece) {
      self.failure_ = piece.failure();
      return CURL_READFUNC_ABORT;
    }
    self.link_.cap_.Pace(piece->size());
    self.sent_ += piece->size();
    return piece->copy(room, size);
  }
  static int OnRewind(void* user, curl_off_t offset, int) {
    static_cast<Transfer*>(user)->sent_ = static_cast<std::uint64_t>(offset);
    return CURL_SEEKFUNC_OK;
  }
  static std::size_t OnReceived(const char* data, std::size_t, std::size_t size, void* user) {
    Transfer& self = *static_cast<Transfer*>(user);
    self.link_.cap_.Pace(size);
    const Result<Done> taken = self.Take({data, size});
    if (!taken) self.failure_ = taken.failure();
    return taken ? size : 0;
  }
  Result<Done> Take(ByteView piece) {
    if (request_->into != nullptr && IsSuccess()) {
      // A service may ignore the range, and send all of it again.
      const std::uint64_t start = Status() == 206 ? resumed_at_ : 0;
      return request_->into->WriteAt(start + std::exchange(received_, received_ + piece.size()),
                                     piece);
    }
    text_ += piece;
    if (text_.size() <= kS3TextBytesMax) return Done{};
    return Fail(ErrorCode::kIo, "the reply is too large for one of an S3 service");
  }

  S3Link& link_;
  std::unique_ptr<curl_slist, decltype(&curl_slist_free_all)> headers_{nullptr,
                                                                       curl_slist_free_all};
  std::array<char, CURL_ERROR_SIZE> cause_{};
  std::unique_ptr<CURL, decltype(&curl_easy_cleanup)> curl_{curl_easy_init(), curl_easy_cleanup};
  const S3Request* request_ = nullptr;
  std::uint64_t sent_ = 0;
  std::uint64_t received_ = 0;
  std::uint64_t resumed_at_ = 0;
  Bytes text_;
  std::optional<Failure> failure_;  // This is one on our side, which no other try would mend.
};

S3Link::S3Link(S3Settings settings, std::string bucket, RateCap& cap)
    : settings_(std::move(settings)), bucket_(std::move(bucket)), cap_(cap) {}

S3Link::~S3Link() = default;

std::unique_ptr<S3Link::Transfer> S3Link::TakeTransfer() {
  const std::scoped_lock lock(mutex_);
  if (idle_.empty()) return std::make_unique<Transfer>(*this);
  std::unique_ptr<Transfer> transfer = std::move(idle_.back());
  idle_.pop_back();
  return transfer;
}

Result<S3Reply> S3Link::Send(const S3Request& request) {
  const Result<BodyDigests> digests = DigestsOfBody(request);
  if (!digests) return digests.failure();
  std::unique_ptr<Transfer> transfer = TakeTransfer();
  S3Outcome outcome = transfer->Try(request, *digests);
  Duration pause = kS3FirstPause;
  int tries = 1;
  for (; outcome.may_pass && tries < settings_.attempts; ++tries) {
    SleepFor(std::exchange(pause, std::min(2 * pause, kS3LongestPause)));
    outcome = transfer->Try(request, *digests);
  }
  const std::scoped_lock lock(mutex_);
  idle_.push_back(std::move(transfer));
  if (outcome.result) return std::move(outcome.result);
  const Error& error = outcome.result.error();
  const char* const attempt = request.method == "GET"      ? "cannot read "
                              : request.method == "DELETE" ? "cannot remove "
                                                           : "cannot write ";
  return Fail(error.code, attempt + UrlOf(request.key) + ": " + error.message +
                              (tries == 1 ? "" : " (tried " + std::to_string(tries) + " times)"));
}

}  // namespace meridian::io
