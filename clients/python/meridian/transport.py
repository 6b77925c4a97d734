"""Carries a request to a node and its answer back, over connections that are kept."""

import json
import selectors
import socket
import ssl
import threading
import time
from collections import defaultdict
from dataclasses import dataclass, field
from http.client import HTTPConnection, HTTPException, HTTPResponse, HTTPSConnection
from typing import Any
from urllib.parse import urlsplit

from .cancellation import shut_down_on

CONNECT_SECONDS = 1.0
KEPT_A_NODE = 16
KEPT_SECONDS = 30  # nodes close theirs after a minute
CHUNK_BYTES = 1 << 16


class NoAnswer(Exception):
    """No answer came. `was_sent` is False only if the node cannot have seen the request."""

    def __init__(self, message: str, was_sent: bool) -> None:
        super().__init__(message)
        self.was_sent = was_sent


@dataclass
class Message:
    method: str
    address: str
    target: str
    timeout: float
    headers: dict[str, str] = field(default_factory=dict)
    body: bytes | None = None
    has_lines: bool = False
    cancel: threading.Event | None = None


@dataclass
class Answer:
    status: int
    body: dict[str, Any]
    session: str | None = None


class Transport:
    """Threads may share it: each request has a connection to itself."""

    def __init__(self, authority: str | None) -> None:
        """`authority` is text in PEM; None: those that this machine trusts."""
        if authority is None or authority:
            self._trust = ssl.create_default_context(cadata=authority)
        else:  # An empty file trusts nobody; the default context would load the machine's CAs.
            self._trust = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        self._idle: defaultdict[str, list[tuple[float, HTTPConnection]]] = defaultdict(list)
        self._lock = threading.Lock()

    def send(self, message: Message) -> Answer:
        deadline = time.monotonic() + message.timeout
        where = urlsplit(message.address).netloc
        connection = self._take(message.address) or self._connect(message)
        try:
            with shut_down_on(message.cancel, connection.sock):
                told, body = exchange(connection, message, deadline)
            has_lines = message.has_lines and told.status == 200
            parsed = {"lines": list(map(parse_object, body.rstrip().split(b"\n")))} if has_lines else parse_object(body)
            answer = Answer(told.status, parsed, told.getheader("X-Meridian-Session"))
        except (OSError, HTTPException, ValueError) as error:
            connection.close()
            reason = "no answer in time" if isinstance(error, TimeoutError) else repr(error)
            raise NoAnswer(f"{where}: {reason}", was_sent=True) from error
        if not told.will_close:
            self._keep(message.address, connection)
        return answer

    def _connect(self, message: Message) -> HTTPConnection:
        url = urlsplit(message.address)
        host, timeout = url.hostname or "", min(message.timeout, CONNECT_SECONDS)
        connection = (
            HTTPSConnection(host, url.port, timeout=timeout, context=self._trust)
            if url.scheme == "https"
            else HTTPConnection(host, url.port, timeout=timeout)
        )
        try:
            connection.connect()
        except OSError as error:
            connection.close()
            raise NoAnswer(f"{url.netloc}: {error}", was_sent=False) from error
        connection.sock.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        return connection

    def _take(self, address: str) -> HTTPConnection | None:
        """The one that was used last; those that are too old, or that the node has ended, are closed."""
        with self._lock:
            idle = self._idle[address]
            while idle:
                since, connection = idle.pop()
                if time.monotonic() - since < KEPT_SECONDS and not has_ended(connection):
                    return connection
                connection.close()
        return None

    def _keep(self, address: str, connection: HTTPConnection) -> None:
        with self._lock:
            if len(self._idle[address]) < KEPT_A_NODE:
                self._idle[address].append((time.monotonic(), connection))
                return
        connection.close()

    def close(self) -> None:
        with self._lock:
            for idle in self._idle.values():
                while idle:
                    idle.pop()[1].close()


def parse_object(text: bytes) -> dict[str, Any]:
    parsed = json.loads(text)
    if not isinstance(parsed, dict):
        raise ValueError("the response is not a JSON object")
    return parsed


def has_ended(connection: HTTPConnection) -> bool:
    """A node says nothing unasked: if there is something to read, it is the end."""
    with selectors.DefaultSelector() as selector:
        selector.register(connection.sock, selectors.EVENT_READ)
        return bool(selector.select(timeout=0))


def exchange(connection: HTTPConnection, message: Message, deadline: float) -> tuple[HTTPResponse, bytes]:
    """The answer, and its body."""
    limit(connection, deadline)
    connection.request(message.method, message.target, message.body, message.headers)
    limit(connection, deadline)
    with connection.getresponse() as answer:
        body = read_all(answer, connection, deadline)
        return answer, body


def read_all(answer: HTTPResponse, connection: HTTPConnection, deadline: float) -> bytes:
    chunks = []
    while chunk := answer.read1(CHUNK_BYTES):
        chunks.append(chunk)
        limit(connection, deadline)
    return b"".join(chunks)


def limit(connection: HTTPConnection, deadline: float) -> None:
    """The next wait ends at the deadline."""
    left = deadline - time.monotonic()
    if left <= 0:
        raise TimeoutError
    if connection.sock is not None:
        connection.sock.settimeout(left)
