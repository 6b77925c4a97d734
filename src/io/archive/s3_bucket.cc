#include "io/archive/s3_bucket.h"

#include <algorithm>
#include <utility>

#include "io/archive/s3_xml.h"

namespace meridian::io {
namespace {

constexpr std::uint64_t kS3PartBytes = 8 << 20;
constexpr std::uint64_t kS3PartsMax = 10'000;

void AddS3Entries(const XmlTree& page, const std::string& prefix, std::vector<S3Entry>& entries) {
  for (const auto& [kind, entry] : page) {
    if (kind != "Contents" && kind != "CommonPrefixes") continue;
    std::string key = entry.get(kind == "Contents" ? "Key" : "Prefix", "");
    if (key.ends_with('/')) key.pop_back();
    if (key.size() > prefix.size() && key.starts_with(prefix))
      entries.push_back({key.substr(prefix.size()), entry.get("Size", std::uint64_t{0})});
  }
}

template <class T>
Result<Done> WithoutReply(const Result<T>& reply) {
  if (!reply) return reply.failure();
  return Done{};
}

}  // namespace

Failure S3Bucket::NotUnderstood(const std::string& key) const {
  return Fail(ErrorCode::kIo, "the reply about " + link_.UrlOf(key) +
                                  " is not that of an S3 service; check AWS_ENDPOINT_URL");
}

Result<std::vector<S3Entry>> S3Bucket::List(const std::string& prefix) {
  S3Request request{.query = {{"delimiter", "/"}, {"list-type", "2"}, {"prefix", prefix}}};
  std::vector<S3Entry> entries;
  for (;;) {
    const Result<S3Reply> reply = link_.Send(request);
    if (!reply) return reply.failure();
    const XmlTree body = ParseS3Xml(reply->text);
    const auto page = body.get_child_optional("ListBucketResult");
    if (!page) return NotUnderstood(prefix);
    AddS3Entries(*page, prefix, entries);
    if (page->get("IsTruncated", "") != "true") return entries;
    const std::string token = page->get("NextContinuationToken", "");
    if (token.empty() || std::exchange(request.query["continuation-token"], token) == token)
      return NotUnderstood(prefix);
  }
}

Result<SharedFile> S3Bucket::Get(const std::string& key) {
  Result<SharedFile> file = OpenFile::Scratch();
  if (!file) return file;
  const Result<S3Reply> reply =
      link_.Send({.key = key, .into = file->get(), .absent_code = "NoSuchKey"});
  if (!reply) return reply.failure();
  return reply->is_absent ? SharedFile() : *file;
}

Result<Done> S3Bucket::Put(const std::string& key, const OpenFile& content) {
  if (content.size() <= kS3PartBytes) {
    return WithoutReply(
        link_.Send({.method = "PUT", .key = key, .from = &content, .bytes = content.size()}));
  }
  const Result<S3Reply> begun = link_.Send({"POST", key, {{"uploads", ""}}});
  if (!begun) return begun.failure();
  const std::string upload =
      ParseS3Xml(begun->text).get("InitiateMultipartUploadResult.UploadId", "");
  if (upload.empty()) return NotUnderstood(key);
  Result<Done> done = PutParts(key, content, upload);
  // The parts would take room. If they cannot be removed, the first error is the one to tell.
  if (!done) static_cast<void>(link_.Send({"DELETE", key, {{"uploadId", upload}}}));
  return done;
}

Result<Done> S3Bucket::PutParts(const std::string& key, const OpenFile& content,
                                const std::string& upload) {
  const std::uint64_t part_bytes = std::max(kS3PartBytes, content.size() / kS3PartsMax + 1);
  Bytes parts = "<CompleteMultipartUpload>";
  for (std::uint64_t at = 0; at < content.size(); at += part_bytes) {
    const std::string number = std::to_string(at / part_bytes + 1);
    const Result<S3Reply> part =
        link_.Send({.method = "PUT",
                    .key = key,
                    .query = {{"partNumber", number}, {"uploadId", upload}},
                    .from = &content,
                    .offset = at,
                    .bytes = std::min(part_bytes, content.size() - at)});
    if (!part) return part.failure();
    parts += "<Part><PartNumber>" + number + "</PartNumber><ETag>" + part->etag + "</ETag></Part>";
  }
  const Result<S3Reply> end = link_.Send({.method = "POST",
                                          .key = key,
                                          .query = {{"uploadId", upload}},
                                          .text = parts + "</CompleteMultipartUpload>",
                                          .absent_code = "NoSuchUpload"});
  if (!end) return end.failure();
  if (ParseS3Xml(end->text).count("CompleteMultipartUploadResult") != 0) return Done{};
  // An earlier try may have completed the upload, and lost its reply.
  const std::string directory = key.substr(0, key.rfind('/') + 1);
  const Result<std::vector<S3Entry>> entries = List(directory);
  if (!entries) return entries.failure();
  const auto is_it = [&](const S3Entry& entry) {
    return directory + entry.name == key && entry.bytes == content.size();
  };
  if (std::ranges::any_of(*entries, is_it)) return Done{};
  return Fail(ErrorCode::kIo, "the service has lost the parts of " + link_.UrlOf(key));
}

Result<Done> S3Bucket::Remove(const std::string& key) {
  return WithoutReply(link_.Send({.method = "DELETE", .key = key, .absent_code = "NoSuchKey"}));
}

}  // namespace meridian::io
