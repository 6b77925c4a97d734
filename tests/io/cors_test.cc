#include "io/http/cors.h"

#include <gtest/gtest.h>

#include "io/http_fixture.h"

namespace meridian::io {
namespace {

namespace http = boost::beast::http;

const WebOrigins kOneApp = {"https://app.example.com"};
const std::string kJsonAsText =
    "Content-Type: text/plain\r\nContent-Length: 15\r\n\r\n{\"value\":\"ill\"}";

HttpRequest Asking(http::verb method, const std::string& page) {
  HttpRequest request(method, "/kv/cart", 11);
  request.set(http::field::origin, page);
  return request;
}

HttpResponse ReadBy(const std::string& page, const WebOrigins& allowed) {
  HttpResponse response(http::status::ok, 11);
  AllowReading(response, page, allowed);
  return response;
}

TEST(CorsTest, ListedPagesMayReadTheAnswerWithItsHeaders) {
  const HttpResponse response = ReadBy("https://app.example.com", kOneApp);
  EXPECT_EQ(response["Access-Control-Allow-Origin"], "https://app.example.com");
  EXPECT_NE(response["Access-Control-Expose-Headers"].find("X-Meridian-Context"),
            boost::beast::string_view::npos);
  EXPECT_EQ(response["Vary"], "Origin");
  EXPECT_EQ(ReadBy("https://other.example", {"*"})["Access-Control-Allow-Origin"], "*");
}

TEST(CorsTest, OtherPagesAreToldNothing) {
  const HttpResponse response = ReadBy("https://other.example", kOneApp);
  EXPECT_EQ(response.count("Access-Control-Allow-Origin"), 0U);
  EXPECT_EQ(response["Vary"], "Origin") << "a cache must not give it to a page that may read it";
  EXPECT_EQ(ReadBy("", kOneApp)["Vary"], "Origin");
  EXPECT_EQ(ReadBy("https://app.example.com", {}).count("Vary"), 0U) << "nobody is allowed";
}

TEST(CorsTest, ABrowserIsToldWhatAListedPageMaySend) {
  HttpRequest question = Asking(http::verb::options, "https://app.example.com");
  question.set(http::field::access_control_request_method, "PUT");
  const auto answer = AnswerPage(question, kOneApp);
  ASSERT_TRUE(answer);
  EXPECT_EQ(answer->result_int(), 204U);
  EXPECT_NE((*answer)["Access-Control-Allow-Methods"].find("PATCH"),
            boost::beast::string_view::npos);
  EXPECT_NE((*answer)["Access-Control-Allow-Headers"].find("X-Meridian-Context"),
            boost::beast::string_view::npos);
  question.set(http::field::origin, "https://other.example");
  EXPECT_EQ(AnswerPage(question, kOneApp)->result_int(), 403U);
  EXPECT_EQ(AnswerPage(question, {})->result_int(), 403U);
  EXPECT_EQ(AnswerPage(question, {"*"})->result_int(), 204U);
}

TEST(CorsTest, OnlyWritesOfOtherPagesAreRefused) {
  for (const http::verb write :
       {http::verb::put, http::verb::post, http::verb::patch, http::verb::delete_}) {
    EXPECT_FALSE(AnswerPage(Asking(write, "https://app.example.com"), kOneApp));
    for (const char* const other : {"https://other.example", "null", "https://app.example.com:8"}) {
      const auto refusal = AnswerPage(Asking(write, other), kOneApp);
      ASSERT_TRUE(refusal) << other;
      EXPECT_EQ(refusal->result_int(), 403U);
    }
  }
  EXPECT_FALSE(AnswerPage(Asking(http::verb::get, "https://other.example"), kOneApp));
}

TEST(CorsTest, NoPageMayOperateTheSystem) {
  Shape shape;
  EXPECT_FALSE(RefuseOperation(shape));
  shape.page = Page::kTopology;
  EXPECT_FALSE(RefuseOperation(shape));
  shape.write = true;
  EXPECT_TRUE(RefuseOperation(shape));
  shape = {};
  shape.page = Page::kAudit;
  EXPECT_TRUE(RefuseOperation(shape));
}

// A form of a foreign page is sent without a question, and its text may be JSON.
TEST(CorsTest, AFormOfAForeignPageWritesNothing) {
  HttpExtras extras;
  extras.cors = [] { return kOneApp; };
  FakeNode node({}, std::move(extras));
  RawClient client(node.port());
  client.Send("PUT /kv/a HTTP/1.1\r\nHost: x\r\nOrigin: https://other.example\r\n" + kJsonAsText);
  const auto refused = client.Read();
  EXPECT_EQ(refused.status, 403);
  EXPECT_NE(refused.body.find("cors"), std::string::npos) << refused.body;
  client.Send("GET /kv/a HTTP/1.1\r\nHost: x\r\nOrigin: https://app.example.com\r\n\r\n");
  EXPECT_EQ(client.Read().status, 404);
  client.Send("PUT /kv/a HTTP/1.1\r\nHost: x\r\nOrigin: https://app.example.com\r\n" + kJsonAsText);
  EXPECT_EQ(client.Read().status, 200);
  client.Send(
      "OPTIONS /kv/a HTTP/1.1\r\nHost: x\r\nOrigin: https://app.example.com\r\n"
      "Access-Control-Request-Method: PUT\r\n\r\n");
  EXPECT_EQ(client.Read().status, 204);
  client.Send("PUT /kv/a HTTP/1.1\r\nHost: x\r\n" + kJsonAsText);
  EXPECT_EQ(client.Read().status, 200) << "who is no web page says no origin";
}

}  // namespace
}  // namespace meridian::io
