// The credentials, the date and the first two signatures are those of Amazon's published examples.
// Nothing is sent here. tests/buckets checks the signatures that arrive at a service.

#include "io/archive/s3_signature.h"

#include <gmock/gmock.h>

namespace meridian::io {
namespace {

class S3SignatureTest : public testing::Test {
 protected:
  SignedS3Request Get(const std::string& path,
                      const std::map<std::string, std::string>& query) const {
    return SignS3Request({"GET", "examplebucket.s3.amazonaws.com", path, query, empty_hash_},
                         settings_, WallTime(std::chrono::seconds(1'369'353'600)));
  }

  const std::string empty_hash_ =
      "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855";
  S3Settings settings_{.region = "us-east-1",
                       .key_id = "AKIAIOSFODNN7EXAMPLE",
                       .secret = "wJalrXUtnFEMI/K7MDENG/bPxRfiCYEXAMPLEKEY"};
};

TEST_F(S3SignatureTest, AListingIsSignedAsPublished) {
  const SignedS3Request sent = Get("/", {{"prefix", "J"}, {"max-keys", "2"}});
  EXPECT_EQ(sent.target, "/?max-keys=2&prefix=J");
  EXPECT_THAT(sent.headers,
              testing::ElementsAre(
                  "host: examplebucket.s3.amazonaws.com", "x-amz-content-sha256: " + empty_hash_,
                  "x-amz-date: 20130524T000000Z",
                  "authorization: AWS4-HMAC-SHA256 "
                  "Credential=AKIAIOSFODNN7EXAMPLE/20130524/us-east-1/s3/aws4_request, "
                  "SignedHeaders=host;x-amz-content-sha256;x-amz-date, "
                  "Signature=34b48302e7b5fa45bde8084f4b7868a86f0a534bc59db6670ed5711ef69dc6f7"));
}

TEST_F(S3SignatureTest, AParameterWithoutAValueIsSignedAsPublished) {
  EXPECT_THAT(
      Get("/", {{"lifecycle", ""}}).headers.back(),
      testing::EndsWith("fea454ca298b7da1c68078a5d1bdbfbbe0d65c699e0f91ac7a200a0136783543"));
}

// This signature was computed with Python's hmac and urllib.parse.quote.
TEST_F(S3SignatureTest, PathsAndQueriesAreEncodedOnceAndASessionTokenIsNot) {
  settings_.session_token = "t+/=%";
  const std::string odd = "a+b/c=d e%2B&?#*~é";
  const SignedS3Request sent = Get('/' + odd, {{"token", odd}, {"é", ""}});
  EXPECT_EQ(sent.target,
            "/a%2Bb/c%3Dd%20e%252B%26%3F%23%2A~%C3%A9"
            "?%C3%A9=&token=a%2Bb%2Fc%3Dd%20e%252B%26%3F%23%2A~%C3%A9");
  EXPECT_THAT(sent.headers, testing::Contains("x-amz-security-token: t+/=%"));
  EXPECT_THAT(
      sent.headers.back(),
      testing::EndsWith("35c088c3142063a9076e00ad34019179317d376525a1888bf80229048bb661ec"));
}

TEST_F(S3SignatureTest, APathIsNotNormalized) {
  EXPECT_EQ(Get("/a//b/../c", {}).target, "/a//b/../c");
}

}  // namespace
}  // namespace meridian::io
