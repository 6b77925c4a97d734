#include "cli/admin/home_discarded.h"

#include <algorithm>
#include <optional>
#include <string_view>
#include <tuple>
#include <utility>

#include "cli/admin/utc_text.h"
#include "cli/exit_codes.h"

namespace meridian::cli {
namespace {

using nlohmann::json;

struct UndoneRequest {
  std::string region;
  api::DiscardedWrite write;
};

void AppendForRedisCli(char c, std::string& line) {
  static constexpr std::string_view kSpecial = "\\\"\n\r\t\a\b";
  static constexpr std::string_view kLetters = "\\\"nrtab";
  static constexpr std::string_view kDigits = "0123456789abcdef";
  const auto byte = static_cast<unsigned char>(c);
  if (const std::size_t at = kSpecial.find(c); at != std::string_view::npos) {
    line += {'\\', kLetters[at]};
  } else if (byte < 0x20 || byte > 0x7e) {
    line += {'\\', 'x', kDigits[byte >> 4], kDigits[byte & 15]};
  } else {
    line += c;
  }
}

// Reads the pages of a region, of which `answer` is the first.
Result<Done> ReadUndoneOf(HomeLinks& links, const HomeSurvey& survey, RegionId region,
                          api::ClientAnswer answer, std::vector<UndoneRequest>& undone) {
  for (;;) {
    if (const auto report = HomeReportIn(answer); !report) return report.failure();
    Result<api::DiscardedPage> page = Decode<api::DiscardedPage>(answer.values.back());
    if (!page) return page.failure();
    for (api::DiscardedWrite& write : page->writes) {
      undone.push_back({survey.NameOf(region), std::move(write)});
    }
    const std::optional<std::uint64_t> next = page->next;
    if (!next) return Done{};
    const api::OrderHome order{survey.placement->name, api::HomeOrder::kDiscarded, {}, *next};
    answer = std::move(links.Insist({region}, order).at(region));
  }
}

void AddUndoneRequest(const UndoneRequest& request, View& view) {
  const api::DiscardedWrite& write = request.write;
  json shown = {{"region", request.region},
                {"time_ms", write.time_ms},
                {"index", write.index},
                {"undone_ms", write.undone_ms},
                {"commands", nullptr}};
  const std::string time = UtcText(write.time_ms);
  if (write.written) {
    const std::string prefix = time + ' ' + request.region + " #" + std::to_string(write.index) +
                               ' ' + write.written->space + ' ';
    shown["namespace"] = write.written->space;
    shown["truncated"] = write.written->is_cut;
    shown["commands"] = json::array();
    for (const std::vector<Bytes>& command : write.written->commands) {
      std::string line = RedisCliLine(command);
      view.text.append(prefix).append(line).append("\n");
      shown["commands"].push_back(std::move(line));
    }
    if (write.written->is_cut) {
      view.text += prefix + "(truncated: the last word above is incomplete, and more may follow)\n";
    }
  } else {
    view.complaints.push_back(request.region + " has discarded writes that it cannot list" +
                              (write.time_ms == 0 ? "" : ", up to " + time + " by its clock"));
    view.code = std::max(view.code, kExitNo);
  }
  view.json["writes"].push_back(std::move(shown));
}

// A former home undoes its writes only when it hears the new one.
void NoteFormerHomes(const HomeSurvey& survey, View& view) {
  const api::HomeReport* const furthest = survey.Furthest();
  for (const auto& [region, report] : survey.reports) {
    if (furthest == nullptr || report.last.written_by != region ||
        !IsOfEarlierTerm(report.last, furthest->last)) {
      continue;
    }
    view.complaints.push_back(survey.NameOf(region) +
                              " does not follow the new home yet, and may have more to undo");
    view.json["incomplete"].push_back(survey.NameOf(region));
    view.code = std::max(view.code, kExitUnavailable);
  }
}

}  // namespace

std::string RedisCliLine(const std::vector<Bytes>& words) {
  std::string line;
  for (const Bytes& word : words) {
    line += line.empty() ? "\"" : " \"";
    for (const char c : word) AppendForRedisCli(c, line);
    line += '"';
  }
  return line;
}

View DiscardedView(const topology::Topology& topology, HomeLinks& links,
                   const topology::Placement& home) {
  View view;
  view.json = {{"writes", json::array()}, {"incomplete", json::array()}};
  HomeSurvey survey{&topology, &home};
  std::vector<UndoneRequest> undone;
  for (auto& [region, answer] :
       links.Insist(RegionsOfHome(home), {home.name, api::HomeOrder::kDiscarded})) {
    if (auto report = HomeReportIn(answer)) survey.reports[region] = std::move(*report);
    survey.is_forbidden = survey.is_forbidden || answer.status == api::Status::kForbidden;
    const Result<Done> read = ReadUndoneOf(links, survey, region, std::move(answer), undone);
    if (read) continue;
    view.complaints.push_back("the writes of " + survey.NameOf(region) +
                              " are missing: " + read.error().message);
    view.json["incomplete"].push_back(survey.NameOf(region));
    view.code = kExitUnavailable;
  }
  NoteFormerHomes(survey, view);
  std::ranges::sort(undone, {}, [](const UndoneRequest& request) {
    return std::tie(request.write.time_ms, request.write.index, request.region);
  });
  for (const UndoneRequest& request : undone) AddUndoneRequest(request, view);
  if (undone.empty() && view.code == kExitOk) view.text = "no region keeps discarded writes\n";
  for (const topology::Region& region : topology.regions) {
    if (region.state != topology::RegionState::kRemoved) continue;
    view.complaints.push_back(region.name + " was removed, so any that it has are not listed");
  }
  if (survey.is_forbidden) view.code = kExitUsage;
  return view;
}

}  // namespace meridian::cli
