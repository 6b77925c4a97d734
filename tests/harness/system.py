"""Runs the processes of a system from a folder, each with the binaries of any release.

    topology.yaml    credentials/ or secret    data/NAME/    logs/NAME.log
"""

import contextlib
import secrets
import signal
import ssl
import subprocess
from collections.abc import Iterable, Sequence
from http.client import HTTPSConnection
from pathlib import Path
from typing import Any

from meridian.transport import NoAnswer

from .checks import PATIENCE_SECONDS, Failure, require, wait_until
from .endpoint import Endpoint, Login
from .failover import RegionClient
from .layout import HOST, Process, nodes_of
from .programs import environment
from .web import metrics_in

LONGEST_VALIDITY_DAYS = "3650"


class System:
    def __init__(self, folder: Path, processes: Sequence[Process]) -> None:
        self.folder = folder
        self.processes = {process.name: process for process in processes}
        self.login: Login | None = None
        self.settings: dict[str, str] = {}  # The processes get these as variables.
        self._running: dict[str, subprocess.Popen[bytes]] = {}
        self._endpoints: list[Endpoint] = []
        (folder / "logs").mkdir(parents=True, exist_ok=True)
        (folder / "data").mkdir(exist_ok=True)

    def create_secret(self) -> None:
        secret = self.folder / "secret"
        secret.touch(mode=0o600)
        secret.write_text(secrets.token_hex(32))

    def create_credentials(self, binaries: Path) -> None:
        self.meridian(binaries, "credentials", "init", "--days", LONGEST_VALIDITY_DAYS)
        self.log_in(self.create_token(binaries, "application", "--role", "write"))

    def create_token(self, binaries: Path, holder: str, *rights: str) -> str:
        return self.meridian(binaries, "credentials", "token", holder, *rights,
                             "--days", LONGEST_VALIDITY_DAYS).strip()

    def log_in(self, token: str) -> None:
        self.login = Login((self.folder / "credentials/application.keys").read_text(), token)

    def try_meridian(self, binaries: Path, *arguments: str) -> subprocess.CompletedProcess[str]:
        keys = ["--credentials", "credentials/admin.keys"] if self.login else []
        return subprocess.run(
            [binaries / "meridian", "--topology", "topology.yaml", "--data", "sandbox", *keys,
             *arguments], cwd=self.folder, env=environment(), stdin=subprocess.DEVNULL,
            capture_output=True, text=True, timeout=2 * PATIENCE_SECONDS)

    def meridian(self, binaries: Path, *arguments: str) -> str:
        """Returns the output of a command that must succeed."""
        done = self.try_meridian(binaries, *arguments)
        require(done.returncode == 0, f"`meridian {' '.join(arguments)}` exited with "
                                      f"{done.returncode}: {done.stdout}{done.stderr}")
        return done.stdout

    def launch(self, binaries: Path, name: str) -> None:
        """Starts the process without waiting for it. It is killed if this program dies.

        Linux shares time out among sessions first. So it gets its own, as those of a sandbox do, or
        the sandboxes of other tests would starve it.
        """
        program = ([str(binaries / "meridian-gateway")] if self.processes[name].is_gateway else
                   [str(binaries / "meridiand"), "--data", f"data/{name}"])
        keys = (["--credentials", f"credentials/{name}.keys"] if self.login else
                ["--secret", "secret"])
        with self._log_file(name).open("ab") as log:
            self._running[name] = subprocess.Popen(
                ["setpriv", "--pdeathsig", "KILL", *program, "--topology", "topology.yaml",
                 "--name", name, *keys], cwd=self.folder, env=environment() | self.settings,
                stdin=subprocess.DEVNULL, stdout=log, stderr=log, start_new_session=True)

    def start(self, binaries: Path, names: Iterable[str]) -> None:
        """Starts the processes together, and waits until /ready succeeds on each."""
        names = list(names)
        for name in names:
            self.launch(binaries, name)
        for name in names:
            wait_until(lambda: self.page(name, "/ready") is not None, f"{name} to be ready")

    def pid(self, name: str) -> int:
        return self._running[name].pid

    def send_signal(self, name: str, number: signal.Signals) -> None:
        self._running[name].send_signal(number)

    def await_exit(self, name: str) -> int:
        wait_until(lambda: self._running[name].poll() is not None, f"{name} to exit")
        return self._running.pop(name).returncode

    def stop(self, *names: str) -> None:
        self.require_alive()
        for name in names:
            self.send_signal(name, signal.SIGTERM)
        for name in names:
            status = self.await_exit(name)
            require(status == 0, f"{name} exited with {status}: {self.log(name)[-2000:]}")

    def kill(self, *names: str) -> None:
        self.require_alive()
        for name in names:
            self.send_signal(name, signal.SIGKILL)
        for name in names:
            self._running.pop(name).wait()

    def is_running(self, name: str) -> bool:
        return name in self._running

    def require_alive(self) -> None:
        for name, running in self._running.items():
            if running.poll() is not None:
                raise Failure(f"{name} died with {running.returncode}: {self.log(name)[-2000:]}")

    def kill_all(self) -> None:
        for running in self._running.values():
            running.kill()
        while self._running:
            self._running.popitem()[1].wait()
        for endpoint in self._endpoints:
            endpoint.close()

    def endpoint(self, name: str) -> Endpoint:
        self._endpoints.append(Endpoint(self.processes[name], self.login))
        return self._endpoints[-1]

    def client(self, region: str, is_patient: bool = True) -> RegionClient:
        nodes = nodes_of(list(self.processes.values()), region)
        return RegionClient([self.endpoint(node.name) for node in nodes], is_patient)

    def page(self, name: str, path: str) -> dict[str, Any] | None:
        """Returns the body if the process answers with 200."""
        self.require_alive()
        endpoint = Endpoint(self.processes[name], self.login)
        try:
            answer = endpoint.http("GET", path)
        except NoAnswer:
            return None
        finally:
            endpoint.close()
        return answer.body if answer.status == 200 else None

    def status(self, name: str) -> dict[str, Any]:
        return wait_until(lambda: self.page(name, "/status"), f"the status of {name}")

    def metrics(self, name: str) -> dict[str, float]:
        """Requires credentials."""
        assert self.login
        trust = ssl.create_default_context(cadata=self.login.authority)
        with contextlib.closing(HTTPSConnection(HOST, self.processes[name].http_port,
                                                timeout=PATIENCE_SECONDS, context=trust)) as link:
            link.request("GET", "/metrics", headers={"Authorization": f"Bearer {self.login.token}"})
            return metrics_in(link.getresponse().read().decode())

    def log(self, name: str) -> str:
        return self._log_file(name).read_text(errors="replace")

    def _log_file(self, name: str) -> Path:
        return self.folder / "logs" / f"{name}.log"
