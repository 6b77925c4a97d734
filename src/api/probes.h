// The requests with which load balancers and monitoring watch a process.

#pragma once

#include <variant>

#include "api/command.h"

namespace meridian::api {

inline bool IsProbe(const Command& command) {
  const auto* const admin = std::get_if<AdminCommand>(&command);
  const auto is_one_of = [&]<class... Probes>() {
    return (std::holds_alternative<Probes>(*admin) || ...);
  };
  return admin != nullptr &&
         is_one_of.template operator()<GetStatus, GetMetrics, GetReadiness, GetNodeReadiness,
                                       GetRegionReadiness, GetRegionReadinessWithin>();
}

}  // namespace meridian::api
