#include "cli/data/records.h"

#include <gmock/gmock.h>

namespace meridian::cli {
namespace {

TEST(RecordsTest, AParagraphIsOneRecordUnderNameAndVersion) {
  const Bytes first =
      "Package: 0ad\nArchitecture: amd64\nVersion: 0.0.26-3\nDescription: game\n .\n";
  const Bytes second = "Package: zsh\nVersion: 5.9\n";
  const auto found = ParseRecords("\n" + first + "\n\n" + second, RecordFormat::kDpkg);
  ASSERT_TRUE(found);
  ASSERT_EQ(found->records.size(), 2U);
  EXPECT_EQ(found->records[0], (Record{"0ad/0.0.26-3", first}));
  EXPECT_EQ(found->records[1], (Record{"zsh/5.9", second}));
  EXPECT_EQ(found->bytes, first.size() + second.size() + 12 + 7);
}

TEST(RecordsTest, AParagraphWithoutAVersionIsNamedByItsLine) {
  const auto found = ParseRecords("Package: a\nVersion: 1\n\nPackage: b\n", RecordFormat::kDpkg);
  ASSERT_FALSE(found);
  EXPECT_NE(found.error().message.find("line 4"), std::string::npos) << found.error().message;
}

TEST(RecordsTest, TheLastRecordOfAKeyReplacesTheOthers) {
  const auto found = ParseRecords("a\t1\nb\t2\na\t3\n", RecordFormat::kLines);
  ASSERT_TRUE(found);
  EXPECT_EQ(found->duplicates, 1U);
  ASSERT_EQ(found->records.size(), 2U);
  EXPECT_EQ(found->records[0], (Record{"b", "2"}));
  EXPECT_EQ(found->records[1], (Record{"a", "3"}));
}

TEST(RecordsTest, ALineMayHaveAnEmptyValueButNotAnEmptyKey) {
  EXPECT_TRUE(ParseRecords("a\t", RecordFormat::kLines));
  EXPECT_FALSE(ParseRecords("\tvalue", RecordFormat::kLines));
  EXPECT_FALSE(ParseRecords("no tab", RecordFormat::kLines));
}

TEST(RecordsTest, JsonLinesAreWhatAGetShowsWithTheKey) {
  const std::pair<const char*, Record> cases[] = {
      {R"({"key": "k", "value": "a\nb"})", {"k", "a\nb"}},
      {R"({"key": "k", "value": "//4=", "encoding": "base64"})", {"k", "\xff\xfe"}},
      {R"({"key": "k", "value": "", "context": "AbX"})", {"k", "", "AbX"}},
  };
  for (const auto& [line, record] : cases) {
    const auto found = ParseRecords(line, RecordFormat::kJsonLines);
    ASSERT_TRUE(found) << line << found.error().message;
    EXPECT_EQ(found->records[0], record) << line;
  }
}

TEST(RecordsTest, AJsonLineIsRefusedForWhatAPutIsRefusedFor) {
  const std::pair<const char*, const char*> cases[] = {
      {"{", "expected {"},
      {"[]", "expected {"},
      {R"({"key": 1, "value": ""})", "must be a string"},
      {R"({"key": "k"})", "no \"value\""},
      {R"({"value": "a"})", "no \"key\""},
      {R"({"key": "", "value": "a"})", "no \"key\""},
      {R"({"key": "k", "value": "a", "tll": 60})", "unknown member \"tll\""},
      {R"({"key": "k", "versions": []})", "unknown member \"versions\""},
      {R"({"key": "k", "value": "a", "value": "b"})", "twice"},
      {R"({"key": "k", "value": "a", "encoding": "base64"})", "not base64"},
      {R"({"key": "k", "value": "a", "encoding": "hex"})", "encoding"},
      {R"({"key": "k", "value": "a", "context": ""})", "context"},
  };
  for (const auto& [line, words] : cases) {
    const auto found = ParseRecords("\n" + std::string(line), RecordFormat::kJsonLines);
    ASSERT_FALSE(found) << line;
    EXPECT_NE(found.error().message.find("line 2: "), std::string::npos) << found.error().message;
    EXPECT_NE(found.error().message.find(words), std::string::npos) << found.error().message;
  }
}

TEST(RecordsTest, AByteOrderMarkIsNoPartOfTheFirstKey) {
  const std::string mark = "\xef\xbb\xbf";
  const std::pair<RecordFormat, std::string> cases[] = {
      {RecordFormat::kDpkg, "Package: a\nVersion: 1\n"},
      {RecordFormat::kLines, "a/1\tx\n"},
      {RecordFormat::kJsonLines, R"({"key": "a/1", "value": "x"})"}};
  for (const auto& [format, text] : cases) {
    const auto found = ParseRecords(mark + text, format);
    ASSERT_TRUE(found) << found.error().message;
    EXPECT_EQ(found->records[0].key, "a/1");
    Bytes utf16 = "\xff\xfe";
    for (const char c : text) utf16 += {c, '\0'};
    EXPECT_EQ(ParseRecords(utf16, format)->records, found->records);
    EXPECT_THAT(ParseRecords(utf16 + 'x', format).error().message, testing::HasSubstr("UTF-16"));
  }
}

TEST(RecordsTest, AMarkOrElseTheOptionNamesTheEncoding) {
  const auto read = [](const Bytes& file, const std::string& encoding) {
    const auto found = ParseRecords(file, RecordFormat::kLines, {}, encoding);
    return found ? found->records.at(0).value : found.error().message;
  };
  EXPECT_EQ(read("k\t\x93Gr\xfcn\x94", "windows-1252"), "“Grün”");
  EXPECT_EQ(read("k\t\x93\x8c", "shift_jis"), "東");
  EXPECT_EQ(read("k\ta", "windows-1258"), "a") << "The last letter waits for an accent.";
  EXPECT_EQ(read("k\t" + Bytes(9000, '\x80'), "cp1252").size(), 27000U);
  EXPECT_EQ(read({"k\0\t\0\xfc\0", 6}, "utf-16le"), "ü");
  EXPECT_EQ(read({"\xfe\xff\0k\0\t\xd8\x3d\xde\0", 10}, "windows-1252"), "😀");
  EXPECT_EQ(read({"\xff\xfe\0\0k\0\0\0\t\0\0\0\xfc\0\0\0", 16}, ""), "ü");
  EXPECT_EQ(read("\xef\xbb\xbfk\tü", "windows-1252"), "ü");
  EXPECT_EQ(read("k\t1\r\nl\t\x81", "windows-1252"), "line 2: this is not valid windows-1252");
  EXPECT_EQ(read("k\t\xff", "utf-8"), "line 1: this is not valid utf-8");
  EXPECT_THAT(read("k\t1", "klingon"), testing::StartsWith("unknown encoding 'klingon'"));
}

TEST(RecordsTest, TheContentTellsTheFormat) {
  const std::pair<const char*, const char*> cases[] = {
      {"\nTag: x,\ty\nVersion: 1\nPackage: a\nBy: Ren\xe9\n", "a/1"},
      {"Package: a\rVersion: 1\r\r \r", "a/1"},
      {" \r{\"key\":\t\"a\", \"value\": \"1\"}\r", "a"},
      {"key,value\na,\"\nPackage: b\nVersion: 1\"", "a"},
      {"{user}:1\tx,y\r{user}:2\tz\r", "{user}:1"},
  };
  for (const auto& [text, key] : cases) {
    const auto found = ParseRecords(text, std::nullopt);
    ASSERT_TRUE(found) << found.error().message;
    EXPECT_EQ(found->records.at(0).key, key);
  }
  EXPECT_THAT(ParseRecords("a\t1\nb\t2", std::nullopt)->notice, testing::HasSubstr("no header"));
}

TEST(RecordsTest, AmbiguousAndMalformedFilesAreRefusedWithTheCause) {
  const std::pair<const char*, const char*> cases[] = {
      {"id\taddress1\n7\tx", "^line 1: .*header or a record.*--format lines"},
      {"a\t1\nb\t2\t3", "^line 2: .*several tabs"},
      {"a\t1\nb\t\"2\"", "^line 2: .*quotes"},
      {"milk", "^line 1: .*--format"},
      {"\x1f\x8b", "^line 1: .*plain text.*--encoding"},
      {"[\n{}]", "jq -c"},
      {"\n{\"ü\": 1,}", "^line 2: invalid JSON at column 9"},
      {"{\"key\": 1e999}", "^line 1: .*too large"},
      {"Package: a\nVersion: 1\n \nPackage: b\nVersion: 1", "^line 4: a second Package"},
  };
  for (const auto& [text, error] : cases) {
    const auto found = ParseRecords(text, std::nullopt);
    ASSERT_FALSE(found) << text;
    EXPECT_THAT(found.error().message, testing::ContainsRegex(error));
  }
}

TEST(RecordsTest, TheFormatLinesTakesAnyBytesAsInEarlierReleases) {
  const auto found = ParseRecords("key\tvalue\na\t\"\xff\r\t\"\n \t \n", RecordFormat::kLines);
  EXPECT_THAT(found->records, testing::ElementsAre(Record{"key", "value"},
                                                   Record{"a", "\"\xff\r\t\""}, Record{" ", " "}));
  EXPECT_THAT(found->notice, testing::HasSubstr("--format csv"));
  EXPECT_EQ(ParseRecords("a\tx\ry", RecordFormat::kLines)->records.at(0).value, "x\ry");
}

TEST(RecordsTest, NothingHasNoRecords) {
  for (const auto format : {RecordFormat::kDpkg, RecordFormat::kLines, RecordFormat::kJsonLines}) {
    const auto found = ParseRecords("", format);
    ASSERT_TRUE(found);
    EXPECT_TRUE(found->records.empty());
  }
}

}  // namespace
}  // namespace meridian::cli
