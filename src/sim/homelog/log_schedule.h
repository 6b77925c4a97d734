// Plays a schedule of faults and requests on the log alone, heals, and judges.
//
//     RunLogSchedule(7, "region ABC, cut A, wait, B PUSH")     a written one, on seed 7's network
//     RunLogSchedule(7)                                        the one that seed 7 draws
//
// A schedule begins with what the home survives, and its regions. These steps may follow:
//
//     A PUSH, A MOVE, A DEL, A READ     a request reaches that region
//     A PROBE                           so does one that only reads, but does not rely on the lease
//     cut A, heal                       nothing reaches it or leaves it
//     lose append AB, slow vote C       messages of a kind to those regions
//     enlarge, clog B                   all requests count as large; only beats reach that region
//     busy A                            it says for eight seconds that it is busy
//     leads A                           it must be the home
//     unlisted A                        it must have no discarded write to list
//     forge                             a planted bug: standbys echo what they have not heard
//     peek, rush                        planted bugs: reads and early answers wait for no entry
//     stretch A                         a planted bug: its lease lasts ten times as long
//     switch A, crash A                 its other node takes over, with or without a restart
//     destroy A, save A, restore A      its disks are wiped, copied, or put back
//     skew A                            its clock runs ten times as fast, under `region` only
//     trim A                            its log is over budget for a moment
//     promote A, move A, force A        an operator's orders
//     drop A                            it leaves the topology, or else the one that left returns
//     serves                            a home must serve now, without any further order
//     wait                              for eight seconds

#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

namespace meridian::sim {

struct LogReport {
  std::string schedule;
  std::vector<std::string> violations{};
  std::size_t pushes = 0;  // So many were answered.
  std::uint64_t steps = 0;
};

LogReport RunLogSchedule(std::uint64_t seed, std::string schedule = {},
                         const std::function<void(const std::string&)>& show = {});

}  // namespace meridian::sim
