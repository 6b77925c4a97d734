// What the `merge` of a namespace means for the commands of its Redis clients.
//
//                          one region writes        several regions write
//     merge: strict        one order for a slot     commands with one winner are refused
//     merge: loose         one order for a slot     each region has its own winner
//     neither              as strict                commands on keys are refused
//     an earlier format    as loose                 as loose

#pragma once

namespace meridian {

struct MergeRules {
  // A transaction has one slot, and a read needs a majority.
  bool is_strict = false;
  // What promises one winner, or rewrites a value from what it has read, is refused.
  bool refuses_winners = false;
  bool lacks_choice = false;
  // Until an upgrade is finalized, one write may still be put together from several slots.
  bool spans_slots = false;
};

}  // namespace meridian
