#include "redis/resp_parser.h"

#include <gtest/gtest.h>

namespace meridian::redis {
namespace {

using ParsedWords = std::vector<Bytes>;

RespLimits SmallLimits() {
  RespLimits limits;
  limits.word_bytes_max = 10;
  limits.command_bytes_max = 25;
  limits.skipped_bytes_max = 1000;
  return limits;
}

// The words of all commands in the bytes, however they are cut.
std::vector<ParsedWords> CommandsIn(ByteView bytes, std::size_t piece) {
  RespParser parser{RespLimits()};
  std::vector<ParsedWords> commands;
  for (; !bytes.empty(); bytes.remove_prefix(std::min(piece, bytes.size()))) {
    parser.Append(bytes.substr(0, piece));
    while (auto command = parser.Next()) commands.push_back(command->words);
  }
  EXPECT_EQ(parser.error(), "");
  EXPECT_TRUE(parser.is_idle());
  return commands;
}

std::string ErrorOf(ByteView bytes, bool is_stranger = false) {
  RespLimits limits;
  limits.is_for_strangers = is_stranger;
  RespParser parser(limits);
  parser.Append(bytes);
  EXPECT_FALSE(parser.Next());
  return parser.error();
}

TEST(RespParserTest, NothingThatABrowserSendsIsACommand) {
  for (const char* first : {"POST / HTTP/1.1", "GET /a?b HTTP/1.0", "SET /key HTTP/1.1", "post",
                            "Host: pages.example", "\x16\x03\x01"}) {
    EXPECT_NE(ErrorOf(Bytes(first) + "\r\nSET a 1\r\n"), "") << first;
  }
  EXPECT_EQ(CommandsIn("SET protocol HTTP/1.1\r\nSET line \"GET / HTTP/1.1\"\r\n", 7).size(), 2U);
}

TEST(RespParserTest, ReadsTheSameHoweverTheBytesAreCut) {
  const Bytes bytes =
      "*3\r\n$3\r\nSET\r\n$1\r\na\r\n$4\r\n\r\n$1\r\n\r\nPING  \"a b\\x41\\n\" 'c\\'d'\n*0\r\n"
      "*1\r\n$0\r\n\r\n";
  const std::vector<ParsedWords> expected = {
      {"SET", "a", "\r\n$1"}, {"PING", "a bA\n", "c'd"}, {""}};
  for (std::size_t piece = 1; piece <= bytes.size(); ++piece) {
    EXPECT_EQ(CommandsIn(bytes, piece), expected) << piece;
  }
}

TEST(RespParserTest, SaysWhatIsWrongAsRedisDoes) {
  EXPECT_EQ(ErrorOf("*x\r\n"), "Protocol error: invalid multibulk length");
  EXPECT_EQ(ErrorOf("*3000000000\r\n"), "Protocol error: invalid multibulk length");
  EXPECT_EQ(ErrorOf("*1\r\n$-1\r\n"), "Protocol error: invalid bulk length");
  EXPECT_EQ(ErrorOf("*1\r\n$2000000000\r\n"), "Protocol error: invalid bulk length");
  EXPECT_EQ(ErrorOf("*1\r\nfoo\r\n"), "Protocol error: expected '$', got 'f'");
  EXPECT_EQ(ErrorOf("set \"a\r\n"), "Protocol error: unbalanced quotes in request");
  EXPECT_EQ(ErrorOf(Bytes(20'000, 'x')), "Protocol error: too big inline request");
}

TEST(RespParserTest, LetsStrangersSayLittle) {
  EXPECT_EQ(ErrorOf("*11\r\n", true), "Protocol error: unauthenticated multibulk length");
  EXPECT_EQ(ErrorOf("*1\r\n$16385\r\n", true), "Protocol error: unauthenticated bulk length");
  EXPECT_EQ(ErrorOf("*10\r\n$16384\r\n", true), "");
}

TEST(RespParserTest, ThrowsAwayWhatIsTooLongAndGoesOn) {
  RespParser parser(SmallLimits());
  parser.Append("*2\r\n$3\r\nGET\r\n$500\r\n" + Bytes(500, 'x'));
  EXPECT_FALSE(parser.Next());
  EXPECT_LT(parser.bytes(), sizeof(Bytes) + 20) << "it is not kept";
  parser.Append("\r\n*1\r\n$4\r\nPING\r\n");
  EXPECT_TRUE(parser.Next()->is_too_large);
  const auto next = parser.Next();
  EXPECT_EQ(next->words, ParsedWords{"PING"});
  EXPECT_FALSE(next->is_too_large);
}

TEST(RespParserTest, ThrowsAwayWordsThatAreTooMuchTogether) {
  RespParser parser(SmallLimits());
  parser.Append("*3\r\n$10\r\n0123456789\r\n$10\r\n0123456789\r\n$10\r\n0123456789\r\n");
  EXPECT_TRUE(parser.Next()->is_too_large);
}

}  // namespace
}  // namespace meridian::redis
