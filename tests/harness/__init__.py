"""What tests, drills and benchmarks share. tests/run and tests/python make it importable.

    programs    finds, builds and copies the programs
    checks      fails a check, or waits for a condition
    layout      names, ports and the text of topology files
    sandbox     starts a system with `meridian dev`, which is the usual way
    system      starts each process by itself, so that releases can be mixed and disks swapped
    servers     runs Redis and other programs beside a system
    case        the base of tests with a sandbox; home_case is that of tests of homes
    pages       runs the commands of a page of the manual
    faults      fills disks, makes them hang and silences host names
    usage       reads the CPU and the memory of processes
    web         fetches pages and metrics
    resp        the Redis client
    endpoint    sends HTTP requests and Redis commands to one process
    failover    sends a request to the nodes of a region in turn
    queries     reads any type in a form that can be compared
    routine     a client that repeats its operations in a thread
"""

from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
