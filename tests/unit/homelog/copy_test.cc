#include "homelog/copy.h"

#include <gtest/gtest.h>

#include <map>

#include "homelog/messages.h"

namespace meridian::homelog {
namespace {

using namespace std::string_literals;

class MapRows final : public Rows {
 public:
  std::optional<Bytes> Read(const RowName& row) override {
    const auto at = values.find(row);
    return at == values.end() ? std::nullopt : std::optional(at->second);
  }
  void Write(const RowName& row, std::optional<Bytes> value) override {
    value ? void(values[row] = *std::move(value)) : void(values.erase(row));
  }
  Listing List(const Bytes&, const Bytes&, std::size_t) override { return {}; }
  Bytes PlaceOf(const RowName& row) const override { return row.key; }

  std::map<RowName, Bytes> values;
};

class CopyTest : public testing::Test {
 protected:
  CopyTest() {
    const CopyId id{{1}, 7};
    copy_.state() = {.id = id, .condition = Condition::kComplete, .promised = {{1, id}, 2, id}};
    copy_.state().last.voters = {{id}, 1, 0, true};
  }

  void Write(std::optional<Bytes> value, Source source = {}) {
    copy_.Apply({copy_.NextHeader(9), {{key_, std::move(value)}}}, std::move(source));
  }

  const RowName key_{{4}, "k"};
  MapRows rows_;
  Copy copy_{rows_};
  Budget budget_;
};

TEST_F(CopyTest, ItsRowsAndMessagesAreAsTheyEverWere) {
  Write("v", {"c", true});
  copy_.Save();
  const Bytes position = "\1\1\7\2\1\7\1"s;
  const Bytes voters = "\1\1\7\1\0\1"s;
  const Bytes chain = Encode(ChainAfter({}, 9));
  EXPECT_EQ(ChainAfter({}, 9), 3157846412U);
  const Bytes header = position + '\x09' + voters + '\0' + chain;
  const Bytes entry = header + "\1\4\1k\0\1v"s;
  const Bytes previous = Bytes(8, '\0') + voters + "\0\0"s;
  const Bytes record = '\1' + entry + previous + "\0\1\1\1c\1"s;
  EXPECT_EQ(rows_.Read({{}, "e\0\0\0\0\0\0\0\1"s}), record);
  EXPECT_EQ(rows_.Read(StateRow()), "\1\1\7\1\0\4\1\1\7\2\1\7\0"s + header + '\1' + position +
                                        "\0\0"s + static_cast<char>(record.size()) +
                                        "\1\0\1\0\0\0\0"s);
  copy_.AddDiscard({5, 9, 1, "c"});
  EXPECT_EQ(rows_.Read({{}, "x\0\0\0\0\0\0\0\0"s}), "\1\5\x09\1\1c");
  const State& own = copy_.state();
  const Message append{Message::Kind::kAppend,
                       {own.id, 3, own.condition, false, own.promised, true, own.last.at, 9},
                       {{2}, 8},
                       6,
                       {own.history, 0, 1, {copy_.ReadEntry(1).value()}}};
  EXPECT_EQ(Encode(append), "\1\1\7\3\4\0\1\1\7\2\1\7\1"s + position + "\x09\1\2\x08\6\1"s +
                                position + "\0\1\1"s + entry + '\1');
}

TEST(NotesTest, APulseFollowsTheEchoAndIsLeftOutIfThereIsNone) {
  EXPECT_EQ(Encode(Notes{.echo = {5, {}}}), "\0\0\5"s);
  const Bytes pulsed = "\0\0\0\7\xac\2"s;
  EXPECT_EQ(Encode(Notes{.echo = {0, {7, 300}}}), pulsed);
  EXPECT_EQ(Decode<Notes>(pulsed).value().echo.pulse.at_ms, 300U);
}

TEST_F(CopyTest, UndoingRestoresEachEarlierValueAndLeavesNoLog) {
  Write("one");
  Write(std::nullopt);
  Write("three");
  for (const std::optional<Bytes>& before : {std::optional<Bytes>(), {"one"}, {}}) {
    ASSERT_TRUE(copy_.Undo(0, budget_));
    EXPECT_EQ(rows_.Read(key_), before);
  }
  EXPECT_TRUE(rows_.values.empty());
  EXPECT_EQ(copy_.state().log_bytes, 0U);
}

TEST_F(CopyTest, OnlyWhatMayHaveBeenAnsweredIsKeptForSevenDays) {
  Write("1", {"forced away", true});
  Write("2", {"answered", false});
  Write("3", {"never answered", true});
  ASSERT_TRUE(copy_.Undo(100, budget_) && copy_.Undo(100, budget_));
  ++copy_.state().promised.generation.number;
  ASSERT_TRUE(copy_.Undo(101, budget_));
  ASSERT_EQ(copy_.state().next_discard, 2U);
  EXPECT_EQ(copy_.ReadDiscard(0).value().commands, "answered");
  copy_.ExpireDiscards(100 + Copy::kDiscardsKeptMs);
  EXPECT_FALSE(copy_.ReadDiscard(0));
  EXPECT_EQ(copy_.ReadDiscard(1).value().commands, "forced away");
}

TEST_F(CopyTest, AnEntryThatWouldOverfillItsVoteCannotBeUndone) {
  Write(Bytes(std::size_t{17} << 20, 'x'));
  EXPECT_FALSE(copy_.Undo(0, budget_));
}

TEST_F(CopyTest, AStateOfALaterReleaseIsNotTakenForABlankOne) {
  rows_.Write(StateRow(), "\2");
  EXPECT_FALSE(Copy(rows_).is_readable());
}

}  // namespace
}  // namespace meridian::homelog
