// Rows as the `meridian backup` of format 2 can carry them. It cannot decode eras or headers.
//
//     row       milk (era 12:00)   tea (deleted by a mark)
//     wrapped   milk               an expired version whose value is the whole row
//
// The wrapped row shows a reader of format 2 what is visible. Unwrapping gives back the exact row,
// so a restore from such a backup loses nothing.

#pragma once

#include "crdt/row.h"
#include "types/key_view.h"

namespace meridian::types {

// The view must have the header of the element's kind. A row that format 2 reads correctly is
// returned as it is.
crdt::Row WrapForFormat2(const KeyView& view, ByteView element, crdt::Row row);

// Leaves any other row as it is. Returns false if the wrapping is damaged.
bool UnwrapFromFormat2(crdt::Row& row);

}  // namespace meridian::types
