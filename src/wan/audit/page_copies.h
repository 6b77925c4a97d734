// The rows of a page of a leaf as the replicas of one region have them, and which of them differ
// from another region's.
//
//     us-east's marks   a1 b7 c4          eu-west's rows   a (a1)  b (b9)  d (d2)
//     unmatched         b7 c4             told             b, d; and c if there is a tombstone
//
// A mark is eight bytes that stand for the live versions of a row, so that rows which are equal
// cost no more than that. Its upper 24 bits are of the row's key: by them the other region finds
// what it has in place of a row whose mark it does not know. The rest is the row's share of its
// leaf's sum. A row without a live version has no mark, for regions drop tombstones at different
// times.

#pragma once

#include <map>
#include <optional>
#include <vector>

#include "wan/messages/region_audit_messages.h"

namespace meridian::wan {

using NodeAnswers = std::map<NodeId, local::CopyTold>;

// 0: none.
std::uint64_t MarkOf(const local::RowPrint& row);

// What all nodes that listed the page show of it before `to` (empty: to its end). Nothing when none
// did.
std::optional<PageCopies> CopiesOf(const local::LeafPage& page, const Bytes& to,
                                   const NodeAnswers& answers);

// The copy of one node; null when it has none.
const local::RowPrint* CopyAt(const RowCopies& row, std::size_t node);

// The marks of the rows of `speaker`, or of the first node when that did not list the page.
std::vector<Fixed64> MarksOf(const PageCopies& page, NodeId speaker);

// Leaves the rows that differ from what has these marks, and names the marks that no row has.
void KeepDiffering(const std::vector<Fixed64>& marks, NodeId speaker, PageCopies& page);

}  // namespace meridian::wan
