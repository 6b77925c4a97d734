// The dashboards of config/grafana and the alerts of config/prometheus: that Grafana can show them,
// that `promtool` is content, and that a running system has every figure they ask for.

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <yaml-cpp/yaml.h>

#include <filesystem>
#include <map>
#include <nlohmann/json.hpp>
#include <regex>
#include <set>

#include "process/cluster.h"
#include "process/prometheus.h"

namespace meridian::process_tests {
namespace {

using namespace std::chrono_literals;
using nlohmann::json;
using testing::IsEmpty;

const std::string kSources = MERIDIAN_SOURCE_DIR "/";
const std::vector<std::string> kDashboards = {"system", "region", "links"};

json DashboardOf(const std::string& name) {
  return json::parse(TextOfFile(kSources + "config/grafana/" + name + ".json"));
}

// ---- What Grafana, or who looks at it, would stumble over

class Inspection {
 public:
  explicit Inspection(const json& dashboard) {
    Require(dashboard.value("schemaVersion", 0) >= 39, "its schema is that of an old Grafana");
    const auto& variables = dashboard["templating"]["list"];
    Require(std::ranges::any_of(variables, [](const json& v) { return v["type"] == "datasource"; }),
            "one cannot choose the Prometheus");
    for (const json& panel : dashboard["panels"]) Inspect(panel);
  }
  const std::vector<std::string>& complaints() const { return complaints_; }

 private:
  void Require(bool is_so, const std::string& otherwise) {
    if (!is_so) complaints_.push_back(otherwise);
  }
  void Inspect(const json& panel) {
    const std::string title = panel.value("title", "");
    Require(title.ends_with('?'), title + ": a title is the question that the panel answers");
    Require(!panel.value("description", "").empty(), title + ": has no description");
    Require(panel["fieldConfig"]["defaults"].contains("unit"), title + ": has no unit");
    Require(panel["datasource"]["uid"] == "${datasource}", title + ": has a Prometheus of its own");
    Require(ids_.insert(panel.value("id", 0)).second, title + ": has the id of another panel");
    Require(Takes(panel["gridPos"]), title + ": lies on another panel, or beyond the edge");
    std::set<std::string> names;
    for (const json& target : panel["targets"]) {
      Require(names.insert(target.value("refId", "")).second,
              title + ": two targets have one refId");
      Require(!target.value("expr", "").empty(), title + ": a target has no expression");
    }
    Require(!names.empty(), title + ": shows nothing");
    for (const json& link : panel["links"]) Follow(link["url"]);
    for (const json& link : panel["fieldConfig"]["defaults"].value("links", json::array())) {
      Follow(link["url"]);
    }
  }
  // Whether its place, in a grid of 24 columns, was free.
  bool Takes(const json& place) {
    bool is_free = place["x"].get<int>() + place["w"].get<int>() <= 24;
    for (int x = 0; x < place["w"]; ++x) {
      for (int y = 0; y < place["h"]; ++y) {
        is_free &= taken_.emplace(place["x"].get<int>() + x, place["y"].get<int>() + y).second;
      }
    }
    return is_free;
  }
  void Follow(const std::string& url) {
    std::smatch to;
    std::string file;
    if (std::regex_match(url, to, std::regex(R"(\$\{runbooks\}/(.*\.md))"))) {
      file = "docs/runbooks/" + to.str(1);
    } else if (std::regex_match(url, to, std::regex(R"(/d/meridian-(\w+)\?.*)"))) {
      file = "config/grafana/" + to.str(1) + ".json";
    }
    Require(!file.empty() && std::filesystem::exists(kSources + file), "a link to " + url);
  }

  std::vector<std::string> complaints_;
  std::set<int> ids_;
  std::set<std::pair<int, int>> taken_;
};

TEST(DashboardsTest, GrafanaCanShowThem) {
  for (const std::string& name : kDashboards) {
    const json dashboard = DashboardOf(name);
    EXPECT_EQ(dashboard["uid"], "meridian-" + name);  // links name them so
    EXPECT_THAT(Inspection(dashboard).complaints(), IsEmpty()) << name;
  }
}

TEST(DashboardsTest, WhatGrafanaCannotShowIsNoticed) {
  const std::vector<std::pair<std::string, json>> mistakes = {
      {"/schemaVersion", 16},
      {"/templating/list", json::array()},
      {"/panels/1/id", 1},
      {"/panels/1/gridPos/x", 7},
      {"/panels/2/gridPos/x", 17},
      {"/panels/0/title", "Lag"},
      {"/panels/0/datasource/uid", "P1809F7CD0C75ACF3"},
      {"/panels/0/targets", json::array()},
      {"/panels/0/targets/0/expr", ""},
      {"/panels/0/links/0/url", "${runbooks}/lag.md"},
  };
  for (const auto& [place, value] : mistakes) {
    json dashboard = DashboardOf("system");
    dashboard[json::json_pointer(place)] = value;
    EXPECT_EQ(Inspection(dashboard).complaints().size(), 1) << place;
  }
}

// ---- The files of Prometheus by themselves

TEST(AlertsTest, PromtoolIsContent) {
  const Cluster directory;
  for (const char* check : {"check config prometheus.yml", "check rules --lint-fatal alerts.yml",
                            "test rules alerts_test.yml"}) {
    const auto ended = directory.Shell("cd " + kSources + "config/prometheus && promtool " + check);
    EXPECT_EQ(ended.code, 0) << ended.output;
  }
}

TEST(AlertsTest, TheSandboxIsReadAsItsTopologySays) {
  const std::string config = TextOfFile(kSources + "config/prometheus/prometheus.yml");
  const std::string expected = ScrapeConfigsOf(kSources + "config/topologies/three-regions.yaml");
  EXPECT_EQ(config.substr(config.find("scrape_configs:")), expected);
}

// `promtool test rules` does not mind an alert that no test names.
TEST(AlertsTest, EachIsShownFiringAndSilentAndHasARunbook) {
  std::set<std::string> firing;
  std::set<std::string> silent;
  for (const auto& group :
       YAML::LoadFile(kSources + "config/prometheus/alerts_test.yml")["tests"]) {
    for (const auto& check : group["alert_rule_test"]) {
      (check["exp_alerts"] ? firing : silent).insert(check["alertname"].Scalar());
    }
  }
  for (const auto& group : YAML::LoadFile(kSources + "config/prometheus/alerts.yml")["groups"]) {
    for (const auto& rule : group["rules"]) {
      const std::string name = rule["alert"].Scalar();
      EXPECT_TRUE(firing.contains(name) && silent.contains(name)) << name;
      const std::string page = TextOfFile(kSources + rule["annotations"]["runbook"].Scalar());
      EXPECT_NE(page.find('`' + name + '`'), std::string::npos) << name;
    }
  }
}

// ---- All of it against a running system

// An expression, and the text beside it, which names labels: "{{region}}", "{{ $labels.region }}".
struct Figure {
  std::string where;
  std::string expression;
  std::string text;
};

// What an operator may have chosen in a dashboard, by the name of the variable.
using Choice = std::map<std::string, std::string>;

std::string Chosen(std::string text, const Choice& choice) {
  for (const auto& [name, value] : choice) {
    text = std::regex_replace(text, std::regex("\\$" + name + "\\b"), value);
  }
  return text;
}

// The values of a variable; where several may be chosen, all of them at once.
std::vector<std::string> ValuesOf(const Prometheus& prometheus, const json& variable,
                                  const Choice& choice) {
  const std::string query = Chosen(variable["query"]["query"], choice);
  std::smatch parts;
  EXPECT_TRUE(std::regex_match(query, parts, std::regex(R"(label_values\((.*), (\w+)\))")));
  const std::string label = parts.str(2);
  std::vector<std::string> values;
  std::string all;
  for (const json& series :
       prometheus.SeriesOf("count by (" + label + ") (" + parts.str(1) + ")")) {
    values.push_back(series["metric"].value(label, ""));
    all += (all.empty() ? "" : "|") + values.back();
  }
  EXPECT_FALSE(values.empty()) << query;
  return variable["multi"] ? std::vector<std::string>{all} : values;
}

std::vector<Choice> ChoicesOf(const Prometheus& prometheus, const json& dashboard) {
  std::vector<Choice> choices = {{{"__rate_interval", "10s"}}};
  for (const json& variable : dashboard["templating"]["list"]) {
    if (variable["type"] != "query") continue;
    std::vector<Choice> longer;
    for (const Choice& choice : choices) {
      for (const std::string& value : ValuesOf(prometheus, variable, choice)) {
        longer.push_back(choice);
        longer.back()[variable["name"]] = value;
      }
    }
    choices = longer;
  }
  return choices;
}

std::vector<Figure> FiguresOfDashboards(const Prometheus& prometheus) {
  std::vector<Figure> figures;
  for (const std::string& name : kDashboards) {
    const json dashboard = DashboardOf(name);
    for (const Choice& choice : ChoicesOf(prometheus, dashboard)) {
      for (const json& panel : dashboard["panels"]) {
        for (const json& target : panel["targets"]) {
          figures.push_back({name + ": " + panel["title"].get<std::string>(),
                             Chosen(target["expr"], choice), target["legendFormat"]});
        }
      }
    }
  }
  return figures;
}

json AlertsOf(const Prometheus& prometheus) {
  json alerts = json::array();
  const json answer = prometheus.Ask("/api/v1/rules");
  for (const json& group : answer["data"]["groups"]) {
    alerts.insert(alerts.end(), group["rules"].begin(), group["rules"].end());
  }
  return alerts;
}

// An alert that does not fire has no series: its comparison drops them. With `bool` the same
// comparison keeps them and says 0 or 1 of each, so nothing is cut off or written a second time.
std::vector<Figure> FiguresOfAlerts(const Prometheus& prometheus) {
  const std::regex comparison(" (==|!=|<=|>=|<|>) ");  // as Prometheus prints it; not "=~"
  std::vector<Figure> figures;
  for (const json& alert : AlertsOf(prometheus)) {
    const std::string expression = alert["query"];
    // This system is in clear; SecurityTest has one with certificates.
    if (expression.starts_with("meridian_certificate_")) continue;
    // It has no home either; tests/queues/standbys_test.py looks for those metrics.
    if (expression.find("meridian_node_home_") != std::string::npos) continue;
    // Nor has it a Redis port; limits_test.py looks for that metric.
    if (expression.find("meridian_redis_over_limit_total") != std::string::npos) continue;
    EXPECT_TRUE(std::regex_search(expression, comparison)) << expression;
    figures.push_back({alert["name"], std::regex_replace(expression, comparison, " $1 bool "),
                       alert["annotations"]["summary"]});
  }
  return figures;
}

// Nothing, if the expression has series, and these the labels that the text names.
std::string ComplaintOf(const Prometheus& prometheus, const Figure& figure) {
  // With these there are series though a name is wrong.
  static const std::regex kHides(R"(\b(or|unless|absent|absent_over_time|vector)\b)");
  static const std::regex kLabel(R"(\{\{ ?(?:\$labels\.)?(\w+))");
  const std::string about = figure.where + ": " + figure.expression + ": ";
  if (std::regex_search(figure.expression, kHides)) return about + "would hide a wrong name";
  const json answer = prometheus.Ask("/api/v1/query", figure.expression);
  if (answer.contains("error")) return about + answer["error"].get<std::string>();
  const json& series = answer["data"]["result"];
  if (series.empty()) return about + "no series";
  const std::string& text = figure.text;
  for (std::sregex_iterator label(text.begin(), text.end(), kLabel), end; label != end; ++label) {
    if (!series[0]["metric"].contains(label->str(1))) return about + "no " + label->str(1);
  }
  return "";
}

std::vector<std::string> ComplaintsOf(const Prometheus& prometheus,
                                      const std::vector<Figure>& figures) {
  std::vector<std::string> complaints;
  for (const Figure& figure : figures) {
    const std::string complaint = ComplaintOf(prometheus, figure);
    if (!complaint.empty()) complaints.push_back(complaint);
  }
  return complaints;
}

class FiguresTest : public ::testing::Test {
 protected:
  void SetUp() override { ASSERT_TRUE(cluster_.Up() && prometheus_.Up()); }

  // A figure of requests is there after the first one; here one that ends well and one that fails:
  // other regions hardly ever answer within a millisecond, so one of a few attempts is too late.
  void Request() const {
    const std::string late = "?Consistency=each_quorum&Timeout-Ms=1";
    for (const char* region : {"us-east", "eu-west", "ap-south"}) {
      EXPECT_EQ(cluster_.Put(region, "milk", "2").status, 200);
      EXPECT_TRUE(
          Eventually([&] { return cluster_.Put(region, "milk" + late, "3").status == 504; }));
    }
  }
  std::vector<std::string> Raised() const {
    std::vector<std::string> names;
    for (const json& alert : AlertsOf(prometheus_)) {
      if (alert["state"] != "inactive") names.push_back(alert["name"]);
    }
    return names;
  }

  Cluster cluster_;
  Prometheus prometheus_{cluster_};
};

TEST_F(FiguresTest, ARunningSystemHasThemAllAndRaisesNoAlert) {
  EXPECT_TRUE(Eventually([&] { return Raised().empty(); })) << testing::PrintToString(Raised());
  Request();
  ASSERT_EQ(cluster_.Shell("meridian backup saved").code, 0);
  for (const auto& figures : {FiguresOfDashboards(prometheus_), FiguresOfAlerts(prometheus_)}) {
    EXPECT_GE(figures.size(), 10);
    std::vector<std::string> complaints;
    Eventually([&] { return (complaints = ComplaintsOf(prometheus_, figures)).empty(); }, 10s);
    EXPECT_THAT(complaints, IsEmpty());
  }
  // And what is not there would be noticed.
  const std::vector<Figure> mistakes = {
      {"a name that is misspelt", "sum by (region) (meridian_node_redy)", "{{region}}"},
      {"the same in half of it", "up / on (process) meridian_node_redy", "{{process}}"},
      {"the same, hidden", "meridian_node_redy or vector(0)", ""},
      {"a label that is misspelt", "meridian_node_ready", "{{regoin}}"},
      {"a label that was summed up", "sum(meridian_node_ready)", "{{ $labels.region }}"},
      {"what does not parse", "sum(meridian_node_ready", ""},
  };
  EXPECT_EQ(ComplaintsOf(prometheus_, mistakes).size(), mistakes.size());
}

}  // namespace
}  // namespace meridian::process_tests
