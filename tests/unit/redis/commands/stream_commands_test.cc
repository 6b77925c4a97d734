// Streams in a home. The differential test compares many more replies with those of Redis.

#include <iterator>
#include <sstream>

#include "redis/command_table.h"
#include "types/home/home_slot.h"
#include "unit/redis/home_fixture.h"

namespace meridian::redis {
namespace {

using std::chrono::seconds;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::StartsWith;

// Returns the words of replies without the lengths of arrays and strings.
Bytes Flat(const Bytes& replies) {
  std::istringstream lines(replies);
  Bytes flat;
  for (Bytes line; lines >> line;) {
    if (line == "*-1" || line == "$-1") line = "nil";
    if (line[0] != '*' && line[0] != '$') flat += (flat.empty() ? "" : " ") + line;
  }
  return flat;
}

class StreamTest : public HomeFixture {
 protected:
  Bytes Ask(const Bytes& lines) { return Flat(Say(lines)); }
  // The entries get the ids 1-0, 2-0 and so on.
  void Fill(const Bytes& key, int count) {
    for (int first = 1; first <= count; first += 1000) {
      ASSERT_EQ(Say("EVAL \"for i = " + std::to_string(first) + ", " +
                    std::to_string(std::min(first + 999, count)) + " do redis.call('xadd', '" +
                    key + "', i .. '-0', 'n', i) end\" 0"),
                kNone);
    }
  }
  Bytes NowMs() const { return std::to_string(EpochMilliseconds(now().wall)); }
};

TEST_F(StreamTest, IdsFollowTheClockAndNeverGoBack) {
  EXPECT_EQ(Ask("XADD s * a 1\r\nXADD s * a 2"), NowMs() + "-0 " + NowMs() + "-1");
  Pass(seconds(1));
  EXPECT_EQ(Ask("XADD s * a 3"), NowMs() + "-0");
  EXPECT_THAT(Say("XADD s 1-* a 4"), HasSubstr("equal or smaller"));
  EXPECT_EQ(Ask("XADD s 9000000000000-18446744073709551615 a 4\r\nXADD s MAXLEN 0 * a 5"),
            "9000000000000-18446744073709551615 9000000000001-0");
  EXPECT_EQ(Ask("XLEN s\r\nTYPE s\r\nXADD s 9000000000001-* a 6"), ":0 +stream 9000000000001-1");
  Say("XSETID s 18446744073709551615-18446744073709551615");
  EXPECT_THAT(Say("XADD s * a 7"), HasSubstr("exhausted"));
  EXPECT_EQ(Ask("XADD other NOMKSTREAM * a 1\r\nEXISTS other"), "nil :0");
}

TEST_F(StreamTest, RangesAreFoundInAStreamOfManyPages) {
  Fill("s", 10'000);
  EXPECT_EQ(Ask("XDEL s 5001 5001 5003 99999"), ":2");
  EXPECT_EQ(Ask("XRANGE s (4999-0 + COUNT 3"), "5000-0 n 5000 5002-0 n 5002 5004-0 n 5004");
  EXPECT_EQ(Ask("XREVRANGE s (5004-0 5000"), "5002-0 n 5002 5000-0 n 5000");
  EXPECT_EQ(Ask("XREAD STREAMS s none + 0"), "s 10000-0 n 10000");
  EXPECT_EQ(Ask("XTRIM s MINID 9999\r\nXRANGE s - +"), ":9996 9999-0 n 9999 10000-0 n 10000");
}

TEST_F(StreamTest, ApproximateTrimmingRemovesWholeSteps) {
  Fill("s", 1000);
  EXPECT_EQ(Ask("XTRIM s MAXLEN ~ 901\r\nXTRIM s MAXLEN ~ 850"), ":0 :100");
  EXPECT_EQ(Ask("XTRIM s MAXLEN ~ 0 LIMIT 99\r\nXTRIM s MAXLEN ~ 0 LIMIT 250"), ":0 :200");
  EXPECT_EQ(Ask("XTRIM s MAXLEN 670\r\nXDEL s 350\r\nXTRIM s MINID ~ 460"), ":30 :1 :69");
  EXPECT_EQ(Ask("XRANGE s - + COUNT 1\r\nXTRIM s MAXLEN ~ 0"), "401-0 n 401 :600");
}

TEST_F(StreamTest, AGroupKeepsWhatIsNotAcknowledged) {
  Fill("s", 4);
  EXPECT_EQ(Ask("XGROUP CREATE s g 0\r\nXREADGROUP GROUP g bob COUNT 2 STREAMS s >"),
            "+OK s 1-0 n 1 2-0 n 2");
  Pass(seconds(3));
  Say("XREADGROUP GROUP g ada COUNT 1 STREAMS s >");
  EXPECT_EQ(Ask("XPENDING s g"), ":3 1-0 3-0 ada 1 bob 2");
  EXPECT_EQ(Ask("XINFO GROUPS s"),
            "name g consumers :2 pending :3 last-delivered-id 3-0 entries-read :3 lag :1");
  EXPECT_EQ(Ask("XPENDING s g IDLE 3000 - + 9"), "1-0 bob :3000 :1 2-0 bob :3000 :1");
  EXPECT_EQ(Ask("XDEL s 1\r\nXREADGROUP GROUP g bob COUNT 1 STREAMS s 0"), ":1 s 1-0 nil");
  EXPECT_EQ(Ask("XAUTOCLAIM s g eve 3000 - COUNT 2"), "3-0 2-0 n 2 1-0");
  EXPECT_EQ(Ask("XCLAIM s g eve 1 3\r\nXPENDING s g - + 9 eve"), "2-0 eve :0 :2");
  EXPECT_EQ(Ask("XACK s g 2 2 4\r\nXGROUP DELCONSUMER s g ada\r\nXPENDING s g"),
            ":1 :1 :0 nil nil nil");
  EXPECT_EQ(Ask("XINFO CONSUMERS s g"),
            "name bob pending :0 idle :0 inactive :3000 name eve pending :0 idle :0 inactive :0");
}

TEST_F(StreamTest, TheLagIsUnknownWhileADeletedEntryLiesAhead) {
  Fill("s", 5);
  Say("XGROUP CREATE s g 0\r\nXREADGROUP GROUP g c COUNT 1 NOACK STREAMS s >\r\nXDEL s 3");
  EXPECT_THAT(Ask("XINFO GROUPS s"), testing::EndsWith("lag nil"));
  Say("XREADGROUP GROUP g c NOACK STREAMS s >\r\nXADD s 6 n 6");
  EXPECT_THAT(Ask("XINFO GROUPS s"), testing::EndsWith("entries-read :5 lag :1"));
}

TEST_F(StreamTest, Resp3MapsStreamsToTheirEntries) {
  Say("XADD s 1 a b\r\nHELLO 3");
  EXPECT_EQ(Say("XREAD STREAMS s 0\r\nXREAD STREAMS s 1"), "%1\r\n" + Text("s") + "*1\r\n*2\r\n" +
                                                               Text("1-0") + "*2\r\n" + Text("a") +
                                                               Text("b") + "_\r\n");
}

TEST_F(StreamTest, AnEntryWakesEveryReaderButOneConsumerOfEachGroup) {
  Say("XADD s 1 a old\r\nXGROUP CREATE s g $\r\nXGROUP CREATE s h $");
  std::vector<HomeClient*> readers;
  for (const char* const line :
       {"XREAD BLOCK 0 STREAMS s $", "XREAD BLOCK 0 STREAMS none s + $",
        "XREADGROUP GROUP h c BLOCK 0 STREAMS s >", "XREADGROUP GROUP g c BLOCK 0 STREAMS s >",
        "XREADGROUP GROUP g d BLOCK 0 STREAMS s >"}) {
    readers.push_back(&Connect());
    EXPECT_EQ(readers.back()->Say(line), "");
    Pass(std::chrono::milliseconds(10));
  }
  Say("XADD s 2 a new");
  for (HomeClient* const reader : std::span(readers).first(4))
    EXPECT_EQ(Flat(reader->Replies()), "s 2-0 a new");
  EXPECT_EQ(readers[4]->Replies(), "");
  Say("XGROUP SETID s g 1");
  EXPECT_EQ(Flat(readers[4]->Replies()), "s 2-0 a new");
  EXPECT_EQ(Ask("XPENDING s g"), ":1 2-0 2-0 d 1");
}

TEST_F(StreamTest, AWaitingConsumerExistsAndWritesNothingMore) {
  Say("XGROUP CREATE s g $ MKSTREAM");
  HomeClient& reader = Connect();
  reader.Say("XREADGROUP GROUP g c BLOCK 9000 STREAMS s >");
  Pass(seconds(2));
  rows_written = 0;
  Pass(seconds(8));
  EXPECT_EQ(Flat(reader.Replies()), "nil");
  EXPECT_EQ(rows_written, 0U);
  EXPECT_EQ(Ask("XINFO CONSUMERS s g"), "name c pending :0 idle :10000 inactive :-1");
}

TEST_F(StreamTest, OnlyAConsumerStopsWaitingWhenItsStreamGoes) {
  HomeClient& reader = Connect();
  HomeClient& consumer = Connect();
  reader.Say("XREAD BLOCK 0 STREAMS s $");
  for (const auto& [change, error] : {std::pair("XGROUP DESTROY s g", "-NOGROUP"),
                                      {"DEL s", "-NOGROUP"},
                                      {"SET s 1", "-WRONGTYPE"}}) {
    Say("XGROUP CREATE s g $ MKSTREAM");
    EXPECT_EQ(consumer.Say("XREADGROUP GROUP g c BLOCK 0 STREAMS s >"), "");
    Say(change);
    EXPECT_THAT(consumer.Replies(), StartsWith(error)) << change;
  }
  Pass(seconds(2));
  Say("DEL s\r\nXADD s 1 a b");
  EXPECT_EQ(Flat(reader.Replies()), "s 1-0 a b");
}

TEST_F(StreamTest, ChangesToALargeGroupWriteFewRowsAndLeaveNoneBehind) {
  Say("XGROUP CREATE s g 0 MKSTREAM");
  Pass(seconds(1));
  const std::size_t rows = CountRows();
  Fill("s", 10'000);
  Say("XREADGROUP GROUP g c COUNT 9999 STREAMS s >");
  for (const char* const line : {"XREADGROUP GROUP g d STREAMS s >", "XACK s g 5000",
                                 "XCLAIM s g d 0 17", "XADD s MAXLEN ~ 9900 * a b"}) {
    rows_written = 0;
    EXPECT_NE(Say(line).at(0), '-');
    EXPECT_LT(rows_written, 20U) << line;
  }
  EXPECT_EQ(Ask("XPENDING s g\r\nXGROUP DESTROY s g\r\nXTRIM s MAXLEN 0"),
            ":9999 1-0 10000-0 c 9997 d 2 :1 :9901");
  Pass(seconds(30));
  EXPECT_LE(CountRows(), rows + 1);  // The list of abandoned pages stays.
}

TEST_F(StreamTest, TooMuchIsRefusedAndNothingIsWritten) {
  EXPECT_THAT(Say("EVAL \"redis.call('xadd', 's', 1, 'a', string.rep('x', 1048576))\" 0"),
              HasSubstr("at most 1048576"));
  EXPECT_EQ(Ask("EXISTS s"), ":0");
  Say("EVAL \"redis.call('xadd', 's', 1, 'a', string.rep('x', 1000000))\" 0");
  Bytes claim = "XCLAIM s g c 0";
  for (int i = 0; i < 100; ++i) claim += " 1";
  EXPECT_THAT(Say("XGROUP CREATE s g 0\r\n" + claim + " FORCE"), HasSubstr("16 MiB"));
  EXPECT_EQ(Ask("XPENDING s g"), ":0 nil nil nil");
}

TEST_F(StreamTest, AReaderWithoutACountGetsAsManyEntriesAsFit) {
  for (int i = 0; i < 18; ++i)
    Say("EVAL \"redis.call('xadd', 's', '1-*', 'a', string.rep('x', 1000000))\" 0");
  const auto entries_of = [&](const Bytes& line) { return Say(line).size() / 1'000'000; };
  EXPECT_EQ(entries_of("XREAD STREAMS s s 0 0"), 16U);
  EXPECT_EQ(entries_of("XREAD STREAMS s 1-15"), 2U);
  Say("XGROUP CREATE s g 0");
  for (const std::size_t entries : {8U, 8U, 2U})
    EXPECT_EQ(entries_of("XREADGROUP GROUP g c STREAMS s >"), entries);
  EXPECT_EQ(entries_of("XREADGROUP GROUP g c STREAMS s 0"), 8U);
  EXPECT_THAT(Say("XREAD COUNT 18 STREAMS s 0"), HasSubstr("16 MiB"));
}

TEST_F(StreamTest, KeyspaceEventsAreThoseOfRedis) {
  HomeClient& subscriber = Connect();
  subscriber.Say("SUBSCRIBE __keyspace@1__:s");
  Say("SELECT 1\r\nXGROUP CREATE s g 0 MKSTREAM\r\nXADD s MAXLEN 1 1 a b\r\n"
      "XREADGROUP GROUP g c STREAMS s >\r\nXCLAIM s g c 0 1 LASTID 9\r\nXACK s g 1\r\n"
      "XADD s MAXLEN 1 2 a b\r\nXDEL s 2\r\nXDEL s 2\r\nXSETID s 5\r\nXGROUP SETID s g 0\r\n"
      "XGROUP DELCONSUMER s g c\r\nXGROUP DESTROY s g");
  std::vector<Bytes> events;
  events.reserve(subscriber.listener.told.size());
  for (const Bytes& told : subscriber.listener.told)
    events.push_back(told.substr(told.rfind(' ') + 1));
  EXPECT_THAT(events, ElementsAre("new", "xgroup-create", "xadd", "xgroup-createconsumer", "xadd",
                                  "xtrim", "xdel", "xsetid", "xgroup-setid", "xgroup-delconsumer",
                                  "xgroup-destroy"));
}

// Runs handlers on rows of which some cannot be read, as when they are still on the disk.
class PatchyRows final : public types::HomeSource {
 public:
  types::StoredValue Read(NamespaceId, const Bytes& row) override {
    const bool is_page = row != layout_.KeyRow("s") && row != layout_.ControlRow() &&
                         row != layout_.GarbageRow() && rows_[row].value;
    return is_page && ++pages_read_ == missing_ ? types::StoredValue{} : rows_[row];
  }
  types::RowListing List(NamespaceId, types::PositionRange range, std::size_t) override {
    return {{}, range.to};
  }
  std::optional<types::HomeDatabaseInfo> FindDatabase(std::uint64_t) override { return {}; }

  // The page that is read at this place, from 1 on, is missing. Returns whether the run is sound.
  bool Run(const Bytes& line, std::size_t missing, bool keeps = false) {
    std::istringstream text(line);
    const std::vector<Bytes> words{std::istream_iterator<Bytes>(text), {}};
    pages_read_ = 0;
    missing_ = missing;
    types::HomeSlot slot(*this, {layout_});
    slot.Begin({.may_write = true});
    Reply reply;
    FindCommand(words[0])->run.handle(words, slot, reply);
    if (slot.Commit()) return false;
    EXPECT_NE(reply.bytes().at(0), '-') << line;
    for (const auto& [name, row] : slot.rows().cached()) {
      if (keeps && row.is_written) rows_[name.second] = row;
    }
    return true;
  }
  std::size_t pages_read() const { return pages_read_; }

 private:
  const types::HomeLayout layout_{{0}, 8};
  std::map<Bytes, types::StoredValue> rows_;
  std::size_t pages_read_ = 0;
  std::size_t missing_ = 0;
};

TEST(StreamPagesTest, AnyMissingPageSpoilsACommandWithoutHarm) {
  PatchyRows rows;
  for (int i = 1; i <= 400; ++i) rows.Run("XADD s " + std::to_string(i) + " a b", 0, true);
  for (const char* const line :
       {"XGROUP CREATE s g 0", "XREADGROUP GROUP g c COUNT 150 STREAMS s >",
        "XREADGROUP GROUP g d COUNT 150 STREAMS s >", "XDEL s 160"}) {
    ASSERT_TRUE(rows.Run(line, 0, true));
  }
  for (const char* const line : {"XADD s MAXLEN ~ 150 * a b",
                                 "XTRIM s MINID ~ 250",
                                 "XDEL s 1 200 400",
                                 "XRANGE s 70 300",
                                 "XREVRANGE s 300 70 COUNT 99",
                                 "XREAD STREAMS s s 100 +",
                                 "XSETID s 400",
                                 "XREADGROUP GROUP g e STREAMS s >",
                                 "XREADGROUP GROUP g d STREAMS s 0",
                                 "XACK s g 5 250",
                                 "XPENDING s g",
                                 "XPENDING s g - + 999 d",
                                 "XCLAIM s g e 0 5 160 390 FORCE",
                                 "XAUTOCLAIM s g e 0 100",
                                 "XINFO STREAM s",
                                 "XINFO STREAM s FULL COUNT 0",
                                 "XINFO GROUPS s",
                                 "XINFO CONSUMERS s g",
                                 "XGROUP DELCONSUMER s g c",
                                 "XGROUP DESTROY s g",
                                 "XGROUP CREATE s h $",
                                 "XGROUP SETID s g 0"}) {
    if (!rows.Run(line, 0)) ADD_FAILURE() << line;
    for (std::size_t missing = rows.pages_read(); missing != 0; --missing) {
      EXPECT_FALSE(rows.Run(line, missing)) << line << " without page " << missing;
    }
  }
}

}  // namespace
}  // namespace meridian::redis
