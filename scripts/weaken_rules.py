"""Checks the tests of expiry, deletion, order, failover and moves: a weakened rule must fail one.

    scripts/weaken-rules [NAME...]      all rules, or the named ones

It compiles an altered copy of one folder at a time, and links it into the simulator's tests in
place of the original. It builds in build/release and touches no source. A rule takes about half a
minute, and MERIDIAN_JOBS of them run at once. It names the check that has stopped a process, if one
in the product came before the test's own. That must be so for half of all rules.
"""

import json
import os
import re
import shlex
import subprocess
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import NamedTuple

ROOT = Path(__file__).resolve().parent.parent
BUILD = ROOT / "build" / "release"
EXPIRY_TESTS = "ErasTest.*:MarkedCountersTest.*:KeyLedgerTest.*:LargeKeys*"
ORDER_TESTS = "OneRound*:ReportsTest.*:*ReceiptsTest.*:StarvedNodeTest.*:SlowCommandTest.*"
OLD_DISK_TESTS = "*OldDiskQuorumsTest.*"


class Weakening(NamedTuple):
    file: str
    rule: str
    weakened: str
    tests: str = EXPIRY_TESTS


class Failure(NamedTuple):
    test: str
    check: str | None  # This is the file and line of the product's check that has ended the test.


def of_order(file: str, rule: str, weakened: str) -> Weakening:
    return Weakening(file, rule, weakened, ORDER_TESTS)


def of_offer(file: str, rule: str, weakened: str) -> Weakening:
    return Weakening("local/ordered/" + file, rule, weakened, "Offers*:MarkedCountersTest.*")


def of_log(file: str, rule: str, weakened: str) -> Weakening:
    return Weakening("homelog/" + file, rule, weakened, "HomeLogTest.*")


def of_move(file: str, rule: str, weakened: str) -> Weakening:
    return Weakening("node/" + file, rule, weakened, "KeyMovesTest.*:*RestartDuringMoveTest.*")


def of_hold(file: str, rule: str, weakened: str) -> Weakening:
    return Weakening(file, rule, weakened, "*BusyKeyMovesTest.*")


WEAKENINGS = {
    "expire-by-stamp": Weakening(
        "types/writes.cc", "std::max(edit.extent.highest_era, next.deleted_at)", "stamp"
    ),
    "own-era-only": Weakening(
        "crdt/types/header.cc",
        "timer.since_ms >= deadline_ms ||",
        "timer.since_ms >= deadline_ms || timer.era != lineage.era ||",
    ),
    "blind-creates": Weakening("types/writes.cc", "writer == Writer::kSequencer", "true"),
    "del-closes": Weakening(
        "types/writes.cc",
        "if (extent.exists) return {extent.highest_era",
        "if (extent.exists && extent.highest_era >= header().deleted_at) "
        "return {extent.highest_era",
    ),
    "nothing-inherited": Weakening(
        "types/writes.cc",
        "{extent.highest_era, crdt::OrZero(extent.deadline_ms)}",
        "{extent.highest_era, 0}",
    ),
    "late-writes-die": Weakening(
        "crdt/types/header.cc", "std::min(deadline_ms, kLastMillisecond)", "kLastMillisecond"
    ),
    "deadline-only": Weakening("crdt/types/header.cc", "std::max(stamp, Stamp{", "(Stamp{"),
    "no-since": Weakening("crdt/types/header.cc", "timer.since_ms >= deadline_ms ||", ""),
    "cells-name-set": Weakening(
        "node/transactions/transaction_writes.cc",
        "extent.Merge(tallies_.GlanceAt(Kind::kRegister));",
        "if (const auto value = tallies_.GlanceAt(Kind::kRegister); value.exists) {"
        "  if (extent.exists && extent.lowest_era < value.highest_era)"
        "    DeleteRows(kind, types::AllOf(kind));"
        "  extent.Merge(value);"
        "}",
    ),
    "mark-alone": Weakening(
        "types/writes.cc", "left.top == nullptr || left.cell.n0 >= observed.n", "true"
    ),
    "no-holes": Weakening(
        "types/tally.cc",
        "sequences->Common(crdt::IntervalSet({1, last.sequence}))",
        "crdt::IntervalSet({1, last.sequence})",
    ),
    "del-skips-expired": Weakening(
        "node/transactions/transaction_writes.cc",
        "return types::WriteRules(rows_.ViewOf(kind), kind).NeedsMark(",
        "return tallies_.GlanceAt(kind).exists && "
        "types::WriteRules(rows_.ViewOf(kind), kind).NeedsMark(",
    ),
    "id-per-era": Weakening(
        "types/writes.cc", "state.top != nullptr && cell.n == state.cell.n", "false"
    ),
    "ids-go-early": Weakening(
        "local/collection/life_sweep.cc", "is_id && generation +", "false && generation +"
    ),
    "cut-without-line": Weakening(
        "local/collection/row_collector.cc",
        "if (would_hide && !HasAllLosers(",
        "if (false && would_hide && !HasAllLosers(",
    ),
    "no-read-delay": of_order(
        "local/replica/open_votes.cc",
        "|| !IsOpen(partition, vote)) return true;",
        "|| true) return true;",
    ),
    "wake-on-revote": of_order(
        "local/replica/open_votes.cc", "vote.serial != 0 && vote.name == name", "false"
    ),
    "any-vote-commits": of_offer("partition_voter.cc", "next.chain.decided.Covers(*name)", "true"),
    "voter-forgets": of_order(
        "local/ordered/partition_voter.cc", "next.chain.decided.Covers(*name)", "false"
    ),
    "chain-ends": of_order(
        "local/ordered/sequencer.cc", "AboveFloor(highest_.chain.decided,", "AboveFloor({},"
    ),
    "earlier-vote-counts": of_order(
        "local/ordered/sequencer_barrier.cc", "call.scope.has_earlier_vote &&", "false &&"
    ),
    "unchecked-disk-counts": Weakening(
        "node/ring_node_dispatch.cc", "needs.checked_disk &&", "false &&", OLD_DISK_TESTS
    ),
    "old-copy-stays-counted": Weakening(
        "node/ring_node.cc", "coordinator_.ReadAgain(now);", "", OLD_DISK_TESTS
    ),
    "fill-before-votes": of_order(
        "local/transfer/partition_bootstrap.cc", "!gained && primaries == 3", "false"
    ),
    "no-peer-promise": of_order(
        "local/ordered/sequencer_barrier.cc", "report->promised <= ballot_", "true"
    ),
    "no-peer-dots": of_order(
        "local/ordered/sequencer_barrier.cc", "log().Seen(partition_).Covers(report->dots)", "true"
    ),
    "no-foreign-check": of_order(
        "local/ordered/sequencer_barrier.cc", "if (quorums_.is_alone) return", "return"
    ),
    "shared-report": of_order(
        "local/ordered/sequencer_barrier.cc", "all_of(waiting_,", "any_of(waiting_,"
    ),
    "unfilled-reports": of_order(
        "local/ordered/partition_voter.cc", "if (!MayVote(partition)) return std::nullopt;", ""
    ),
    "no-check": of_offer("partition_voter.cc", "check.seen.Covers(held)", "true"),
    "own-region-only": of_offer(
        "partition_voter.cc", "Covers(held)",
        "Covers(held.Only([&](Actor actor) { return actor.region() == ring_.self().region; }))"
    ),
    "any-start-passes": of_offer("partition_voter.cc", "is_named && !is_outbid", "!is_outbid"),
    "own-vote-first": of_offer(
        "sequencer.cc", "offer_ = std::move(call);",
        "offer_ = call; context_.voter.Answer(now, CallForVote(now));"
    ),
    "no-empty-rerun": of_offer("voter_round.cc", "declined_.size() == peers_asked_", "true"),
    "unchecked-no-op": of_offer("sequencer.cc", "Confirm(now, Phase::kValidating)", "Answer()"),
    "written-keys": of_offer(
        "sequencer_barrier.cc", "pending != nullptr",
        "pending != nullptr && pending->order.may_write"
    ),
    "unchecked-parked": of_offer(
        "sequencer_barrier.cc", "slots.push_back(SlotOfToken({token}));", ""
    ),
    "refill-keeps-ballot": of_offer("ordering.cc", "own->OnVoteTold();", "{}"),
    "declined-receipts": of_offer("sequencer_speculation.cc", "receipts_.Withdraw(command);", "{}"),
    "unwatched-offer": of_offer(
        "sequencer_speculation.cc", "context_.voter.NoteOwnOffer(call);", ""
    ),
    "digest-ignores-votes": of_order(
        "node/message_reads.cc", "votes.Admits(gate, ask->key, TokenRange::All())", "true"
    ),
    "empty-retry": of_order("local/ordered/sequencer.cc", "attempt->is_retry ||", ""),
    "receipts-end": of_order(
        "local/ordered/sequencer.cc", "std::move(highest_.chain.receipts)", "{}"
    ),
    "starved-leads": of_order(
        "node/requests/sequencer_choice.cc", "liveness_.HealthOf(node).fitness()", "Fitness::kFit"
    ),
    "no-excuse": of_order("node/requests/sequencer_choice.cc", "now + 2 * silence", "now"),
    "excuse-lasts": Weakening(
        "node/requests/sequencer_choice.cc", "now - kRunsAgainWithin",
        "now - 100 * kRunsAgainWithin", "ReturningNodeTest.*"
    ),
    "starting-leads": Weakening(
        "node/requests/sequencer_choice.cc", "now < one.starting_until ||", "",
        "ReturningNodeTest.*"
    ),
    "no-window": Weakening(
        "redis/conversation_requests.cc", "!window_.IsOpen()", "false", "BulkLoadTest.*"
    ),
    "unshared-window": Weakening(
        "sim/world/redis_connection.cc", "= options_.write_bytes", "", "BulkLoadTest.*"
    ),
    "delay-ignored": Weakening(
        "redis/conversation_requests.cc", "(bytes, took)", "(bytes, {})", "BulkLoadTest.*"
    ),
    "no-yield": of_order("local/ordered/sequencer.cc", "lost * 3 / 2", "lost * 0"),
    "no-undo": of_log("copy.cc", "i-- != 0;) {", "i-- != 0 && false;) {"),
    "early-answer": of_log("member.cc", "logged.awaits = header.at;", "{}"),
    "any-candidate": of_log("step_election.cc", " && candidate.last >= own_.last.at", ""),
    "unlogged-read": of_log("member.cc", "empty()) return logged", "empty()) return {}"),
    "no-wait": of_log("member.cc", "    memory_.heard_home_at = now;", ""),
    "no-lease": of_log("memory.cc", " || MostVoters(memory, own) > 2", ""),
    "restart-forgets": of_log("member.cc", "if (!own.is_home) memory.heard_home_at = now;", ""),
    "early-shrink": of_log("memory.cc", "is_committed ? 0 : voters.former_count", "0"),
    "same-id": of_log("step.cc", "if (is_doubted)", "if (false)"),
    "lost-vote": of_log("step_standby.cc", "own_.complete_at = common;", "TakeNewId();"),
    "sole-voter": of_log("member.cc", "voters.ids.size() > 1 || voters.may_serve_alone", "true"),
    "late-page": of_log("step_standby.cc", "page.after.at.index < own_.last.at.index", "false"),
    "early-page": of_log("step_standby.cc", "if (from < page.from) return true;", ""),
    "early-trim": of_log("memory.cc", "own.is_home && !NeedsLease(*this, own) ?", "own.is_home ?"),
    "old-generation": of_log("step_election.cc", "NewestGeneration(memory, own);", "Generation{};"),
    "second-log": of_log("step_home.cc", "if (!may_go_on) return;", ""),
    "unlisted-loss": of_log("copy.cc", " && !is_unanswered", " && false"),
    "stale-leaver": of_log(
        "member.cc", "if (!has_stepped_as_leaver_)",
        "if (own.id == CopyId{} || memory_.settings.Stays(memory_.settings.self))"
    ),
    "asked-again": Weakening(
        "local/transfer/disk_check.cc", "!peer.second.answered && ", "", "MembersTest.*"
    ),
    "second-doubt": Weakening(
        "node/standbys/disk_suspicion.cc",
        "if (told ? !Holds(partition, *told) : waits) return false;",
        "told.reset();", "StandbysTest.*"
    ),
    "unconfirmed-hold": of_move(
        "moves/move_poll.cc", "if (awaited_.empty() || now.monotonic < call_at_) return;",
        "if (now.monotonic - began_ > std::chrono::milliseconds(150)) awaited_.clear();"
        "if (awaited_.empty() || now.monotonic < call_at_) return;"
    ),
    "late-copy": of_move("requests/key_routes.cc", " && move->term == options.move_term", ""),
    "unpurged-target": of_move(
        "moves/key_mover.cc", "Prepend({kMarkTargets, kDrain, kPurge})", "copied_ = Copied::kSome"
    ),
    "owed-pops": of_move("moves/key_mover.cc", "kAwaitPops,", ""),
    "early-removal": of_move("client_service.cc", "homes_.requests().AwaitsLeftNamespace() ||", ""),
    "emptied-home": of_move(
        "homes/home_requests.cc", "request.tries == 0 ? ObjectionOfMove", "false ? ObjectionOfMove"
    ),
    "rows-at-hold": of_hold(
        "local/membership/view_change.cc", "return view == before_hold_ ||", "return false &&"
    ),
    "recovered-rows": of_hold(
        "local/ordered/sequencer.cc", "!log().Seen(partition_).Contains(version.dot)", "false"
    ),
}


def commands_of_build() -> list[list[str]]:
    """Returns the commands that make the simulator's tests. The last one links them."""
    listed = subprocess.run(
        ["ninja", "-C", BUILD, "-t", "commands", "sim_tests"],
        check=True,
        capture_output=True,
        text=True,
    )
    return [shlex.split(line) for line in listed.stdout.splitlines()]


def compile_weakened(weakening: Weakening, commands: list[list[str]], work: Path) -> Path:
    """Compiles the unit of the build that includes the file, with the altered copy in its place."""
    original = ROOT / "src" / weakening.file
    text = original.read_text()
    if text.count(weakening.rule) != 1:
        sys.exit(f"scripts/weaken-rules: src/{weakening.file} must have `{weakening.rule}` once")
    altered = work / original.name
    altered.write_text(text.replace(weakening.rule, weakening.weakened))
    include = json.dumps(str(original))
    for command in commands:
        if "-c" not in command or include not in (unit := Path(command[-1]).read_text()):
            continue
        source, result = work / "unit.cc", work / "unit.o"
        source.write_text(unit.replace(include, json.dumps(str(altered))))
        flags = command[: command.index("-MD")]
        subprocess.run([*flags, "-w", "-c", source, "-o", result], check=True, cwd=BUILD)
        return result
    sys.exit(f"scripts/weaken-rules: no unit of the build includes src/{weakening.file}")


def first_failure(weakening: Weakening, commands: list[list[str]], work: Path) -> Failure | None:
    """Returns the first test that fails under the weakened rule."""
    link = commands[-1][commands[-1].index("&&") + 1:]
    link = link[: link.index("&&")]
    binary = work / "tests"
    link[link.index("-o") + 1] = str(binary)
    # The libraries are linked whole, and the first definition of each function is kept.
    weakened = compile_weakened(weakening, commands, work)
    link[1:1] = ["-Wl,--allow-multiple-definition", str(weakened)]
    subprocess.run(link, check=True, cwd=BUILD)
    run = subprocess.run(
        [binary, f"--gtest_filter={weakening.tests}", "--gtest_fail_fast"],
        check=False,
        capture_output=True,
        text=True,
    )
    if run.returncode == 0:
        return None
    lines = run.stdout.splitlines()
    failed = [line for line in lines if line.startswith("[  FAILED  ]")]
    # A test fails too if an invariant ends the process in it.
    ended = [line for line in lines if line.startswith("[ RUN      ]")][-1:]
    check = re.search(r"^\S*?(\w+\.\w+:\d+): check failed", run.stderr, re.MULTILINE)
    is_first = check and "/sim/" not in check[0] and ": Failure\n" not in run.stdout
    return Failure((failed or ended)[0].split()[3], check[1] if check and is_first else None)


def main(names: list[str]) -> int:
    if any(name not in WEAKENINGS for name in names):
        print(f"{__doc__}\nThe rules: {', '.join(WEAKENINGS)}")
        return 0 if names[0] in ("-h", "--help") else 2
    subprocess.run([ROOT / "scripts/install-dependencies"], check=True)
    subprocess.run(["cmake", "--preset", "release", "--log-level=WARNING"], check=True, cwd=ROOT)
    subprocess.run(["ninja", "-C", BUILD, "--quiet", "sim_tests"], check=True)
    commands = commands_of_build()

    def try_rule(name: str) -> Failure | None:
        with tempfile.TemporaryDirectory() as work:
            return first_failure(WEAKENINGS[name], commands, Path(work))

    rules = names or list(WEAKENINGS)
    unnoticed = checked = 0
    with ThreadPoolExecutor(int(os.environ.get("MERIDIAN_JOBS", "2"))) as pool:
        for name, failure in zip(rules, pool.map(try_rule, rules)):
            found = f"{failure.check or '-':32} {failure.test}" if failure else "NOT NOTICED"
            print(f"{name:24} {found}", flush=True)
            unnoticed += failure is None
            checked += bool(failure and failure.check)
    print(f"a check in the product has caught {checked} of {len(rules)} rules")
    return 1 if unnoticed or (not names and 2 * checked < len(rules)) else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
