#include "wan/audit/region_audit_status.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "api/request_rules.h"
#include "base/base64url.h"
#include "base/utf8.h"
#include "crdt/element.h"

namespace meridian::wan {
namespace {

using nlohmann::json;

constexpr std::size_t kRowsShown = 1000;  // in one answer

std::string NameIn(const topology::Topology& topology, RegionId id) {
  const topology::Region* const region = topology.FindRegion(id);
  return region == nullptr ? std::to_string(id.value) : region->name;
}

std::int64_t AgeOf(const PairFigures& pair, Moment now) {
  const Duration age = std::max(now.monotonic - pair.last_end, Duration{});
  return std::chrono::duration_cast<std::chrono::seconds>(age).count();
}

json CausesJson(const local::CountByCause& counts) {
  json causes = json::object();
  for (std::size_t i = 0; i < counts.size(); ++i) {
    if (counts[i] != 0) causes[local::NameOf(static_cast<local::AuditCause>(i))] = counts[i];
  }
  return causes;
}

void AddText(json& object, const std::string& name, const Bytes& text) {
  if (Utf8Prefix(text) == text.size()) {
    object[name] = text;
  } else {
    object[name] = ToBase64Url(text);
    object["encoding"] = "base64url";
  }
}

json RowJson(const topology::Topology& topology, const DifferingRow& row) {
  const topology::Namespace* const space = topology.FindNamespace(row.key.space);
  json shown{{"region", NameIn(topology, row.wrong)},
             {"cause", local::NameOf(row.cause)},
             {"repaired", row.mended},
             {"namespace", space == nullptr ? std::to_string(row.key.space.value) : space->name}};
  AddText(shown, "key", row.key.key);
  const auto element = crdt::ParseElement(row.key.element);
  if (!element || element->kind == crdt::Kind::kRegister) return shown;
  shown["type"] = crdt::TraitsOf(element->kind).http_name;
  if (!element->name.empty()) AddText(shown, "element", element->name);
  return shown;
}

}  // namespace

json AuditsJson(const topology::Topology& topology, const RegionAudit& audit, Moment now) {
  json audits = json::array();
  for (const auto& [region, pair] : audit.pairs()) {
    audits.push_back({{"region", NameIn(topology, region)},
                      {"running", audit.IsComparing(region)},
                      {"rounds", pair.rounds},
                      {"incomplete", pair.incomplete},
                      {"ttl_values", pair.ttl_values},
                      {"age_seconds", AgeOf(pair, now)},
                      {"findings", CausesJson(pair.found)},
                      {"repairs", CausesJson(pair.mended)},
                      {"left_to_ring", pair.left_to_ring},
                      {"bytes", pair.bytes}});
  }
  return audits;
}

void AddAuditMetrics(const topology::Topology& topology, const RegionAudit& audit, Moment now,
                     api::MetricSet& set) {
  const auto add = [&](api::MetricKind kind, const char* name, const char* help,
                       std::map<std::string, std::string> labels, std::uint64_t value) {
    set.metrics.push_back({kind, std::string("meridian_gateway_region_audit_") + name, help,
                           std::move(labels), static_cast<std::int64_t>(value)});
  };
  const auto counter = api::MetricKind::kCounter;
  for (const auto& [region, pair] : audit.pairs()) {
    const std::string with = NameIn(topology, region);
    add(counter, "rounds_total", "Complete comparisons with the region.", {{"with", with}},
        pair.rounds);
    add(counter, "incomplete_total", "Comparisons that could not compare everything.",
        {{"with", with}}, pair.incomplete);
    add(counter, "bytes_total", "Bytes of comparison messages between regions, before compression.",
        {{"with", with}}, pair.bytes);
    // Of the region that asks: the age of the other one's would grow for ever.
    if (audit.Asks(region)) {
      add(api::MetricKind::kGauge, "age_seconds",
          "Time since the last complete comparison, or since startup, in the initiating region.",
          {{"with", with}}, static_cast<std::uint64_t>(AgeOf(pair, now)));
    }
    for (std::size_t i = 0; i < pair.found.size(); ++i) {
      const std::string cause = local::NameOf(static_cast<local::AuditCause>(i));
      add(counter, "findings_total", "Rows that were wrong in one of the two regions.",
          {{"with", with}, {"cause", cause}}, pair.found[i]);
      add(counter, "repairs_total", "Rows that comparisons between regions repaired.",
          {{"with", with}, {"cause", cause}}, pair.mended[i]);
    }
  }
}

api::ClientAnswer BeginComparison(const topology::Ring& ring, RegionAudit& audit, Moment now,
                                  const api::BeginComparison& command) {
  const topology::Topology& topology = ring.topology();
  const topology::Region* const with = topology.FindRegion(command.region);
  if (with == nullptr || with->id == ring.self().region) {
    return Refused(api::Status::kBadRequest, "there is no other region " + command.region);
  }
  ComparisonOrder order;
  order.with = with->id;
  order.prefix = command.prefix;
  order.mends = command.mends;
  order.bytes_per_second = command.bytes_per_second;
  if (!command.space.empty()) {
    const topology::Namespace* const space = topology.FindNamespace(command.space);
    if (space == nullptr) {
      return Refused(api::Status::kBadRequest, "there is no namespace " + command.space);
    }
    const topology::Placement* const placement = topology.FindPlacement(space->placement);
    if (!placement->IsSharedWith(with->id) || !placement->replicas.contains(ring.self().region)) {
      return Refused(api::Status::kBadRequest, "namespace " + command.space + " is not in both");
    }
    order.space = space->id;
    order.placement = space->placement;
  }
  const auto number = audit.Begin(now, std::move(order));
  if (!number) {
    return Refused(api::Status::kUnavailable,
                   command.region + " has not been heard of lately, or four comparisons run");
  }
  api::ClientAnswer answer;
  answer.values = {json{{"id", *number}}.dump()};
  return answer;
}

api::ClientAnswer ShowComparison(const topology::Topology& topology, const RegionAudit& audit,
                                 const api::GetComparison& command) {
  const Comparison* const comparison = audit.Find(command.id);
  if (comparison == nullptr) {
    return Refused(api::Status::kNotFound, "there is no comparison of that number here any more");
  }
  const ComparisonFigures& figures = comparison->figures();
  json shown{{"running", !comparison->is_done()},
             {"complete", figures.complete},
             {"ttl_values", figures.ttl_values},
             {"partitions", figures.partitions},
             {"partitions_done", figures.partitions_done},
             {"leaves", figures.leaves},
             {"leaves_done", figures.leaves_done},
             {"rows_differing", figures.rows_differing},
             {"rows_repaired", figures.rows_mended},
             {"left_to_ring", figures.left_to_ring},
             {"bytes", figures.bytes},
             {"round_trips", figures.round_trips},
             {"rows", json::array()}};
  const std::vector<DifferingRow>& rows = comparison->rows();
  if (comparison->is_done()) {
    const std::size_t end = std::min(rows.size(), command.from + kRowsShown);
    for (std::size_t i = command.from; i < end; ++i) {
      shown["rows"].push_back(RowJson(topology, rows[i]));
    }
    if (end < rows.size()) shown["next"] = end;
  }
  api::ClientAnswer answer;
  answer.values = {shown.dump()};
  return answer;
}

}  // namespace meridian::wan
