// Bugs planted from outside the machines, to show that the checkers catch them
// (tests/sim/planted_bugs_test.cc). Acknowledging before the sync is in SimProcess, a disk that
// erases no rows in SimStorage.

#pragma once

#include "api/command.h"
#include "api/evidence.h"
#include "base/bytes.h"
#include "base/ports.h"
#include "local/replica/replica.h"
#include "sim/world/sim_storage.h"
#include "topology/ring.h"
#include "topology/topology.h"

namespace meridian::sim {

// Breaks rule 3: a Replicate message whose rows list every dot that their contexts cover. Other
// messages as they are.
Bytes ListWhatTheContextCovers(const Bytes& body);

// Breaks rule 2: the node will draw the incarnation again that it had last (if nothing else than
// its disk keeps it from doing so).
void ForgetIncarnation(SimStorage& disk);

// Peers and gateways remember nothing of a node, and tell it so. Without this a node that lost
// what it had acknowledged, or its incarnation, is found out and filled.
Bytes ForgetDisks(const Bytes& body);

// A disk whose node draws incarnations that the clock says nothing of: only the disk tells them.
void DrawAboveTheClock(SimStorage& disk);

// Empties the last entry of the trees' journal, as if a turn had changed rows and not told it.
void ForgetTreeChanges(SimStorage& disk);

// Breaks rule 8: what is to be replicated is lost on its way, but acknowledged; so a hint is
// dropped that nobody holds. Other messages as they are.
Bytes LoseRows(const Bytes& body);

// Replicas mark one write in eight as seen and do not keep it.
Bytes DropVersions(const Bytes& body);

// Who is asked for a row has none, as if nodes that are being filled answered reads (rule 9).
Bytes HideRows(const Bytes& body);

// A forwarded request does not say when it is another node's to do: who stood still with it does it
// as well.
Bytes ForgetEnds(const Bytes& body);

// Nodes tell gateways that they have seen more of each actor than there is yet: what is on its way
// to them then looks as if it was lost there.
Bytes SeeTheFuture(const Bytes& body);

// Of a batch that is partly stored, a gateway says that all of it is: also rows of partitions for
// which it knows of no node yet.
Bytes AckAll(const Bytes& body);

// Rows of partitions that the receiving node gains by a change are lost on their way, but
// acknowledged: so only the former owners count. `ring` is the region's.
Bytes DropWhatMoves(const Message& message, const topology::Ring& ring);

// Nobody is asked what it holds: what the first primary of a partition has seen is the stable cut.
Bytes CallItTheCut(const Bytes& body);

// A line is drawn as soon as everybody has answered: nobody is asked to hold what was closed, and
// nobody tells what it has besides.
Bytes CloseInOneRound(const Bytes& body);

// Every node that a run can have is said to be cleared as soon as any gossips about that.
Bytes ClearEverybody(const Bytes& body);

// Pages that fill a partition say nothing of what they do not show.
Bytes AddPages(const Bytes& body);

// Pages from another region confirm every row that this disk, their receiver's, has.
Bytes KeepDeleted(const Bytes& body, const SimStorage& disk);

// Pages lose the versions below their floor, as they would at a node that had marked the floor as
// seen before they came.
Bytes TakeFloorFirst(const Bytes& body);

// A page from another region that skips any leaf claims to have skipped them all.
Bytes SkipChangedLeaves(const Bytes& body);
// Such a page lacks the rows without a value, which no Merkle sum shows.
Bytes SkipTombstones(const Bytes& body);
// A later page of a stream lacks its first row, as if it began behind a page that was lost.
Bytes SpliceStreams(const Bytes& body);

// Who promises says that it has voted for nothing yet.
Bytes HideVotes(const Bytes& body);

// A voter confirms every ballot, so a sequencer that was replaced goes on answering reads.
Bytes HidePromises(const Bytes& body);

// A voter seems to have seen just what the sequencer has, which then pulls nothing.
Bytes HideSeen(const Bytes& body);
// A vote loses its receipts on its way, so the next sequencer runs a retried write again.
Bytes HideReceipts(const Bytes& body);
// A vote loses its name on its way, so reads do not wait for it. Its notice is lost too.
Bytes HideOpenVotes(const Bytes& body);
// A voter seems to decline each offer that it passes, so the dots of its vote are minted again.
Bytes DenyVotes(const Bytes& body);

// Tells the replica's index of keys that the rows of a Replicate message are new.
void CountAsNewKeys(const Bytes& body, const local::Replica& replica);
// Tells the same to the sums of its counters.
void SumAsNewCells(const Bytes& body, const local::Replica& replica);
// Takes the first cell out of each list of live cells.
void UnlistFirstCells(const local::Replica& replica);

// A journal's page lacks the members of sets.
Bytes HideMembers(const Bytes& body);
// A region that joins is told at once that it holds everything.
Bytes OpenAtOnce(const Bytes& body, const topology::Ring& ring);

// Nodes are told that a region has handed a placement over as soon as it is leaving it.
Bytes ReleaseAtOnce(const Bytes& body, const topology::Ring& ring);

// A write at global_quorum asks whether a majority holds nothing at all.
Bytes AskForNoDots(const Bytes& body);

// What another region answers to a read is an empty row.
Bytes HideRemoteRows(const Bytes& body);

// The region seems to have acknowledged nothing, so every other one seems to hold it all.
void ForgetGoals(api::Evidence& evidence);

// Every watermark seems to have reached the present.
void FreshenWatermarks(api::Evidence& evidence);

// Who is told a view by another gets one that was decided nowhere.
Bytes AlterViews(const Bytes& body);

// A delete without a context, as if its client had read this copy of the row and nothing else.
// Other commands as they are.
api::Command DeleteWhatTheCopyHas(api::Command command, const topology::Topology& topology,
                                  const SimStorage& disk, const Signer& signer);

// A clock of CPU time that gains a minute whenever it is read.
Duration RacingCpuClock();

// An increment whose node does not hear under which id it comes. Other commands as they are.
api::Command WithoutId(api::Command command);

bool RemovesMember(const api::Command& command);
// Of a command about a key: as if its client waited for ever.
api::Command WithoutEnd(api::Command command);

}  // namespace meridian::sim
