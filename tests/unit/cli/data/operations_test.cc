#include "cli/data/operations.h"

#include <gtest/gtest.h>

namespace meridian::cli {
namespace {

std::size_t CountIn(ByteView text) {
  const auto operations = ParseOperations(text, {});
  EXPECT_TRUE(operations) << operations.error().message;
  return operations ? operations->size() : 0;
}

std::string MistakeIn(ByteView text) {
  const auto operations = ParseOperations(text, {});
  EXPECT_FALSE(operations) << text;
  return operations ? "" : operations.error().message;
}

TEST(OperationsTest, ADocumentHasThemAsPostBatchTakesThem) {
  EXPECT_EQ(CountIn(R"({"operations": [{"op": "get", "key": "a"},
                                       {"op": "add", "key": "cart", "member": "milk"}]})"),
            2U);
  EXPECT_EQ(CountIn(R"({"operations": []})"), 0U);
}

TEST(OperationsTest, EachMayStandOnALineOfItsOwn) {
  EXPECT_EQ(CountIn("{\"op\": \"get\", \"key\": \"a\"}"), 1U);
  EXPECT_EQ(CountIn("{\"op\": \"get\", \"key\": \"a\"}\r\n\n{\"op\": \"count\", \"key\": \"a\"}\n"),
            2U);
}

TEST(OperationsTest, LinesMayEndInCr) {
  EXPECT_EQ(CountIn("{\"op\": \"get\", \"key\": \"a\"}\r{\"op\": \"get\", \"key\": \"b\"}\r"), 2U);
}

TEST(OperationsTest, ASyntaxErrorInADocumentHasItsOwnLine) {
  EXPECT_TRUE(MistakeIn("{\n\"operations\": [\n{},\n]}").starts_with("line 4: invalid JSON"));
}

TEST(OperationsTest, MoreThanARequestMayHaveAreTaken) {
  std::string lines;
  for (int i = 0; i < 2500; ++i) lines += "{\"op\": \"get\", \"key\": \"a\"}\n";
  EXPECT_EQ(CountIn(lines), 2500U);
}

TEST(OperationsTest, AMistakeIsToldWithItsPlace) {
  EXPECT_NE(MistakeIn("{\"op\": \"get\", \"key\": \"a\"}\n{\"op\": \"get\"}").find("line 2"),
            std::string::npos);
  EXPECT_NE(MistakeIn(R"({"operations": [{"op": "get", "key": "a"}, {"op": "got"}]})")
                .find("operation 2"),
            std::string::npos);
  EXPECT_NE(MistakeIn("milk").find("expected"), std::string::npos);
  EXPECT_NE(MistakeIn("").find("expected"), std::string::npos);
  EXPECT_NE(MistakeIn(R"({"operations": {}})").find("expected"), std::string::npos);
}

}  // namespace
}  // namespace meridian::cli
