// Runs a request to a home at its sequencer: checks its receipt, and runs its units or its task
// (api/home_program.h).

#pragma once

#include "api/answer.h"
#include "api/command.h"
#include "redis/lua/cpu_clock.h"
#include "types/home/home_slot.h"

namespace meridian::redis {

// The slot's rows are to be written if the step may write and the answer is no failure.
api::ClientAnswer RunHomeProgram(const api::Transact& step, Moment now, CpuClock clock,
                                 types::HomeSlot& slot);

}  // namespace meridian::redis
