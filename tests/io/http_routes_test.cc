#include "io/http/http_routes.h"

#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "io/http/openapi_description.h"
#include "io/http_calls.h"
#include "support/commands.h"

namespace meridian::io {
namespace {

namespace http = boost::beast::http;
using test::As;
using Json = nlohmann::json;
using api::Level;

const std::string kRawType = "application/octet-stream";

TEST(HttpRoutesTest, TheKeyIsEverythingAfterKvWithPercentsDecoded) {
  struct Case {
    std::string target;
    std::string space;
    Bytes key;
  };
  const Case cases[] = {
      {"/kv/a", "default", "a"},
      {"/kv/a/b", "default", "a/b"},
      {"/kv/a%2Fb", "default", "a/b"},
      {"/kv/a%2fb/", "default", "a/b/"},
      {"/kv//", "default", "/"},
      {"/kv/..", "default", ".."},
      {"/kv/a+b", "default", "a+b"},
      {"/kv/%00%FF", "default", Bytes("\0\xff", 2)},
      {"/kv/a%3Fb?R=1", "default", "a?b"},
      {"/kv/a?", "default", "a"},
      {"/kv/kv/a", "default", "kv/a"},
      {"/ns/packages/kv/bash=5.2", "packages", "bash=5.2"},
      {"/ns/a%20b/kv/ns/x/kv/y", "a b", "ns/x/kv/y"},
      {"http://127.0.0.1:7101/kv/a", "default", "a"},
  };
  for (const Case& test : cases) {
    const Route route = Routed(http::verb::get, test.target);
    EXPECT_EQ(route.shape.page, Page::kKey) << test.target;
    const auto get = As<api::Get>(route.command);
    EXPECT_EQ(get.space, test.space) << test.target;
    EXPECT_EQ(get.key, test.key) << test.target;
  }
}

TEST(HttpRoutesTest, RegionReadinessTakesItsParametersInAnyOrder) {
  EXPECT_FALSE(Routed(http::verb::get, "/ready/region?max_lag=2").shape.fails_if_cut_off);
  As<api::GetRegionReadiness>(Routed(http::verb::get, "/ready/region?cut_off=fail").command);
  for (const std::string query : {"cut_off=fail&max_lag=2", "max_lag=2&cut_off=fail"}) {
    const Route route = Routed(http::verb::get, "/ready/region?" + query);
    EXPECT_TRUE(route.shape.fails_if_cut_off);
    EXPECT_EQ(As<api::GetRegionReadinessWithin>(route.command).max_lag_ms, 2000U);
  }
  for (const std::string query : {"cut_off", "cut_off=yes", "cut_off=fail&cut_off=fail"}) {
    const HttpRequest request(http::verb::get, "/ready/region?" + query, 11);
    EXPECT_EQ(std::get<HttpResponse>(RouteRequest(request, 1000)).result_int(), 400U);
  }
}

TEST(HttpRoutesTest, PagesAskTheMachineForWhatTheyShow) {
  EXPECT_EQ(Routed(http::verb::get, "/health").shape.page, Page::kHealth);
  As<api::GetReadiness>(Routed(http::verb::get, "/ready").command);
  As<api::GetMetrics>(Routed(http::verb::get, "/metrics").command);
  As<api::GetStatus>(Routed(http::verb::head, "/status").command);
  As<api::GetTopology>(Routed(http::verb::get, "/topology").command);
  const auto copy = As<api::GetCopy>(Routed(http::verb::get, "/ns/cart/ring/a%2Fb").command);
  EXPECT_EQ(copy.space, "cart");
  EXPECT_EQ(copy.key, "a/b");
}

TEST(HttpRoutesTest, SizesAreAPartOfTheTopologyThatIsOnlyRead) {
  const auto from = [](const std::string& target) {
    return As<api::GetPartitionSizes>(Routed(http::verb::get, target).command).from;
  };
  EXPECT_EQ(from("/topology/sizes/1/40"), (crdt::PartitionKey{{1}, {40}}));
  EXPECT_EQ(from("/topology/sizes"), crdt::PartitionKey{});
  EXPECT_EQ(Refused(http::verb::put, "/topology/sizes?version=2").result_int(), 405U);
  for (const char* place : {"/", "/1", "/1/", "/x/1", "/1/70000", "/1/2x", "/-1/2"}) {
    const std::string target = "/topology/sizes" + std::string(place);
    EXPECT_EQ(Refused(http::verb::get, target).result_int(), 400U) << target;
  }
}

TEST(HttpRoutesTest, AChangeOfTheTopologyNamesItsEpoch) {
  const auto apply =
      As<api::ApplyTopology>(Routed(http::verb::put, "/topology?version=2", "file").command);
  EXPECT_EQ(apply.epoch, 2U);
  EXPECT_EQ(apply.file, "file");
  const Route back = Routed(http::verb::delete_, "/topology?version=3");
  EXPECT_EQ(As<api::TakeBackTopology>(back.command).epoch, 3U);
  EXPECT_TRUE(back.shape.write);
  for (const char* query : {"", "?version=", "?version=x", "?version=-1", "?version=2x", "?epoch=2",
                            "?version=99999999999999999999"}) {
    const std::string target = "/topology" + std::string(query);
    EXPECT_EQ(Refused(http::verb::put, target, "file").result_int(), 400U) << target;
  }
}

TEST(HttpRoutesTest, AnAuditIsBegunByAPost) {
  EXPECT_FALSE(As<api::BeginAudit>(Routed(http::verb::post, "/audit").command).rebuild);
  EXPECT_TRUE(As<api::BeginAudit>(Routed(http::verb::post, "/audit/rebuild").command).rebuild);
  const HttpResponse refused = Refused(http::verb::get, "/audit");
  EXPECT_EQ(refused.result_int(), 405U);
  EXPECT_EQ(refused[http::field::allow], "POST");
}

TEST(HttpRoutesTest, APathThatIsNotOfferedIsNotFoundAndNamed) {
  for (const char* target : {"/", "/kv", "/counter", "/sets/a", "/keys/a", "/ns/x", "/ns/x/health",
                             "/healthy", "/health/", "*", "//kv/a", "/KV/a"}) {
    const HttpResponse response = Refused(http::verb::get, target);
    EXPECT_EQ(response.result_int(), 404U) << target;
    const Json body = Json::parse(response.body());
    EXPECT_EQ(body["error"], "not_found");
    EXPECT_NE(body["message"].get<std::string>().find("unknown path " + std::string(target)),
              std::string::npos);
  }
}

TEST(HttpRoutesTest, AMethodThatIsNotOfferedIsToldWhichAre) {
  const HttpResponse key = Refused(http::verb::post, "/kv/a");
  EXPECT_EQ(key.result_int(), 405U);
  EXPECT_EQ(key[http::field::allow], "GET, HEAD, PUT, DELETE");
  EXPECT_EQ(Json::parse(key.body())["error"], "method_not_allowed");
  const HttpResponse page = Refused(http::verb::put, "/status");
  EXPECT_EQ(page.result_int(), 405U);
  EXPECT_EQ(page[http::field::allow], "GET, HEAD");
}

TEST(HttpRoutesTest, APutTakesItsValueFromJson) {
  struct Case {
    std::string body;
    Bytes value;
  };
  const Case cases[] = {
      {R"({"value": "milk"})", "milk"},
      {R"({"value": ""})", ""},
      {R"({"value": "\u00fc\u0000\n"})", Bytes("\xc3\xbc\0\n", 4)},
      {R"({"value": "//4=", "encoding": "base64"})", "\xff\xfe"},
  };
  for (const Case& test : cases) {
    const Route route = Routed(http::verb::put, "/kv/a", test.body);
    EXPECT_EQ(As<api::Put>(route.command).value, test.value) << test.body;
    EXPECT_TRUE(route.shape.write);
    EXPECT_FALSE(route.shape.context_header);
  }
}

TEST(HttpRoutesTest, ARawPutTakesTheBodyAsItIs) {
  const Bytes value("{\"value\"\0\xff", 10);
  const Route route =
      Routed(http::verb::put, "/kv/a", value,
             {{"Content-Type", "Application/Octet-Stream; x=y"}, {"X-Meridian-Context", "token"}});
  EXPECT_EQ(As<api::Put>(route.command).value, value);
  EXPECT_EQ(As<api::Put>(route.command).context, "token");
  EXPECT_TRUE(route.shape.context_header);
  EXPECT_FALSE(route.shape.raw);
}

TEST(HttpRoutesTest, APutSaysForHowManySecondsItsValueLasts) {
  const auto expiry = [](const std::string& target, const std::string& body,
                         const Headers& headers = {}) {
    return As<api::Put>(Routed(http::verb::put, target, body, headers).command).expires_in_ms;
  };
  const std::string plain = R"({"value": "x"})";
  const std::string for_a_minute = R"({"value": "x", "expires_in": 60})";
  EXPECT_EQ(expiry("/kv/a", plain), 0U);
  EXPECT_EQ(expiry("/kv/a", for_a_minute), 60'000U);
  EXPECT_EQ(expiry("/kv/a?ttl=5", plain), 5000U);
  EXPECT_EQ(expiry("/kv/a", "x", {{"TTL", "315360000"}, {"Content-Type", kRawType}}),
            315'360'000'000U);
  EXPECT_EQ(expiry("/kv/a?TTL=60", for_a_minute), 60'000U);
  EXPECT_EQ(Refused(http::verb::put, "/kv/a?TTL=5", for_a_minute).result_int(), 400U);
  for (const char* bad : {"0", "1.5", "-1", "", "315360001", "x"}) {
    EXPECT_EQ(Refused(http::verb::put, "/kv/a", plain, {{"TTL", bad}}).result_int(), 400U) << bad;
  }
  EXPECT_EQ(Refused(http::verb::delete_, "/kv/a?TTL=5").result_int(), 400U);
}

TEST(HttpRoutesTest, TheContextComesFromHeaderOrBody) {
  const std::string context = "token";
  const std::string in_body = R"({"value": "x", "context": ")" + context + "\"}";
  const Headers in_header = {{"x-meridian-context", context}};
  const std::string only_context = R"({"context": ")" + context + "\"}";
  const auto put = [](const std::string& body, const Headers& headers = {}) {
    return As<api::Put>(Routed(http::verb::put, "/kv/a", body, headers).command).context;
  };
  const auto erase = [](const std::string& body, const Headers& headers = {}) {
    return As<api::Delete>(Routed(http::verb::delete_, "/kv/a", body, headers).command).context;
  };
  EXPECT_EQ(put(in_body), "token");
  EXPECT_EQ(put(in_body, in_header), "token");
  EXPECT_EQ(erase(only_context), "token");
  EXPECT_EQ(erase("", in_header), "token");
  EXPECT_EQ(erase(""), "");
}

TEST(HttpRoutesTest, AcceptDecidesWhetherTheAnswerIsRaw) {
  const auto raw = [](const char* accept) {
    return Routed(http::verb::get, "/kv/a", "", {{"Accept", accept}}).shape.raw;
  };
  EXPECT_TRUE(raw("application/octet-stream"));
  EXPECT_TRUE(raw("application/json;q=0.5 , application/OCTET-stream ;q=1"));
  EXPECT_FALSE(raw("*/*"));
  EXPECT_FALSE(raw("application/octet-streams"));
  EXPECT_FALSE(raw("application/json, application/octet-stream;q=0.5"));
  EXPECT_FALSE(raw("application/octet-stream; q=0"));
  const Headers in_two = {{"Accept", "text/plain"}, {"Accept", "application/octet-stream"}};
  EXPECT_TRUE(Routed(http::verb::get, "/kv/a", "", in_two).shape.raw);
  EXPECT_FALSE(Routed(http::verb::get, "/kv/a").shape.raw);
  EXPECT_TRUE(Routed(http::verb::head, "/kv/a").shape.context_header);
}

TEST(HttpRoutesTest, ParametersComeFromTheQueryOrFromHeaders) {
  struct Case {
    http::verb method;
    std::string target;
    Headers headers;
    Level level;
    int replicas;
    std::uint32_t timeout_ms;
  };
  const auto get = http::verb::get;
  const auto put = http::verb::put;
  const Case cases[] = {
      {get, "/kv/a", {}, Level::kLocalQuorum, 0, 0},
      {get, "/kv/a?R=2", {}, Level::kLocalQuorum, 2, 0},
      {get, "/kv/a?r=2&", {}, Level::kLocalQuorum, 2, 0},
      {get, "/kv/a", {{"R", "3"}}, Level::kLocalQuorum, 3, 0},
      {get, "/kv/a?R=1", {{"R", "3"}}, Level::kLocalQuorum, 1, 0},
      {get, "/kv/a?W=2", {{"R", "3"}}, Level::kLocalQuorum, 3, 0},
      {put, "/kv/a?R=2&W=255", {}, Level::kLocalQuorum, 255, 0},
      {get, "/kv/a?Consistency=one", {}, Level::kOne, 0, 0},
      {get, "/kv/a?Consistency=all&W=2", {}, Level::kAll, 0, 0},
      {put, "/kv/a", {{"consistency", "each_quorum"}}, Level::kEachQuorum, 0, 0},
      {put, "/kv/a?Consistency=local%5Fquorum", {}, Level::kLocalQuorum, 0, 0},
      {get, "/kv/a?Timeout-Ms=60000", {}, Level::kLocalQuorum, 0, 60'000},
      {get, "/kv/a", {{"Timeout-Ms", "1"}}, Level::kLocalQuorum, 0, 1},
  };
  for (const Case& test : cases) {
    const Route route =
        Routed(test.method, test.target, test.method == put ? R"({"value":""})" : "", test.headers);
    const auto options = api::OnKeyOf(std::get<api::KeyCommand>(route.command)).options;
    EXPECT_EQ(options.level, test.level) << test.target;
    EXPECT_EQ(options.replicas, test.replicas) << test.target;
    EXPECT_EQ(options.timeout_ms, test.timeout_ms) << test.target;
  }
}

TEST(HttpRoutesTest, WhatIsWrongWithAnAddressOrAParameterIsSaid) {
  const std::pair<const char*, const char*> cases[] = {
      {"/kv/", "key is empty"},
      {"/kv/%", "%25"},
      {"/kv/%4", "%25"},
      {"/kv/%zz", "%25"},
      {"/kv/%+1", "%25"},
      {"/kv/%-1", "%25"},
      {"/ns//kv/a", "namespace is empty"},
      {"/kv/a?R=0", "R must be"},
      {"/kv/a?R=256", "R must be"},
      {"/kv/a?W=x", "W must be"},
      {"/kv/a?R=", "R must be"},
      {"/kv/a?R", "R must be"},
      {"/kv/a?Timeout-Ms=60001", "1 to 60000"},
      {"/kv/a?Timeout-Ms=-5", "1 to 60000"},
      {"/kv/a?Timeout-Ms=99999999999999", "1 to 60000"},
      {"/kv/a?Consistency=quorum", "local_quorum"},
      {"/kv/a?Consistency=one&R=1", "exclude"},
      {"/kv/a?TTL=5", "TTL belongs to a PUT"},
      {"/kv/a?X-Meridian-Session=", "begin a session"},
      {"/kv/a?consistncy=one", "unknown query parameter"},
      {"/kv/a?R=%g0", "%25"},
      {"/kv/a?R=1&r=2", "twice"},
      {"/status?node=us-east-2", "no query parameters"},
      {"/metrics?name=x", "no query parameters"},
      {"/ring/a?R=2", "no query parameters"},
      {"/topology?version=2", "no query parameters"},
  };
  for (const auto& [target, words] : cases) {
    const HttpResponse response = Refused(http::verb::get, target);
    EXPECT_EQ(response.result_int(), 400U) << target;
    const Json body = Json::parse(response.body());
    EXPECT_EQ(body["error"], "bad_request");
    EXPECT_NE(body["message"].get<std::string>().find(words), std::string::npos)
        << target << ": " << body["message"];
  }
  EXPECT_EQ(Refused(http::verb::get, "/kv/a", "", {{"TTL", "5"}}).result_int(), 400U);
}

TEST(HttpRoutesTest, WhatIsWrongWithABodyIsSaid) {
  const std::pair<std::string, const char*> cases[] = {
      {"", "must be JSON"},
      {"milk", "application/octet-stream"},
      {"[1]", "must be JSON"},
      {"{\"value\": \"\xff\"}", "must be JSON"},
      {"{\"value\": \"\\ud800\"}", "must be JSON"},
      {R"({"value": "a"} x)", "must be JSON"},
      {std::string(100'000, '['), "must be JSON"},
      {"{}", "no \"value\""},
      {R"({"value": 5})", "\"value\" must be a string"},
      {R"({"value": "a", "ttl": 5})", "unknown member \"ttl\""},
      {R"({"value": "a", "encoding": "hex"})", "\"encoding\""},
      {R"({"value": "a", "encoding": "base64"})", "not base64"},
      {R"({"value": "a", "context": null})", "\"context\" must be a string"},
      {R"({"value": "a", "context": ""})", "context is empty"},
      {R"({"value": "a", "value": "b"})", "\"value\" is there twice"},
      {R"({"value": "a", "expires_in": 1.5})", "whole number"},
      {R"({"value": "a", "expires_in": "5"})", "whole number"},
      {R"({"value": "a", "expires_in": 0})", "from 1 to 315360000"},
      {R"({"value": "a", "expires_in": 315360001})", "from 1 to 315360000"},
      {R"({"value": "a", "expires_in": 18446744073709551615})", "from 1 to 315360000"},
  };
  for (const auto& [text, words] : cases) {
    const HttpResponse response = Refused(http::verb::put, "/kv/a", text);
    EXPECT_EQ(response.result_int(), 400U) << text;
    const Json body = Json::parse(response.body());
    EXPECT_NE(body["message"].get<std::string>().find(words), std::string::npos)
        << text << ": " << body["message"];
  }
}

TEST(HttpRoutesTest, ADeleteRefusesAValueAndTwoDifferentContexts) {
  EXPECT_EQ(Refused(http::verb::delete_, "/kv/a", R"({"value": "x"})").result_int(), 400U);
  EXPECT_EQ(Refused(http::verb::delete_, "/kv/a", "x").result_int(), 400U);
  EXPECT_EQ(Refused(http::verb::delete_, "/kv/a", R"({"context": "AAAA"})",
                    {{"X-Meridian-Context", "BBBB"}})
                .result_int(),
            400U);
}

TEST(HttpRoutesTest, AHeaderThatAsksForWhatIsNotOfferedIsRefused) {
  struct Case {
    http::verb method;
    Headers headers;
    unsigned status;
    const char* words;
  };
  const auto get = http::verb::get;
  const auto put = http::verb::put;
  const auto del = http::verb::delete_;
  const Case cases[] = {
      {put, {{"If-None-Match", "\"v1\""}}, 400, "the only If-None-Match of a write is *"},
      {put, {{"If-Match", "a"}, {"If-None-Match", "*"}}, 400, "exclude each other"},
      {put, {{"If-Match", "a"}, {"X-Meridian-Context", "a"}}, 400, "nowhere else"},
      {put, {{"If-Match", "a, *"}}, 400, "separated by commas"},
      {del, {{"If-Unmodified-Since", "Tue, 01 Dec 2026 10:00:00 GMT"}}, 501, "conditional"},
      {get, {{"Range", "bytes=0-3"}}, 501, "as a whole"},
      {put, {{"Content-Range", "bytes 0-3/10"}}, 501, "as a whole"},
      {put, {{"Content-MD5", "Q2hlY2s="}}, 501, "not verified"},
      {put, {{"Idempotency-Key", "1"}}, 501, "Idempotency-Key is not offered"},
      {get, {{"X-HTTP-Method-Override", "DELETE"}}, 501, "that method itself"},
      {put, {{"Content-Encoding", "gzip"}}, 415, "Content-Encoding gzip"},
      {put, {{"Content-Encoding", "identity"}, {"Content-Encoding", "br"}}, 415, "br"},
      {put, {{"W", "1"}, {"W", "3"}}, 400, "W was sent twice"},
      {put, {{"X-Meridian-Contxt", "token"}}, 400, "unknown header X-Meridian-Contxt"},
      {del, {{"X-Meridian-Context", ""}}, 400, "context is empty"},
      {get, {{"X-Meridian-Context", "token"}}, 400, "belongs to a PUT or a DELETE"},
  };
  for (const Case& test : cases) {
    const std::string body = test.method == put ? R"({"value": "x"})" : "";
    const HttpResponse response = Refused(test.method, "/kv/a", body, test.headers);
    EXPECT_EQ(response.result_int(), test.status) << test.words;
    EXPECT_NE(Json::parse(response.body())["message"].get<std::string>().find(test.words),
              std::string::npos)
        << test.words << ": " << response.body();
  }
  const HttpResponse coded = Refused(put, "/topology?version=2", "x", {{"Content-Encoding", "br"}});
  EXPECT_EQ(coded[http::field::accept_encoding], "identity");
}

TEST(HttpRoutesTest, WritesMayHaveConditions) {
  const auto write = [](http::verb method, const char* target, const char* body, Headers headers) {
    const Route route = Routed(method, target, body, headers);
    const auto& on_key = std::get<api::KeyCommand>(route.command);
    return std::get<api::WriteIf>(std::get<api::WriteCommand>(on_key));
  };
  const std::string body = R"({"value": "x", "expires_in": 3})";
  const auto absent = write(http::verb::put, "/kv/a", body.c_str(), {{"If-None-Match", "*"}});
  EXPECT_EQ(absent.condition, api::Condition::kAbsent);
  EXPECT_EQ(absent.value, "x");
  EXPECT_EQ(absent.expires_in_ms, 3000U);
  const auto unchanged = write(http::verb::delete_, "/kv/a", "", {{"if-match", "\"AbX\""}});
  EXPECT_EQ(unchanged.condition, api::Condition::kUnchanged);
  EXPECT_EQ(unchanged.context, "\"AbX\"");
  EXPECT_FALSE(unchanged.value);
  const auto field = write(http::verb::put, "/map/a/f", body.c_str(), {{"If-Match", "*"}});
  EXPECT_EQ(field.condition, api::Condition::kPresent);
  EXPECT_EQ(field.element, api::FieldElement("f"));
}

TEST(HttpRoutesTest, HeadersThatAnyAnswerSatisfiesAreServed) {
  const Headers headers = {
      {"If-None-Match", "\"kept\""}, {"If-Modified-Since", "Tue, 01 Dec 2026 10:00:00 GMT"},
      {"Accept-Encoding", "gzip"},   {"Accept-Language", "en"},
      {"Prefer", "return=minimal"},  {"Cache-Control", "no-cache"}};
  Routed(http::verb::get, "/kv/a", "", headers);
  Routed(http::verb::put, "/kv/a", R"({"value": "x"})", {{"Content-Encoding", "identity"}});
}

TEST(HttpRoutesTest, ABodyThatNobodyWouldReadIsRefused) {
  const auto refuses = [](http::verb method, const char* target) {
    return Refused(method, target, R"({"rebuild": true})").result_int() == 400U;
  };
  EXPECT_TRUE(refuses(http::verb::get, "/kv/a"));
  EXPECT_TRUE(refuses(http::verb::post, "/audit"));
  EXPECT_TRUE(refuses(http::verb::delete_, "/topology?version=2"));
}

// What the description says of a path, up to the next one.
std::string DescriptionOf(std::string_view path) {
  const std::string text = kOpenApiDescription;
  const std::size_t begin = text.find("\n  " + std::string(path) + ":\n");
  if (begin == std::string::npos) return "";
  const std::size_t end = std::min(text.find("\n  /", begin + 1), text.find("\ncomponents:"));
  return text.substr(begin, end - begin);
}

TEST(HttpRoutesTest, EveryPathAndMethodIsDescribed) {
  const std::pair<std::string_view, std::string> methods[] = {{"GET", "get:"},
                                                              {"PUT", "put:"},
                                                              {"POST", "post:"},
                                                              {"PATCH", "patch:"},
                                                              {"DELETE", "delete:"}};
  EXPECT_GT(OfferedPaths().size(), 15U);
  for (const OfferedPath& offered : OfferedPaths()) {
    const std::string description = DescriptionOf(offered.path);
    EXPECT_NE(description, "") << offered.path;
    for (const auto& [method, name] : methods) {
      const bool is_offered = offered.methods.find(method) != std::string_view::npos;
      const bool is_described = description.find("\n    " + name) != std::string::npos;
      EXPECT_EQ(is_offered, is_described) << offered.path << ' ' << method;
    }
  }
  EXPECT_EQ(Routed(http::verb::get, "/openapi.yaml").shape.page, Page::kOpenApi);
}

}  // namespace
}  // namespace meridian::io
