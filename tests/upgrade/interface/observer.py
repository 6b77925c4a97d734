"""Runs two regions and a Redis server, tries the probes, and returns the facts."""

import base64
import contextlib
import json
import re
import ssl
import subprocess
import tempfile
from http.client import HTTPSConnection
from pathlib import Path

from tests.harness.checks import PATIENCE_SECONDS, poll, require, wait_until
from tests.harness.layout import HOST, region_of, topology_text
from tests.harness.programs import environment
from tests.harness.resp import Connection, RedisError
from tests.harness.servers import redis_server
from tests.harness.system import System
from tests.upgrade.rolling import homes
from tests.upgrade.rolling.releases import SETTINGS

from . import declared, facts, probes
from .facts import Facts
from .manual import Manual
from .probes import Probe

PROCESSES = [*region_of("us-east", 18700, nodes=2), *region_of("eu-west", 18800, nodes=1)]
NODE, GATEWAY = "us-east-1", "us-east-gw-1"
NAMESPACES = {"default": "", "latest": "policy: lww", "feed": "policy: lww, changes: 1h"}
HOME = {"placements": ["queues: {id: 2, replicas: {us-east: 2, eu-west: 1}, home: us-east, "
                       "survives: node}"],
        "other_namespaces": ["jobs: {id: 20, placement: queues, database: 7}"]}
REDIS_PORT = 18699
# How long a probe that can be repeated gets to show what was recorded.
SETTLING_SECONDS = 40
UNPROMISED_HEADERS = {"connection", "content-length", "date", "transfer-encoding"}
FILES = {"backup.key": "0123456789abcdef" * 4,
         "records.tsv": "a\t1\nloaded\t2\n",
         "operations.jsonl": '{"op": "put", "key": "c", "value": "x"}\n'
                             '{"op": "get", "key": "absent"}\n'}


def _json_statements(text: str) -> set[str]:
    """The text may be one JSON value, one on each line, or no JSON."""
    for pieces in ([text], text.splitlines()):
        with contextlib.suppress(ValueError):
            return {one for piece in pieces for one in facts.shape(json.loads(piece))}
    return set()


def _metric_statements(page: str) -> set[str]:
    statements = {f"{name} is a {kind}"
                  for name, kind in re.findall(r"^# TYPE (\S+) (\S+)", page, re.M)}
    for name, labels in re.findall(r"^(\w+)\{(.*)\} ", page, re.M):
        statements |= {f"{name} has {label}" + ("" if label in ("version", "le") else f"={value}")
                       for label, value in re.findall(r'(\w+)="([^"]*)"', labels)}
    return statements


class Observer:
    def __init__(self, folder: Path, binaries: Path, recorded: Facts | None,
                 manual: Manual | None) -> None:
        self.found: Facts = {}
        self.system = System(folder, PROCESSES)
        self._binaries = binaries
        self._recorded = recorded
        self._manual = manual
        self._patience = SETTLING_SECONDS
        self._names = {"$redis": f"redis://{HOST}:{REDIS_PORT}", "$longest-key": "k" * 1024,
                       "$largest-value": "v" * (1 << 20)}

    def run(self) -> None:
        for program in declared.PROGRAMS:
            self.found |= declared.flags(self._binaries, program)
        if self._manual:
            self.found = self._manual.declared(self.found)
        self._start()
        self.found |= declared.routes(self._request("GET /openapi.yaml")[2])
        for probe in (*probes.ROUTES, *probes.COMMANDS, *probes.REDIS):
            self._observe("try", probe)
        self._observe_redis_commands()
        with redis_server(REDIS_PORT), Connection.to_port(REDIS_PORT) as source:
            for command in ("SET in-0 a", "SELECT 1", "SET in-1 b"):
                source.text(command)
            for probe in probes.TRANSFERS:
                self._observe("try", probe)
        for probe in (*probes.SINCE_04, *probes.SINCE_05, *probes.VIEWS):
            self._observe("try", probe)
        self.system.stop(*self.system.processes.keys() - {NODE, GATEWAY})
        for probe in probes.OUTAGE:
            self._observe("in an outage, try", probe)

    def _start(self) -> None:
        """The topology leaves out what it may, so that the defaults apply."""
        system = self.system
        parts = HOME | ({"settings": list(SETTINGS), "merge": None} if self._manual else {})
        first, self._names["$next.yaml"] = (
            topology_text("interface", epoch, PROCESSES, namespaces, **parts).replace(", }", "}")
            for epoch, namespaces in ((1, NAMESPACES), (2, NAMESPACES | {"added": "policy: lww"})))
        self._names["$no-partitions.yaml"] = self._names["$next.yaml"].replace("partitions: 16", "")
        for name, text in {**FILES, "topology.yaml": first,
                           "next.yaml": self._names["$next.yaml"]}.items():
            (system.folder / name).write_text(text)
        (system.folder / "backup.key").chmod(0o600)
        system.create_credentials(self._binaries)
        self._names["$reader"] = system.create_token(self._binaries, "reader", "--role", "read")
        claims = system.create_token(self._binaries, "spare").split(".")[1]
        spare = json.loads(base64.urlsafe_b64decode(claims + "=="))
        self._names["$spare-id"] = spare.get("jti", "")
        system.log_in(system.create_token(self._binaries, "operator", "--role", "admin"))
        system.start(self._binaries, system.processes)
        for name in system.processes:
            wait_until(lambda: (shown := system.status(name).get("format")) is None
                       or shown["in_force"] == shown["newest"], f"{name} to take its format")
        for name in (NODE, "eu-west-1"):
            wait_until(lambda: system.page(name, "/ready/region"), f"the region of {name}")
        homes.await_standbys(system, self._binaries, "queues")

    def _is_offered(self, probe: Probe) -> bool:
        words = probe.text.removeprefix("gateway ").split()
        if words[0].isupper():
            return declared.has_path(self.found, words[1])
        return words[0] == "redis" or declared.has_command(self.found, words)

    def _observe(self, prefix: str, probe: Probe) -> None:
        """With a record, it tries what that release was tried with, and so has the same state."""
        subject = f"{prefix} {probe.text}"
        require(subject not in self.found, f"two probes are named {subject}")
        if not (self._is_offered(probe) if self._recorded is None else subject in self._recorded):
            return
        seen: set[str] = set()

        def settles() -> bool:
            nonlocal seen
            if probe.needs_traffic:
                self._make_traffic()
            code, statements = self._try(probe)
            if self._recorded is None:
                seen = statements
                return code == probe.settles_at
            seen |= statements
            return not facts.broken(self._recorded[subject], seen)

        is_settled = poll(lambda: settles() or probe.settles_at is None, self._patience, pause=0.5)
        if not is_settled:
            self._patience = 2  # The system has had its time.
        require(is_settled or self._recorded is not None,
                f"{subject}: it does not settle at {probe.settles_at}: {sorted(seen)}")
        self._note(subject, seen)

    def _note(self, subject: str, statements: set[str]) -> None:
        manual = self._manual
        self.found[subject] = manual.answered(subject, statements) if manual else statements

    def _make_traffic(self) -> None:
        """Requests go to the nodes in turn, so each node gets both writes and reads.

        A node shows a peer's latency only after 20 recent reads, so one call makes more than that.
        """
        for region, reads in (("eu-west", 10), ("us-east", 80)):
            client = self.system.client(region)
            for _ in range(10):
                client.http("PUT", "/ns/latest/kv/busy", {"value": region})
            for _ in range(reads):
                client.http("GET", "/ns/latest/kv/busy")

    def _try(self, probe: Probe) -> tuple[int, set[str]]:
        text = re.sub(r"\$[\w.-]+", lambda name: self._names.get(name[0], name[0]), probe.text)
        if text.startswith("redis "):
            return 0, {self._redis_reply(text.removeprefix("redis "))}
        if text.startswith("meridian"):
            code, output = self._command(text.split())
            statements = {f"exits {code}"}
        else:
            code, headers, output = self._request(text)
            statements = {f"status {code}"}
            statements |= {f"header {name}" for name in headers.keys() - UNPROMISED_HEADERS}
            statements.add(f"content {headers.get('content-type', 'none').partition(';')[0]}")
            if "POST /repair" in text and code == 200:
                self._names["$comparison"] = str(json.loads(output)["id"])
        if probe.shows and (shown := re.search(probe.shows, output)):
            statements.add(f"shows {shown[1]}")
        return code, statements | _json_statements(output) | _metric_statements(output)

    def _command(self, words: list[str]) -> tuple[int, str]:
        is_server = words[0] in ("meridiand", "meridian-gateway")
        defaults = [] if is_server else ["--topology", "topology.yaml", "--data", "sandbox"]
        variables = environment() | {"MERIDIAN_CREDENTIALS": "credentials/admin.keys"}
        done = subprocess.run([self._binaries / words[0], *defaults, *words[1:]], text=True,
                              cwd=self.system.folder, env=variables, stdin=subprocess.DEVNULL,
                              capture_output=True, timeout=PATIENCE_SECONDS)
        return done.returncode, done.stdout

    def _request(self, text: str) -> tuple[int, dict[str, str], str]:
        process = self.system.processes[GATEWAY if text.startswith("gateway ") else NODE]
        request, *lines = text.removeprefix("gateway ").split(" | ")
        method, target, *body = request.split(" ", 2)
        headers = {"Authorization": f"Bearer {self.system.login.token}",
                   **dict(line.split(": ") for line in lines)}
        if re.match(r"(/ns/\w+)?/(kv|counter|z?set|map|keys|batch)\b", target):
            headers["Timeout-Ms"] = "20000"  # Machines that test are busy.
        trust = ssl.create_default_context(cadata=self.system.login.authority)
        with contextlib.closing(HTTPSConnection(HOST, process.http_port, context=trust,
                                                timeout=PATIENCE_SECONDS)) as connection:
            connection.request(method, target, body[0] if body else None, headers)
            response = connection.getresponse()
            return (response.status, {name.lower(): value for name, value in response.getheaders()},
                    response.read().decode(errors="replace"))

    def _redis_reply(self, commands: str) -> str:
        with contextlib.closing(self.system.endpoint(NODE)) as node:
            try:
                return f"answers {node.redis(*commands.split('; '))!r}"
            except RedisError as error:
                return f"fails with {str(error).split()[0]}"

    def _observe_redis_commands(self) -> None:
        node = self.system.endpoint(NODE)
        self._note("redis commands", {f"has {command[0]}" for command in node.redis("COMMAND")})
        self._note("redis INFO",
                   {f"has {field}" for field in re.findall(r"^(\w+):", node.redis("INFO"), re.M)})


def observe(binaries: Path, recorded: Facts | None = None, manual: Manual | None = None) -> Facts:
    """Given a record, it waits for the recorded facts to show, as far as probes can be repeated.

    Given the manual of an earlier release, it tries and returns only what that shows.
    """
    with tempfile.TemporaryDirectory(prefix="meridian-interface-") as folder:
        observer = Observer(Path(folder), binaries, recorded, manual)
        try:
            observer.run()
        finally:
            observer.system.kill_all()
    return observer.found
