#include "cli/data/csv_records.h"

#include <gmock/gmock.h>

namespace meridian::cli {
namespace {

// The records as "key=value|", or the error.
std::string CsvOutcome(const Bytes& text, const ColumnOptions& options = {}) {
  const auto found = ParseRecords(text, std::nullopt, options);
  if (!found) return found.error().message;
  std::string shown;
  for (const Record& record : found->records) shown += record.key + '=' + record.value + '|';
  return shown;
}

TEST(CsvRecordsTest, FieldsStayAsTheyWereWritten) {
  EXPECT_EQ(CsvOutcome("key;value\n007;1,50\nb; x \nc;5\" disk\nd;\ne;\"\"\";\r\n\""),
            "007=1,50|b= x |c=5\" disk|d=|e=\";\r\n|");
}

TEST(CsvRecordsTest, WhatSpreadsheetsAddIsIgnored) {
  for (const char* text : {"\"Value\",KEY\r1,a\r", "sep=;\r\nkey;value\r\na;1",
                           "\n,,\nkey,value,\n,,\n  \na,1,\n", "\tkey\tvalue\n\ta\t1\n"}) {
    EXPECT_EQ(CsvOutcome(text), "a=1|") << text;
  }
}

TEST(CsvRecordsTest, OptionsChooseTheHeaderAndTheColumns) {
  const Bytes text = "id,name,zip\n7,Ada,01\n";
  EXPECT_EQ(CsvOutcome(text, {.key_column = "id", .value_column = "zip"}), "7=01|");
  EXPECT_EQ(
      CsvOutcome("Users\n" + text, {.key_column = "id", .header_line = 2, .row_as_json = true}),
      R"(7={"id":"7","name":"Ada","zip":"01"}|)");
  EXPECT_THAT(CsvOutcome("key,a,a\n1,2,3", {.row_as_json = true}), testing::HasSubstr("several"));
}

TEST(CsvRecordsTest, AFirstColumnWithoutANameIsLeftOutOnlyIfItNumbersTheRows) {
  const ColumnOptions rows{.key_column = "sku", .row_as_json = true};
  for (const char* text :
       {",sku,n\n0,a,x\n7,b,y\n", "\"\";\"sku\";\"n\"\n\"1\";a;x\n\"2\";b;y\n"}) {
    EXPECT_EQ(CsvOutcome(text, rows), R"(a={"sku":"a","n":"x"}|b={"sku":"b","n":"y"}|)") << text;
    EXPECT_THAT(ParseRecords(text, std::nullopt, rows)->notice, testing::HasSubstr("row numbers"));
  }
  EXPECT_EQ(CsvOutcome(",key,value\n0,a,x\n"), "a=x|");
  const Bytes cars = ",sku\n911,a\nFiat 128,b\n";
  EXPECT_EQ(CsvOutcome(cars, rows), R"(a={"":"911","sku":"a"}|b={"":"Fiat 128","sku":"b"}|)");
  EXPECT_EQ(CsvOutcome(cars, {.key_column = "", .value_column = "sku"}), "911=a|Fiat 128=b|");
}

TEST(CsvRecordsTest, ARowMayLeaveOutItsLastEmptyFields) {
  const Bytes releases = "version,series,eol\n1.1,buzz,1997\n,sid\n";
  EXPECT_EQ(CsvOutcome(releases, {.key_column = "series", .row_as_json = true}),
            R"(buzz={"version":"1.1","series":"buzz","eol":"1997"}|)"
            R"(sid={"version":"","series":"sid","eol":""}|)");
  EXPECT_EQ(CsvOutcome(releases, {.key_column = "series", .value_column = "eol"}),
            "buzz=1997|sid=|");
  EXPECT_EQ(CsvOutcome("key,value\na\n\"b;c\""), "a=|b;c=|");
  EXPECT_THAT(ParseRecords("key,value\na,1\nb\nc", std::nullopt, {})->notice,
              testing::StartsWith("line 3 "));
}

TEST(CsvRecordsTest, ARefusalNamesTheLineAndTheCause) {
  const std::pair<const char*, const char*> cases[] = {
      {"id,name\n1,a", "^line 1: .*--key-column"},
      {"key,name\n1,a", "^line 1: .*--value-column"},
      {"key,value,ttl\na,b,9", "^line 1: column 'ttl' would be lost"},
      {"key,value,Value\na,b,c", "^line 1: several columns"},
      {"key,value;key\na,b;c", "^line 1: .*several delimiters"},
      {"Report\n\nkey,value\na,1", "^line 1: .*--header-line 3"},
      {"key,value\ra,\"1\r\n2\"\rb,1,50", "^line 4: .*this row has 3"},
      {"key,value\na;1", "^line 2: .*another delimiter"},
      {"value,key\n1", "^line 2: the key is empty"},
      {"key,value,\na,1,50", "^line 2: .*no name"},
      {"key,value\na,\"1\nb,2", "^line 2: .*never closed"},
      {"key,value\na,\"1\"x", "^line 2: .*followed by 'x'"},
      {"key,value\n,1", "^line 2: the key is empty"},
      {"key, value\na, 1", "^line 2: .*padding"},
      {"key,value\na,1\n\xef\xbb\xbfkey,value", "^line 3: the header is repeated"},
      {"key,value\ra,caf\xe9", "^line 2: .*UTF-8.*--encoding"},
      {",key,value\n0,a,1\nFiat,b,2", "^line 2: .*no name.*--value-column"},
  };
  for (const auto& [text, error] : cases)
    EXPECT_THAT(CsvOutcome(text), testing::ContainsRegex(error));
}

}  // namespace
}  // namespace meridian::cli
