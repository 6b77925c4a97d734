// The programs that simulated nodes run as transactions (types/slot.h): one command each.
//
//     InTransaction(Increment{...})      the same increment, in the order of its slot
//     InTransaction(WriteIf{kAbsent})    a get, and a put if that finds nothing
//
// So the checkers of types and of order judge transactions by the same rules as all else.

#pragma once

#include "api/answer.h"
#include "api/command.h"
#include "types/slot.h"

namespace meridian::sim {

api::Transact InTransaction(const api::KeyCommand& command);
// What the command inside was answered, or why the transaction failed.
api::ClientAnswer AnswerInside(const api::ClientAnswer& answer);
// Runs these programs, and those of Redis clients.
api::ClientAnswer RunSimProgram(const api::Transact& step, Moment now, types::OrderedSlot& slot);

}  // namespace meridian::sim
