"""Lets another thread end a blocking request by setting an event."""

import socket
import threading
from collections.abc import Iterator
from contextlib import contextmanager, suppress

from .errors import CancelledError

POLL_SECONDS = 0.05


def raise_if_cancelled(cancel: threading.Event | None) -> None:
    if cancel is not None and cancel.is_set():
        raise CancelledError("the call was cancelled")


@contextmanager
def shut_down_on(cancel: threading.Event | None, connection: socket.socket) -> Iterator[None]:
    """Shuts the connection down if the event is set while the block runs."""
    if cancel is None:
        yield
        return
    done = threading.Event()

    def watch(event: threading.Event, duplicate: socket.socket) -> None:
        while not done.wait(POLL_SECONDS):
            if event.is_set():
                with suppress(OSError):
                    duplicate.shutdown(socket.SHUT_RDWR)
                return

    # The duplicate stays valid if the reader closes its socket, and shares no TLS state with it.
    with socket.socket(fileno=socket.dup(connection.fileno())) as duplicate:
        watcher = threading.Thread(target=watch, args=(cancel, duplicate), daemon=True)
        watcher.start()
        try:
            yield
        finally:
            done.set()
            watcher.join()
