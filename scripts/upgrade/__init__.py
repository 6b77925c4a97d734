"""The parts of scripts/upgrade-test. scripts/drill and the tests in tests/upgrade use them too.

    __main__    the command line
    checks      fails a check, or waits for a condition
    releases    knows the earlier releases, and builds them and this one
    layout      names, ports and the text of topology files
    system      starts and stops processes, and runs `meridian`
    endpoint    sends HTTP requests and Redis commands to one process
    queries     reads any type in a form that can be compared
    failover    sends a request to the nodes of a region in turn
    ledger      records what was acknowledged, and compares regions with it
    load        the clients that run during the upgrade
    old_clients runs an earlier release's clients against the upgraded system
    conformance runs its whole conformance suite against the new servers
    rollout     the steps of the upgrade, and the report
"""

import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "clients/python"))
