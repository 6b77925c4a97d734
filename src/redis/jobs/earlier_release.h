// During a rolling upgrade, a step may reach a sequencer of release 0.3. That one writes nothing of
// a step with a command that it lacks, but says that the command is not offered at all.

#pragma once

#include "redis/program.h"

namespace meridian::redis {

// Returns the result of a step, in which such refusals name their true cause.
ProgramResult ExplainedResultIn(api::ClientAnswer answer);

}  // namespace meridian::redis
