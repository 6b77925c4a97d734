// Rows as later servers gave them to the `meridian backup` of format 2, which knew no eras.
//
//     row       milk (era 12:00)   tea (deleted by a mark)
//     wrapped   milk               an expired version whose value is the whole row
//
// The wrapped row shows a reader of format 2 what is visible. Unwrapping gives back the exact row,
// so a restore from such a backup loses nothing.

#pragma once

#include "crdt/row.h"

namespace meridian::types {

// Leaves any other row as it is. Returns false if the wrapping is damaged.
bool UnwrapFromFormat2(crdt::Row& row);

}  // namespace meridian::types
