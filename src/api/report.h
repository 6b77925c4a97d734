// What a process tells operators about itself, gathered from its parts: the fields of /status and
// the figures of /metrics.
//
//     api::Report report("meridian_node_");
//     report.Show({"hints", "rows"}, 12);              /status:   "hints": {"rows": 12}
//     report.Gauge("hints_held", "Hints kept.", 12);   /metrics:  meridian_node_hints_held 12
//
// Names of metrics follow Prometheus' rules, which a test has `promtool` check: base units at the
// end (_seconds, _bytes), then _total if it only grows.

#pragma once

#include <concepts>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "api/metrics.h"
#include "base/time.h"

namespace meridian::api {

// What usually passes by itself, such as an election, is a problem once it has lasted so long.
inline constexpr Duration kProblemAfter = std::chrono::seconds(10);

class Report {
 public:
  using Labels = std::map<std::string, std::string>;
  using Path = std::vector<std::string>;  // the sections that a field is in, then its name
  struct Section {};                      // one that is there though nothing may be in it
  using Value =
      std::variant<std::nullptr_t, Section, bool, std::int64_t, std::uint64_t, double, std::string>;
  struct Field {
    Path path;
    Value value;
  };

  // `prefix` is what the names of all its metrics begin with.
  explicit Report(std::string prefix) : prefix_(std::move(prefix)) {}

  template <class T>
  void Show(Path path, T value) {
    if constexpr (std::signed_integral<T>) {
      fields_.push_back({std::move(path), std::int64_t{value}});
    } else if constexpr (std::unsigned_integral<T> && !std::same_as<T, bool>) {
      fields_.push_back({std::move(path), std::uint64_t{value}});
    } else {
      fields_.push_back({std::move(path), Value(std::move(value))});
    }
  }

  // Tells of something that fails clients or costs a replica. `meridian status` and the console
  // show the sentence, which names the cause and what helps.
  void Problem(std::string subject, std::string sentence) {
    Show({"problems", std::move(subject)}, std::move(sentence));
    ++problems_;
  }
  std::size_t problems() const { return problems_; }

  // What only grows, from this start on.
  void Counter(const char* name, const char* help, std::uint64_t value, Labels labels = {}) {
    Add({MetricKind::kCounter, name, help, std::move(labels), static_cast<std::int64_t>(value)});
  }
  void Gauge(const char* name, const char* help, std::uint64_t value, Labels labels = {}) {
    Add({MetricKind::kGauge, name, help, std::move(labels), static_cast<std::int64_t>(value)});
  }
  // A gauge whose name ends in _seconds.
  void Seconds(const char* name, const char* help, Duration value, Labels labels = {}) {
    Add({MetricKind::kGauge, name, help, std::move(labels), value.count(), kMicroseconds});
  }
  // Any metric; its name is still without the prefix.
  void Add(Metric metric) {
    metric.name.insert(0, prefix_);
    metrics_.metrics.push_back(std::move(metric));
  }

  const std::vector<Field>& fields() const { return fields_; }
  const MetricSet& metrics() const { return metrics_; }

 private:
  std::string prefix_;
  std::vector<Field> fields_;
  MetricSet metrics_;
  std::size_t problems_ = 0;
};

}  // namespace meridian::api
