#include "cli/data/json_documents.h"

#include <gmock/gmock.h>

namespace meridian::cli {
namespace {

// Returns the records as "key=value|", or the error.
std::string DocumentsOutcome(const Bytes& text, const ColumnOptions& options) {
  const auto found = ParseRecords(text, std::nullopt, options);
  if (!found) return found.error().message;
  std::string shown;
  for (const Record& record : found->records) shown += record.key + '=' + record.value + '|';
  return shown;
}

TEST(JsonDocumentsTest, AWholeDocumentIsStoredAsItWasWritten) {
  const Bytes first = R"({"z": {"id": 1, "a": [[{}]]}, "id": "c\u00e9", "price": 9.90})";
  const Bytes second = R"({"id":123456789012345678901234567890})";
  EXPECT_EQ(DocumentsOutcome("\r\n " + first + " \r\n\r\n\xef\xbb\xbf" + second,
                             {.key_column = "id", .row_as_json = true}),
            "cé=" + first + "|123456789012345678901234567890=" + second + '|');
}

TEST(JsonDocumentsTest, OnlyAStringIsUnquoted) {
  const ColumnOptions options{.key_column = "id", .value_column = "v"};
  for (const Bytes value : {"9.90", "-1e-400", "true", "[1, {\"v\": 2}]", "{\"a:\": 0.10}", "{}"}) {
    EXPECT_EQ(DocumentsOutcome(R"({"id":7,"v":)" + value + '}', options), "7=" + value + '|');
    EXPECT_EQ(DocumentsOutcome(R"({"v" : )" + value + R"( , "id": 7 })", options),
              "7=" + value + '|');
  }
  EXPECT_EQ(DocumentsOutcome(R"({"id": 7, "v": "a:\n\"", "x": null})", options), "7=a:\n\"|");
  EXPECT_EQ(DocumentsOutcome(R"({"id": 7, "value": ""})", {.key_column = "id"}), "7=|");
}

TEST(JsonDocumentsTest, ADotNamesANestedMember) {
  EXPECT_EQ(DocumentsOutcome(R"({"_id": {"$oid": "5f"}, "a": {"b": 1}, "a.b": 2})",
                             {.key_column = "_id.$oid", .value_column = "a.b"}),
            "5f=2|");
}

TEST(JsonDocumentsTest, ARefusalNamesTheLineAndTheCause) {
  const std::pair<const char*, const char*> cases[] = {
      {R"({"sku": 1, "n": 2})", "no member 'id'; pass --key-column with one of 'sku', 'n'"},
      {R"({"id": 1})", "no member 'value'"},
      {R"({"id": {"$oid": "5f"}})", "--key-column 'id.$oid'"},
      {R"({"id": null})", "neither a string nor a number"},
      {R"({"id": ""})", "the key is empty"},
      {R"({"id": 1, "id": 2})", "several members"},
      {R"({"id": 1, "value": null})", "is null"},
      {R"({"id": 1, "value": 2, "ttl": 3})", "'ttl' would be lost"},
      {R"({"id": 1, "value": 2} {})", "invalid JSON at column 23"},
      {R"({"id": 1)", "invalid JSON"},
      {R"([{"id": 1}])", "jq -c '.[]'"},
      {"7", "expected a JSON object"},
  };
  for (const auto& [line, cause] : cases) {
    EXPECT_THAT(DocumentsOutcome("{\"id\": 0, \"value\": 0}\n" + Bytes(line), {.key_column = "id"}),
                testing::AllOf(testing::StartsWith("line 2: "), testing::HasSubstr(cause)));
  }
  EXPECT_THAT(DocumentsOutcome(R"({"id": 1})", {}), testing::HasSubstr("pass --key-column"));
  EXPECT_THAT(DocumentsOutcome("// Exported\n{\"id\": 1}", {.key_column = "id"}),
              testing::HasSubstr("remove this line if JSON Lines follow"));
}

}  // namespace
}  // namespace meridian::cli
