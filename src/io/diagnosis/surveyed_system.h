// The statuses of all processes, put together by region, and by link between two regions.

#pragma once

#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <vector>

#include "io/diagnosis/status_fields.h"

namespace meridian::io {

struct SurveyedProcess {
  const nlohmann::json& status() const { return MemberOf(*page, "status"); }
  bool IsSilent() const { return page->contains("silent"); }

  std::string name;
  const nlohmann::json* page = nullptr;
};

struct SurveyedRegion {
  // It serves its clients, and has no word with the others.
  bool LacksGateways() const;

  std::string name;
  std::vector<SurveyedProcess> nodes{};
  std::vector<SurveyedProcess> gateways{};
  bool answers = false;
};

// Each gateway has a share of the partitions. Together they are as late as the latest.
struct SurveyedLink {
  const SurveyedRegion* from = nullptr;
  const SurveyedRegion* to = nullptr;
  bool is_heard = false;
  bool is_told = false;     // The origin says what is missing there.
  bool is_partial = false;  // Some share of the backlog is not counted.
  bool is_connected = false;
  bool is_paused = false;
  std::string broken{};  // This names a connection that is down, if there is any.
  std::string via{};
  double behind_seconds = 0;
  double mutations = 0;
  double bytes = 0;
  double round_trip_ms = 0;
  double bytes_per_second = 0;  // It is 0 if it is not known.
  double cap_bytes_per_second = 0;
  double complete_until_ms = 0;
};

class SurveyedSystem {
 public:
  // `page` must outlive this object.
  SurveyedSystem(const nlohmann::json& page, const nlohmann::json& earlier);
  SurveyedSystem(const SurveyedSystem&) = delete;
  SurveyedSystem& operator=(const SurveyedSystem&) = delete;

  const nlohmann::json& page() const { return page_; }
  // Removed regions are left out.
  const std::vector<SurveyedRegion>& regions() const { return regions_; }
  const std::vector<SurveyedLink>& links() const { return links_; }
  // Returns those of the nodes that have one.
  std::vector<const nlohmann::json*> NodeStatuses() const;

 private:
  void AddSockets(SurveyedLink& link, const nlohmann::json& earlier) const;

  const nlohmann::json& page_;
  std::vector<SurveyedRegion> regions_;
  std::vector<SurveyedLink> links_;
};

// Returns the entries of an array in the statuses of a region's gateways whose `key` is that name.
std::vector<const nlohmann::json*> GatewayEntriesOf(const SurveyedRegion& region, const char* array,
                                                    const char* key, const std::string& name);

}  // namespace meridian::io
