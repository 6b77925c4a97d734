"""A Redis client that keeps everything in a reply that another client could tell apart."""

import socket
from dataclasses import dataclass


@dataclass(frozen=True, repr=False)
class Line:
    """A reply of one line that is not an integer: a status, an error or one of the nulls."""
    text: bytes

    def __repr__(self):
        return self.text.decode(errors="backslashreplace")


@dataclass(frozen=True, repr=False)
class Many:
    """An array (*), a set (~) or a map (%), whose names and values alternate in `items`."""
    mark: str
    items: tuple

    def __repr__(self):
        return self.mark + repr(list(self.items))


def array(*items):
    return Many("*", items)


def is_error(reply):
    return isinstance(reply, Line) and reply.text.startswith(b"-")


def leaves(reply):
    """Returns the bulk strings and the digits of doubles in a reply, at any depth."""
    if isinstance(reply, Line) and reply.text.startswith(b","):
        return [reply.text[1:]]
    if isinstance(reply, Many):
        return [leaf for item in reply.items for leaf in leaves(item)]
    return [reply] if isinstance(reply, bytes) else []


class Connection:
    def __init__(self, link):
        self.link = link
        self.link.settimeout(30)
        self.stream = link.makefile("rb")

    @classmethod
    def to_port(cls, port):
        return cls(socket.create_connection(("127.0.0.1", port)))

    @classmethod
    def to_path(cls, path):
        link = socket.socket(socket.AF_UNIX)
        link.connect(str(path))
        return cls(link)

    def close(self):
        self.stream.close()
        self.link.close()

    def call(self, *words):
        return self.pipeline([words])[0]

    def pipeline(self, commands):
        self.link.sendall(b"".join(
            b"*%d\r\n" % len(words) + b"".join(b"$%d\r\n%s\r\n" % (len(w), w) for w in words)
            for words in commands))
        return [self.read() for _ in commands]

    def read(self):
        line = self.stream.readline()
        if not line.endswith(b"\r\n"):
            raise ConnectionError("the server closed the connection")
        mark, rest = chr(line[0]), line[1:-2]
        if mark == ":":
            return int(rest)
        if mark not in "$*~%" or rest == b"-1":
            return Line(line[:-2])
        if mark == "$":
            return self.stream.read(int(rest) + 2)[:-2]
        return Many(mark, tuple(self.read() for _ in range(int(rest) * (2 if mark == "%" else 1))))
