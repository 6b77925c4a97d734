#include "api/command.h"

#include <gtest/gtest.h>

#include <fstream>
#include <map>
#include <sstream>

namespace meridian::api {
namespace {

const OnKey kOnKey{"packages", "key", {Level::kEachQuorum, 2, 1500, false, 300}, "element"};

// One of each, by name, with every field set.
const std::map<std::string, Command>& EveryCommand() {
  static const std::map<std::string, Command> kCommands = {
      {"get", Get{kOnKey}},
      {"get_conflicts", GetConflicts{kOnKey}},
      {"list", List{kOnKey, Kind::kMap, "from", "to", "after", 300, true}},
      {"get_counter", GetCounter{kOnKey}},
      {"put", Put{kOnKey, "value", "context", 10'000, true}},
      {"delete", Delete{kOnKey, "context"}},
      {"increment", Increment{kOnKey, -5, "0.order-17", 2, -7, false}},
      {"clear", Clear{kOnKey, Kind::kMap, "after", 300}},
      {"write_if", WriteIf{kOnKey, Condition::kUnchanged, "context", "value", 10'000, true}},
      {"list_keys", ListKeys{"packages", "prefix", "after", 300, 1500}},
      {"count_keys", CountKeys{{"a", "b"}, true}},
      {"batch", Batch{{"one", "two"}}},
      {"get_status", GetStatus{}},
      {"get_metrics", GetMetrics{}},
      {"get_readiness", GetReadiness{}},
      {"get_copy", GetCopy{"packages", "key"}},
      {"begin_audit", BeginAudit{true}},
      {"get_topology", GetTopology{}},
      {"get_partition_sizes", GetPartitionSizes{{{1}, {40}}}},
      {"get_layout", GetLayout{300}},
      {"apply_topology", ApplyTopology{2, "file"}},
      {"take_back_topology", TakeBackTopology{3}},
      {"get_clock", GetClock{}},
      {"plan_topology", PlanTopology{"epoch: 2"}},
      {"get_hot_keys", GetHotKeys{}},
      {"begin_comparison", BeginComparison{"eu-west", "packages", "prefix", true, 300}},
      {"get_comparison", GetComparison{7, 300}},
      {"get_region_readiness", GetRegionReadiness{}},
      {"get_region_readiness_within", GetRegionReadinessWithin{300}},
      {"get_node_readiness", GetNodeReadiness{}},
      {"get_evidence", GetEvidence{}},
      {"attributed", Attributed{{"a", "b", "c"}, "body"}},
      {"get_events", GetEvents{300, "a"}},
      {"revoke_token", RevokeToken{"a"}},
      {"get_revocation", GetRevocation{"a"}},
      {"note_restore", NoteRestore{"a"}},
      {"note_flush", NoteFlush{"a"}},
      {"note_credentials", NoteCredentials{"a"}},
      {"settle_pops", SettlePops{300, true}},
      {"order_home", OrderHome{"a", HomeOrder::kMove, "b", 300}},
      {"read_home", ReadHome{"body"}},
      {"restore_home", RestoreHome{{7, 300, "body", true}}},
      {"admit_clients", AdmitClients{}},
      {"finalize_upgrade", FinalizeUpgrade{}},
      {"rescue_region", RescueRegion{}},
      {"expire", Expire{kOnKey, 10'000, EndRule::kIfLater, Kind::kMap, true}},
      {"transact", Transact{kOnKey, {"more"}, "body", true}},
      {"read_changes", ReadChanges{"packages", "after", false, 300}},
      {"read_backup", ReadBackup{{{1}, {40}}, true, "after", {}}},
      {"restore_backup", RestoreBackup{7, 300, "body", true}},
      {"restore_layout", RestoreLayout{{7, 300, "body", true}}},
      {"read_rooted_backup", ReadRootedBackup{{{{1}, {40}}, true, "after", {}}}},
      {"broadcast", Broadcast{"body"}},
      {"answer_notice", AnswerNotice{300, "body"}},
      {"get_cluster_map", GetClusterMap{"packages"}},
  };
  return kCommands;
}

std::string HexOf(const Bytes& bytes) {
  constexpr std::string_view kDigits = "0123456789abcdef";
  std::string text;
  for (const char c : bytes) {
    const auto byte = static_cast<unsigned char>(c);
    text += {kDigits[byte >> 4], kDigits[byte & 15]};
  }
  return text;
}

// Name -> bytes in hex. Comments, blanks and bars are for the reader.
std::map<std::string, std::string> Golden() {
  std::stringstream in;
  in << std::ifstream(MERIDIAN_GOLDEN_DIR "/commands.txt").rdbuf()
     << std::ifstream(MERIDIAN_GOLDEN_DIR "/commands_format3.txt").rdbuf()
     << std::ifstream(MERIDIAN_GOLDEN_DIR "/commands_counting.txt").rdbuf()
     << std::ifstream(MERIDIAN_GOLDEN_DIR "/commands_format4.txt").rdbuf();
  EXPECT_TRUE(in);
  std::map<std::string, std::string> golden;
  for (std::string line; std::getline(in, line);) {
    if (line.empty() || line[0] == '#') continue;
    std::istringstream fields(line);
    std::string name;
    fields >> name;
    for (std::string hex; fields >> hex;) {
      if (hex != "|") golden[name] += hex;
    }
  }
  return golden;
}

TEST(CommandTest, AreAsTheyEverWere) {
  std::map<std::string, std::string> found;
  for (const auto& [name, command] : EveryCommand()) found[name] = HexOf(EncodeCommand(command));
  EXPECT_EQ(found, Golden());
}

TEST(CommandTest, EveryCommandComesBackAsItWas) {
  for (const auto& [name, command] : EveryCommand()) {
    const Bytes bytes = EncodeCommand(command);
    const Result<Command> back = DecodeCommand(bytes);
    ASSERT_TRUE(back) << name << ": " << back.error().message;
    EXPECT_EQ(back->index(), command.index()) << name;
    EXPECT_EQ(EncodeCommand(*back), bytes) << name;
    for (std::size_t size = 0; size < bytes.size(); ++size) {
      EXPECT_FALSE(DecodeCommand(ByteView(bytes).substr(0, size))) << name << ' ' << size;
    }
    EXPECT_FALSE(DecodeCommand(bytes + '\0')) << name;
  }
}

// Only a process's own server sends these, so no other release reads their bytes.
TEST(CommandTest, SubscribersAndEarlierWritesComeBackAsTheyWere) {
  for (const Command& command :
       {Command(ChangeSubscribers{{{{Topic::kPattern, "a", "b", true}, -2}}}),
        Command(Broadcast{"body", "", {{{"a", {{7}}}}, {{{3}, "at"}}}})}) {
    const Bytes bytes = EncodeCommand(command);
    EXPECT_EQ(EncodeCommand(DecodeCommand(bytes).value()), bytes);
  }
  EXPECT_EQ(EncodeCommand(Broadcast{"body", "a"}), EncodeCommand(Broadcast{"body"}) + "\1a");
}

TEST(CommandTest, WhatThisReleaseDoesNotKnowIsRefused) {
  Bytes command = EncodeCommand(GetStatus{});
  command[1] = 0x7f;
  EXPECT_EQ(DecodeCommand(command).error().code, ErrorCode::kUnsupportedVersion);
  for (const char version : {'\2', '\4'}) {
    command = EncodeCommand(GetStatus{});
    command[0] = version;
    EXPECT_EQ(DecodeCommand(command).error().code, ErrorCode::kUnsupportedVersion);
  }
  Get get{{"default", "key"}};
  get.options.level = static_cast<Level>(5);
  EXPECT_EQ(DecodeCommand(EncodeCommand(get)).error().code, ErrorCode::kCorrupt);
}

TEST(CommandTest, WhatCoversWhateverItFindsMustNotBeDoneTwice) {
  EXPECT_TRUE(IsOnce(WriteIf{{"default", "key"}}));
  EXPECT_TRUE(IsOnce(Delete{{"default", "key"}}));
  EXPECT_FALSE(IsOnce(Delete{{"default", "key"}, "context"}));
  EXPECT_FALSE(IsOnce(Put{{"default", "key"}, "value"}));
  EXPECT_FALSE(IsOnce(Get{{"default", "key"}}));
}

TEST(CommandTest, WhatReadsAndWritesShareIsFoundInEach) {
  KeyCommand command = Put{{"default", "key"}, "value", "context"};
  OnKeyOf(command).options.timeout_ms = 7;
  EXPECT_TRUE(IsWrite(command));
  EXPECT_EQ(ContextOf(command), "context");
  EXPECT_EQ(std::get<Put>(std::get<WriteCommand>(command)).options.timeout_ms, 7U);
  EXPECT_EQ(EncodeKeyCommand(command), EncodeCommand(command));
}

}  // namespace
}  // namespace meridian::api
