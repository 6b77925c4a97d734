"""Sends HTTP requests and Redis commands to one process, without retries."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from json import dumps
from typing import Any

from meridian.transport import Answer, Message, NoAnswer, Transport

from .layout import HOST, Process
from .resp import Connection, RedisError

# A node gives up sooner than this, so that its own reason arrives.
SOCKET_TIMEOUT_SECONDS = 20.0


@dataclass(frozen=True)
class Login:
    authority: str  # The CA's certificate, in PEM.
    token: str


class Endpoint:
    """Keeps its connections open. Each thread needs its own. Silence raises NoAnswer."""

    def __init__(self, process: Process, login: Login | None) -> None:
        self.process = process
        self.url = f"{'https' if login else 'http'}://{HOST}:{process.http_port}"
        self._login = login
        self._authority = login.authority if login else ""
        self._transport = Transport(self._authority)
        self._redis: Connection | None = None

    def http(self, method: str, target: str, body: Mapping[str, Any] | None = None,
             headers: Mapping[str, str] | None = None) -> Answer:
        sent = dict(headers or {})
        if self._login:
            sent["Authorization"] = f"Bearer {self._login.token}"
        encoded = None if body is None else dumps(body).encode()
        return self._transport.send(
            Message(method, self.url, target, SOCKET_TIMEOUT_SECONDS, sent, encoded))

    def redis(self, *commands: str) -> Any:
        """Returns the reply to the last command. An error ends the connection, and any MULTI."""
        was_sent = False
        try:
            if self._redis is None:
                self._redis = Connection.to_port(self.process.redis_port, self._authority,
                                                 SOCKET_TIMEOUT_SECONDS)
                if self._login:
                    self._redis.text(f"AUTH {self._login.token}")
            was_sent = True
            return [self._redis.text(command) for command in commands][-1]
        except RedisError:
            self._close_redis()
            raise
        except OSError as error:
            self._close_redis()
            raise NoAnswer(repr(error), was_sent) from error

    def _close_redis(self) -> None:
        if self._redis:
            self._redis.close()
        self._redis = None

    def close(self) -> None:
        self._close_redis()
        self._transport.close()


def transaction(commands: Sequence[str]) -> list[str]:
    return ["MULTI", *commands, "EXEC"]
