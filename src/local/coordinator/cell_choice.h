// Which row a write to a counter goes into, by the fold that its coordinator holds as it mints.
//
//     the coordinator's own increment   its cell of a generation that is open
//     an increment with an id           that id's cell; refused if its generation may be closed
//     a delete of a cell                that cell; the fold, if its generation is complete
//
// These are the promises on which folding rests (crdt/types/fold.h). A stand-in, and a node of a
// region that is still joining, cannot know the fold: they write only cells of generation 0.

#pragma once

#include "local/coordinator/operations.h"
#include "local/replica/replica.h"

namespace meridian::local {

// Changes the order accordingly and returns kDone, or says why it is refused. An order without a
// CellEdit stays as it is.
OutcomeStatus ChooseCell(WallTime now, Replica& replica, Token token, PutOrder& order);

}  // namespace meridian::local
