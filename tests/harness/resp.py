"""A Redis client that can keep everything in a reply that another client could tell apart."""

import socket
import ssl
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from .layout import HOST

TIMEOUT_SECONDS = 30.0
Command = Sequence[object]


@dataclass(frozen=True, repr=False)
class Line:
    """A reply of one line that is not an integer: a status, an error or one of the nulls."""
    text: bytes

    def __repr__(self) -> str:
        return self.text.decode(errors="backslashreplace")


@dataclass(frozen=True, repr=False)
class Many:
    """An array (*), set (~), push (>) or map (%), whose names and values alternate in `items`."""
    mark: str
    items: tuple["Reply", ...]

    def __repr__(self) -> str:
        return self.mark + repr(list(self.items))


Reply = int | bytes | Line | Many


class RedisError(OSError):
    """The server answered with an error, whose text lacks the leading dash here."""


def array(*items: Reply) -> Many:
    return Many("*", items)


def is_error(reply: object) -> bool:
    return isinstance(reply, Line) and reply.text.startswith(b"-")


def _raise_if_error(reply: Reply) -> None:
    if is_error(reply):
        raise RedisError(repr(reply)[1:])


def leaves(reply: Reply) -> list[bytes]:
    """Returns the bulk strings and the digits of doubles in a reply, at any depth."""
    if isinstance(reply, Line) and reply.text.startswith(b","):
        return [reply.text[1:]]
    if isinstance(reply, Many):
        return [leaf for item in reply.items for leaf in leaves(item)]
    return [reply] if isinstance(reply, bytes) else []


def plain(reply: Reply) -> Any:
    """Returns a reply of RESP2 as text, numbers, lists and None. Raises an error at any depth."""
    _raise_if_error(reply)
    if isinstance(reply, Many):
        return [plain(item) for item in reply.items]
    if isinstance(reply, Line):
        return None if reply.text in (b"$-1", b"*-1") else reply.text[1:].decode()
    return reply.decode() if isinstance(reply, bytes) else reply


def encode(*words: object) -> bytes:
    """Words that are not bytes are sent as they print."""
    parts = [b"*%d\r\n" % len(words)]
    for word in words:
        data = word if isinstance(word, bytes) else str(word).encode()
        parts.append(b"$%d\r\n%s\r\n" % (len(data), data))
    return b"".join(parts)


class Connection:
    """`call` and `pipeline` return errors as replies. `many`, `text` and a plain call raise."""

    def __init__(self, link: socket.socket, seconds: float | None = TIMEOUT_SECONDS) -> None:
        self.link = link
        self.link.settimeout(seconds)
        self.stream = link.makefile("rb")

    @classmethod
    def to_port(cls, port: int, authority: str | None = None,
                seconds: float | None = TIMEOUT_SECONDS, host: str = HOST) -> "Connection":
        """With an `authority`, which is a CA's certificate in PEM, it speaks TLS."""
        link = socket.create_connection((host, port), seconds)
        if authority:
            trust = ssl.create_default_context(cadata=authority)
            link = trust.wrap_socket(link, server_hostname=host)
        return cls(link, seconds)

    @classmethod
    def to_path(cls, path: Path) -> "Connection":
        link = socket.socket(socket.AF_UNIX)
        try:
            link.connect(str(path))
        except OSError:
            link.close()
            raise
        return cls(link)

    def __enter__(self) -> "Connection":
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def close(self) -> None:
        self.stream.close()
        self.link.close()

    def send(self, *commands: Command) -> None:
        self.link.sendall(b"".join(encode(*command) for command in commands))

    def read(self) -> Reply:
        line = self.stream.readline()
        if not line.endswith(b"\r\n"):
            raise ConnectionError("the server closed the connection")
        mark, rest = chr(line[0]), line[1:-2]
        if mark == ":":
            return int(rest)
        if mark not in "$*~%>" or rest == b"-1":
            return Line(line[:-2])
        if mark == "$":
            bulk = self.stream.read(int(rest) + 2)
            if len(bulk) < int(rest) + 2:
                raise ConnectionError("the server closed the connection")
            return bulk[:-2]
        return Many(mark, tuple(self.read() for _ in range(int(rest) * (2 if mark == "%" else 1))))

    def pipeline(self, commands: Iterable[Command]) -> list[Reply]:
        commands = list(commands)
        self.send(*commands)
        return [self.read() for _ in commands]

    def call(self, *words: object) -> Reply:
        return self.pipeline([words])[0]

    def many(self, commands: Iterable[Command]) -> list[Any]:
        replies = self.pipeline(commands)
        for reply in replies:
            _raise_if_error(reply)
        return replies

    def __call__(self, *words: object) -> Any:
        return self.many([words])[0]

    def text(self, command: str) -> Any:
        """Spaces separate the command's words, '' is the empty one, and the reply is `plain`."""
        return plain(self.call(*(b"" if word == b"''" else word
                                 for word in command.encode().split())))
