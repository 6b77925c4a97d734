"""Many nodes in a region, and many connections to a node."""

import contextlib
import socket
import ssl
import time
from pathlib import Path

from tests.harness.programs import raise_file_limit
from tests.harness.usage import cpu_us, figure_of

from ..sandboxes import measured_sandbox
from .stores import FIRST_NODE, HTTP_PORT, REDIS_PORT, budget, shape

SETTLE_S = 10
IDLE_S = 30
CONNECTIONS = 5000


def idle(binaries: Path, memory_mb: int) -> None:
    costs = []
    for nodes in (3, 30):
        text = shape(nodes=nodes, partitions=256)
        with measured_sandbox(binaries, text, settings=budget(memory_mb)) as box:
            pids = box.pids("r1-*").values()
            time.sleep(SETTLE_S)
            before = cpu_us(pids)
            time.sleep(IDLE_S)
            costs.append((cpu_us(pids) - before) / nodes / IDLE_S / 1000)
        print(f"an idle node among {nodes}: {costs[-1]:.2f} ms of CPU a second", flush=True)
    print(f"their ratio: {costs[1] / costs[0]:.2f}")


def connect(port: int, tls: ssl.SSLContext | None, token: str) -> socket.socket:
    request = f"AUTH {token}\r\n" if token else "PING\r\n"
    if port == HTTP_PORT:
        request = "GET /health HTTP/1.1\r\nHost: n1\r\n\r\n"
    link = socket.create_connection(("127.0.0.1", port), 10)
    link = link if tls is None else tls.wrap_socket(link)
    link.sendall(request.encode())
    reply = link.recv(4096)
    if not reply.startswith((b"HTTP/1.1 200", b"+")):
        raise SystemExit(f"benchmarks/scale: a connection was answered with {reply!r}")
    return link


def deciding_thread_cpu_us(pid: int) -> float:
    return int(Path(f"/proc/{pid}/task/{pid}/schedstat").read_text().split()[0]) / 1e3


def connections(binaries: Path, memory_mb: int) -> None:
    raise_file_limit()
    trusting = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)  # The server is this script's own.
    trusting.check_hostname = False
    trusting.verify_mode = ssl.CERT_NONE
    for option, tls in (("--in-clear", None), ("--encrypted", trusting)):
        with (measured_sandbox(binaries, shape(), option, settings=budget(memory_mb)) as box,
              contextlib.ExitStack() as links):
            pid = box.pid(FIRST_NODE)
            count = CONNECTIONS
            token = "" if tls is None else box.run("credentials", "token", "bench")
            for port in (REDIS_PORT, HTTP_PORT):
                memory = figure_of(pid, "status", "VmRSS")
                cpu, deciding = cpu_us([pid]), deciding_thread_cpu_us(pid)
                for _ in range(count):
                    links.enter_context(connect(port, tls, token.strip()))
                print(
                    f"{option}, {count:,} {'HTTP' if port == HTTP_PORT else 'Redis'} connections, "
                    f"each: {(figure_of(pid, 'status', 'VmRSS') - memory) / count:.0f} KiB, "
                    f"{(cpu_us([pid]) - cpu) / count:.0f} us of CPU, of which the deciding thread "
                    f"has {(deciding_thread_cpu_us(pid) - deciding) / count:.1f}",
                    flush=True,
                )
