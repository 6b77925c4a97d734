#include "io/http/type_routes.h"

#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "base/base64url.h"
#include "io/http_calls.h"
#include "support/commands.h"

namespace meridian::io {
namespace {

namespace http = boost::beast::http;
using test::As;

const auto kGetVerb = http::verb::get;
const auto kPutVerb = http::verb::put;
const auto kPostVerb = http::verb::post;
const auto kPatchVerb = http::verb::patch;
const auto kDeleteVerb = http::verb::delete_;

std::string MessageOf(const HttpResponse& response) {
  return nlohmann::json::parse(response.body())["message"];
}

// The commands of a batch.
std::vector<api::Command> CommandsOf(const Route& route) {
  std::vector<api::Command> commands;
  for (const Bytes& encoded : As<api::Batch>(route.command).commands) {
    Result<api::Command> command = api::DecodeCommand(encoded);
    EXPECT_TRUE(command);
    if (command) commands.push_back(std::move(*command));
  }
  return commands;
}

TEST(TypeRoutesTest, PathsAreSplitBeforeTheyAreDecoded) {
  const auto member = As<api::Get>(Routed(kGetVerb, "/ns/shop/set/a%2Fb/c%2Fd?R=2").command);
  EXPECT_EQ(member.space, "shop");
  EXPECT_EQ(member.key, "a/b");
  EXPECT_EQ(member.element, api::MemberElement("c/d"));
  EXPECT_EQ(member.options.replicas, 2);
  const auto of_key = As<api::GetCounter>(Routed(kGetVerb, "/counter/a%2Fb").command);
  EXPECT_EQ(of_key.key, "a/b");
  EXPECT_EQ(of_key.element, api::CounterElement());
}

TEST(TypeRoutesTest, APathWithTooManyOrEmptyNamesIsRefused) {
  const std::pair<const char*, const char*> cases[] = {
      {"/set/a/b/c", "%2F"},         {"/counter/a/b", "%2F"},   {"/set/", "key is empty"},
      {"/set//b", "key is empty"},   {"/set/a/", "name after"}, {"/map/a/", "name after"},
      {"/counter/", "key is empty"}, {"/set/a/%zz", "%25"},
  };
  for (const auto& [target, words] : cases) {
    const HttpResponse response = Refused(kGetVerb, target);
    EXPECT_EQ(response.result_int(), 400U) << target;
    EXPECT_NE(MessageOf(response).find(words), std::string::npos) << response.body();
  }
}

TEST(TypeRoutesTest, AnIncrementCountsOnceUnderItsId) {
  const auto increment = [](const std::string& target, const std::string& body) {
    return As<api::Increment>(Routed(kPostVerb, target, body).command);
  };
  const auto plain = increment("/counter/a", "");
  EXPECT_EQ(plain.by, 1);
  EXPECT_EQ(plain.contributor, "");
  EXPECT_TRUE(plain.returns_value);
  const auto with_id = increment("/counter/a?return=none", R"({"by": -5, "id": "0.order-17"})");
  EXPECT_EQ(with_id.by, -5);
  EXPECT_EQ(with_id.total, -5);
  EXPECT_EQ(with_id.nth, 1U);
  EXPECT_EQ(with_id.contributor, "0.order-17");
  EXPECT_FALSE(with_id.returns_value);
  EXPECT_EQ(increment("/map/a/visits", "{}").element, api::FieldElement("visits"));
}

TEST(TypeRoutesTest, AMemberIsPutWithoutAValue) {
  const auto put = [](const std::string& target, const std::string& body = "") {
    return As<api::Put>(Routed(kPutVerb, target, body).command);
  };
  EXPECT_EQ(put("/set/cart/milk").element, api::MemberElement("milk"));
  EXPECT_EQ(put("/set/cart/milk").expires_in_ms, 0U);
  EXPECT_EQ(put("/set/cart/milk?TTL=5").expires_in_ms, 5000U);
  EXPECT_EQ(put("/set/cart/milk", R"({"expires_in": 6})").expires_in_ms, 6000U);
  const auto removed = As<api::Delete>(Routed(kDeleteVerb, "/set/cart/milk").command);
  EXPECT_EQ(removed.element, api::MemberElement("milk"));
}

TEST(TypeRoutesTest, AFieldIsWrittenAsAKeyIs) {
  const auto put = As<api::Put>(
      Routed(kPutVerb, "/map/u/name", "Ada",
             {{"Content-Type", "application/octet-stream"}, {"X-Meridian-Context", "c"}})
          .command);
  EXPECT_EQ(put.element, api::FieldElement("name"));
  EXPECT_EQ(put.value, "Ada");
  EXPECT_EQ(put.context, "c");
  const Route in_json = Routed(kPutVerb, "/map/u/name", R"({"value": "Ada", "expires_in": 5})");
  EXPECT_EQ(As<api::Put>(in_json.command).expires_in_ms, 5000U);
  EXPECT_EQ(in_json.shape.page, Page::kKey);
  // With a context what it covers goes, without one all of the field.
  const Route seen = Routed(kDeleteVerb, "/map/u/name", R"({"context": "c"})");
  EXPECT_EQ(As<api::Delete>(seen.command).element, api::FieldElement("name"));
  const auto all = As<api::Clear>(Routed(kDeleteVerb, "/map/u/name").command);
  EXPECT_EQ(all.kind, api::Kind::kMap);
  EXPECT_EQ(all.element, api::FieldElement("name"));
}

TEST(TypeRoutesTest, AFieldIsReadWithItsCounter) {
  const auto list = As<api::List>(Routed(kGetVerb, "/map/u/name").command);
  EXPECT_EQ(list.kind, api::Kind::kMap);
  EXPECT_EQ(list.from, "name");
  EXPECT_EQ(list.to, Bytes("name\0", 5));
  EXPECT_EQ(list.limit, 1U);
}

TEST(TypeRoutesTest, PagesSayWhereTheyBeginAndHowLongTheyAre) {
  const auto list = As<api::List>(
      Routed(kGetVerb, "/map/u?limit=5&after=" + ToBase64Url("m\xff") + "&from=a&to=b&reverse=true")
          .command);
  EXPECT_EQ(list.limit, 5U);
  EXPECT_EQ(list.after, "m\xff");
  EXPECT_EQ(list.from, "a");
  EXPECT_EQ(list.to, "b");
  EXPECT_TRUE(list.reverse);
  const auto clear =
      As<api::Clear>(Routed(kDeleteVerb, "/set/u?after=" + ToBase64Url("x")).command);
  EXPECT_EQ(clear.kind, api::Kind::kSet);
  EXPECT_EQ(clear.after, "x");
  EXPECT_EQ(As<api::Clear>(Routed(kDeleteVerb, "/counter/u").command).kind, api::Kind::kCounter);
  const auto keys = As<api::ListKeys>(
      Routed(kGetVerb, "/ns/shop/keys?prefix=user%2F&limit=7&Timeout-Ms=9").command);
  EXPECT_EQ(keys.space, "shop");
  EXPECT_EQ(keys.prefix, "user/");
  EXPECT_EQ(keys.limit, 7U);
  EXPECT_EQ(keys.timeout_ms, 9U);
}

TEST(TypeRoutesTest, SeveralMembersAreOneBatch) {
  const Route route =
      Routed(kPostVerb, "/set/cart",
             R"({"add": ["milk", {"value": "//4=", "encoding": "base64"}], "remove": ["tea"]})");
  EXPECT_EQ(route.shape.shown, Shown::kAll);
  const std::vector<api::Command> commands = CommandsOf(route);
  ASSERT_EQ(commands.size(), 3U);
  EXPECT_EQ(As<api::Put>(commands[0]).element, api::MemberElement("milk"));
  EXPECT_EQ(As<api::Put>(commands[1]).element, api::MemberElement("\xff\xfe"));
  EXPECT_EQ(As<api::Delete>(commands[2]).element, api::MemberElement("tea"));
}

TEST(TypeRoutesTest, SeveralFieldsAreOneBatch) {
  const std::vector<api::Command> commands = CommandsOf(Routed(
      kPatchVerb, "/map/u", R"({"a": "Ada", "b": {"value": "x", "context": "c"}, "c": null})"));
  ASSERT_EQ(commands.size(), 3U);
  EXPECT_EQ(As<api::Put>(commands[0]).value, "Ada");
  EXPECT_EQ(As<api::Put>(commands[0]).element, api::FieldElement("a"));
  EXPECT_EQ(As<api::Put>(commands[1]).context, "c");
  EXPECT_EQ(As<api::Clear>(commands[2]).element, api::FieldElement("c"));
}

TEST(TypeRoutesTest, ABatchHasOperationsOfEveryKind) {
  const Route route = Routed(kPostVerb, "/ns/shop/batch?R=1&W=3", R"({"operations": [
      {"op": "put", "key": "k", "value": "v", "context": "c", "expires_in": 5},
      {"op": "get", "key": "k"},
      {"op": "delete", "key": "k"},
      {"op": "add", "key": "s", "member": "m", "expires_in": 6},
      {"op": "contains", "key": "s", "member": "m"},
      {"op": "remove", "key": "s", "member": "m"},
      {"op": "increment", "key": "n", "by": 2, "id": "0.x"},
      {"op": "count", "key": "n"},
      {"op": "put", "key": "u", "field": "f", "value": "v"},
      {"op": "get", "key": "u", "field": "f"},
      {"op": "delete", "key": "u", "field": "f"}]})");
  const std::vector<api::Command> all = CommandsOf(route);
  ASSERT_EQ(all.size(), 11U);
  const auto put = As<api::Put>(all[0]);
  EXPECT_EQ(put.space, "shop");
  EXPECT_EQ(put.options.replicas, 3);
  EXPECT_EQ(put.context, "c");
  EXPECT_EQ(put.expires_in_ms, 5000U);
  EXPECT_EQ(As<api::Get>(all[1]).options.replicas, 1);
  As<api::Delete>(all[2]);
  EXPECT_EQ(As<api::Put>(all[3]).expires_in_ms, 6000U);
  EXPECT_EQ(As<api::Get>(all[4]).element, api::MemberElement("m"));
  EXPECT_EQ(As<api::Delete>(all[5]).element, api::MemberElement("m"));
  EXPECT_EQ(As<api::Increment>(all[6]).total, 2);
  EXPECT_EQ(As<api::GetCounter>(all[7]).element, api::CounterElement());
  EXPECT_EQ(As<api::Put>(all[8]).element, api::FieldElement("f"));
  EXPECT_EQ(As<api::List>(all[9]).from, "f");
  EXPECT_EQ(As<api::Clear>(all[10]).element, api::FieldElement("f"));
  const std::vector<Shown> shown = {Shown::kWritten, Shown::kValue,  Shown::kWritten,
                                    Shown::kWritten, Shown::kMember, Shown::kWritten,
                                    Shown::kCount,   Shown::kCount,  Shown::kWritten,
                                    Shown::kField,   Shown::kRemoved};
  EXPECT_EQ(route.shape.each, shown);
  EXPECT_TRUE(route.shape.write);
}

std::string BatchOf(std::size_t operations) {
  std::string body = R"({"operations": [)";
  for (std::size_t i = 0; i < operations; ++i) {
    body += (i == 0 ? "" : ",") + std::string(R"({"op": "get", "key": "k"})");
  }
  return body + "]}";
}

TEST(TypeRoutesTest, ABatchIsBounded) {
  EXPECT_EQ(CommandsOf(Routed(kPostVerb, "/batch", BatchOf(1000))).size(), 1000U);
  EXPECT_NE(MessageOf(Refused(kPostVerb, "/batch", BatchOf(1001))).find("at most 1000"),
            std::string::npos);
}

TEST(TypeRoutesTest, WhatIsWrongIsSaid) {
  struct Case {
    http::verb method;
    const char* target;
    std::string body;
    const char* words;
  };
  const Case cases[] = {
      {kPostVerb, "/counter/a", R"({"by": 1.5})", "\"by\" must be a whole number"},
      {kPostVerb, "/counter/a", R"({"by": 9223372036854775808})", "\"by\" must be a whole number"},
      {kPostVerb, "/counter/a", R"({"by": "5"})", "\"by\" must be a whole number"},
      {kPostVerb, "/counter/a", R"({"id": 5})", "\"id\" must be a string"},
      {kPostVerb, "/counter/a", R"({"id": ""})", "\"id\" is empty"},
      {kPostVerb, "/counter/a", R"({"amount": 5})", "unknown member"},
      {kPostVerb, "/counter/a", "5", "must be empty or JSON"},
      {kPostVerb, "/counter/a?return=all", "", "return must be none"},
      {kPostVerb, "/counter/a?TTL=5", "", "nothing else expires"},
      {kGetVerb, "/counter/a?Consistency=each_quorum", "", "each_quorum"},
      {kGetVerb, "/counter/a?limit=5", "", "unknown query parameter"},
      {kDeleteVerb, "/counter/a", "{}", "takes no body"},
      {kPutVerb, "/set/a/b", R"({"value": "x"})", "unknown member"},
      {kPutVerb, "/set/a/b?TTL=5", R"({"expires_in": 6})", "differs from TTL"},
      {kPostVerb, "/set/a", "{}", "must be JSON"},
      {kPostVerb, "/set/a", R"({"add": "milk"})", "must be a list"},
      {kPostVerb, "/set/a", R"({"add": [5]})", "must be a string"},
      {kPostVerb, "/set/a", R"({"add": [""]})", "member is empty"},
      {kPostVerb, "/set/a", R"({"add": ["x"], "remove": ["x"]})", "both"},
      {kGetVerb, "/set/a?limit=0", "", "1 to 10000"},
      {kGetVerb, "/set/a?limit=10001", "", "1 to 10000"},
      {kGetVerb, "/set/a?after=%25", "", "after must be"},
      {kGetVerb, "/set/a?reverse=yes", "", "true or false"},
      {kPatchVerb, "/map/a", R"({"x": 5})", "field \"x\""},
      {kPatchVerb, "/map/a", R"({"x": {"value": "a", "by": 5}})", "unknown member \"by\""},
      {kGetVerb, "/keys?R=1", "", "no meaning"},
      {kPostVerb, "/batch", "[]", "operations"},
      {kPostVerb, "/batch", R"({"operations": [{"op": "get", "key": "a"}, {"op": "list"}]})",
       "operation 2: \"op\" must be"},
      {kPostVerb, "/batch", R"({"operations": [{"op": "get", "key": "a", "value": "b"}]})",
       "operation 1: unknown member \"value\""},
      {kPostVerb, "/batch", R"({"operations": [{"op": "add", "key": "a"}]})", "no \"member\""},
      {kPostVerb, "/batch", R"({"operations": [{"op": "get"}]})", "no \"key\""},
      {kPostVerb, "/batch",
       R"({"operations": [{"op": "delete", "key": "u", "field": "f", "context": ""}]})",
       "context is empty"},
      {kPatchVerb, "/map/a", R"({"x": {"value": "a", "context": ""}})", "context is empty"},
  };
  for (const Case& test : cases) {
    const HttpResponse response = Refused(test.method, test.target, test.body);
    EXPECT_EQ(response.result_int(), 400U) << test.target;
    EXPECT_NE(MessageOf(response).find(test.words), std::string::npos)
        << test.target << ' ' << test.body << ": " << response.body();
  }
}

TEST(TypeRoutesTest, AMethodThatIsNotOfferedIsToldWhichAre) {
  const HttpResponse response = Refused(kPatchVerb, "/counter/a");
  EXPECT_EQ(response.result_int(), 405U);
  EXPECT_EQ(response[http::field::allow], "GET, HEAD, PUT, POST, DELETE");
}

}  // namespace
}  // namespace meridian::io
