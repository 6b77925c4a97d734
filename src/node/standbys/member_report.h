// What operators are told of a home's log: the answer to an order, /status and /metrics.

#pragma once

#include <string>

#include "api/answer.h"
#include "api/report.h"
#include "homelog/step.h"

namespace meridian::node {

api::ClientAnswer AnswerOfOrder(Instant now, const homelog::Memory& memory,
                                const homelog::OrderResult& result);
void DescribeHome(Instant now, const std::string& name, const homelog::Memory& memory,
                  api::Report& report);

}  // namespace meridian::node
