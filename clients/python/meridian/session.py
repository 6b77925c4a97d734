"""What one user does, wherever he is sent."""

import threading
from dataclasses import replace

from .calls import Calls, Request
from .namespace import Namespaces
from .transport import Answer


class SessionCalls(Calls):
    """Calls that tell each node what the user has seen. Threads may share them."""

    def __init__(self, calls: Calls, token: str) -> None:
        self._calls = calls
        self._lock = threading.Lock()
        # Of answers that no later request has named yet: several, after requests that ran beside each other.
        self._tokens = [one for one in token.split(",") if one]

    @property
    def token(self) -> str:
        with self._lock:
            return ",".join(self._tokens)

    def ask(self, request: Request) -> Answer:
        if request.path == f"{request.namespace_path}/keys":  # a list of keys has no session
            return self._calls.ask(request)
        sent = self.token
        answer = self._calls.ask(replace(request, session=sent or "new"))
        if answer.session is not None:
            with self._lock:
                named = sent.split(",")
                self._tokens = [*(one for one in self._tokens if one not in named), answer.session]
        return answer


class Session(Namespaces):
    """The user finds what he has written, and nothing older than what he was shown, in every region."""

    def __init__(self, calls: Calls, token: str | None) -> None:
        self._session = SessionCalls(calls, token or "")
        self._calls = self._session

    @property
    def token(self) -> str:
        """For the next process that serves the user; a cookie, for example."""
        return self._session.token
