"""What make_fixtures.py and fixtures_test.py share."""

import json
import ssl
import subprocess
import time
import urllib.request

from tests.harness import ROOT
from tests.harness.layout import region_of
from tests.harness.queries import lasting_mismatches

# The disks hold these ports, so they cannot be changed.
PROCESSES = [*region_of("us-east", 18500, nodes=4), *region_of("eu-west", 18600, nodes=1)]
REGIONS = ["us-east", "eu-west"]
ADDED_NODE = "us-east-4"
FIRST_PROCESSES = [process for process in PROCESSES if process.name != ADDED_NODE]
# These ran to the end. The others were stopped earlier, so they lack the last writes.
SURVIVORS = ["us-east-1", "us-east-2"]
# Each stage of the test gets contexts that no other has used.
STAGES = ["upgraded", "finalized", "restarted"]


def folder_of(release):
    return ROOT / f"tests/fixtures/format{release.format}"


def pack(folder, archive, *more):
    """Archives what every system has, and `more` of the folder."""
    subprocess.run(["tar", "--create", "--xz", "--file", archive, "--directory", folder,
                    "--sort=name", "--owner=0", "--group=0", "--exclude=LOG", "--exclude=LOG.old.*",
                    "topology.yaml", "credentials", "backup", "data", *more], check=True)


def mismatches(client, expected, seconds=60):
    """Compares a region with a map from queries to their results."""
    def judge(query, found):
        return None if found == expected[query] else f"expected {expected[query]}, found {found}"

    return lasting_mismatches(client, expected, judge, seconds)


def time_left(client, query):
    """Returns the TTL in seconds that a Redis command or an HTTP path shows."""
    if query.startswith("/"):
        return client.http("GET", query).body["expires_in"]
    reply = client.redis(query)
    return reply[0] if query.startswith("HTTL") else reply


def expiries(client, queries):
    return {query: int(time.time()) + time_left(client, query) for query in queries}


def changes(system, binaries, cursor_file):
    """Reads the feed to its end, and returns each key's value or None for a deleted one."""
    printed = system.meridian(binaries, "changes", "-n", "feed", "--cursor", str(cursor_file))
    return {line["key"]: line.get("value") for line in map(json.loads, printed.splitlines())}


def events(system, binaries):
    """Returns the audit log."""
    return json.loads(system.meridian(binaries, "events", "--json", "--limit", "1000"))["events"]


def etag(system, path):
    request = urllib.request.Request(system.endpoint(SURVIVORS[0]).url + path,
                                     headers={"Authorization": f"Bearer {system.login.token}"})
    trust = ssl.create_default_context(cadata=system.login.authority)
    direct = urllib.request.build_opener(urllib.request.ProxyHandler({}),
                                         urllib.request.HTTPSHandler(context=trust))
    with direct.open(request, timeout=20) as response:
        return response.headers["ETag"]
