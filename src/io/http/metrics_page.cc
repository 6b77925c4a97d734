#include "io/http/metrics_page.h"

#include <prometheus/text_serializer.h>
#include <sys/resource.h>
#include <time.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <map>
#include <sstream>

namespace meridian::io {
namespace {

prometheus::MetricType TypeOf(api::MetricKind kind) {
  switch (kind) {
    case api::MetricKind::kCounter: return prometheus::MetricType::Counter;
    case api::MetricKind::kGauge: return prometheus::MetricType::Gauge;
    case api::MetricKind::kHistogram: return prometheus::MetricType::Histogram;
  }
  return prometheus::MetricType::Untyped;
}

using Labels = std::vector<prometheus::ClientMetric::Label>;

class Families {
 public:
  // The serializer shows the field that the family's type names, so the value goes into both.
  void Add(const std::string& name, const std::string& help, prometheus::MetricType type,
           double value, Labels labels = {}) {
    prometheus::ClientMetric& metric = Series(name, help, type, std::move(labels));
    metric.counter.value = value;
    metric.gauge.value = value;
  }

  void Add(const api::Metric& metric) {
    Labels labels;
    for (const auto& [name, value] : metric.labels) labels.push_back({name, value});
    const auto scale = static_cast<double>(metric.scale);
    const double value = static_cast<double>(metric.value) / scale;
    if (metric.kind != api::MetricKind::kHistogram) {
      return Add(metric.name, metric.help, TypeOf(metric.kind), value, std::move(labels));
    }
    prometheus::ClientMetric::Histogram& histogram =
        Series(metric.name, metric.help, TypeOf(metric.kind), std::move(labels)).histogram;
    histogram.sample_count = metric.count;
    histogram.sample_sum = value;
    for (const api::MetricBucket& bucket : metric.buckets) {
      histogram.bucket.push_back({bucket.count, static_cast<double>(bucket.bound) / scale});
    }
  }

  std::string Text() const {
    std::vector<prometheus::MetricFamily> sorted;
    sorted.reserve(families_.size());
    for (const auto& [name, family] : families_) sorted.push_back(family);
    return prometheus::TextSerializer().prometheus::Serializer::Serialize(sorted);
  }

 private:
  prometheus::ClientMetric& Series(const std::string& name, const std::string& help,
                                   prometheus::MetricType type, Labels labels) {
    const auto [found, fresh] = families_.try_emplace(name);
    prometheus::MetricFamily& family = found->second;
    if (fresh) {
      family.name = name;
      family.help = help;
      std::replace(family.help.begin(), family.help.end(), '\n', ' ');  // it would end the comment
      family.type = type;
    }
    prometheus::ClientMetric& metric = family.metric.emplace_back();
    metric.label = std::move(labels);
    return metric;
  }

  std::map<std::string, prometheus::MetricFamily> families_;
};

// Seconds since 1970 at which this process started: the system's boot plus /proc/self/stat's ticks.
double StartTime() {
  std::ifstream stat("/proc/self/stat");
  std::string line;
  std::getline(stat, line);
  const std::size_t name_end = line.rfind(')');  // the program's name may hold spaces
  if (name_end == std::string::npos) return 0;
  std::istringstream fields(line.substr(name_end + 1));
  std::string field;
  for (int i = 3; i <= 22; ++i) fields >> field;  // the 22nd is starttime
  std::ifstream system("/proc/stat");
  for (std::string word; system >> word;) {
    if (word != "btime") continue;
    double boot = 0;
    system >> boot;
    return boot + std::strtod(field.c_str(), nullptr) / static_cast<double>(sysconf(_SC_CLK_TCK));
  }
  return 0;
}

double CpuSeconds() {
  timespec used{};
  if (clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &used) != 0) return 0;
  return static_cast<double>(used.tv_sec) + static_cast<double>(used.tv_nsec) / 1e9;
}

}  // namespace

ProcessFigures ReadProcessFigures() {
  ProcessFigures figures;
  figures.cpu_seconds = CpuSeconds();
  figures.start_time_seconds = StartTime();
  std::uint64_t virtual_pages = 0;
  std::uint64_t resident_pages = 0;
  std::ifstream("/proc/self/statm") >> virtual_pages >> resident_pages;
  const auto page = static_cast<std::uint64_t>(sysconf(_SC_PAGESIZE));
  figures.virtual_bytes = virtual_pages * page;
  figures.resident_bytes = resident_pages * page;
  const auto entries = [](const char* directory) {
    std::error_code error;
    std::filesystem::directory_iterator at(directory, error);
    std::uint64_t count = 0;
    for (; !error && at != std::filesystem::directory_iterator(); at.increment(error)) ++count;
    return count;
  };
  figures.open_files = entries("/proc/self/fd");
  figures.threads = entries("/proc/self/task");
  rlimit limit{};
  if (getrlimit(RLIMIT_NOFILE, &limit) == 0) figures.open_files_max = limit.rlim_cur;
  return figures;
}

std::string MetricsPage(const std::vector<api::MetricSet>& sets, const ProcessFigures& process) {
  Families families;
  for (const api::MetricSet& set : sets) {
    for (const api::Metric& metric : set.metrics) families.Add(metric);
  }
  using prometheus::MetricType;
  const auto gauge = [&families](const char* name, const char* help, double value) {
    families.Add(name, help, MetricType::Gauge, value);
  };
  families.Add("meridian_build_info", "1; which release this is.", MetricType::Gauge, 1,
               {{"version", MERIDIAN_VERSION}});
  families.Add("process_cpu_seconds_total", "CPU time used, user and system.", MetricType::Counter,
               process.cpu_seconds);
  gauge("process_start_time_seconds", "When the process started, since 1970.",
        process.start_time_seconds);
  gauge("process_resident_memory_bytes", "Memory in RAM.",
        static_cast<double>(process.resident_bytes));
  gauge("process_virtual_memory_bytes", "Memory mapped.",
        static_cast<double>(process.virtual_bytes));
  gauge("process_open_fds", "Open file descriptors.", static_cast<double>(process.open_files));
  gauge("process_max_fds", "Most file descriptors that may be open.",
        static_cast<double>(process.open_files_max));
  gauge("process_threads", "Threads.", static_cast<double>(process.threads));
  return families.Text();
}

}  // namespace meridian::io
