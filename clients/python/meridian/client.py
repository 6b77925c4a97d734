"""The client: what all namespaces share."""

import time
from collections.abc import Callable, Mapping, Sequence
from urllib.parse import urlsplit

from .calls import Calls
from .namespace import Namespaces
from .regions import Regions
from .session import Session
from .transport import Transport

LONGEST_TIMEOUT_SECONDS = 60


def origin_of(address: str) -> str:
    """ "http://node-1:7101", without a slash at its end."""
    url = urlsplit(address)
    if url.scheme in ("http", "https") and url.hostname and url.path in ("", "/"):
        return f"{url.scheme}://{url.netloc}"
    raise ValueError(f"{address} is not the address of a node: http://HOST:PORT or https://HOST:PORT")


class Client(Namespaces):
    """Threads may share it. `regions` names the nodes of each, `authority` is text in PEM."""

    def __init__(
        self,
        regions: Mapping[str, Sequence[str]],
        *,
        token: str | Callable[[], str] | None = None,
        authority: str | None = None,
        timeout: float = 5,
        return_after: float = 10,
        max_in_flight: int = 256,
    ) -> None:
        if not regions or not all(regions.values()):
            raise ValueError('name the nodes of each region: {"us-east": ["http://127.0.0.1:7101"]}')
        if not 0.001 <= timeout <= LONGEST_TIMEOUT_SECONDS:
            raise ValueError(f"timeout must be from 0.001 to {LONGEST_TIMEOUT_SECONDS} seconds")
        addresses = {name: [origin_of(node) for node in nodes] for name, nodes in regions.items()}
        known = Regions(addresses, return_after)
        self._calls = Calls(known, Transport(authority), token, timeout, max_in_flight)

    @property
    def region(self) -> str:
        """Where the next call will go."""
        return self._calls.regions.order(time.monotonic())[0].name

    def session(self, token: str | None = None) -> Session:
        """Of one user; `token` is that of his last session, from any region."""
        return Session(self._calls, token)

    def close(self) -> None:
        """Closes the connections that are kept."""
        self._calls.transport.close()
