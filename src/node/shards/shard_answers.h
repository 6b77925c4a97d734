// Makes one answer of those that the shards of a node give to an operator's request.
//
// Amounts add up, and of any state the worst one counts. What is the same in all shards, or belongs
// to one, is taken from the first that tells it.

#pragma once

#include <vector>

#include "api/answer.h"

namespace meridian::node {

// It gets the one value of each shard's answer.
using JoinAnswers = Bytes (*)(const std::vector<Bytes>& values);

// Returns the first refusal, if there is one. Without `join`, the first answer stands for all.
api::ClientAnswer JoinedAnswer(std::vector<api::ClientAnswer> answers, JoinAnswers join);

// Returns the metrics that a shard adds while it does not serve. Its state says nothing about the
// node, but no counter may fall.
api::ClientAnswer WithoutGauges(const api::ClientAnswer& metrics);

// This also joins a section of the status, such as that of the audit.
Bytes JoinStatuses(const std::vector<Bytes>& values);
Bytes JoinMetrics(const std::vector<Bytes>& values);
Bytes JoinHotKeys(const std::vector<Bytes>& values);
Bytes JoinSizes(const std::vector<Bytes>& values);
Bytes JoinEvidence(const std::vector<Bytes>& values);
Bytes JoinTopologies(const std::vector<Bytes>& values);

}  // namespace meridian::node
