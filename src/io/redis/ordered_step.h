// Redis commands as one request to the sequencer, for callers that are not Redis clients. It lets
// HTTP routes and restores use the one implementation of sorted sets.

#pragma once

#include <optional>
#include <vector>

#include "api/answer.h"
#include "api/command.h"
#include "io/redis/reply_reader.h"

namespace meridian::io::redis {

// Requires known commands on the key of `on`, each with the right number of words.
api::Transact OrderedStepOf(const api::OnKey& on, std::vector<CommandWords> commands);

// Returns a reply for each command of a step that was done, or nothing if the answer is damaged.
std::optional<std::vector<ParsedReply>> RepliesOfStep(const api::ClientAnswer& answer);

}  // namespace meridian::io::redis
