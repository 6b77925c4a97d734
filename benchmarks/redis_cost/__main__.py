"""The port for clients of Redis, at one region of three nodes.

  kvrocks   commands in turns with Kvrocks, as one primary and two replicas that sync each write:
            ratios of the CPU of all servers. conda-forge has it, as the package `kvrocks`.
  valkey    the same in turns with one Valkey that has `appendfsync always`
  etcd      SET, GET and MGET in turns with three members of etcd, as gRPC calls. Its reads are
            linearizable, or with --nearest serializable. conda-forge has it, as the package `etcd`.
  queues    a home in turns with that Kvrocks: LPUSH from 25 connections with BRPOP from 25 others,
            BullMQ, and the time in which a job reaches a waiting worker. Then it runs the default
            tests of redis-benchmark. A turn has a fixed number of jobs.
  million   a million LPUSH and RPOP in a home: the work for a job and the disk, by tenths
  standbys  three regions, 40 ms apart: SET from one client and from 1,000, in turns in homes that
            survive a region, survive a node, and have no standbys, and in merged data. It fails if
            a goal is missed.
  copy      a home of --rows strings gets a standby 40 ms away while clients overwrite them: the
            time, and the peak memory with budgets of 256 MiB. Then the copy is read as the home.
  builds    commands in turns with the build in --baseline, and also SET in pipelines of 16, and a
            MULTI of 200 SETEX on scattered keys beside their pipeline
  cpu       redis-benchmark -P 16, SET and GET, in turns with Debian's Redis: ratios of server CPU
  script    an EVAL of 5,000 GETs, likewise
  large     SCARD, SPOP, DEL and others on keys of 50,000 members, in turns with keys of 100
  sorted    ZADD, the top 100 and others on 1,000,000 members, in turns with 1,000
  starved   the p99 of SETs at two nodes, while the third is stopped for 90 ms of every 100
  fuzz      damaged commands at the port: no node may end, and memory must not grow after the first half

For kvrocks and builds, 50 connections are spread over Meridian's nodes, or go to the primary of
Kvrocks. The MULTI and its pipeline have one connection. Each value is 100 new random bytes. Keys are
drawn from 10,000 strings, or from 1,000 hashes of 10 fields, and SET NX always has a new key. The
script is a rate limiter's: `eval` runs it on the same key from all connections, and `eval-spread` on
any of 10,000. An error or a nil in a reply fails the run. CPU counts only during a system's turn.

  benchmarks/redis kvrocks --quick
  benchmarks/redis kvrocks --nearest --pipeline 16 --commands get,mget
  benchmarks/redis --baseline OLD/bin --commands set-p16,pipeline,multi

Needs the ports of config/topologies, 7393 to 7399, and 7701 to 7733.
Exit status: 0 measured, 1 a check has failed, 2 wrong usage.
"""

import argparse
import contextlib
import random
import shutil
import socket
import statistics
import subprocess
import sys
import time
from pathlib import Path

from tests.harness import ROOT
from tests.harness.checks import Failure
from tests.harness.resp import encode
from tests.harness.servers import redis_server
from tests.harness.usage import cpu_us

from ..sandboxes import default_binaries
from . import (etcd, large_keys, million_jobs, new_standby, queues, scripts, second_region,
               sorted_sets, standbys, starved, systems, turns, workloads)

PORT, REDIS_PORT, CALLS = 7631, 7399, 50_000
LINES = b"""SET a 1 PX 50 NX|INCRBY a 5|APPEND a x|SETRANGE a 9 x|HSET h f 1|HINCRBYFLOAT h f .5|HRANDFIELD h -3|PEXPIRE h 9|SADD s 1 2
SPOP s 2|SINTERCARD 1 s LIMIT 1|RENAME s h|SSCAN s 0|DEL a h s|WATCH a|MULTI|EXEC|HELLO 3|SUBSCRIBE c|RESET|GET a|COPY a s
EVAL return{redis.call(unpack(ARGV))} 1 a incr a|EVAL return(ARGV[1]):rep(9):gsub('(.-)x','%1') 0 ax|SCRIPT LOAD return"""
COMMANDS = [line.split() for line in LINES.replace(b"\n", b"|").split(b"|")]
WORDS = [word for words in COMMANDS for word in words] + [b"", b"-1", b"9223372036854775807", b"-9223372036854775808"]


def cost(test, port, pids):
    before = cpu_us(pids)
    subprocess.run(f"redis-benchmark -p {port} -t {test} -n {CALLS} -r 10000 -d 100 -P 16 -c 8 -q".split(), check=True, capture_output=True)
    return (cpu_us(pids) - before) / CALLS


def cpu(nodes, _):
    with redis_server(REDIS_PORT) as redis:
        for test in ("set", "get"):
            pairs = [(cost(test, PORT, nodes), cost(test, REDIS_PORT, [redis])) for _ in range(5)]
            ours, theirs = map(statistics.median, zip(*pairs))
            print(f"{test}: {ours:.1f} us at three nodes, {theirs:.2f} us at Redis: {statistics.median(a / b for a, b in pairs):.0f} times")
    return True


def damaged_pipeline():
    sent = bytearray()
    for words in random.choices(COMMANDS, k=12):
        words = [random.choice(WORDS) if random.random() < 0.15 else word for word in words]
        sent += encode(*words)
    for _ in range(random.randrange(3)):
        at = random.randrange(len(sent))
        sent[at:at + random.choice((0, 1, 1, 1, 9))] = random.randbytes(1)
    return sent + b"\r\nQUIT\r\n"


def fuzz(nodes, seconds):
    megabytes, connections = [], 0
    for _ in range(10):
        until = time.monotonic() + seconds / 10
        while time.monotonic() < until:
            connections += 1
            with socket.create_connection(("127.0.0.1", PORT)) as link, contextlib.suppress(TimeoutError, ConnectionError):
                link.settimeout(0.1)
                link.sendall(damaged_pipeline())
                while link.recv(65536):
                    pass
        megabytes.append([int(Path(f"/proc/{pid}/statm").read_text().split()[1]) // 256 for pid in nodes])
        print(f"{connections} connections; MB of the nodes: {megabytes[-1]}", flush=True)
    # What is valid is written, and fills the memtables of all nodes alike; only the first has the port's share.
    beyond_peers = [first - max(others) for first, *others in megabytes]
    return min(megabytes[-1]) > 0 and beyond_peers[-1] <= max(beyond_peers[:5]) + 16


def command_names(text: str) -> list[str]:
    names = text.lower().split(",")
    if unknown := [name for name in names if name not in workloads.WORKLOADS]:
        raise argparse.ArgumentTypeError(f"{unknown[0]!r} is none of {', '.join(workloads.WORKLOADS)}")
    return names


def arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="benchmarks/redis", description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("what", nargs="?", choices=("kvrocks", "valkey", "etcd", "queues", "million", "standbys", "copy", "builds", "cpu", "script", "large", "sorted", "starved", "fuzz"), help="--baseline implies builds")
    parser.add_argument("--seconds", type=int, default=600, help="of fuzzing")
    parser.add_argument("--rows", type=int, default=5_000_000, help="of the home that is copied (default 5,000,000)")
    parser.add_argument("--bin", default=default_binaries(), type=Path)
    parser.add_argument("--baseline", type=Path, metavar="DIR", help="the binaries of the other build")
    parser.add_argument("--kvrocks", default="kvrocks", metavar="PROGRAM", help="default: the one on PATH")
    parser.add_argument("--valkey", default="valkey-server", metavar="PROGRAM", help="default: the one on PATH")
    parser.add_argument("--etcd", default="etcd", metavar="PROGRAM", help="default: the one on PATH")
    parser.add_argument("--nodes", type=int, choices=(1, 3), default=3, help="of Meridian and of Kvrocks")
    parser.add_argument("--second-region", action="store_true", help="beside Kvrocks: another region overwrites the strings, 500 a second")
    parser.add_argument("--nearest", action="store_true", help="Meridian's namespace has `read_level: one`")
    parser.add_argument("--connections", type=int, help="instead of 50, or of the 1,000 of standbys")
    parser.add_argument("--pipeline", type=int, default=1, metavar="DEPTH", help="commands that a connection sends at once")
    parser.add_argument("--commands", type=command_names, metavar="A,B", help=f"some of {', '.join(workloads.WORKLOADS)}")
    parser.add_argument("--quick", action="store_true", help="3 turns of 0.8 s, instead of 7 of 3 s: a minute or two in all")
    parser.add_argument("--turns", type=int, help="of each system, for each command")
    parser.add_argument("--turn-seconds", type=float, metavar="SECONDS", help="the length of a turn")
    told = parser.parse_args()
    if not told.what and not told.baseline:
        parser.error("say what to measure")
    told.what = told.what or "builds"
    if (told.what == "builds") != bool(told.baseline):
        parser.error("builds needs --baseline, and nothing else takes it")
    if any(number is not None and not number > 0 for number in (told.turns, told.turn_seconds, told.connections, told.pipeline)):
        parser.error("--turns, --turn-seconds, --connections and --pipeline must be above 0")
    if told.rows < 1:
        parser.error("--rows must be above 0")
    if told.second_region and told.what != "kvrocks":
        parser.error("only kvrocks takes --second-region")
    if told.nearest and told.what not in ("kvrocks", "valkey", "etcd", "builds"):
        parser.error("only kvrocks, valkey, etcd and builds take --nearest")
    if told.what == "starved" and told.nodes != 3:
        parser.error("starved needs three nodes")
    if told.what == "valkey" and not shutil.which(told.valkey):
        parser.error(f"{told.valkey} is not found: put conda-forge's valkey-server on PATH, or name it with --valkey")
    if told.what == "etcd" and not shutil.which(told.etcd):
        parser.error(f"{told.etcd} is not found: put conda-forge's etcd on PATH, or name it with --etcd")
    if told.what == "etcd" and set(told.commands or ()) - set(etcd.COMMANDS):
        parser.error(f"etcd has only these commands: {', '.join(etcd.COMMANDS)}")
    if told.what == "queues" and (told.commands or told.connections or told.turn_seconds or told.pipeline != 1):
        parser.error("queues takes none of --commands, --connections, --pipeline and --turn-seconds")
    if told.what in ("kvrocks", "queues") and not shutil.which(told.kvrocks):
        parser.error(f"{told.kvrocks} is not found: put conda-forge's kvrocks on PATH, or name it with --kvrocks")
    if subprocess.run([ROOT / "benchmarks/prepare", "redis", told.bin]).returncode != 0:
        raise SystemExit(2)
    needs = {"queues": ["bullmq"], "etcd": ["--only", "python3-grpcio"]}.get(told.what)
    if needs and subprocess.run([ROOT / "scripts/install-dependencies", *needs], stdout=sys.stderr).returncode != 0:
        raise SystemExit(2)
    for folder in filter(None, (told.bin, told.baseline)):
        if not (folder / "meridian").is_file():
            parser.error(f"there is no meridian in {folder}")
    return told


def shaped(workload: workloads.Workload, told: argparse.Namespace) -> workloads.Workload:
    return workloads.pipelined(workload, told.pipeline)._replace(connections=told.connections or workload.connections)


def main() -> int:
    told = arguments()
    if told.what == "queues":
        with (systems.meridian("Meridian", told.bin, nodes=told.nodes, sample=systems.HOME_TOPOLOGY) as home,
              systems.kvrocks(told.kvrocks, told.nodes) as peer):
            queues.measure(home, peer, told.turns or (3 if told.quick else 7), told.quick)
        return 0
    if told.what == "standbys":
        count, seconds = (3, 2) if told.quick else (7, 5)
        return 0 if standbys.measure(told.bin, told.nodes, told.connections or 1000, told.turns or count, told.turn_seconds or seconds) else 1
    if told.what == "copy":
        new_standby.measure(told.bin, told.nodes, told.rows)
        return 0
    if told.what == "million":
        with systems.meridian("Meridian", told.bin, nodes=told.nodes, sample=systems.HOME_TOPOLOGY) as home:
            million_jobs.measure(home)
        return 0
    with systems.meridian("Meridian", told.bin, nodes=told.nodes, has_second_region=told.second_region,
                          reads_nearest=told.nearest) as ours:
        if told.what in ("cpu", "fuzz"):
            return 0 if {"cpu": cpu, "fuzz": fuzz}[told.what](ours.pids, told.seconds) else 1
        if told.what == "script":
            scripts.measure(ours, REDIS_PORT)
            return 0
        if told.what in ("large", "sorted", "starved"):
            {"large": large_keys, "sorted": sorted_sets, "starved": starved}[told.what].measure(ours)
            return 0
        if told.what == "kvrocks":
            other, names = systems.kvrocks(told.kvrocks, told.nodes), workloads.BESIDE_KVROCKS
        elif told.what == "valkey":
            other, names = systems.valkey(told.valkey), workloads.BESIDE_KVROCKS
        elif told.what == "etcd":
            other, names = etcd.members(told.etcd, told.nodes, told.nearest), etcd.COMMANDS
        else:
            other, names = systems.meridian("baseline", told.baseline, port_shift=100, nodes=told.nodes), workloads.BESIDE_BASELINE
        count, seconds = (3, 0.8) if told.quick else (7, 3)
        with other as theirs, second_region.writing() if told.second_region else contextlib.nullcontext():
            chosen = {name: shaped(workloads.WORKLOADS[name], told) for name in told.commands or names}
            turns.compare(ours, theirs, chosen, told.turns or count, told.turn_seconds or seconds)
    return 0


if __name__ == "__main__":
    try:
        sys.exit(main())
    except (Failure, ConnectionError, TimeoutError) as failure:
        sys.exit(f"benchmarks/redis: {failure}")
