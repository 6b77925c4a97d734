// What the console and `meridian status` say first, for each thing that can go wrong.

#include "io/diagnosis/diagnosis.h"

#include <gmock/gmock.h>

#include "io/diagnosis/status_fields.h"

namespace meridian::io {
namespace {

class DiagnosisTest : public testing::Test {
 protected:
  using Json = nlohmann::json;
  using Texts = std::vector<std::string>;

  DiagnosisTest() {
    AddRegion("us-east", "eu-west");
    AddRegion("eu-west", "us-east");
  }

  void AddRegion(const std::string& region, const std::string& other) {
    system_["regions"].push_back({{"name", region}, {"state", "serving"}});
    const Json node = Json::parse(R"({"ready": true, "serves": true, "member": true,
        "stage": "stable", "disk_room": "plenty", "hints": {"rows": 0}, "problems": {}})");
    for (const char* const number : {"-1", "-2", "-3"})
      system_["processes"].push_back(
          {{"name", region + number}, {"role", "node"}, {"region", region}, {"status", node}});
    Json gateway = Json::parse(R"({"ready": true, "region_state": {"state": "ready"},
        "audits": [{"age_seconds": 9}],
        "lag": [{"unknown": false, "seconds": 0.1, "complete_until_ms": 1700000000000}],
        "outbound": [{"alive": true, "behind_seconds": 0.1, "behind_mutations": 2,
                      "waiting_bytes": 200, "round_trip_ms": 80}],
        "links": [{"connected": true, "bytes_sent": 1000, "cap_mbit": 0}]})");
    gateway["audits"][0]["region"] = gateway["lag"][0]["origin"] = other;
    gateway["outbound"][0]["target"] = gateway["links"][0]["region"] = other;
    gateway["links"][0]["peer"] = other + "-gw";
    system_["processes"].push_back(
        {{"name", region + "-gw"}, {"role", "gateway"}, {"region", region}, {"status", gateway}});
  }
  Json& StatusOf(const std::string& name) {
    Json& all = system_["processes"];
    return (*std::find_if(all.begin(), all.end(),
                          [&](Json& one) { return one["name"] == name; }))["status"];
  }
  void Set(const std::string& name, const char* fields) {
    StatusOf(name).update(Json::parse(fields));
  }
  void SetEntry(const std::string& gateway, const char* array, const char* fields) {
    StatusOf(gateway)[array][0].update(Json::parse(fields));
  }
  void Silence(const std::string& beginning) {
    for (Json& process : system_["processes"]) {
      if (!process["name"].get<std::string>().starts_with(beginning)) continue;
      process.erase("status");
      process["silent"] = "nobody listens there";
    }
  }
  void AddHome() {
    Set("us-east-2", R"({"homes": {"queues": {"generation": 1, "round": 0, "index": 90,
        "is_home": true, "serves": true,
        "standbys": {"eu-west": {"heard": true, "voter": true, "behind_ms": 2000}}}}})");
    Set("eu-west-3", R"({"homes": {"queues": {"generation": 1, "round": 0, "index": 91,
        "is_home": false, "serves": false, "why_not": "it hears no home"}}})");
  }
  Texts Headlines() const {
    Texts headlines;
    for (const Diagnosis& one : Diagnose(system_)) headlines.push_back(one.what);
    return headlines;
  }
  Diagnosis First() const { return Diagnose(system_).at(0); }

  Json system_{{"asked", "us-east-1"}, {"at", 1'700'000'000'000}};
};

TEST_F(DiagnosisTest, NothingIsSaidWhileAllIsWell) {
  AddHome();
  EXPECT_EQ(Headlines(), Texts());
}

TEST_F(DiagnosisTest, BothDirectionsOfACutAreOneFinding) {
  SetEntry("us-east-gw", "outbound",
           R"({"behind_seconds": 12, "behind_mutations": 1204, "waiting_bytes": 3400000})");
  SetEntry("eu-west-gw", "outbound", R"({"behind_seconds": 0, "behind_mutations": 0})");
  for (const char* const gateway : {"us-east-gw", "eu-west-gw"}) {
    SetEntry(gateway, "links", R"({"connected": false})");
    SetEntry(gateway, "lag", R"({"unknown": true, "seconds": 12})");
  }
  EXPECT_EQ(Headlines(), Texts{"eu-west is 12 s behind us-east."});
  EXPECT_EQ(First().why,
            "The link is down: us-east-gw has no connection to eu-west-gw. 1,204 writes are "
            "pending in us-east, 3.4 MB. Both go on serving merged data.");
  EXPECT_EQ(First().runbook, "lag-grows");
}

TEST_F(DiagnosisTest, ALinkThatCarriesTooLittleNamesItsRateAndCap) {
  const Json earlier = system_;
  system_["at"] = 1'700'000'002'000;
  SetEntry("us-east-gw", "links", R"({"bytes_sent": 2001000, "cap_mbit": 8})");
  SetEntry("us-east-gw", "outbound", R"({"behind_seconds": 30, "waiting_bytes": 40000000})");
  const Diagnosis finding = Diagnose(system_, earlier).at(0);
  EXPECT_THAT(finding.why, testing::HasSubstr("it sends 1.0 MB/s, its cap is 1.0 MB/s"));
  EXPECT_EQ(finding.level, Diagnosis::Level::kWarn);
}

TEST_F(DiagnosisTest, APauseAndADetourAreToldOnce) {
  for (const char* const gateway : {"us-east-gw", "eu-west-gw"})
    SetEntry(gateway, "outbound", R"({"via": "ap-south"})");
  EXPECT_EQ(Headlines(), Texts{"eu-west and us-east reach each other only through ap-south."});
  SetEntry("us-east-gw", "outbound",
           R"({"paused": true, "behind_seconds": 90, "behind_mutations": 1204})");
  SetEntry("eu-west-gw", "outbound", R"({"paused": true})");
  EXPECT_EQ(Headlines(), Texts{"The link between eu-west and us-east is paused."});
  EXPECT_THAT(First().why, testing::HasSubstr("1,204 writes are pending in us-east"));
}

TEST_F(DiagnosisTest, ALinkWithoutAWayIsBadWhileItsLastHeartbeatsStillCount) {
  SetEntry("us-east-gw", "links", R"({"connected": false})");
  EXPECT_EQ(First().level, Diagnosis::Level::kBad);
  EXPECT_THAT(First().why, testing::StartsWith("The link is down"));
}

TEST_F(DiagnosisTest, ABacklogThatIsNotCountedInFullIsALowerBound) {
  SetEntry("us-east-gw", "outbound", R"({"behind_seconds": 12, "knows_extent": false})");
  EXPECT_THAT(First().why, testing::HasSubstr("At least 2 writes are pending"));
}

TEST_F(DiagnosisTest, ARegionIsLostOnlyIfNobodyHearsItsGateways) {
  Silence("eu-west");
  Silence("us-east-2");
  EXPECT_EQ(First().what, "eu-west is unreachable from here.");
  SetEntry("us-east-gw", "lag", R"({"unknown": true})");
  EXPECT_EQ(Headlines(), (Texts{"eu-west is lost.", "us-east-2 is not responding."}));
  EXPECT_THAT(First().why,
              testing::HasSubstr(
                  "us-east holds everything that eu-west had acknowledged until 22:13:20 UTC."));
  system_["namespaces"] = Json::parse(R"([{"name": "jobs", "copies": {"eu-west": 3}}])");
  EXPECT_THAT(First().why,
              testing::ContainsRegex("No other region has namespace jobs.* of shared data until"));
}

TEST_F(DiagnosisTest, ASilentGatewayIsOneFindingForAllItsLinks) {
  Silence("eu-west-gw");
  SetEntry("us-east-gw", "lag", R"({"unknown": true})");
  SetEntry("us-east-gw", "outbound", R"({"behind_seconds": 7, "behind_mutations": 1})");
  EXPECT_EQ(Headlines(), Texts{"eu-west is 7.0 s behind us-east."});
  EXPECT_THAT(First().why,
              testing::ContainsRegex("eu-west-gw is not responding .*1 write is pending"));
}

TEST_F(DiagnosisTest, WhatANodeSaysOfItselfHasItsRunbook) {
  const Json well = system_;
  const std::tuple<const char*, const char*, const char*> cases[] = {
      {R"({"serves": false, "why_not": "no quorum"})", "Some keys cannot be read in us-east.",
       "a-node-is-down"},
      {R"({"disk_room": "low"})", "The disk of us-east-1 is nearly full.", "a-disk-is-full"},
      {R"({"disk_slow": true})", "The disk of us-east-1 has been slow.", "a-disk-hangs"},
      {R"({"problems": {"disk": "it hangs"}})", "The disk of us-east-1 hangs.", "a-disk-hangs"},
      {R"({"problems": {"home jobs": "home jobs is closed: restore it"}})", "Home jobs is closed.",
       ""},
      {R"({"problems": {"link": "us-east-1 gets nothing: docs/runbooks/a-node-is-down.md"}})",
       "us-east-1 gets nothing.", "a-node-is-down"},
      {R"({"problems": {"move of keys": "the move of keys does not end: it waits for a"}})",
       "The move of keys does not end.", "a-change-does-not-end"},
      {R"({"damaged_stores": 1})", "us-east-1 has salvaged damaged files.", "a-disk-is-damaged"},
      {R"({"why_cut_off": "others serve"})", "us-east is cut off from the others.", "lag-grows"},
      {R"({"hints": {"rows": 3, "oldest_seconds": 1000, "for": {"us-east-2": {}}}})",
       "us-east-1 has held undelivered hints for 16 min 40 s.", "hints-do-not-drain"},
      {R"({"keys": {"end_ms": 1700259200000}})", "A certificate of us-east-1 expires in 3 d.",
       "certificates-end"}};
  for (const auto& [fields, what, runbook] : cases) {
    system_ = well;
    Set("us-east-1", fields);
    EXPECT_EQ(Headlines(), Texts{what});
    EXPECT_EQ(First().runbook, runbook);
  }
}

TEST_F(DiagnosisTest, EachProblemOfTheNodesIsKeptOnceAndInTheirWords) {
  Set("us-east-1", R"({"problems": {"a": "one thing", "space": "no room"}})");
  Set("us-east-2",
      R"({"problems": {"a": "one thing", "b": "another"},
          "serves": false, "why_not": "this node is deaf"})");
  Texts problems;
  for (const Diagnosis& one : Diagnose(system_)) problems.push_back(one.problem);
  EXPECT_EQ(problems, (Texts{"us-east-2: this node is deaf", "one thing", "another", "no room"}));
}

TEST_F(DiagnosisTest, AReturningRegionIsNamed) {
  Set("eu-west-gw", R"({"region_state": {"state": "returning"}})");
  EXPECT_EQ(Headlines(), Texts{"eu-west is catching up."});
}

TEST_F(DiagnosisTest, TheNodeThatHoldsUpAllLogsIsNamedOnce) {
  Set("us-east-1", R"({"stable_cut": {"held_up_ms": 700000, "held_up_by": "us-east-3"}})");
  Set("eu-west-1", R"({"stable_cut": {"held_up_ms": 800000, "held_up_by": "us-east"}})");
  EXPECT_EQ(Headlines(), Texts{"Garbage collection is blocked until us-east-3 catches up."});
}

TEST_F(DiagnosisTest, AClockIsNamedOnlyWhereDelayCannotExplainIt) {
  Set("us-east-gw", R"({"clock": {"limit_ms": 2000, "regions": {"eu-west": {}},
      "nodes": {"us-east-1": {"ahead_at_least_ms": -9000, "ahead_at_most_ms": 1}}}})");
  EXPECT_EQ(Headlines(), Texts());
  Json& clock = StatusOf("us-east-gw")["clock"];
  clock["nodes"]["us-east-1"]["ahead_at_most_ms"] = -8000;
  clock["regions"]["eu-west"]["ahead_at_least_ms"] = 3'600'000;
  EXPECT_EQ(Headlines(),
            (Texts{"The clock of us-east-1 is at least 8.0 s behind that of us-east-gw.",
                   "The clock of eu-west is at least 1 h ahead of that of us-east."}));
}

TEST_F(DiagnosisTest, EachPlacementNeedsABackupOnceThereIsAny) {
  Set("eu-west-1", R"({"backups": {"all": {"exists": false}, "europe": {"exists": false}}})");
  EXPECT_EQ(Headlines(), Texts());
  Set("us-east-1", R"({"backups": {"all": {"exists": true, "age_seconds": 60}}})");
  EXPECT_EQ(Headlines(), Texts{"Placement europe has no backup."});
  Set("eu-west-1", R"({"backups": {"all": {"exists": true, "age_seconds": 176400},
      "europe": {"exists": true, "age_seconds": 176400}}})");
  EXPECT_EQ(Headlines(), Texts{"The last backup of placement europe is 2 d 1 h old."});
}

TEST_F(DiagnosisTest, AHomeThatNobodyServesComesBeforeItsLostRegion) {
  AddHome();
  Silence("us-east");
  SetEntry("eu-west-gw", "lag", R"({"unknown": true})");
  EXPECT_EQ(Headlines(), (Texts{"Home queues does not serve.", "us-east is lost."}));
  EXPECT_THAT(Diagnose(system_).at(1).why, testing::HasSubstr("acknowledged outside homes until"));
}

TEST_F(DiagnosisTest, AStandbyThatCouldNotTakeOverIsNamed) {
  for (const auto& [fields, trouble] :
       {std::pair(R"({"heard": false})", "is not heard."),
        std::pair(R"({"voter": false, "copy": "copying"})", "is still copying."),
        std::pair(R"({"behind_ms": 30000})", "is 30 s behind.")}) {
    AddHome();
    StatusOf("us-east-2")["homes"]["queues"]["standbys"]["eu-west"].update(Json::parse(fields));
    EXPECT_EQ(Headlines(), Texts{std::string("The standby of home queues in eu-west ") + trouble});
  }
}

TEST_F(DiagnosisTest, OfTwoHomesTheLaterGenerationIsRight) {
  AddHome();
  StatusOf("us-east-2")["homes"]["queues"].update(Json::parse(R"({"index": 500, "discarded": 2})"));
  StatusOf("eu-west-3")["homes"]["queues"].update(
      Json::parse(R"({"is_home": true, "serves": true, "generation": 2})"));
  EXPECT_EQ(Headlines(), (Texts{"us-east still acts as home queues.",
                                "us-east has discarded 2 requests to home queues."}));
}

TEST_F(DiagnosisTest, AFieldOfAnyOtherTypeCountsAsAbsent) {
  AddHome();
  const Json well = system_;
  const Json flat = well.flatten();
  for (const auto& field : flat.items()) {
    for (Json::json_pointer at(field.key()); !at.empty(); at = at.parent_pointer()) {
      for (const char* const odd : {"null", "-1e300", "\"text\"", "[1]", R"({"a": 1})"}) {
        system_ = well;
        system_[at] = Json::parse(odd);
        EXPECT_NO_THROW(DiagnosesJson(Diagnose(system_, well)).dump()) << at.to_string();
      }
    }
  }
}

TEST_F(DiagnosisTest, SpansAreShortAtAnyLength) {
  Texts spans;
  for (const double seconds : {0.0, 0.25, 1.25, 59.0, 61.0, 3600.0, 90'000.0})
    spans.push_back(SpanText(seconds));
  EXPECT_EQ(spans, (Texts{"0 ms", "250 ms", "1.3 s", "59 s", "1 min 1 s", "1 h", "1 d 1 h"}));
}

}  // namespace
}  // namespace meridian::io
